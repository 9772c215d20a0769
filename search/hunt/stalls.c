/*
 * The generator for tests that fail on a slow machine. It repeats the first run, and stalls a thread, a process or the
 * disk for longer than a timed wait of that run. Beside faults, it stalls a thread at such a wait or in a recovery.
 *
 * A thread's stall begins before one of its time slices, so it cannot separate two clock reads within one slice.
 */
#include "search/hunt/generator.h"

#include "base/duration.h"
#include "base/mem.h"
#include "run/config/fault_value.h"
#include "run/config/switch_spec.h"
#include "run/observed.h"
#include "search/explain/likely/likelihood.h"
#include "search/hunt/faults/fault_entry.h"
#include "search/hunt/weighted.h"
#include "engine/threads/stall_place.h"

#include <inttypes.h>
#include <stdlib.h>

/* The probabilities, in percent, of the following choices. */
enum {
	LONG_PERCENT = 50,    /* a later try is long, and not just past its timeout */
	AT_WAIT_PERCENT = 30, /* a stall in a run with a recovery is at a timed wait instead */
};

enum {
	TRIES = 12,         /* the stalls for each timeout, after which the work is stale */
	SHORT_PERCENT = 60, /* the share of short stalls in a test that is known to fail with a long one */
	REACH_AT_LEAST_NS = 500000000,
	BACK_MAX = 64,       /* a stall begins up to this many syscalls before a wait */
	LONGEST_FACTOR = 10, /* timeouts of up to so many times unaimed_stall_ns() are tried */
};

/*
 * The stalls for one timeout cycle through TURNS variants. These name the positions in that cycle of a stall of the
 * disk, of a whole process, and of a thread for longer or earlier. Position 0 stalls a thread at the wait.
 */
enum { DISK_TURN = 1, PROCESS_TURN = 2, REACH_TURN = 3, TURNS = 4 };

struct stall_search {
	const struct hunt_context *h;
	struct rng rng; /* a separate stream, so that stalls do not change what the other generators choose */
	struct stall_places places; /* the first run's waits and writes; timeouts beyond -max-stall are last */
	uint64_t chosen;            /* the runs led so far, without those of short_left */
	size_t short_left;          /* so many of the first timeouts still get a short stall before all else */
	size_t nshort, nwithin;     /* how many timeouts are below a short stall, and below -max-stall */
	struct {
		uint64_t runs;
		int64_t longest_ns;
	} held[STALL_KINDS]; /* the stalls of each kind that took effect */
};

/*
 * Returns whether the hunt tries no stall beyond -max-stall. A find that needs one would be reported without failing
 * the command, and where faults have targets, pauses of nodes and threads test the same.
 */
static bool skips_long(const struct hunt_context *h)
{
	return h->skips_long_stalls || h->has_targets;
}

/*
 * Returns how long a stall may be if no timeout suggests its length. That is -max-stall, but at least REACH_AT_LEAST_NS
 * if the hunt tries longer stalls. A low -max-stall then does not hide the finds that are reported without failing the
 * command.
 */
static int64_t unaimed_stall_ns(const struct hunt_context *h)
{
	return skips_long(h) ? h->max_stall_ns : MAX(h->max_stall_ns, (int64_t)REACH_AT_LEAST_NS);
}

static int64_t short_stall_ns(const struct hunt_context *h)
{
	return MIN(h->max_stall_ns, (int64_t)LIKELY_DELAY_NS);
}

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct stall_search *ss = xnew(struct stall_search);
	const struct observed *seen = &h->profile.seen;

	ss->h = h;
	stall_places_init(&ss->places, &h->options->cfg, first);
	rng_init(&ss->rng, h->profile.seed, "hunt stalls");
	if (h->focus) { /* a retest tries all timeouts, since its find needs a stall */
		stall_places_add_timeouts(&ss->places, &seen->run, 0, DURATION_MAX);
		return ss;
	}
	if (!h->max_stall_ns)
		return ss;
	if (h->likely && h->likely->begins_short)
		stall_places_add_timeouts(&ss->places, &seen->run, 0, short_stall_ns(h));
	ss->short_left = ss->nshort = ss->places.ntimeouts;
	stall_places_add_timeouts(&ss->places, &seen->run, ss->short_left ? short_stall_ns(h) : 0, h->max_stall_ns);
	ss->nwithin = ss->places.ntimeouts;
	if (!skips_long(h))
		stall_places_add_timeouts(&ss->places, &seen->run, h->max_stall_ns,
					  LONGEST_FACTOR * unaimed_stall_ns(h));
	return ss;
}

/* ---- choosing ---- */

static uint64_t nodes_under_test(const struct hunt_context *h)
{
	return (UINT64_MAX >> (64 - MAX(h->profile.seen.run.nnodes, (size_t)1))) & ~h->profile.dependencies;
}

