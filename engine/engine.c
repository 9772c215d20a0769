#include "engine/engine.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "binary/memo.h"
#include "engine/job.h"
#include "engine/journaling.h"
#include "engine/snapshots/pool.h"
#include "engine/switch_auto.h"
#include "report/text/status_line.h"
#include "run/result/cost.h"
#include "run/result/full_disk.h"
#include "run/sandbox.h"
#include "store/journal/journal.h"
#include "store/rundir/rundir.h"
#include "symptom/env_hint.h"
#include "trial/closed_pipe.h"

#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { PROGRESS_MS = 250 };

/* The state of one call of engine_run(). */
struct round {
	struct engine *en;
	const struct source *source;
	struct lanes *lanes;
	unsigned nlanes;
	unsigned running;   /* its trials in lanes */
	uint64_t taken;     /* the number of trials taken from the source */
	bool closed;        /* no further trial starts */
	uint64_t drop_from; /* trials from this index on are of no interest any more */
	int64_t earlier_ms; /* the time that earlier sources have taken */
	int64_t started_ms, shown_ms;
	struct job *ready;    /* waits for a lane; or NULL */
	struct job *costly;   /* see source.set_aside(); or NULL */
	int64_t costly_debt;  /* syscalls that other runs must make before it is resumed */
	struct job *slow;     /* the list of jobs that patience_postpones() has put off, the latest first */
	uint64_t slow_due_us; /* the cost of the search at which the next of them is repeated */

	/* The command's round has the lanes and the loop. In that round, `command` points to the round itself. */
	struct round *command;
	struct side_job *side; /* in the command's round, the side job whose turn it is; or NULL */
	unsigned signals;      /* the command's round counts the signals; a side job's has that count as of its start */
};

/* The command's round while its loop runs, and otherwise NULL. A process has one set of lanes. */
static struct round *looping;

void engine_use(const struct simulator *simulator)
{
	engine_simulator = simulator;
}

static bool may_go_on(const struct engine *en)
{
	return !en->tally.signal && !*en->e.msg;
}

/* ---- the start of a trial ---- */

/*
 * Returns whether the runs of this source of trials must record full stack traces. A source with side jobs
 * does not need them, because it repeats the failures that it reports, unless -json, -keep or -v shows every run.
 */
static bool reports_stacks(const struct source *source, const struct run_options *o)
{
	if (source->aside)
		return source->stores;
	return !source->side_job || o->json_path || o->keep || o->cfg.verbose;
}

static struct job *new_job(struct round *r)
{
	struct job *job = xnew(struct job);
	struct run_config *cfg = &job->trial.cfg;

	*job = (struct job){.trial = {.index = r->en->started, .cfg = r->en->o->cfg},
			    .round = r,
			    .sites = r->en->sites,
			    .patience = &r->command->en->patience,
			    .is_aside = r->source->aside,
			    .own_trace = -1};
	cfg->timeout_s = engine_time_limit_s(r->en->o, r->source->usual_ms);
	cfg->sites = &job->sites;
	cfg->find_sites = true;
	cfg->brief_stacks = !reports_stacks(r->source, r->en->o);
	if (!cfg->since.tv_sec) /* a replay has the time of its recording */
		clock_gettime(CLOCK_REALTIME, &cfg->since);
	return job;
}

/*
 * Asks the source for its next trial, prepares it, and stores it in r->ready, where it waits for a free lane. Returns
 * false if the source has none now.
 */
static bool take_next(struct round *r)
{
	struct engine *en = r->en;
	struct job *job = new_job(r);
	struct trial *t = &job->trial;
	const enum source_answer answer = r->source->next(r->source->ctx, r->taken, t);

	if (answer != SOURCE_TRIAL) {
		ENSURE(answer == SOURCE_END || lanes_busy(r->lanes));
		r->closed = answer == SOURCE_END;
		trial_clear(t);
		free(job);
		return false;
	}
	en->started++;
	r->taken++;
	patience_allow_growth(en, r->source, job);
	if (json_is_string(t->cfg.switches))
		trial_set_switches(t, switch_auto_choose(en, t->cfg.seed, t->cfg.cpus));
	t->cfg.workload_end = t->cfg.workload_end ?: en->workload_end;
	sandbox_adapt(&t->cfg);
	confirm_ban(en, &t->cfg);
	job_files_attach(en, r->source, job);
	r->ready = job;
	return true;
}

