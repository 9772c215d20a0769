#include "engine/threads/pick.h"

#include "base/mem.h"

#include <string.h>

#define US INT64_C(1000)
#define MS (1000 * US)

/*
 * No thread is held for longer than this in total, or even tests with generous timeouts would fail. A test with a
 * shorter timeout can fail under ordinary switches, and may then be reported as a race and not as needing a stall.
 */
#define DELAY_MAX_NS (100 * MS)

enum {
	SITES_PER_RUN = 20, /* the most sites in one run; each needs a trampoline */
	UNSEEN_PASSES = 16, /* a site whose count was capped may have this many times the passes */
	WARM_UP = 16,       /* the number of picks within which most bugs that need one switch are found */
};

/* Each of these choices has a probability of one in this number. */
enum {
	VERY_LONG_HOLD_ODDS = 6, /* a hold outlasts Go's time slice */
	SHORT_HOLD_ODDS = 6,     /* another hold is under a millisecond */
	UNSPLIT_ODDS = 3,        /* a switch at an instruction that can be split comes before its read */
	ONE_THREAD_ODDS = 3,     /* a switch counts the passes of only one thread */
	EARLY_PASS_ODDS = 3,     /* its pass is chosen on a logarithmic scale */
	SKIP_SITE_ODDS = 3,      /* lockstep() leaves out a site of a conflict */
	ONLY_SYNC_ODDS = 2,      /* duet() leaves out plain reads and writes */
	EQUAL_HOLDS_ODDS = 2,    /* duet() gives all sites the same hold */
	THIRD_PLAYER_ODDS = 4,   /* duet() has three actors */
	HOLD_BOTH_ODDS = 2,      /* reverse_conflict() holds the second thread too */
	EXACT_CYCLE_ODDS = 2,    /* provoke_deadlock() holds the passes that the profile saw */
	LATE_STARTS_ODDS = 2,    /* late_exit() also delays the starts of threads */
	EXTRA_SWITCH_ODDS = 2,   /* otherwise, it adds a switch at a site */
	LATE_EXIT_ODDS = 2,      /* late_start() also delays the exit */
	AT_CONFLICT_ODDS = 2,    /* a change point of pct() is at a conflicting access */
};

static bool one_in(struct pick *p, unsigned n)
{
	return !rng_below(p->rng, n);
}

/* Returns a random number in [least, most], with every order of magnitude equally likely. */
static int64_t log_uniform(struct pick *p, int64_t least, int64_t most)
{
	const unsigned doublings = 63 - (unsigned)__builtin_clzll((uint64_t)MAX(most / least, (int64_t)1));
	const int64_t base = least << rng_below(p->rng, doublings + 1);

	return rng_range(p->rng, base, MAX(base, MIN(2 * base - 1, most)));
}

/*
 * Returns a random duration for which a switch delays a thread, mostly 1 to 9 ms. Computation takes no virtual time, so
 * a millisecond lets the other threads run until they block. Some delays exceed 20 ms, because Go's runtime preempts a
 * goroutine whose thread is delayed for 10 to 20 ms; with one CPU nothing else lets another goroutine run.
 */
static int64_t long_hold(struct pick *p)
{
	if ((p->known->goroutines && p->cpus == 1) || one_in(p, VERY_LONG_HOLD_ODDS))
		return rng_range(p->rng, 21, 40) * MS;
	return one_in(p, SHORT_HOLD_ODDS) ? log_uniform(p, 2, 999) * US : rng_range(p->rng, 1, 9) * MS;
}

/*
 * Makes the switch `j` delay a thread for `hold_ns` at the arrivals from `pass` to `last_pass`, and appends it to
 * p->switches. Returns it, or frees it and returns NULL if the list is full.
 */
