#include "search/hunt/faults/profile.h"

#include "base/mem.h"
#include "vclock/clock.h"
#include "run/config/plan/fault_harm.h"

#include <fnmatch.h>
#include <string.h>

static const double named_weight = 2;

static bool exchange_packets(const struct profile *p, unsigned a, unsigned b)
{
	return a != b && ((p->seen.node[a].peers >> b | p->seen.node[b].peers >> a) & 1);
}

/* Returns whether the kind names both ends of a link. Only then can it reach a node that is no target. */
static bool names_both_ends(unsigned kind)
{
	return fault_kind_has(&fault_kinds[kind], "from") || fault_kind_has(&fault_kinds[kind], "groups") ||
	       (fault_kinds[kind].flags & KIND_MESSAGE);
}

uint64_t profile_peers(const struct profile *p, unsigned kind, unsigned node)
{
	const uint64_t clients = names_both_ends(kind) && (p->servers >> node & 1) ? p->clients : 0;
	uint64_t peers = 0;

	for (unsigned i = 0; i < p->seen.run.nnodes; i++)
		if ((kind_set_has(p->seen.node[i].kinds, kind) || (clients >> i & 1)) && exchange_packets(p, node, i))
			peers |= 1ull << i;
	return peers;
}

uint64_t profile_other_clients(const struct profile *p, unsigned kind, unsigned node)
{
	uint64_t clients = 0;

	for (unsigned i = 0; p->other_clients && !(p->servers >> node & 1) && i < p->seen.run.nnodes; i++)
		clients |= (uint64_t)exchange_packets(p, node, i) << i;
	return clients && names_both_ends(kind) ? clients & p->other_clients : 0;
}

/*
 * Finds the replicas: nodes that run one program, and exchange packets with another node that runs it. Just two such
 * nodes may be a client and a server in one interpreter, so their commands must also be equal but for numbers.
 */
uint64_t profile_replicas(const struct profile *p, unsigned node)
{
	const struct observed_node *n = p->seen.node;
	uint64_t all = 0;

	for (unsigned a = 1; node && a < p->seen.run.nnodes; a++)
		for (unsigned b = 1; n[a].program == n[node].program && b < a; b++)
			if (n[b].program == n[node].program && exchange_packets(p, a, b))
				all |= 1ULL << a | 1ULL << b;
	if (__builtin_popcountll(all) == 2 && n[__builtin_ctzll(all)].command != n[63 - __builtin_clzll(all)].command)
		all = 0;
	return all >> node & 1 ? all : 1ULL << node;
}

bool profile_leads(const struct profile *p, unsigned node)
{
	for (uint64_t left = profile_replicas(p, node); left; left &= left - 1)
		if (p->seen.node[__builtin_ctzll(left)].sends > p->seen.node[node].sends)
			return false;
	return true;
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
 * Sets p->clients, p->servers and p->other_clients. If no two targets exchange packets, as with one server, the only
 * links are those to the driver and the workloads. A client that survives crashes and pauses of its server has the
 * timeouts and retries that faults of its link need. The links from clients to a dependency are under test too, because
 * the client library is. Any other link of a client only carries the test's requests. It gets faults of its own, so
 * that a client still reaches an isolated node.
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
			if (plan_exempts(&o->faults.plan, p->seen.node[i].name))
				p->spares_clients = true;
			else
				*(serves ? &p->clients : &p->other_clients) |= 1ull << i;
		}
	}
}

/* Returns whether the node does what the kind needs to have an effect, such as changing files. */
static bool meets_need_of_kind(const struct profile *p, unsigned kind, unsigned node)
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
	case NEED_LOOKUPS:
		return n->looks_up_names;
	case NEED_OTHER_NODES:
		return node && profile_peers(p, kind, node);
	default:
		return k->group != FAULT_NETWORK || (k->flags & KIND_CALL) || profile_peers(p, kind, node) ||
		       profile_other_clients(p, kind, node);
	}
}

