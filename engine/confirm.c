/*
 * Confirms failures. A failure is real only if the program shows it without simrun's *instruments*: snapshots, profiles
 * and line coverage. So a search repeats the first failure of each group as a *plain* run, which has none of them.
 */
#include "engine/job.h"

#include "base/mem.h"
#include "run/result.h"
#include "run/result/conversation/conversation.h"
#include "store/rundir/rundir.h"

#include <inttypes.h>
#include <stdlib.h>

enum instrument { SNAPSHOTS = 1 << 0, THREAD_PROFILE = 1 << 1, STORE_PROFILE = 1 << 2, LINE_COVERAGE = 1 << 3 };

static const char *const instrument_names[] = {"snapshots", "thread profiles", "store profiles", "line coverage"};

static unsigned instruments_of(const struct trial *t)
{
	return (t->res.branch.is_branch ? SNAPSHOTS : 0) | (t->cfg.thread_profile ? THREAD_PROFILE : 0) |
	       (t->cfg.store_profile ? STORE_PROFILE : 0) | (t->res.had_line_breakpoints ? LINE_COVERAGE : 0);
}

static void remove_instruments(struct run_config *cfg, unsigned instruments)
{
	if (instruments & SNAPSHOTS)
		cfg->snapshot_points = NULL;
	if (instruments & THREAD_PROFILE)
		cfg->thread_profile = NULL;
	if (instruments & STORE_PROFILE)
		cfg->store_profile = NULL;
	if (instruments & LINE_COVERAGE)
		cfg->covers_lines = false;
}

void confirm_ban(const struct engine *en, struct run_config *cfg)
{
	remove_instruments(cfg, en->banned);
}

/* Returns whether the run failed, ended in an error, or printed the line that -until-output looks for. */
static bool is_find(const struct run_result *res)
{
	return outcome_is_bad(res) || res->matched_output;
}

/*
 * Moves the job's failed result to job->suspect, and prepares the job to run again without snapshots, profiles or line
 * coverage, to see whether those caused the failure.
 */
static void make_plain(struct job *job)
{
	struct trial *t = &job->trial;

	ENSURE(!job->suspect);
	job->suspect = xnew(struct job);
	*job->suspect =
		(struct job){.trial = {.cfg = t->cfg, .res = t->res}, .sites = job->sites, .own_trace = job->own_trace};
	job->suspect->trial.cfg.sites = &job->suspect->sites;
	if (t->records_find && !verdict_by_host(&t->res))
		t->cfg.conversation = CONVERSATION_OF_FIND;
	t->res = (struct run_result){0};
	t->cfg.trace_fd = t->cfg.output_fd = job->own_trace = -1;
	t->cfg.files = NULL;
	remove_instruments(&t->cfg, ~0u);
}

bool confirm_begin(struct engine *en, struct job *job)
{
	struct trial *t = &job->trial;

	t->cfg.shows_early_deaths = false; /* the run has shown them, and no repetition is to do so again */
	/* Those two classes are reports about simrun or about -check, which one more run cannot refute. */
	if (!t->confirm || !is_find(&t->res) || t->res.cls == CLASS_HARNESS || t->res.cls == CLASS_NONDETERMINISM)
		return false;
	if (!instruments_of(t) || job->reached_short_limit || groups_cover(&en->confirmed, &t->res))
		return false;
	make_plain(job);
	return true;
}

static void move_buf(struct buf *to, struct buf *from)
{
	buf_clear(to);
	*to = *from;
	*from = (struct buf){0};
}

/* Stores the job's run as .simrun/disturbed-SEED-NUMBER with `suffix`. Returns that path, which the caller frees. */
static char *keep_run(struct engine *en, struct job *job, uint64_t number, const char *suffix)
{
	char *own = job->trial.dir;
	char *name =
		xasprintf(RUNDIR_PARENT "/disturbed-%" PRIu64 "-%" PRIu64 "%s", job->trial.cfg.seed, number, suffix);

	job->trial.dir = xstrdup(name);
	job_files_store(en, job);
	free(job->trial.dir);
	job->trial.dir = own;
	return name;
}

/*
 * Handles a failure that disappeared when its run was repeated without snapshots, profiles and line coverage. Turns off
 * the likely culprit among those for later runs, stores both runs, and prints a warning.
 */
static void note_disturbance(struct engine *en, const struct source *source, struct job *job)
{
	const struct trial *suspect = &job->suspect->trial;
	unsigned blamed = instruments_of(suspect);
	struct buf names = {0};
	char *failed, *plain;

	/*
	 * Blame snapshots only if nothing else was used. A program can see a patch in its code, but should not see a
	 * snapshot. If it does, it will fail again.
	 */
	if (blamed != SNAPSHOTS)
		blamed &= ~SNAPSHOTS;
	if (blamed != LINE_COVERAGE) /* likewise, a profile changes more of the code */
		blamed &= ~LINE_COVERAGE;
	if (!(blamed & ~en->banned))
		return; /* the run had started before the ban */
	en->banned |= blamed;
	if (blamed & LINE_COVERAGE)
		line_store_close(); /* or the first run of each family would still take it */
	for (unsigned i = 0; i < ARRAY_LEN(instrument_names); i++)
		if (blamed & 1u << i)
			buf_addf(&names, "%s%s", names.len ? " and " : "", instrument_names[i]);
	failed = keep_run(en, job->suspect, job->trial.index + 1, "");
	plain = keep_run(en, job, job->trial.index + 1, ".plain");
	reporter_message(&en->reporter,
			 "warning: simrun disturbed the program: a run fails with %s (%s), but not without (%s); "
			 "the search goes on without %s",
			 names.data, failed, plain, names.data);
	if (!source->knows || !source->knows(source->ctx, &suspect->res))
		gap_add(&en->tally.gaps, GAP_DISTURBED, names.data);
	buf_clear(&names);
	free(failed);
	free(plain);
}

/*
 * Returns whether the run `suspect` timed out, and its repetition `plain` took at least half of that wall-clock limit.
 * The host's load alone can make one run take twice as long as another.
 */
static bool is_borderline_timeout(const struct trial *suspect, const struct run_result *plain)
{
	return suspect->res.cls == CLASS_TIMEOUT && 2 * plain->real_ms >= suspect->cfg.timeout_s * 1000;
}

void confirm_end(struct engine *en, const struct source *source, struct job *job)
{
	struct run_result *plain = &job->trial.res, *suspect = &job->suspect->trial.res;

	if (!is_find(plain)) {
		if (is_borderline_timeout(&job->suspect->trial, plain))
			reporter_message(&en->reporter,
					 "warning: a run exceeded the wall-clock limit of %" PRId64
					 " s, but ended after %.1f s when repeated; raise -timeout",
					 job->suspect->trial.cfg.timeout_s, (double)plain->real_ms / 1000);
		else
			note_disturbance(en, source, job);
		return;
	}
	groups_add(&en->confirmed, job->trial.cfg.seed, plain);
	if (plain->hash != suspect->hash)
		return;
	/* It was the same run, so the search may still learn from what the instruments saw. */
	move_buf(&plain->stores, &suspect->stores);
	move_buf(&plain->threads, &suspect->threads);
}

void confirm_release(struct engine *en, struct job *job)
{
	if (!job->suspect)
		return;
	job_files_release(en, job->suspect);
	trial_clear(&job->suspect->trial);
	free(job->suspect);
}
