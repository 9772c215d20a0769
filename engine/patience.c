/*
 * Decides how long runs may take. A run that computes or waits forever ends only at the wall-clock limit, which must
 * allow for a busy host. So a search's runs first get a short limit, and a run that reaches it is repeated with the
 * full limit. If it then ends, it was only slow, and no further run gets the short limit. If it does not, later runs
 * that reach the short limit need no repetition: either they only serve a search, which draws no conclusion from them,
 * or they have the symptom of a timeout that was reported. In a hunt that is limited by time, the repetition waits
 * until other runs have had as much time as it may take.
 *
 * A hunt's runs also stop at a number of syscalls. Such a run is *costly*. engine.c postpones it, unless -throttle
 * makes it affordable.
 */
#include "engine/job.h"

#include "base/mem.h"

#include <inttypes.h>

enum { SHORT_FACTOR = 10, SHORT_EXTRA_S = 3, STORM_SHARE = 10 };

/* Returns the wall-clock time that the job should take, if a usual run takes `usual_ms`. */
static int64_t expected_ms(const struct job *job, int64_t usual_ms)
{
	return usual_ms * MAX(job->trial.growth, 1u);
}

void patience_allow_growth(const struct engine *en, const struct source *source, struct job *job)
{
	if (job->trial.growth > 1)
		job->trial.cfg.timeout_s = engine_time_limit_s(en->o, expected_ms(job, source->usual_ms));
}

void patience_shorten(struct job *job, int64_t usual_ms)
{
	struct run_config *cfg = &job->trial.cfg;
	/* While one such run is postponed, the next one that is slow is probably endless too. */
	const int64_t extra_s = job->patience->postponed ? 1 : SHORT_EXTRA_S;
	const int64_t short_s = extra_s + SHORT_FACTOR * expected_ms(job, usual_ms) / 1000;

	ENSURE(!job->whole_limit_s);
	if (!job->trial.may_be_cut || !usual_ms || short_s >= cfg->timeout_s || job->patience->met_slow_run)
		return;
	/* a profiled run is many times slower */
	if (job->was_cut || job->suspect || cfg->thread_profile || cfg->store_profile)
		return;
	job->whole_limit_s = cfg->timeout_s;
	cfg->timeout_s = short_s;
}

void patience_restore(struct job *job)
{
	struct trial *t = &job->trial;

	/* A supervisor that had to be killed reports no time. */
	t->timed_out = t->res.cls == CLASS_TIMEOUT && (!t->res.real_ms || t->res.real_ms >= t->cfg.timeout_s * 900);
	job->reached_short_limit = job->whole_limit_s && t->timed_out;
	t->cfg.timeout_s = job->whole_limit_s ?: t->cfg.timeout_s;
	job->whole_limit_s = 0;
}

static bool needs_repetition(const struct job *job)
{
	const struct patience *p = job->patience;

	if (!job->reached_short_limit)
		return false;
	return job->is_aside ? !p->met_endless_run && !p->postponed : !groups_cover(&p->endless, &job->trial.res);
}

bool patience_postpones(const struct source *source, const struct job *job, int64_t limit_s)
{
	/* If more runs reach the limit, they may all be merely slow, which only a repetition shows. */
	constexpr unsigned POSTPONED_MAX = 3;
	const struct run_result *res = &job->trial.res;
	/* A usual run that a busy host has starved has had less CPU time than this, and will end when it is repeated.
	 */
	const bool has_computed = SHORT_FACTOR / 2 * (res->supervisor_us + res->guests_us) >= limit_s * 1000000;

	return source->set_aside && source->for_ms && !job->trial.control && !job->is_costly && has_computed &&
	       needs_repetition(job) && !run_wants_restart(res) && job->patience->postponed < POSTPONED_MAX;
}

bool patience_repeats(struct job *job)
{
	struct patience *p = job->patience;
	struct trial *t = &job->trial;

	if (t->res.too_costly)
		return false;
	if (job->was_cut && !t->timed_out) {
		p->met_slow_run = true;
	} else if (job->was_cut) {
		p->met_endless_run = true;
		if (!job->is_aside)
			groups_add(&p->endless, t->cfg.seed, &t->res);
	}
	if (!needs_repetition(job))
		return false;
	/* Without these instruments, the repetition is also the confirmation. */
	t->cfg.snapshot_points = NULL;
	t->cfg.covers_lines = false;
	return job->was_cut = true;
}