static void start(struct round *r, struct job *job)
{
	r->running++;
	job->copies = 0;
	if (!r->en->o->check && !INPUT_GIVEN(r->command->en->o, timeout_s))
		patience_shorten(job, r->source->usual_ms ?: r->command->source->usual_ms);
	lanes_start(r->lanes, &job->trial, r->en->o->check && !job->is_copy, &r->en->e);
}

/*
 * Returns the most trials that this call of engine_run() may run at once. restart_prepare() can lower -j at any time.
 */
static unsigned width(const struct round *r)
{
	return (unsigned)MIN(r->en->o->jobs, r->source->count);
}

static bool has_room(const struct round *r)
{
	return lanes_busy(r->lanes) < r->command->en->o->jobs;
}

static struct job *job_in(const struct round *r, unsigned lane)
{
	struct trial *t = lanes_trial(r->lanes, lane);

	return t ? container_of(t, struct job, trial) : NULL;
}

static int64_t elapsed_ms_at(const struct round *r, int64_t now_ms)
{
	return r->earlier_ms + now_ms - r->started_ms;
}

static void close_at_limit(struct round *r)
{
	const int64_t for_ms = r->source->for_ms, elapsed_ms = elapsed_ms_at(r, sweep_now_ms());

	if (r->closed)
		return;
	if (r->taken == r->source->count || journal_failed(r->en->journal)) {
		r->closed = true;
	} else if (r->taken && for_ms && elapsed_ms >= for_ms) {
		r->closed = r->en->tally.time_over = true;
		r->en->tally.elapsed_ms = elapsed_ms;
	}
}

static unsigned first_free_lane(const struct round *r)
{
	unsigned lane = 0;

	while (lane < r->nlanes && job_in(r, lane))
		lane++;
	return lane;
}

/*
 * Starts a copy of a running control trial (one without the faults under test) in an idle lane, only so that this lane
 * gets the snapshots too. The copy's configuration points into the original, which may end first, so the copy is never
 * restarted or checked.
 */
static void start_copy(struct round *r, struct job *original)
{
	struct job *job = new_job(r);
	struct run_config *cfg = &job->trial.cfg;

	memcpy(cfg, &original->trial.cfg, sizeof *cfg); /* family_key() hashes the padding too */
	cfg->trace_fd = cfg->output_fd = -1;
	cfg->files = NULL;
	if (r->source->for_ms) /* after that time, no run would use its snapshot */
		cfg->timeout_s = MIN(cfg->timeout_s, r->source->for_ms / 1000 + 1);
	job->is_copy = true;
	original->copies++;
	job_files_attach(r->en, r->source, job);
	start(r, job);
}

static void warm_lanes(struct round *r)
{
	for (unsigned lane = 0; r->source->warms_lanes && !r->closed && lane < r->nlanes; lane++) {
		struct job *job = job_in(r, lane);

		while (job && job->trial.control && job->copies + 1 < width(r) && r->running < width(r) &&
		       may_go_on(r->en) && snapshots_family(&job->trial.cfg))
			start_copy(r, job);
	}
}

/*
 * Schedules r->costly, a run that was stopped and postponed for making too many syscalls, to start next. Does nothing
 * until other runs have made their share of syscalls, or no new trial will start. Such a run may be a livelock, so the
 * search does not end without it.
 */
static void resume_costly(struct round *r)
{
	if (!r->costly || r->ready || (!r->closed && r->costly_debt > 0))
		return;
	r->ready = r->costly;
	r->costly = NULL;
	patience_resume(r->en, r->ready);
}

static void conclude_attempt(struct job *job);

/* Removes the first job from r->slow, and returns it. */
static struct job *take_slow(struct round *r)
{
	struct job *job = r->slow;