static json_t *add(struct pick *p, json_t *j, int64_t pass, int64_t last_pass, int64_t hold_ns)
{
	json_object_set_new(j, "pass", json_integer(MIN(pass, (int64_t)SWITCH_PASS_MAX)));
	if (last_pass > pass)
		json_object_set_new(j, "last_pass", json_integer(MIN(last_pass, (int64_t)SWITCH_PASS_MAX)));
	json_object_set_new(j, "hold_ns", json_integer(hold_ns));
	json_object_set_new(j, "quiet", json_true());
	if (json_array_size(p->switches) < SWITCHES_MAX) {
		json_array_append_new(p->switches, j);
		return j;
	}
	json_decref(j);
	return NULL;
}

/*
 * Adds a switch at an arrival at a site. Some switches leave their instruction whole, because a lost write can hide
 * another bug: two threads that both pass `if (stock > 0)` make the stock negative only if neither decrement is lost.
 * A lost write is the likelier bug, so the first switch of a hunt at a site always splits.
 */
static json_t *add_at(struct pick *p, const struct known_pass *at, int64_t last_pass, int64_t hold_ns)
{
	json_t *j = json_loads(at->site->place, 0, NULL);

	if (at->site->is_splittable && (at->site->used || !p->remembers) && one_in(p, UNSPLIT_ODDS))
		json_object_set_new(j, "split", json_false());
	at->site->used = true;
	if (at->thread)
		json_object_set_new(j, "thread", json_integer(at->thread));
	if (at->site->from_ns)
		json_object_set_new(j, "from_ns", json_integer(at->site->from_ns));
	return add(p, j, at->pass, last_pass, hold_ns);
}

/* ---- where ---- */

/* Returns a sort key that puts the least tried candidate first, and breaks ties at random. */
static uint64_t rank(struct pick *p, unsigned tries)
{
	return (uint64_t)tries << 32 | rng_below(p->rng, 1ull << 32);
}

/*
 * Returns a random class of switch points, preferring those likely to expose a race, such as conflicting accesses in
 * the program's own code. A class loses weight as its switch points are tried.
 */
static enum site_class choose_class(struct pick *p)
{
	static const unsigned shares[SITE_CLASSES] = {6000, 2000, 1000, 300, 200};
	uint64_t n[SITE_CLASSES] = {0}, tries[SITE_CLASSES] = {0}, total = 0;
	enum site_class chosen = SITE_CLASSES;

	for (size_t i = 0; i < p->known->nsites; i++) {
		n[p->known->sites[i]->cls]++;
		tries[p->known->sites[i]->cls] += p->known->sites[i]->tries;
	}
	for (enum site_class cls = 0; cls < SITE_CLASSES; cls++) {
		const uint64_t share = n[cls] ? 1 + shares[cls] * n[cls] * 4 / (4 * n[cls] + tries[cls]) : 0;
		total += share;
		if (share && rng_below(p->rng, total) < share)
			chosen = cls;
	}
	return chosen;
}

/*
 * How a choice of a site is counted. Tries of all passes count apart, since a hold at one pass says little about
 * others.
 */
enum try_kind { NO_TRY, TRY_ONE_PASS, TRY_ALL_PASSES };

/*
 * Returns the least tried switch point of a random class, and counts the try unless `kind` is NO_TRY. At least one
 * switch point must be known.
 */
static struct known_site *choose_site(struct pick *p, enum try_kind kind)
{
	const enum site_class cls = choose_class(p);
	struct known_site *best = NULL;
	uint64_t least = UINT64_MAX;

	for (size_t i = 0; i < p->known->nsites; i++) {
		struct known_site *site = p->known->sites[i];
		const unsigned tries = kind == TRY_ALL_PASSES ? site->full_tries : kind == NO_TRY ? 0 : site->tries;
		const uint64_t here = site->cls == cls ? rank(p, tries) : UINT64_MAX;
		if (here < least) {
			least = here;
			best = site;
		}
	}
	ENSURE(best);
	best->tries += kind != NO_TRY && p->remembers;
	best->full_tries += kind == TRY_ALL_PASSES && p->remembers;
	return best;
}

