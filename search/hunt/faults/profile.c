#include "search/hunt/faults/profile.h"

#include "base/mem.h"
#include "vclock/clock.h"
#include "run/config/plan/fault_harm.h"

#include <fnmatch.h>
#include <string.h>

static const double named_weight = 2;
static const int64_t longest_at_least_ns = 10 * NS_PER_S;

static bool exchange_packets(const struct profile *p, unsigned a, unsigned b)
{
	return a != b && ((p->seen.node[a].peers >> b | p->seen.node[b].peers >> a) & 1);
}

uint64_t profile_peers(const struct profile *p, unsigned kind, unsigned node)
{
	/* A fault reaches a node that is no target only by naming it. */
	const bool names_ends = fault_kind_has(&fault_kinds[kind], "from") ||
				fault_kind_has(&fault_kinds[kind], "groups") ||
				(fault_kinds[kind].flags & KIND_MESSAGE);
	const uint64_t clients = names_ends && (p->servers >> node & 1) ? p->clients : 0;
	uint64_t peers = 0;

	for (unsigned i = 0; i < p->seen.run.nnodes; i++)
		if ((kind_set_has(p->seen.node[i].kinds, kind) || (clients >> i & 1)) && exchange_packets(p, node, i))
			peers |= 1ull << i;
	return peers;
}

/* Two nodes with one program may be a client and a server in one interpreter, so their commands must be alike too. */
bool profile_has_replicas(const struct profile *p, uint64_t nodes)
{
	for (unsigned a = 1; a < p->seen.run.nnodes; a++) {
		unsigned alike = 0;

		for (unsigned b = 1; b < p->seen.run.nnodes; b++)
			alike += (nodes >> a & nodes >> b & 1) && exchange_packets(p, a, b) &&
				 !p->seen.node[a].is_dependency && p->seen.node[a].program == p->seen.node[b].program;
		if (alike > (p->seen.run.has_replicas ? 0 : 1))
			return true;
	}
	return false;
}

bool profile_has_tiers(const struct profile *p, uint64_t nodes)
{
	for (unsigned a = 1; a < p->seen.run.nnodes; a++)
		for (unsigned b = 1; b < a; b++)
			if ((nodes >> a & nodes >> b & 1) && exchange_packets(p, a, b) &&
			    p->seen.node[a].program != p->seen.node[b].program)
				return true;
	return false;
}

static bool is_link_target(const struct profile *p, unsigned node)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (fault_kinds[kind].group == FAULT_NETWORK && kind_set_has(p->seen.node[node].kinds, kind))
			return true;
	return false;
}

static bool is_client(const struct profile *p, unsigned node, const struct scenario *scenario)
{
	for (size_t i = 0; i < scenario->n; i++)
		if (!strcmp(scenario->program[i].name, p->seen.node[node].name))
			return scenario->program[i].role == ROLE_WORKLOAD;
	return node == 0;
}

/*
 * If no two targets exchange packets, as with one server, the only links are those to the driver and the workloads. A
 * client that survives crashes and pauses of its server has the timeouts and retries that faults of its link need.
 * The links from clients to a dependency always count, because the client library is under test.
 */
static void find_clients(struct profile *p, const struct run_options *o)
{
	bool targets_have_links = false;
	uint64_t clients = 0;

	for (unsigned target = 0; target < p->seen.run.nnodes; target++)
		for (unsigned i = 0; is_link_target(p, target) && i < p->seen.run.nnodes; i++) {
			if (!exchange_packets(p, target, i))
				continue;
			if (is_link_target(p, i))
				targets_have_links = true;
			else if (is_client(p, i, &o->scenario))
				clients |= 1ull << i;
		}
	for (unsigned target = 0; target < p->seen.run.nnodes; target++) {
		const bool serves = !targets_have_links || p->seen.node[target].is_dependency;

		p->servers |= (uint64_t)serves << target;
		for (unsigned i = 0; is_link_target(p, target) && i < p->seen.run.nnodes; i++) {
			if (!(clients >> i & 1) || !exchange_packets(p, target, i))
				continue;
			if (serves && !plan_exempts(&o->faults.plan, p->seen.node[i].name))
				p->clients |= 1ull << i;
			else
				p->spares_clients = true;
		}
	}
}

