#include "search/hunt/budget.h"

#include "base/err.h"
#include "base/mem.h"

#include <limits.h>
#include <math.h>
#include <string.h>

/* The last part with a share holds that of all runs without faults. */
static const enum part schedules = PART_SEEDS;

/* clang-format off */
enum { APPLICATION, STORE, CLUSTER };
static const double shares[][PARTS] = {
	/*             episodes series outage mild peers extension storage messages named threads */
	[APPLICATION] = {45,     22,    8,     60,  15,   22,       20,     90,      0,    10},
	[STORE]       = {22,     14,    5,     6,   20,   12,       80,     35,      0,    8},
	[CLUSTER]     = {14,     5,     18,    5,   100,  8,        10,     10,      0,    6},
};
/* clang-format on */

/* An installed server without a checked history may be there only to serve the program under test. */
static const double stock_storage_share = 35;
/* The start and end of any run cost about as much as this many syscalls. */
static const double start_calls = 600;
static const double head_start = 0.3; /* in runs */
/* One run that hangs until the time limit must not end its part. */
static const double cost_max = 8;
/*
 * While faults show nothing new, threads get their first runs sooner, and more of them if one has failed. At their
 * usual share, a race that one of eight such runs shows would often outlast a hunt of some hundred runs.
 */
enum { FIRST_RUNS = 32, STALE_RUNS = 8, EARLY_THREAD_RUNS = 24, FRUITFUL_THREAD_RUNS = 64, STALE_FACTOR = 5 };
enum { RAISED_MILD_FACTOR = 3 };
enum { FIRST_PASS_FACTOR = 3 }; /* until each class of messages has had a fault */
enum { THRIFTY_RUNS = 16 };     /* so many expensive runs put off what costs several runs */
enum { FREE_STARTUP_COST = 12000 };
static const double named_ratio = 0.25; /* of its share to the others together */
/* The first pass over crash states or messages finds most. */
static const double stale_storage = 0.5, stale_messages = 0.4;
/* With fault targets, runs without faults have their whole share if their parts have this weight together. */
enum { WHOLE_WEIGHT = 6 };

/* In runs. Ticks cannot share a start-up, so they begin late. They never fall on a run with a stall. */
enum {
	FIRST_STALL = 5,
	STALL_PERIOD = 6,
	FOCUS_PERIOD = 3, /* with a focus on stalls, one of so many runs is left to switches */
	REPLY_PERIOD = 3,
	FIRST_TICK = 20,
	TICK_PERIOD = 12,
	FIRST_DATE = 10,
	DATE_PERIOD = 6,
	STALE_PERIODS = 4,
	LATER_TOUR_PERIOD = 3,
	FIRST_LOADING_GAP = 6,
	PLAIN_LOADINGS = 10, /* in a row, for a test without threads or timers; a job can keep 16 families */
};

static bool is_about_messages(const struct system_traits *traits)
{
	return traits->has_dependency || traits->embeds_store;
}

void budget_divide(struct budget *b, const struct system_traits *traits, struct startup_costs costs)
{
	double others = 0;

	b->traits = *traits;
	b->usual_cost = (double)traits->calls + start_calls;
	b->may_raise_mild = !traits->is_store;
	b->decided = 1;
	b->costs = costs;
	b->free_credit = costs.has_known_end ? 0 : FREE_STARTUP_COST - 2 * costs.startup;
	b->loading_gap = costs.has_work ? FIRST_LOADING_GAP : 1;
	b->next_loading = costs.has_work ? FIRST_LOADING_GAP : 3; /* the second run is the thread profile */
	memcpy(b->share,
	       shares[traits->is_cluster ? CLUSTER
		      : traits->is_store ? STORE
					 : APPLICATION],
	       sizeof b->share);
	if (!traits->is_store)
		b->share[PART_MILD] = shares[APPLICATION][PART_MILD];
	if (!traits->has_own_files)
		b->share[PART_STORAGE] = fmin(b->share[PART_STORAGE], stock_storage_share);
	for (enum part part = 0; part < PARTS; part++)
		others += part == PART_MESSAGES ? 0 : b->share[part];
	if (is_about_messages(traits))
		b->share[PART_MESSAGES] = 2 * others;
	b->share[PART_NAMED] = named_ratio * (others + b->share[PART_MESSAGES]);
	/* Every part gets a run early, but not before the large ones have had a few. */
	for (enum part part = 0; part <= schedules; part++)
		b->spent[part] = head_start / b->share[part];
}

