#include "search/flaky/results/test_results.h"

#include "base/array.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/whole_file.h"
#include "run/exit_codes.h"
#include "run/file_archive.h"
#include "run/files_request.h"
#include "run/observed.h"
#include "run/result.h"
#include "run/result/junit_report.h"
#include "run/spool.h"
#include "search/flaky/results/progress.h"
#include "search/flaky/runners/runner.h"
#include "symptom/formats.h"
#include "symptom/readers.h"
#include "symptom/retries.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

struct entry {
	struct test_outcome o;
	struct entry *parent; /* the listed test that contains this subtest */
	bool implied;         /* only its subtests are reported */
	bool paused, has_passed, subtest_failed, retried;
};

struct reader {
	const struct test_unit *unit;
	struct buf text; /* the output of all nodes, since a test that listens may become a node */
	int64_t *line_ns, now_ns;
	size_t nlines;
	struct printed printed;
	struct entry **v, **running;
	size_t n, nrunning;
	struct map by_id;
	bool has_retries;         /* the command itself passed, and the run failed only because of retried tests */
	struct symptom described; /* the last failure in a known format since a test started or passed */
};

/* ---- states ---- */

static struct entry *find(const struct reader *r, const char *id)
{
	return map_get(&r->by_id, mix_text(0, id));
}

static struct entry *entry_of(struct reader *r, const char *id)
{
	struct entry *t = find(r, id);

	if (t)
		return t;
	t = xnew(struct entry);
	t->o = (struct test_outcome){
		.id = xstrdup(id), .state = STATE_WAITING, .started_ns = r->now_ns, .ended_ns = r->now_ns};
	t->implied = true;
	map_put(&r->by_id, mix_text(0, id), t);
	ARRAY_APPEND(r->v, r->n, t);
	return t;
}

static bool contains(const struct entry *outer, const struct entry *t)
{
	return t->parent == outer ||
	       (t->parent && starts_with(t->o.id, outer->o.id) && t->o.id[strlen(outer->o.id)] == '/');
}

static void set_state(struct reader *r, struct entry *t, enum test_state state)
{
	for (size_t i = r->nrunning; i-- > 0;)
		if (r->running[i] == t)
			r->running[i] = r->running[--r->nrunning];
	if (state == STATE_RUNNING)
		ARRAY_APPEND(r->running, r->nrunning, t);
	t->has_passed |= state == STATE_PASSED;
	if (t->o.state != STATE_FAILED)
		t->o.state = state == STATE_SKIPPED && t->has_passed ? STATE_PASSED : state;
	t->o.ended_ns = r->now_ns;
}

static void start(struct reader *r, struct entry *t, const struct progress *p)
{
	for (size_t i = r->nrunning; i-- > 0;) {
		struct entry *other = r->running[i];

		if (other == t || contains(other, t) ||
		    (p->follows_siblings && t->parent && other->parent == t->parent))
			set_state(r, other, STATE_WAITING);
		else
			other->o.overlapped = t->o.overlapped = true;
	}
	set_state(r, t, STATE_RUNNING);
}

/* Marks a test as failed. Stores `symptom`, which may be NULL, unless the test already has one with a message. */
static void fail(struct reader *r, struct entry *t, const struct symptom *symptom)
{
	set_state(r, t, STATE_FAILED);
	if (!t->o.symptom)
		t->o.symptom = xnew(struct symptom);
	if (*t->o.symptom->message)
		return;
	*t->o.symptom = symptom ? *symptom : (struct symptom){.source = SYMPTOM_TEST};
	if (!symptom)
		SYMPTOM_SET(t->o.symptom->test, t->o.id);
}

static void apply(struct reader *r, const struct progress *p)
{
	struct entry *parent = p->parent ? entry_of(r, p->parent) : NULL;
	struct entry *t = p->id ? entry_of(r, p->id) : r->nrunning ? r->running[r->nrunning - 1] : NULL;

	if (!t || t == parent || (p->resumes && !t->paused))
		return;
	t->parent = parent;
	t->implied = false;
	t->paused = p->state == STATE_WAITING;
	if (p->state == STATE_RUNNING)
		start(r, t, p);
	else if (p->state == STATE_FAILED)
		fail(r, t, p->symptom ? p->symptom : *r->described.test ? &r->described : NULL);
	else
		set_state(r, t, p->state);
	if (p->state != STATE_FAILED)
		*r->described.test = 0;
	if (parent && parent->implied)
		set_state(r, parent,
			  p->state == STATE_RUNNING  ? STATE_WAITING
			  : p->state == STATE_FAILED ? STATE_PASSED
						     : p->state);
}

