#include "search/why/why.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/prefix.h"
#include "base/rng.h"
#include "base/tmpdir.h"
#include "engine/snapshots/pool.h"
#include "engine/threads/result.h"
#include "report/text/status_line.h"
#include "run/result.h"
#include "run/result/trace/lines.h"
#include "store/pin/recorded_failure.h"
#include "vclock/clock.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { TRACED_SYSCALLS_MAX = 500000, SEED_LIMIT = 1000000000 };

/* A from_ns that disables a context switch. The switch still patches its code, so the run's addresses stay the same. */
#define NEVER_NS (1000000 * NS_PER_S)

/* ---- the stored run ---- */

struct baseline {
	struct why *w;
	const struct rundir_record *rec;
	json_t *threads;
};

static void note_switch(struct baseline *b, const struct traced_line *line)
{
	const json_t *list = json_object_get(b->threads, "switches");

	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *first = json_string_value(json_object_get(json_array_get(list, i), "first"));
		const char *rest = first ? text_after(first, line->node) : NULL;

		if (rest && text_after(rest, ": "))
			first = text_after(rest, ": ");
		if (first && b->w->switch_ns[i] < 0 && !strcmp(first, line->text))
			b->w->switch_ns[i] = line->time_ns;
	}
}

static void note_line(void *ctx, const struct traced_line *line)
{
	struct baseline *b = ctx;
	struct times *times = line->kind == LINE_SYSCALL ? &b->w->curve.syscalls : &b->w->curve.events;

	if (line->kind != LINE_VERDICT)
		ARRAY_APPEND(times->ns, times->n, line->time_ns);
	if (line->kind != LINE_SYSCALL)
		note_switch(b, line);
}

static int compare_times(const void *a, const void *b)
{
	const int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return (x > y) - (x < y);
}

static void sort_times(struct times *times)
{
	if (times->n)
		qsort(times->ns, times->n, sizeof *times->ns, compare_times);
}

static int learn_baseline(struct why *w, struct baseline *b, struct trial *t)
{
	const struct run_result *res = &t->res;
	const size_t nswitches = json_array_size(w->o->run->cfg.switches);

	w->failure = failure_of(res, recorded_failure_symptom(w->recorded));
	w->hash = res->hash;
	w->real_ms = MAX(res->real_ms, 1);
	w->end_ns = res->virtual_ns;
	plan_take_outcomes(&w->plan, trial_applied(t));
	w->switch_ns = xnewn(int64_t, nswitches + 1);
	for (size_t i = 0; i < nswitches; i++)
		w->switch_ns[i] = -1;
	b->threads = threads_result(res);
	if (trace_each_line(w->trace_fd, true, note_line, b) < 0)
		return err_set(&w->en.e, errno, "cannot read the run's trace");
	sort_times(&w->curve.events);
	sort_times(&w->curve.syscalls);
	curve_add(&w->curve, (struct moment){.time_ns = w->end_ns + 1, .is_end = true});
	return 0;
}

static int check_baseline(struct why *w, const struct run_result *res, const struct rundir_record *rec)
{
	if (verdict_status(res->cls) != STATUS_FAIL && res->cls != CLASS_PASS)
		return err_set(&w->en.e, 0, "there is no failure to explain: %s: %s", verdict_class_name(res->cls),
			       res->message);
	if (verdict_by_host(res))
		return err_set(&w->en.e, 0, "the run ends at a limit of the host, which has no moment: %s",
			       res->message);
	if (!recorded_failure_matches(w->recorded, res) || res->hash != rec->hash)
		return err_set(&w->en.e, 0,
			       "the run is no longer the recorded one; simrun replay reports what has changed");
	return 0;
}

static enum source_answer next_baseline(void *ctx, uint64_t n, struct trial *t)
{
	const struct baseline *b = ctx;

	t->cfg.seed = b->w->seed;
	t->cfg.trace = b->rec->calls <= TRACED_SYSCALLS_MAX ? TRACE_CALLS : TRACE_EVENTS;
	t->cfg.trace_fd = b->w->trace_fd;
	plan_copy(&t->plan, &b->w->plan);
	trial_use_plan(t);
	return SOURCE_TRIAL;
}

static void baseline_done(void *ctx, struct trial *t)
{
	struct baseline *b = ctx;

	if (check_baseline(b->w, &t->res, b->rec) == 0)
		learn_baseline(b->w, b, t);
	json_decref(b->threads);
}

static bool run_baseline(struct why *w, const struct rundir_record *rec)
{
	w->trace_fd = unnamed_file(&w->en.e);
	return engine_run(&w->en, &(struct source){.ctx = &(struct baseline){.w = w, .rec = rec},
						   .count = 1,
						   .next = next_baseline,
						   .result = baseline_done,
						   .aside = true,
						   .keeps_snapshots = true});
}

/* ---- one moment ---- */

struct sampling {
	struct why *w;
	struct moment moment;
	struct plan faults; /* the stored faults that the samples keep */
	struct rng rng;
	bool varies_policy;
};

static bool sample_keeps_fault(const struct why *w, const struct plan_entry *entry, int64_t moment_ns)
{
	/* A fault that did not fire was suppressed or never due, so its planned time decides. */
	const int64_t at_ns = entry->outcome.fired ? entry->outcome.first_ns : entry->spec.at_ns;

	return at_ns < moment_ns || (w->o->keep_later && fault_spec_is_fault(&entry->spec));
}

static void faults_until(const struct why *w, int64_t moment_ns, struct plan *out)
{
	bool *keep = xnewn(bool, w->plan.n + 1);

	for (size_t i = 0; i < w->plan.n; i++)
		keep[i] = sample_keeps_fault(w, &w->plan.v[i], moment_ns);
	plan_copy(out, &w->plan);
	plan_keep(out, keep);
	free(keep);
}

