#include "search/explain/shrink/shrink_run.h"

#include "base/duration.h"
#include "base/mem.h"
#include "base/printable.h"
#include "engine/replay/add_conversation.h"
#include "engine/replay/control.h"
#include "engine/threads/race.h"
#include "report/text/status_line.h"
#include "run/result/conversation/compare.h"
#include "run/result/failed_calls.h"
#include "search/explain/shrink/losses.h"
#include "search/explain/shrink/shrinker.h"
#include "store/migrate/load.h"
#include "store/pack/folder.h"
#include "store/pin/recorded_failure.h"
#include "symptom/symptom.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- the smallest run once more, for its run directory ---- */

struct last_run {
	struct shrinker *s;
	const char *dir;
	struct source source; /* unless source.aside is set, the run is stored even if it fails in another way */
	bool has_ended, differs, stored;
	struct failure *failure; /* gets the failure of the run; may be NULL */
	json_t *control;         /* the events of the run without faults, or NULL */
	struct buf title;
	struct find_lines notes;
};

/*
 * Returns whether the causes name a conflict in memory or lost disk operations. The report then omits network messages,
 * which would only bury that explanation.
 */
static bool is_explained(const struct causes *causes)
{
	for (size_t i = 0; i < causes->n; i++)
		if (race_has_conflict(&causes->v[i]) ||
		    json_array_size(json_object_get(causes->v[i].details, "operations")))
			return true;
	return false;
}

static enum source_answer next(void *ctx, uint64_t n, struct trial *t)
{
	const struct shrinker *s = ((struct last_run *)ctx)->s;
	const bool is_log = !strncmp(s->workload.checker.model, "log", strlen("log"));

	/* Only the conversation has the restarts that follow disk errors, and the server that acknowledged a message.
	 */
	t->cfg.conversation =
		is_explained(&s->causes) && !failed_calls_of(&s->causes) && !is_log ? 0 : CONVERSATION_OF_FIND;
	return SOURCE_TRIAL;
}

static void compare(struct buf *lines, const json_t *control)
{
	json_t *events = conversation_parse(lines, "all");

	if (conversation_compared_until(events)) {
		conversation_compare(events, control);
		conversation_replace(lines, events);
	}
	json_decref(events);
}

/*
 * Copies the outcomes of the final run into the best plan if candidates have ended early, because faults may fire after
 * such an end.
 */
static void take_outcomes(struct shrinker *s, struct trial *t)
{
	if (s->early.has_shown)
		plan_take_outcomes(s->best.plan, trial_applied(t));
}

static void result(void *ctx, struct trial *t)
{
	struct last_run *last = ctx;

	take_outcomes(last->s, t);
	last->s->runs++;
	last->has_ended = true;
	last->differs = !failure_shown_by(&last->s->failure, &t->res);
	symptoms_put_first(&t->res.symptoms, failure_key(&last->s->failure));
	if (last->failure && !last->differs)
		*last->failure = failure_of(&t->res, NULL);
	if (last->control)
		compare(&t->res.conversation, last->control);
	if (last->differs) {
		t->res.cls = CLASS_NONDETERMINISM;
		snprintf(
			t->res.message, sizeof t->res.message,
			"the same run failed before; shrink with -snapshots off, or use -check to find the difference");
	}
	if (!last->source.aside || !last->differs)
		t->dir = xasprintf("%s%s", strchr(last->dir, '/') ? "" : "./", last->dir);
	folder_replay_command(&t->command, last->dir);
}

static void release(void *ctx, struct trial *t)
{
	((struct last_run *)ctx)->stored = t->dir;
}

/*
 * Runs the smallest candidate once more, to write its run directory. If the first signal interrupts that run, it starts
 * again, so that the result of shrinking is not lost.
 */
static void run_last(struct last_run *last, void (*on_result)(void *ctx, struct trial *t), bool aside)
{
	struct shrinker *s = last->s;

	last->has_ended = last->differs = false;
	last->source = (struct source){.ctx = last,
				       .count = 1,
				       .next = next,
				       .result = on_result,
				       .release = release,
				       .aside = aside,
				       .stores = true};
	shrinker_note_progress(s);
	engine_run(&s->en, &last->source);
	if (last->has_ended || s->signal || !s->en.tally.signal)
		return;
	s->signal = s->en.tally.signal;
	s->en.tally.signal = 0;
	engine_run(&s->en, &last->source);
}

/* ---- for other searches ---- */

static int store(struct shrinker *s, const char *dir, struct failure *failure, bool *differs)
{
	struct last_run last = {.s = s, .dir = dir, .failure = failure};

	run_last(&last, result, true);
	engine_take_error(&s->en, &s->e);
	s->signal = s->en.tally.signal ?: s->signal;
	*differs = last.differs;
	if (last.differs)
		return err_set(&s->e, 0,
			       "the run did not fail in the same way again; use -check to find the difference");
	return last.stored ? 0 : err_set(&s->e, 0, "%s was not written", dir);
}