static bool is_met(const struct profile *p, unsigned kind, unsigned node)
{
	const struct fault_kind *k = &fault_kinds[kind];
	const struct observed_node *n = &p->seen.node[node];

	switch (k->need) {
	case NEED_FILES:
		return n->changes_files || n->syncs;
	case NEED_DATAGRAMS:
		return n->sends_datagrams && profile_peers(p, kind, node);
	case NEED_SENDS:
		return n->sends > 0;
	case NEED_WALL_CLOCK:
		return n->wall_reads > 0;
	case NEED_BUGGIFY_SITES:
		return p->seen.run.buggify_calls > 0;
	case NEED_NAME:
		return n->is_movable;
	case NEED_OTHER_NODES:
		return node && profile_peers(p, kind, node);
	default:
		return k->group != FAULT_NETWORK || (k->flags & KIND_CALL) || profile_peers(p, kind, node);
	}
}

double profile_kind_weight(const struct fault_config *options, unsigned kind)
{
	const struct fault_kind *k = &fault_kinds[kind];
	const struct fault_setting *set = &options->kind[kind];
	const bool in_preset = options->by_default || fault_kind_in_preset(k, options->preset);
	/* A move includes a crash. */
	const bool lacks_crash =
		k->need == NEED_NAME && options->kind[fault_kind_find(k->milder, strlen(k->milder)) - fault_kinds].off;
	const double weight = in_preset && !set->off && !lacks_crash ? k->weight : 0;

	return set->on ? MAX(weight, named_weight) : weight;
}

bool profile_takes_any_setting(const struct profile *p, const struct fault_config *options, unsigned kind)
{
	const struct fault_kind *k = &fault_kinds[kind];

	for (int i = 0; k->params[i].name; i++)
		if (options->kind[kind].param[i].set && strcmp(k->params[i].name, fault_kind_duration(k)) != 0)
			return false;
	return p->weight[kind] > 0 && !options->kind[kind].path;
}

bool profile_checks_node(const struct profile *p, unsigned node)
{
	return p->seen.node[node].checked_ns > p->seen.run.first_ns;
}

static bool syncs_files(const struct observed *seen, unsigned node)
{
	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++)
		if (cls->node == node && cls->is_synchronous)
			return true;
	return seen->node[node].syncs;
}

/* A disk error leads to a restart with half-written files, which -crash and -power say that a system need not survive.
 */
static void consider_for_stores(struct profile *p, unsigned kind, const struct fault_config *options)
{
	const kind_set needed = kind_bit(kind) | kind_bit(kind_named("crash")) | kind_bit(kind_named("power"));

	if (!options->by_default || options->preset == LEVEL_MILD || options->kind[kind].off ||
	    options->kind[kind_named("crash")].off || options->kind[kind_named("power")].off)
		return;
	for (unsigned i = 1; i < p->seen.run.nnodes; i++)
		if ((p->seen.node[i].kinds & needed) == needed && profile_checks_node(p, i) &&
		    syncs_files(&p->seen, i)) {
			p->allowed |= kind_bit(kind);
			p->targets[kind] |= 1ull << i;
			p->weight[kind] = fault_kinds[kind].store_weight;
		}
}

static void consider_kind(struct profile *p, unsigned kind, const struct fault_config *options)
{
	const struct fault_setting *set = &options->kind[kind];
	const int pinned = fault_param_index(&fault_kinds[kind], "node", 4);
	const double weight = profile_kind_weight(options, kind);

	if (weight == 0 && fault_kinds[kind].store_weight > 0)
		consider_for_stores(p, kind, options);
	if (weight == 0 || ((fault_kinds[kind].flags & KIND_AT_START) && p->scenario->faults_after_setup && !set->on))
		return;
	p->allowed |= kind_bit(kind);
	for (unsigned i = 0; i < p->seen.run.nnodes; i++) {
		const struct observed_node *n = &p->seen.node[i];
		const bool is_target = pinned >= 0 && set->param[pinned].set
					       ? !strcmp(set->param[pinned].lo.text, n->name)
					       : kind_set_has(n->kinds, kind);

		if (is_target &&
		    (is_met(p, kind, i) || (fault_kinds[kind].need == NEED_NAME && set->param[pinned].set)))
			p->targets[kind] |= 1ull << i;
	}
	if (p->targets[kind] && p->seen.run.last_ns > p->seen.run.first_ns)
		p->weight[kind] = weight;
}

