/* Faults at random times and events: a few with time to recover between them, or many that overlap. */
#include "search/hunt/faults/draft.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

/* The probabilities, in percent, of the following choices. */
enum {
	ALL_KINDS_PERCENT = 50,   /* a timed run may have all kinds, and not only two or three */
	BACKGROUND_PERCENT = 50,  /* it has a given background kind */
	MINOR_PERCENT = 60,       /* it has minor faults too */
	FIRST_SEED_PERCENT = 40,  /* it has the seed of the first run */
	BUSY_THREAD_PERCENT = 75, /* the pause of a thread in a dense run hits a busy one */
	DENSE_FEW_PERCENT = 70,   /* a dense run has at most DENSE_FEW faults of each kind */
	DENSE_KIND_PERCENT = 67,  /* it has a given kind */
};

enum { EPISODES_MIN = 2, EPISODES_MAX = 14, DENSE_FEW = 8, DENSE_MAX = 100, BUSY_CALLS = 32 };
enum { PAUSE_TURN = 0, RESETS_TURN = 3, TURNS = 6 }; /* positions in the cycle of dense runs */

/*
 * Returns the kinds for a run: all, or in half of the runs only two or three, which get more faults each (swarm
 * testing).
 */
static kind_set choose_kinds(const struct draft *d)
{
	kind_set kinds = percent_chance(d->rng, ALL_KINDS_PERCENT) ? ALL_KINDS : 0;

	for (uint64_t n = 2 + rng_below(d->rng, 2); n; n--) {
		const int kind = draft_choose_kind(d, ALL_KINDS);

		kinds |= kind < 0 ? 0 : kind_bit((unsigned)kind);
	}
	return kinds;
}

/*
 * Adds a few faults each of some kinds that leave every node up and reachable. Those hardly hold up the workload, so
 * one run has room for many.
 */
static void add_minor_faults(struct draft *d)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (!is_outage(kind) && !is_action(kind) && !fault_kind_fails_disk(&fault_kinds[kind]) &&
		    random_chance(d->rng, MIN(draft_weight(d, kind) * 0.4, 0.5)))
			for (int64_t n = rng_range(d->rng, 1, 4); n; n--)
				draft_add_one_of(d, kind_bit(kind), NULL);
}

/* Adds some of the kinds that last for the whole run or concern its start; all of them if there is no other kind. */
static void add_background(struct draft *d)
{
	const bool is_all = draft_choose_kind(d, ALL_KINDS) < 0;

	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		const bool may_add = (fault_kinds[kind].flags & KIND_FOR_RUN) || d->trial->start.is_own;
		struct chosen_fault f = {.kind = kind};

		if (!is_background(kind) || d->profile->weight[kind] == 0 ||
		    !(is_all || (may_add && percent_chance(d->rng, BACKGROUND_PERCENT))))
			continue;
		f.node = random_member(d->rng, d->profile->targets[kind]);
		f.duration_ns = draw_magnitude(d->rng, 100 * NS_PER_US, 300 * NS_PER_MS);
		f.when = draft_random_time(d, 2, 2);
		draft_add_fault(d, &f);
	}
}

static void draft_timed(struct draft *d)
{
	const int64_t episodes = draw_magnitude(d->rng, EPISODES_MIN, EPISODES_MAX);
	const kind_set kinds = choose_kinds(d);

	/* The workload must get through between the faults. */
	d->each_ns = d->profile->longest_ns * 3 / 2 / episodes;
	add_background(d);
	for (int64_t i = 0; i < episodes; i++)
		draft_add_one_of(d, kinds, NULL);
	if (d->options->preset != LEVEL_MILD && percent_chance(d->rng, MINOR_PERCENT))
		add_minor_faults(d);
}

static unsigned timed_work(void *self, const struct recipe *t)
{
	return ((const struct hunt_context *)self)->has_targets ? WORK_NEW : WORK_NONE;
}

/*
 * Adds faults at random times and events, and returns whether it has added any. If this is the run's main generator, it
 * sometimes reuses the seed of the hunt's first run. Only that run has snapshots all along, and the recorded times of
 * its lines of output hold only under its seed.
 */
static bool add_timed(void *self, struct recipe *t)
{
	struct hunt_context *h = self;

	if (t->lead == &timed_generator && !(t->start.is_own && t->start.number) &&
	    percent_chance(&h->rng, FIRST_SEED_PERCENT))
		recipe_repeat(t, h->profile.seed, 0);
	return draft_with(h, t, draft_timed);
}

/*
 * Turns on throttling, which limits the cost of a storm of retries, from the time that draft_with() has stored in
 * t->options. It does not if the user has set the throttling.
 */
static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	const struct run_options *o = ((const struct hunt_context *)self)->options;
	const int64_t throttle_from_ns = json_integer_value(json_object_get(t->options, "throttle_from_ns"));

	if (throttle_from_ns > 0 && !INPUT_GIVEN(o, throttle) && !INPUT_GIVEN(o, throttle_from_ns)) {
		cfg->throttle = true;
		cfg->throttle_from_ns = throttle_from_ns;
	}
}

