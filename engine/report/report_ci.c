#include "engine/report/report_ci.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/printable.h"
#include "engine/report/markup.h"
#include "engine/report/report_cause.h"
#include "run/result.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

int junit_open(struct junit *j, const char *path, const char *program, struct err *e)
{
	*j = (struct junit){0};
	if (!path)
		return 0;
	j->file = fopen(path, "we");
	if (!j->file)
		return err_set(e, errno, "cannot write '%s'", path);
	j->name = xstrdup(program);
	return 0;
}

static void begin_case(struct junit *j, const char *name, int64_t ms)
{
	j->tests++;
	buf_adds(&j->cases, "  <testcase classname=\"");
	markup_adds(&j->cases, j->name);
	buf_adds(&j->cases, "\" name=\"");
	markup_adds(&j->cases, name);
	buf_addf(&j->cases, "\" time=\"%" PRId64 ".%03" PRId64 "\"", ms / 1000, ms % 1000);
}

/* What JUnit calls it: a failure is the program's, an error ours, and what says nothing is skipped. */
static const char *element_of(struct junit *j, enum outcome outcome)
{
	j->failures += outcome == OUTCOME_FAILED;
	j->skipped += outcome == OUTCOME_UNDECIDED;
	j->errors += outcome == OUTCOME_ERROR;
	return outcome == OUTCOME_FAILED ? "failure" : outcome == OUTCOME_UNDECIDED ? "skipped" : "error";
}

/* Of the errors, a timeout is most likely the program's fault, and an unknown syscall is nobody's. */
static enum outcome junit_outcome(const struct run_result *res)
{
	return res->cls == CLASS_TIMEOUT ? OUTCOME_FAILED : res->cls == CLASS_UNKNOWN ? OUTCOME_UNDECIDED : outcome_of(res);
}

void junit_seed(struct junit *j, const struct trial *o, const char *command)
{
	const struct run_result *res = &o->res;
	struct buf cause = {0};
	const char *element;
	char name[32];

	if (!j->file)
		return;
	snprintf(name, sizeof name, "%s %" PRIu64, o->run ? "run" : "seed", o->run ? o->run : o->cfg.seed);
	begin_case(j, o->name ? o->name : name, res->real_ms);
	if (outcome_of(res) == OUTCOME_PASSED) {
		buf_adds(&j->cases, "/>\n");
		return;
	}
	element = element_of(j, o->known ? OUTCOME_UNDECIDED : junit_outcome(res));
	buf_addf(&j->cases, ">\n    <%s type=\"%s\" message=\"", element, o->known ? "known" : verdict_class_name(res->cls));
	if (res->cls == CLASS_PASS)
		outcome_describe(res, &cause);
	else if (groups_says_more(res))
		find_text_heading_of_run(res, &cause);
	markup_adds(&j->cases, cause.len ? cause.data : res->message);
	buf_reset(&cause);
	buf_adds(&j->cases, "\">");
	if (o->run)
		ARRAY_APPEND(j->bodies, j->nbodies, (struct junit_body){o->run, xstrdup(command ? command : ""), j->cases.len, NULL});
	cause_add_faults(&cause, res);
	if (cause.len) {
		buf_adds(&j->cases, "faults: ");
		markup_adds(&j->cases, cause.data);
		buf_adds(&j->cases, "&#10;");
	}
	buf_clear(&cause);
	if (cause_history(res)) {
		buf_adds(&j->cases, "also: ");
		markup_adds(&j->cases, cause_history(res));
		buf_adds(&j->cases, "&#10;");
	}
	if (*res->node) {
		buf_adds(&j->cases, "node: ");
		markup_adds(&j->cases, res->node);
		buf_adds(&j->cases, "&#10;");
	}
	markup_add(&j->cases, res->details.data, res->details.len);
	markup_add(&j->cases, res->tail.data, res->tail.len);
	buf_adds(&j->cases, "reproduce: ");
	markup_adds(&j->cases, command);
	buf_addf(&j->cases, "&#10;determinism hash: %016" PRIx64 "</%s>\n  </testcase>\n", res->hash, element);
}

void junit_find(struct junit *j, const struct find_text *find)
{
	struct buf text = {0}, xml = {0};

	if (!j->file)
		return;
	find_text_heading(find, &text);
	buf_addc(&text, '\n');
	find_text_body(find, &text);
	buf_adds(&text, "\nthis run, which is not shrunk:\n");
	markup_add(&xml, text.data, text.len);
	strvec_add(&j->finds, xml.data);
	for (struct junit_body *body = j->bodies; body && body < j->bodies + j->nbodies; body++)
		if (!body->find && (body->run == find->run || (find->command && !strcmp(body->command, find->command))))
			body->find = j->finds.v[j->finds.n - 1];
	buf_clear(&text);
	buf_clear(&xml);
}

