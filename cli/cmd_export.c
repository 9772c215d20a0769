/* simrun export: converts a run directory for other tools. */
#include "cli/cmd.h"
#include "report/export.h"
#include "report/page/run_page.h"
#include "run/exit_codes.h"
#include "store/rundir/run_list.h"
#include "store/rundir/rundir.h"

#include <stdlib.h>

static int set_run(void *to, const char *word, struct err *e)
{
	struct export_command *cmd = to;

	if (cmd->run)
		return err_set(e, 0, "unexpected argument '%s'; export takes one run directory", word);
	cmd->run = word;
	return 0;
}

static const struct option options[] = {
	{"perfetto", NULL, 0, "write the trace as JSON for ui.perfetto.dev (perfetto.json)",
	 FLAG_IN(struct export_command, perfetto)},
	{"html", NULL, 0, "write the run's page (" RUN_PAGE_NAME ")", FLAG_IN(struct export_command, html)},
	{"o", "FILE", 0, "write to FILE, not into the run directory; - is standard output",
	 TEXT_IN(struct export_command, output)},
	OPTIONS_END,
};

int cmd_export(int argc, char **argv)
{
	struct export_command cmd = {0};
	struct err e = {0};
	int rc = options_parse_mixed(options, &cmd, argc - 1, argv + 1, set_run, &e);
	char *path;

	if (rc == OPTIONS_HELP) {
		printf("usage: simrun export -perfetto|-html [-o FILE] [RUN]\n\n"
		       "Converts a recorded run, and prints the name of the new file.\n\noptions:\n");
		options_help(options, stdout);
		return STATUS_PASS;
	}
	if (!rc && cmd.perfetto == cmd.html)
		rc = err_set(&e, 0, "expected one format: -perfetto or -html");
	if (rc < 0 || (!cmd.run && !(cmd.run = run_list_newest(&e))))
		return usage_error(&e);
	path = rundir_find(cmd.run);
	rc = export_run(&cmd, path);
	free(path);
	return rc;
}