static json_t *switches_until(const struct why *w, int64_t moment_ns)
{
	json_t *switches = json_deep_copy(w->o->run->cfg.switches);

	for (size_t i = 0; !w->o->keep_later && i < json_array_size(switches); i++)
		if (w->switch_ns[i] < 0 || w->switch_ns[i] >= moment_ns)
			json_object_set_new(json_array_get(switches, i), "from_ns", json_integer(NEVER_NS));
	return switches;
}

static enum source_answer next_sample(void *ctx, uint64_t n, struct trial *t)
{
	struct sampling *s = ctx;
	const int64_t moment_ns = s->moment.time_ns;

	t->cfg.seed = s->w->seed;
	if (s->varies_policy) {
		t->cfg.sched = sched_policy_in_turn((unsigned)n);
		t->cfg.sched_seed = n + 1;
	}
	plan_copy(&t->plan, &s->faults);
	plan_insert_reseed(&t->plan, t->plan.n, "why", 1 + rng_below(&s->rng, SEED_LIMIT), moment_ns);
	trial_use_plan(t);
	trial_set_switches(t, switches_until(s->w, moment_ns));
	if (!s->varies_policy)
		snapshot_points_add(&t->points, MAX(moment_ns, (int64_t)1));
	t->cfg.snapshot_points = &t->points;
	return SOURCE_TRIAL;
}

static void sample_done(void *ctx, struct trial *t)
{
	struct sampling *s = ctx;
	const struct run_result *res = &t->res;

	s->w->runs++;
	if (failure_shown_by(&s->w->failure, res))
		s->moment.same++;
	else if (outcome_of(res) == OUTCOME_FAILED && !verdict_by_host(res))
		s->moment.other++;
	else if (outcome_of(res) == OUTCOME_PASSED)
		s->moment.passed++;
	else
		s->moment.undecided++;
	if (res->cls == CLASS_HARNESS)
		err_set(&s->w->en.e, 0, "%s", res->message);
}

static void show_progress(void *ctx)
{
	struct why *w = ((struct sampling *)ctx)->w;

	status_line_show(status_line_left(w->en.tally.elapsed_ms, 0, w->curve.n, w->o->max_moments),
			 "%" PRIu64 " runs  moment %zu of at most %" PRIu64, w->runs, w->curve.n, w->o->max_moments);
}

/*
 * Makes the runs that repeat the stored run until `moment_ns` and are random from then on. Adds their outcomes to
 * w->curve, or stores them in w->schedules with `varies_policy`. If the runs are interrupted, nothing is recorded.
 */
static void sample(struct why *w, int64_t moment_ns, bool varies_policy)
{
	struct sampling s = {.w = w, .moment.time_ns = moment_ns, .varies_policy = varies_policy};
	const struct source source = {.ctx = &s,
				      .count = w->o->samples,
				      .next = next_sample,
				      .result = sample_done,
				      .progress = show_progress,
				      .aside = true,
				      .keeps_snapshots = true,
				      .usual_ms = w->real_ms};
	char stream[32];

	/* Each moment has its own random stream, so that its result does not depend on the other moments. */
	snprintf(stream, sizeof stream, "why %" PRId64, moment_ns);
	rng_init(&s.rng, w->o->seed, stream);
	faults_until(w, moment_ns, &s.faults);
	if (plan_check(&s.faults, &w->en.e) == 0 && engine_run(&w->en, &source)) {
		if (varies_policy)
			w->schedules = s.moment;
		else
			curve_add(&w->curve, s.moment);
	}
	plan_clear(&s.faults);
}

/* ---- all moments ---- */

static bool may_go_on(const struct why *w)
{
	return !w->en.tally.signal && !w->en.e.msg[0] && w->curve.n <= w->o->max_moments;
}

static void sample_all(struct why *w)
{
	const int64_t first = (int64_t)MIN(w->o->max_moments, (uint64_t)WHY_FIRST_MOMENTS);
	/* A failure can happen long before the run ends. The time of the failure is then sampled too. */
	const int64_t parts = w->failure.at_ns < w->end_ns && first > 1 ? first - 1 : first, from = w->o->from_ns;
	const int64_t step = (w->failure.at_ns - from) / parts + 1;
	int64_t next;

	if (from > w->failure.at_ns)
		err_set(&w->en.e, 0, "-from is after the failure, which is at %.6fs", (double)w->failure.at_ns / 1e9);
	/* Sample evenly spaced moments, and then narrow the intervals in which the failure rate rises. */
	for (int64_t i = 0; i < first && from + i * step <= w->end_ns && may_go_on(w); i++)
		sample(w, from + i * step, false);
	while (may_go_on(w) && (next = curve_next_moment(&w->curve)) >= 0)
		sample(w, next, false);
	/*
	 * If every sample failed, try other scheduling policies. A reseed keeps the policy, and under one policy a race
	 * may always end in the same way.
	 */
	if (!w->en.tally.signal && !w->en.e.msg[0] && !from && w->curve.n > 1 && !curve_inevitable(&w->curve))
		sample(w, 0, true);
}

int why_run(struct why *w, const struct rundir_record *rec)
{
	seeds_next(&w->o->run->seeds, &w->seed);
	if (run_baseline(w, rec))
		sample_all(w);
	if (!w->en.e.msg[0] && w->curve.n < 2)
		err_set(&w->en.e, 0, "interrupted before anything was found");
	return w->en.e.msg[0] ? -1 : 0;
}

void why_clear(struct why *w)
{
	if (w->trace_fd > 0)
		close(w->trace_fd);
	plan_clear(&w->plan);
	json_decref(w->recorded);
	free(w->switch_ns);
	failure_clear(&w->failure);
	curve_clear(&w->curve);
}