/*
 * Returns whether shrinking has found all that matters, so that more time could only lower times and counts. That is so
 * if a random choice of Go is the cause, or if the faults are the fewest and there is either a proved cause or just one
 * fault that fired once.
 */
static bool is_complete(const struct shrinker *s)
{
	uint64_t firings = 0;

	if (s->draws == DRAWS_DECIDE)
		return true;
	for (size_t i = 0; i < s->causes.n; i++)
		if (s->causes.v[i].proved)
			return s->fewest_faults;
	plan_each(entry, s->best.plan)
		firings += fault_spec_is_fault(&entry->spec) ? MAX(entry->outcome.applied, 1) : 0;
	return s->fewest_faults && firings == 1 && !json_array_size(s->losses) &&
	       !json_array_size(s->best.cfg.switches);
}

static bool needs_disturbance(const struct shrinker *s)
{
	for (size_t i = 0; i < s->causes.n; i++)
		if (s->causes.v[i].disturbs)
			return true;
	return shrinker_needs_fault(s) || shrinker_needs_stall(s);
}

static void describe_cuts(const struct shrinker *s, struct find_lines *out)
{
	char time[32];

	duration_print(s->cut_ns / NS_PER_S * NS_PER_S, time, sizeof time);
	if (s->cut)
		find_say_as(out, ROLE_NOTE,
			    "%" PRIu64 " smaller run%s had not ended after %s of virtual time, and might fail later",
			    s->cut, s->cut == 1 ? "" : "s", time);
	if (s->early.given_up && plan_count_faults(s->best.plan, INT64_MAX) > FEW_FAULTS)
		find_say_as(out, ROLE_NOTE,
			    "%" PRIu64
			    " smaller run%s had not failed by the time of this failure, and might fail later",
			    s->early.given_up, s->early.given_up == 1 ? "" : "s");
	if (s->timeouts)
		find_say_as(out, ROLE_NOTE,
			    "%" PRIu64 " smaller run%s reached the wall-clock limit, and might fail later", s->timeouts,
			    s->timeouts == 1 ? "" : "s");
}

static void describe(const struct shrinker *s, const char *dir, bool cut_short, struct find_lines *out)
{
	json_t *events = conversation_load(AT_FDCWD, dir, "all");

	if (!needs_disturbance(s))
		find_say_as(out, ROLE_SCOPE, "needs no fault");
	shrinker_describe(s, events, out);
	json_decref(events);
	if (s->best.ops)
		find_say_as(out, ROLE_SCOPE, "needs %" PRId64 " of %" PRId64 " operations", s->best.ops, s->ops_asked);
	if (plan_count_faults(s->best.plan, INT64_MAX) > 1) /* a run that was cut does not show that all are needed */
		describe_cuts(s, out);
	if (cut_short)
		find_say_as(out, ROLE_NOTE, "shrinking %s, so the cause may be incomplete; run simrun shrink to go on",
			    s->signal ? "was interrupted" : "ran out of time");
}

static void complete_record(const struct shrinker *s, const char *to, struct find_record *made)
{
	made->shrunk = true;
	made->dir = xstrdup(to);
	made->lacks_retry = find_lacks_retry(to);
	folder_replay_command(&made->command, to);
	plan_from_dir(&made->plan, to, &(struct err){0}); /* a run without faults has no plan */
	causes_read(&made->causes, to);
	describe(s, to, made->cut_short, &made->notes);
	made->cut_short |= s->signal != 0;
}

static int search_and_store(struct shrinker *s, const struct rundir_record *rec, const char *to,
			    struct find_record *made, bool *differs)
{
	do {
		s->e = (struct err){0};
		*differs = false;
		if (shrinker_search(s, rec) < 0 || s->has_joined || (s->only_draws && s->draws != DRAWS_DECIDE))
			return -1;
		made->cut_short = (shrinker_is_stopped(s) || s->was_late) && !is_complete(s);
		if (store(s, to, &made->failure, differs) == 0)
			return 0;
	} while (*differs && shrinker_undo_early_ends(s));
	return -1;
}