/*
 * Returns a random arrival at the switch point, which is counted for one thread or for all. Early arrivals get some
 * extra weight.
 */
static struct known_pass choose_pass(struct pick *p, struct known_site *site)
{
	struct known_pass at = {.site = site};
	int64_t passes = site->passes;

	if (site->nthreads > 1 && one_in(p, ONE_THREAD_ODDS)) {
		const struct thread_passes *chosen = &site->threads[rng_below(p->rng, site->nthreads)];

		at.thread = chosen->thread;
		passes = MAX(chosen->passes, 1u);
	}
	if (one_in(p, EARLY_PASS_ODDS)) /* the first passes initialise, and later ones may have gone uncounted */
		at.pass = (unsigned)log_uniform(p, 1, site->capped ? passes * UNSEEN_PASSES : passes);
	else
		at.pass = (unsigned)rng_range(p->rng, 1, passes);
	return at;
}

/*
 * Returns a random number of switch points to use in one run. It grows with the number of conflicting accesses and
 * synchronizations in the program's own code. A large program needs several in a run, or most would never be tried.
 */
static unsigned sites_at_once(struct pick *p)
{
	size_t promising = 0;

	for (size_t i = 0; i < p->known->nsites; i++)
		promising += p->known->sites[i]->cls <= SITE_OWN_SYNC;
	return (unsigned)log_uniform(p, 1, (int64_t)MIN(2 + promising / 8, (size_t)SITES_PER_RUN / 2));
}

void pick_one_switch(struct pick *p, int64_t from_ns)
{
	struct known_pass at;
	json_t *added;

	if (!p->known->nsites)
		return;
	at = choose_pass(p, choose_site(p, TRY_ONE_PASS));
	added = add_at(p, &at, 0, long_hold(p));
	if (added && from_ns > at.site->from_ns)
		json_object_set_new(added, "from_ns", json_integer(from_ns));
}

/* ---- the methods ---- */

static unsigned if_sites(const struct pick *p, unsigned weight)
{
	return p->known->nsites ? weight : 0;
}

static unsigned few_weight(const struct pick *p)
{
	return if_sites(p, 25);
}

/*
 * Adds switches at a few random switch points. Each delays a thread once, at one random arrival, usually for
 * milliseconds.
 */
static void hold_few_passes(struct pick *p)
{
	for (unsigned n = sites_at_once(p); n > 0; n--)
		pick_one_switch(p, 0);
}

/*
 * Returns the weight with which pick_switches() chooses hold_all_passes(). It is high while a conflicting access in a
 * loop has had few tries, because there a delay at a single arrival seldom meets the event that it waits for.
 */
static unsigned every_weight(const struct pick *p)
{
	enum { LOOP_PASSES = 4, FULL_TRIES = 2 };

	for (size_t i = 0; p->known->picks > WARM_UP && i < p->known->nsites; i++) {
		const struct known_site *site = p->known->sites[i];

		if (site->cls == SITE_OWN_CONFLICT && site->passes >= LOOP_PASSES * site->actors &&
		    site->full_tries < FULL_TRIES)
			return 90;
	}
	return if_sites(p, 22);
}

/*
 * Adds a switch that delays every thread each time that it reaches `site`, for about budget_ns per thread at most. That
 * finds bugs in which any one of many similar threads would repair the state.
 */
static void delay_all(struct pick *p, struct known_site *site, int64_t budget_ns)
{
	const struct known_pass first = {.site = site, .pass = 1};
	const int64_t passes = site->passes + site->actors, rounds = passes / MAX(site->actors, 1u);
	const int64_t hold_ns = long_hold(p), most_ns = MAX(budget_ns / rounds / US, (int64_t)1) * US;

	add_at(p, &first, passes, MIN(hold_ns, most_ns));
}

/* Adds switches at a few random switch points. Each delays every thread at every arrival. */
static void hold_all_passes(struct pick *p)
{
	const unsigned n = sites_at_once(p);

	for (unsigned i = 0; i < n; i++)
		delay_all(p, choose_site(p, TRY_ALL_PASSES), DELAY_MAX_NS / n);
}

