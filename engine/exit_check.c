/*
 * Measures whether a test expects the error exit of a node. The run is repeated, and the node's parent gets status 0
 * for that exit. A test that then fails has checked the status. No syscall could show that, because a shell collects
 * every child whether or not the script asks, and so do Node.js and Java.
 */
#include "engine/job.h"

#include "base/mem.h"
#include "run/result.h"

#include <string.h>

void exit_check_begin(struct job *job)
{
	struct run_config *cfg = &job->trial.cfg;
	const struct run_result *res = &job->trial.res;

	ENSURE(res->unmeasured_exit && !cfg->zeroed_exit);
	if (job->exit_checks == 1) /* any answers so far are inherited from other runs, and only take up room */
		cfg->exit_answers = (struct exit_answers){};
	memcpy(cfg->echoed, res->echoed, sizeof cfg->echoed);
	cfg->shows_early_deaths = false;
	restart_begin_auxiliary(job);
	job->had_completed_setup = res->setup != SETUP_OPEN;
	cfg->zeroed_exit = res->unmeasured_exit;
	/* The test has ended within the duration. If it now outlasts that, it has noticed the status. */
	cfg->workload_end = cfg->workload_end ?: WORKLOAD_FINITE;
}

bool exit_check_end(struct job *job)
{
	struct run_config *cfg = &job->trial.cfg;
	const struct run_result *res = &job->trial.res;
	const uint64_t id = cfg->zeroed_exit;
	const bool fails =
		verdict_status(res->cls) == STATUS_FAIL || (res->cls == CLASS_SETUP && job->had_completed_setup);

	ENSURE(id);
	restart_end_auxiliary(job);
	if (verdict_by_host(res))
		return false;
	exit_answers_add(&cfg->exit_answers, id, fails);
	return true;
}
