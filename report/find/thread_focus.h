/* Which of the threads that wait at the end of a run belong to its failure. The others are details of the find. */
#ifndef REPORT_FIND_THREAD_FOCUS_H
#define REPORT_FIND_THREAD_FOCUS_H

#include "run/result/conversation/exchanges.h"
#include "symptom/failure.h"

struct thread_focus {
	const struct failure *failure;
	int64_t failure_ns;
	struct exchanges exchanges; /* of the whole run */
};

/*
 * Returns whether a find shows this thread without -v. `thread` is a "wait" event of the conversation, or a blocked
 * thread of the result's "postmortem".
 */
bool thread_focus_has(const struct thread_focus *focus, const json_t *thread);

#endif
