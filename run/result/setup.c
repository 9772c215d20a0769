#include "run/result/setup.h"

#include "run/exit_codes.h"
#include "run/result.h"
#include "run/result/evidence.h"

#include <sys/wait.h>

enum { SHELL_CANNOT_EXECUTE = 126 };

bool setup_cannot_work(const struct run_result *res)
{
	const int status = WIFEXITED(res->exit_status) ? WEXITSTATUS(res->exit_status) : 0;

	if (res->cls == CLASS_SETUP)
		return res->workload.clients || gaps_have(&res->gaps, GAP_UNSTARTED_NODE);
	return res->cls == CLASS_EXIT && (status == SHELL_CANNOT_EXECUTE || status == STATUS_NOT_FOUND);
}

bool setup_may_excuse(enum verdict_class cls)
{
	return cls == CLASS_EXIT || cls == CLASS_LIVENESS || verdict_is_blocked(cls);
}