/* ---- parts that take certain runs ---- */

static bool is_periodic_turn(enum work work, uint64_t run, uint64_t first, uint64_t period)
{
	return run >= first && (run - first) % (work == WORK_STALE ? STALE_PERIODS * period : period) == 0;
}

/* A browser's threads are not under test, so replies leave runs only to stalls there. */
static bool is_turn_of_replies(const struct budget *b, const enum work work[PARTS], uint64_t run)
{
	if (b->traits.has_browser)
		return work[PART_REPLIES] == WORK_NEW || !work[PART_STALLS] ||
		       !is_periodic_turn(work[PART_STALLS], run, FIRST_STALL, STALL_PERIOD);
	return b->limits.has_focus || is_periodic_turn(work[PART_REPLIES], run, REPLY_PERIOD, REPLY_PERIOD);
}

static enum part turn_of(const struct budget *b, const enum work work[PARTS], uint64_t run)
{
	const bool has_focus = b->limits.has_focus;

	if (work[PART_NAMED] == WORK_PROMISING && run % 2)
		return PART_NAMED;
	if (work[PART_TOUR] == WORK_PROMISING || (work[PART_TOUR] && run % LATER_TOUR_PERIOD == 0))
		return PART_TOUR;
	if (work[PART_REPLIES] && is_turn_of_replies(b, work, run))
		return PART_REPLIES;
	if (work[PART_STALLS] && (has_focus ? run % FOCUS_PERIOD || !work[PART_THREADS]
					    : is_periodic_turn(work[PART_STALLS], run, FIRST_STALL, STALL_PERIOD)))
		return PART_STALLS;
	if (work[PART_TICKS] && (has_focus || is_periodic_turn(work[PART_TICKS], run, FIRST_TICK, TICK_PERIOD)))
		return PART_TICKS;
	if (work[PART_DATES] && is_periodic_turn(work[PART_DATES], run, FIRST_DATE, DATE_PERIOD))
		return PART_DATES;
	return work[PART_LOADING] && run >= b->next_loading ? PART_LOADING : PARTS;
}

/*
 * Loadings come often at first, and later take a third of the cost. A test without threads or timers can differ only by
 * its random numbers, most of which the runner takes as it loads. There they take two thirds.
 */
static void schedule_loading(struct budget *b, uint64_t run)
{
	const int64_t price = b->costs.has_work ? 2 * b->costs.startup : b->costs.startup / 2;

	b->next_loading = run + b->loading_gap;
	if (++b->loadings >= PLAIN_LOADINGS || b->costs.has_work)
		b->loading_gap = MIN(2 * b->loading_gap, (uint64_t)(1 + price / b->costs.rest));
}

enum part budget_take_turn(struct budget *b, const enum work work[PARTS], uint64_t run)
{
	const enum part part = turn_of(b, work, run);

	if (part == PART_LOADING)
		schedule_loading(b, run);
	return part;
}

/* ---- parts with a share ---- */

/* Whether the hunt is still too young for runs without faults that cost a profile or a start-up of their own. */
static bool favours_faults(const struct budget *b)
{
	return b->traits.has_targets && (b->traits.is_expensive || b->traits.has_long_startup) &&
	       b->runs < 2 * THRIFTY_RUNS;
}

/* Of a part among the runs without faults. */
static unsigned weight_of(const struct budget *b, const enum work work[PARTS], enum part part)
{
	/* By enum work. */
	static const unsigned alone[PARTS][WORK_PROMISING + 1] = {
		[PART_SEEDS] = {0, 1, 30},
		[PART_THREADS] = {0, 100, 100},
		[PART_WATCHES] = {0, 0, 150, 400},
	};
	static const unsigned beside_faults[PARTS][WORK_PROMISING + 1] = {
		[PART_THREADS] = {0, 1, WHOLE_WEIGHT},
		[PART_WATCHES] = {0, 0, 2, 2},
	};

	if (b->traits.has_targets)
		return favours_faults(b) ? 0 : beside_faults[part][work[part]];
	return alone[part][work[part]] >> (part == PART_WATCHES ? MIN(b->empty_store_profiles, 5U) : 0);
}

static unsigned total_weight(const struct budget *b, const enum work work[PARTS])
{
	return weight_of(b, work, PART_SEEDS) + weight_of(b, work, PART_THREADS) + weight_of(b, work, PART_WATCHES);
}

