/*
 * Restarts a run that has ended with the request to be made again with another configuration.
 *
 * One such restart takes a second sample of a busy loop whose path does not repeat within 57,344 instructions. That
 * sample fails if the loop begins more than 65,536 instructions into its time slice, if a switch or profile traps
 * during it, or if the thread is in or just after a signal handler. The site from the first sample then stays, and two
 * runs can get different sites.
 */
#include "engine/job.h"

#include "base/mem.h"
#include "report/find/debug_files.h"
#include "run/config/paths.h"
#include "run/result.h"

#include <inttypes.h>
#include <string.h>

enum { SITE_RESTARTS_MAX = 16, DATE_RESTARTS_MAX = 32 };
/* Only a nondeterministic run asks about more exits. It then fails by the exit that has no answer. */
enum { EXIT_CHECKS_MAX = EXPECTED_EXITS_MAX + 2 };

static void note_site(struct engine *en, const struct trial *t, bool announce)
{
	const struct site *site = &t->res.site;
	struct err e = {0};

	if (!sites_remember(&en->sites, site)) /* a run on another lane has found it, too */
		return;
	if (!en->o->cfg.sites && sites_note(site, &e) < 0 && announce)
		reporter_message(&en->reporter, "%s", e.msg);
	if (announce)
		reporter_message(&en->reporter,
				 "seed %" PRIu64 " restarts: a thread spins without a syscall at %s+0x%" PRIx64
				 ", recorded in " RUNDIR_PARENT "/sites.json",
				 t->cfg.seed, site->file, (uint64_t)site->offset);
}

/*
 * Returns whether the busy-wait site that the run has found is in JIT-compiled code, and the job has restarted for a
 * site before, as when the compiler has moved a loop to its next tier. The loop is then not sampled a second time: an
 * earlier tier may pass the new site too, and a restart repeats the work of all earlier tiers.
 */
static bool is_later_tier(const struct job *job)
{
	return job->trial.res.site.generated && job->site_restarts;
}

/*
 * Warns once that a seed's hash may depend on sites.json. A stored run gets no warning, because it has its sites in
 * run.json.
 */
static void warn_of_site(struct engine *en)
{
	if (en->warned_of_site || en->o->cfg.sites)
		return;
	en->warned_of_site = true;
	reporter_message(&en->reporter, "a run used a busy-wait site, so a seed's hash may depend on " RUNDIR_PARENT
					"/sites.json; simrun replay repeats a run without that file");
}

/*
 * Prepares the restart of a run in which a thread spun without a syscall: either requests a second sample of the loop,
 * or adds the busy-wait site that the run has found. `resampled` says that this attempt was the second sample.
 */
static void learn_site(struct engine *en, struct job *job, bool resampled, bool announce)
{
	struct run_config *cfg = &job->trial.cfg;
	struct run_result *res = &job->trial.res;

	if (!resampled && res->sample.turn && !res->sample.exact && !is_later_tier(job)) {
		job->first_choice = res->site;
		cfg->resample = res->sample;
		memcpy(cfg->echoed, res->echoed, sizeof cfg->echoed);
		return;
	}
	if (resampled && !res->sample.turn)
		res->site = job->first_choice;
	note_site(en, &job->trial, announce);
	sites_add(&job->sites, &res->site);
	cfg->find_sites = ++job->site_restarts < SITE_RESTARTS_MAX && job->sites.n < SITES_MAX;
	memset(cfg->echoed, 0, sizeof cfg->echoed);
}

/*
 * Returns whether the run exceeded a resource limit only because simrun chose to make many runs at once. If so, raises
 * the run's limit, and lowers the command's number of jobs.
 */
static bool raise_shared_limit(struct engine *en, struct trial *t)
{
	struct run_options *o = en->o;
	const enum limit_kind kind = t->res.limit;
	struct run_limits limits = o->cfg.limits;
	uint64_t jobs = o->chosen_jobs;

	if (t->res.cls != CLASS_LIMIT || !jobs)
		return false;
	while (jobs > 1 && limits.max[kind] <= t->cfg.limits.max[kind])
		limits_default(&limits, host_capacity(), jobs /= 2);
	if (limits.max[kind] <= t->cfg.limits.max[kind])
		return false;
	if (jobs < o->jobs) {
		reporter_message(&en->reporter, "a run needs more than its share of -max-%s; going on with -j %" PRIu64,
				 limit_name(kind), jobs);
		o->jobs = jobs;
	}
	o->chosen_jobs = jobs;
	o->cfg.limits = t->cfg.limits = limits;
	return true;
}

static bool is_cut_short(const struct trial *t)
{
	return t->res.shutdown == SHUTDOWN_SKIPPED;
}

/*
 * Turns on faults_after_setup for the whole command, after a guest has executed `simrun workload`. That command always
 * declares the end of set-up, so faults can wait for it.
 */
static void learn_of_workload(struct engine *en, struct trial *t)
{
	enum { LONG_PREPARATION_CALLS = 10000 };

	if (t->res.calls >= LONG_PREPARATION_CALLS && !en->o->quiet)
		reporter_message(&en->reporter, "the run begins again at simrun workload; "
						"\"faults_after_setup\": true in simrun.json saves that time");
	en->o->scenario.faults_after_setup = true;
	t->cfg.stops_at_workload = t->cfg.shows_early_deaths = false;
}

void restart_begin_auxiliary(struct job *job)
{
	struct run_config *cfg = &job->trial.cfg;

	ENSURE(job->nsaved < ARRAY_LEN(job->saved_cfg));
	memcpy(&job->saved_cfg[job->nsaved++], cfg, sizeof *cfg); /* family_key() hashes the padding too */
	cfg->snapshot_points = NULL;
	cfg->until_output = cfg->until_event = NULL;
	cfg->until_calls = 0;
	cfg->check_ns = cfg->until_ns = 0;
	cfg->guest_out = cfg->guest_err = -1;
	cfg->verbose = cfg->shows_early_deaths = false;
	cfg->gdb = cfg->pcap = nullptr;
	cfg->files = nullptr;
	cfg->covers_lines = cfg->stops_at_workload = false;
}

