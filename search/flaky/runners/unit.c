#include "search/flaky/runners/unit.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_text.h"
#include "base/text.h"
#include "run/observed.h"
#include "search/flaky/runners/runner.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/*
 * Limits on the tests' names in a command. execve(2) takes 128 KiB in one string, and usually 2 MiB in all. Quoting may
 * double a name.
 */
enum { WORD_BYTES = 60000, LIST_BYTES = 900000 };

/* ---- the order ---- */

struct ranked {
	char *key;
	const struct listed_test *test;
};

/*
 * Returns the key by which a shuffle sorts the test, which the caller frees. It has a hash for each group around the
 * test, and one for the test itself. No key depends on the other tests.
 */
static char *shuffle_key(const struct listed_test *test, uint32_t seed)
{
	struct buf key = {0};
	uint64_t hash = mix_text(seed, "order");

	for (size_t i = 0; i <= test->groups.n; i++) {
		hash = mix_text(hash, i < test->groups.n ? test->groups.v[i] : test->id);
		buf_addf(&key, "%016" PRIx64, hash);
	}
	return key.data;
}

static int by_key(const void *a, const void *b)
{
	return strcmp(((const struct ranked *)a)->key, ((const struct ranked *)b)->key);
}

static void shuffle(struct choice *c)
{
	struct ranked *v = xnewn(struct ranked, c->n + 1);

	for (size_t i = 0; i < c->n; i++)
		v[i] = (struct ranked){shuffle_key(c->tests[i], c->shuffle), c->tests[i]};
	qsort(v, c->n, sizeof *v, by_key);
	for (size_t i = 0; i < c->n; i++) {
		c->tests[i] = v[i].test;
		free(v[i].key);
	}
	free(v);
}

static bool has_test(const struct choice *c, const struct listed_test *test)
{
	for (size_t i = 0; i < c->n; i++)
		if (c->tests[i] == test)
			return true;
	return false;
}

static struct choice choose(const struct test_unit *unit, const struct selection *s, bool native)
{
	const size_t most = unit->flags & UNIT_ORDERS ? LIST_BYTES : WORD_BYTES;
	struct choice c = {.unit = unit,
			   .all = !s->tests,
			   .shuffle = unit->flags & UNIT_SHUFFLES ? s->shuffle : 0,
			   .serial = s->serial,
			   .unfiltered = s->unfiltered && !s->tests,
			   .native = native};

	for (size_t i = 0; i < (c.all ? unit->n : s->n); i++) {
		const struct listed_test *test = c.all ? unit->tests[i] : s->tests[i];

		ENSURE(test->unit == unit);
		if (!test->parent || unit->runner->selects_subtests)
			ARRAY_APPEND(c.tests, c.n, test);
		else if (!has_test(&c, test->parent))
			ARRAY_APPEND(c.tests, c.n, test->parent);
	}
	if (c.shuffle && unit->flags & UNIT_ORDERS) {
		shuffle(&c);
		c.all = false;
	}
	for (size_t i = 0, bytes = 0; i < c.n; i++)
		if ((bytes += strlen(c.tests[i]->id) + 2) > most)
			c.n = MAX(i, (size_t)1);
	return c;
}

static int by_id(const void *a, const void *b)
{
	return strcmp((*(const struct listed_test *const *)a)->id, (*(const struct listed_test *const *)b)->id);
}

/*
 * Sorts the chosen tests, and stores their wanted order in command->order instead. The runner asks for it after loading
 * the tests, so the command line is the same for all orders.
 */
static void postpone_order(struct choice *c, struct unit_command *command)
{
	if (c->unit->flags & UNIT_ORDERS) {
		const struct listed_test **sorted = xmemdup(c->tests, c->n * sizeof(void *));

		qsort(sorted, c->n, sizeof(void *), by_id);
		for (size_t i = 0; i < c->n; i++) {
			const struct listed_test **at = bsearch(&c->tests[i], sorted, c->n, sizeof(void *), by_id);

			buf_addf(&command->order, "%s%td", i ? " " : "", at - sorted);
		}
		free(c->tests);
		c->tests = sorted;
		c->all = false;
	} else {
		buf_addf(&command->order, "%" PRIu32, c->shuffle);
	}
	c->shuffle = 0;
	strvec_add(&command->env, "SIMRUN_ASKS=1");
}

