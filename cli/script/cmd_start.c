/*
 * simrun start NAME [-ip A] -- CMD [ARGS]: runs CMD as the node NAME. Only variables are set, so a script that uses it runs
 * without the simulator too. The exception is -root, for which the supervisor does the work.
 */
#include "cli/cmd.h"
#include "base/duration.h"
#include "run/config/node/host_ips.h"
#include "run/config/restart_policy.h"
#include "run/exit_codes.h"
#include "run/host_files/program_search.h"
#include "cli/script/tool_commands.h"

#include "base/mem.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct start {
	const char *ip, *restart, *restart_delay;
	struct tool *tool;
};

static int set_ip(void *to, const char *v, struct err *e)
{
	struct ip ip[HOST_IPS_MAX];

	if (host_ips_parse(v, ip, e) < 0)
		return -1;
	((struct start *)to)->ip = v;
	return 0;
}

static int set_restart(void *to, const char *v, struct err *e)
{
	((struct start *)to)->restart = v;
	return restart_policy_parse(v, &(struct restart_policy){0}, e);
}

static int set_restart_delay(void *to, const char *v, struct err *e)
{
	((struct start *)to)->restart_delay = v;
	return duration_parse(v, &(int64_t){0}, e);
}

static int set_root(void *to, const char *v, struct err *e)
{
	((struct start *)to)->tool->root.source = v;
	return *v ? 0 : err_set(e, 0, "expected a directory or an archive");
}

static int set_entrypoint(void *to, const char *v, struct err *e)
{
	((struct start *)to)->tool->root.entrypoint = v;
	return 0;
}

static int set_user(void *to, const char *v, struct err *e)
{
	((struct start *)to)->tool->root.user = v;
	return 0;
}

static int set_cwd(void *to, const char *v, struct err *e)
{
	((struct start *)to)->tool->root.cwd = v;
	return 0;
}

static int set_env(void *to, const char *v, struct err *e)
{
	if (*v == '=' || !strchr(v, '='))
		return err_set(e, 0, "expected NAME=VALUE");
	return guestenv_add(&((struct start *)to)->tool->set_env, v, e);
}

static struct node_settings *settings_of(void *start)
{
	return &((struct start *)start)->tool->settings;
}

static int replace_text(char **text, const char *v)
{
	free(*text);
	*text = xstrdup(v);
	return 0;
}

static int set_hostname(void *to, const char *v, struct err *e)
{
	return replace_text(&settings_of(to)->hostname, v);
}

static int set_stop_signal(void *to, const char *v, struct err *e)
{
	return replace_text(&settings_of(to)->stop_signal, v);
}

static int set_dependency(void *to, const char *v, struct err *e)
{
	settings_of(to)->dependency = true;
	return 0;
}

static int add_alias(void *to, const char *v, struct err *e)
{
	strvec_add(&settings_of(to)->aliases, v);
	return 0;
}

static int add_port(void *to, const char *v, struct err *e)
{
	strvec_add(&settings_of(to)->ports, v);
	return 0;
}

static int add_volume(void *to, const char *v, struct err *e)
{
	strvec_add(&settings_of(to)->volumes, v);
	return 0;
}

static const struct option table[] = {
	{"ip", "A", 0, "the node's address: IPv4, IPv6, or both separated by a comma", .set = set_ip},
	{"hostname", "NAME", 0, "its host name, which also resolves; default: its name", .set = set_hostname},
	{"alias", "NAME", 0, "another name for its address; may be repeated", .set = add_alias},
	{"publish", "PORT[:PORT]", 0,
	 "with -ip: localhost:PORT leads to this TCP port of the node, or to\n"
	 "the second one; may be repeated",
	 .set = add_port},
	{"stop-signal", "SIGNAL", 0, "the signal that asks it to end, or image; default SIGTERM", .set = set_stop_signal},
	{"dependency", NULL, 0, "it is not under test: only outages, restarts, delays and resets", .set = set_dependency},
	{"env", "NAME=VALUE", 0, "set a variable", .set = set_env},
	{"restart", "POLICY", 0, "start it again when it ends by itself: no (default),\non-failure, on-failure:N or always",
	 .set = set_restart},
	{"restart-delay", "D", 0, "a fixed time until such a restart;\ndefault: 100ms, doubled in a crash loop up to 1m",
	 .set = set_restart_delay},
	{"root", "IMAGE", 0,
	 "the node's own root directory: an unpacked image, an OCI layout or\n"
	 "an archive of one; PROGRAM replaces the image's command",
	 .set = set_root},
	{"entrypoint", "PROGRAM", 0, "with -root: replace the image's entry point; may be empty", .set = set_entrypoint},
	{"user", "USER[:GROUP]", 0, "with -root: replace the image's user", .set = set_user},
	{"cwd", "DIR", 0, "with -root: replace the image's working directory", .set = set_cwd},
	{"volume", "SOURCE:DIR[:ro]", 0,
	 "with -root: mount a named volume, or a host path that begins with\n"
	 "/ or a dot; may be repeated",
	 .set = add_volume},
	OPTIONS_END,
};

