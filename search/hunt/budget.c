/*
 * Which part gets a run. A part that works through a list takes every n-th run (`turns`). Any other run goes to the
 * part that is furthest below its share of the cost (`shares`). The first run shows whether the system is a cluster, a
 * store, a store behind another server, or an application. That selects the shares, and a dependency adds its own. A
 * strategy can only rate its work. Stale work gets a quarter of its turns or of its share. Promising work takes every
 * run if it has turns, and otherwise gets four times its share. docs/design/hunt.md has the reason for each part.
 */
#include "search/hunt/budget.h"

#include "base/err.h"
#include "base/mem.h"

#include <limits.h>
#include <math.h>

enum { RATING_FACTOR = 4 };

/* clang-format off */
enum { CLUSTER, STORE, TIERED_STORE, APPLICATION, DEPENDENCY };
static const double shares[][PARTS_WITH_SHARE] = {
	/*                chains episodes mild extension storage messages schedules */
	[CLUSTER]      = {100,   25,      3,   3,        2,      1,       4},
	[STORE]        = {55,    30,      4,   12,       80,     4,       8},
	[TIERED_STORE] = {40,    30,      4,   12,       40,     70,      8},
	[APPLICATION]  = {25,    45,      60,  22,       20,     70,      10},
	[DEPENDENCY]   = {0,     0,       0,   0,        0,      330,     60},
};
/* clang-format on */

struct turn {
	uint64_t first, period; /* in runs */
};

/* Ticks cannot share a start-up, so they begin late. An application's tour is harsh, so it waits for milder faults. */
static const struct turn turns[PARTS] = {[PART_TOUR] = {3, 3},    [PART_REPLIES] = {3, 3}, [PART_STALLS] = {5, 6},
					 [PART_TICKS] = {20, 12}, [PART_DATES] = {10, 6},  [PART_WALK] = {6, 3}};
static const struct turn tour_of_application = {9, 9}, walk_to_report = {4, 2};

/* The start and end of any run cost about as much as this many syscalls. */
static const double start_calls = 600;
/* In runs. One that hangs until the time limit must not end its part. */
static const double cost_max = 8;

enum {
	FOCUS_PERIOD = 3,  /* with a focus on stalls, one of so many runs is left to switches */
	FIRST_RUNS = 32,   /* they go without extensions, and without what costs several runs */
	THRIFTY_RUNS = 16, /* so many expensive runs have few restarts */
	FREE_STARTUP_COST = 12000,
	FIRST_LOADING_GAP = 16,
	AIMED_RUNS = 5, /* a test's first profile and the runs that use it */
};

static bool is_client(const struct system_traits *traits)
{
	return traits->has_dependency || traits->embeds_store;
}

bool system_is_application(const struct system_traits *traits)
{
	return is_client(traits) || !(traits->is_cluster || traits->is_store);
}

void budget_divide(struct budget *b, const struct system_traits *traits, struct startup_costs costs)
{
	const int store = traits->has_tiers ? TIERED_STORE : STORE;
	const double *own = shares[traits->is_cluster ? CLUSTER : traits->is_store ? store : APPLICATION];

	b->traits = *traits;
	b->usual_cost = (double)traits->calls + start_calls;
	b->costs = costs;
	b->free_credit = costs.has_known_end ? 0 : FREE_STARTUP_COST - 2 * costs.startup;
	b->loading_gap = costs.has_work ? FIRST_LOADING_GAP : 2;
	b->next_loading = costs.has_work ? FIRST_LOADING_GAP : 3;
	for (enum part part = 0; part < PARTS_WITH_SHARE; part++)
		b->share[part] = own[part] + (is_client(traits) ? shares[DEPENDENCY][part] : 0);
}

/* ---- parts that take turns ---- */

static bool is_due(const struct budget *b, enum part part, enum work work, uint64_t run)
{
	const struct turn turn = part == PART_TOUR && system_is_application(&b->traits) ? tour_of_application
				 : part == PART_WALK && b->limits.has_report            ? walk_to_report
											: turns[part];

	if (work == WORK_NONE || work == WORK_PROMISING)
		return work == WORK_PROMISING;
	return run >= turn.first && (run - turn.first) % (turn.period * (work == WORK_STALE ? RATING_FACTOR : 1)) == 0;
}

/* A retest has little but the cause of its find to try, and a browser's threads are not under test. */
static bool has_turn(const struct budget *b, const enum work work[PARTS], enum part part, uint64_t run)
{
	if (!work[part])
		return false;
	if (part == PART_REPLIES && b->traits.has_browser)
		return work[part] == WORK_NEW || !is_due(b, PART_STALLS, work[PART_STALLS], run);
	if (b->limits.has_focus && part != PART_TOUR && part != PART_DATES)
		return part != PART_STALLS || run % FOCUS_PERIOD || !work[PART_SCHEDULES];
	return is_due(b, part, work[part], run);
}

enum part budget_turn(const struct budget *b, const enum work work[PARTS], uint64_t run)
{
	enum part part = PARTS_WITH_SHARE;

	while (part < PARTS && !has_turn(b, work, part, run))
		part++;
	return part;
}

/* ---- parts with a share ---- */

