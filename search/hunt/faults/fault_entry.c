#include "search/hunt/faults/fault_entry.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"
#include "run/config/plan/actions.h"
#include "run/config/plan/fault_harm.h"
#include "run/config/plan/fault_selector.h"

#include <string.h>

/* The probabilities, in percent, of the following choices. */
enum {
	NEGATIVE_PERCENT = 50,      /* a setting that may be negative is so */
	OUTGOING_PERCENT = 50,      /* a one-way fault hits what the node sends */
	BOTH_WAYS_PERCENT = 50,     /* a fault of links hits both directions */
	ALL_PEERS_PERCENT = 50,     /* a one-way fault hits the links to all peers, and not to one */
	WITH_OTHERS_PERCENT = 50,   /* a power loss takes further nodes down */
	MAJORITY_PERCENT = 50,      /* those make a majority, and not all nodes */
	STALL_SYNCS_PERCENT = 85,   /* a stall of the disk hits syncs, and not writes */
	PARTIAL_ERROR_PERCENT = 40, /* a timed disk error keeps its random `p` or `free` */
	SHORT_WRITE_PERCENT = 60,   /* otherwise, a full disk has a few free bytes */
	AT_ONCE_PERCENT = 50,       /* connections end at once, and not after further bytes */
};

unsigned random_member(struct rng *r, uint64_t set)
{
	ENSURE(set);
	for (uint64_t skip = rng_below(r, (uint64_t)__builtin_popcountll(set)); skip; skip--)
		set &= set - 1;
	return (unsigned)__builtin_ctzll(set);
}

unsigned random_kind(struct rng *r, kind_set set)
{
	ENSURE(set);
	return kind_set_nth(set, (unsigned)rng_below(r, kind_set_count(set)));
}

/* Rounds down to two significant digits, which are easier to read in a report. */
static int64_t rounded(int64_t n)
{
	int64_t unit = 1;

	while (n / unit >= 100)
		unit *= 10;
	return n / unit * unit;
}

/* ---- settings ---- */

static void set_from_table(struct fault_spec *entry, const struct fault_kind *k, struct rng *r)
{
	for (const struct fault_param *param = k->params; param->name; param++) {
		int64_t n;

		/* Skip the settings for triggers and for sets of nodes, which the generator chooses itself. */
		if (fault_value_is_text(param->type) || !param->to || !strcmp(param->name, "moment") ||
		    !strcmp(param->name, "spec"))
			continue;
		n = param->type == FV_WORD ? rng_range(r, 0, param->to) : draw_magnitude(r, param->from, param->to);
		n = MAX(rounded(n), param->from);
		fault_spec_put(entry, param->name, param->min < 0 && percent_chance(r, NEGATIVE_PERCENT) ? -n : n);
	}
}

/*
 * Sets moment=at-change, if the fault's kind has that setting, so that the fault waits for one of the node's next file
 * changes. The code takes that value as the last of the setting's words.
 */
static void set_moment(struct fault_spec *entry)
{
	const int index = fault_param_index(entry->kind, "moment", 6);
	const char *words = index < 0 ? NULL : entry->kind->params[index].words;

	if (words)
		fault_spec_put_text(entry, "moment", strrchr(words, '|') + 1);
}

void fault_entry_apply_options(struct fault_spec *entry, const struct fault_config *options, struct rng *r)
{
	const struct fault_kind *k = entry->kind;
	const struct fault_setting *set = &options->kind[k - fault_kinds];

	for (int i = 0; k->params[i].name; i++) {
		const int64_t lo = set->param[i].lo.n, hi = set->param[i].hi.n;

		if (!set->param[i].set)
			continue;
		fault_value_clear(&entry->val[i]);
		fault_value_copy(&entry->val[i], &set->param[i].lo);
		if (!fault_value_is_text(k->params[i].type) && lo != hi)
			entry->val[i].n = lo > 0 ? draw_magnitude(r, lo, hi) : rng_range(r, lo, hi);
	}
	if (set->calls)
		fault_spec_put_text(entry, "call", set->calls);
	if (set->peer)
		fault_spec_put_text(entry, "peer", set->peer);
	if (set->path)
		fault_spec_put_text(entry, "path", set->path);
	if (set->path && fault_kind_has(k, "moment") && !entry->calls && fault_spec_given(entry, "moment") < 0)
		set_moment(entry);
}

