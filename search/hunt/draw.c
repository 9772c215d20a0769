/*
 * How a hunt chooses a run. draw_run() has the three steps:
 *
 * 1. The run gets a new seed, and a start-up of its own if the hunt can afford one (starts.h). If the user has given
 *    faults, the first run with them gets nothing else.
 * 2. One generator is the *lead*. Each run credits all generators with their shares of its cost, and its lead pays for
 *    it, so the lead is the one with the most credit. A share is the weight of the generator's family in this sort of
 *    test, times a factor for the work that the generator has left. The lead adds its least tried choice. To aim, it
 *    may repeat a known run up to its trigger.
 * 3. In half of the small runs, that is all, because one fault can cure or hide what another shows. In the others, each
 *    further generator joins by chance. It begins at the lead's trigger, so that the aim holds.
 *
 * Runs have a *size*, which grows with the cost of the runs since the last new find. Small runs are best while shallow
 * bugs remain, because they are cheap to explain. Large ones have more faults and longer loads, and are more often
 * mixed. The generators that put many faults into one run then also get larger shares.
 *
 * Only the user's options, or having nothing to hit, give a generator the share 0. A guess about the system changes
 * only the order. tests/unit/hunt/draw_test.c lists the pairs that no run has, each with its reason.
 */
#include "search/hunt/draw.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"

#include <math.h>

/* The sorts of test, as guessed from the run without faults. sort_of_test() has the order in which they are tried. */
enum test_sort {
	TEST_CLUSTER,     /* some nodes under test are replicas of each other */
	TEST_APPLICATION, /* the test declares a dependency, so a client of that is under test */
	TEST_STORE,       /* a node under test syncs files, or a checker checks a history */
	TEST_PROGRAM,     /* any other test, such as a unit test or a server without data */
	TEST_SORTS
};

/* The generators of a family find similar bugs, and so have the same weight. */
enum generator_family {
	FAMILY_CRASH_POINTS, /* restarts at chosen syscalls */
	FAMILY_DISK_ERRORS,  /* failed reads, writes and syncs at chosen syscalls */
	FAMILY_CHAINS,       /* many restarts or outages in one run */
	FAMILY_OUTAGES,      /* one node is away for longer than the timeouts */
	FAMILY_CONNECTIONS,  /* faults of single messages, and many faults of connections at once */
	FAMILY_OTHER_FAULTS, /* the remaining faults, and other loads */
	FAMILY_THREADS,      /* thread switches */
	FAMILY_DELAYS,       /* one delay or jump in time, at a chosen place */
	FAMILY_BACKGROUND,   /* small changes, which mostly serve to join other runs */
	FAMILIES
};

/*
 * The weight of each generator of a family as the lead, relative to the others in its column. No weight is 0, because
 * the sort of a test is only a guess. docs/design/hunt.md has the evidence.
 */
/* clang-format off */
static const double weights[FAMILIES][TEST_SORTS] = {
	/*                       cluster  application  store  program */
	[FAMILY_CRASH_POINTS] = {112,     112,         112,   4},
	[FAMILY_DISK_ERRORS]  = {16,      32,          80,    4},
	[FAMILY_CHAINS]       = {96,      6,           48,    6},
	[FAMILY_OUTAGES]      = {20,      12,          6,     6},
	[FAMILY_CONNECTIONS]  = {5,       56,          5,     16},
	[FAMILY_OTHER_FAULTS] = {4,       8,           8,     8},
	[FAMILY_THREADS]      = {3,       2,           4,     4},
	[FAMILY_DELAYS]       = {1,       2,           1,     3},
	[FAMILY_BACKGROUND]   = {0.5,     0.5,         0.5,   1},
};
/* clang-format on */

/* The factor by which each level of work multiplies a weight. Stale work also joins other runs that much less often. */
static const double work_factors[] = {[WORK_STALE] = 1.0 / 3, [WORK_NEW] = 1, [WORK_EARLY] = 4, [WORK_URGENT] = 32};

/* The percentage of the mixed runs that a generator joins. One that NEVER joins needs a run of its own choice. */
enum joins { NEVER, RARELY = 5, SOMETIMES = 15, MOSTLY = 75 };

/* The probability that the lead is alone in its run, for the smallest and the largest runs. */
static const double small_alone_chance = 0.5, large_alone_chance = 0.3;