	r->slow = job->next_postponed;
	job->patience->postponed--;
	return job;
}

/* Sets the cost that the search must reach before a postponed job gets its full wall-clock limit. */
static void delay_slow(struct round *r, const struct job *job)
{
	r->slow_due_us = r->en->searching.cost_us + (uint64_t)job->trial.cfg.timeout_s * 1000000;
}

/* Goes on with a job of r->slow if it is due, or if no new trial will start. Returns whether it has done so. */
static bool resume_slow(struct round *r)
{
	if (!r->slow || !has_room(r) || (!r->closed && r->en->searching.cost_us < r->slow_due_us))
		return false;
	delay_slow(r, r->slow);
	conclude_attempt(take_slow(r));
	return true;
}

static void fill_lanes(struct round *r)
{
	while (may_go_on(r->en) && r->running < width(r)) {
		close_at_limit(r);
		if (resume_slow(r))
			continue;
		resume_costly(r);
		r->en->lane = first_free_lane(r);
		if (!has_room(r) || (!r->ready && (r->closed || !take_next(r))))
			return;
		start(r, r->ready);
		r->ready = NULL;
	}
}

/* ---- the end of a trial ---- */

static void release(const struct round *r, struct job *job)
{
	if (r->source->release && !job->is_copy)
		r->source->release(r->source->ctx, &job->trial);
	confirm_release(r->en, job);
	job_files_release(r->en, job);
	trial_clear(&job->trial);
	free(job);
}

/* Kills and releases the trials of `r` whose index is at least `from_index`, and those past their deadline. */
static void drop_trials(struct round *r, uint64_t from_index)
{
	for (unsigned lane = 0; lane < r->nlanes; lane++) {
		struct job *job = job_in(r, lane);

		if (!job || job->round != r || (job->trial.index < from_index && !patience_drops(r->en, job)))
			continue;
		lanes_drop(r->lanes, lane);
		r->running--;
		release(r, job);
	}
	if (r->ready && r->ready->trial.index >= from_index) {
		release(r, r->ready);
		r->ready = NULL;
	}
	if (from_index && !r->en->tally.found && !(r->en->tally.enough && tally_bad(&r->en->tally)))
		return;
	/* The verdict no longer needs the postponed runs. */
	if (r->costly)
		release(r, r->costly);
	r->costly = NULL;
	while (r->slow)
		release(r, take_slow(r));
}

/* Returns whether -until-fail stops the search at this trial. */
static bool stops_search(const struct source *source, const struct trial *t)
{
	return source->until_fail && outcome_is_bad(&t->res) && !t->known && !t->unclear &&
	       !(source->outlasts_unclear && outcome_unclear(&t->res));
}

static void count(struct round *r, const struct trial *t)
{
	struct tally *tally = &r->en->tally;
	const struct run_options *o = r->en->o;

	tally_add(tally, t);
	if (o->max_failures && tally_bad(tally) >= o->max_failures)
		r->closed = tally->enough = true;
	/* Earlier trials go on, because the first one that is found must not depend on -j. */
	if (stops_search(r->source, t) || (tally->needs_match && t->res.matched_output)) {
		r->closed = tally->found = true;
		r->drop_from = MIN(r->drop_from, t->index);
	}
}

static void report(const struct round *r, struct trial *t)
{
	reporter_note_excused(&r->en->reporter, t, r->en->journal != NULL);
	if (r->en->journal)
		journaling_add(r->en, t);
	reporter_trial(&r->en->reporter, t);
}

static void finish(struct round *r, struct job *job)
{
	struct engine *en = r->en;
	struct trial *t = &job->trial;

	if (t->res.cls != CLASS_PASS && en->o->env_from_caller)
		env_hint_add(&t->res.hints, t->res.missed_variables, en->o->env.v, environ);
	t->switched = json_array_size(t->cfg.switches) > 0;
	r->source->result(r->source->ctx, t);
	ENSURE(!t->dir || r->source->stores);
	ENSURE(!t->postponed || (t->kept && !r->source->aside));
	if (!r->source->aside && !t->postponed)
		count(r, t);
	if (!r->source->aside)
		job_files_deliver(en, job);
	if (t->dir)
		job_files_store(en, job);
	if (!r->source->aside && !t->postponed)
		report(r, t);
	if (!t->kept)
		release(r, job);
	drop_trials(r, r->drop_from);
}