/*
 * Propagates failures and overlaps from subtests to their parents. If no test was running when the run ended, one that
 * was waiting for its subtests counts as running.
 */
static void settle_parents(struct reader *r)
{
	for (size_t i = 0; i < r->n; i++) {
		const struct entry *t = r->v[i];

		if (t->parent)
			t->parent->o.overlapped |= t->o.overlapped;
		for (size_t k = 0; t->parent && t->o.state == STATE_FAILED && k < i; k++)
			r->v[k]->subtest_failed |= contains(r->v[k], t);
	}
	for (size_t i = 0; i < r->n; i++) {
		struct entry *t = r->v[i];

		if (t->o.state == STATE_WAITING && !r->nrunning && !t->parent && !t->paused)
			t->o.state = STATE_RUNNING;
		if (t->subtest_failed && (t->o.symptom ? !*t->o.symptom->message : t->o.state == STATE_PASSED))
			t->o.state = STATE_SUBTEST_FAILED;
	}
}

/*
 * Turns all failures into passes, for a program that has passed. A failure in its output then comes from a child
 * process that a test has started and expects to fail.
 */
static void dismiss_failures(struct reader *r)
{
	for (size_t i = 0; i < r->n; i++)
		if (r->v[i]->o.state == STATE_FAILED)
			r->v[i]->o.state = STATE_PASSED;
}

/* ---- sources ---- */

static int take_line(void *ctx, const struct spool_line *line)
{
	struct reader *r = ctx;

	if (line->is_log)
		return 0;
	for (size_t i = 0; i < line->len; i++)
		if (line->text[i] && line->text[i] != '\n')
			buf_addc(&r->text, line->text[i]);
	buf_adds(&r->text, "\n");
	ARRAY_APPEND(r->line_ns, r->nlines, line->time_ns);
	return 0;
}

/* Fails the test that a late error of Node.js names. Node.js names a subtest without the tests that contain it. */
static void fail_late(struct reader *r, const struct symptom *s)
{
	struct entry *t = find(r, s->test);

	for (size_t i = 0; !t && i < r->n; i++)
		if (r->v[i]->parent && test_name_ends_with(r->v[i]->o.id, s->test))
			t = r->v[i];
	if (t)
		fail(r, t, s);
}

static void read_output(struct reader *r, bool has_passed)
{
	const bool any = progress_is_unknown(r->unit),
		   has_events = !any && r->unit->runner->progress == PROGRESS_EVENTS;
	char *rest = r->text.data;

	ENSURE(r->printed.n == r->nlines);
	for (size_t at = 0; at < r->nlines; at++) {
		struct symptom s;
		const bool describes = formats_failing_test_at(&r->printed, at, &s);
		const bool is_late = describes && !strcmp(s.format, FORMAT_LATE_ERROR);
		struct entry *named = describes ? find(r, s.test) : NULL;
		struct progress p;

		r->now_ns = r->line_ns[at];
		if (describes)
			r->described = s;
		else if (!has_events)
			*r->described.test = 0;
		if (progress_read(r->unit, strsep(&rest, "\n"), printed_at(&r->printed, at), &p))
			apply(r, &p);
		else if (is_late && !has_passed && !any)
			fail_late(r, &s);
		else if (describes && !is_late && (any || (named && named->o.symptom && !*named->o.symptom->message)))
			fail(r, entry_of(r, s.test), &s);
		progress_clear(&p);
	}
}

static void add_reported(struct reader *r, const struct reported_test *test)
{
	static const enum test_state states[] = {
		[REPORTED_PASSED] = STATE_PASSED, [REPORTED_FAILED] = STATE_FAILED, [REPORTED_SKIPPED] = STATE_SKIPPED};
	char *id = reported_test_id(test);
	struct symptom s = {.source = SYMPTOM_TEST};

	SYMPTOM_SET(s.test, id);
	SYMPTOM_SET(s.message, test->message);
	apply(r, &(struct progress){.id = id, .state = states[test->state], .symptom = &s});
	free(id);
}