/* The generators join, configure a run and describe themselves in this order. */
static const struct row {
	const struct hunt_generator *generator;
	enum generator_family family;
	enum joins joins;
	const char *what; /* its name in the list of what was not tested; NULL: it reports that itself, or never */
} table[] = {
	{&tour_generator, FAMILY_OTHER_FAULTS, NEVER, "single faults of the usual kinds"},
	{&kept_generator, FAMILY_OTHER_FAULTS, NEVER, NULL},
	{&storage_generator, FAMILY_CRASH_POINTS, SOMETIMES, "crash points"},
	{&error_generator, FAMILY_DISK_ERRORS, RARELY, "disk errors at single syscalls"},
	{&moving_generator, FAMILY_CHAINS, MOSTLY, "outages that follow messages"},
	{&restart_generator, FAMILY_CHAINS, MOSTLY, "series of restarts"},
	{&timed_generator, FAMILY_OTHER_FAULTS, SOMETIMES, "faults at random times"},
	{&dense_generator, FAMILY_CONNECTIONS, RARELY, "dense faults"},
	{&mild_generator, FAMILY_OTHER_FAULTS, RARELY, "mild faults"},
	{&outage_generator, FAMILY_OUTAGES, RARELY, NULL},
	{&named_generator, FAMILY_OTHER_FAULTS, SOMETIMES, NULL},
	{&message_generator, FAMILY_CONNECTIONS, RARELY, NULL},
	{&timer_generator, FAMILY_BACKGROUND, RARELY, NULL},
	{&ending_generator, FAMILY_BACKGROUND, MOSTLY, NULL},
	{&load_generator, FAMILY_OTHER_FAULTS, SOMETIMES, "other loads"},
	{&jit_generator, FAMILY_DELAYS, NEVER, "watchpoints"},
	{&thread_generator, FAMILY_THREADS, SOMETIMES, "thread switches"},
	{&noise_generator, FAMILY_BACKGROUND, RARELY, "timing noise"},
	{&stall_generator, FAMILY_DELAYS, SOMETIMES, "stalls"},
	{&syscall_generator, FAMILY_DELAYS, RARELY, "late syscalls"},
	{&walk_generator, FAMILY_DELAYS, NEVER, "a delay at each line"},
	{&reply_generator, FAMILY_DELAYS, NEVER, "late replies"},
	{&tick_generator, FAMILY_BACKGROUND, NEVER, "delays of 1 ms before clock reads and I/O"},
	{&date_generator, FAMILY_DELAYS, NEVER, NULL},
	{&machine_generator, FAMILY_BACKGROUND, SOMETIMES, "other costs of syscalls"},
};

static_assert(ARRAY_LEN(table) == GENERATORS && GENERATORS <= 32, "each row has a bit");

/*
 * The most that a lead is charged for one run, in units of the run without faults. Without this limit, one run that
 * hangs until its time limit would keep its lead from all further runs.
 */
static const double cost_max = 8;
/* Runs reach their full size after this cost. They grow slowly at first, so that each generator has its first tries. */
static const double growth_cost = 40;

const struct hunt_generator *generator_at(unsigned row)
{
	return table[row].generator;
}

/*
 * Returns whether the hunt is the second stage of a retest, which tries other kinds of fault than the stored find had,
 * but only at that find's message or file (focus.h).
 */
static bool is_at_sites(const struct draw *d)
{
	return d->h->focus && d->h->focus->at_sites;
}

bool draw_admits(const struct draw *d, unsigned row)
{
	if (is_at_sites(d))
		return generator_at(row) == &message_generator || generator_at(row) == &storage_generator;
	return !d->h->focus || (d->h->focus->dimensions & generator_at(row)->dimension);
}

static enum test_sort sort_of_test(const struct hunt_context *h)
{
	const struct profile *p = &h->profile;

	if (p->replicas)
		return TEST_CLUSTER;
	if (p->dependencies)
		return TEST_APPLICATION;
	return h->has_targets && (p->stores || h->has_history) ? TEST_STORE : TEST_PROGRAM;
}

/*
 * Returns whether the test seems to be about the data that its nodes keep on disk. It does not if no node syncs, or if
 * only installed servers do and no history is checked, because those may merely serve the test. A retest has crash
 * points only if its find needs a restart or a disk error.
 */
static bool tests_stored_data(const struct hunt_context *h)
{
	for (uint64_t left = h->profile.stores; left; left &= left - 1)
		if (!h->profile.seen.node[__builtin_ctzll(left)].is_stock)
			return true;
	return h->has_history || h->focus;
}

/* Returns what the generator table[row] could add to the run `t`, which is WORK_NONE if the hunt excludes it. */
static enum work work_of(const struct draw *d, unsigned row, const struct recipe *t)
{
	const bool is_allowed = draw_admits(d, row) && !(d->without >> row & 1);
	const enum work work = is_allowed ? generator_at(row)->work(d->self[row], t) : WORK_NONE;

