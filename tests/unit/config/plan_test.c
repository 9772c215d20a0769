/* The typed plan: ids, edits, outcomes, and its form as JSON. */
#include "base/mem.h"
#include "run/config/fault_config.h"
#include "vclock/clock.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* The faults are separated by spaces. */
static struct plan plan_of(const char *faults)
{
	char *copy = xstrdup(faults), *rest = copy;
	struct plan plan = {0};
	struct err e = {0};

	for (char *fault; (fault = strsep(&rest, " "));)
		if (plan_add_text(&plan, fault, &e) < 0)
			fail_msg("%s: %s", fault, e.msg);
	free(copy);
	ENSURE(plan.v);
	return plan;
}

static void assert_plan(struct plan *plan, const char *expected)
{
	struct buf text = {0};
	struct err e = {0};

	if (plan_check(plan, &e) < 0)
		fail_msg("%s", e.msg);
	buf_adds(&text, "");
	plan_each(entry, plan) {
		buf_adds(&text, text.len ? " " : "");
		fault_spec_print(&entry->spec, &text);
	}
	assert_string_equal(text.data, expected);
	buf_clear(&text);
}

static struct plan reported(const char *json)
{
	struct buf text = {0};
	struct plan plan;

	buf_adds(&text, json);
	plan_from_result(&plan, &text);
	buf_clear(&text);
	return plan;
}

/* Takes over `j`. */
static void assert_json(json_t *j, const char *expected)
{
	char *text = json_dumps(j, JSON_COMPACT);

	assert_string_equal(text, expected);
	free(text);
	json_decref(j);
}

static void test_ids_count_by_kind(void **state)
{
	struct plan plan = plan_of("leap:at=1s pause:at=2s pause:id=x,at=3s pause:at=4s");
	struct err e = {0};

	assert_plan(&plan, "leap:id=leap.1,at=1s pause:id=pause.1,at=2s pause:id=x,at=3s pause:id=pause.3,at=4s");
	assert_int_equal(plan_add_text(&plan, "crash:id=x,at=1s", &e), -1);
	assert_string_equal(e.msg, "two faults have the id 'x'");
	assert_int_equal(plan.n, 4);
	plan_clear(&plan);
}

static void test_ids_outlast_edits(void **state)
{
	struct plan plan = plan_of("pause:at=1s pause:at=2s"), again = {0};
	json_t *list;

	assert_json(plan_texts_json(&plan), "[\"pause:at=1s\",\"pause:at=2s\"]");
	plan_remove(&plan, 0);
	assert_json(plan_texts_json(&plan), "[\"pause:id=pause.2,at=2s\"]");
	list = plan_faults_json(&plan, false);
	assert_int_equal(plan_faults_from_json(&again, list, &(struct err){0}), 0);
	assert_true(plan_same_faults(&plan, &again));
	json_decref(list);
	plan_clear(&again);
	plan_clear(&plan);
}

static void test_reseeds(void **state)
{
	struct plan plan = plan_of("crash:id=why-1,at=1s");

	plan_insert_reseed(&plan, 0, "why", UINT64_MAX, NS_PER_MS);
	assert_plan(&plan, "reseed:id=why-2,seed=18446744073709551615,at=1ms crash:id=why-1,at=1s");
	assert_false(fault_spec_is_fault(&plan.v[0].spec));
	plan_clear(&plan);
}

static void test_copies_are_independent(void **state)
{
	struct plan plan = plan_of("cut:from=a,to=b,output=x"), copy;

	assert_int_equal(plan_set_exempt(&plan, "c+d", &(struct err){0}), 0);
	plan.v[0].outcome.caller = xstrdup("a");
	plan_copy(&copy, &plan);
	fault_spec_put_text(&plan.v[0].spec, "to", "c");
	assert_false(plan_same_faults(&plan, &copy));
	plan_clear(&plan);
	assert_plan(&copy, "cut:id=cut.1,from=a,to=b,output=x");
	assert_string_equal(copy.v[0].outcome.caller, "a");
	assert_true(plan_exempts(&copy, "d") && !plan_exempts(&copy, "a"));
	plan_clear(&copy);
}

static void test_edits_are_checked(void **state)
{
	struct plan plan = plan_of("pause:node=a,call=fsync,when=3..9,lag=1ms");
	struct fault_spec *f = &plan.v[0].spec;
	struct err e = {0};

	assert_int_equal(fault_spec_given(f, "when"), -1);
	assert_int_equal(fault_spec_given(f, "for"), -1);
	assert_int_equal(fault_spec_duration(f), NS_PER_S);
	fault_spec_put(f, "when", 4);
	fault_spec_drop(f, "lag|node|downtime");
	assert_plan(&plan, "pause:id=pause.1,call=fsync,when=4");
	fault_spec_put(f, "for", 0);
	assert_int_equal(plan_check(&plan, &e), -1);
	assert_non_null(strstr(e.msg, "out of range"));
	fault_spec_drop(f, "for|call|when");
	assert_int_equal(plan_check(&plan, &e), -1);
	assert_non_null(strstr(e.msg, "no trigger"));
	plan_clear(&plan);
}