double profile_kind_weight(const struct fault_config *options, unsigned kind)
{
	const struct fault_kind *k = &fault_kinds[kind];
	const struct fault_setting *set = &options->kind[kind];
	const bool in_preset = options->by_default || fault_kind_in_preset(k, options->preset);
	/* Moving a node to a new address includes a crash, so -crash excludes that kind too. */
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

/*
 * Returns whether the kind is a disk error that stores get by default. Such an error leads to a restart with
 * half-written files, so -crash and -power, which say that a system need not survive that, exclude it. A failed
 * sync is an I/O error too, so -disk-error also excludes fsync-error.
 */
static bool allows_for_stores(const struct fault_config *options, unsigned kind)
{
	if (kind == kind_named("fsync-error") && options->kind[kind_named("disk-error")].off)
		return false;
	return fault_kinds[kind].store_weight > 0 && options->by_default && options->preset != LEVEL_MILD &&
	       !options->kind[kind].off && !options->kind[kind_named("crash")].off &&
	       !options->kind[kind_named("power")].off;
}

bool profile_options_allow(const struct fault_config *options, unsigned kind)
{
	return profile_kind_weight(options, kind) > 0 || allows_for_stores(options, kind);
}

/*
 * Makes each node that syncs files, and that the test checks after the faults, a target of this kind of disk error.
 * This applies only to the default faults. A kind that -faults names also hits the nodes that do not sync.
 */
static void find_store_targets(struct profile *p, unsigned kind)
{
	const kind_set needed = kind_bit(kind) | kind_bit(kind_named("crash")) | kind_bit(kind_named("power"));

	for (unsigned i = 1; i < p->seen.run.nnodes; i++)
		if ((p->seen.node[i].kinds & needed) == needed && profile_checks_node(p, i) &&
		    syncs_files(&p->seen, i)) {
			p->allowed |= kind_bit(kind);
			p->targets[kind] |= 1ull << i;
			p->weight[kind] = fault_kinds[kind].store_weight;
		}
}

static void find_targets(struct profile *p, unsigned kind, const struct fault_config *options)
{
	const struct fault_setting *set = &options->kind[kind];
	const int pinned = fault_param_index(&fault_kinds[kind], "node", 4);
	const double weight = profile_kind_weight(options, kind);
	/* A node that the user has named may be moved, and the user may want the lookups of a start-up to fail. */
	const bool is_asked_for = (fault_kinds[kind].need == NEED_NAME && set->param[pinned].set) ||
				  (fault_kinds[kind].need == NEED_LOOKUPS && set->on);

	if (weight == 0 && allows_for_stores(options, kind))
		find_store_targets(p, kind);
	if (weight == 0 || ((fault_kinds[kind].flags & KIND_AT_START) && p->scenario->faults_after_setup && !set->on))
		return;
	p->allowed |= kind_bit(kind);
	for (unsigned i = 0; i < p->seen.run.nnodes; i++) {
		const struct observed_node *n = &p->seen.node[i];
		const bool is_target = pinned >= 0 && set->param[pinned].set
					       ? !strcmp(set->param[pinned].lo.text, n->name)
					       : kind_set_has(n->kinds, kind);
		/* A run does not record a dependency's writes, so one that the user has named is assumed to have files.
		 */
		const bool may_have_files = n->is_dependency && kind == kind_named("power");

		if (is_target && (meets_need_of_kind(p, kind, i) || is_asked_for || may_have_files))
			p->targets[kind] |= 1ull << i;
	}
	if (p->targets[kind] && p->seen.run.last_ns > p->seen.run.first_ns)
		p->weight[kind] = weight;
}

static void find_roles_and_targets(struct profile *p, const struct run_options *o)
{
	for (unsigned i = 0; i < p->seen.run.nnodes; i++) {
		const bool is_tested = i && !p->seen.node[i].is_dependency && p->seen.node[i].kinds;

		p->dependencies |= (uint64_t)p->seen.node[i].is_dependency << i;
		p->replicas |= (uint64_t)(is_tested && profile_replicas(p, i) != 1ULL << i) << i;
		p->stores |= (uint64_t)(is_tested && syncs_files(&p->seen, i)) << i;
	}
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		find_targets(p, kind, &o->faults);
}

void profile_init(struct profile *p, const struct buf *observed, uint64_t seed, const struct run_options *o)
{
	*p = (struct profile){.seed = seed, .scenario = &o->scenario};
	buf_add(&p->bytes, observed->data, observed->len);
	observed_view(&p->bytes, &p->seen);
	p->longest_ns = MAX(p->seen.run.last_ns - p->seen.run.first_ns, USUAL_OUTAGE_NS);
	/* The end of the faults does not end a stall that has begun, so a stall gets a tenth of the liveness limit. */
	p->longest_stall_ns = o->scenario.within_ns ? MAX(o->scenario.within_ns / 10, 1) : p->longest_ns;
	for (unsigned i = 0; i < OBSERVED_TIMEOUTS; i++)
		if (p->seen.run.timeout_ns[i] && p->seen.run.timeout_ns[i] <= p->longest_ns)
			p->timeouts[p->ntimeouts++] = p->seen.run.timeout_ns[i];
	find_clients(p, o);
	find_roles_and_targets(p, o);
}

bool profile_learn_needs(struct profile *p, const struct observed *run, const struct run_options *o)
{
	bool is_new = false;

	for (const struct observed_node *now = run->node; now < run->node + run->run.nnodes; now++) {
		const int i = profile_node(p, now->name);
		struct observed_node *n = &p->seen.node[MAX(i, 0)];

		if (i <= 0 || (now->changes_files <= n->changes_files && (n->wall_reads || !now->wall_reads)))
			continue;
		n->changes_files |= now->changes_files;
		n->wall_reads = n->wall_reads ?: now->wall_reads;
		is_new = true;
	}
	if (is_new)
		find_roles_and_targets(p, o);
	return is_new;
}

kind_set profile_usable(const struct profile *p)
{
	kind_set kinds = 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		kinds |= p->weight[kind] > 0 ? kind_bit(kind) : 0;
	return kinds;
}

bool profile_has_links(const struct profile *p)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (fault_kinds[kind].group == FAULT_NETWORK && p->weight[kind] > 0)
			return true;
	return false;
}