static double present_share(const struct budget *b, const enum work work[PARTS], enum part part)
{
	const bool is_stale = b->runs > FIRST_RUNS && b->stale_runs >= STALE_RUNS &&
			      b->thread_runs < (b->threads_failed ? FRUITFUL_THREAD_RUNS : EARLY_THREAD_RUNS);

	/* Messages have an order of their own, which also begins with the mildest. */
	if (work[PART_OPENING] && part != PART_EPISODES && part != PART_MESSAGES && part != PART_NAMED)
		return 0;
	if (part == schedules)
		return b->share[part] * (is_stale ? STALE_FACTOR : 1) * total_weight(b, work) / WHOLE_WEIGHT;
	if (!work[part])
		return 0;
	if (part == PART_MESSAGES && work[part] == WORK_PROMISING && is_about_messages(&b->traits))
		return b->share[part] * FIRST_PASS_FACTOR;
	if (part != PART_STORAGE && part != PART_MESSAGES)
		return b->share[part] * b->decided;
	return b->share[part] * (work[part] != WORK_STALE ? 1 : part == PART_STORAGE ? stale_storage : stale_messages);
}

static struct budget_ticket furthest_behind(const struct budget *b, const enum work work[PARTS])
{
	struct budget_ticket best = {0};

	for (enum part part = 0; part <= schedules; part++) {
		const double share = present_share(b, work, part);

		if (share > 0 && (best.share == 0 || b->spent[part] < b->spent[best.part]))
			best = (struct budget_ticket){part, share};
	}
	return best;
}

bool budget_has_work(const struct budget *b, const enum work work[PARTS], uint64_t run)
{
	return turn_of(b, work, run) != PARTS || furthest_behind(b, work).share > 0;
}

struct budget_ticket budget_take(struct budget *b, const enum work work[PARTS], struct rng *r)
{
	struct budget_ticket best = furthest_behind(b, work);

	ENSURE(best.share > 0);
	/* Otherwise a part would later take all runs until it has caught up. */
	for (enum part part = 0; part <= schedules; part++)
		if (present_share(b, work, part) == 0)
			b->spent[part] = fmax(b->spent[part], b->spent[best.part]);
	b->spent[best.part] += 1 / best.share;
	if (best.part == PART_EPISODES && work[PART_OPENING])
		best.part = PART_OPENING;
	if (best.part == schedules)
		for (uint64_t at = rng_below(r, total_weight(b, work)); at >= weight_of(b, work, best.part);
		     best.part++)
			at -= weight_of(b, work, best.part);
	return best;
}

void budget_settle(struct budget *b, struct budget_ticket ticket, struct budget_outcome outcome)
{
	const enum part payer = ticket.part == PART_OPENING ? PART_EPISODES : MIN(ticket.part, schedules);

	b->stale_runs = outcome.is_new ? 0 : b->stale_runs + 1;
	/* More harsh runs would mostly repeat that failure. What is open is whether mild faults cause it too. */
	if (b->may_raise_mild && outcome.failed && outcome.had_harsh_faults) {
		b->share[PART_MILD] *= RAISED_MILD_FACTOR;
		b->may_raise_mild = false;
	}
	if (ticket.share == 0)
		return;
	b->spent[payer] += (fmin((outcome.calls + start_calls) / b->usual_cost, cost_max) - 1) / ticket.share;
	if (payer == schedules) {
		b->thread_runs++;
		b->threads_failed |= outcome.failed;
	}
}

void budget_count_run(struct budget *b, uint64_t calls)
{
	b->runs++;
	b->run_cost += (uint64_t)start_calls + calls;
}

/* ---- faults ---- */

enum work budget_named_work(const struct budget *b, uint64_t runs_with_kind)
{
	return 2 * runs_with_kind >= b->runs ? WORK_NONE : runs_with_kind ? WORK_NEW : WORK_PROMISING;
}

/* New runs find shallow bugs sooner than extensions do, so the first runs of a hunt only collect feedback. */
bool budget_may_extend(const struct budget *b)
{
	return b->runs >= FIRST_RUNS;
}

/* A run may have dozens of restarts, which must not take longer than the hunt so far. */
bool budget_is_thrifty(const struct budget *b, uint64_t run, uint64_t whole_calls)
{
	if (!b->traits.has_long_startup)
		return b->traits.is_expensive && run <= THRIFTY_RUNS;
	return b->traits.is_expensive ? b->run_cost < 2 * THRIFTY_RUNS * whole_calls : favours_faults(b);
}