static unsigned dense_weight(const struct pick *p)
{
	return if_sites(p, 15);
}

/*
 * Adds a short random delay at each of up to 48 arrivals at several switch points. Like partial order sampling, it
 * gives each of those events a priority of its own.
 */
static void hold_many_briefly(struct pick *p)
{
	struct known_site *pool[SITES_PER_RUN];
	const size_t n = (size_t)log_uniform(p, 4, SITES_PER_RUN);
	int64_t events = 0;

	for (size_t i = 0; i < n; i++) {
		pool[i] = choose_site(p, NO_TRY);
		events += pool[i]->passes;
	}
	for (events = log_uniform(p, 4, MIN(events, (int64_t)48)); events > 0; events--) {
		const struct known_pass at = choose_pass(p, pool[rng_below(p->rng, n)]);
		add_at(p, &at, 0, log_uniform(p, 4, 2000) * US);
	}
}

static unsigned lockstep_weight(const struct pick *p)
{
	return p->known->nconflicts ? 35 : 0;
}

/*
 * Adds one switch for each thread that reaches `site` in a managed runtime, each with its own random delay, and returns
 * true. Returns false without adding any for native code, or if one thread or too many reach it. With equal delays, no
 * thread could reach the location twice while another waits there. Native code avoids that through inlined copies of
 * the location, which get different delays; a managed runtime has no such copies.
 */
static bool delay_each_thread(struct pick *p, struct known_site *site, int64_t passes, int64_t most_us)
{
	enum { THREADS_MAX = 6 };

	if (site->is_native || site->nthreads < 2 || site->nthreads > THREADS_MAX)
		return false;
	for (size_t i = 0; i < site->nthreads; i++)
		add_at(p, &(struct known_pass){site, site->threads[i].thread, 1}, passes,
		       log_uniform(p, 16, most_us) * US);
	return true;
}

/*
 * Adds delays that make threads overlap; without switches a short thread ends before the next begins. The first
 * arrivals at some conflicting accesses are delayed, by a different time at each location, so that the threads overtake
 * each other again and again.
 */
static void lockstep(struct pick *p)
{
	enum { HOLDS = 240, CONFLICTS_MAX = SITES_PER_RUN / 3 };
	struct known_site *sites[SITES_PER_RUN];
	size_t n = 0;

	/* Collect distinct sites from some random conflicts. */
	for (int64_t left = log_uniform(p, 2, CONFLICTS_MAX); left > 0; left--) {
		const struct known_conflict *c = p->known->conflicts[rng_below(p->rng, p->known->nconflicts)];
		struct known_site *const ends[] = {c->first.site, c->second.site, c->second.site->successor};
		for (size_t k = 0; k < ARRAY_LEN(ends); k++) {
			size_t i = 0;
			while (i < n && sites[i] != ends[k])
				i++;
			if (ends[k] && i == n && (!n || !one_in(p, SKIP_SITE_ODDS)))
				sites[n++] = ends[k];
		}
	}
	/* Hold each site's first passes, within the total budget of delay. */
	for (size_t i = 0; i < n; i++) {
		const int64_t passes = MIN((int64_t)sites[i]->passes + sites[i]->actors, (int64_t)(HOLDS / n));
		const int64_t most_us = MIN(DELAY_MAX_NS / US / (int64_t)n / passes, (int64_t)2000);
		if (!delay_each_thread(p, sites[i], passes, most_us))
			add_at(p, &(struct known_pass){.site = sites[i], .pass = 1}, passes,
			       log_uniform(p, 16, most_us) * US);
	}
}

/*
 * Returns the weight with which pick_switches() chooses duet(), which makes two or three threads alternate. It is 0 if
 * the run already has switches, because duet() determines the whole schedule.
 */