void engine_settle(struct engine *en, struct trial *t)
{
	struct job *job = container_of(t, struct job, trial);
	struct round *r = job->round;

	ENSURE(t->kept && r == looping && r->en == en);
	if (t->postponed) {
		count(r, t);
		report(r, t);
	}
	release(r, job);
	drop_trials(r, r->drop_from);
}

/*
 * Returns the cost of the run that has just ended under the wall-clock limit `limit_s`. A run that reaches it may have
 * made few syscalls, so it costs that limit. If the host has starved it, it costs nothing, because it is then repeated.
 */
static uint64_t cost_of(const struct trial *t, int64_t limit_s)
{
	const int64_t limit_us = limit_s * 1000000, cpu_us = t->res.supervisor_us + t->res.guests_us;

	if (!t->timed_out)
		return run_cost_us(&t->res);
	return 2 * cpu_us >= limit_us ? (uint64_t)limit_us : 0;
}

static void add_run(struct spent *spent, const struct trial *t, int64_t limit_s)
{
	spent->runs++;
	spent->cost_us += cost_of(t, limit_s);
	spent->real_ms += t->res.real_ms;
}

/* Charges the run that has just ended to the search or to explaining, and to its side job if it has one. */
static void charge(const struct job *job, int64_t limit_s)
{
	struct round *command = job->round->command;
	const bool is_side = job->round != command;

	add_run(is_side || job->suspect ? &command->en->explaining : &command->en->searching, &job->trial, limit_s);
	if (is_side)
		add_run(&command->side->spent, &job->trial, limit_s);
}

/*
 * Decides what follows a job's attempt: restarts it with other settings, postpones it for making too many syscalls,
 * repeats it to confirm its failure, or delivers its result.
 */
static void conclude_attempt(struct job *job)
{
	struct round *r = job->round;

	if (job->is_copy) {
		release(r, job);
	} else if (full_disk_ended(&job->trial.res)) {
		err_set(&r->en->e, 0, "%s", job->trial.res.message);
		release(r, job);
	} else if (restart_prepare(r->en, r->source, job)) {
		start(r, job);
	} else if (job->trial.res.too_costly && !r->costly && !r->en->tally.found) {
		r->costly = job;
		r->source->set_aside(r->source->ctx, &job->trial);
	} else if (job->trial.res.too_costly && patience_finishes_all(r->en)) {
		r->source->set_aside(r->source->ctx, &job->trial);
		patience_resume(r->en, job);
		start(r, job);
	} else if (confirm_begin(r->en, job)) {
		job_files_attach(r->en, r->source, job);
		start(r, job);
	} else {
		if (job->suspect)
			confirm_end(r->en, r->source, job);
		finish(r, job);
	}
}

/* Puts off the repetition of a job that has reached the lowered wall-clock limit `limit_s`. */
static void postpone_slow(struct round *r, struct job *job, int64_t limit_s)
{
	if (!r->en->o->quiet)
		reporter_message(&r->en->reporter,
				 "run %" PRIu64 " has not ended after %" PRId64
				 " s; it is repeated later with more time",
				 job->trial.run, limit_s);
	if (!r->slow)
		delay_slow(r, job);
	job->next_postponed = r->slow;
	r->slow = job;
	job->patience->postponed++;
	r->source->set_aside(r->source->ctx, &job->trial);
}

/* Charges the attempt of a job that has just ended, and concludes it now or later. */
static void run_ended(struct job *job)
{
	struct round *r = job->round;
	const int64_t limit_s = job->trial.cfg.timeout_s;

	r->running--;
	patience_restore(job);
	charge(job, limit_s);
	r->costly_debt = patience_debt(r->costly_debt, job);
	if (!job->is_copy && !r->closed && patience_postpones(r->source, job, limit_s))
		postpone_slow(r, job, limit_s);
	else
		conclude_attempt(job);
}

