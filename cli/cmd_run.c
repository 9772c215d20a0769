/* simrun [run] [OPTIONS] [--] PROGRAM [ARGS]: runs a program, or a whole cluster, in the simulation. */
#include "cli/cmd.h"
#include "cli/help/help.h"
#include "cli/help/slips.h"
#include "cli/run_options.h"
#include "run/exit_codes.h"
#include "search/explore/explore.h"
#include "run/config/guestenv.h"
#include "search/sweep/seed_list.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

int usage_error(const struct err *e)
{
	fprintf(stderr, "simrun: %s\n", e->msg);
	/* Options can cause writes, such as the unpacking of a Compose file's images. A full disk is not their mistake. */
	return e->code == ENOSPC || e->code == EDQUOT ? STATUS_HARNESS : STATUS_USAGE;
}

static void run_help(void)
{
	struct option *table = run_option_table(FOR_RUN, NULL);

	printf("usage: simrun [run] [OPTIONS] [--] PROGRAM [ARGS]\n"
	       "\n"
	       "Runs PROGRAM and everything it starts in a deterministic simulation.\n"
	       "\n"
	       "  simrun -seed 7 ./cluster.sh\n"
	       "  simrun -seeds 1-500 -j 2 -faults crash,partition ./cluster.sh\n"
	       "\n");
	help_options(table, "run", "c seed seeds j faults fault env v");
	free(table);
}

int cmd_run(int argc, char **argv)
{
	struct run_options o;
	struct err e = {0};
	int status;

	run_options_init(&o);
	o.shard.of = SHARD_OF_SWEEP;
	switch (run_options_parse(&o, FOR_RUN, argc - 1, argv + 1, &e)) {
	case OPTIONS_HELP:
		run_help();
		status = STATUS_PASS;
		break;
	case 0:
		if (check_command_line(&o, argv, &status) < 0)
			break;
		status = o.explore ? explore_crashes(&o) : seed_list_run(&o);
		break;
	default:
		status = usage_error(&e);
	}
	run_options_clear(&o);
	return status;
}