int64_t profile_count_events(const struct profile *p, unsigned kind, enum event_kind sort)
{
	int64_t count = 0;

	for (const struct event_class *cls = p->seen.cls; cls < p->seen.cls + p->seen.run.nclasses; cls++) {
		const int peer = sort == EVENT_SEND ? profile_node(p, cls->text) : (int)cls->node;
		const bool has_sort = cls->kind == sort || (sort == EVENT_SYNC && cls->is_synchronous);

		if (has_sort && peer > 0 && (p->targets[kind] >> cls->node & p->targets[kind] >> peer & 1))
			count += (int64_t)cls->sampled;
	}
	return count;
}

int64_t profile_load_start_ns(const struct profile *p)
{
	const struct startup_end *end = &p->seen.run.startup;

	return MAX(end->said || end->served ? end->time_ns : 0, p->seen.run.first_ns);
}

/*
 * Returns how many syscalls during start-up belong to other classes of events, but also match the path pattern of this
 * one. A trigger with that pattern counts them too, so its number must be raised by as many.
 */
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

/*
 * Removes from the targets of this kind of fault the nodes that the test does not check in a later phase without
 * faults. Their only such phase may have been a part of the set-up.
 */
static void drop_unchecked_targets(struct profile *p, unsigned kind)
{
	for (unsigned i = 0; i < p->seen.run.nnodes; i++)
		if (!profile_checks_node(p, i))
			p->targets[kind] &= ~(1ull << i);
	if (!p->targets[kind])
		p->weight[kind] = 0;
}

/*
 * Removes from *p the kinds of fault and the targets that no longer apply once faults must spare the beginning of the
 * run, such as the kinds that act on a node's first start.
 */
static void drop_early_kinds(struct profile *p, const struct run_options *o)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if ((fault_kinds[kind].flags & KIND_AT_START) || p->seen.run.last_ns <= p->seen.run.first_ns)
			p->weight[kind] = 0;
		else if (fault_kind_fails_disk(&fault_kinds[kind]) && !o->faults.kind[kind].on)
			drop_unchecked_targets(p, kind);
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
	drop_early_kinds(p, o);
}

/* Drops the sampled events of the class that precede `from_ns`, and reduces its number of events in proportion. */
static void keep_samples_from(struct event_class *cls, int64_t from_ns)
{
	const uint64_t had = MIN(cls->sampled, (uint64_t)OBSERVED_SAMPLES);
	uint64_t n = 0;

	for (uint64_t i = 0; i < had; i++)
		if (cls->sample[i].time_ns >= from_ns)
			cls->sample[n++] = cls->sample[i];
	cls->sampled = n ? cls->sampled * n / had : 0;
	cls->after_startup.first = cls->sample[0];
	for (uint64_t i = 1; n && i < OBSERVED_SAMPLES; i++) {
		cls->sample[i] = cls->sample[i % n];
		if (cls->sample[i].nth < cls->after_startup.first.nth)
			cls->after_startup.first = cls->sample[i];
	}
}

struct profile profile_from(const struct profile *whole, int64_t from_ns, const struct run_options *o)
{
	const size_t size = whole->seen.run.nclasses * sizeof *whole->seen.cls;
	struct profile p = *whole;

	p.seen.cls = memcpy(xmalloc(size + 1), whole->seen.cls, size);
	if (from_ns <= p.seen.run.first_ns)
		return p;
	p.after_startup = true;
	p.seen.run.first_ns = from_ns;
	p.seen.run.last_ns = MAX(p.seen.run.last_ns, from_ns + NS_PER_MS);
	for (size_t i = 0; i < p.seen.run.nclasses; i++)
		keep_samples_from(&p.seen.cls[i], from_ns);
	drop_early_kinds(&p, o);
	return p;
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
	/* Take the longer of two timeouts, because short ones are mostly the periods of polling loops. */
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