/* ---- all trials of a source ---- */

/*
 * After Ctrl-C, interrupts the oldest run and prints where it was. Among many runs it does so only for one that has
 * taken long, because only that is a likely reason for the interrupt.
 */
static void show_position(struct round *r)
{
	enum { LONG_RUN_MS = 5000 };
	struct buf position = {0};

	lanes_interrupt(r->lanes, r->source->count == 1 ? 0 : LONG_RUN_MS, &position);
	reporter_position(&r->en->reporter, &position);
	buf_clear(&position);
}

static void show_progress(struct round *r)
{
	const int64_t now = sweep_now_ms();

	if (r->source->progress && now - r->shown_ms >= PROGRESS_MS) {
		r->shown_ms = now;
		r->source->progress(r->source->ctx);
	}
}

/* Drops the trials that are of no interest any more. After a signal or an error, that is all of them. */
static void drop_unwanted(struct round *r)
{
	drop_trials(r, may_go_on(r->en) ? r->drop_from : 0);
}

/* Starts as many of the round's trials as may run now. Returns false if the round has none left. */
static bool advance(struct round *r)
{
	drop_unwanted(r);
	fill_lanes(r);
	if (!may_go_on(r->en)) /* a trial that could not be started holds its lane too */
		drop_trials(r, 0);
	return r->running || r->ready || r->costly || r->slow || (!r->closed && may_go_on(r->en));
}

/*
 * Lets the side jobs work in the order that the source chooses, until one needs a run or the source chooses none. A
 * signal ends the wait of every side job, but each may then ask for further runs, to store what it has found.
 */
static void serve_side_jobs(struct round *r)
{
	const struct source *source = r->source;

	/* A choice while all lanes are busy would depend on when the wait for them has woken up. */
	while (source->side_job && (r->side || has_room(r))) {
		struct round *own;

		if (may_go_on(r->en))
			close_at_limit(r);
		r->side = r->side ?: source->side_job(source->ctx, r->closed || !may_go_on(r->en));
		if (!r->side)
			return;
		own = r->side->round;
		if (own && own->signals != r->signals)
			own->en->tally.signal = r->en->tally.signal;
		if (own && advance(own))
			return;
		side_job_resume(r->side);
		r->side = NULL;
	}
}

/* Gives the free lanes to side jobs and to the source. Returns false if neither has any work left. */
static bool deal_lanes(struct round *r)
{
	bool has_trials;

	drop_unwanted(r);
	serve_side_jobs(r);
	has_trials = advance(r);
	if (!r->running) /* the source may have ended just now */
		serve_side_jobs(r);
	return has_trials || r->side;
}

static void note_signal(struct round *r, int number)
{
	r->en->tally.signal = number;
	r->signals++;
	if (number == SIGINT && !r->en->o->cfg.gdb)
		show_position(r);
}

/* Waits for a run to end or for a signal, but for a quarter of a second at most, and handles that. */
static void handle_news(struct round *r)
{
	struct engine *en = r->en;
	const int64_t began_ms = sweep_now_ms();
	struct trial *t = NULL;
	int number = 0;

	/* A closed pipe ends a command of many runs, but only after the one run that a report needs. */
	if (!en->tally.signal && !r->source->aside && r->source->count > 1 && en->tally.done)
		number = closed_pipe_signal();
	if (!number)
		t = lanes_wait(r->lanes, &number);
	en->tally.elapsed_ms = elapsed_ms_at(r, sweep_now_ms());
	en->held_ms += r->running ? 0 : sweep_now_ms() - began_ms;
	if (number)
		note_signal(r, number);
	if (t)
		run_ended(container_of(t, struct job, trial));
}

