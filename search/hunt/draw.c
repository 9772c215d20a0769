/*
 * How a hunt chooses a run. draw_run() has the three steps:
 *
 * 1. The run gets a new seed, and a start-up of its own if the hunt can afford one (starts.h).
 * 2. One generator is the *lead*. Each run credits all generators with their shares of its cost, and its lead pays for
 *    it, so the lead is the one with the most credit. A share is the row's weight times the generator's own rating of
 *    its work. The lead adds its least tried choice. To aim, it may repeat a known run up to its trigger.
 * 3. In half of the small runs, that is all, because one fault can cure or hide what another shows. In the others, each
 *    further generator joins by chance. It begins at the lead's trigger, so that the aim holds.
 *
 * Runs have a *size*, which grows with the cost of the runs since the last new find. Small runs are best while shallow
 * bugs remain, because they are cheap to explain. Large ones have more faults and longer loads, and are more often
 * mixed. The generators that put many faults into one run then also rate their work higher.
 *
 * Only the user's options, or having nothing to hit, give a generator the rating 0. A guess about the system changes
 * only the order. tests/unit/hunt/draw_test.c lists the pairs that no run has, each with its reason.
 */
#include "search/hunt/draw.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"

#include <math.h>

/* They join, configure a run and describe themselves in this order. */
/* clang-format off */
static const struct row {
	const struct hunt_generator *generator;
	double weight;    /* as the lead */
	unsigned joins;   /* in so many percent of the mixed runs. With 0 it only leads, as it needs a known run. */
	const char *what; /* a pass lists this as not tested; NULL: the generator has its own words, or adds no test */
} table[] = {
	{&tour_generator,       30,  0, "single faults of the usual kinds"},
	{&kept_generator,       15,  0, NULL},
	{&startup_generator,    50,  0, NULL},
	{&storage_generator,    70,  0, "crash states"},
	{&moving_generator,    100, 80, "outages that follow messages"},
	{&restart_generator,    50, 70, "series of restarts"},
	{&timed_generator,      30, 25, "faults at random times"},
	{&dense_generator,      45, 10, "dense faults"},
	{&mild_generator,       50, 10, "mild faults"},
	{&outage_generator,     12,  4, NULL},
	{&named_generator,      20, 10, NULL},
	{&message_generator,    70, 15, NULL},
	{&timer_generator,       5, 10, NULL},
	{&ending_generator,      2, 80, "a restart before the final reads"},
	{&load_generator,       12, 20, "other loads"},
	{&jit_generator,        12,  0, "watchpoints"},
	{&thread_generator,     16, 15, "thread switches"},
	{&noise_generator,       3, 10, "timing noise"},
	{&stall_generator,       6, 15, "stalls"},
	{&syscall_generator,     6,  8, "late syscalls"},
	{&walk_generator,       14,  0, "a delay at each line"},
	{&reply_generator,      14,  0, "late replies"},
	{&tick_generator,        2,  0, "ticks of the clock"},
	{&date_generator,        6,  0, NULL},
	{&machine_generator,     2, 20, "other costs of syscalls"},
};
/* clang-format on */

_Static_assert(ARRAY_LEN(table) == GENERATORS && GENERATORS <= 32, "each row has a bit");

/* In runs without faults. One that hangs until the time limit must not be its lead's last. */
static const double cost_max = 8;
/* Runs reach their full size after this cost. They grow slowly at first, so that each generator has its first tries. */
static const double growth_cost = 40;

const struct hunt_generator *generator_at(unsigned row)
{
	return table[row].generator;
}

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

static double work_of(const struct draw *d, unsigned row, const struct recipe *t)
{
	return draw_admits(d, row) && !(d->without >> row & 1) ? generator_at(row)->work(d->self[row], t) : 0;
}

static const struct recipe any_run = {.start.is_own = true};

bool draw_has_work(const struct draw *d)
{
	for (unsigned row = 0; row < GENERATORS; row++)
		if (work_of(d, row, &any_run) > 0)
			return true;
	return false;
}

static void earn(struct draw *d, double cost)
{
	for (unsigned row = 0; row < GENERATORS; row++)
		d->credit[row] += d->share[row] * cost;
}