static void test_outcomes_survive_json(void **state)
{
	static const char list[] =
		"[{\"id\":\"a\",\"kind\":\"crash\",\"node\":\"last(x)\",\"output\":\"x\",\"resolved\":{\"node\":\"n2\"},"
		"\"applied\":2,\"seen\":5,\"first_ns\":7,\"effect\":{\"processes_killed\":3}},"
		"{\"id\":\"b\",\"kind\":\"pause\",\"call\":\"fsync\",\"caller\":\"n1\",\"applied\":0,\"seen\":0,"
		"\"suppressed\":\"setup\",\"effect\":{},\"without_effect\":true}]";
	char *whole = xasprintf("{\"version\":1,\"seed\":3,\"driver\":true,\"faults\":%s}", list);
	struct plan plan = reported(whole);

	assert_true(plan.driver && plan.has_seed && plan.seed == 3);
	assert_int_equal(plan_fired_at(plan_lookup(&plan, "a")), 7);
	assert_int_equal(plan_fired_at(plan_lookup(&plan, "b")), -1);
	assert_true(plan_had_effect(&plan.v[0]) && !plan_had_effect(&plan.v[1]) && !plan_had_effect(NULL));
	assert_json(plan_faults_json(&plan, true), list);
	plan_clear(&plan);
	free(whole);
}

static void test_results_may_be_absent_or_odd(void **state)
{
	struct plan plan = reported("");

	assert_int_equal(plan.n, 0);
	plan = reported(
		"{\"faults\":[{\"id\":\"a\",\"kind\":\"leap\",\"at\":\"1s\"},{\"id\":\"a\",\"kind\":\"crash\","
		"\"at\":\"2s\"},7,{\"id\":\"b\",\"kind\":\"leap\",\"at\":\"3s\",\"first_ns\":\"x\",\"effect\":1}]}");
	assert_plan(&plan, "leap:id=a,at=1s leap:id=b,at=3s");
	assert_false(plan.v[1].outcome.fired);
	plan_clear(&plan);
}

static void test_removal_frees_dependants(void **state)
{
	struct plan plan = plan_of("pause:id=a,at=1s leap:id=e,end-of=d crash:id=b,node=target(a),end-of=a,lag=5ms "
				   "errno:id=c,errno=EIO,start-of=a,call=write,on=n1,nth=2 crash:id=d,end-of=a");
	struct plan applied = reported(
		"{\"faults\":[{\"id\":\"a\",\"kind\":\"pause\",\"node\":\"n1\",\"at\":\"1s\",\"first_ns\":1000000000},"
		"{\"id\":\"b\",\"kind\":\"crash\",\"end-of\":\"a\",\"resolved\":{\"node\":\"n1\"},\"first_ns\":2005000000},"
		"{\"id\":\"c\",\"kind\":\"errno\",\"errno\":\"EIO\",\"call\":\"write\",\"first_ns\":1000000000}]}");

	plan_take_outcomes(&plan, &applied);
	assert_string_equal(plan_nodes(&plan.v[0], 0), "n1");
	assert_false(plan_had_effect(plan_lookup(&plan, "d")));
	plan_keep(&plan, (bool[]){false, true, true, true, true});
	assert_plan(&plan, "crash:id=b,node=n1,at=2.005s errno:id=c,errno=EIO,at=1s,call=write,when=2");
	plan_clear(&applied);
	plan_clear(&plan);
}

static void test_fixed_fault_hits_its_caller(void **state)
{
	struct plan plan = plan_of("clog:call=sendto,when=4,after");

	plan.v[0].outcome.caller = xstrdup("n3");
	plan_fix_at(&plan.v[0], NS_PER_S);
	assert_plan(&plan, "clog:id=clog.1,nodes=n3,at=1s");
	plan_clear(&plan);
}

static void test_plainer_kinds_exist(void **state)
{
	for (const struct fault_kind *k = fault_kinds; k < fault_kinds + fault_nkinds(); k++)
		if (k->plainer)
			assert_non_null(fault_kind_find(k->plainer, strlen(k->plainer)));
}

static void test_kinds_that_an_entry_may_inject(void **state)
{
	static const char *const cases[][2] = {
		{"pause:at=1s", "pause"},
		{"crash-at-change:at=1s", "crash"},
		{"power-at-change:at=1s", "power"},
		{"power-at-sync:at=1s", "power|crash"},
		{"power-at-sync:at=1s,crashes=0%,isolation=1s", "power|partition"},
		{"crash-points:at=1s", "power|crash"},
		{"crash-points:at=1s,kinds=stop+fsync-error,isolation=1s", "stop|fsync-error|partition"},
		{"moving-outage:at=1s", "partition"},
		{"moving-outage:at=1s,outage=pause", "pause"},
		{"moving-outage:at=1s,outage=clog,resets=half", "clog|reset"},
	};
	size_t generators = 0;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct plan plan = plan_of(cases[i][0]);

		for (const struct fault_kind *k = fault_kinds; k < fault_kinds + fault_nkinds(); k++)
			assert_int_equal(fault_spec_may_inject(&plan.v[0].spec, k),
					 word_index(cases[i][1], k->name, strlen(k->name)) >= 0);
		plan_clear(&plan);
	}
	for (const struct fault_kind *k = fault_kinds; k < fault_kinds + fault_nkinds(); k++)
		generators += (k->flags & KIND_GENERATOR) != 0;
	assert_int_equal(generators, 5); /* a new one needs a case */
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_ids_count_by_kind),
		cmocka_unit_test(test_ids_outlast_edits),
		cmocka_unit_test(test_reseeds),
		cmocka_unit_test(test_copies_are_independent),
		cmocka_unit_test(test_edits_are_checked),
		cmocka_unit_test(test_outcomes_survive_json),
		cmocka_unit_test(test_results_may_be_absent_or_odd),
		cmocka_unit_test(test_removal_frees_dependants),
		cmocka_unit_test(test_fixed_fault_hits_its_caller),
		cmocka_unit_test(test_plainer_kinds_exist),
		cmocka_unit_test(test_kinds_that_an_entry_may_inject),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
