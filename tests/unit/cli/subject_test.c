/* The search for the tests that a victim needs: its result, its number of runs, and that it goes on after a cut. */
#include "search/flaky/runners/listing.h"
#include "search/explain/shrink/subject.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { OTHERS = 16 };

static const struct listed_test listed[OTHERS + 1];
static const struct tick tick = {INT64_C(1) << 60, 2, 3, TICK_IO};

struct victim {
	unsigned polluters; /* a set; it needs all of them */
	unsigned runs, last_run;
	unsigned seeds_alone; /* after the shrink */
};

static unsigned others_of(const struct test_order *order)
{
	unsigned set = 0;

	assert_ptr_equal(order->tests[order->n - 1], &listed[OTHERS]);
	for (size_t i = 0; i + 1 < order->n; i++)
		set |= 1U << (order->tests[i] - listed);
	return set;
}

static enum answer run(void *ctx, const struct candidate *c, struct run_result *res)
{
	struct victim *v = ctx;

	if (v->runs == v->last_run)
		return ANSWER_CUT;
	v->runs++;
	buf_add(&res->ticks, &tick, sizeof tick);
	return (others_of(&c->order) & v->polluters) == v->polluters ? ANSWER_FAILS : ANSWER_PASSES;
}

/* Returns whether it has ended. */
static bool shrink(struct victim *v, json_t *answers)
{
	const struct listed_test *tests[OTHERS + 1];
	struct shrink_subject subject = {.ctx = v, .run = run, .answers = answers};
	struct run_options o;
	struct shrinker s = {.o = &o};
	struct run_config cfg;

	for (size_t i = 0; i <= OTHERS; i++)
		tests[i] = &listed[i];
	run_options_init(&o);
	o.cfg.argv = (char *[]){(char[]){"tests"}, NULL};
	cfg = o.cfg;
	subject_open(&s, &subject, &cfg,
		     (struct test_order){.tests = tests, .n = OTHERS + 1, .victim = &tests[OTHERS]});
	pass_other_tests(&s, 1, 100);
	if (!subject.is_cut) {
		assert_int_equal(others_of(&s.best.order), v->polluters);
		assert_int_equal(s.ticks.len, sizeof tick);
		assert_memory_equal(s.ticks.data, &tick, sizeof tick);
	}
	if (v->seeds_alone) {
		struct candidate alone = s.best;

		dimensions_reset(DIMENSION_ORDER, &alone);
		assert_false(subject_try_seeds(&s, alone, v->seeds_alone));
	}
	shrinker_close(&s);
	run_options_clear(&o);
	return !subject.is_cut;
}

static unsigned runs_for(unsigned polluters, unsigned runs_at_once)
{
	struct victim v = {.polluters = polluters, .last_run = runs_at_once};
	json_t *answers = json_object();

	while (!shrink(&v, answers)) {
		assert_in_range(v.runs, 1, 100);
		v.last_run += runs_at_once;
	}
	json_decref(answers);
	return v.runs;
}

static void one_polluter(void **state)
{
	for (unsigned i = 0; i < OTHERS; i++)
		assert_in_range(runs_for(1U << i, 100), 4, 5);
}

static void a_cut_loses_no_run(void **state)
{
	for (unsigned i = 0; i < OTHERS; i++)
		assert_int_equal(runs_for(1U << i | 1U << 5, 1), runs_for(1U << i | 1U << 5, 100));
}

static void each_seed_gets_its_run(void **state)
{
	struct victim v = {.polluters = 1, .last_run = 100, .seeds_alone = 20};
	json_t *answers = json_object();

	assert_true(shrink(&v, answers));
	assert_int_equal(v.runs, runs_for(1, 100) + v.seeds_alone);
	json_decref(answers);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(one_polluter), cmocka_unit_test(a_cut_loses_no_run),
					   cmocka_unit_test(each_seed_gets_its_run)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
