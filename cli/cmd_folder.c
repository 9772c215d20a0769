#include "cli/cmd_folder.h"

#include "base/mem.h"
#include "cli/cmd.h"
#include "cli/run_options.h"
#include "run/exit_codes.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Those of run that have the flag, and `own`. Heap. */
static struct option *option_table(unsigned flag, const struct option *own)
{
	struct option *t;
	size_t n = 0, all = 0;

	while (own[n].name)
		n++;
	for (const struct option *o = run_option_table; o->name; o++)
		all++;
	t = xnewn(struct option, all + n + 1);
	memcpy(t, own, n * sizeof *own);

	for (const struct option *o = run_option_table; o->name; o++)
		if (o->flags & flag)
			t[n++] = *o;
	return t;
}

/* Options may stand before and after the folder. */
static int parse(const struct option *table, struct run_options *o, int argc, char **argv, const char **dir, struct err *e)
{
	int n = options_parse(table, o, argc - 1, argv + 1, NULL, e) + 1, m;

	if (n <= 0)
		return n - 1;
	if (n == argc)
		return err_set(e, 0, "no run directory given; expected simrun %s seed-N, or a path", argv[0]);
	*dir = argv[n];
	m = options_parse(table, o, argc - n - 1, argv + n + 1, NULL, e);
	if (m < 0)
		return m;
	if (m < argc - n - 1)
		return err_set(e, 0, "unexpected argument '%s'; %s takes one run directory", argv[n + 1 + m], argv[0]);
	return 0;
}

int folder_enter(const char *dir, const struct run_options *o, const struct rundir_record *rec)
{
	int status;

	if (chdir(rec->directory) < 0) {
		fprintf(stderr, "simrun: %s: the run was made in %s: %s\n", dir, rec->directory, strerror(errno));
		return STATUS_HARNESS;
	}
	return o->cfg.argv[0] && check_program(o->cfg.argv[0], o->env.v, &status) < 0 ? status : 0;
}

void folder_replay_command(struct buf *out, const char *dir)
{
	shell_quote(out, program_invocation_name);
	buf_adds(out, " replay ");
	shell_quote(out, dir);
}

int folder_command(const struct folder_command *cmd, int argc, char **argv)
{
	struct option *table = option_table(cmd->flag, cmd->own);
	struct run_options o;
	struct err e = {0};
	const char *word = NULL;
	int rc, status = STATUS_PASS;

	run_options_init(&o);
	o.cfg.trace = TRACE_OFF; /* as its option says, or none */
	o.cfg.timeout_s = 0;     /* as it was, if not given */
	rc = parse(table, &o, argc, argv, &word, &e);
	if (rc == OPTIONS_HELP) {
		printf("%s\noptions:\n", cmd->help);
		options_help(table, stdout);
	} else if (rc < 0) {
		status = usage_error(&e);
	} else {
		status = cmd->run(word, &o);
	}
	run_options_clear(&o);
	free(table);
	return status;
}