int shrink_run(const struct shrink_request *request, struct find_record *f, struct shrink_report *report, struct err *e)
{
	struct run_options o;
	struct rundir_record rec;
	struct shrinker s = {.o = &o,
			     .origin = request->origin,
			     .max_runs = request->max_runs,
			     .max_ms = request->max_ms,
			     .guide = request->guide,
			     .deadline_ms = request->deadline_ms,
			     .watched = request->progress,
			     .varied = request->varied,
			     .passing = request->passing,
			     .only_draws = request->only_draws};
	struct find_record made = {0};
	bool differs = false;
	int rc = -1;

	s.symptom = request->symptom;
	s.keeps_anomalies = request->keeps_anomalies;
	run_options_init(&o);
	o.jobs = 1;
	o.keep_inputs = request->keep_inputs;
	if (shrinker_open(&s, f->dir, &rec, REPORT_NONE) == 0)
		rc = search_and_store(&s, &rec, request->to, &made, &differs);
	if (rc == 0)
		complete_record(&s, request->to, &made);
	else
		*e = s.e;
	*report = (struct shrink_report){s.setup, s.has_untried_remedy, differs, s.signal};
	shrinker_close(&s);
	find_record_clear(rc == 0 ? f : &made);
	if (rc == 0)
		*f = made;
	rundir_record_clear(&rec);
	run_options_clear(&o);
	return rc;
}

static void set_power_losses(const struct probe_request *request, struct candidate *c)
{
	json_t *losses = request->disks ? losses_parse(request->disks) : NULL;

	plan_each(entry, c->plan) {
		if (!is_plain_power_loss(&entry->spec))
			continue;
		if (request->all_lost)
			set_plain_state(&entry->spec, EVERYTHING_LOST);
		else if (losses && loses_at_random(&entry->spec))
			lose_as_before(&entry->spec, losses);
	}
	json_decref(losses);
}

static void scale_holds(struct shrinker *s, struct candidate *c, double factor)
{
	c->cfg.switches = shrinker_hold(s, json_deep_copy(c->cfg.switches));
	for (size_t i = 0; i < json_array_size(c->cfg.switches); i++) {
		json_t *spec = json_array_get(c->cfg.switches, i), *ns = json_object_get(spec, "hold_ns");

		if (!stall_ns_of(spec))
			json_integer_set(ns, MAX((json_int_t)(json_number_value(ns) * factor), (json_int_t)1));
	}
}

/*
 * Copies the request's -disk-error-restart to the run's options. No candidate varies it, and a branch of a snapshot
 * cannot change it, so it turns off the use of the search's snapshots.
 */
static void set_disk_error_options(const struct probe_request *request, struct shrinker *s)
{
	if (!request->restart_ns)
		return;
	s->o->cfg.disk_error_restart_ns = request->restart_ns;
	s->origin = NULL;
}

int shrink_probe(const struct probe_request *request, struct run_result *res)
{
	struct run_options o;
	struct rundir_record rec;
	struct shrinker s = {.o = &o, .origin = request->origin, .deadline_ms = request->deadline_ms};

	run_options_init(&o);
	o.jobs = 1;
	if (shrinker_open(&s, request->dir, &rec, REPORT_NONE) == 0) {
		struct candidate c = request->stall_ns && shrinker_needs_stall(&s)
					     ? shrinker_with_stall(&s, request->stall_ns)
					     : shrinker_copy(&s);
		struct run_result made;

		if (request->plan) {
			plan_clear(c.plan);
			plan_copy(c.plan, request->plan);
		}
		if (request->switches)
			c.cfg.switches = request->switches;
		if (request->hold_factor > 0 && json_array_size(c.cfg.switches))
			scale_holds(&s, &c, request->hold_factor);
		if (request->on_ext4) {
			c.cfg.disk = DISK_EXT4;
			shrinker_keep_own_syncs(&s, &c);
		}
		shrinker_add_remedy(&s, request->remedy, &c);
		set_power_losses(request, &c);
		c.cfg.observe = request->observe;
		set_disk_error_options(request, &s);
		if (request->has_seed) {
			c.cfg.seed = request->seed;
			c.cfg.sched = request->sched;
		}
		if (shrinker_probe(&s, &c, &made))
			*res = made;
		else
			run_result_clear(&made);
	}
	shrinker_close(&s);
	rundir_record_clear(&rec);
	run_options_clear(&o);
	return s.signal;
}

/* ---- simrun shrink ---- */

/*
 * Builds the title and the notes that describe the smallest run. It prints them, unless the reporter has the notes as
 * its explanation and so prints them itself.
 */