/* No snapshot can skip the start-up of a restarted node. Where that is expensive, restarts get half of the cost. */
int budget_restarts(const struct budget *b, bool is_thrifty, bool can_do_without)
{
	if (!b->traits.has_long_startup || !(b->traits.is_expensive || is_thrifty))
		return INT_MAX;
	if (b->restart_debt > 0 && can_do_without)
		return 0;
	return is_thrifty ? 1 : INT_MAX;
}

bool budget_affords_disk_faults(const struct budget *b)
{
	return b->disk_debt <= 0;
}

void budget_count_faults(struct budget *b, uint64_t calls, uint64_t restart_calls, bool had_disk_fault)
{
	b->disk_debt += had_disk_fault ? (int64_t)calls : -(int64_t)calls;
	b->restart_debt += 2 * (int64_t)restart_calls - (int64_t)calls;
}

/* ---- start-ups ---- */

enum {
	BRANCHES_PER_STARTUP = 32,
	EARLY_RENEWALS = 8,    /* they come more often than later ones */
	RENEWAL_PRICE = 4,     /* in start-ups: with fault targets, new ones get a fifth of the cost */
	FIRST_EXPOSED_GAP = 8, /* in runs, between two whose start-up is not spared; later: */
	EXPOSED_GAP = 3,
};

bool budget_take_free_startup(struct budget *b)
{
	if (b->free_credit <= 0)
		return false;
	b->free_credit -= b->costs.startup;
	return true;
}

/* Such runs spend half of their cost on start-up, or go without. */
bool budget_take_other_costs(struct budget *b)
{
	b->costs_credit += b->costs.rest;
	if (b->costs_credit < b->costs.startup)
		return false;
	b->costs_credit -= b->costs.startup;
	return true;
}

/*
 * Start-up gets a fifth of the cost at first, and later a tenth. It gets half where a reseed leaves much unchanged: the
 * mechanisms of -preempt, or everything in a program that has taken its random numbers and never starts a thread.
 */
static int64_t renewal_price(const struct budget *b, const struct startup_account *a, bool preempts)
{
	if (preempts || !b->costs.has_work)
		return b->costs.startup;
	return b->costs.startup * (a->renewals < EARLY_RENEWALS ? 4 : 9);
}

bool budget_earn_renewal(const struct budget *b, struct startup_account *a, bool preempts)
{
	const int64_t price = renewal_price(b, a, preempts);

	a->credit = MIN(a->credit + b->costs.rest, 2 * price);
	return a->credit >= price;
}

void budget_charge_renewal(const struct budget *b, struct startup_account *a, bool preempts)
{
	a->credit = MAX(a->credit - renewal_price(b, a, preempts), (int64_t)0);
}

bool budget_earn_shape(struct budget *b)
{
	b->shapes_credit += b->costs.rest;
	return b->shapes_credit >= 2 * b->costs.startup;
}

void budget_charge_shape(struct budget *b)
{
	b->shapes_credit = 0;
}

static int64_t price_among_faults(const struct budget *b)
{
	return RENEWAL_PRICE * b->costs.startup;
}

/* A branch also pays for copying processes and files, which grow with start-up. */
void budget_earn_startups(struct budget *b, bool was_spared, uint64_t calls)
{
	const int64_t earned = was_spared ? (int64_t)calls + b->costs.startup / BRANCHES_PER_STARTUP : b->costs.rest;

	b->among_faults.credit = MIN(b->among_faults.credit + earned, 2 * price_among_faults(b));
}

/* Every second start-up waits a while for a special run, because no other can test what that does. */
bool budget_affords_startup(const struct budget *b, bool is_special)
{
	return b->among_faults.credit >= (b->among_faults.renewals % 2 && !is_special ? 2 : 1) * price_among_faults(b);
}

void budget_charge_startup(struct budget *b)
{
	b->among_faults.credit = MAX(b->among_faults.credit, (int64_t)0) - price_among_faults(b);
	b->among_faults.renewals++;
}

bool budget_affords_exposure(const struct budget *b, uint64_t run)
{
	return run >= b->last_exposed + (run <= 2 * THRIFTY_RUNS ? FIRST_EXPOSED_GAP : EXPOSED_GAP) &&
	       (!b->traits.is_expensive || b->among_faults.credit >= price_among_faults(b));
}