/* Half of the next run counts as spent, so the parts get their first runs in the order of their shares. */
static struct budget_ticket furthest_behind(const struct budget *b, const enum work work[PARTS])
{
	static const double factor[] = {
		[WORK_STALE] = 1.0 / RATING_FACTOR, [WORK_NEW] = 1, [WORK_PROMISING] = RATING_FACTOR};
	struct budget_ticket best = {0};
	double least = INFINITY;

	for (enum part part = 0; part < PARTS_WITH_SHARE; part++) {
		const double share = b->share[part] * factor[work[part]];

		if (share > 0 && b->spent[part] + 0.5 / share < least) {
			least = b->spent[part] + 0.5 / share;
			best = (struct budget_ticket){part, share};
		}
	}
	return best;
}

bool budget_has_work(const struct budget *b, const enum work work[PARTS], uint64_t run)
{
	return budget_turn(b, work, run) != PARTS || furthest_behind(b, work).share > 0;
}

struct budget_ticket budget_take(struct budget *b, const enum work work[PARTS])
{
	const struct budget_ticket best = furthest_behind(b, work);

	ENSURE(best.share > 0);
	/* Otherwise a part would later take all runs until it has caught up. */
	for (enum part part = 0; part < PARTS_WITH_SHARE; part++)
		if (!work[part])
			b->spent[part] = fmax(b->spent[part], b->spent[best.part]);
	b->spent[best.part] += 1 / best.share;
	return best;
}

void budget_settle(struct budget *b, struct budget_ticket ticket, double calls)
{
	if (ticket.share > 0)
		b->spent[ticket.part] += (fmin((calls + start_calls) / b->usual_cost, cost_max) - 1) / ticket.share;
}

void budget_count_run(struct budget *b, uint64_t calls)
{
	b->runs++;
	b->run_cost += (uint64_t)start_calls + calls;
}

/* ---- what waits ---- */

/* A short hunt keeps most of its runs for aimed switches, unless a profile would see only the runtime's own code. */
void budget_open_with_noise(struct budget *b, enum test_code code)
{
	static const int64_t profile_costs[] = {
		[CODE_IS_HOOKED] = 3000, [CODE_IS_NATIVE] = 8000, [CODE_IS_GENERATED] = 80000};

	b->opening_runs = 1 + (uint64_t)(profile_costs[code] / (b->costs.rest + (int64_t)start_calls));
	if (b->limits.runs && code != CODE_IS_GENERATED)
		b->opening_runs = MIN(b->opening_runs, b->limits.runs / 4);
	b->free_credit = 0; /* noise gives branches their variety */
	if (b->limits.skips_profiles)
		b->opening_runs = UINT64_MAX;
}

bool budget_affords_noise(const struct budget *b)
{
	return b->runs < b->opening_runs || b->runs - b->opening_runs >= AIMED_RUNS;
}

/* Whether the hunt is still too young for anything that costs a start-up of its own. */
static bool avoids_startups(const struct budget *b)
{
	return b->traits.has_targets && (b->traits.is_expensive || b->traits.has_long_startup) && b->runs < FIRST_RUNS;
}

/*
 * A thread profile costs as much as 15 to 30 runs with faults. Only an application's threads are worth that at once,
 * and a cluster's bugs are races least often.
 */
bool budget_may_test_threads(const struct budget *b, bool needs_startup)
{
	if (!b->traits.has_targets || b->limits.has_focus)
		return b->runs >= b->opening_runs;
	if (system_is_application(&b->traits) && b->traits.has_sending_threads)
		return !(needs_startup && avoids_startups(b));
	return b->runs >= (b->traits.is_cluster ? 2 * FIRST_RUNS : FIRST_RUNS);
}

/* New runs find shallow bugs sooner than extensions do, so the first runs of a hunt only collect feedback. */
bool budget_may_extend(const struct budget *b)
{
	return b->runs >= FIRST_RUNS;
}

/* ---- faults ---- */

/* A run may have dozens of restarts, which must not take longer than the hunt so far. A cheap cluster needs them. */
bool budget_is_thrifty(const struct budget *b, uint64_t run, uint64_t whole_calls)
{
	if (!b->traits.is_expensive)
		return !b->traits.is_cluster && avoids_startups(b);
	return b->traits.has_long_startup ? b->run_cost < 2 * THRIFTY_RUNS * whole_calls : run <= THRIFTY_RUNS;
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

bool budget_loading_is_due(const struct budget *b, uint64_t run)
{
	return run >= b->next_loading;
}

/*
 * Loadings come often at first, and later take a third of the cost. A test without threads or timers can differ only by
 * its random numbers, and the runner takes those for hash tables as it loads. There they take half.
 */
void budget_charge_loading(struct budget *b, uint64_t run)
{
	const int64_t price = b->costs.has_work ? 2 * b->costs.startup : b->costs.startup;

	b->next_loading = run + b->loading_gap;
	b->loadings++;
	b->loading_gap = MIN(2 * b->loading_gap, (uint64_t)(1 + price / b->costs.rest));
}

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
	return run >= b->last_exposed + (run <= FIRST_RUNS ? FIRST_EXPOSED_GAP : EXPOSED_GAP) &&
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
