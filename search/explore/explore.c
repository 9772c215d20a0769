#include "search/explore/explore.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/strvec.h"
#include "engine/engine.h"
#include "fsfaults/crash.h"
#include "report/report_disk.h"
#include "report/text/status_line.h"
#include "run/result.h"
#include "search/crash/crash_states.h"
#include "store/rundir/rundir.h"
#include "trial/reproduce.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* A power loss that never fires. Its presence makes the run track which data is durable. */
#define NEVER_FIRES "power:id=explore,call=%any,when=4000000000000,stores=by-call"

enum {
	POINTS_SHOWN = 10,
	FIRST_TRIES = 4, /* states tried in each class, before the remaining states follow in the order of the run */
	/* the runs of this many states in each class also list the crash points of their recovery */
	LISTING_TRIES = 32,
	RECOVERY_TRIES = 8, /* states tried in each class of crash points during recovery */
};

/* One crash state that is being tried. It is stored in trial.user. */
struct attempt {
	struct crash_state state;
	struct strvec faults; /* the last fault produces the state; an earlier one starts the recovery */
	uint64_t index;
	struct buf recovery; /* the crash points that the run has listed during its recovery */
};

struct explorer {
	struct engine en;
	uint64_t seed;
	struct crash_states states;
	struct attempt **listings; /* the attempts that passed and listed the crash points of their recovery */
	size_t nlistings;
	struct map tried, shown; /* the crash points tried (DEPTH_FIRST only), and those with a run that did not pass */
	uint64_t unreached;      /* DEPTH_FIRST states whose run passed although its power loss never fired */
	uint64_t recovery_runs;
	int64_t survey_ms;
	struct err obstacle; /* why the workload cannot be explored; this is not an error of simrun */
};

/* ---- the run that lists the crash points ---- */

static enum source_answer next_survey(void *ctx, uint64_t n, struct trial *t)
{
	struct explorer *x = ctx;

	t->cfg.seed = x->seed;
	t->cfg.survey = (unsigned)x->en.o->explore_states;
	return trial_add_fault(t, NEVER_FIRES, &x->en.e) < 0 ? SOURCE_END : SOURCE_TRIAL;
}

static void surveyed(void *ctx, struct trial *t)
{
	struct explorer *x = ctx;

	x->en.o->cfg.epoch_s = t->cfg.epoch_s; /* the crash points are valid only for a run with this date */
	x->en.o->cfg.epoch_follows = false;
	x->survey_ms = MAX(t->res.real_ms, 1);
	crash_states_add(&x->states, DEPTH_FIRST, &t->res.survey, x->seed, NULL);
	if (outcome_of(&t->res) == OUTCOME_FAILED && !outcome_unclear(&t->res))
		tally_worsen(&x->en.tally, verdict_status(t->res.cls));
	if (t->res.cls != CLASS_PASS)
		err_set(verdict_status(t->res.cls) == STATUS_HARNESS ? &x->en.e : &x->obstacle, 0,
			"the run fails even without power loss: %s: %s%s", verdict_class_name(t->res.cls),
			t->res.message, outcome_unclear(&t->res) ? "; that failure is unclear" : "");
	else if (!t->res.survey.len)
		err_set(&x->obstacle, 0, "no node changes a file in this run, so power loss has no effect");
}

/* ---- the states of each crash point ---- */

static void add_text(struct strvec *faults, const struct fault_spec *spec)
{
	struct buf text = {0};
	struct fault_spec plain = *spec;

	*plain.id = 0;
	fault_spec_print(&plain, &text);
	strvec_add(faults, text.data);
	buf_clear(&text);
}

static void describe_faults(const struct explorer *x, struct attempt *a)
{
	const struct listed_point *p = a->state.point;
	struct fault_spec second;

	if (p->depth == DEPTH_FIRST) {
		strvec_addf(&a->faults, "power:node=%s,%s,policy=%s,state=%d", p->at->node, p->at->where,
			    disk_policy_name(DISK_EACH), a->state.state);
		return;
	}
	second = crash_state_fault(&a->state);
	add_text(&a->faults, &p->earlier->v->spec);
	add_text(&a->faults, &second);
	fault_spec_clear(&second);
}

