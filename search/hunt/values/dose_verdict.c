#include "search/hunt/values/dose_verdict.h"

#include "run/exit_codes.h"
#include "run/result.h"
#include "search/values/combinations.h"

#include <string.h>
#include <sys/wait.h>

/* Returns whether the wait status is the one with which timeout(1) reports its deadline. */
static bool is_deadline(int status)
{
	return WIFEXITED(status) && WEXITSTATUS(status) == STATUS_TIMEOUT;
}

/* Returns whether a node has exited with an error, even if the run then failed for the lack of that node. */
static bool has_node_exited(const struct run_result *res)
{
	if (*res->stayed_down)
		return !is_deadline(res->stayed_down_status);
	return res->cls == CLASS_EXIT && strcmp(res->node, "driver") != 0 && !is_deadline(res->exit_status);
}

/* Returns whether the failure is blamed on a node that faults can affect, and so not on the test or its clients. */
static bool blames_server(const struct profile *usual, const struct run_result *res)
{
	const int node = profile_node(usual, res->node);

	for (unsigned kind = 0; node >= 0 && kind < fault_nkinds(); kind++)
		if (usual->targets[kind] >> node & 1)
			return true;
	return false;
}

static bool has_defect(const struct run_result *res)
{
	return res->cls == CLASS_CRASH || res->cls == CLASS_ASSERT || has_defect_symptom(res);
}

bool dose_shows_bug(const struct profile *usual, const struct run_result *res)
{
	const struct workload_record *load = &res->workload;
	const bool has_test_failed =
		res->cls == CLASS_EXIT && res->setup != SETUP_OPEN && !is_deadline(res->exit_status);

	if (res->cls == CLASS_LIMIT || res->cls == CLASS_TIMEOUT)
		return false;
	if (has_node_exited(res) || res->violation.is_no_expiry || (res->cls == CLASS_LIVENESS && load->has_hung))
		return true;
	/* A limit explains a malformed answer, a value that a client has cut, and reads that keep failing. */
	if (load->sizes.refuses_size || load->sizes.refuses_connections)
		return (has_defect(res) && blames_server(usual, res)) ||
		       (*res->violation.summary && !load->may_lose_keys);
	if (has_defect(res))
		return true;
	if (!load->clients)
		return *res->violation.summary || has_test_failed;
	/* A fill makes the run much longer, which a script may not expect. Large values alone do not. */
	if (load->fill.stage == FILL_NONE && has_test_failed)
		return true;
	return !load->may_lose_keys && (*res->violation.summary || !strcmp(res->group, WORKLOAD_LOST_WRITE_GROUP));
}

bool dose_has_stopped_working(const struct profile *usual, const struct run_result *res)
{
	struct observed seen;

	if (res->cls != CLASS_LIVENESS || res->workload.fill.stage != FILL_DONE || res->workload.sizes.refuses_size ||
	    !strcmp(res->group, WORKLOAD_LOST_WRITE_GROUP))
		return false;
	observed_view(&res->observed, &seen);
	/* A node that has ended by itself has no phase that checks it. */
	for (size_t i = 1; i < seen.run.nnodes; i++) {
		const int node = profile_node(usual, seen.node[i].name);

		if (node >= 0 && usual->seen.node[node].checked_ns && !seen.node[i].checked_ns)
			return false;
	}
	return true;
}