/* ---- targets ---- */

static void add_names(struct buf *out, const struct profile *p, uint64_t nodes)
{
	for (const char *separator = ""; nodes; nodes &= nodes - 1, separator = "+")
		buf_addf(out, "%s%s", separator, p->seen.node[__builtin_ctzll(nodes)].name);
}

void fault_entry_nodes(struct fault_spec *entry, const char *key, const struct profile *p, uint64_t first,
		       uint64_t second)
{
	struct buf text = {0};

	add_names(&text, p, first);
	if (second) {
		buf_addc(&text, '|');
		add_names(&text, p, second);
	}
	if (text.len)
		fault_spec_put_text(entry, key, text.data);
	buf_clear(&text);
}

static bool lists_node(const char *list, const char *node)
{
	struct selector one;

	while (list && selector_next(&list, &one))
		if (one.type == SELECT_NAME && one.len == strlen(node) && !strncmp(one.arg, node, one.len))
			return true;
	return false;
}

bool fault_names(const struct fault_spec *fault, const char *node)
{
	for (int i = 0; fault->kind->params[i].name; i++)
		if (fault_value_is_nodes(fault->kind->params[i].type) && lists_node(fault->val[i].text, node))
			return true;
	return fault->trigger.type == TRIGGER_DATA && (lists_node(fault->on, node) || lists_node(fault->peer, node));
}

static uint64_t random_subset(struct rng *r, uint64_t set, unsigned size)
{
	uint64_t subset = 0;

	for (; size && subset != set; size--)
		subset |= 1ull << random_member(r, set & ~subset);
	return subset;
}

static uint64_t peers_of(const struct profile *p, const struct chosen_fault *f)
{
	return f->at_clients ? profile_other_clients(p, f->kind, f->node) : profile_peers(p, f->kind, f->node);
}

static void set_partition(struct fault_spec *entry, const struct profile *p, const struct chosen_fault *f,
			  struct rng *r)
{
	const uint64_t node = 1ull << f->node, clients = peers_of(p, f) & (p->clients | p->other_clients);
	const uint64_t all = clients ? node | peers_of(p, f) : p->targets[f->kind];
	const unsigned n = (unsigned)__builtin_popcountll(all);
	const uint64_t way = rng_below(r, 10);
	const uint64_t side = way < 3 && n > 3 ? node | random_subset(r, all & ~node, n / 2 - 1) : node;

	if (way >= 8 && n >= 3 && !clients)
		fault_spec_put_text(entry, "spec", way == 8 ? "ring" : "bridge");
	else
		fault_entry_nodes(entry, "groups", p, side, all & ~side);
}

static void set_links(struct fault_spec *entry, const struct profile *p, const struct chosen_fault *f, struct rng *r)
{
	const uint64_t peers = peers_of(p, f), node = 1ull << f->node;
	const bool outgoing = percent_chance(r, OUTGOING_PERCENT);

	if (!peers || (!(entry->kind->flags & KIND_ONE_WAY) && percent_chance(r, BOTH_WAYS_PERCENT))) {
		fault_entry_nodes(entry, "nodes", p, node | (peers & (p->clients | p->other_clients)), 0);
		return;
	}
	fault_entry_nodes(entry, outgoing ? "from" : "to", p, node, 0);
	fault_entry_nodes(entry, outgoing ? "to" : "from", p,
			  percent_chance(r, ALL_PEERS_PERCENT) ? peers : random_subset(r, peers, 1), 0);
}

