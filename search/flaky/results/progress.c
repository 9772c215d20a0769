#include "search/flaky/results/progress.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "search/flaky/runners/runner.h"
#include "symptom/printed.h"

#include <stdlib.h>
#include <string.h>

enum { NO_ADAPTER = -1 };

/*
 * The lines that report a test's progress. The first pattern that matches counts. Not every pattern is anchored,
 * because a test's output may lack its last newline.
 */
static const struct pattern {
	int format;
	const char *clue; /* text that every such line contains, checked before the slower regex */
	const char *regex;
	int id, word; /* the regex groups of the test and its state; id 0 means the test that started last */
} patterns[] = {
	{PROGRESS_GO, "=== ", "=== (RUN|PAUSE|CONT) +([^ ]+)$", 2, 1},
	{PROGRESS_GO, "--- ", "--- (PASS|FAIL|SKIP): ([^ ]+) \\(", 2, 1},
	{PROGRESS_GOOGLETEST, " ] ", "\\[ +(RUN|OK|DISABLED) +\\] ([^ ,]+)", 2, 1},
	{PROGRESS_GOOGLETEST, " ] ", "\\[  (FAILED|SKIPPED) +\\] ([^ ,]+\\.[^ ,]+)", 2, 1},
	{PROGRESS_LIBTEST, " ... ", "test ([^ ]+)( - should panic)? +\\.\\.\\. (ok$|FAILED|ignored|)", 1, 3},
	{PROGRESS_LIBTEST, "", "^(ok|FAILED)$", 0, 1},
	{PROGRESS_CTEST, "Test ", "Test +#[0-9]+: (.*[^ .]) \\.*[ *]+(Passed|Failed|Skipped|Exception|Timeout)", 1, 2},
	/* TAP */
	{NO_ADAPTER, "ok ", "^ *(not )?ok [0-9]+ (- )?([^#]*[^ #]) +# *(SKIP|skip|TODO|todo)", 3, 4},
	{NO_ADAPTER, "ok ", "^ *(ok) [0-9]+ (- )?(.*[^ ])", 3, 1},
	/* pytest -v, unittest -v, and Automake */
	{NO_ADAPTER, ".py::", "^([^ ]+\\.py::.*) (PASSED|FAILED|ERROR|SKIPPED)", 1, 2},
	{NO_ADAPTER, ") ... ", "^[^ ]+ \\(([^ ]+\\.test[^ .]*)\\) \\.\\.\\. (ok|FAIL|ERROR|skipped)", 1, 2},
	{NO_ADAPTER, ": ", "^(PASS|FAIL|SKIP): ([^ ]+)$", 2, 1},
	/* Minitest with -v */
	{NO_ADAPTER, " s = ", "^(.+#.+) = [0-9.]+ s = ([.FES])$", 1, 2},
	/* Jest, Vitest and Mocha */
	{NO_ADAPTER, "(retry x", "^ +(✓|×) (.*[^ ]) +[0-9]+ms \\(retry x[0-9]+\\)", 2, 1},
	{NO_ADAPTER, "ms", "^ +(✓|✔|✕|×) (.*) \\(?[0-9.]+ ?ms\\)?$", 2, 1},
	{NO_ADAPTER, " ", "^ +(✓|✔|✕|×) (.+)", 2, 1},
	{NO_ADAPTER, ") ", "^    +[0-9]+(\\)) (.+)", 2, 1},
};

static enum test_state state_of(const char *word)
{
	if (!*word || word_in(word, "started RUN CONT"))
		return STATE_RUNNING;
	if (word_in(word, "PAUSE"))
		return STATE_WAITING;
	if (word_in(word, "passed Passed PASSED PASS ok OK ✓ ✔ ."))
		return STATE_PASSED;
	return word_in(word, "skipped Skipped SKIPPED skip SKIP todo TODO ignored DISABLED S") ? STATE_SKIPPED
											       : STATE_FAILED;
}

static bool read_event(const char *line, struct progress *out)
{
	const char *mark = strstr(line, TEST_EVENT_MARK "{");
	json_t *j =
		mark ? json_loads(mark + strlen(TEST_EVENT_MARK), JSON_DISABLE_EOF_CHECK | JSON_ALLOW_NUL, NULL) : NULL;
	const char *state = json_object_iter_key(json_object_iter(j));

	if (word_in(state, "started passed failed skipped")) {
		out->state = state_of(state);
		out->id = xstrdup(json_text_at(j, state));
		out->parent = *json_text_at(j, "in") ? xstrdup(json_text_at(j, "in")) : NULL;
	}
	if (out->id && json_object_get(j, "message")) {
		out->symptom = xnew(struct symptom);
		out->symptom->source = SYMPTOM_TEST;
		SYMPTOM_SET(out->symptom->test, out->id);
		SYMPTOM_SET(out->symptom->message, json_text_at(j, "message"));
		symptom_set_frame(out->symptom, "", json_text_at(j, "file"), "");
		out->symptom->line = (unsigned)json_integer_value(json_object_get(j, "line"));
	}
	json_decref(j);
	return out->id;
}

/*
 * Returns whether a line that looks like a Go result is really a test's log output. Go indents a result by four spaces
 * for each level of subtests, and a log further.
 */
static bool is_logged_by_go(const char *line, const char *id)
{
	size_t levels = 0;

	for (; *id; id++)
		levels += *id == '/';
	return strspn(line, " ") / 4 > levels;
}

bool progress_is_unknown(const struct test_unit *unit)
{
	return unit->flags & UNIT_OPAQUE && unit->runner->progress != PROGRESS_CTEST;
}

bool progress_read(const struct test_unit *unit, const char *raw, const char *plain, struct progress *out)
{
	const bool any = progress_is_unknown(unit);
	struct captures c;

	*out = (struct progress){0};
	if (!any && unit->runner->progress == PROGRESS_EVENTS)
		return read_event(raw, out);
	for (const struct pattern *p = patterns; p < patterns + ARRAY_LEN(patterns); p++) {
		if ((any ? !p->id : p->format != (int)unit->runner->progress) || !strstr(plain, p->clue) ||
		    !text_matches(plain, p->regex, &c))
			continue;
		if (p->format == PROGRESS_GO && is_logged_by_go(plain, c.group[p->id]))
			return false;
		out->state = state_of(c.group[p->word]);
		out->id = p->id ? xstrdup(c.group[p->id]) : NULL;
		out->resumes = word_in(c.group[p->word], "CONT");
		out->follows_siblings = word_in(c.group[p->word], "RUN");
		if (p->format == PROGRESS_GO && strchr(c.group[p->id], '/'))
			out->parent = xstrndup(c.group[p->id], strcspn(c.group[p->id], "/"));
		return true;
	}
	return false;
}

void progress_clear(struct progress *p)
{
	free(p->id);
	free(p->parent);
	free(p->symptom);
}
