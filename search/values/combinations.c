#include "search/values/combinations.h"

#include "base/mem.h"
#include "run/observed.h"
#include "run/result/setup.h"
#include "symptom/formats.h"
#include "trial/tally.h"

#include <string.h>

enum { CANDIDATES = 64, VALUE_WORTH = VARIED_NAMES_MAX * VARIED_NAMES_MAX };

/* Returns the map key for the values of variables i and k in *c. With i == k, the key stands for a single value. */
static uint64_t pair_key(const struct combination *c, unsigned i, unsigned k)
{
	return i << 24 | (unsigned)c->pick[i] << 16 | k << 8 | c->pick[k];
}

static void cover(const struct combinations *all, const struct combination *c, struct map *pairs)
{
	for (unsigned i = 0; i < all->names; i++)
		for (unsigned k = i; k < all->names; k++)
			map_increment(pairs, pair_key(c, i, k));
}

static bool is_suspect(const struct combinations *all, uint64_t key)
{
	return map_count(&all->suspect, key) && !map_count(&all->covered, key);
}

/*
 * Scores a combination by the untested -vary values and pairs of values that it has. Returns -1 if it has a value that
 * has occurred only in combinations with which the set-up fails. A pair that occurred in just one such combination
 * still counts as untested.
 */
static int coverage_score(const struct combinations *all, const struct combination *c)
{
	int sum = 0;

	for (unsigned i = 0; i < all->names; i++) {
		if (is_suspect(all, pair_key(c, i, i)))
			return -1;
		for (unsigned k = i; k < all->names; k++) {
			const uint64_t key = pair_key(c, i, k);

			if (!map_count(&all->covered, key) && map_count(&all->suspect, key) < 2)
				sum += i == k ? VALUE_WORTH : 1;
		}
	}
	return sum;
}

bool combinations_may_take(const struct combinations *all, const struct combination *c)
{
	for (unsigned i = 0; i < all->n; i++)
		if (!memcmp(&all->taken[i], c, sizeof *c))
			return false;
	return all->n < all->total;
}

void combinations_take(struct combinations *all, const struct combination *c)
{
	ENSURE(combinations_may_take(all, c));
	all->taken[all->n++] = *c;
	cover(all, c, &all->covered);
}

void combinations_reject(struct combinations *all, unsigned index)
{
	all->is_broken[index] = true;
	cover(all, &all->taken[index], &all->suspect);
	map_clear(&all->covered);
	for (unsigned i = 0; i < all->n; i++)
		if (!all->is_broken[i])
			cover(all, &all->taken[i], &all->covered);
}

/*
 * Sets *next to an untried combination that tests one value alone, with all others at their defaults. That value has so
 * far occurred only in combinations with which the set-up fails. Returns false if there is no such combination.
 */
static bool isolate_suspect(const struct combinations *all, struct combination *next)
{
	for (unsigned i = 0; i < all->names; i++)
		for (*next = (struct combination){0}; ++next->pick[i] < all->sizes[i];)
			if (is_suspect(all, pair_key(next, i, i)) && combinations_may_take(all, next))
				return true;
	return false;
}

/*
 * Returns a random combination of -vary values that the search has not chosen before. Each variable gets an untried
 * value, if it has one.
 */
static struct combination random_candidate(struct combinations *all)
{
	struct combination c = {0};

	do {
		for (unsigned i = 0; i < all->names; i++) {
			c.pick[i] = (uint8_t)rng_below(&all->rng, all->sizes[i]);
			for (unsigned left = all->sizes[i]; left && (map_count(&all->covered, pair_key(&c, i, i)) ||
								     map_count(&all->suspect, pair_key(&c, i, i)));
			     left--)
				c.pick[i] = (uint8_t)((c.pick[i] + 1U) % all->sizes[i]);
		}
	} while (!combinations_may_take(all, &c));
	return c;
}

