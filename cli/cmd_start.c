/*
 * simrun start NAME [-ip A] -- CMD [ARGS]: runs CMD as the node NAME. Only variables are set, so a script that uses it runs
 * without the simulator too.
 */
#include "cli/cmd.h"
#include "config/host_ips.h"
#include "run/exit_codes.h"
#include "run/program_search.h"
#include "cli/tool_commands.h"

#include "base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { NAME_LEN_MAX = 63 };

struct start {
	const char *ip;
};

static int set_ip(void *to, const char *v, struct err *e)
{
	struct ip ip[HOST_IPS_MAX];

	if (host_ips_parse(v, ip, e) < 0)
		return -1;
	((struct start *)to)->ip = v;
	return 0;
}

static const struct option table[] = {
	{"ip", "A", 0, "the node's address: IPv4, IPv6, or both separated by a comma", set_ip},
	OPTIONS_END,
};

static int check_name(const char *name, struct err *e)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";

	if (!*name || strlen(name) > NAME_LEN_MAX || name[strspn(name, plain)] || *name == '.')
		return err_set(e, 0, "invalid node name '%s'; use up to %d letters, digits, '-', '_', '.'", name,
			       NAME_LEN_MAX);
	return 0;
}

static void start_help(FILE *out)
{
	fprintf(out, "usage: simrun start NAME [OPTIONS] [--] PROGRAM [ARGS]\n"
	       "\n"
	       "Runs PROGRAM as the node NAME. Outside the simulation it just runs PROGRAM.\n"
	       "\n"
	       "options:\n");
	options_help(table, out);
}

static void set_variable(struct tool *t, const char *name, const char *value)
{
	char *kv = xasprintf("%s=%s", name, value);

	strvec_add(&t->set_env, kv);
	free(kv);
}

int start_step(struct tool *t, int argc, char **argv, struct err *e)
{
	struct start s = {0};
	int n, at = 1;

	/* Options may stand before the name as well. */
	n = options_parse(table, &s, argc - at, argv + at, NULL, e);
	if (n >= 0) {
		at += n;
		if (at == argc)
			return err_set(e, 0, "no name; expected simrun start NAME -- PROGRAM [ARGS]");
		if (check_name(argv[at], e) < 0)
			return -1;
		n = options_parse(table, &s, argc - at - 1, argv + at + 1, NULL, e);
	}
	if (n == OPTIONS_HELP) {
		start_help(t->out);
		return 0;
	}
	if (n < 0)
		return -1;
	if (at + 1 + n == argc)
		return err_set(e, 0, "no program; expected simrun start %s -- PROGRAM [ARGS]", argv[at]);
	t->argv = argv + at + 1 + n;
	if (t->state.done == TOOL_EXEC) {
		fprintf(t->err, "simrun: %s: %s\n", t->argv[0], strerror((int)t->state.result));
		t->status = STATUS_NOT_EXECUTABLE;
		return 0;
	}
	t->status = program_check(t->guest, t->argv[0], env_get(t->env, "PATH"), t->err);
	if (t->status)
		return 0;
	set_variable(t, "SIMRUN_NODE", argv[at]);
	if (s.ip)
		set_variable(t, "SIMRUN_IP", s.ip);
	t->action = TOOL_EXEC;
	return 0;
}
