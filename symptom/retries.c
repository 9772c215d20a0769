#include "symptom/retries.h"

#include "base/map.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/observed.h"
#include "symptom/symptom.h"

#include <stdlib.h>
#include <string.h>

#define CTEST_RESULT "Test +#([0-9]+): (.*[^ .]) \\.*[ *]+(Passed|Failed|Exception|Timeout)"

/* The first group is the test's name. */
static const struct notice {
	const char *clue; /* text in every such line, which is faster to look for */
	const char *regex;
} notices[] = {
	{"RERUN", "^([^ ]+\\.py::.*) RERUN"},                     /* pytest-rerunfailures */
	{"RERUN", "RERUN ([^ ]+\\.py::.*[^ ])"},                  /* with xdist, or -rR */
	{"(retry x", "✓ (.*[^ ]) +[0-9]+ms \\(retry x[0-9]+\\)"}, /* Vitest */
	{"(retry x", "✓ (.*[^ ]) \\(retry x[0-9]+\\)"},
	{"FLAKY ", "^ +FLAKY [0-9]+/[0-9]+ \\[[^]]*\\] \\([^)]*\\) (.+)"}, /* nextest */
	{"FLAKY ", "^ +FLAKY [0-9]+/[0-9]+ \\[[^]]*\\] (.+)"},
};

static void add(json_t *list, const char *test, const char *message, const char *line)
{
	struct symptom s = {.source = SYMPTOM_TEST, .format = RETRY_FORMAT, .node = "driver"};

	SYMPTOM_SET(s.test, test);
	SYMPTOM_SET(s.message, *message ? message : RETRY_MESSAGE);
	symptom_quote(&s, line);
	for (size_t i = 0; i < json_array_size(list); i++)
		if (!strcmp(json_text_at(json_array_get(list, i), "test"), s.test))
			return;
	if (json_array_size(list) < SYMPTOMS_MAX)
		json_array_append_new(list, symptom_json(&s, NULL));
}

/* CTest prints each try as a result. `failed` has the tests that have failed so far. */
static void read_ctest(json_t *list, const char *line, struct map *failed)
{
	struct captures c;

	if (!strstr(line, "Test ") || !text_matches(line, CTEST_RESULT, &c))
		return;
	if (strcmp(c.group[3], "Passed") != 0)
		map_increment(failed, mix_text(0, c.group[2]));
	else if (map_get(failed, mix_text(0, c.group[2])))
		add(list, c.group[2], "", line);
}

static void read_notice(json_t *list, const char *line)
{
	struct captures c;

	for (const struct notice *n = notices; n < notices + ARRAY_LEN(notices); n++) {
		if (strstr(line, n->clue) && text_matches(line, n->regex, &c)) {
			add(list, c.group[1], "", line);
			return;
		}
	}
	/* Without -v, pytest only counts them. */
	if (!json_array_size(list) && strstr(line, " rerun") &&
	    text_matches(line, "[0-9] passed.*, [0-9]+ reruns? in [0-9.]+s", NULL))
		add(list, "a test of pytest", RETRY_MESSAGE "; pytest -v names it", line);
}

json_t *retries_find(const struct reported_tests *reports, const struct printed *output)
{
	json_t *list = json_array();
	struct map failed = {0};

	for (size_t i = 0; i < reports->n; i++) {
		char *id = reports->v[i].retried ? reported_test_id(&reports->v[i]) : NULL;

		if (id)
			add(list, id, reports->v[i].message, "");
		free(id);
	}
	if (json_array_size(list))
		return list;
	for (size_t at = 0; at < output->n; at++) {
		read_notice(list, printed_at(output, at));
		read_ctest(list, printed_at(output, at), &failed);
	}
	map_clear(&failed);
	return list;
}