	ENSURE(work < ARRAY_LEN(work_factors) || (work == WORK_SCHEDULED && !t->lead));
	return work;
}

/*
 * Returns the weight of the generator table[row] as the lead of the run `t`. It is 0 only if the generator is excluded
 * or has nothing to try. Chains are costly to explain, so the smallest runs give them the factor of stale work.
 */
static double weight_of(const struct draw *d, unsigned row, const struct recipe *t)
{
	const enum generator_family family = table[row].family;
	const bool is_about_files = family == FAMILY_CRASH_POINTS || family == FAMILY_DISK_ERRORS;
	const bool is_beside_the_point = is_about_files && !tests_stored_data(d->h);
	const double weight = weights[family][is_beside_the_point ? TEST_PROGRAM : sort_of_test(d->h)];
	const double growth = family == FAMILY_CHAINS ? recipe_by_size(t, work_factors[WORK_STALE], 1) : 1;

	return weight * growth * work_factors[work_of(d, row, t)];
}

static const struct recipe any_run = {.start.is_own = true};

bool draw_has_work(const struct draw *d)
{
	for (unsigned row = 0; row < GENERATORS; row++)
		if (work_of(d, row, &any_run) != WORK_NONE)
			return true;
	return false;
}

/*
 * Distributes the cost of a run among the generators as credit, in proportion to their shares of the hunt. The
 * generator with the most credit is the main one of the next run.
 */
static void credit_shares(struct draw *d, double cost)
{
	for (unsigned row = 0; row < GENERATORS; row++)
		d->credit[row] += d->share[row] * cost;
}

/*
 * Chooses the run's lead, that is, its main generator, and returns its index in table[]; or -1 if none has anything to
 * try. It recomputes each generator's share of the hunt, and takes the one that is furthest behind its share. That one
 * is charged for a usual run at once, so that parallel runs get different leads. A scheduled run is outside the shares.
 */
static int take_lead(struct draw *d, struct recipe *t)
{
	double total = 0;
	int lead = -1;

	for (int row = 0; row < GENERATORS; row++)
		if (work_of(d, (unsigned)row, t) == WORK_SCHEDULED) {
			t->is_scheduled = true;
			return row;
		}
	for (unsigned row = 0; row < GENERATORS; row++)
		total += d->share[row] = weight_of(d, row, t);
	if (total == 0)
		return -1;
	for (unsigned row = 0; row < GENERATORS; row++)
		d->share[row] /= total;
	credit_shares(d, 1);
	for (int row = 0; row < GENERATORS; row++)
		if (d->share[row] > 0 && (lead < 0 || d->credit[row] > d->credit[lead]))
			lead = row;
	d->credit[lead]--;
	return lead;
}

/*
 * Lets the generator table[row] add its faults or switches to the run, and returns whether it has added any. If so, it
 * sets the generator's bit in t->generators.
 */
static bool add(struct draw *d, unsigned row, struct recipe *t)
{
	const bool has_added = generator_at(row)->add(d->self[row], t);

	t->generators |= (uint32_t)has_added << row;
	return has_added;
}

void draw_reset_size(struct draw *d)
{
	d->cost_since_find = 0;
}

/*
 * Returns the probability that the generator table[row] adds to a run that another leads. `density` scales it.
 * `is_alone` means that the run would otherwise only have a changed workload. That tests little without a fault, so the
 * generators of restarts still get their chance, and no others do.
 */
static double chance_to_join(const struct draw *d, unsigned row, bool is_alone, double density)
{
	const enum test_sort sort = sort_of_test(d->h);
	enum joins joins = table[row].joins;

	if (is_alone && generator_at(row) != &ending_generator && generator_at(row) != &restart_generator)
		return 0;
	/* Bugs of applications and programs seldom need a chain, whose many faults can hide what the lead shows. */
	if (table[row].family == FAMILY_CHAINS && (sort == TEST_APPLICATION || sort == TEST_PROGRAM))
		joins = SOMETIMES;
	return density * joins / 100;
}

/*
 * Returns whether the next run is the first with the faults of -fault or -plan, and records that it has been chosen.
 * No generator adds to that run, so a failure that needs only those faults shows at once, and in its simplest form. A
 * retest has no such run, because it begins with a replay of its find.
 */
static bool take_given_faults_alone(struct draw *d)
{
	const bool is_due = d->h->options->faults.plan.n && !d->h->focus && !d->has_tried_given;

	d->has_tried_given = true;
	return is_due;
}