/* Writes the test cases with the finds in them, and releases those. */
static void write_cases(struct junit *j)
{
	size_t written = 0;

	for (size_t i = 0; i < j->nbodies; i++) {
		fwrite(j->cases.data + written, 1, j->bodies[i].at - written, j->file);
		written = j->bodies[i].at;
		fputs(j->bodies[i].find ? j->bodies[i].find : "", j->file);
		free(j->bodies[i].command);
	}
	if (j->cases.len)
		fwrite(j->cases.data + written, 1, j->cases.len - written, j->file);
	free(j->bodies);
	strvec_clear(&j->finds);
}

static void add_missing(struct junit *j, const struct coverage *c)
{
	for (size_t i = 0; j->file && i < c->n; i++) {
		const struct property *p = &c->v[i].p;
		const char *what = coverage_missing_how(&c->v[i]);
		char *name;
		if (!what)
			continue;
		name = xasprintf("%s: %s", property_kind_name(p->kind), p->message);
		begin_case(j, name, 0);
		j->failures++;
		buf_addf(&j->cases, ">\n    <failure type=\"property\" message=\"%s in %" PRIu64 " seeds\">", what, c->seeds);
		markup_adds(&j->cases, p->location ? p->location : "");
		buf_adds(&j->cases, "</failure>\n  </testcase>\n");
		free(name);
	}
}

void junit_test(struct junit *j, const struct junit_test *test)
{
	const char *element;

	if (!j->file)
		return;
	begin_case(j, test->name, test->ms);
	if (test->outcome == OUTCOME_PASSED) {
		buf_adds(&j->cases, "/>\n");
		return;
	}
	element = element_of(j, test->outcome);
	buf_addf(&j->cases, ">\n    <%s type=\"%s\" message=\"", element, test->type);
	markup_adds(&j->cases, test->message);
	buf_adds(&j->cases, test->text ? "\">" : "\"/>");
	if (test->text) {
		markup_adds(&j->cases, test->text);
		buf_addf(&j->cases, "</%s>", element);
	}
	buf_adds(&j->cases, "\n  </testcase>\n");
}

void junit_case(struct junit *j, const char *name, enum outcome outcome, const char *type, const char *message)
{
	junit_test(j, &(struct junit_test){.name = name, .outcome = outcome, .type = type, .message = message});
}

void junit_verdict(struct junit *j, const struct tally *tally, const struct coverage *c)
{
	struct buf why = {0};

	if (tally_misses_properties(tally))
		add_missing(j, c);
	/* The test cases of undecided runs are skipped, so a file with nothing else needs no further one. */
	if (tally_doubts(tally, &why) && tally->count[OUTCOME_PASSED])
		junit_case(j, "verdict", OUTCOME_ERROR, "unknown", why.data);
	buf_clear(&why);
}

bool junit_close(struct junit *j, int64_t elapsed_ms)
{
	struct buf head = {0};
	bool ok;

	if (!j->file)
		return true;
	buf_adds(&head, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"");
	markup_adds(&head, j->name);
	buf_addf(&head, "\" tests=\"%" PRIu64 "\" failures=\"%" PRIu64 "\" errors=\"%" PRIu64 "\" skipped=\"%" PRIu64 "\"", j->tests,
		 j->failures, j->errors, j->skipped);
	buf_addf(&head, " time=\"%" PRId64 ".%03" PRId64 "\">\n", elapsed_ms / 1000, elapsed_ms % 1000);
	fwrite(head.data, 1, head.len, j->file);
	write_cases(j);
	fputs("</testsuite>\n", j->file);
	ok = !ferror(j->file);
	ok = !fclose(j->file) && ok;
	buf_clear(&head);
	buf_clear(&j->cases);
	free(j->name);
	*j = (struct junit){0};
	return ok;
}

/* Longer than any run of tildes in the text, which could otherwise close it (CommonMark, "Fenced code blocks"). */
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

void step_summary(const char *heading, const struct buf *report)
{
	const char *path = getenv("GITHUB_STEP_SUMMARY");
	FILE *f = path && *path ? fopen(path, "ae") : NULL, *text;

	if (!f)
		return;
	text = printable_stream(f);
	fputs("### ", text);
	for (; *heading; heading++)
		fprintf(text, strchr("\\`*_[]<>&~#$|!", *heading) ? "\\%c" : "%c", *heading == '\n' ? ' ' : *heading);
	fputs("\n\n", text);
	put_fence(text, report);
	fputs("text\n", text);
	if (report->len)
		fwrite(report->data, 1, report->len, text);
	put_fence(text, report);
	fputs("\n\n", text);
	fclose(text);
	fclose(f);
}
