#include "search/hunt/stalls.h"

#include "base/duration.h"
#include "base/mem.h"
#include "run/config/fault_value.h"
#include "run/config/switch_spec.h"
#include "run/observed.h"
#include "search/hunt/weighted.h"
#include "engine/threads/result.h"
#include "engine/threads/stall.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
	FIRST_RUN = 5,
	PERIOD = 6, /* in runs, until each timeout has had its tries */
	TRIES = 12,
	LATER_PERIOD = 4 * PERIOD,
	REACH_AT_LEAST_NS = 500000000,
	LONGEST_FACTOR = 10, /* timeouts are tried up to this many times the reach */
};

/* Of every four stalls for a timeout, the others are those of a thread. */
enum { DISK_TURN = 1, PROCESS_TURN = 2, REACH_TURN = 3, TURNS = 4 };

/* When some syscalls of the first run began, after start-up. */
struct moments {
	int64_t ns[OBSERVED_WAIT_SAMPLES];
	unsigned n;
};

/* The timed waits of the first run that have about the same length. */
struct timeout {
	int64_t ns;
	struct moments waits;
};

struct stall_search {
	const struct hunt_context *h;
	unsigned slot;
	struct rng rng; /* its own stream, so that the other strategies choose the same with and without stalls */
	bool has_profile;
	uint64_t first_seed;
	int64_t startup_ns, virtual_ns;
	int64_t slices;                             /* after start-up, estimated by the syscalls */
	struct timeout timeouts[OBSERVED_TIMEOUTS]; /* the longest first, but those beyond -max-stall last */
	unsigned ntimeouts;
	struct moments syncs, writes; /* of files */
	uint64_t chosen;              /* runs with a stall */
	struct {
		uint64_t runs;
		int64_t longest_ns;
	} held[STALL_KINDS]; /* the stalls that held a thread */
};

static void *create(struct hunt_context *h, unsigned slot)
{
	struct stall_search *ss = xnew(struct stall_search);

	ss->h = h;
	ss->slot = slot;
	return ss;
}

static unsigned weight(void *self)
{
	return 0;
}

/* ---- choosing ---- */

static bool claims(void *self, uint64_t run)
{
	const struct stall_search *ss = self;
	const uint64_t period = ss->chosen < (uint64_t)TRIES * ss->ntimeouts ? PERIOD : LATER_PERIOD;

	return ss->ntimeouts && run % period == FIRST_RUN;
}

/* How long a stall may be if no timeout suggests its length. A low -max-stall must not hide what is only listed. */
static int64_t reach_ns(const struct hunt_context *h)
{
	return h->skips_long_stalls ? h->max_stall_ns : MAX(h->max_stall_ns, (int64_t)REACH_AT_LEAST_NS);
}

/*
 * A test may also poll, or sleep several times. Its real timeout is then in no syscall, so longer stalls are tried too.
 * The first for each timeout is -max-stall, which decides the verdict.
 */
static int64_t choose_length(struct stall_search *ss, const struct timeout *timeout, bool first_try)
{
	const int64_t past_ns = stall_round_up(timeout->ns + timeout->ns / 10);
	const int64_t long_ns = ss->chosen <= ss->ntimeouts ? ss->h->max_stall_ns : reach_ns(ss->h);

	return first_try || percent_chance(&ss->rng, 50) ? MAX(past_ns, long_ns) : past_ns;
}

static int64_t choose_moment(struct stall_search *ss, const struct moments *of)
{
	return of->ns[rng_below(&ss->rng, of->n)];
}

struct slice {
	int64_t from_ns, pass;
};

/* The slices after the start of a wait do the work that it waits for. Those before it may have computed a deadline. */
static struct slice choose_slice(struct stall_search *ss, const struct timeout *timeout, bool first_try)
{
	const int64_t begin_ns = choose_moment(ss, &timeout->waits);
	const int64_t end_ns = MAX(MIN(begin_ns + timeout->ns, ss->virtual_ns), begin_ns);
	const int64_t syscall_ns = ss->h->options->cfg.call_cost_ns;
	const uint64_t way = rng_below(&ss->rng, 10);