/* ---- for adapters ---- */

void choice_add_list(const struct choice *c, struct strvec *env)
{
	for (size_t i = 0, number = 0; i < c->n; number++) {
		json_t *ids = json_array();
		char *text;

		for (size_t bytes = 0; i < c->n && bytes < WORD_BYTES / 2; bytes += strlen(c->tests[i++]->id) + 3)
			json_array_append_new(ids, json_bytes(c->tests[i]->id, strlen(c->tests[i]->id)));
		text = json_dumps(ids, JSON_COMPACT | JSON_ENSURE_ASCII);
		words_addf(env, "SIMRUN_TESTS_%zu=%s", number, text);
		free(text);
		json_decref(ids);
	}
	if (c->unfiltered)
		strvec_add(env, "SIMRUN_UNFILTERED=1");
}

void choice_add_ids(const struct choice *c, struct strvec *argv)
{
	for (size_t i = 0; i < c->n; i++)
		strvec_add(argv, c->tests[i]->id);
}

/* ---- commands ---- */

static struct unit_command make_command(const struct test_unit *unit, const struct selection *s, bool native)
{
	struct choice c = choose(unit, s, native && unit->native.n);
	struct unit_command command = {0};

	words_add(&command.argv, c.native ? unit->native.v : unit->argv.v);
	words_add(&command.env, c.native ? NULL : unit->env.v);
	words_add(&command.env, native ? unit->assigned.v : unit->inherited.v);
	if (!(unit->flags & UNIT_OPAQUE)) {
		if (s->asks && !native && c.n)
			postpone_order(&c, &command);
		unit->runner->select(&c, &command);
	} else if (c.unfiltered && unit->all.n) {
		strvec_clear(&command.argv);
		words_add(&command.argv, unit->all.v);
	}
	free(c.tests);
	return command;
}

struct unit_command unit_command(const struct test_unit *unit, const struct selection *s)
{
	return make_command(unit, s, false);
}

void unit_command_clear(struct unit_command *c)
{
	strvec_clear(&c->argv);
	strvec_clear(&c->env);
	buf_clear(&c->order);
}

void unit_native_command(const struct test_unit *unit, const struct selection *s, struct buf *out)
{
	struct unit_command c = make_command(unit, s, true);
	struct strvec words = {0};

	if (*unit->dir || c.env.n)
		strvec_add(&words, "env");
	if (*unit->dir) {
		strvec_add(&words, "-C");
		strvec_add(&words, unit->dir);
	}
	words_add(&words, c.env.v);
	words_add(&words, c.argv.v);
	words_quote(out, words.v);
	strvec_clear(&words);
	unit_command_clear(&c);
}

void unit_set_command_of(struct listed_test *test)
{
	const struct listed_test *const only = test;
	const struct unit_command c = unit_command(test->unit, &(struct selection){.tests = &only, .n = 1});

	test->argv = c.argv;
	test->env = c.env;
}

const struct listed_test *unit_subtest(const struct listed_test *parent, const char *id)
{
	struct test_unit *unit = parent->unit;
	struct listed_test *test;

	for (size_t i = 0; i < unit->nsubtests; i++)
		if (unit->subtests[i]->parent == parent && !strcmp(unit->subtests[i]->id, id))
			return unit->subtests[i];
	test = xnew(struct listed_test);
	*test = (struct listed_test){.unit = unit, .parent = parent, .id = xstrdup(id), .dir = xstrdup(parent->dir)};
	if (unit->runner == &any_runner)
		test->name = xstrdup(id);
	else if (starts_with(id, parent->id))
		test->name = xasprintf("%s%s", parent->name, id + strlen(parent->id));
	else
		test->name = xasprintf("%s %s", parent->name, id);
	unit_set_command_of(test);
	ARRAY_APPEND(unit->subtests, unit->nsubtests, test);
	return test;
}