/* Adds the tests of the JUnit reports that the run has written. XML files of other kinds add nothing. */
static void read_reports(struct reader *r, int archive)
{
	struct file_reader files = {.archive = archive};
	struct reported_tests tests = {0};

	for (struct file_entry f; file_reader_next(&files, &f);) {
		const int fd = f.purpose == FOR_TEST_REPORT ? memfd_create("report", MFD_CLOEXEC) : -1;
		struct buf xml = {0};

		if (fd < 0)
			continue;
		if (!file_reader_copy(&files, &f, fd) && !lseek(fd, 0, SEEK_SET))
			whole_file_read_fd(fd, &xml, SIZE_MAX);
		junit_report_parse(&tests, xml.data, xml.len, &(struct err){0});
		buf_clear(&xml);
		close(fd);
	}
	reported_tests_find_retries(&tests);
	for (size_t i = 0; i < tests.n; i++)
		add_reported(r, &tests.v[i]);
	reported_tests_clear(&tests);
	file_reader_clear(&files);
}

static void read_retries(struct reader *r, const struct run_result *res)
{
	json_t *symptoms = symptoms_parse(&res->symptoms);

	for (size_t i = 0; i < json_array_size(symptoms); i++) {
		const json_t *j = json_array_get(symptoms, i);
		struct symptom s = {.source = SYMPTOM_TEST, .message = RETRY_MESSAGE};

		if (!word_in(json_text_at(j, "format"), RETRY_FORMAT))
			continue;
		SYMPTOM_SET(s.test, json_text_at(j, "test"));
		apply(r, &(struct progress){.id = s.test, .state = STATE_FAILED, .symptom = &s});
		r->has_retries = entry_of(r, s.test)->retried = true;
	}
	json_decref(symptoms);
}

/* ---- results ---- */

static void add_outcome(struct test_results *out, struct test_outcome o, const struct listed_test *listed,
			bool is_subtest)
{
	o.id = xstrdup(o.id);
	o.symptom = o.state == STATE_FAILED ? xmemdup(o.symptom, sizeof *o.symptom) : NULL;
	o.listed = listed;
	o.is_subtest = listed && is_subtest;
	ARRAY_APPEND(out->v, out->n, o);
}

/* Appends the outcomes, each linked to its listed test. Listed tests with the same id share one result. */
static void add_listed(struct test_results *out, const struct reader *r)
{
	struct map listed = {0};

	for (size_t i = r->unit->n; i-- > 0;)
		map_put(&listed, mix_text(0, r->unit->tests[i]->id), r->unit->tests[i]);
	for (size_t i = 0; i < r->n; i++) {
		const struct entry *t = r->v[i];

		add_outcome(out, t->o, map_get(&listed, mix_text(0, (t->parent ? t->parent : t)->o.id)), t->parent);
	}
	for (size_t i = 0; i < r->unit->n; i++) {
		const struct listed_test *test = r->unit->tests[i];
		const struct entry *t = find(r, test->id);

		if (t && map_get(&listed, mix_text(0, test->id)) != test)
			add_outcome(out, t->o, test, false);
	}
	map_clear(&listed);
}

static struct symptom symptom_of_run(const struct run_result *res)
{
	json_t *symptoms = symptoms_parse(&res->symptoms);
	const char *text = json_text_at(json_array_get(symptoms, 0), "text");
	struct symptom s = {.source = SYMPTOM_VERDICT};

	SYMPTOM_SET(s.message, *text ? text : res->message);
	json_decref(symptoms);
	return s;
}

/*
 * Appends the outcome of a command that is listed as a single test (UNIT_OPAQUE), and those of the tests that it
 * printed, as subtests. The command's exit status decides: if it has passed, printed failures are dropped, because it
 * may have expected them.
 */
static void add_opaque(struct test_results *out, const struct reader *r, const struct run_result *res)
{
	const struct listed_test *test = r->unit->tests[0];
	const size_t subtests = progress_is_unknown(r->unit) ? r->n : 0;
	const int status = verdict_status(res->cls);
	struct symptom symptom = symptom_of_run(res);
	struct test_outcome whole = {.id = test->id, .symptom = &symptom, .ended_ns = res->virtual_ns};

	if (status == STATUS_PASS && !subtests && formats_no_test_ran(&r->printed))
		return;
	if (status == STATUS_PASS)
		whole.state = formats_all_skipped(&r->printed) ? STATE_SKIPPED : STATE_PASSED;
	else
		whole.state = status == STATUS_FAIL ? STATE_FAILED : STATE_RUNNING;
	for (size_t i = 0; i < subtests; i++)
		if (whole.state == STATE_FAILED && r->v[i]->o.state == STATE_FAILED)
			whole.state = STATE_SUBTEST_FAILED;
	if (!subtests && find(r, test->id)) /* CTest has run it, perhaps among others */
		whole.state = find(r, test->id)->o.state;
	add_outcome(out, whole, test, false);
	for (size_t i = 0; i < subtests; i++)
		if ((status != STATUS_PASS && !r->has_retries) || r->v[i]->retried ||
		    r->v[i]->o.state == STATE_PASSED || r->v[i]->o.state == STATE_SKIPPED)
			add_outcome(out, r->v[i]->o, test, true);
}

