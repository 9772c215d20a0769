/*
 * A task is a hunt, a suite run or an isolation in its own process, so that it can have the tests' working directory
 * and several can run at once. The process has a copy of the command's memory, and reports in an account (account.h).
 *
 * If a hunted test's program loads a whole file of tests (listed_test.loads), the process then waits with its
 * snapshots, and makes the next hunt of that file too.
 */
#ifndef FLAKY_TASK_H
#define FLAKY_TASK_H

#include "search/flaky/suite.h"
#include "search/hunt/walk/walk_list.h"

#include <signal.h>
#include <sys/types.h>

enum task_kind {
	TASK_HUNT,      /* test_hunt.h */
	TASK_PASS,      /* pass.h */
	TASK_ISOLATION, /* isolate.h */
};

struct task {
	/* Set by the caller. */
	enum task_kind kind;
	struct test_record *test; /* NULL for a suite run */
	struct pass *pass;
	int64_t for_s;   /* the task's budget; 0: no limit */
	int64_t extra_s; /* the time that an isolation may add to for_s to find a polluter */
	/*
	 * The task is abandoned if one test of a suite run, or the first run of a hunt, takes longer than this. Unlike
	 * -timeout, this gives no verdict. 0: no limit.
	 */
	int64_t patience_ms;
	int64_t followers_ms;      /* no follower of a suite run starts after this time; 0: no limit */
	uint64_t runs, jobs, seed; /* the options of a hunt */
	bool skips_long_stalls;    /* this and series_s are as in struct hunt_options */
	int64_t series_s;
	bool ends_at_failure; /* the hunt ends at its first failure, even an unlikely one */
	struct likely_search likely;
	struct walk_aim aim;
	int64_t search_ms; /* a hunt stops searching after this time, and explains until for_s; 0: no limit */

	pid_t pid; /* 0: not running */
	int account, messages;
	int news;   /* a file for early reports of a failure; see failed/sighting.h */
	int orders; /* a socket on which the process receives its next hunt, and reports the end of each */
	bool waits; /* the hunt has ended, but the process has not */
	int64_t started_ms;
};

/*
 * Starts the task in a new process with the signal mask `mask`, or gives a hunt to a waiting process. Returns 0, or -1
 * with *e.
 */
int task_start(struct task *task, struct suite *s, const sigset_t *mask, struct err *e);
/*
 * Returns whether the task has ended, without blocking, and sets *status as wait(2) does. The command gets SIGCHLD when
 * a task ends.
 */
bool task_has_ended(struct task *task, int *status);
/* Prints each failure named by -failed that a running or just ended task has reproduced (failed/sighting.h). */
void task_show_news(const struct task *task, struct suite *s);
/*
 * Cleans up a task that has ended with `status`. Returns a new reference to its JSON result, or NULL if it was stopped
 * before it had one.
 */
json_t *task_finish(struct task *task, int status, bool interrupted);
/* Ends the processes that are waiting for another hunt. Call this after the last task. */
void tasks_end(void);

#endif
