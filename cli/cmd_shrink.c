/* simrun shrink [OPTIONS] seed-N|DIR: the fewest and plainest faults, and the fewest operations, with which a run
 * fails. */
#include "base/duration.h"
#include "cli/cmd.h"
#include "cli/cmd_folder.h"
#include "search/explain/shrink/shrink_run.h"

int cmd_shrink(int argc, char **argv)
{
	static const struct option own[] = {
		{"runs", "N", 0,
		 "the most runs for making the run smaller; each step that\n"
		 "names its cause may take as many again, and verifying a\n"
		 "fix takes further runs",
		 NUMBER_IN(struct run_options, max_runs, 1, UINT64_MAX)},
		{"for", .help = "after this wall-clock time, make only the runs that\nname the cause"},
		OPTIONS_END,
	};
	static const struct folder_command cmd = {
		.flag = FOR_SHRINK,
		.own = own,
		.run = shrink_command,
		.main_options = "runs for",
		.help = "usage: simrun shrink [OPTIONS] [RUN]\n"
			"\n"
			"Removes, merges, shortens and moves the faults of a recorded run for as long as it fails in the same way.\n"
			"Also finds the fewest operations, and reports whether thread order and -disk posix matter. The smallest\n"
			"run is saved in its own run directory, seed-N.shrunk.\n"
			"\n"
			"  simrun shrink -for 1m seed-17\n"
			"  simrun replay seed-17.shrunk\n",
	};

	return folder_command(&cmd, &(struct run_options){0}, argc, argv);
}