void profile_init(struct profile *p, const struct buf *observed, uint64_t seed, const struct run_options *o)
{
	*p = (struct profile){.seed = seed, .scenario = &o->scenario};
	buf_add(&p->bytes, observed->data, observed->len);
	observed_view(&p->bytes, &p->seen);
	p->longest_ns = MAX(p->seen.run.last_ns - p->seen.run.first_ns, longest_at_least_ns);
	/* Recovery does not end a stall that has begun, so one must leave most of the liveness bound to the system. */
	p->longest_stall_ns = o->scenario.within_ns ? MAX(o->scenario.within_ns / 10, 1) : p->longest_ns;
	for (unsigned i = 0; i < OBSERVED_TIMEOUTS; i++)
		if (p->seen.run.timeout_ns[i] && p->seen.run.timeout_ns[i] <= p->longest_ns)
			p->timeouts[p->ntimeouts++] = p->seen.run.timeout_ns[i];
	find_clients(p, o);
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		consider_kind(p, kind, &o->faults);
}

/* A fault that names the class also counts the files of other classes that its pattern matches. */
static uint64_t others_in_startup(const struct observed *seen, const struct event_class *cls)
{
	uint64_t n = 0;

	if (cls->kind > EVENT_SYNC || !strpbrk(cls->text, "*?"))
		return 0;
	for (const struct event_class *other = seen->cls; other < seen->cls + seen->run.nclasses; other++)
		if (other != cls && other->node == cls->node && !strcmp(other->call, cls->call) &&
		    !fnmatch(cls->text, other->text, 0))
			n += other->after_startup.count ? other->after_startup.first.nth - 1 : other->count;
	return n;
}

/* A quiet period may have been a part of the set-up. */
static void spare_unchecked(struct profile *p, unsigned kind)
{
	for (unsigned i = 0; i < p->seen.run.nnodes; i++)
		if (!profile_checks_node(p, i))
			p->targets[kind] &= ~(1ull << i);
	if (!p->targets[kind])
		p->weight[kind] = 0;
}

void profile_after_startup(struct profile *p, const struct profile *whole, const struct run_options *o)
{
	profile_init(p, &whole->bytes, whole->seed, o);
	p->after_startup = true;
	p->seen.run.first_ns = p->seen.run.startup.time_ns;
	for (size_t i = 0; i < p->seen.run.nclasses; i++) {
		struct event_class *cls = &p->seen.cls[i];
		const uint64_t others = others_in_startup(&whole->seen, &whole->seen.cls[i]);

		cls->count += others;
		cls->after_startup.first.nth += others;
		for (unsigned k = 0; k < OBSERVED_SAMPLES; k++)
			cls->after_startup.sample[k].nth += others;
		cls->sampled = cls->after_startup.count;
		memcpy(cls->sample, cls->after_startup.sample, sizeof cls->sample);
	}
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if ((fault_kinds[kind].flags & KIND_AT_START) || p->seen.run.last_ns <= p->seen.run.first_ns)
			p->weight[kind] = 0;
		else if (fault_kind_fails_disk(&fault_kinds[kind]) && !o->faults.kind[kind].on)
			spare_unchecked(p, kind);
}

void profile_clear(struct profile *p)
{
	buf_clear(&p->bytes);
}

int profile_node(const struct profile *p, const char *name)
{
	for (unsigned i = 0; i < p->seen.run.nnodes; i++)
		if (!strcmp(p->seen.node[i].name, name))
			return (int)i;
	return -1;
}

static int64_t near_timeout(const struct profile *p, struct rng *r)
{
	static const int64_t percent[] = {80, 120, 150, 300};
	/* The longer of two: short timeouts are mostly the periods of polling loops. */
	const uint64_t a = rng_below(r, p->ntimeouts), b = rng_below(r, p->ntimeouts);

	return p->timeouts[MAX(a, b)] / 100 * percent[rng_below(r, ARRAY_LEN(percent))];
}

int64_t profile_duration(const struct profile *p, struct rng *r, int64_t at_most_ns)
{
	const int64_t length = MAX(p->seen.run.last_ns - p->seen.run.first_ns, 20 * NS_PER_MS);
	const uint64_t way = rng_below(r, 10);
	int64_t ns;

	if (way < 4 && p->ntimeouts)
		ns = near_timeout(p, r);
	else if (way < 8)
		ns = draw_magnitude(r, length / 16, length);
	else
		ns = draw_magnitude(r, NS_PER_MS, MAX(length / 16, NS_PER_MS));
	return ns > at_most_ns ? rng_range(r, at_most_ns / 2, at_most_ns) : ns;
}