static void set_plain_targets(struct fault_spec *entry, const struct profile *p, const struct chosen_fault *f)
{
	const uint64_t node = 1ULL << f->node, others = p->targets[f->kind] & ~node;

	if (fault_kind_has(entry->kind, "with")) {
		fault_spec_drop(entry, "with|spec");
		fault_entry_nodes(entry, "with", p, others, 0);
	} else if (fault_kind_has(entry->kind, "groups") && (others | peers_of(p, f))) {
		fault_spec_drop(entry, "spec|groups");
		fault_entry_nodes(entry, "groups", p, node, others | peers_of(p, f));
	} else if (fault_kind_has(entry->kind, "from")) {
		fault_spec_drop(entry, "nodes|from|to");
		fault_entry_nodes(entry, "from", p, node, 0);
		fault_entry_nodes(entry, "to", p, peers_of(p, f), 0);
	}
}

static void set_targets(struct fault_spec *entry, const struct profile *p, const struct chosen_fault *f, struct rng *r)
{
	const struct fault_kind *k = &fault_kinds[f->kind];
	const uint64_t others = p->targets[f->kind] & ~(1ull << f->node);
	const unsigned n = (unsigned)__builtin_popcountll(others);

	if (fault_kind_has(k, "node"))
		fault_spec_put_text(entry, "node", p->seen.node[f->node].name);
	else if (fault_kind_has(k, "groups"))
		set_partition(entry, p, f, r);
	else if (fault_kind_has(k, "from"))
		set_links(entry, p, f, r);
	/* Replicas hide the loss of one disk, so half of the power losses take a majority or all nodes. */
	if (fault_kind_has(k, "with") && (f->with_others || percent_chance(r, WITH_OTHERS_PERCENT)))
		fault_entry_nodes(entry, "with", p,
				  random_subset(r, others, percent_chance(r, MAJORITY_PERCENT) ? (n + 1) / 2 : n), 0);
}

/* ---- triggers ---- */

static void set_occurrences(struct fault_spec *entry, const struct trigger *t)
{
	fault_spec_put(entry, "when", (int64_t)t->nth);
	if (t->last > t->nth)
		entry->when = (struct fault_when){t->nth, t->last, t->step};
}

static void set_syscall(struct fault_spec *entry, const struct profile *p, const struct chosen_fault *f)
{
	const struct trigger *t = &f->when;

	fault_spec_put_text(entry, "call", t->call);
	fault_spec_put_text(entry, t->event == EVENT_SEND ? "peer" : "path", t->text);
	if ((unsigned)t->node != f->node || !fault_kind_has(entry->kind, "node"))
		fault_spec_put_text(entry, "on", p->seen.node[t->node].name);
	set_occurrences(entry, t);
	/* After a synchronous write, a power loss would have nothing to take. */
	if (t->after && t->is_synchronous && fault_kind_has(entry->kind, "policy"))
		fault_spec_put_text(entry, "moment", "before-sync");
	else
		entry->after = t->after && !(entry->kind->flags & KIND_CALL);
}

static void set_trigger(struct fault_spec *entry, const struct profile *p, const struct chosen_fault *f)
{
	const struct trigger *t = &f->when;

	if (*t->call)
		set_syscall(entry, p, f);
	else if (*t->other)
		entry->trigger = (struct fault_trigger){.type = t->at_end ? TRIGGER_END_OF : TRIGGER_START_OF,
							.text = xstrdup(t->other)};
	else
		fault_spec_put(entry, "at", t->time_ns);
	if (*t->other && t->last)
		set_occurrences(entry, t);
	if (t->waits)
		set_moment(entry);
	if (t->lag_ns && *t->other)
		fault_spec_put(entry, "lag", rounded(t->lag_ns));
}

/*
 * Completes the plan's entry for a stall of the disk. The stall delays the syscall that triggers it or, without such a
 * trigger, the syncs or writes that begin in a short period.
 */
