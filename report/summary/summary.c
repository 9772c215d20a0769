#include "report/summary/summary.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "report/report_cause.h"
#include "run/result.h"
#include "symptom/symptom.h"
#include "trial/worker.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SAMPLES_OF_A_FIND = 3, OTHER_SAMPLES = 10, CELLS_MAX = 20000 };

static char *copy(const char *text)
{
	return text && *text ? xstrdup(text) : NULL;
}

struct summary_find *summary_add_find(struct summary *s, enum find_status status, const struct find_record *record)
{
	struct summary_find find = {.status = status,
				    .is_unclear = !status_is_failure(verdict_status(record->failure.cls)),
				    .location = copy(json_text_at(record->failure.symptom, "location")),
				    .dir = copy(record->dir),
				    .command = copy(record->command.data)};

	buf_addf(&find.heading, "%s", status == FIND_MATCH ? "output matched" : "");
	if (status != FIND_MATCH)
		find_record_heading(record, &find.heading);
	ARRAY_APPEND(s->finds, s->nfinds, find);
	return &s->finds[s->nfinds - 1];
}

struct summary_test *summary_add_test(struct summary *s, const char *name, enum outcome outcome, const char *type,
				      const char *message)
{
	const struct summary_test test = {
		.name = xstrdup(name), .outcome = outcome, .type = type, .message = copy(message)};

	ARRAY_APPEND(s->tests, s->ntests, test);
	return &s->tests[s->ntests - 1];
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
static enum outcome outcome_as_test(const struct trial *t)
{
	if (t->known || t->res.cls == CLASS_UNKNOWN)
		return OUTCOME_UNDECIDED;
	if (outcome_unclear(&t->res))
		return OUTCOME_ERROR;
	return t->res.cls == CLASS_TIMEOUT ? OUTCOME_FAILED : outcome_of(&t->res);
}

struct summary_test *summary_add_run_as_test(struct summary *s, const struct trial *t, const char *command)
{
	const struct run_result *res = &t->res;
	struct summary_test *test;
	struct buf message = {0};
	char name[32];

	snprintf(name, sizeof name, "%s %" PRIu64, t->run ? "run" : "seed", number_of(t));
	test = summary_add_test(s, t->name ? t->name : name, OUTCOME_PASSED, NULL, NULL);
	test->ms = res->real_ms;
	if (outcome_of(res) == OUTCOME_PASSED)
		return test;
	if (res->cls == CLASS_PASS)
		outcome_describe(res, &message);
	else if (groups_says_more(res))
		find_heading_of_run(res, &message);
	buf_adds(&message, message.len ? "" : res->message);
	test->outcome = outcome_as_test(t);
	test->type = res->out_of_retries ? "gave up" : t->known ? "known" : verdict_class_name(res->cls);
	test->message = message.data;
	test->text = text_of_run(res);
	test->run = t->run;
	test->command = xstrdup(command);
	test->hash = res->hash;
	return test;
}

static void add_sample(struct summary_runs *runs, const struct trial *t, const char *command)
{
	const struct run_result *res = &t->res;
	struct buf verdict = {0}, details = {0};
	struct summary_run run = {.number = number_of(t),
				  .faults = faults_of(res),
				  .also = copy(cause_history(res)),
				  .command = copy(command),
				  .dir = copy(t->dir)};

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
static bool sample(struct summary *s, const struct groups *groups, const struct trial *t, const char *command)
{
	struct summary_runs *runs = &s->others;

	for (size_t i = 0; i < groups->n && runs == &s->others; i++) {
		if (!failure_shown_by(&groups->v[i].failure, &t->res))
			continue;
		if (s->kind == SUMMARY_SWEEP)
			runs = &s->finds[i].samples;
		else if (outcome_is_bad(&t->res))
			return false;
	}
	if (t->res.matched_output ? s->kind != SUMMARY_SWEEP
				  : runs->n >= (runs == &s->others ? OTHER_SAMPLES : SAMPLES_OF_A_FIND))
		return false;
	add_sample(runs, t, command);
	return true;
}

void summary_add_run(struct summary *s, const struct groups *groups, const struct trial *t, const char *command)
{
	const struct run_result *res = &t->res;
	struct summary_cell cell = {.index = t->index, .number = number_of(t), .outcome = outcome_as_test(t)};

	s->numbers_runs |= t->run != 0;
	while (s->kind == SUMMARY_SWEEP && s->nfinds < groups->n) {
		const struct find_record record = {.failure = groups->v[s->nfinds].failure, .dir = t->dir};
		struct summary_find *find = summary_add_find(s, FIND_NEW, &record);

		find->label = verdict_class_name(record.failure.cls);
		find->command = copy(command);
		find->run = cell.number;
	}
	progress_add(&s->progress, sweep_now_ms() - s->start_ms, outcome_is_bad(res) && !t->known, t->behaviours);
	if (cell.outcome != OUTCOME_PASSED || res->matched_output)
		cell.is_sample = sample(s, groups, t, command);
	if (t->index >= CELLS_MAX)
		return;
	cell.verdict = xasprintf("%s%s%s", verdict_name(res->cls), *res->message ? ", " : "", res->message);
	ARRAY_APPEND(s->cells, s->ncells, cell);
	for (size_t i = s->ncells - 1; i && s->cells[i - 1].index > cell.index; i--) {
		s->cells[i] = s->cells[i - 1];
		s->cells[i - 1] = cell;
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

void summary_end_sweep(struct summary *s, const struct groups *groups)
{
	ENSURE(s->kind == SUMMARY_SWEEP && s->nfinds <= groups->n);
	for (size_t i = 0; i < s->nfinds; i++) {
		struct summary_find find = s->finds[i];
		size_t at = i;

		find.count = groups->v[i].count;
		if (find.count > SAMPLES_OF_A_FIND && !s->numbers_runs)
			add_seeds(&groups->v[i], &find.remark);
		for (; at && s->finds[at - 1].count < find.count; at--)
			s->finds[at] = s->finds[at - 1];
		s->finds[at] = find;
	}
}

void summary_add_sweep_limits(struct summary *s, const struct run_options *o, const struct fault_tally *faults,
			      const struct tally *tally)
{
	if (!faults->kind[fault_kind_find("power", 5) - fault_kinds].applied)
		strvec_add(&s->untested, "power loss");
	if (o->cfg.preempt == PREEMPT_OFF)
		strvec_add(&s->untested, "thread switches between syscalls");
	if (!tally->faulted)
		strvec_add(&s->untested, "any fault");
	else if (tally->faulted < tally->done)
		strvec_addf(&s->untested, "any fault in %" PRIu64 " of the seeds", tally->done - tally->faulted);
}

static void add_missing_properties(struct summary *s, const struct coverage *c)
{
	for (size_t i = 0; i < c->n; i++) {
		const struct property *p = &c->v[i].p;
		const char *how = coverage_missing_how(&c->v[i]);
		struct summary_test *test;
		char *name;

		if (!how)
			continue;
		name = xasprintf("%s: %s", property_kind_name(p->kind), p->message);
		test = summary_add_test(s, name, OUTCOME_ERROR, "property", NULL);
		test->message = xasprintf("%s in %" PRIu64 " seeds", how, c->seeds);
		test->text = xstrdup(p->location ? p->location : "");
		free(name);
	}
}

void summary_add_verdict(struct summary *s, const struct tally *tally, const struct coverage *c)
{
	struct buf why = {0}, gaps = {0};

	s->elapsed_ms = tally->elapsed_ms;
	if (tally_misses_properties(tally) && !(tally->accepted_gaps & GAP_BIT(GAP_UNREACHED_PROPERTY)))
		add_missing_properties(s, c);
	/*
	 * The test cases of undecided runs are skipped, so a file with nothing else needs no further one. An unclear
	 * failure, and the shard or the test behind a doubt, are errors already.
	 */
	command_judge(tally, &why);
	if (why.len && tally->count[OUTCOME_PASSED] && !tally->unclear && !*tally->doubt)
		summary_add_test(s, "verdict", OUTCOME_ERROR, "unknown", why.data);
	tally_gaps(tally, &gaps);
	buf_reset(&why);
	gaps_say(&why, &gaps);
	summary_add_gaps(s, NULL, &why);
	buf_clear(&why);
	buf_clear(&gaps);
}

void summary_add_gaps(struct summary *s, const char *subject, const struct buf *lines)
{
	for (size_t at = 0, n; at < lines->len; at += n + 1) {
		n = strcspn(lines->data + at, "\n");
		strvec_addf(&s->gaps, "%s%s%.*s", subject ?: "", subject ? ": " : "", (int)n, lines->data + at);
	}
}

const char *summary_unit(const struct summary *s)
{
	return s->kind == SUMMARY_SWEEP && !s->numbers_runs ? "seed" : "run";
}

size_t summary_count(const struct summary *s, enum find_status status)
{
	size_t n = 0;

	for (size_t i = 0; i < s->nfinds; i++)
		n += s->finds[i].status == status && (status != FIND_KNOWN || s->finds[i].count);
	return n;
}

bool summary_folds(const struct summary *s, const struct summary_find *find)
{
	const struct summary_find *first = s->finds;

	while (first < find && first->status != FIND_NEW)
		first++;
	return find->status == FIND_NEW && find->lacks_retry && first != find;
}

const char *summary_first_dir(const struct summary *s)
{
	for (enum find_status status = 0; status < FIND_STATUSES; status++)
		for (size_t i = 0; i < s->nfinds; i++)
			if (s->finds[i].status == status && s->finds[i].dir && !access(s->finds[i].dir, F_OK))
				return s->finds[i].dir;
	return NULL;
}

static void clear_runs(struct summary_runs *runs)
{
	for (size_t i = 0; i < runs->n; i++) {
		free(runs->v[i].verdict);
		free(runs->v[i].facts);
		free(runs->v[i].faults);
		free(runs->v[i].also);
		free(runs->v[i].details);
		free(runs->v[i].command);
		free(runs->v[i].dir);
	}
	free(runs->v);
}

void summary_rewind(struct summary *s, size_t ntests)
{
	for (size_t i = 0; i < s->nfinds; i++) {
		buf_clear(&s->finds[i].heading);
		find_lines_clear(&s->finds[i].body);
		find_lines_clear(&s->finds[i].remark);
		free(s->finds[i].location);
		free(s->finds[i].pin);
		free(s->finds[i].dir);
		free(s->finds[i].command);
		clear_runs(&s->finds[i].samples);
	}
	for (size_t i = ntests; i < s->ntests; i++) {
		free(s->tests[i].name);
		free(s->tests[i].group);
		free(s->tests[i].message);
		free(s->tests[i].text);
		free(s->tests[i].command);
		free(s->tests[i].reason);
	}
	s->nfinds = 0;
	s->ntests = ntests;
	strvec_clear(&s->tested);
	strvec_clear(&s->untested);
	buf_clear(&s->counts);
}

void summary_clear(struct summary *s)
{
	summary_rewind(s, 0);
	for (size_t i = 0; i < s->ncells; i++)
		free(s->cells[i].verdict);
	free(s->finds);
	free(s->tests);
	free(s->cells);
	clear_runs(&s->others);
	strvec_clear(&s->gaps);
	buf_clear(&s->alerts);
	unnoticed_clear(&s->excused);
	*s = (struct summary){0};
}
