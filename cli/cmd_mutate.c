/* simrun mutate [OPTIONS] PROGRAM: does the workload notice when making durable is weakened, one way at a time? */
#include "cli/cmd.h"
#include "cli/help/help.h"
#include "cli/help/slips.h"
#include "cli/run_options.h"
#include "run/exit_codes.h"
#include "search/mutate/mutate.h"

#include <stdlib.h>

static void help(void)
{
	struct option *table = run_option_table(FOR_MUTATE, NULL);

	printf("usage: simrun mutate [OPTIONS] [--] PROGRAM [ARGS]\n"
	       "\n"
	       "Runs the seeds unchanged, then disables in turn fsync of files, fsync of directories, O_DSYNC and msync, and\n"
	       "reports which mutations the workload notices. The workload does not test those that it never notices.\n"
	       "\n"
	       "  simrun mutate -seeds 1-100 -j 2 -disk posix -faults power ./cluster.sh\n"
	       "\n");
	help_options(table, "mutate", "c seeds j faults disk");
	free(table);
}

int cmd_mutate(int argc, char **argv)
{
	struct run_options o;
	struct err e = {0};
	int status = STATUS_PASS, rc;

	run_options_init(&o);
	rc = run_options_parse(&o, FOR_MUTATE, argc - 1, argv + 1, &e);
	if (rc == OPTIONS_HELP)
		help();
	else if (rc < 0 || mutate_check(&o, &e) < 0)
		status = usage_error(&e);
	else if (check_command_line(&o, argv, &status) == 0)
		status = mutate_run(&o);
	run_options_clear(&o);
	return status;
}