static void print_found(struct last_run *last, const struct buf *conversation)
{
	struct shrinker *s = last->s;
	struct find_lines *notes = &last->notes;
	struct buf *out = &last->title;
	json_t *events = conversation_parse(conversation, "all");
	struct console_text text = {0};

	status_line_hide();
	buf_addf(out, "%sseed %" PRIu64 " fails with ", s->signal ? "interrupted: so far, " : "", s->best.cfg.seed);
	if (s->recorded_faults && s->best.plan->n > s->recorded_faults)
		buf_addf(out, "%zu faults in place of its %zu", s->best.plan->n, s->recorded_faults);
	else if (s->recorded_faults || s->best.plan->n)
		buf_addf(out, "%zu of its %zu fault%s", s->best.plan->n, s->recorded_faults,
			 s->recorded_faults == 1 ? "" : "s");
	else
		buf_adds(out, "no faults");
	if (s->best.ops)
		buf_addf(out, " and %" PRId64 " of %" PRId64 " operations", s->best.ops, s->ops_asked);
	buf_addf(out, " (%" PRIu64 " run%s)\n", s->runs, s->runs == 1 ? "" : "s");
	shrinker_describe(s, events, notes);
	json_decref(events);
	describe_cuts(s, notes);
	if (s->o->cfg.verbose)
		find_say_specs(notes, s->best.plan);
	if (!s->signal && s->met_limit)
		find_say_as(notes, ROLE_NOTE, "stopped at the limit of -runs or -for; shrink the result to continue");
	s->en.reporter.explanation_title = out->data;
	if (s->en.reporter.explanation)
		return;
	console_say(&text, "%s", out->data);
	find_lines_show(notes, &text);
	reporter_print(&s->en.reporter, &text);
}

/*
 * Handles the result of the final run of `simrun shrink`, and prints the description. That has to wait until now,
 * because only this run has the messages that the faults' sentences quote.
 */
static void print_with_result(void *ctx, struct trial *t)
{
	struct last_run *last = ctx;

	/* The search is going to be repeated, so the engine must not report this run. */
	last->source.aside = last->s->early.has_shown && !shrinker_is_alike(last->s, &t->res);
	take_outcomes(last->s, t);
	if (!last->source.aside)
		print_found(last, &t->res.conversation);
	result(last, t);
}

/* Records in the run directory `to` those other tests of the original find that the smaller run still fails. */
static void keep_other_tests(const json_t *recorded, const char *to)
{
	const json_t *tests = json_object_get(recorded, RECORDED_OTHER_TESTS);
	const char *key;

	for (size_t i = 0; (key = json_string_value(json_array_get(tests, i))); i++)
		free(recorded_failure_add_test(to, key));
}

/* Returns the path DIR.shrunk, in a form that is also valid in the directory `launch`. The caller frees it. */
static char *shrunk_path(const char *dir, const char *launch)
{
	char *cwd = getcwd(NULL, 0), *whole = realpath(dir, NULL), *to;
	bool as_given = cwd && !strcmp(cwd, launch) && strchr(dir, '/') && dir[strlen(dir) - 1] != '/';

	to = xasprintf("%s.shrunk", as_given || !whole ? dir : whole);
	free(cwd);
	free(whole);
	return to;
}

static void report_smallest(struct last_run *last, const char *from)
{
	struct shrinker *s = last->s;

	if (!s->signal && shrinker_needs_fault(s) && !is_explained(&s->causes) && replay_may_have_nodes(from))
		last->control = control_conversation(&s->en, s->best.plan, s->virtual_ns);
	s->signal = s->en.tally.signal ?: s->signal;
	s->en.tally.signal = 0; /* as during the search, the result is still stored */
	s->en.tally.total = 1;
	s->en.reporter.explanation = s->o->cfg.verbose ? NULL : &last->notes;
	run_last(last, print_with_result, false);
	s->en.reporter.explanation = NULL;
	if (last->stored)
		keep_other_tests(s->recorded, last->dir);
	if (!last->has_ended)
		print_found(last, &(struct buf){0});
	json_decref(last->control);
	last->control = NULL;
}

int shrink_command(const char *word, struct run_options *o)
{
	struct shrinker s = {.o = o, .max_runs = o->max_runs, .max_ms = o->for_s * 1000};
	char *from = rundir_find(word), *to = NULL;
	struct last_run last = {.s = &s};
	struct rundir_record rec;
	int refusal = 0, status;

	s.progress = o->quiet ? NULL : "shrinking";
	if (shrinker_open(&s, from, &rec, REPORT_RUN) == 0 && folder_check_secrets(from, &s.e) == 0) {
		last.dir = to = shrunk_path(folder_origin(from), rec.directory);
		refusal = folder_enter(from, o, &rec);
	}
	while (to && !refusal && shrinker_search(&s, &rec) == 0) {
		report_smallest(&last, from);
		if (!last.differs || !shrinker_undo_early_ends(&s))
			break;
	}
	status = shrinker_close(&s);
	sweep_reraise(s.en.tally.signal);
	if (*s.e.msg)
		printable_error(s.e.msg);
	rundir_record_clear(&rec);
	find_lines_clear(&last.notes);
	buf_clear(&last.title);
	free(to);
	free(from);
	return refusal ? refusal : *s.e.msg ? STATUS_HARNESS : status;
}