void test_results_read(struct test_results *out, const struct test_unit *unit, const struct run_config *cfg,
		       const struct run_result *res)
{
	/* With several threads, libtest reports only the ends of tests. */
	const bool all_overlap =
		unit->runner->progress == PROGRESS_LIBTEST && !word_position(cfg->argv, "--test-threads=1");
	struct reader r = {.unit = unit};

	*out = (struct test_results){0};
	if (cfg->output_fd >= 0)
		spool_each(cfg->output_fd, UINT64_MAX, take_line, &r);
	printed_split(&r.printed, r.text.data, r.text.len);
	if (progress_is_unknown(unit) && cfg->files)
		read_reports(&r, cfg->files->archive);
	if (!r.n)
		read_output(&r, res->cls == CLASS_PASS);
	if (progress_is_unknown(unit))
		read_retries(&r, res);
	if (res->cls == CLASS_PASS && unit->runner->progress != PROGRESS_EVENTS && !progress_is_unknown(unit))
		dismiss_failures(&r);
	settle_parents(&r);
	for (size_t i = 0; all_overlap && r.n > 1 && i < r.n; i++)
		r.v[i]->o.overlapped = true;
	if (unit->flags & UNIT_OPAQUE)
		add_opaque(out, &r, res);
	else
		add_listed(out, &r);
	for (size_t i = 0; i < r.n; i++) {
		free(r.v[i]->o.id);
		free(r.v[i]->o.symptom);
		free(r.v[i]);
	}
	free(r.v);
	free(r.running);
	free(r.line_ns);
	map_clear(&r.by_id);
	printed_clear(&r.printed);
	buf_clear(&r.text);
}

const struct test_outcome *test_results_find(const struct test_results *r, const struct listed_test *test)
{
	for (size_t i = 0; i < r->n; i++)
		if (r->v[i].listed == test && !r->v[i].is_subtest)
			return &r->v[i];
	return NULL;
}

enum test_state test_state_alone(const struct listed_test *test, const struct run_config *cfg,
				 const struct run_result *res)
{
	enum test_state state = STATE_WAITING;
	struct test_results results;
	struct test_unit unit;

	if (!test->unit || test->unit->flags & UNIT_OPAQUE || test->parent || cfg->output_fd < 0 || res->stopped)
		return STATE_PASSED;
	unit = *test->unit;
	if (unit.runner == &node_runner && strlen(test->id) < PRINTED_LINE_MAX / 2 &&
	    !text_matches(test->id, "[#\\[:cntrl:]]|^ | $", NULL))
		unit.flags |= UNIT_OPAQUE; /* node prints only TAP, which would alter the names excluded above */
	else if (unit.runner->progress != PROGRESS_GO && unit.runner->progress != PROGRESS_LIBTEST)
		return STATE_PASSED;
	test_results_read(&results, &unit, cfg, res);
	for (size_t i = 0; i < results.n; i++)
		if (!strcmp(results.v[i].id, test->id) && results.v[i].is_subtest == progress_is_unknown(&unit))
			state = results.v[i].state;
	test_results_clear(&results);
	return state;
}

/*
 * Compares Go tests by their end, because Go starts a parallel test early and runs it after the others. Other runners'
 * tests are compared by their start, because those runners report a failure again at their end.
 */
bool test_ran_before(const struct test_outcome *a, const struct test_outcome *b)
{
	if (a->listed->unit->runner->progress == PROGRESS_GO && a->ended_ns != b->ended_ns)
		return a->ended_ns < b->ended_ns;
	return a < b;
}

void test_results_clear(struct test_results *r)
{
	for (size_t i = 0; i < r->n; i++) {
		free(r->v[i].id);
		free(r->v[i].symptom);
	}
	free(r->v);
	*r = (struct test_results){0};
}

bool test_name_ends_with(const char *text, const char *name)
{
	const size_t length = strlen(text), n = strlen(name);

	return n < length && !strcmp(text + length - n, name) && strchr(" .:/#", text[length - n - 1]);
}