static void start_help(FILE *out)
{
	fprintf(out, "usage: simrun start NAME [OPTIONS] [--] PROGRAM [ARGS]\n"
	       "       simrun start NAME -root IMAGE [OPTIONS] [[--] PROGRAM [ARGS]]\n"
	       "\n"
	       "Runs PROGRAM as the node NAME. Outside the simulation it just runs PROGRAM.\n"
	       "\n"
	       "options:\n");
	options_help(table, out);
}

static void set_variable(struct tool *t, const char *name, const char *value)
{
	char *kv = xasprintf("%s=%s", name, value);

	guestenv_add(&t->set_env, kv, &(struct err){0});
	free(kv);
}

/* Returns 0, or an exit status after a message. */
static int check_start(const struct tool *t)
{
	if (t->state.done == TOOL_EXEC && t->root.source)
		fprintf(t->err, "simrun: cannot start %s in its root: %s%s\n", t->root.node, strerror((int)t->state.result),
			t->state.result == ENOENT ? "; the image lacks the program's interpreter or dynamic linker" : "");
	else if (t->state.done == TOOL_EXEC)
		fprintf(t->err, "simrun: %s: %s\n", t->argv[0], strerror((int)t->state.result));
	else
		return t->root.source ? 0 : program_check(t->guest, t->argv[0], env_get(t->env, "PATH"), t->err);
	return STATUS_NOT_EXECUTABLE;
}

int start_step(struct tool *t, int argc, char **argv, struct err *e)
{
	struct start s = {.tool = t};
	int n, at = 1;

	/* Options may stand before the name as well. */
	n = options_parse(table, &s, argc - at, argv + at, NULL, e);
	if (n >= 0) {
		at += n;
		if (at == argc)
			return err_set(e, 0, "no name; expected simrun start NAME -- PROGRAM [ARGS]");
		t->root.node = argv[at];
		if (node_name_check(argv[at], "node name", e) < 0)
			return -1;
		n = options_parse(table, &s, argc - at - 1, argv + at + 1, NULL, e);
	}
	if (n == OPTIONS_HELP) {
		if (!tool_fixed_help(t, argv[0]))
			start_help(t->out);
		return 0;
	}
	if (n < 0)
		return -1;
	if (!t->root.source && (t->root.entrypoint || t->root.user || t->root.cwd))
		return err_set(e, 0, "-entrypoint, -user and -cwd need -root");
	if (node_settings_check(&t->settings, &(const char *){0}, e) < 0)
		return -1;
	if (t->settings.volumes.n && !t->root.source)
		return err_set(e, 0, "-volume needs -root");
	if (t->settings.ports.n && !s.ip)
		return err_set(e, 0, "-publish needs -ip");
	if (s.restart_delay && !s.restart)
		return err_set(e, 0, "-restart-delay needs -restart");
	if (t->root.source && !t->guest)
		return err_set(e, 0, "-root works only in a simulation; run the script with simrun");
	if (at + 1 + n == argc && !t->root.source)
		return err_set(e, 0, "no program; expected simrun start %s -- PROGRAM [ARGS]", argv[at]);
	t->argv = argv + at + 1 + n;
	t->status = check_start(t);
	if (t->status)
		return 0;
	set_variable(t, "SIMRUN_NODE", argv[at]);
	if (s.ip)
		set_variable(t, "SIMRUN_IP", s.ip);
	if (s.restart)
		set_variable(t, "SIMRUN_RESTART", s.restart);
	if (s.restart_delay)
		set_variable(t, "SIMRUN_RESTART_DELAY", s.restart_delay);
	node_settings_to_env(&t->settings, &t->set_env);
	t->root.hostname = t->settings.hostname;
	t->root.volumes = t->settings.volumes.v;
	t->action = TOOL_EXEC;
	return 0;
}
