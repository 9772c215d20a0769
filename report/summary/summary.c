#include "report/summary/summary.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "report/report_cause.h"
#include "run/result.h"
#include "symptom/symptom.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SAMPLES_OF_A_FIND = 3, OTHER_SAMPLES = 10, CELLS_MAX = 20000 };

static char *copy(const char *text)
{
	return text && *text ? xstrdup(text) : NULL;
}

static struct document_folder folder_at(const char *path)
{
	return (struct document_folder){copy(path), copy(path), .exists = path && !access(path, F_OK)};
}

static enum case_status case_status_of(enum outcome outcome)
{
	return outcome == OUTCOME_PASSED   ? CASE_PASSED
	       : outcome == OUTCOME_FAILED ? CASE_FAILED
	       : outcome == OUTCOME_ERROR  ? CASE_ERROR
					   : CASE_SKIPPED;
}

struct document_find *summary_add_find(struct document *d, enum find_status status, const struct find_record *record)
{
	struct document_find find = {.status = status,
				     .is_unclear = !status_is_failure(verdict_status(record->failure.cls)),
				     .location = copy(json_text_at(record->failure.symptom, "location")),
				     .folder = folder_at(record->dir),
				     .command = copy(record->command.data)};
	struct buf heading = {0};

	buf_addf(&heading, "%s", status == FIND_MATCH ? "output matched" : "");
	if (status != FIND_MATCH)
		find_record_heading(record, &heading);
	find.heading = heading.data;
	ARRAY_APPEND(d->finds, d->nfinds, find);
	return &d->finds[d->nfinds - 1];
}

struct document_test *summary_add_test(struct document *d, const char *name, enum outcome outcome, const char *type,
				       const char *message)
{
	const struct document_test test = {
		.name = xstrdup(name), .status = case_status_of(outcome), .type = type, .message = copy(message)};

	ARRAY_APPEND(d->tests, d->ntests, test);
	return &d->tests[d->ntests - 1];
}

/* ---- runs ---- */

static uint64_t number_of(const struct trial *t)
{
	return t->run ? t->run : t->cfg.seed;
}

static char *faults_of(const struct run_result *res)
{
	struct buf faults = {0};

	cause_add_faults(&faults, res);
	return faults.data;
}

static void add_details(const struct run_result *res, struct buf *out)
{
	const size_t from = out->len;

	buf_add(out, res->details.data, res->details.len);
	buf_add(out, res->tail.data, res->tail.len);
	for (size_t i = from; i < out->len; i++)
		if (!out->data[i])
			out->data[i] = '?';
}

static char *text_of_run(const struct run_result *res)
{
	char *faults = faults_of(res);
	struct buf text = {0};

	if (faults && *faults)
		buf_addf(&text, "faults: %s\n", faults);
	if (cause_history(res))
		buf_addf(&text, "also: %s\n", cause_history(res));
	if (*res->node)
		buf_addf(&text, "node: %s\n", res->node);
	add_details(res, &text);
	free(faults);
	buf_addc(&text, 0);
	return text.data;
}

/*
 * Returns the outcome of the run's test case. Among the errors, a timeout counts as failed, because the program is its
 * most likely cause. An unknown syscall, which says nothing about the program, and a known failure count as undecided.
 * An unclear failure is an error.
 */
static enum case_status outcome_as_test(const struct trial *t)
{
	if (t->known || t->res.cls == CLASS_UNKNOWN)
		return CASE_SKIPPED;
	if (outcome_unclear(&t->res))
		return CASE_ERROR;
	return t->res.cls == CLASS_TIMEOUT ? CASE_FAILED : case_status_of(outcome_of(&t->res));
}

struct document_test *summary_add_run_as_test(struct document *d, const struct trial *t, const char *command)
{
	const struct run_result *res = &t->res;
	struct document_test *test;
	struct buf message = {0};
	char name[32];

	snprintf(name, sizeof name, "%s %" PRIu64, t->run ? "run" : "seed", number_of(t));
	test = summary_add_test(d, t->name ? t->name : name, OUTCOME_PASSED, NULL, NULL);
	test->ms = res->real_ms;
	if (outcome_of(res) == OUTCOME_PASSED)
		return test;
	if (res->cls == CLASS_PASS)
		outcome_describe(res, &message);
	else if (groups_says_more(res))
		find_heading_of_run(res, &message);
	buf_adds(&message, message.len ? "" : res->message);
	test->status = outcome_as_test(t);
	test->type = res->out_of_retries ? "gave up" : t->known ? "known" : verdict_class_name(res->cls);
	test->message = message.data;
	test->text = text_of_run(res);
	test->run = t->run;
	test->command = xstrdup(command);
	test->hash = res->hash;
	return test;
}

static void add_sample(struct document_runs *runs, const struct trial *t, const char *command)
{
	const struct run_result *res = &t->res;
	struct buf verdict = {0}, details = {0};
	struct document_run run = {.number = number_of(t),
				   .faults = faults_of(res),
				   .also = copy(cause_history(res)),
				   .command = copy(command),
				   .folder = folder_at(t->dir)};

	if (outcome_of(res) == OUTCOME_PASSED)
		buf_adds(&verdict, "output matched");
	else
		outcome_describe(res, &verdict);
	add_details(res, &details);
	run.verdict = verdict.data;
	run.details = details.data;
	run.facts = xasprintf("%.6f s virtual, %" PRId64 " ms wall-clock, determinism hash %016" PRIx64 " over %" PRIu64
			      " host calls",
			      (double)res->virtual_ns / 1e9, res->real_ms, res->hash, res->calls);
	ARRAY_APPEND(runs->v, runs->n, run);
}