void draw_run(struct draw *d, struct recipe *t)
{
	struct rng *rng = &d->h->rng;
	double density;
	bool is_alone;
	int lead;

	/* Step 1: the size, the seed and the start-up. */
	t->size = pow(d->cost_since_find / growth_cost, 2);
	starts_choose(d->starts, t);
	if (take_given_faults_alone(d) || t->start.only_loads || (lead = take_lead(d, t)) < 0)
		return;

	/* Step 2: the lead adds its choice. It is always alone in the first run that it leads. */
	t->lead = generator_at((unsigned)lead);
	t->is_futile = !add(d, (unsigned)lead, t);
	is_alone = !(d->has_led >> lead & 1) ||
		   random_chance(rng, recipe_by_size(t, small_alone_chance, large_alone_chance));
	d->has_led |= 1U << lead;
	if (t->is_futile || t->is_complete || is_at_sites(d) || (is_alone && t->lead != &load_generator))
		return;

	/* Step 3: other generators join. A random density makes some mixed runs sparse and others crowded. */
	density = (double)rng_range(rng, 50, 150) / 100;
	for (unsigned row = 0; row < GENERATORS; row++) {
		if (row == (unsigned)lead || !random_chance(rng, chance_to_join(d, row, is_alone, density)))
			continue;
		if (random_chance(rng, work_factors[work_of(d, row, t)]))
			add(d, row, t);
	}
}

/*
 * The encoding of the credits and the size in the corpus. Without them, the generators with small shares would lead no
 * run in a series of short hunts, and the runs would never grow. The corpus keeps the greatest number for each key, so
 * the high bits count the runs, which makes the latest win. The low bits have the cost in fixed point.
 */
enum { CREDIT_BITS = 20, CREDIT_ZERO = 1 << (CREDIT_BITS - 1), CREDIT_ONE = 1 << 10 };

/* Returns the number that the previous hunt has stored under this name with note_cost(), or 0. */
static double recall_cost(const struct draw *d, const char *name)
{
	const uint64_t noted = corpus_recall(d->h->corpus, mix_text(mix_text(0, "credit"), name));

	return noted ? ((double)(noted % (1 << CREDIT_BITS)) - CREDIT_ZERO) / CREDIT_ONE : 0;
}

/*
 * Stores a number, in units of the cost of a run, in the corpus for the next hunt. It is the credit of the generator
 * `name` or, under the name "size", the cost of the runs since the last new find.
 */
static void note_cost(const struct draw *d, const char *name, double cost)
{
	const uint64_t key = mix_text(mix_text(0, "credit"), name);
	const uint64_t runs = (corpus_recall(d->h->corpus, key) >> CREDIT_BITS) + d->h->budget.runs;
	const double low = fmin(fmax(cost * CREDIT_ONE + CREDIT_ZERO, 1), (1 << CREDIT_BITS) - 1);

	corpus_note(d->h->corpus, key, runs << CREDIT_BITS | (uint64_t)low);
}

void draw_recall(struct draw *d)
{
	for (unsigned row = 0; row < GENERATORS; row++)
		if (d->credit[row] == 0) /* otherwise the search of other values has already used it */
			d->credit[row] = recall_cost(d, generator_at(row)->name);
	d->cost_since_find = fmin(fmax(recall_cost(d, "size"), 0), growth_cost);
}

/* Converts a run's syscalls to a cost in units of the run without faults, up to cost_max. */
static double relative_cost(const struct draw *d, double calls)
{
	return fmin((calls + RUN_START_CALLS) / (double)(d->h->usual_calls + RUN_START_CALLS), cost_max);
}

void draw_learn(struct draw *d, const struct recipe *t, const struct run_result *res)
{
	const double calls = (double)recipe_own_calls(t, res);

	d->has_run |= t->generators;
	for (unsigned row = 0; row < GENERATORS; row++) {
		double excess;

		if (generator_at(row) != t->lead || t->is_scheduled)
			continue;
		excess = relative_cost(d, t->lead->cost ? t->lead->cost(d->self[row], t, res) : calls) - 1;
		d->credit[row] -= excess;
		credit_shares(d, excess);
		d->cost_since_find = fmin(d->cost_since_find + relative_cost(d, calls), growth_cost);
	}
	for (unsigned row = 0; row < GENERATORS; row++)
		note_cost(d, generator_at(row)->name, d->credit[row]);
	note_cost(d, "size", d->cost_since_find);
}

void draw_describe(const struct draw *d, struct hunt_scope *scope)
{
	struct buf list = {0};

	for (unsigned row = 0; row < GENERATORS; row++)
		if (table[row].what && !(d->has_run >> row & 1) && work_of(d, row, &any_run) != WORK_NONE)
			buf_addf(&list, "%s%s", list.len ? ", " : "", table[row].what);
	if (list.len)
		strvec_addf(&scope->untested, "%s (the hunt was too short)", list.data);
	buf_clear(&list);
}