static unsigned duet_weight(const struct pick *p)
{
	return p->known->nactors >= 2 && p->known->picks > WARM_UP && !json_array_size(p->switches) ? 20 : 0;
}

/*
 * Returns a random thread or goroutine that is not yet marked in plays[], and counts the try. Those with many
 * conflicting accesses are preferred, because they can alternate more often. Each loses weight as it is tried.
 */
static struct known_actor *choose_player(struct pick *p, const bool *plays)
{
	enum { PASSES_MAX = 24 };
	struct known_actor *chosen = NULL;
	uint64_t total = 0;

	for (size_t i = 0; i < p->known->nactors; i++) {
		struct known_actor *actor = &p->known->actors[i];
		const uint64_t n = MIN(actor->passes, (unsigned)PASSES_MAX);
		const uint64_t weight = 1 + 64 * n * n * n / (16 + actor->tries);

		if (!plays[i] && rng_below(p->rng, total += weight) < weight)
			chosen = actor;
	}
	ENSURE(chosen);
	chosen->tries++;
	return chosen;
}

/* A set of distinct sites. If more are offered than fit, it keeps a uniform random sample. */
struct site_sample {
	struct known_site *v[SITES_PER_RUN];
	size_t n, offered;
};

static bool is_sampled(const struct site_sample *sample, const struct known_site *site)
{
	for (size_t i = 0; i < sample->n; i++)
		if (sample->v[i] == site)
			return true;
	return false;
}

static void sample_sites(struct pick *p, struct site_sample *sample, const struct known_actor *actor, bool only_sync)
{
	for (size_t i = 0; i < actor->nsites; i++) {
		size_t at;

		if (is_sampled(sample, actor->sites[i]) || (only_sync && actor->sites[i]->is_plain_access))
			continue;
		sample->offered++;
		at = sample->n < ARRAY_LEN(sample->v) ? sample->n++ : rng_below(p->rng, sample->offered);
		if (at < sample->n)
			sample->v[at] = actor->sites[i];
	}
}

/*
 * Adds switches that delay, at their start, the threads and goroutines that are not marked in plays[], so that the
 * marked ones run undisturbed.
 */
static void hold_bystanders(struct pick *p, const bool *plays, const struct site_sample *played)
{
	struct site_sample starts = {0};

	for (size_t i = 0; i < p->known->nactors; i++) {
		const struct known_pass *start = &p->known->actors[i].start;

		/* A switch cannot tell a goroutine from a player that runs the same code. */
		if (plays[i] || (!start->thread && is_sampled(played, start->site)))
			continue;
		if (starts.n < ARRAY_LEN(starts.v) && !is_sampled(&starts, start->site))
			starts.v[starts.n++] = start->site;
		if (is_sampled(&starts, start->site))
			add_at(p, start, 0, rng_range(p->rng, 8000, 9000) * US);
	}
}

/*
 * Adds switches that make two or three threads or goroutines alternate at each of their conflicting accesses, while all
 * others wait at their start. A bug that needs many context switches is otherwise hidden by any thread that ends the
 * exchange, as a timeout or a shutdown does. Equal delays make them alternate strictly, which random ones hardly ever
 * do for long.
 */
static void duet(struct pick *p)
{
	enum { HOLDS = 120, HOLD_MIN_US = 16, HOLD_MAX_US = 64 }; /* together less than Go's time slice */
	struct thread_knowledge *k = p->known;
	const bool only_sync = one_in(p, ONLY_SYNC_ODDS), equal = one_in(p, EQUAL_HOLDS_ODDS);
	const int64_t equal_us = rng_range(p->rng, HOLD_MIN_US, HOLD_MAX_US);
	bool plays[KNOWN_ACTORS_MAX] = {0};
	struct site_sample sample = {0};

	for (unsigned n = k->nactors > 2 && one_in(p, THIRD_PLAYER_ODDS) ? 3 : 2; n > 0; n--) {
		const struct known_actor *player = choose_player(p, plays);

		plays[player - k->actors] = true;
		sample_sites(p, &sample, player, only_sync);
		if (!sample.n)
			sample_sites(p, &sample, player, false);
	}
	hold_bystanders(p, plays, &sample);
	for (size_t i = 0; i < sample.n; i++)
		add_at(p, &(struct known_pass){.site = sample.v[i], .pass = 1}, (int64_t)(HOLDS / sample.n),
		       (equal ? equal_us : log_uniform(p, HOLD_MIN_US / 4, HOLD_MAX_US)) * US);
	p->cpus_needed = k->goroutines ? (unsigned)k->nactors : 0;
}