	if (first_try)
		return (struct slice){begin_ns, 1};
	if (way < 5)
		return (struct slice){begin_ns,
				      draw_magnitude(&ss->rng, 1, MIN(ss->slices, (int64_t)(way < 3 ? 4 : 128)))};
	if (way < 8) {
		const int64_t lead_ns = draw_magnitude(&ss->rng, 1, MIN(ss->slices, (int64_t)64)) * syscall_ns;

		return (struct slice){MAX(begin_ns - lead_ns, ss->startup_ns), 1};
	}
	return (struct slice){rng_range(&ss->rng, begin_ns, end_ns), draw_magnitude(&ss->rng, 1, 4)};
}

/* `turn` counts the earlier stalls for the timeout. */
static enum stall_kind choose_kind(const struct stall_search *ss, uint64_t turn)
{
	if (turn % TURNS == DISK_TURN && (ss->syncs.n || ss->writes.n))
		return STALL_DISK;
	return turn % TURNS == PROCESS_TURN ? STALL_PROCESS : STALL_THREAD;
}

static void stall_disk(struct stall_search *ss, const struct timeout *timeout, struct recipe *t)
{
	const bool syncs = ss->syncs.n && (!ss->writes.n || percent_chance(&ss->rng, 75));
	const int64_t lead_ns = 2 * ss->h->options->cfg.call_cost_ns; /* the fault begins between two syscalls */
	const int64_t at_ns = choose_moment(ss, syncs ? &ss->syncs : &ss->writes) - lead_ns;

	stall_add_fault(&t->plan, MAX(at_ns, (int64_t)0), choose_length(ss, timeout, true));
}

static void stall_threads(struct stall_search *ss, const struct timeout *timeout, uint64_t turn, struct recipe *t)
{
	const bool has_more_reach = reach_ns(ss->h) > ss->h->max_stall_ns;
	const bool first_try = !turn || turn == PROCESS_TURN || (turn == REACH_TURN && has_more_reach);
	const struct slice slice = choose_slice(ss, timeout, first_try);
	json_t *spec = json_pack("{s:s,s:I,s:I,s:I,s:b,s:b}", "at", switch_at_name(SWITCH_AT_STEP), "from_ns",
				 (json_int_t)slice.from_ns, "pass", (json_int_t)slice.pass, "hold_ns",
				 (json_int_t)choose_length(ss, timeout, first_try), "stall", true, "quiet", true);

	if (choose_kind(ss, turn) == STALL_PROCESS)
		json_object_set_new(spec, "whole_process", json_true());
	json_object_set_new(t->options, "stall", spec);
}

static void choose(void *self, struct recipe *t)
{
	struct stall_search *ss = self;
	const struct timeout *timeout = &ss->timeouts[ss->chosen % ss->ntimeouts];
	const uint64_t turn = ss->chosen++ / ss->ntimeouts;

	t->seed = ss->first_seed; /* the times hold only for this one */
	plan_each(entry, &ss->h->options->faults.plan)
		plan_append_copy(&t->plan, entry);
	if (choose_kind(ss, turn) == STALL_DISK)
		stall_disk(ss, timeout, t);
	else
		stall_threads(ss, timeout, turn, t);
}

int64_t recipe_stall_ns(const struct recipe *t)
{
	return MAX(stall_ns_of(json_object_get(t->options, "stall")), stall_of(NULL, &t->plan).ns);
}

static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	const struct stall_search *ss = self;
	json_t *switches;

	if (!stall_ns_of(json_object_get(t->options, "stall")))
		return;
	switches = t->state[ss->slot] = json_is_array(cfg->switches) ? json_copy(cfg->switches) : json_array();
	json_array_append(switches, json_object_get(t->options, "stall"));
	if (switches_check(switches, &(struct err){0}) == 0) /* the user's may have filled the list */
		cfg->switches = switches;
}

