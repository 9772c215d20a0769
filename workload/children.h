/* The processes of a workload's clients, as a sequence of syscalls: starting, feeding, awaiting and killing them. */
#ifndef WORKLOAD_CHILDREN_H
#define WORKLOAD_CHILDREN_H

#include "base/buf.h"
#include "base/strvec.h"
#include "workload/host.h"

/* A place for one process at a time. */
struct child {
	/* For the caller. */
	struct buf input;  /* for its standard input; what has been written is removed */
	struct buf output; /* of its standard output; the caller removes what it has taken */
	bool ended;        /* it has ended by itself, and `output` is complete */
	int status;        /* then: as of wait(2) */
	int error;         /* or the errno with which it could not be started or fed */

	enum child_step {
		CHILD_NONE,
		CHILD_INPUT_PIPE,
		CHILD_OUTPUT_PIPE,
		CHILD_FORK,
		CHILD_PIDFD,
		CHILD_RUNS,
		CHILD_REAP,
	} step;
	char *path;
	struct strvec argv, env;
	bool takes_input, readable;
	bool is_input_full; /* its pipe has had no room for the rest of `input` */
	int pid, pidfd, in[2], out[2];
};

struct children {
	struct workload_host *host;
	struct child *v;
	size_t n;
	size_t output_max; /* a child is ended if its output grows beyond this; the caller may raise it */
	struct buf chores; /* of struct workload_syscall: they come first, and their results do not matter */
	struct buf report; /* for the workload's own standard output */
	struct workload_syscall last;
	struct child *last_for; /* NULL: the last syscall was for no single child */
};

void children_init(struct children *all, struct workload_host *host, size_t n);
void children_clear(struct children *all);

/* Whether the place has a process, or has an end that child_stop() has not yet cleared. */
bool child_exists(const struct child *child);
/* Starts a program in an empty place, in a process group of its own. Takes over both vectors. */
void child_start(struct child *child, const char *path, struct strvec argv, struct strvec env, bool takes_input);
/* Kills the process group, if there is one, and empties the place. */
void child_stop(struct children *all, struct child *child);

/* Takes the result of the syscall that was chosen last. */
void children_result(struct children *all, int64_t result);
/* Chooses a syscall that does not wait for a client. Returns false if none is due. */
bool children_work(struct children *all, struct workload_syscall *next);
/* Chooses the syscall that waits until a client prints or ends, but at most for this time. */
void children_wait(struct children *all, int64_t ns, struct workload_syscall *next);

#endif