void budget_charge_exposure(struct budget *b, uint64_t run)
{
	b->last_exposed = run;
	b->among_faults.credit -= price_among_faults(b);
}

/* ---- profiles ---- */

enum {
	STOPS_PER_S = 25000, /* of one job on a slow host */
	USEFUL_STOPS = 5000, /* a smaller profile sees too little; a short hunt may spend this much */
	USING_RUNS = 3,      /* that must follow a profile */
};

static double profile_allowance(const struct budget *b)
{
	const struct budget_limits *most = &b->limits;
	const double by_runs = most->runs ? (double)b->run_cost / (double)b->runs * (double)most->runs / 4 : INFINITY;
	const double by_time = most->job_s > 0 ? most->job_s * STOPS_PER_S / 5 : INFINITY;

	return fmax(fmin(by_runs, by_time), fmax((double)most->series_s * STOPS_PER_S / 5, USEFUL_STOPS));
}

uint64_t budget_grant_profile(struct budget *b, uint64_t run, uint64_t wanted)
{
	const double granted = fmin(profile_allowance(b) - (double)b->profile_stops, (double)wanted);

	ENSURE(b->runs && wanted >= USEFUL_STOPS);
	if (granted < USEFUL_STOPS || (b->limits.runs && run + USING_RUNS > b->limits.runs))
		return 0;
	b->profile_stops += (uint64_t)granted;
	return (uint64_t)granted;
}

void budget_settle_profile(struct budget *b, uint64_t granted, uint64_t used)
{
	ENSURE(b->profile_stops >= granted);
	b->profile_stops = b->profile_stops - granted + used;
}

bool budget_affords_thread_profile(const struct budget *b, uint64_t stops, enum work work)
{
	return stops * (b->traits.has_targets ? 50 : work == WORK_STALE ? 25 : 4) < b->run_cost;
}

/* ---- searching and explaining ---- */

enum {
	DROPPING_RUNS = 8, /* usually enough to drop the faults that a failure does not need */
	OVERRUN_MS = 5000,
	POLISH_PARTS = 20,
	REVISIT_PARTS = 3,
	JOBS_PARTS = 4,
};

/* The search has no share against a new failure, because a further find would stay unexplained too. */
bool budget_may_explain(const struct explaining *x)
{
	const bool is_minor = x->needs_posix || !x->is_first;
	const int64_t parts = 1 + (int64_t)x->waiting + (is_minor && x->holds_search);

	if (!x->for_ms || ((x->is_first || x->may_overrun) && x->runs < DROPPING_RUNS) ||
	    (x->may_overrun && x->spent_ms < OVERRUN_MS))
		return true;
	return !(is_minor && x->waiting) && x->spent_ms < (x->for_ms - x->began_ms) / parts;
}

bool budget_may_polish(const struct explaining *x)
{
	return !x->for_ms || (!x->waiting && x->spent_ms < (x->may_overrun ? OVERRUN_MS : x->for_ms / POLISH_PARTS));
}

bool budget_may_resume(int64_t left_ms, int64_t run_ms)
{
	return left_ms > run_ms * 2 * DROPPING_RUNS;
}

/* Most candidates of a wide batch are wasted, while every run of the search counts. */
unsigned budget_explaining_jobs(unsigned jobs, bool beside_search)
{
	return beside_search ? (jobs + JOBS_PARTS - 1) / JOBS_PARTS : jobs;
}

uint64_t budget_optional_runs(uint64_t planned, uint64_t made)
{
	return planned / 2 > made ? planned / 2 - made : 0;
}

/* Polish delays a find and does not change its cause. So it gets many runs only while they are cheap. */
uint64_t budget_polishing_runs(uint64_t optional, uint64_t run_calls)
{
	enum { CHEAP_CALLS = 30000, EXPENSIVE_PARTS = 16 };
	const uint64_t cheap = MIN(optional / 2, CHEAP_CALLS / (run_calls + 1));

	return MAX(MAX(cheap, optional / EXPENSIVE_PARTS), (uint64_t)1);
}

bool budget_may_revisit(int64_t for_ms, int64_t elapsed_ms, int64_t spent_ms)
{
	return !for_ms || (elapsed_ms < for_ms && spent_ms < for_ms / REVISIT_PARTS);
}