/*
 * Keeps the run as an example for the summary page, if there is room, and returns whether it did. A hunt's failures are
 * not kept, because its finds describe them.
 */
static bool sample(struct document *d, const struct groups *groups, const struct trial *t, const char *command)
{
	struct document_runs *runs = &d->others;

	for (size_t i = 0; i < groups->n && runs == &d->others; i++) {
		if (!failure_shown_by(&groups->v[i].failure, &t->res))
			continue;
		if (d->kind == DOCUMENT_SWEEP)
			runs = &d->finds[i].samples;
		else if (outcome_is_bad(&t->res))
			return false;
	}
	if (t->res.matched_output ? d->kind != DOCUMENT_SWEEP
				  : runs->n >= (runs == &d->others ? OTHER_SAMPLES : SAMPLES_OF_A_FIND))
		return false;
	add_sample(runs, t, command);
	return true;
}

void summary_add_run(struct document *d, const struct groups *groups, const struct trial *t, const char *command,
		     int64_t ms)
{
	const struct run_result *res = &t->res;
	struct document_cell cell = {.index = t->index, .number = number_of(t), .status = outcome_as_test(t)};

	d->numbers_runs |= t->run != 0;
	while (d->kind == DOCUMENT_SWEEP && d->nfinds < groups->n) {
		const struct find_record record = {.failure = groups->v[d->nfinds].failure, .dir = t->dir};
		struct document_find *find = summary_add_find(d, FIND_NEW, &record);

		find->label = verdict_class_name(record.failure.cls);
		find->command = copy(command);
		find->run = cell.number;
	}
	progress_add(&d->progress, ms, outcome_is_bad(res) && !t->known, t->behaviours);
	if (cell.status != CASE_PASSED || res->matched_output)
		cell.is_sample = sample(d, groups, t, command);
	if (t->index >= CELLS_MAX)
		return;
	cell.verdict = xasprintf("%s%s%s", verdict_name(res->cls), *res->message ? ", " : "", res->message);
	ARRAY_APPEND(d->cells, d->ncells, cell);
	for (size_t i = d->ncells - 1; i && d->cells[i - 1].index > cell.index; i--) {
		d->cells[i] = d->cells[i - 1];
		d->cells[i - 1] = cell;
	}
}

/* ---- the end of the command ---- */

static void add_seeds(const struct failure_group *group, struct find_lines *out)
{
	struct buf seeds = {0};

	for (uint64_t k = 0; k < MIN(group->count, (uint64_t)ARRAY_LEN(group->seed)); k++)
		buf_addf(&seeds, "%s %" PRIu64, k ? "," : "", group->seed[k]);
	if (group->count > ARRAY_LEN(group->seed))
		buf_addf(&seeds, " and %" PRIu64 " more", group->count - ARRAY_LEN(group->seed));
	find_say_as(out, ROLE_NOTE, "seen with seeds%s", seeds.data);
	buf_clear(&seeds);
}

void summary_end_sweep(struct document *d, const struct groups *groups)
{
	ENSURE(d->kind == DOCUMENT_SWEEP && d->nfinds <= groups->n);
	for (size_t i = 0; i < d->nfinds; i++) {
		struct document_find find = d->finds[i];
		size_t at = i;

		find.count = groups->v[i].count;
		if (find.count > SAMPLES_OF_A_FIND && !d->numbers_runs)
			add_seeds(&groups->v[i], &find.remark);
		for (; at && d->finds[at - 1].count < find.count; at--)
			d->finds[at] = d->finds[at - 1];
		d->finds[at] = find;
	}
}

static void add_missing_properties(struct document *d, const struct coverage *c)
{
	for (size_t i = 0; i < c->n; i++) {
		const struct property *p = &c->v[i].p;
		const char *how = coverage_missing_how(&c->v[i]);
		struct document_test *test;
		char *name;

		if (!how)
			continue;
		name = xasprintf("%s: %s", property_kind_name(p->kind), p->message);
		test = summary_add_test(d, name, OUTCOME_ERROR, "property", NULL);
		test->message = xasprintf("%s in %" PRIu64 " seeds", how, c->seeds);
		test->text = xstrdup(p->location ? p->location : "");
		free(name);
	}
}

void summary_add_verdict(struct document *d, const struct tally *tally, const struct coverage *c)
{
	struct buf why = {0}, gaps = {0};

	d->elapsed_ms = tally->elapsed_ms;
	if (tally_misses_properties(tally) && !(tally->accepted_gaps & GAP_BIT(GAP_UNREACHED_PROPERTY)))
		add_missing_properties(d, c);
	/*
	 * The test cases of undecided runs are skipped, so a file with nothing else needs no further one. An unclear
	 * failure, and the shard or the test behind a doubt, are errors already.
	 */
	command_judge(tally, &why);
	if (why.len && tally->count[OUTCOME_PASSED] && !tally->unclear && !*tally->doubt)
		summary_add_test(d, "verdict", OUTCOME_ERROR, "unknown", why.data);
	tally_gaps(tally, &gaps);
	buf_reset(&why);
	gaps_say(&why, &gaps);
	summary_add_gaps(d, NULL, &why);
	buf_clear(&why);
	buf_clear(&gaps);
}

void summary_add_gaps(struct document *d, const char *subject, const struct buf *lines)
{
	for (size_t at = 0, n; at < lines->len; at += n + 1) {
		n = strcspn(lines->data + at, "\n");
		strvec_addf(&d->gaps, "%s%s%.*s", subject ?: "", subject ? ": " : "", (int)n, lines->data + at);
	}
}