static void release(void *self, struct recipe *t)
{
	json_decref(t->state[((struct stall_search *)self)->slot]);
}

/* ---- learning ---- */

static struct moments after_startup(const struct stall_search *ss, const int64_t samples[OBSERVED_WAIT_SAMPLES])
{
	struct moments kept = {0};

	for (unsigned i = 0; i < OBSERVED_WAIT_SAMPLES; i++)
		if (samples[i] >= MAX(ss->startup_ns, (int64_t)1))
			kept.ns[kept.n++] = samples[i];
	return kept;
}

/* Adds the timeouts in (least_ns, most_ns]. */
static void take_timeouts(struct stall_search *ss, const struct observed_summary *run, int64_t least_ns,
			  int64_t most_ns)
{
	for (unsigned range = OBSERVED_TIMEOUTS; range--;) {
		const struct timeout timeout = {run->timeout_ns[range], after_startup(ss, run->wait_ns[range])};

		if (timeout.waits.n && timeout.ns > MAX(least_ns, STALL_LEAST_NS) && timeout.ns <= most_ns)
			ss->timeouts[ss->ntimeouts++] = timeout;
	}
}

static void take_profile(struct stall_search *ss, const struct recipe *t, const struct run_result *res)
{
	struct observed seen;

	observed_view(&res->observed, &seen);
	ss->has_profile = true;
	ss->first_seed = t->seed;
	ss->startup_ns = seen.run.startup.time_ns;
	ss->virtual_ns = res->virtual_ns;
	ss->slices = MAX((int64_t)(res->calls - seen.run.startup.calls), (int64_t)2);
	rng_init(&ss->rng, t->seed, "hunt stalls");
	/* Nodes get the faults pause, pause-thread and slow instead. */
	if (ss->h->has_targets || seen.run.nnodes != 1 || !ss->h->max_stall_ns)
		return;
	take_timeouts(ss, &seen.run, 0, ss->h->max_stall_ns);
	if (!ss->h->skips_long_stalls)
		take_timeouts(ss, &seen.run, ss->h->max_stall_ns, LONGEST_FACTOR * reach_ns(ss->h));
	ss->syncs = after_startup(ss, seen.run.sync_ns);
	ss->writes = after_startup(ss, seen.run.write_ns);
}

static bool has_held(struct stall stall, const struct recipe *t, const struct run_result *res)
{
	json_t *threads;
	bool held;

	if (stall.kind == STALL_DISK)
		return t->applied && plan_had_effect(plan_lookup(t->applied, t->plan.v[stall.index].spec.id));
	threads = threads_result(res);
	held = threads_switch_fired(threads, stall.index);
	json_decref(threads);
	return held;
}

static size_t learn(void *self, const struct recipe *t, const struct run_result *res)
{
	struct stall_search *ss = self;
	const struct stall stall = stall_of(t->state[ss->slot], &t->plan);

	if (!ss->has_profile)
		take_profile(ss, t, res);
	if (stall.ns && has_held(stall, t, res)) {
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
	for (enum stall_kind kind = 0; kind < STALL_KINDS; kind++) {
		const uint64_t runs = ss->held[kind].runs;
		char longest[32], *phrase;

		if (!runs)
			continue;
		duration_print(ss->held[kind].longest_ns, longest, sizeof longest);
		phrase = xasprintf("a slow machine: %s was late by up to %s in %" PRIu64 " run%s", stall_subject(kind),
				   longest, runs, runs == 1 ? "" : "s");
		strvec_add(&scope->tested, phrase);
		free(phrase);
	}
}

const struct strategy stall_strategy = {
	.name = "stalls",
	.create = create,
	.weight = weight,
	.claims = claims,
	.choose = choose,
	.configure = configure,
	.learn = learn,
	.release = release,
	.describe = describe,
	.destroy = free,
};
