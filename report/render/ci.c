/* The forms of a document for CI systems: JUnit XML, and the job summary of GitHub Actions. */
#include "report/render/render.h"

#include "base/mem.h"
#include "base/printable.h"
#include "report/render/markup.h"

#include <inttypes.h>
#include <string.h>

/* GitHub drops a step's summary of more than 1 MiB, and a step may have several commands. */
enum { STEP_TEXT_MAX = 256 << 10 };

/* Appends a line "not tested: ..." for each untested thing that the text `said` does not already mention. */
static void add_untested(const struct document *d, const char *said, struct buf *out)
{
	for (size_t i = 0; i < d->gaps.n + d->untested.n; i++) {
		const char *phrase = i < d->gaps.n ? d->gaps.v[i] : d->untested.v[i - d->gaps.n];

		if (strstr(said, phrase))
			continue;
		buf_adds(out, "not tested: ");
		printable_add(out, phrase, strlen(phrase));
		buf_addc(out, '\n');
	}
}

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
static bool add_finds_of_run(const struct document *d, const struct document_test *test, struct buf *text)
{
	bool replaced = false;

	for (size_t i = 0; d->kind == DOCUMENT_HUNT && test->run && i < d->nfinds; i++) {
		const struct document_find *find = &d->finds[i];
		const bool same_command = find->command && test->command && !strcmp(find->command, test->command);

		if (find->status != FIND_NEW || (find->run != test->run && !same_command))
			continue;
		render_plain_find(d, find, text);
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
static void add_result(const struct document *d, const struct document_test *test, struct buf *out)
{
	const char *element = test->status == CASE_FAILED  ? "failure"
			      : test->status == CASE_ERROR ? "error"
							   : "skipped";
	struct buf text = {0};
	const bool replaced = add_finds_of_run(d, test, &text);

	for (size_t i = test->first_find; i < test->first_find + test->nfinds; i++)
		render_plain_find(d, &d->finds[i], &text);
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

static void add_case(const struct document *d, const struct document_test *test, struct buf *out)
{
	const bool is_empty = test->status == CASE_PASSED && !test->untested;

	buf_adds(out, "  <testcase");
	add_attribute(out, "classname", test->group ?: d->program);
	add_attribute(out, "name", test->name);
	add_time(out, test->ms);
	buf_adds(out, is_empty ? "/>\n" : ">\n");
	if (test->status != CASE_PASSED)
		add_result(d, test, out);
	if (test->untested)
		buf_addf(out, "    <system-out>not tested: %s</system-out>\n", test->untested);
	if (!is_empty)
		buf_adds(out, "  </testcase>\n");
}

/*
 * What was not tested goes into <system-out>, and not into skipped test cases, because
 * scripts compare the counts.
 */
void render_junit(const struct document *d, struct buf *out)
{
	struct buf untested = {0};
	size_t counts[CASE_STATUSES] = {0};

	for (size_t i = 0; i < d->ntests; i++)
		counts[d->tests[i].status]++;
	buf_adds(out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite");
	add_attribute(out, "name", d->program);
	buf_addf(out, " tests=\"%zu\" failures=\"%zu\" errors=\"%zu\" skipped=\"%zu\"", d->ntests, counts[CASE_FAILED],
		 counts[CASE_ERROR], counts[CASE_SKIPPED]);
	add_time(out, d->elapsed_ms);
	buf_adds(out, ">\n");
	for (size_t i = 0; i < d->ntests; i++)
		add_case(d, &d->tests[i], out);
	add_untested(d, "", &untested);
	if (untested.len) {
		buf_adds(out, "  <system-out>");
		markup_add(out, untested.data, untested.len);
		buf_adds(out, "</system-out>\n");
	}
	buf_adds(out, "</testsuite>\n");
	buf_clear(&untested);
}

/*
 * Appends a Markdown code fence that is longer than any run of tildes in `text`, which could otherwise close it
 * (CommonMark, "Fenced code blocks").
 */
static void add_fence(const struct buf *text, struct buf *out)
{
	size_t len = 8;

	for (size_t i = 0, run = 0; i < text->len; i++) {
		run = text->data[i] == '~' ? run + 1 : 0;
		len = MAX(len, run + 1);
	}
	while (len--)
		buf_addc(out, '~');
}

static void add_heading(const struct document *d, struct buf *out)
{
	struct buf heading = {0};

	buf_addf(&heading, "simrun: %s, ", d->program);
	console_plain(&d->part[PART_VERDICT], &heading);
	buf_adds(out, "### ");
	for (const char *c = heading.data; c[1]; c++) /* without the final newline */
		buf_addf(out, strchr("\\`*_[]<>&~#$|!", *c) ? "\\%c" : "%c", *c == '\n' ? ' ' : *c);
	buf_adds(out, "\n\n");
	buf_clear(&heading);
}

void render_job_summary(const struct document *d, struct buf *out)
{
	struct console_text lines = {0};
	struct buf whole = {0}, text = {0};

	console_append(&lines, &d->part[PART_RUNS]);
	console_append(&lines, &d->part[PART_SAID]);
	render_text(d, false, &lines);
	console_append(&lines, &d->part[PART_VERDICT]);
	console_plain(&lines, &whole);
	buf_addf(&text, "%.*s%s", STEP_TEXT_MAX, whole.data,
		 whole.len > STEP_TEXT_MAX ? "\n… the log has the rest\n" : "");
	add_untested(d, whole.data, &text);
	add_heading(d, out);
	add_fence(&text, out);
	buf_addf(out, "text\n%s", text.data);
	add_fence(&text, out);
	buf_adds(out, "\n\n");
	console_clear(&lines);
	buf_clear(&whole);
	buf_clear(&text);
}
