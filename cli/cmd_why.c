/* simrun why [OPTIONS] RUN: the options. */
#include "cli/cmd.h"
#include "cli/cmd_folder.h"
#include "search/why/why.h"

#include <string.h>

enum { SAMPLES_DEFAULT = 20, MOMENTS_DEFAULT = 24, COUNT_MAX = 10000 };

struct why_arguments {
	struct run_options run; /* first, for the options of run */
	struct why_options why;
};

static int ending_signal;

static int set_later(void *to, const char *v, struct err *e)
{
	bool *keep = &((struct why_arguments *)to)->why.keep_later;

	*keep = !strcmp(v, "keep");
	return *keep || !strcmp(v, "drop") ? 0 : err_set(e, 0, "unknown value '%s'; expected drop or keep", v);
}

static int why_folder(const char *word, struct run_options *o)
{
	struct why_options *why = &((struct why_arguments *)o)->why;

	why->run = o;
	return why_command(word, why, &ending_signal);
}

int cmd_why(int argc, char **argv)
{
	static const struct option own[] = {
		{"samples", "N", 0, "runs from each moment; default 20",
		 NUMBER_IN(struct why_arguments, why.samples, 1, COUNT_MAX)},
		{"moments", "N", 0, "the most moments to sample; default 24",
		 NUMBER_IN(struct why_arguments, why.max_moments, 1, COUNT_MAX)},
		{"from", "TIME", 0, "the first moment, in virtual time; default 0",
		 TIME_IN(struct why_arguments, why.from_ns, 0, INT64_MAX)},
		{"later", "drop|keep", 0, "what becomes of the faults and switches after the moment;\ndefault drop",
		 .set = set_later},
		{"seed", "N", 0, "choose other samples; default 1",
		 NUMBER_IN(struct why_arguments, why.seed, 0, UINT64_MAX)},
		{"max-memory", .help = "the most memory of each run; snapshots may take half as much"},
		{"json", .help = "write the result as one JSON object; - is standard output"},
		OPTIONS_END,
	};
	static const struct folder_command cmd = {
		.flag = FOR_WHY,
		.own = own,
		.run = why_folder,
		.main_options = "samples moments from j",
		.help = "usage: simrun why [OPTIONS] [RUN]\n"
			"\n"
			"Finds the moment at which a failure became inevitable. It continues the run from successive moments with\n"
			"fresh randomness, and counts how often the same failure follows. The run's page gets a plot.\n"
			"\n"
			"  simrun why -j 2 seed-17\n",
	};
	struct why_arguments arguments = {
		.why = {.samples = SAMPLES_DEFAULT, .max_moments = MOMENTS_DEFAULT, .seed = 1}};
	int status;

	status = folder_command(&cmd, &arguments.run, argc, argv);
	sweep_reraise(ending_signal);
	return status;
}
