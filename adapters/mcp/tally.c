#include "adapters/mcp/tally.h"

#include "run/result.h"

#include <stdlib.h>
#include <string.h>

enum { FAILURES_KEPT = 5, FINDS_KEPT = 20 };

void mcp_tally_init(struct mcp_tally *t)
{
	*t = (struct mcp_tally){
		.failures = json_array(), .finds = json_array(), .test_counts = json_object(), .tests = json_array()};
}

static void add_properties(struct mcp_tally *t, const json_t *run)
{
	char *text = json_dumps(json_object_get(run, "properties"), JSON_COMPACT);
	struct buf b = {0};

	buf_adds(&b, text ? text : "[]");
	coverage_add(&t->properties, &b);
	buf_clear(&b);
	free(text);
}

/* An object that is not a run, such as the result of a check, counts as an error. No tool reports those counts. */
static void add_verdict(struct mcp_tally *t, json_t *run)
{
	struct trial trial = {.res.cls = CLASS_HARNESS};

	result_verdict_from_json(run, &trial.res);
	tally_add(&t->runs, &trial);
	/* An invalid run needs the caller's attention as much as a failure does. */
	if (!outcome_is_bad(&trial.res) && trial.res.cls != CLASS_SETUP)
		return;
	if (json_array_size(t->failures) < FAILURES_KEPT)
		json_array_append(t->failures, run);
	if (json_is_string(json_object_get(run, "run_folder")) && json_array_size(t->finds) < FINDS_KEPT)
		json_array_append(t->finds, run);
}

static void add_test(struct mcp_tally *t, json_t *test)
{
	const char *result = json_string_value(json_object_get(test, "result"));
	json_int_t count;

	if (!result || json_object_get(test, "of_subtests"))
		return;
	count = json_integer_value(json_object_get(t->test_counts, result));
	json_object_set_new(t->test_counts, result, json_integer(count + 1));
	if (strcmp(result, "passed") != 0 && strcmp(result, "skipped") != 0 && json_array_size(t->tests) < FINDS_KEPT)
		json_array_append(t->tests, test);
}

void mcp_tally_add(struct mcp_tally *t, const char *line, size_t length)
{
	json_t *run = json_loadb(line, length, JSON_ALLOW_NUL, NULL);

	if (!run)
		return;
	if (json_object_get(run, "test")) {
		add_test(t, run);
		json_decref(run);
		return;
	}
	if (!t->objects++)
		t->first = json_incref(run);
	json_decref(t->last);
	t->last = run;
	add_properties(t, run);
	add_verdict(t, run);
}

void mcp_tally_release(struct mcp_tally *t)
{
	json_decref(t->first);
	json_decref(t->last);
	json_decref(t->failures);
	json_decref(t->finds);
	json_decref(t->unreached);
	json_decref(t->test_counts);
	json_decref(t->tests);
	tally_clear(&t->runs);
	coverage_clear(&t->properties);
}
