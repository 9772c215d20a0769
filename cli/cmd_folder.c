#include "cli/cmd_folder.h"

#include "base/mem.h"
#include "base/printable.h"
#include "cli/cmd.h"
#include "cli/help/help.h"
#include "cli/run_options.h"
#include "store/pack/folder.h"
#include "run/exit_codes.h"
#include "store/rundir/run_list.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Options may stand before and after the folder. */
static int parse(const struct option *table, struct run_options *o, int argc, char **argv, const char **dir, struct err *e)
{
	int n = options_parse(table, o, argc - 1, argv + 1, NULL, e) + 1, m;

	if (n <= 0)
		return n - 1;
	if (n == argc)
		return (*dir = run_list_newest(e)) ? 0 : -1;
	*dir = argv[n];
	m = options_parse(table, o, argc - n - 1, argv + n + 1, NULL, e);
	if (m < 0)
		return m;
	if (m < argc - n - 1)
		return err_set(e, 0, "unexpected argument '%s'; %s takes one run directory", argv[n + 1 + m], argv[0]);
	return 0;
}

static int run_command(const struct folder_command *cmd, const char *word, struct run_options *o)
{
	struct err e = {0};
	const char *dir = folder_unpack(word, &e);
	char *trace = NULL;
	int status;

	if (!dir) {
		printable_error(e.msg);
		return STATUS_HARNESS;
	}
	/* The unpacked run directory is temporary. */
	if (folder_origin(dir) != dir && o->cfg.trace != TRACE_OFF && !o->trace_path) {
		o->trace_path = trace = xasprintf("%s.trace.jsonl", folder_origin(dir));
		fprintf(stderr, "simrun: the trace goes to %s\n", trace);
	}
	status = cmd->run(dir, o);
	free(trace);
	return status;
}

int folder_command(const struct folder_command *cmd, struct run_options *o, int argc, char **argv)
{
	struct option *table = run_option_table(cmd->flag, cmd->own);
	struct err e = {0};
	const char *word = NULL;
	int rc, status = STATUS_PASS;

	run_options_init(o);
	o->cfg.trace = TRACE_OFF; /* as its option says, or none */
	rc = parse(table, o, argc, argv, &word, &e);
	if (rc == OPTIONS_HELP) {
		printf("%s\n", cmd->help);
		help_options(table, argv[0], cmd->main_options);
	} else if (rc < 0) {
		status = usage_error(&e);
	} else {
		status = run_command(cmd, word, o);
	}
	run_options_clear(o);
	free(table);
	folder_close_all();
	return status;
}
