#include "checker/txn/choices.h"

#include <stdlib.h>

static uint64_t pair_key(uint32_t a, uint32_t b)
{
	return (uint64_t)MIN(a, b) << 32 | MAX(a, b);
}

static void choose(struct choices *c, uint32_t first, uint32_t second)
{
	uint32_t variable = (uint32_t)(uintptr_t)map_get(&c->variable_of, pair_key(first, second)), literal = NIL;

	if (variable--) {
		literal = 2 * variable + (first > second);
		c->variables.at[variable].choice = c->made.n;
	}
	*ARRAY_ADD(c->made) = (struct choice){first, second, c->depth, c->reasons.n, literal, false};
}

void choices_guess(struct choices *c, uint32_t first, uint32_t second)
{
	c->depth++;
	choose(c, first, second);
}

void choices_force(struct choices *c, uint32_t first, uint32_t second)
{
	choose(c, first, second);
	for (uint32_t i = 0; i < c->cause.n; i++)
		if (c->made.at[c->cause.at[i]].depth)
			*ARRAY_ADD(c->reasons) = c->cause.at[i];
}

static uint32_t choice_of(const struct choices *c, uint32_t literal)
{
	return c->variables.at[literal / 2].choice;
}

static bool holds(const struct choices *c, uint32_t literal)
{
	return choice_of(c, literal) != NIL && c->made.at[choice_of(c, literal)].literal == literal;
}

static numbers *watchers(struct choices *c, uint32_t literal)
{
	return &c->variables.at[literal / 2].watchers[literal % 2];
}

/* Moves the second watch of a learned set to a literal that does not hold, if there is one. */
static bool move_watch(struct choices *c, uint32_t at)
{
	uint32_t n = c->learned.at[at], *set = &c->learned.at[at + 1];

	for (uint32_t k = 2; k < n; k++, c->steps++) {
		uint32_t literal = set[k];
		numbers *list = watchers(c, literal);
		if (holds(c, literal))
			continue;
		set[k] = set[1];
		set[1] = literal;
		*ARRAY_ADD(*list) = at;
		return true;
	}
	return false;
}

bool choices_propagate(struct choices *c, uint32_t i)
{
	uint32_t literal = c->made.at[i].literal;
	numbers *list = literal == NIL ? NULL : watchers(c, literal);

	for (uint32_t w = list ? list->n : 0; w-- > 0; c->steps += 2) {
		uint32_t at = list->at[w], *set = &c->learned.at[at + 1];
		const struct pair_variable *other;
		if (set[0] == literal) {
			set[0] = set[1];
			set[1] = literal;
		}
		if (holds(c, set[0] ^ 1))
			continue;
		if (move_watch(c, at)) {
			list->at[w] = list->at[--list->n];
			continue;
		}
		other = &c->variables.at[set[0] / 2];
		c->cause.n = 0;
		for (uint32_t k = other->choice == NIL; k < c->learned.at[at]; k++)
			*ARRAY_ADD(c->cause) = choice_of(c, set[k]);
		if (other->choice != NIL)
			return false;
		choices_force(c, other->run[!(set[0] % 2)], other->run[set[0] % 2]);
	}
	return true;
}

static uint32_t literal_of(struct choices *c, uint32_t i)
{
	struct choice *x = &c->made.at[i];

	if (x->literal == NIL) {
		x->literal = 2 * c->variables.n + (x->first > x->second);
		*ARRAY_ADD(c->variables) = (struct pair_variable){
			.run = {MIN(x->first, x->second), MAX(x->first, x->second)}, .choice = i};
		map_put(&c->variable_of, pair_key(x->first, x->second), (void *)(uintptr_t)c->variables.n);
	}
	return x->literal;
}

/* Adds choice i to the contradiction. Returns 1 if it is new and at `depth`; a shallower one goes to c->cause. */
static uint32_t mark(struct choices *c, uint32_t i, uint32_t depth)
{
	struct choice *x = &c->made.at[i];

	c->steps++;
	if (x->marked || !x->depth)
		return 0;
	x->marked = true;
	if (x->depth < depth)
		*ARRAY_ADD(c->cause) = i;
	return x->depth == depth;
}

/* Replaces choices at `depth` by their reasons until one is left, and returns it. c->cause keeps the shallower ones. */
static uint32_t implication_point(struct choices *c, uint32_t depth)
{
	uint32_t open = 0, n = c->cause.n, i = c->made.n;

	c->cause.n = 0; /* filtered in place */
	for (uint32_t k = 0; k < n; k++)
		open += mark(c, c->cause.at[k], depth);
	for (;;) {
		uint32_t end;
		if (!c->made.at[--i].marked)
			continue;
		c->made.at[i].marked = false;
		if (!--open)
			break;
		end = i + 1 < c->made.n ? c->made.at[i + 1].reasons : c->reasons.n;
		for (uint32_t k = c->made.at[i].reasons; k < end; k++)
			open += mark(c, c->reasons.at[k], depth);
	}
	for (uint32_t k = 0; k < c->cause.n; k++)
		c->made.at[c->cause.at[k]].marked = false;
	return i;
}

/* Records that choice `point` contradicts c->cause. Returns the greatest depth in c->cause. */
static uint32_t learn(struct choices *c, uint32_t point)
{
	uint32_t at = c->learned.n, *cause = c->cause.at;

	if (!c->cause.n)
		return 0;
	for (uint32_t k = 1; k < c->cause.n; k++)
		if (cause[k] > cause[0]) {
			uint32_t latest = cause[k];
			cause[k] = cause[0];
			cause[0] = latest;
		}
	*ARRAY_ADD(c->learned) = c->cause.n + 1;
	for (uint32_t k = 0; k <= c->cause.n; k++) {
		uint32_t literal = literal_of(c, k ? cause[k - 1] : point);
		numbers *list = watchers(c, literal);
		*ARRAY_ADD(c->learned) = literal;
		if (k < 2)
			*ARRAY_ADD(*list) = at;
	}
	return c->made.at[cause[0]].depth;
}

bool choices_backjump(struct choices *c, void (*undone)(void *arg, const struct choice *choice), void *arg)
{
	uint32_t depth = 0, point;
	struct choice wrong;

	for (uint32_t k = 0; k < c->cause.n; k++)
		depth = MAX(depth, c->made.at[c->cause.at[k]].depth);
	if (!depth)
		return false;
	point = implication_point(c, depth);
	wrong = c->made.at[point];
	c->depth = learn(c, point);
	while (c->made.n && c->made.at[c->made.n - 1].depth > c->depth) {
		const struct choice *x = &c->made.at[--c->made.n];
		if (x->literal != NIL)
			c->variables.at[x->literal / 2].choice = NIL;
		c->reasons.n = x->reasons;
		undone(arg, x);
	}
	choices_force(c, wrong.second, wrong.first);
	return true;
}

size_t choices_memory(const struct choices *c)
{
	enum { MAP_AND_WATCHERS = 64 };

	return c->made.n * sizeof *c->made.at + ((size_t)c->reasons.n + c->learned.n) * sizeof(uint32_t) +
	       c->variables.n * (sizeof *c->variables.at + MAP_AND_WATCHERS);
}

void choices_clear(struct choices *c)
{
	for (uint32_t i = 0; i < c->variables.n; i++) {
		free(c->variables.at[i].watchers[0].at);
		free(c->variables.at[i].watchers[1].at);
	}
	free(c->made.at);
	free(c->reasons.at);
	free(c->cause.at);
	free(c->variables.at);
	free(c->learned.at);
	map_clear(&c->variable_of);
}