static uint64_t stallable_nodes(const struct hunt_context *h)
{
	uint64_t nodes = nodes_under_test(h);

	for (unsigned i = 0; i < h->profile.seen.run.nnodes; i++)
		if (plan_exempts(&h->options->faults.plan, h->profile.seen.node[i].name))
			nodes &= ~(1ULL << i);
	return nodes;
}

/*
 * Returns WORK_NONE if the run cannot get a stall, which needs a wait with a timeout in the first run, or a node's
 * restart that another generator has added. Otherwise the result is WORK_NEW until each timeout has had TRIES stalls,
 * and then WORK_STALE. A flaky test's first hunt has five runs, of which two may be profiles, and must include a stall.
 * So its first stall is WORK_URGENT from the third run on. In any other hunt without targets, new stalls are
 * WORK_EARLY, or the early thread switches would take nearly all runs.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct stall_search *ss = self;

	if (!stallable_nodes(ss->h))
		return WORK_NONE;
	if (t->lead)
		return (ss->places.ntimeouts || t->recovery_ns) && recipe_room_for_stall(t, ss->h->max_stall_ns)
			       ? WORK_NEW
			       : WORK_NONE;
	if (!ss->places.ntimeouts)
		return WORK_NONE;
	if (ss->h->aim && ss->h->budget.runs > 1 && !ss->chosen && ss->short_left == ss->nshort)
		return WORK_URGENT;
	if (ss->chosen >= (uint64_t)TRIES * ss->places.ntimeouts)
		return WORK_STALE;
	return ss->h->has_targets || ss->h->aim ? WORK_NEW : WORK_EARLY;
}

/*
 * Returns the length of a stall for this timeout: just past it, or a long one. A test may poll or sleep several times,
 * so its real timeout may be in no syscall. Each timeout's first long stall is at least -max-stall, which decides the
 * verdict.
 */
static int64_t choose_length(struct stall_search *ss, const struct stall_timeout *timeout, bool first_try)
{
	const int64_t past_ns = stall_round_up(timeout->ns + timeout->ns / 10);
	const int64_t long_ns = ss->chosen <= ss->places.ntimeouts ? ss->h->max_stall_ns : unaimed_stall_ns(ss->h);
	const int64_t most_ns = ss->h->has_targets ? ss->h->max_stall_ns : INT64_MAX;

	/*
	 * A test with a known margin mostly gets short stalls. It keeps some long ones, which can still show a crash.
	 */
	if (ss->short_left || (ss->h->likely && ss->h->likely->knows_margin && percent_chance(&ss->rng, SHORT_PERCENT)))
		return short_stall_ns(ss->h);
	if (ss->h->focus) /* in a retest, a stall beyond -max-stall would count as a failure */
		return first_try || percent_chance(&ss->rng, LONG_PERCENT) ? ss->h->max_stall_ns
									   : MIN(past_ns, ss->h->max_stall_ns);
	if (first_try || percent_chance(&ss->rng, LONG_PERCENT))
		return MIN(MAX(past_ns, long_ns), most_ns);
	return MIN(past_ns, most_ns);
}

/* Returns whether to stall the disk, a process or a thread. `turn` counts the earlier stalls for the timeout. */
static enum stall_kind choose_kind(const struct stall_search *ss, uint64_t turn)
{
	if (turn % TURNS == DISK_TURN && (ss->places.syncs.n || ss->places.writes.n) && (stallable_nodes(ss->h) & 1) &&
	    (!ss->h->has_targets || hunt_allows_delay(ss->h, "disk-slow")))
		return STALL_DISK;
	return turn % TURNS == PROCESS_TURN ? STALL_PROCESS : STALL_THREAD;
}

static void stall_disk(struct stall_search *ss, const struct stall_timeout *timeout, struct recipe *t)
{
	const int64_t at_ns = stall_place_on_disk(&ss->places, &ss->rng);

	t->from_ns = at_ns;
	stall_add_fault(&t->plan, at_ns, choose_length(ss, timeout, true));
}

/*
 * Returns the place at which to stall a thread: `turn` syscalls, modulo BACK_MAX, before a wait with this timeout. The
 * awaited thread may do its work just before the wait begins.
 */
static struct stall_slice slice_before(struct stall_search *ss, const struct stall_timeout *timeout, uint64_t turn)
{
	struct stall_slice slice = stall_place_near(&ss->places, &ss->rng, timeout, true);

	slice.from_ns = MAX(slice.from_ns - (int64_t)(turn % BACK_MAX) * ss->places.syscall_ns, ss->places.startup_ns);
	return slice;
}

/*
 * Makes this switch the recipe's stall. A switch without a node can hit any, so if some nodes are exempt, it gets the
 * name of one of the others.
 */
static void add_switch(struct stall_search *ss, struct recipe *t, json_t *stall)
{
	const uint64_t nodes = stallable_nodes(ss->h);

	if (nodes != nodes_under_test(ss->h))
		json_object_set_new(stall, "node",
				    json_string(ss->h->profile.seen.node[random_member(&ss->rng, nodes)].name));
	json_object_set_new(t->options, "stall", stall);
}

