/*
 * The strategy for tests that fail on a slow machine. It repeats the first run, and stalls a thread, a process or the
 * disk for longer than a timed wait of that run.
 */
#include "search/hunt/strategy.h"

#include "base/duration.h"
#include "base/mem.h"
#include "run/config/fault_value.h"
#include "run/observed.h"
#include "search/triage/likely/likelihood.h"
#include "search/hunt/weighted.h"
#include "engine/threads/stall_place.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
	TRIES = 12,         /* of each timeout, after which stalls are stale */
	SHORT_PERCENT = 60, /* of the stalls of a test that is known to fail with a long one */
	REACH_AT_LEAST_NS = 500000000,
	LONGEST_FACTOR = 10, /* timeouts are tried up to this many times the reach */
};

/* Of every four stalls for a timeout, the others are those of a thread. */
enum { DISK_TURN = 1, PROCESS_TURN = 2, REACH_TURN = 3, TURNS = 4 };

struct stall_search {
	const struct hunt_context *h;
	struct rng rng; /* its own stream, so that the other strategies choose the same with and without stalls */
	struct stall_places places; /* of the first run; the timeouts beyond -max-stall come last */
	uint64_t chosen;            /* runs with a stall */
	size_t short_left;          /* the timeouts, from the first on, that get a short stall before all others */
	size_t nshort, nwithin;     /* how many timeouts are below a short stall, and below -max-stall */
	struct {
		uint64_t runs;
		int64_t longest_ns;
	} held[STALL_KINDS]; /* the stalls that held a thread */
};

/* How long a stall may be if no timeout suggests its length. A low -max-stall must not hide what is only listed. */
static int64_t reach_ns(const struct hunt_context *h)
{
	return h->skips_long_stalls ? h->max_stall_ns : MAX(h->max_stall_ns, (int64_t)REACH_AT_LEAST_NS);
}

static int64_t short_ns(const struct hunt_context *h)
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
	if (h->focus) { /* the find has shown that a stall matters, perhaps near a much longer wait */
		stall_places_add_timeouts(&ss->places, &seen->run, 0, DURATION_MAX);
		return ss;
	}
	if (!hunt_may_stall(h))
		return ss;
	if (h->likely && h->likely->begins_short)
		stall_places_add_timeouts(&ss->places, &seen->run, 0, short_ns(h));
	ss->short_left = ss->nshort = ss->places.ntimeouts;
	stall_places_add_timeouts(&ss->places, &seen->run, ss->short_left ? short_ns(h) : 0, h->max_stall_ns);
	ss->nwithin = ss->places.ntimeouts;
	if (!h->skips_long_stalls)
		stall_places_add_timeouts(&ss->places, &seen->run, h->max_stall_ns, LONGEST_FACTOR * reach_ns(h));
	return ss;
}

/* ---- choosing ---- */

static void offer(void *self, enum work work[PARTS])
{
	const struct stall_search *ss = self;

	if (ss->places.ntimeouts)
		work[PART_STALLS] = ss->chosen < (uint64_t)TRIES * ss->places.ntimeouts ? WORK_NEW : WORK_STALE;
}

/*
 * A test may also poll, or sleep several times. Its real timeout is then in no syscall, so longer stalls are tried too.
 * The first for each timeout is -max-stall, which decides the verdict.
 */
static int64_t choose_length(struct stall_search *ss, const struct stall_timeout *timeout, bool first_try)
{
	const int64_t past_ns = stall_round_up(timeout->ns + timeout->ns / 10);
	const int64_t long_ns = ss->chosen <= ss->places.ntimeouts ? ss->h->max_stall_ns : reach_ns(ss->h);

	/* A long stall can still show a crash. */
	if (ss->short_left || (ss->h->likely && ss->h->likely->knows_margin && percent_chance(&ss->rng, SHORT_PERCENT)))
		return short_ns(ss->h);
	if (ss->h->focus) /* a longer one would count as a failure there */
		return first_try || percent_chance(&ss->rng, 50) ? ss->h->max_stall_ns
								 : MIN(past_ns, ss->h->max_stall_ns);
	return first_try || percent_chance(&ss->rng, 50) ? MAX(past_ns, long_ns) : past_ns;
}

/* `turn` counts the earlier stalls for the timeout. */
static enum stall_kind choose_kind(const struct stall_search *ss, uint64_t turn)
{
	if (turn % TURNS == DISK_TURN && (ss->places.syncs.n || ss->places.writes.n))
		return STALL_DISK;
	return turn % TURNS == PROCESS_TURN ? STALL_PROCESS : STALL_THREAD;
}

static void stall_disk(struct stall_search *ss, const struct stall_timeout *timeout, struct recipe *t)
{
	const int64_t at_ns = stall_place_on_disk(&ss->places, &ss->rng);

	stall_add_fault(&t->plan, at_ns, choose_length(ss, timeout, true));
}

static void stall_threads(struct stall_search *ss, const struct stall_timeout *timeout, uint64_t turn, struct recipe *t)
{
	const bool has_more_reach = reach_ns(ss->h) > ss->h->max_stall_ns;
	const bool first_try = !turn || turn == PROCESS_TURN || (turn == REACH_TURN && has_more_reach);
	const struct stall_slice slice = stall_place_near(&ss->places, &ss->rng, timeout, first_try);

	json_object_set_new(t->options, "stall",
			    stall_switch(slice, choose_kind(ss, turn), choose_length(ss, timeout, first_try)));
}

/* The short timeouts have already had a stall, so the others within -max-stall precede them. */
static const struct stall_timeout *next_timeout(const struct stall_search *ss)
{
	const size_t i = ss->chosen % ss->places.ntimeouts;

	return &ss->places.timeouts[i < ss->nwithin ? (i + ss->nshort) % ss->nwithin : i];
}

static void choose(void *self, struct recipe *t)
{
	struct stall_search *ss = self;
	const struct stall_timeout *timeout = next_timeout(ss);
	const uint64_t turn = ss->chosen / ss->places.ntimeouts;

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

	if (stall.kind != STALL_REPLY && recipe_has_stalled(t, res)) {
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
		char longest[32];

		if (!runs)
			continue;
		duration_print(ss->held[kind].longest_ns, longest, sizeof longest);
		strvec_addf(&scope->tested, "a slow machine: %s was late by up to %s in %" PRIu64 " run%s",
			    stall_subject(kind), longest, runs, runs == 1 ? "" : "s");
	}
}

const struct strategy stall_strategy = {
	.name = "stalls",
	.dimension = DIMENSION_STALLS,
	.is_exact = true,
	.create = create,
	.work = offer,
	.choose = choose,
	.configure = configure,
	.learn = learn,
	.describe = describe,
	.destroy = free,
};