/*
 * Extends the limit of a run that timed out with less than half a CPU, by the factor by which the host has slowed it.
 * The limit comes from the first run, and the host may have been idle then. A run with almost no CPU time is blocked,
 * not starved, and gets no extension.
 */
bool patience_extends(const struct engine *en, const struct source *source, struct job *job)
{
	enum { STARVED_SHARE = 2, BLOCKED_SHARE = 200, MAX_FACTOR = 5 };
	struct trial *t = &job->trial;
	const int64_t limit_s = t->cfg.timeout_s, cpu_ms = (t->res.supervisor_us + t->res.guests_us) / 1000;

	if (!t->timed_out || job->reached_short_limit || job->is_aside || limit_s >= en->o->cfg.timeout_s ||
	    limit_s != engine_time_limit_s(en->o, expected_ms(job, source->usual_ms)))
		return false;
	if (cpu_ms * STARVED_SHARE >= t->res.real_ms || cpu_ms * BLOCKED_SHARE <= t->res.real_ms)
		return false;
	t->cfg.timeout_s = MIN(limit_s * MIN(t->res.real_ms / cpu_ms, MAX_FACTOR), en->o->cfg.timeout_s);
	return job->was_cut = true;
}

bool patience_throttles(struct job *job)
{
	struct trial *t = &job->trial;

	if (!t->res.too_costly || t->cfg.throttle || !t->throttle_from_ns ||
	    t->res.storm_waits < t->res.calls / STORM_SHARE)
		return false;
	t->cfg.throttle_from_ns = t->throttle_from_ns;
	return t->cfg.throttle = true;
}

void patience_resume(struct engine *en, struct job *job)
{
	struct trial *t = &job->trial;

	ENSURE(t->res.too_costly && !t->cfg.until_calls);
	run_result_clear(&t->res);
	plan_clear(&t->applied);
	t->has_applied = false;
	t->cfg.snapshot_points = NULL;
	t->cfg.covers_lines = false;
	job->was_cut = !job->patience->met_endless_run;
	job->is_costly = true;
	job_files_rewind(en, job);
}

/*
 * Returns whether every run that was stopped for making too many syscalls must be run again to its end. That is so with
 * -strict and in a shard, until a find ends the search.
 */
bool patience_finishes_all(const struct engine *en)
{
	return (en->o->strict || en->journal) && !en->tally.found;
}

/*
 * Returns whether to abandon a job because its deadline has passed. A run that counts towards the verdict may be a
 * livelock, so it is dropped only if the command fails anyway. Even then two sorts are kept: a run that was resumed
 * after making too many syscalls, and one that confirms a failure, because that stores a find.
 */
bool patience_drops(struct engine *en, const struct job *job)
{
	if (!deadline_has_passed(job->trial.deadline_ms))
		return false;
	if (job->is_aside)
		return true;
	if (!tally_bad(&en->tally) || job->is_costly || job->suspect)
		return false;
	reporter_message(&en->reporter, "run %" PRIu64 " is dropped, because it has not ended long after -for",
			 job->trial.run);
	return true;
}

int64_t patience_debt(int64_t before, const struct job *job)
{
	enum { COSTLY_FACTOR = 3 }; /* other runs get this many times the syscalls of the costly ones */
	const struct run_result *res = &job->trial.res;

	return MAX(before + (int64_t)res->calls * (job->is_costly || res->too_costly ? COSTLY_FACTOR : -1), 0);
}

enum {
	/* A run that takes this much longer than a normal one will hardly end. Load alone must not look like that. */
	TIMEOUT_FACTOR = 20,
	TIMEOUT_EXTRA_S = 30,
};

int64_t engine_time_limit_s(const struct run_options *o, int64_t usual_ms)
{
	if (INPUT_GIVEN(o, timeout_s) || !usual_ms)
		return o->cfg.timeout_s;
	return MIN(o->cfg.timeout_s, TIMEOUT_EXTRA_S + TIMEOUT_FACTOR * usual_ms / 1000);
}