static enum source_answer begin_attempt(struct explorer *x, struct crash_state state, struct trial *t)
{
	struct attempt *a = t->user = xnew(struct attempt);

	*a = (struct attempt){.state = state, .index = t->index};
	t->confirm = true;
	t->cfg.seed = x->seed;
	crash_state_snapshot(&state, &t->cfg, &t->points);
	t->cfg.snapshot_points = &t->points;
	describe_faults(x, a);
	for (size_t i = 0; i < a->faults.n; i++)
		ENSURE(trial_add_fault(t, a->faults.v[i], &x->en.e) == 0);
	return SOURCE_TRIAL;
}

static enum source_answer next_state(void *ctx, uint64_t n, struct trial *t)
{
	struct explorer *x = ctx;
	struct crash_state state;

	if (crash_states_least_tries(&x->states, DEPTH_FIRST) < FIRST_TRIES)
		ENSURE(crash_states_by_class(&x->states, DEPTH_FIRST, &state));
	else
		ENSURE(crash_states_in_order(&x->states, DEPTH_FIRST, &state));
	t->run = state.point->first + (uint64_t)state.state;
	if (state.nth < LISTING_TRIES)
		crash_state_list_recovery(&state, (unsigned)x->en.o->explore_states, &t->cfg);
	return begin_attempt(x, state, t);
}

static enum source_answer next_in_recovery(void *ctx, uint64_t n, struct trial *t)
{
	struct explorer *x = ctx;
	struct crash_state state;

	if (crash_states_least_tries(&x->states, DEPTH_RECOVERY) >=
	    MIN(x->en.o->explore_states, (uint64_t)RECOVERY_TRIES))
		return SOURCE_END;
	ENSURE(crash_states_by_class(&x->states, DEPTH_RECOVERY, &state));
	t->run = ++x->en.tally.total;
	return begin_attempt(x, state, t);
}

/* Returns the syscall of a crash point as text, such as "fsync(/data/log)". The caller frees it. */
static char *call_of(const struct crash_point *at)
{
	return at->is_last ? xasprintf("%s (its last)", at->call)
	       : *at->path ? xasprintf("%s(%s)", at->call, at->path)
			   : xstrdup(at->call);
}

static void print_point(struct explorer *x, const struct trial *t, const char *call)
{
	const struct listed_point *point = ((const struct attempt *)t->user)->state.point;
	const struct crash_point *p = point->at;
	struct find_lines disks = {0};
	struct console_text text = {0};
	struct buf why = {0};

	outcome_describe(&t->res, &why);
	reporter_say(&x->en.reporter, "%s %s loses power %s%s %s, %" PRId64 ".%06" PRId64 "s: %s\n",
		     outcome_of(&t->res) == OUTCOME_FAILED ? "FAIL" : "UNKNOWN", p->node,
		     point->depth == DEPTH_RECOVERY ? "again during its recovery, " : "", p->after ? "after" : "before",
		     call, p->at_ns / 1000000000, p->at_ns / 1000 % 1000000, why.data);
	buf_reset(&why);
	if (groups_says_more(&t->res)) {
		buf_adds(&why, "  symptom: ");
		find_heading_of_run(&t->res, &why);
		buf_addc(&why, '\n');
	}
	find_output_of_run(&t->res, t->cfg.output_fd, &why);
	if (why.len)
		reporter_say(&x->en.reporter, "%s", why.data);
	report_disks(&t->res.disks, t->dir ? "the run directory" : "the run directory that the command below creates",
		     SIZE_MAX, &disks);
	find_lines_show(&disks, &text);
	reporter_print(&x->en.reporter, &text);
	find_lines_clear(&disks);
	reporter_say_command(&x->en.reporter, t->command.data);
	buf_clear(&why);
}

static json_t *members_of(const struct attempt *a, const char *call)
{
	const struct crash_point *p = a->state.point->at;
	const char *fault = a->faults.v[a->faults.n - 1];
	const char *trigger = strstr(fault, *p->pattern ? ",since=" : ",at=");

	return json_pack("{s:s, s:s*, s:{s:s, s:s, s:o, s:I}}", "fault", fault, "earlier_fault",
			 a->faults.n > 1 ? a->faults.v[0] : NULL, "point", "node", p->node, "where",
			 *p->where ? p->where : trigger + 1, "call", json_bytes(call, strlen(call)), "at_ns",
			 (json_int_t)p->at_ns);
}