static void set_stall(struct fault_spec *entry, const struct profile *p, const struct chosen_fault *f, struct rng *r)
{
	fault_spec_drop(entry, "p");
	fault_spec_put(entry, "by", rounded(MIN(f->duration_ns, p->longest_stall_ns)));
	if (*f->when.call)
		fault_spec_drop(entry, "for");
	else
		fault_spec_put_text(entry, "call",
				    p->seen.node[f->node].syncs && percent_chance(r, STALL_SYNCS_PERCENT)
					    ? "fsync+fdatasync+msync"
					    : "write+pwrite64+writev");
}

/*
 * Completes the plan's entry for a disk error: which files it hits (scope=), how long it lasts, and whether the node
 * may exit and be restarted (then=). A full disk often keeps a few free bytes, which cut a record short. scope= is not
 * set if -faults gives a path, because the node may only read that file. Unless -faults names fsync-error, a restart
 * evicts the failed pages, because few stores survive a recovery that still sees them.
 */
static void set_disk_error(struct fault_spec *entry, const struct profile *p, const struct fault_config *options,
			   const struct chosen_fault *f, struct rng *r)
{
	enum { SHORT_WRITE_MAX = 64 };
	const int64_t length_ns = p->seen.run.last_ns - p->seen.run.first_ns;
	const bool is_aimed = *f->when.call, writes = !is_aimed || strstr(f->when.call, "write");

	if (p->seen.node[f->node].changes_files && !options->kind[f->kind].path)
		fault_spec_put_text(entry, "scope", "data");
	if (profile_checks_node(p, f->node))
		fault_spec_put_text(entry, "then", "restart");
	if (fault_kind_has(entry->kind, "evict") && !options->kind[f->kind].on)
		fault_spec_put_text(entry, "evict", "restart");
	if (is_aimed)
		fault_spec_drop(entry, "for");
	else if (!*f->when.other) /* a shorter period would mostly have no syscall on a file */
		fault_spec_put(entry, "for", rounded(MAX(f->duration_ns, length_ns / 10)));
	if (!is_aimed && percent_chance(r, PARTIAL_ERROR_PERCENT))
		return;
	fault_spec_drop(entry, "p|free");
	if (fault_kind_has(entry->kind, "free") && writes && percent_chance(r, SHORT_WRITE_PERCENT))
		fault_spec_put(entry, "free", draw_magnitude(r, 1, SHORT_WRITE_MAX));
}

struct fault_spec fault_entry(const struct profile *p, const struct fault_config *options, const struct chosen_fault *f,
			      struct rng *r)
{
	const struct fault_kind *k = &fault_kinds[f->kind];
	const int length = fault_param_index(k, "for", 3);
	struct fault_spec spec = fault_spec_of(k->name), *entry = &spec;

	set_targets(entry, p, f, r);
	set_from_table(entry, k, r);
	if (f->is_plain && profile_takes_any_setting(p, options, f->kind))
		set_plain_targets(entry, p, f);
	if (fault_kind_has(k, "downtime"))
		fault_spec_put(entry, "downtime", rounded(f->duration_ns));
	else if (length >= 0 && !(k->flags & KIND_FOR_RUN) && (k->params[length].to || k->group != FAULT_CLOCKS))
		fault_spec_put(entry, "for", rounded(f->duration_ns));
	if (k->flags & KIND_STALL)
		set_stall(entry, p, f, r);
	if (fault_kind_fails_disk(k))
		set_disk_error(entry, p, options, f, r);
	if (k->need == NEED_LOOKUPS && !options->kind[f->kind].on) /* a correct server may refuse to start */
		fault_spec_put_text(entry, "scope", "running");
	if (fault_kind_has(k, "count") && percent_chance(r, AT_ONCE_PERCENT))
		fault_spec_drop(entry, "bytes"); /* the connections end at once */
	if (!(k->flags & KIND_AT_START))
		set_trigger(entry, p, f);
	if (f->mild || options->preset == LEVEL_MILD || (k->flags & KIND_GRACEFUL))
		fault_make_mild(entry, p->scenario, r);
	fault_entry_apply_options(entry, options, r);
	if (k->flags & KIND_ACTION)
		actions_choose(p->scenario->actions, entry, r);
	return spec;
}