static unsigned reverse_weight(const struct pick *p)
{
	return p->known->nconflicts ? 20 : 0;
}

/*
 * Adds switches that reverse the order of the least tried pair of conflicting accesses, by delaying the first until the
 * second has happened. In half of the runs the other thread is then delayed too, so that the first access comes
 * directly after the second.
 */
static void reverse_conflict(struct pick *p)
{
	enum { SEEN_PENALTY = 2 };
	struct known_conflict *c = NULL;
	uint64_t least = UINT64_MAX;
	int64_t hold_ns;

	for (size_t i = 0; i < p->known->nconflicts; i++) {
		struct known_conflict *other = p->known->conflicts[i];
		const uint64_t here = rank(p, other->tries + other->reversed * SEEN_PENALTY);
		if (!c || here < least) {
			least = here;
			c = other;
		}
	}
	ENSURE(c);
	c->tries += p->remembers;
	p->aimed_at = &c->seen;
	hold_ns = long_hold(p) + c->gap_ns / US * US;
	hold_ns = MIN(hold_ns, DELAY_MAX_NS / 2);
	add_at(p, &c->first, 0, hold_ns);
	if (c->second.site->successor && one_in(p, HOLD_BOTH_ODDS)) {
		struct known_pass next = c->second;
		next.site = c->second.site->successor;
		next.pass = MIN(next.pass, next.site->passes);
		add_at(p, &next, 0, hold_ns + MS);
	}
}

static struct known_cycle *least_tried_cycle(const struct pick *p)
{
	struct known_cycle *best = NULL;

	for (size_t i = 0; i < p->known->ncycles; i++)
		if (!best || p->known->cycles[i]->tries < best->tries)
			best = p->known->cycles[i];
	return best;
}

static unsigned cycle_weight(const struct pick *p)
{
	const struct known_cycle *c = least_tried_cycle(p);

	if (!c)
		return 0;
	return p->remembers ? MAX(400 >> MIN(2 * c->tries, 8u), 2) : 40;
}

/*
 * Adds switches that provoke a deadlock. They hold each thread of a cycle in the lock order between its two locks, so
 * that all then wait for each other.
 */
static void provoke_deadlock(struct pick *p)
{
	struct known_cycle *c =
		p->remembers ? least_tried_cycle(p) : p->known->cycles[rng_below(p->rng, p->known->ncycles)];
	const int64_t drawn_ns = long_hold(p), hold_ns = MAX(drawn_ns, 5 * MS);
	/* The holds renumber the passes of goroutines, which are counted together. */
	const bool exact = c->at[0].thread && (p->remembers ? c->tries % 2 == 0 : one_in(p, EXACT_CYCLE_ODDS));

	c->tries += p->remembers;
	p->aimed_at = &c->seen;
	for (size_t i = 0; i < c->n; i++)
		if (exact)
			add_at(p, &c->at[i], 0, hold_ns);
		else
			delay_all(p, c->at[i].site, DELAY_MAX_NS);
}

static void add_arrival(struct pick *p, enum switch_at at, int64_t pass, int64_t last_pass)
{
	p->known->arrival_tries[at] += p->remembers;
	add(p, json_pack("{s:s}", "at", switch_at_name(at)), pass, last_pass, long_hold(p));
}