/*
 * Returns whether the trial's last fault, its power loss, has fired. The fault is looked up by id, because the applied
 * plan also has generated faults after the trial's own.
 */
static bool has_lost_power(struct trial *t)
{
	const struct plan *given = &t->cfg.faults->plan;

	return plan_fired_at(plan_lookup(trial_applied(t), given->v[given->n - 1].spec.id)) >= 0;
}

static void record_attempt(void *ctx, struct trial *t)
{
	struct explorer *x = ctx;
	struct attempt *a = t->user;
	const struct listed_point *p = a->state.point;
	const bool is_shown = outcome_of(&t->res) != OUTCOME_PASSED && map_increment(&x->shown, (uintptr_t)p) == 1 &&
			      x->shown.len <= POINTS_SHOWN;
	char *call = call_of(p->at);

	if (has_lost_power(t))
		crash_states_count(&x->states, &a->state);
	else if (p->depth == DEPTH_FIRST && outcome_of(&t->res) == OUTCOME_PASSED)
		x->unreached++;
	x->recovery_runs += p->depth == DEPTH_RECOVERY;
	if (p->depth == DEPTH_FIRST)
		map_increment(&x->tried, (uintptr_t)p);
	t->name = a->faults.n > 1 ? xasprintf("%s %s", a->faults.v[0], a->faults.v[1]) : xstrdup(a->faults.v[0]);
	t->members = members_of(a, call);
	if (x->en.o->keep || (is_shown && repro_needs_directory(x->en.o)))
		t->dir = xasprintf(RUNDIR_PARENT "/seed-%" PRIu64 ".state-%" PRIu64, x->seed, t->run);
	repro_command(&t->command, x->en.o, t, (const char *const *)a->faults.v);
	if (outcome_of(&t->res) == OUTCOME_PASSED)
		buf_add(&a->recovery, t->res.survey.data, t->res.survey.len);
	else if (is_shown)
		print_point(x, t, call);
	free(call);
}

static void attempt_free(struct attempt *a)
{
	strvec_clear(&a->faults);
	buf_clear(&a->recovery);
	free(a);
}

static void release(void *ctx, struct trial *t)
{
	struct explorer *x = ctx;
	struct attempt *a = t->user;

	if (a && a->recovery.len)
		ARRAY_APPEND(x->listings, x->nlistings, a);
	else if (a)
		attempt_free(a);
}

static int by_index(const void *a, const void *b)
{
	const uint64_t x = (*(struct attempt *const *)a)->index, y = (*(struct attempt *const *)b)->index;

	return (x > y) - (x < y);
}

/*
 * Adds the crash points that the runs have listed during recovery. They are added in the order in which the runs
 * started, so that the choice among them does not depend on -j.
 */
static void add_recovery_points(struct explorer *x)
{
	if (x->nlistings)
		qsort(x->listings, x->nlistings, sizeof(struct attempt *), by_index);
	for (size_t i = 0; i < x->nlistings; i++) {
		struct plan earlier = {0};

		ENSURE(plan_add_text(&earlier, x->listings[i]->faults.v[0], &(struct err){0}) == 0);
		crash_states_add(&x->states, DEPTH_RECOVERY, &x->listings[i]->recovery, x->seed, &earlier);
		plan_clear(&earlier);
	}
}

static void progress(void *ctx)
{
	const struct explorer *x = ctx;
	const struct tally *tally = &x->en.tally;

	status_line_show(status_line_left(tally->elapsed_ms, x->en.o->for_s * 1000, tally->done, tally->total),
			 "%" PRIu64 " of %" PRIu64 " states  %" PRIu64 " failed", tally->done, tally->total,
			 tally->count[OUTCOME_FAILED]);
}

/* ---- the command ---- */

