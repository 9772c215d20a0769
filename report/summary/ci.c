#include "report/summary/ci.h"

#include "base/mem.h"
#include "base/printable.h"
#include "masking/masked_stream.h"
#include "report/markup.h"
#include "report/summary/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* GitHub drops a step's summary of more than 1 MiB, and a step may have several commands. */
enum { STEP_TEXT_MAX = 256 << 10 };

static void add_attribute(struct buf *out, const char *name, const char *value)
{
	buf_addf(out, " %s=\"", name);
	markup_adds(out, value ?: "");
	buf_addc(out, '"');
}

static void add_time(struct buf *out, int64_t ms)
{
	buf_addf(out, " time=\"%" PRId64 ".%03" PRId64 "\"", ms / 1000, ms % 1000);
}

/*
 * Appends the description of each new find of a hunt that came from this test case's run; there can be several. Returns
 * whether the test's command now replays one of those finds.
 */
static bool add_finds_of_run(const struct summary *s, const struct summary_test *test, struct buf *text)
{
	bool replaced = false;

	for (size_t i = 0; s->kind == SUMMARY_HUNT && test->run && i < s->nfinds; i++) {
		const struct summary_find *find = &s->finds[i];
		const bool same_command = find->command && test->command && !strcmp(find->command, test->command);

		if (find->status != FIND_NEW || (find->run != test->run && !same_command))
			continue;
		buf_addf(text, "%s\n", find->heading.data);
		find_lines_text(&find->body, text);
		summary_text_command(find, text);
		replaced |= same_command;
		buf_addc(text, '\n');
	}
	if (text->len && (test->text || test->command))
		buf_adds(text, "this run, which is not shrunk:\n");
	return replaced;
}

/*
 * Appends the JUnit element of a test that did not pass: <failure> for the program's failure, <error> for simrun's, and
 * <skipped> for a test without a verdict.
 */
static void add_result(const struct summary *s, const struct summary_test *test, struct buf *out)
{
	const char *element = test->outcome == OUTCOME_FAILED  ? "failure"
			      : test->outcome == OUTCOME_ERROR ? "error"
							       : "skipped";
	struct buf text = {0};
	const bool replaced = add_finds_of_run(s, test, &text);

	for (size_t i = test->first_find; i < test->first_find + test->nfinds; i++) {
		summary_text_find_of_test(&s->finds[i], &text);
		if (s->finds[i].dir)
			summary_text_command(&s->finds[i], &text);
	}
	if (test->text)
		buf_addf(&text, "%s", test->text);
	if (test->command && !replaced) /* the hash is not that of the shrunk run which has taken its directory */
		buf_addf(&text, "reproduce: %s\n", test->command);
	if (test->command)
		buf_addf(&text, "determinism hash: %016" PRIx64, test->hash);
	buf_addf(out, "    <%s", element);
	add_attribute(out, "type", test->type);
	add_attribute(out, "message", test->message);
	buf_adds(out, text.data ? ">" : "/>\n");
	if (text.data) {
		markup_add(out, text.data, text.len);
		buf_addf(out, "</%s>\n", element);
	}
	buf_clear(&text);
}

static void add_case(const struct summary *s, const struct summary_test *test, struct buf *out)
{
	const bool is_empty = test->outcome == OUTCOME_PASSED && !test->untested;

	buf_adds(out, "  <testcase");
	add_attribute(out, "classname", test->group ?: s->program);
	add_attribute(out, "name", test->name);
	add_time(out, test->ms);
	buf_adds(out, is_empty ? "/>\n" : ">\n");
	if (test->outcome != OUTCOME_PASSED)
		add_result(s, test, out);
	if (test->untested)
		buf_addf(out, "    <system-out>not tested: %s</system-out>\n", test->untested);
	if (!is_empty)
		buf_adds(out, "  </testcase>\n");
}

/*
 * Builds the JUnit document. What was not tested goes into <system-out>, and not into skipped test cases, because
 * scripts compare the counts.
 */
struct buf summary_junit(const struct summary *s)
{
	struct buf xml = {0}, untested = {0};
	size_t counts[OUTCOMES] = {0};

	for (size_t i = 0; i < s->ntests; i++)
		counts[s->tests[i].outcome]++;
	buf_adds(&xml, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite");
	add_attribute(&xml, "name", s->program);
	buf_addf(&xml, " tests=\"%zu\" failures=\"%zu\" errors=\"%zu\" skipped=\"%zu\"", s->ntests,
		 counts[OUTCOME_FAILED], counts[OUTCOME_ERROR], counts[OUTCOME_UNDECIDED]);
	add_time(&xml, s->elapsed_ms);
	buf_adds(&xml, ">\n");
	for (size_t i = 0; i < s->ntests; i++)
		add_case(s, &s->tests[i], &xml);
	summary_text_untested(s, "", &untested);
	if (untested.len) {
		buf_adds(&xml, "  <system-out>");
		markup_add(&xml, untested.data, untested.len);
		buf_adds(&xml, "</system-out>\n");
	}
	buf_adds(&xml, "</testsuite>\n");
	buf_clear(&untested);
	return xml;
}

/*
 * Writes a Markdown code fence that is longer than any run of tildes in `text`, which could otherwise close it
 * (CommonMark, "Fenced code blocks").
 */
static void put_fence(FILE *f, const struct buf *text)
{
	size_t len = 8;

	for (size_t i = 0, run = 0; i < text->len; i++) {
		run = text->data[i] == '~' ? run + 1 : 0;
		len = MAX(len, run + 1);
	}
	while (len--)
		fputc('~', f);
}

static void put_heading(const struct summary *s, const struct tally *tally, FILE *out)
{
	struct buf heading = {0};

	buf_addf(&heading, "simrun: %s, ", s->program);
	if (s->kind == SUMMARY_SWEEP) {
		buf_addf(&heading, "%" PRIu64 " of %" PRIu64 " seed%s failed", tally_bad(tally), tally->done,
			 tally->done == 1 ? "" : "s");
	} else {
		summary_text_find_counts(s, &heading);
		if (s->counts.len)
			buf_addf(&heading, "; %s", s->counts.data);
	}
	fputs("### ", out);
	for (const char *c = heading.data; *c; c++)
		fprintf(out, strchr("\\`*_[]<>&~#$|!", *c) ? "\\%c" : "%c", *c == '\n' ? ' ' : *c);
	fputs("\n\n", out);
	buf_clear(&heading);
}

void summary_write_step(const struct summary *s, const struct tally *tally, const char *text)
{
	const char *path = getenv("GITHUB_STEP_SUMMARY");
	FILE *file = path && *path ? masked_fopen(path, "ae", MASK_TEXT) : NULL, *out;
	struct buf report = {0};

	if (!file)
		return;
	buf_addf(&report, "%.*s", STEP_TEXT_MAX, text);
	if (text[report.len])
		buf_adds(&report, "\n… the log has the rest\n");
	summary_text_untested(s, text, &report);
	out = printable_stream(file);
	put_heading(s, tally, out);
	put_fence(out, &report);
	fprintf(out, "text\n%s", report.data);
	put_fence(out, &report);
	fputs("\n\n", out);
	fclose(out);
	fclose(file);
	buf_clear(&report);
}
