#include "store/migrate/gaps.h"

#include "base/mem.h"
#include "base/parse/json_text.h"
#include "run/result/gaps.h"

#include <stdlib.h>
#include <string.h>

/* A sentence has the gap's subject between `before` and `after`. The last row matches any. */
static const struct sentence {
	enum gap gap;
	const char *before, *after;
} sentences[] = {
	{GAP_IDLE_FAULT, "-fault ", " had no effect"},
	{GAP_NO_FAULT, "no fault was injected", ""},
	{GAP_IDLE_SWITCH, "the switch at ", " had no effect"},
	{GAP_IDLE_ACTION, "the action ", " never succeeded"},
	{GAP_ALL_SKIPPED, "every test was skipped", ""},
	{GAP_NO_TEST, "the test runner ran no test", ""},
	{GAP_MALFORMED_CHECK, "a call of simrun fail, prop or op had wrong arguments", ""},
	{GAP_UNREACHED_PROPERTY, "a property was never reached or never true", ""},
	{GAP_NO_SETUP, "no program reported setup-complete", ""},
	{GAP_UNSTARTED_NODE, "node ", " was never started"},
	{GAP_FAILED_NODE, "node ", " exited with an error before any fault, and stayed down"},
	{GAP_UNFINISHED_WORK, "", " had neither finished nor checked anything at the virtual time limit"},
	{GAP_UNFINISHED_CHECK, "the final check of ", " did not finish"},
	{GAP_UNTESTED_TARGET, "the target ", ""},
	{GAP_FAILED_WRITES, "nine of ten writes or more failed without any fault", ""},
	{GAP_DISTURBED, "simrun disturbed the program, and went on without ", ""},
	{GAP_UNTESTED_VALUE, "no run with ", " reached a verdict"},
	{GAP_AVAILABILITY, "-available was not tested: ", ""},
	{GAP_OTHER, "", ""},
};

static void add_sentence(struct buf *gaps, char *line)
{
	const size_t n = strlen(line);

	for (const struct sentence *s = sentences;; s++) {
		const size_t before = strlen(s->before), after = strlen(s->after);

		if (n >= before + after && !memcmp(line, s->before, before) && !strcmp(line + n - after, s->after)) {
			line[n - after] = 0;
			gap_add(gaps, s->gap, line + before);
			return;
		}
	}
}

void name_gaps(json_t *object, const char *member)
{
	char *text = json_exact_text(json_object_get(object, member)), *rest = text;
	struct buf gaps = {0};

	for (char *line; (line = strsep(&rest, "\n"));)
		if (strchr(line, '\t')) /* it has today's form */
			gaps_load(&gaps, line);
		else if (*line)
			add_sentence(&gaps, line);
	if (gaps.len)
		json_object_set_new(object, member, json_exact(gaps.data));
	buf_clear(&gaps);
	free(text);
}