void restart_end_auxiliary(struct job *job)
{
	ENSURE(job->nsaved);
	memcpy(&job->trial.cfg, &job->saved_cfg[--job->nsaved], sizeof job->trial.cfg);
}

/*
 * Prepares the next attempt of a run whose workload was still running at the end of the duration, after faults. Unless
 * the engine knows whether the workload ends by itself, that attempt is a run without faults. It has a fixed seed and
 * the default values of -vary, so that the answer does not depend on which run asks first.
 */
static void seek_workload_end(const struct engine *en, struct job *job)
{
	struct run_config *cfg = &job->trial.cfg;

	memcpy(cfg->echoed, job->trial.res.echoed, sizeof cfg->echoed);
	cfg->workload_end = en->workload_end;
	if (cfg->workload_end != WORKLOAD_END_UNKNOWN)
		return;
	restart_begin_auxiliary(job);
	job->seeks_workload_end = true;
	cfg->workload_end = WORKLOAD_ENDLESS;
	cfg->seed = 1;
	cfg->env = cfg->test ? cfg->env : en->o->cfg.env;
	cfg->faults = NULL;
	cfg->switches = NULL;
}

/*
 * Takes the answer from the run of seek_workload_end(), and gives the job its own configuration again. Returns false if
 * simrun or its host ended that run. That is no answer, so the error becomes the job's result.
 */
static bool learn_workload_end(struct engine *en, struct job *job)
{
	const struct run_result *res = &job->trial.res;
	const bool has_answer = !verdict_by_host(res);

	if (has_answer)
		en->workload_end = res->cls == CLASS_PASS && !res->horizon ? WORKLOAD_FINITE : WORKLOAD_ENDLESS;
	restart_end_auxiliary(job);
	job->trial.cfg.workload_end = en->workload_end;
	job->seeks_workload_end = false;
	return has_answer;
}

/*
 * Returns whether debug files were just fetched for the run's stacks, and the run should be repeated to use them. That
 * can happen twice, because a debug file may name a second one, of dwz. A run that the host ended, or with -gdb or
 * -exec, is not repeated.
 */
static bool got_debug_files(struct engine *en, struct job *job)
{
	const struct trial *t = &job->trial;

	return debug_files_review(&t->res, &en->reporter) && !verdict_by_host(&t->res) && !t->cfg.gdb &&
	       !t->res.exec_ran && job->debug_restarts++ < 2;
}

bool restart_prepare(struct engine *en, const struct source *source, struct job *job)
{
	struct run_config *cfg = &job->trial.cfg;
	struct run_result *res = &job->trial.res;
	const bool resampled = cfg->resample.turn;

	memset(&cfg->resample, 0, sizeof cfg->resample); /* family_key() hashes the padding too */
	if (res->branch.abandoned) {
		cfg->snapshot_points = NULL;
	} else if (res->again) {
		learn_site(en, job, resampled, !source->aside);
	} else if (raise_shared_limit(en, &job->trial) || patience_throttles(job) ||
		   (!run_wants_restart(res) &&
		    (patience_extends(en, source, job) || patience_repeats(job) || got_debug_files(en, job)))) {
		memcpy(cfg->echoed, res->echoed, sizeof cfg->echoed);
		cfg->shows_early_deaths = false;
	} else if (res->needs_workload_end) {
		seek_workload_end(en, job);
	} else if (res->unmeasured_exit && job->exit_checks++ < EXIT_CHECKS_MAX) {
		exit_check_begin(job);
	} else if (cfg->zeroed_exit && !run_wants_restart(res)) {
		if (!exit_check_end(job))
			return false;
	} else if (job->seeks_workload_end && !run_wants_restart(res)) {
		if (!learn_workload_end(en, job))
			return false;
	} else if (res->needs_copies) { /* it writes a hard link that a reader has mapped */
		run_set_behaviour(cfg, BEHAVIOUR_MAPS_LINKED_FILES, false);
		memcpy(cfg->echoed, res->echoed, sizeof cfg->echoed);
	} else if (res->met_workload) {
		learn_of_workload(en, &job->trial);
		memcpy(cfg->echoed, res->echoed, sizeof cfg->echoed);
	} else if (!res->later_epoch_s && (res->next_leftover_check || cfg->leftover_check == LEFTOVER_CONTROL)) {
		leftover_check_next(job);
	} else if (res->too_costly && (res->cls != CLASS_PASS || res->matched_output)) {
		cfg->until_calls = 0; /* only the whole run can be a find */
	} else if (is_cut_short(&job->trial) && (outcome_of(res) != OUTCOME_PASSED || res->matched_output)) {
		/* A replay would go on, so only the whole run can be a find. */
		cfg->ends_at_verdict = false;
	} else if (res->later_epoch_s) { /* it met a file that is newer than its date */
		cfg->epoch_s = res->later_epoch_s;
		cfg->epoch_follows = ++job->date_restarts < DATE_RESTARTS_MAX;
		memcpy(cfg->echoed, res->echoed, sizeof cfg->echoed);
	} else {
		cfg->until_calls = res->unmeasured_exit = 0;
		if (res->too_costly)
			snprintf(res->no_evidence, sizeof res->no_evidence,
				 "it was stopped, because it cost many times the usual");
		if (res->used_site)
			warn_of_site(en);
		return false;
	}
	run_result_clear(res);
	job_files_rewind(en, job);
	return true;
}