static void stall_threads(struct stall_search *ss, const struct stall_timeout *timeout, uint64_t turn, struct recipe *t)
{
	const bool has_more_reach = unaimed_stall_ns(ss->h) > ss->h->max_stall_ns;
	const bool first_try = !turn || turn == PROCESS_TURN || (turn == REACH_TURN && has_more_reach);
	const struct stall_slice slice = !first_try && turn % TURNS == REACH_TURN
						 ? slice_before(ss, timeout, turn)
						 : stall_place_near(&ss->places, &ss->rng, timeout, first_try);

	t->from_ns = slice.from_ns;
	add_switch(ss, t, stall_switch(slice, choose_kind(ss, turn), choose_length(ss, timeout, first_try)));
}

/*
 * Returns the guests' timeout that the next stall is to outlast; the timeouts take turns. The short ones have already
 * had a stall, so the others within -max-stall precede them.
 */
static const struct stall_timeout *next_timeout(const struct stall_search *ss)
{
	const size_t i = ss->chosen % ss->places.ntimeouts;

	return &ss->places.timeouts[i < ss->nwithin ? (i + ss->nshort) % ss->nwithin : i];
}

/*
 * Makes the run repeat the hunt's first run with one stall, of a thread, a process or the disk, which is meant to make
 * the next of the guests' timeouts expire.
 */
static void lead(struct stall_search *ss, struct recipe *t)
{
	const struct stall_timeout *timeout = next_timeout(ss);
	const uint64_t turn = ss->chosen / ss->places.ntimeouts;

	recipe_repeat(t, ss->h->profile.seed, 0);
	if (ss->short_left) {
		stall_threads(ss, &ss->places.timeouts[ss->short_left - 1], 0, t);
		ss->short_left--;
		return;
	}
	ss->chosen++;
	if (choose_kind(ss, turn) == STALL_DISK)
		stall_disk(ss, timeout, t);
	else
		stall_threads(ss, timeout, turn, t);
}

/*
 * Adds a stall of a thread to another generator's run, in a node's recovery or near a timed wait. A restarted node gets
 * most time slices until it has recovered, so one of the next slices is likely to be its own.
 */
static void join(struct stall_search *ss, struct recipe *t)
{
	const int64_t startup_calls =
		(int64_t)MIN(ss->h->profile.seen.run.startup.calls, (uint64_t)SWITCH_PASS_MAX / 2);
	struct stall_slice slice = {t->recovery_ns, rng_range(&ss->rng, 1, 2 * startup_calls + 1)};

	if (ss->places.ntimeouts && (!t->recovery_ns || percent_chance(&ss->rng, AT_WAIT_PERCENT)))
		slice = stall_place_near(&ss->places, &ss->rng,
					 &ss->places.timeouts[rng_below(&ss->rng, ss->places.ntimeouts)], false);
	slice.from_ns = MAX(slice.from_ns, t->from_ns);
	add_switch(ss, t, stall_switch(slice, STALL_THREAD, recipe_room_for_stall(t, ss->h->max_stall_ns)));
}

static bool add(void *self, struct recipe *t)
{
	(t->lead == &stall_generator ? lead : join)(self, t);
	return true;
}

static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	json_t *stall = json_object_get(t->options, "stall");

	if (!stall_ns_of(stall))
		return;
	recipe_add_switches(t, recipe_hold(t, json_pack("[O]", stall)), cfg);
	t->stall_switches = cfg->switches;
}

/* ---- learning ---- */

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct stall_search *ss = self;
	const struct stall stall = stall_of(t->stall_switches, &t->plan);

	if (!stall_names_event(stall) && recipe_has_stalled(t, res)) {
		ss->held[stall.kind].runs++;
		ss->held[stall.kind].longest_ns = MAX(ss->held[stall.kind].longest_ns, stall.ns);
	}
	return 0;
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct stall_search *ss = self;

	if (!ss->h->max_stall_ns)
		strvec_add(&scope->untested, "a slow machine: -max-stall is 0");
	else if (!stallable_nodes(ss->h))
		strvec_add(&scope->untested, "a slow machine: every node under test is exempt");
	for (enum stall_kind kind = 0; kind < STALL_KINDS; kind++) {
		const uint64_t runs = ss->held[kind].runs;
		char longest[32];

		if (!runs)
			continue;
		duration_print(ss->held[kind].longest_ns, longest, sizeof longest);
		strvec_addf(&scope->tested, "a slow machine: %s was late by up to %s in %" PRIu64 " run%s",
			    stall_subject(kind), longest, runs, runs == 1 ? "" : "s");
	}
}

const struct hunt_generator stall_generator = {
	.name = "stalls",
	.dimension = DIMENSION_STALLS,
	.create = create,
	.work = work,
	.add = add,
	.configure = configure,
	.learn = learn,
	.describe = describe,
	.destroy = free,
};