/* Makes the runs of the command's round and of all side jobs, until none is left. This is the engine's only loop. */
static void run_round(struct round *r)
{
	ENSURE(!looping);
	looping = r;
	while (deal_lanes(r)) {
		if (!r->side)
			warm_lanes(r);
		show_progress(r);
		handle_news(r);
	}
	looping = NULL;
}

/* Hands the round of the current side job to the loop, and returns when that has made all its runs. */
static void await_round(struct round *r)
{
	r->command = looping;
	r->lanes = looping->lanes;
	r->nlanes = looping->nlanes;
	r->signals = looping->signals;
	side_job_current()->round = r;
	side_job_suspend();
	ENSURE(!r->running && !r->ready && !r->costly);
}

/* Loads once what every supervisor inherits: the busy-wait sites and the analysis cache. */
static void prepare_round(struct engine *en, const struct source *source)
{
	const struct run_config *cfg = &en->o->cfg;
	struct err e = {0};

	if (cfg->sites) /* those of a run directory */
		en->sites = *cfg->sites;
	else if (sites_load(&en->sites, &e) < 0 && !en->started)
		reporter_message(&en->reporter, "%s", e.msg);
	if (!ARCH_X86_CODE && en->sites.n) { /* a checkout may be shared with another host */
		if (!en->started)
			reporter_message(&en->reporter, "stored busy-wait sites are ignored on " ARCH_NAME);
		en->sites.n = 0;
	}
	if (source->count > 1) /* a single run would pay for digests, and find nothing */
		memo_open();
}

bool engine_run(struct engine *en, const struct source *source)
{
	struct round r = {.en = en, .source = source, .drop_from = UINT64_MAX, .command = &r};

	if (json_is_string(en->o->cfg.switches))
		switch_auto_profile(en);
	if (!may_go_on(en) || !source->count)
		return may_go_on(en);
	prepare_round(en, source);
	r.earlier_ms = en->tally.elapsed_ms;
	r.started_ms = r.shown_ms = sweep_now_ms();
	if (side_job_current()) {
		await_round(&r);
		return may_go_on(en);
	}
	r.nlanes = source->side_job ? (unsigned)en->o->jobs : width(&r);
	r.lanes = lanes_open(engine_simulator, r.nlanes, &en->e);
	if (!r.lanes)
		return false;
	run_round(&r);
	lanes_close(r.lanes, source->keeps_snapshots && may_go_on(en));
	status_line_hide();
	return may_go_on(en);
}

/* ---- the command ---- */

void engine_keep_journal(struct engine *en, struct journal *journal)
{
	en->journal = journal;
	en->tally.partial = journal;
	if (journal)
		journaling_begin(en);
}

bool engine_take_error(struct engine *en, struct err *e)
{
	if (!*en->e.msg)
		return false;
	*e = en->e;
	en->e = (struct err){0};
	return true;
}

int engine_close(struct engine *en)
{
	struct tally *tally = &en->tally;
	struct last_line last = {0};
	int status;

	if (!looping && en->more_tests && may_go_on(en))
		snapshots_end_test();
	else if (!looping)
		snapshots_end();
	if (*en->e.msg) {
		reporter_message(&en->reporter, "%s", en->e.msg);
		en->reporter.document.error = xstrdup(en->e.msg);
		tally_worsen(tally, STATUS_HARNESS);
	}
	if (en->journal)
		journaling_end(en);
	reporter_complete_tally(&en->reporter, tally);
	if (en->started || en->reporter.document.ntests || !*en->e.msg) {
		reporter_end(&en->reporter, tally);
		last = en->reporter.last_line;
	}
	status = en->o->files.exec.command && tally->done ? en->exec_status : (int)tally_status(tally);
	status = reporter_write_coverage(&en->reporter, status);
	if (!reporter_clear(&en->reporter) || en->copy_failed || journal_failed(en->journal))
		status = STATUS_HARNESS;
	last_line_print(&last, status);
	if (en->trace_file >= 0)
		close(en->trace_file);
	tally_clear(tally);
	knowledge_clear(&en->known);
	groups_clear(&en->confirmed);
	groups_clear(&en->patience.endless);
	return status;
}
