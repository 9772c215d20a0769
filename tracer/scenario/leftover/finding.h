/* What dead_sockets.h or spinning.h has found in one process. */
#ifndef TRACER_SCENARIO_LEFTOVER_FINDING_H
#define TRACER_SCENARIO_LEFTOVER_FINDING_H

#include "base/buf.h"
#include "binary/code/stack.h"
#include "run/run.h"

#include <jansson.h>

struct finding {
	enum verdict_class cls;
	const char *group;         /* what all such failures have in common, as for sim_blame() */
	struct buf message;        /* a sentence without its subject, which is the process */
	const char *before_place;  /* the words between the message and the place in the code */
	const struct stack *stack; /* that place; may be empty */
	int64_t at_ns;             /* since the start: when the process had got into this state */
	json_t *facts;             /* the members of "leftover" in run_result.postmortem that only this class has */
};

#endif