static unsigned exit_weight(const struct pick *p)
{
	return !p->known->arrivals[SWITCH_AT_EXIT] ? 0 : p->known->arrival_tries[SWITCH_AT_EXIT] < 3 ? 20 : 4;
}

/*
 * Adds a switch that delays the exit of the process. The remaining threads then run, some only after the main thread's
 * teardown.
 */
static void late_exit(struct pick *p)
{
	const int64_t starts = (int64_t)p->known->arrivals[SWITCH_AT_START];

	add_arrival(p, SWITCH_AT_EXIT, 1, (int64_t)p->known->arrivals[SWITCH_AT_EXIT]);
	if (starts && one_in(p, LATE_STARTS_ODDS))
		add(p, json_pack("{s:s}", "at", switch_at_name(SWITCH_AT_START)), 1, starts,
		    log_uniform(p, 20, 500) * US);
	else if (one_in(p, EXTRA_SWITCH_ODDS))
		pick_one_switch(p, 0);
}

static unsigned start_weight(const struct pick *p)
{
	return !p->known->arrivals[SWITCH_AT_START] ? 0 : p->known->goroutines ? 1 : 5;
}

/*
 * Adds switches that delay the start of some threads. In half of the runs it also delays the exit, so that they still
 * run.
 */
static void late_start(struct pick *p)
{
	const int64_t starts = (int64_t)p->known->arrivals[SWITCH_AT_START];

	for (int64_t n = log_uniform(p, 1, MIN(starts, (int64_t)8)); n > 0; n--)
		add_arrival(p, SWITCH_AT_START, rng_range(p->rng, 1, starts), 0);
	if (one_in(p, LATE_EXIT_ODDS))
		add_arrival(p, SWITCH_AT_EXIT, 1, 0);
}

static unsigned pct_weight(const struct pick *p)
{
	return p->known->arrivals[SWITCH_AT_STEP] && p->known->arrivals[SWITCH_AT_START] ? 5 : 0;
}

/*
 * Adds one to three switches that imitate the priority change points of probabilistic concurrency testing (PCT). They
 * are spread uniformly over the run's time slices or its conflicting accesses. A long delay stands for the lowest
 * priority.
 */
static void pct(struct pick *p)
{
	for (int64_t n = rng_range(p->rng, 1, 3); n > 0; n--) {
		struct known_site *chosen = NULL;
		uint64_t events = 0;
		for (size_t i = 0; i < p->known->nsites; i++) {
			struct known_site *site = p->known->sites[i];
			if (site->cls == SITE_OWN_CONFLICT && rng_below(p->rng, events += site->passes) < site->passes)
				chosen = site;
		}
		if (chosen && one_in(p, AT_CONFLICT_ODDS))
			add_at(p, &(struct known_pass){chosen, 0, (unsigned)rng_range(p->rng, 1, chosen->passes)}, 0,
			       long_hold(p));
		else
			add_arrival(p, SWITCH_AT_STEP,
				    rng_range(p->rng, 1, (int64_t)p->known->arrivals[SWITCH_AT_STEP]), 0);
	}
}

static const struct method {
	unsigned (*weight)(const struct pick *p);
	void (*apply)(struct pick *p);
} methods[] = {
	{few_weight, hold_few_passes},
	{lockstep_weight, lockstep},
	{every_weight, hold_all_passes},
	{dense_weight, hold_many_briefly},
	{reverse_weight, reverse_conflict},
	{cycle_weight, provoke_deadlock},
	{exit_weight, late_exit},
	{start_weight, late_start},
	{pct_weight, pct},
	{duet_weight, duet},
};

void pick_switches(struct pick *p)
{
	const struct method *chosen = NULL;
	uint64_t total = 0;

	p->known->picks += p->remembers;
	for (const struct method *m = methods; m < methods + ARRAY_LEN(methods); m++) {
		const unsigned weight = m->weight(p);
		if (weight && rng_below(p->rng, total += weight) < weight)
			chosen = m;
	}
	if (chosen)
		chosen->apply(p);
}