static void print_end(struct explorer *x)
{
	const struct tally *tally = &x->en.tally;
	const uint64_t other = tally->count[OUTCOME_UNDECIDED] + tally->count[OUTCOME_ERROR];
	struct reporter *r = &x->en.reporter;
	const struct crash_level *first = &x->states.level[DEPTH_FIRST];
	struct buf covered = {0}, counts = {0};
	struct console_text line = {0};
	uint64_t more = 0;

	for (size_t i = 0; i < first->npoints; i++)
		more += first->points[i]->at->has_more;
	if (x->shown.len > POINTS_SHOWN)
		reporter_say(r, "and %zu more points of power loss like these; -json FILE lists every state\n",
			     (size_t)x->shown.len - POINTS_SHOWN);
	crash_states_describe(&x->states, &covered);
	if (x->recovery_runs)
		reporter_say(r, "%" PRIu64 " further runs were aimed at a recovery\n", x->recovery_runs);
	if (x->unreached) {
		reporter_say(r,
			     "%" PRIu64
			     " states are not tested: their power loss did not occur, as when max_down forbids it\n",
			     x->unreached);
		tally_worsen(&x->en.tally, STATUS_UNKNOWN);
	}
	if (tally_status(tally) == STATUS_PASS)
		reporter_say(r, "tested: %s\n", covered.data);
	buf_clear(&covered);
	buf_addf(&counts,
		 "%" PRIu64 " of %zu points of power loss, %" PRIu64 " of %" PRIu64 " states of the disk (%s): %" PRIu64
		 " passed, %" PRIu64 " failed",
		 (uint64_t)x->tried.len, first->npoints, first->tried, first->states,
		 disk_profile_name(x->en.o->cfg.disk), tally->count[OUTCOME_PASSED], tally->count[OUTCOME_FAILED]);
	if (other)
		buf_addf(&counts, ", %" PRIu64 " without a verdict", other);
	if (more)
		buf_addf(&counts, "; %" PRIu64 " points have more than %" PRIu64 " states", more,
			 x->en.o->explore_states);
	console_add(&line, verdict_form(status_word(tally_status(tally)), tally_status(tally)),
		    "seed %" PRIu64 "  %s in %" PRId64 ".%01" PRId64 "s", x->seed, counts.data,
		    tally->elapsed_ms / 1000, tally->elapsed_ms % 1000 / 100);
	reporter_say_text(r, &line);
	buf_clear(&counts);
}

static void explore(struct explorer *x)
{
	const struct run_options *o = x->en.o;
	struct source source = {.ctx = x,
				.next = next_state,
				.result = record_attempt,
				.release = release,
				.progress = progress,
				.stores = o->keep || repro_needs_directory(o),
				.until_fail = o->until_fail,
				.for_ms = o->for_s * 1000};

	rng_init(&x->states.rng, x->seed, "crash states");
	/* List the crash points in a run without power loss. */
	if (!engine_run(&x->en, &(struct source){.ctx = x,
						 .count = 1,
						 .next = next_survey,
						 .result = surveyed,
						 .aside = true,
						 .keeps_snapshots = true}))
		return;
	if (*x->obstacle.msg) {
		reporter_message(&x->en.reporter, "%s", x->obstacle.msg);
		tally_worsen(&x->en.tally, STATUS_UNKNOWN);
		return;
	}
	/* Try every state of those points. If all pass, add a second power loss during recovery. */
	x->en.tally.total = source.count = x->states.level[DEPTH_FIRST].states;
	x->en.tally.needs_all = x->en.tally.forgives_errors = true;
	source.usual_ms = x->survey_ms;
	if (engine_run(&x->en, &source) && tally_status(&x->en.tally) == STATUS_PASS) {
		add_recovery_points(x);
		source.count = UINT64_MAX;
		source.next = next_in_recovery;
		engine_run(&x->en, &source);
	}
	if (!*x->en.e.msg)
		print_end(x);
}

int explore_crashes(struct run_options *o)
{
	struct explorer x = {0};
	int status;

	if (seeds_count(&o->seeds) != 1 || !seeds_next(&o->seeds, &x.seed)) {
		printable_error("-explore takes a single run; give one -seed");
		return STATUS_USAGE;
	}
	if (engine_open(&x.en, o, REPORT_SEARCH) == 0)
		explore(&x);
	status = engine_close(&x.en);
	for (size_t i = 0; i < x.nlistings; i++)
		attempt_free(x.listings[i]);
	free(x.listings);
	map_clear(&x.tried);
	map_clear(&x.shown);
	crash_states_clear(&x.states);
	sweep_reraise(x.en.tally.signal);
	return status;
}
