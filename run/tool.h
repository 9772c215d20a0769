/*
 * The subcommands that scripts call in a simulation: start, op, prop, event, fail and the others of cmd_sdk.c.
 *
 * A subcommand is a step function. It writes its output to two streams and names one action for its process. After
 * the action it is called again with the result, until it asks to exit. Two executors perform the actions:
 *
 *   cli/script/tool_native.c         in the simrun process itself
 *   tracer/tool/tool_guest.c  in the supervisor, for a guest that runs the built-in tool (tool_image.h) in place of
 * simrun
 */
#ifndef RUN_TOOL_H
#define RUN_TOOL_H

#include "base/buf.h"
#include "base/err.h"
#include "image/request.h"
#include "run/config/guestenv.h"
#include "run/config/node/settings.h"
#include "workload/spec.h"

#include <stdint.h>
#include <stdio.h>

struct guest_view;

enum tool_action {
	TOOL_BEGIN,    /* no action yet */
	TOOL_EXIT,     /* exit with `status` */
	TOOL_EXEC,     /* execute `argv` with the variables of `set_env`; the result is an errno value */
	TOOL_RUN,      /* run `argv` in a child and wait; the result is 0 if it exited with status 0 */
	TOOL_SLEEP,    /* sleep for `sleep_ns` */
	TOOL_WORKLOAD, /* run `workload`, and exit */
	TOOL_FORK,     /* only in a guest: the result is TOOL_IN_CHILD in a child, and its wait status in the parent */
};

enum { TOOL_IN_CHILD = -1 };

/* All that a subcommand keeps from one step to the next. */
struct tool_state {
	int64_t done;    /* the last action: an enum tool_action */
	int64_t result;  /* of that action */
	int64_t time_ns; /* for the subcommand's own use */
};

/* What `simrun stop` or `simrun restart` asks for. */
struct node_order {
	const char *node;
	bool is_new;      /* false: the caller only asks whether the order has been carried out */
	bool stays_down;  /* it is a stop */
	int64_t grace_ns; /* from the stop signal to SIGKILL */
	char **argv;      /* the program of all later starts; NULL: as before */
};

/* What -h prints. A guest's output enters the hash, so a guest gets a text that never changes. */
enum tool_help {
	TOOL_HELP_WHOLE, /* in the simrun process */
	TOOL_HELP_LINE,
	/* A run of this release or an earlier one gets the whole help, and that release's for `simrun workload`. */
	TOOL_HELP_0_5_0,
	TOOL_HELP_0_6_0,
	TOOL_HELP_0_7_0,
	TOOL_HELP_0_8_0,
};

struct tool {
	/* Set by the executor. */
	const struct guest_view *guest; /* of the syscall that the supervisor is handling; NULL in the simrun process */
	bool simulated;
	enum tool_help help;
	char *const *env;
	FILE *out, *err;
	int64_t now_ns; /* CLOCK_MONOTONIC */
	/* Sends a message of the SDK and returns the answer, negative on failure. Sets `random` if it is asked for. */
	int64_t (*send)(struct tool *t, const char *json);
	/* These two are NULL in the simrun process. The first returns 0 if the order is done, 1 if not yet, or -1 with
	 * *e. */
	int (*control)(struct tool *t, const struct node_order *order, struct err *e);
	/* Returns for how long a check must wait for an action before it asks again, or 0. */
	int64_t (*action_delay_ns)(struct tool *t);
	/* Returns for how long a quiet period must wait for the restart of a node, or 0. NULL like the above. */
	int64_t (*outage_delay_ns)(struct tool *t);
	uint64_t random;
	struct tool_state state;

	/* Set by the step. */
	enum tool_action action;
	int status;
	char **argv;
	struct strvec set_env; /* NAME=VALUE */
	struct root_request
		root; /* with a source, TOOL_EXEC starts a node there; the executor adds argv and variables */
	struct root_request visit; /* with a node, TOOL_EXEC runs in that one; only `user` and `cwd` count besides */
	struct node_settings settings; /* of `simrun start` */
	int64_t sleep_ns;
	struct workload_spec workload;
	char *client_path;  /* of the workload's client program; on the heap */
	struct buf message; /* under construction */
};

/* The supervisor's access to the subcommands: the functions of cli/script/tool_commands.h. */
struct tool_commands {
	bool (*has_command)(const char *name);
	void (*step)(struct tool *t, int argc, char **argv);
	void (*clear)(struct tool *t);
};

#endif
