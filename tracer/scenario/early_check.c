#include "tracer/scenario/early_check.h"

#include "judge/history.h"
#include "tracer/core/sim.h"
#include "tracer/process/last_words.h"
#include "tracer/scenario/sdk.h"

static bool has_dead_node(const struct sim *s)
{
	for (unsigned i = 1; i < s->nnodes; i++)
		if (!s->nodes[i]->up && last_words_death(s, s->nodes[i]))
			return true;
	return false;
}

static bool has_wrong_history(const struct sim *s)
{
	struct run_result so_far = {.history = s->sdk->ops.text, .disks = s->res->disks, .workload = s->res->workload};
	bool is_wrong;

	judge_failed_run(s->cfg->scenario, &s->sdk->ops, &so_far);
	is_wrong = *so_far.violation.summary;
	so_far.history = so_far.disks = (struct buf){0};
	run_result_clear(&so_far);
	return is_wrong;
}

/* The symptoms of this class are the history's violation and the first dead node. */
bool early_check_fails(struct sim *s)
{
	if (!(s->cfg->checks_history ? has_wrong_history(s) : has_dead_node(s)))
		return false;
	sim_verdict(s, CLASS_LIVENESS, "the run has failed before its end");
	return s->res->failed_early = true;
}