const struct hunt_generator timed_generator = {"timed",          DIMENSION_FAULTS,       .work = timed_work,
					       .add = add_timed, .configure = configure, .cost = draft_cost};

/* ---- dense runs ---- */

/*
 * Returns whether dense runs use the kind. A daemon fails when a connection ends while something else is late, and a
 * restart would cure that, so these are only delays, losses and resets.
 */
static bool is_dense(unsigned kind)
{
	return word_index("clog|pause-thread|loss|reset", fault_kinds[kind].name, strlen(fault_kinds[kind].name)) >= 0;
}

/*
 * Adds a pause of the thread that makes one of the node's next syscalls, because most threads of a daemon are idle. It
 * prefers a node under test, since a late thread of a dependency is only one more delay.
 */
static void add_busy_thread_pause(struct draft *d, struct chosen_fault *f)
{
	const uint64_t tested = d->profile->targets[f->kind] & ~d->profile->dependencies;
	struct fault_spec *entry;

	f->node = tested ? random_member(d->rng, tested) : f->node;
	draft_add_fault(d, f);
	entry = draft_last_entry(d);
	entry->at_ns = VCLOCK_NEVER;
	fault_spec_put(entry, "since", f->when.time_ns);
	fault_spec_put_text(entry, "call", "%any");
	fault_spec_put(entry, "when", rng_range(d->rng, 1, BUSY_CALLS));
}

static void add_dense_fault(struct draft *d, unsigned kind, int64_t duration_ns, int64_t latest_percent)
{
	const struct trigger when = draft_random_time(d, 0, latest_percent);
	const bool is_free = profile_takes_any_setting(d->profile, d->options, kind);
	struct chosen_fault f = draft_choose_fault(d, kind, &when);

	f.may_exhaust_client = EXHAUSTS_BY_NUMBER;
	f.duration_ns = duration_ns;
	if (is_free && kind == kind_named("pause-thread") && percent_chance(d->rng, BUSY_THREAD_PERCENT))
		add_busy_thread_pause(d, &f);
	else
		draft_add_fault(d, &f);
	if (is_free && kind == kind_named("reset"))
		fault_spec_drop(draft_last_entry(d), "bytes");
}

/*
 * Adds many overlapping faults. Each kind has a count of its own, or is left out, and its faults together last almost
 * as long as the workload. Only a few can be long enough for a queue to fill or a timeout to expire. A leak needs many
 * broken connections, and a reset cures what a full queue would show. So some runs have only resets, and some only one
 * long pause.
 */
static void draft_dense(struct draft *d)
{
	const int64_t length_ns = MAX(d->profile->seen.run.last_ns - d->profile->seen.run.first_ns, 20 * NS_PER_MS);
	const int64_t most = percent_chance(d->rng, DENSE_FEW_PERCENT) ? DENSE_FEW : DENSE_MAX;
	const uint64_t turn = d->leads ? map_increment(d->tries, mix_text(0, "dense")) % TURNS : 1;
	const unsigned reset = kind_named("reset"), pause = kind_named("pause-thread");
	const bool only_resets = turn == RESETS_TURN && draft_weight(d, reset) > 0;

	if (turn == PAUSE_TURN && draft_weight(d, pause) > 0) {
		add_dense_fault(d, pause, rng_range(d->rng, length_ns / 2, length_ns), 50);
		return;
	}
	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		int64_t n = 0;

		if (only_resets)
			n = kind == reset ? DENSE_MAX : 0;
		else if (is_dense(kind) && draft_weight(d, kind) > 0 && percent_chance(d->rng, DENSE_KIND_PERCENT))
			n = draw_magnitude(d->rng, 2, most);
		for (int64_t i = 0; i < n; i++)
			add_dense_fault(d, kind,
					kind == reset ? NS_PER_MS
						      : draw_magnitude(d->rng, length_ns / n / 4, 2 * length_ns / n),
					100);
	}
}

static bool has_dense_fault(const struct plan *plan)
{
	plan_each(entry, plan)
		if (entry->spec.may_exhaust_client == EXHAUSTS_BY_NUMBER)
			return true;
	return false;
}

/*
 * Returns WORK_NEW if the hunt can make a dense run, one with many overlapping faults, and otherwise WORK_NONE. -faults
 * mild excludes so many delays, and a retest has them only if its find is from a dense run. Without a link,
 * only threads can be paused, and the result is WORK_STALE.
 */
static unsigned dense_work(void *self, const struct recipe *t)
{
	const struct hunt_context *h = self;

	if (!(profile_usable(hunt_workload(h)) & kinds_that(is_dense)) || h->options->faults.preset == LEVEL_MILD ||
	    (h->focus && !has_dense_fault(h->focus->find.plan)))
		return WORK_NONE;
	return profile_has_links(&h->profile) ? WORK_NEW : WORK_STALE;
}

static bool add_dense(void *self, struct recipe *t)
{
	return draft_with(self, t, draft_dense);
}

const struct hunt_generator dense_generator = {"dense", DIMENSION_FAULTS, .work = dense_work, .add = add_dense,
					       .cost = draft_cost};
