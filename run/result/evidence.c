#include "run/result/evidence.h"

#include <stddef.h>

const char *evidence_missing(const struct evidence *e)
{
	if (e->check_unfinished)
		return "the final check had not finished at the virtual time limit";
	if (e->ok_operations)
		return NULL;
	if (e->names_model)
		return "a model was named, but no operation completed as ok";
	if (e->workload_passed || e->evaluated_property)
		return NULL;
	if (e->has_workload)
		return "no driver or workload finished, no operation completed as ok, and no property was evaluated";
	return e->nodes_lasted ? NULL : "every node ended before the virtual time limit, and no property was evaluated";
}
