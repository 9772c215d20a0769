/*
 * A piece of the search, in a process of its own: it has the tests' working directory, and several run at once. The
 * process has a copy of the command's memory, and reports in an account (account.h).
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
	struct test_record *test; /* NULL for a pass */
	struct pass *pass;
	int64_t for_s;   /* 0: no limit */
	int64_t extra_s; /* that an isolation may add to for_s to find a polluter */
	/*
	 * The task is abandoned if one test of a pass, or the first run of a hunt, takes longer. Unlike -timeout, this
	 * gives no verdict. 0: no limit.
	 */
	int64_t patience_ms;
	int64_t followers_ms;      /* no follower of a pass starts after so much time; 0: no limit */
	uint64_t runs, jobs, seed; /* of a hunt */
	bool skips_long_stalls;    /* these two as in struct hunt_options */
	int64_t series_s;
	bool ends_at_failure; /* also at one that may be only possible */
	struct likely_search likely;
	struct walk_aim aim;
	int64_t search_ms; /* a hunt then stops searching, and has the rest of for_s to explain; 0: no such limit */

	pid_t pid; /* 0: not running */
	int account, messages;
	int news;   /* a file; see failed/sighting.h */
	int orders; /* a socket: the process gets its next hunt there, and says when it has ended one */
	bool waits; /* the hunt has ended, but the process has not */
	int64_t started_ms;
};

/* `mask` is the signal mask for the process. Returns 0, or -1 with *e. */
int task_start(struct task *task, struct suite *s, const sigset_t *mask, struct err *e);
/* It never waits. The command gets SIGCHLD when this becomes true. *status is as from wait(2). */
bool task_has_ended(struct task *task, int *status);
/* Prints the news of a task that is running or has just ended, if it has any. */
void task_show_news(const struct task *task, struct suite *s);
/* The task has ended with this status. Returns its account, or NULL if it was ended before it had a result. */
json_t *task_finish(struct task *task, int status, bool interrupted);
/* After the last task: ends the processes that wait for another. */
void tasks_end(void);

#endif
