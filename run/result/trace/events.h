/*
 * The trace stores an event as a text. Its writer takes the format from here, and may append to it. events.c is the
 * only reader. The traces of all releases have these texts, so they cannot change.
 */
#ifndef RUN_TRACE_EVENTS_H
#define RUN_TRACE_EVENTS_H

#define TRACED_FAULT "fault %s"
#define TRACED_FAULT_STARTS TRACED_FAULT " starts: "
#define TRACED_FAULT_ENDS TRACED_FAULT " ends"
#define TRACED_FAULT_SUPPRESSED TRACED_FAULT " suppressed: "
#define TRACED_FAULT_HITS TRACED_FAULT ": "
#define TRACED_LAST_HIT " (further ones are counted only)"
#define TRACED_POWER_LOSS "power loss of "

#define TRACED_NODE "node %s"
#define TRACED_NODE_UP TRACED_NODE " is up"
#define TRACED_NODE_ENDED TRACED_NODE " has ended"
#define TRACED_NODE_ENDING ": it " /* follows TRACED_NODE_ENDED, and precedes how the node has ended */

#define TRACED_PHASE "phase "
#define TRACED_QUIET "quiet period"
#define TRACED_VERDICT "verdict: "
#define TRACED_EXEC "exec "
#define TRACED_TEST_COMMAND "test command %s"
#define TRACED_SIGNAL(name) "SIG" name " to"
#define TRACED_OPERATION "%s %lld: "
#define TRACED_CONNECTION "connection %s to %s: %s" /* the peer's name may follow its address */

/* Alone, these say that it starts. Otherwise a blank and a predicate follow. */
#define TRACED_THREAD "thread %d"
#define TRACED_PROCESS "process %d"

#define TRACED_EXITED "exited"
#define TRACED_KILLED "was killed by "
#define TRACED_ENDED_BY_KERNEL "was ended by the kernel"
#define TRACED_COUNTED "is counted"
#define TRACED_PREEMPTED "is preempted"
#define TRACED_YIELDS "gives way"
#define TRACED_SPINS "spins"

struct traced_line;

/* Sets the line's kind and event from its text. `type` is its member "type". */
void traced_line_classify(struct traced_line *line, const char *type);

#endif
