#include "report/summary/last_line.h"

#include "base/mem.h"

#include <inttypes.h>

void elapsed_add(struct buf *out, int64_t ms)
{
	const int64_t s = ms / 1000;

	if (s < 60)
		buf_addf(out, "%" PRId64 ".%01" PRId64 "s", s, ms % 1000 / 100);
	else if (s < 3600)
		buf_addf(out, "%" PRId64 "m%02" PRId64 "s", s / 60, s % 60);
	else
		buf_addf(out, "%" PRId64 "h%02" PRId64 "m", s / 3600, s / 60 % 60);
}

struct console_form verdict_form(const char *word, enum exit_status status)
{
	return FORM(word, .colour = status_is_failure(status) ? CONSOLE_RED
				    : status == STATUS_PASS   ? CONSOLE_GREEN
							      : CONSOLE_YELLOW);
}

void last_line_count(struct last_line *l, const struct tally *tally)
{
	struct buf why = {0};

	l->runs += tally->done;
	l->failed += tally->count[OUTCOME_FAILED] - tally->known - tally->unclear;
	l->unclear += tally->unclear;
	l->undecided += tally->count[OUTCOME_UNDECIDED] + tally->count[OUTCOME_ERROR];
	l->has_idle_run |= tally->idle > 0;
	l->excused += tally->stopped + tally->warned;
	l->interrupted |= tally->signal != 0;
	l->accepted_gaps |= tally_accepted_gaps(tally);
	command_judge(tally, &why);
	if (why.len)
		snprintf(l->doubt, sizeof l->doubt, "%s", why.data);
	buf_clear(&why);
}

void accepted_gaps_add(struct buf *out, const char *before, gap_set gaps)
{
	if (gaps)
		buf_addf(out, "%snot everything was tested, because of -accept ", before);
	gap_set_say(out, gaps);
}

/* Appends `before`, the count and the noun, in the plural if needed. Appends nothing if the count is 0. */
static void add_count(struct buf *out, const char *before, uint64_t n, const char *noun)
{
	if (n)
		buf_addf(out, "%s%" PRIu64 " %s%s", before, n, noun, n == 1 ? "" : "s");
}

/* Returns why a command with this status neither passes nor fails, or "" if only earlier lines say that. */
static const char *doubt_of(const struct last_line *l, int status)
{
	if (status == STATUS_TIMEOUT)
		return l->has_idle_run ? "a run cannot end, because it waits for an idle server"
				       : "a run reached the wall-clock limit of -timeout";
	if (status > STATUS_TIMEOUT)
		return "an error kept simrun from finishing its work";
	return l->interrupted ? "" : l->doubt;
}

void last_line_add(const struct last_line *l, int status, struct console_text *out)
{
	const bool fails = status_is_failure(status);
	const bool passes = status == STATUS_PASS && !l->interrupted;
	const char *doubt = passes || fails ? "" : doubt_of(l, status);
	const uint64_t finds = fails || (l->failed && !passes) ? MAX(l->finds, (uint64_t)1) : 0;
	const struct console_form form = fails    ? verdict_form("FAIL", STATUS_FAIL)
					 : passes ? verdict_form("PASS", STATUS_PASS)
						  : verdict_form("INCONCLUSIVE", STATUS_UNKNOWN);
	struct buf text = {0};

	buf_addf(&text, "%s%" PRIu64 " %s%sfailure%s in %" PRIu64 " run%s", l->interrupted ? "interrupted after " : "",
		 finds, finds > 1 ? "distinct " : "", l->known_finds ? "new " : "", finds == 1 ? "" : "s", l->runs,
		 l->runs == 1 ? "" : "s");
	add_count(&text, " of ", l->tests, "test");
	buf_adds(&text, " (");
	elapsed_add(&text, l->ms);
	buf_addc(&text, ')');
	add_count(&text, "; ", l->failed == finds ? 0 : l->failed, "failed run");
	add_count(&text, "; ", l->unclear, "run");
	buf_adds(&text, l->unclear ? " with an unclear failure" : "");
	add_count(&text, "; ", l->undecided, "inconclusive run");
	add_count(&text, "; ", l->known_finds, "known failure");
	buf_adds(&text, l->known_finds ? " (-known)" : "");
	add_count(&text, "; ", l->unlikely_tests, "test");
	buf_adds(&text, l->unlikely_tests ? " accepted by -fail-on likely" : "");
	add_count(&text, "; ", l->excused, "run");
	buf_adds(&text, l->excused ? " had an error that simrun excuses" : "");
	if (passes)
		accepted_gaps_add(&text, "; ", l->accepted_gaps);
	/* Two blanks follow the word, so that no script takes the line for "FAIL run" or "PASS seed". */
	console_add(out, form, " %s%s%s%s", text.data, l->lacks_effect && !*doubt ? "; no fault had an effect" : "",
		    *doubt ? "; " : "", doubt);
	buf_clear(&text);
}

void last_line_print(struct last_line *l, int status)
{
	struct console_text text = {0};

	if (!l->out)
		return;
	last_line_add(l, status, &text);
	console_flush(&text, l->out);
	l->out = NULL;
}
