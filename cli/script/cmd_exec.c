/*
 * simrun exec NODE [--] COMMAND: runs a command in a node that is up. A child enters the node, and this process waits
 * outside. So the caller survives a crash of the node, and may itself be the first process of another one.
 */
#include "cli/cmd.h"
#include "cli/script/tool_commands.h"
#include "run/exit_codes.h"

#include <errno.h>
#include <string.h>
#include <sys/wait.h>

enum { SHELL_SIGNALLED = 128 };

struct exec {
	const char *user, *cwd;
	struct tool *tool;
};

static int set_env(void *to, const char *v, struct err *e)
{
	if (*v == '=' || !strchr(v, '='))
		return err_set(e, 0, "expected NAME=VALUE");
	env_put(&((struct exec *)to)->tool->set_env, v);
	return 0;
}

static const struct option table[] = {
	{"env", "NAME=VALUE", 0, "set a variable", .set = set_env},
	{"cwd", "DIR", 0, "replace the node's working directory", TEXT_IN(struct exec, cwd)},
	{"user", "USER[:GROUP]", 0, "in an image: replace the node's user", TEXT_IN(struct exec, user)},
	OPTIONS_END,
};

static int exec_help(FILE *out)
{
	fputs("usage: simrun exec NODE [OPTIONS] [--] COMMAND [ARGS]\n"
	      "\n"
	      "Runs COMMAND in the root and the network of a node that is up, with the\n"
	      "caller's input and output. The exit status is the command's, or 125 if the\n"
	      "node is not up.\n"
	      "\n"
	      "options:\n",
	      out);
	options_help(table, out);
	return 0;
}

static void advance(struct tool *t, const struct exec *x, const char *node)
{
	const int result = (int)t->state.result;

	if (t->state.done == TOOL_BEGIN) {
		t->action = TOOL_FORK;
	} else if (t->state.done == TOOL_EXEC) {
		fprintf(t->err, "simrun: exec: cannot execute '%s' in %s%s%s: %s\n", t->argv[0], node,
			x->cwd ? " at " : "", x->cwd ? x->cwd : "", strerror(result));
		t->status = result == ENOENT ? STATUS_NOT_FOUND : STATUS_NOT_EXECUTABLE;
	} else if (result == TOOL_IN_CHILD) {
		t->visit = (struct root_request){.node = node, .user = x->user, .cwd = x->cwd};
		t->action = TOOL_EXEC;
	} else {
		t->status = WIFSIGNALED(result) ? SHELL_SIGNALLED + WTERMSIG(result) : WEXITSTATUS(result);
	}
}

int exec_step(struct tool *t, int argc, char **argv, struct err *e)
{
	struct exec x = {.tool = t};
	/* Options may come before the node's name too. */
	int n = options_parse(table, &x, argc - 1, argv + 1, NULL, e);
	const int name_at = 1 + n;

	if (n >= 0 && name_at < argc)
		n = options_parse(table, &x, argc - name_at - 1, argv + name_at + 1, NULL, e);
	if (n < 0)
		return n != OPTIONS_HELP ? -1 : tool_fixed_help(t, argv[0]) ? 0 : exec_help(t->out);
	if (name_at + 1 + n >= argc)
		return err_set(e, 0, "no %s; expected simrun exec NODE COMMAND [ARGS]",
			       name_at < argc ? "command" : "node");
	if (!t->guest)
		return err_set(e, 0, "exec works only in a simulation; run the script with simrun");
	t->argv = argv + name_at + 1 + n;
	advance(t, &x, argv[name_at]);
	return 0;
}