/*
 * Returns a score for choosing between combinations that have no untested value or pair of values. It is the number of
 * non-default values, because those make rare code paths frequent. It is 0 if a value or pair has occurred only in
 * combinations with which the set-up fails.
 */
static int tie_break_score(const struct combinations *all, const struct combination *c)
{
	int unusual = 0;

	for (unsigned i = 0; i < all->names; i++) {
		unusual += c->pick[i] != 0;
		for (unsigned k = i; k < all->names; k++)
			if (is_suspect(all, pair_key(c, i, k)))
				return 0;
	}
	return unusual;
}

enum novelty combinations_propose(struct combinations *all, struct combination *next)
{
	int best = 0;

	if (all->n == all->total)
		return NOVELTY_NONE;
	if (isolate_suspect(all, next))
		return NOVELTY_VALUE;
	for (unsigned i = 0; i < CANDIDATES; i++) {
		const struct combination c = random_candidate(all);
		const int own = coverage_score(all, &c);

		if (!i || own > best || (!own && !best && tie_break_score(all, &c) > tie_break_score(all, next))) {
			best = own;
			*next = c;
		}
	}
	return best >= VALUE_WORTH ? NOVELTY_VALUE : best > 0 ? NOVELTY_PAIR : NOVELTY_COMBINATION;
}

void combinations_init(struct combinations *all, json_t *vary, uint64_t seed)
{
	const char *name;
	json_t *list;

	*all = (struct combinations){.vary = vary, .total = 1};
	rng_init(&all->rng, seed, "combinations");
	json_object_foreach(vary, name, list)
	{
		all->sizes[all->names++] = (unsigned)json_array_size(list);
		all->total = (unsigned)MIN(all->total * json_array_size(list), (size_t)COMBINATIONS_MAX);
	}
	combinations_take(all, &(struct combination){0});
}

void combinations_clear(struct combinations *all)
{
	map_clear(&all->covered);
	map_clear(&all->suspect);
}

json_t *combination_values(const struct combinations *all, const struct combination *c)
{
	json_t *values = json_object(), *list;
	const uint8_t *pick = c->pick;
	const char *name;

	json_object_foreach(all->vary, name, list)
	{
		json_object_set(values, name, json_array_get(list, *pick++));
	}
	return values;
}

struct combination combination_of(const struct combinations *all, const json_t *values)
{
	struct combination c = {0};
	uint8_t *pick = c.pick;
	const char *name;
	json_t *list;

	json_object_foreach(all->vary, name, list)
	{
		for (size_t i = 0; i < json_array_size(list); i++)
			if (json_equal(json_array_get(list, i), json_object_get(values, name)))
				*pick = (uint8_t)i;
		pick++;
	}
	return c;
}

/* ---- invalid combinations ---- */

enum headway headway_of(const struct run_result *res)
{
	struct observed seen;

	observed_view(&res->observed, &seen);
	return res->setup != SETUP_OPEN ? HEADWAY_SET_UP : seen.run.startup.served ? HEADWAY_SERVED : HEADWAY_NONE;
}

bool has_defect_symptom(const struct run_result *res)
{
	json_t *symptoms = symptoms_parse(&res->symptoms);
	bool shows = false;

	for (size_t i = 0; i < json_array_size(symptoms); i++)
		shows |= formats_is_defect(json_array_get(symptoms, i));
	json_decref(symptoms);
	return shows;
}

bool combination_check_setup(struct run_result *res, enum headway usual)
{
	const bool is_too_large = res->cls == CLASS_TIMEOUT || res->cls == CLASS_LIMIT;

	/* Without syscalls, the supervisor was killed, and has reported neither the set-up nor the faults. */
	if (!(setup_may_excuse(res->cls) || is_too_large) || !res->calls || res->faults.len ||
	    *res->violation.summary || has_defect_symptom(res))
		return false;
	if (headway_of(res) >= usual && !(res->setup == SETUP_OPEN && setup_cannot_work(res)))
		return false;
	res->cls = CLASS_SETUP;
	return true;
}