/* The lead pays for a usual run at once, so that parallel runs differ. Returns its row, or -1 if none has work. */
static int take_lead(struct draw *d, const struct recipe *t)
{
	double total = 0;
	int lead = -1;

	for (unsigned row = 0; row < GENERATORS; row++)
		total += d->share[row] = table[row].weight * work_of(d, row, t);
	if (total == 0)
		return -1;
	for (unsigned row = 0; row < GENERATORS; row++)
		d->share[row] /= total;
	earn(d, 1);
	for (int row = 0; row < GENERATORS; row++)
		if (d->share[row] > 0 && (lead < 0 || d->credit[row] > d->credit[lead]))
			lead = row;
	d->credit[lead]--;
	return lead;
}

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
 * Returns the probability that a generator joins the run. A lead that is to be alone gets here only if it is `load`.
 * Another load tests little without a fault, so that run still gets restarts.
 */
static double chance_to_join(unsigned row, bool is_alone, double density)
{
	if (!is_alone)
		return density * table[row].joins / 100;
	return generator_at(row) == &ending_generator ? 1 : generator_at(row) == &restart_generator ? 0.5 : 0;
}

void draw_run(struct draw *d, struct recipe *t)
{
	struct rng *rng = &d->h->rng;
	double density;
	bool is_alone;
	int lead;

	t->size = pow(d->cost_since_find / growth_cost, 2);
	starts_choose(d->starts, t);
	if (t->start.only_loads || (lead = take_lead(d, t)) < 0)
		return;

	t->lead = generator_at((unsigned)lead);
	t->is_futile = !add(d, (unsigned)lead, t);
	is_alone = !(d->has_led >> lead & 1) || random_chance(rng, recipe_by_size(t, 0.5, 0.3));
	d->has_led |= 1U << lead;
	if (t->is_futile || t->is_complete || is_at_sites(d) || (is_alone && t->lead != &load_generator))
		return;

	density = (double)rng_range(rng, 50, 150) / 100;
	for (unsigned row = 0; row < GENERATORS; row++) {
		if (row == (unsigned)lead || !random_chance(rng, chance_to_join(row, is_alone, density)))
			continue;
		if (random_chance(rng, work_of(d, row, t)))
			add(d, row, t);
	}
}

/*
 * The corpus keeps the credits and the size. Otherwise the generators with small shares would lead no run in a series
 * of short hunts, and the runs would never grow. It keeps the greatest of its numbers, so the high bits count the runs,
 * and the low ones have the cost in fixed point.
 */
enum { CREDIT_BITS = 20, CREDIT_ZERO = 1 << (CREDIT_BITS - 1), CREDIT_ONE = 1 << 10 };

static double recall_cost(const struct draw *d, const char *name)
{
	const uint64_t noted = corpus_recall(d->h->corpus, mix_text(mix_text(0, "credit"), name));

	return noted ? ((double)(noted % (1 << CREDIT_BITS)) - CREDIT_ZERO) / CREDIT_ONE : 0;
}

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
		d->credit[row] = recall_cost(d, generator_at(row)->name);
	d->cost_since_find = fmin(fmax(recall_cost(d, "size"), 0), growth_cost);
}

static double cost_of(const struct draw *d, double calls)
{
	return fmin((calls + RUN_START_CALLS) / (double)(d->h->usual_calls + RUN_START_CALLS), cost_max);
}

void draw_learn(struct draw *d, const struct recipe *t, const struct run_result *res)
{
	const double calls = (double)recipe_own_calls(t, res);

	d->has_run |= t->generators;
	for (unsigned row = 0; row < GENERATORS; row++) {
		double excess;

		if (generator_at(row) != t->lead)
			continue;
		excess = cost_of(d, t->lead->cost ? t->lead->cost(d->self[row], t, res) : calls) - 1;
		d->credit[row] -= excess;
		earn(d, excess);
		d->cost_since_find = fmin(d->cost_since_find + cost_of(d, calls), growth_cost);
	}
	for (unsigned row = 0; row < GENERATORS; row++)
		note_cost(d, generator_at(row)->name, d->credit[row]);
	note_cost(d, "size", d->cost_since_find);
}

void draw_describe(const struct draw *d, struct hunt_scope *scope)
{
	struct buf list = {0};

	for (unsigned row = 0; row < GENERATORS; row++)
		if (table[row].what && !(d->has_run >> row & 1) && work_of(d, row, &any_run) > 0)
			buf_addf(&list, "%s%s", list.len ? ", " : "", table[row].what);
	if (list.len)
		strvec_addf(&scope->untested, "%s (the hunt was too short)", list.data);
	buf_clear(&list);
}
