/* simrun stop NODE and simrun restart NODE [-- PROGRAM]: what an operator asks of a service manager. */
#include "cli/cmd.h"
#include "cli/script/tool_commands.h"
#include "run/exit_codes.h"
#include "vclock/clock.h"

#include <string.h>

#define POLL_NS (10 * NS_PER_MS)
#define DEFAULT_GRACE_NS (10 * NS_PER_S) /* as for docker stop */

static const struct option table[] = {
	{"grace", "D", 0, "the time from the stop signal to SIGKILL; default 10s",
	 TIME_IN(struct node_order, grace_ns, 0, 86400 * NS_PER_S)},
	OPTIONS_END,
};

static int restart_help(FILE *out)
{
	fputs("usage: simrun stop NODE [OPTIONS]\n"
	      "       simrun restart NODE [OPTIONS] [[--] PROGRAM [ARGS]]\n"
	      "\n"
	      "stop ends a node and keeps it down. restart ends it if it is up, and starts it\n"
	      "again. PROGRAM replaces its command, also for later restarts after faults.\n"
	      "Both wait until they are done.\n"
	      "\n"
	      "options:\n",
	      out);
	options_help(table, out);
	return 0;
}

int restart_step(struct tool *t, int argc, char **argv, struct err *e)
{
	struct node_order order = {.is_new = t->state.done == TOOL_BEGIN,
				   .stays_down = !strcmp(argv[0], "stop"),
				   .grace_ns = DEFAULT_GRACE_NS};
	/* Options may come before the node's name too. */
	int n = options_parse(table, &order, argc - 1, argv + 1, NULL, e), rc;
	const int name_at = 1 + n;

	if (n >= 0 && name_at < argc)
		n = options_parse(table, &order, argc - name_at - 1, argv + name_at + 1, NULL, e);
	if (n < 0)
		return n != OPTIONS_HELP ? -1 : tool_fixed_help(t, argv[0]) ? 0 : restart_help(t->out);
	if (name_at == argc)
		return err_set(e, 0, "no node; expected simrun %s NODE", argv[0]);
	order.node = argv[name_at];
	order.argv = name_at + 1 + n < argc ? argv + name_at + 1 + n : NULL;
	if (order.argv && order.stays_down)
		return err_set(e, 0, "unexpected argument '%s'; simrun stop takes one node", order.argv[0]);
	if (!t->control)
		return err_set(e, 0, "%s works only in a simulation; run the script with simrun", argv[0]);
	rc = t->control(t, &order, e);
	if (rc < 0) {
		fprintf(t->err, "simrun: %s: %s\n", argv[0], e->msg);
		t->status = STATUS_HARNESS;
	} else if (rc) {
		t->action = TOOL_SLEEP;
		t->sleep_ns = POLL_NS;
	}
	return 0;
}
