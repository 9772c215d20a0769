/* simrun retest [OPTIONS] RUN...: is the failure of a stored run gone, or has it only moved? */
#include "base/mem.h"
#include "cli/cmd.h"
#include "cli/cmd_folder.h"
#include "search/retest/retest.h"
#include "cli/help/help.h"
#include "cli/run_options.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct command {
	struct run_options o; /* first, for the setters of run's options */
	struct strvec runs;
	const char *known;
};

static int add_run(void *to, const char *word, struct err *e)
{
	char *path = access(word, F_OK) == 0 ? xstrdup(word) : rundir_find(word);

	strvec_add(&((struct command *)to)->runs, path);
	free(path);
	return 0;
}

static const struct option own_options[] = {
	{"runs", "N", 0, "runs for each RUN, the stored plan included; default 100",
	 NUMBER_IN(struct run_options, max_runs, 1, RETEST_RUNS_MAX)},
	{"known", "DIR", 0, "accept other failures if a pin file here has their symptom",
	 NAME_IN(struct command, known, "a directory name")},
	{"seed", .help = "choose other runs; default 1"},
	{"until-fail", .help = "go on to the next RUN at the first failure"},
	{"max-failures", .help = "go on to the next RUN after this many failures"},
	{"for", .help = "stop searching after this wall-clock time, for each RUN"},
	{"json", .help = "write one JSON object per run; - is standard output"},
	{"junit", .help = "write JUnit XML with one test case for each RUN"},
	OPTIONS_END,
};

int cmd_retest(int argc, char **argv)
{
	struct option *options = run_option_table(FOR_RETEST, own_options);
	struct command c = {0};
	struct err e = {0};
	int rc, status = STATUS_PASS;

	run_options_init(&c.o);
	c.o.max_runs = RETEST_RUNS_DEFAULT;
	rc = options_parse_mixed(options, &c, argc - 1, argv + 1, add_run, &e);
	if (!rc && !c.runs.n)
		rc = err_set(&e, 0, "nothing to retest; expected simrun retest seed-N, a run directory or a pin file");
	if (rc == OPTIONS_HELP) {
		printf("usage: simrun retest [OPTIONS] seed-N|DIR|PIN...\n"
		       "\n"
		       "Tests changed code against stored failures. A change shifts the timing, so retest runs the stored plan\n"
		       "and neighbours of it. Other runs hunt for the stored symptom again, with the kinds of fault that it\n"
		       "needs. Any other failure of that hunt gives status 2, unless -known accepts it.\n"
		       "\n"
		       "  simrun retest seed-17.shrunk\n"
		       "  simrun retest -j 2 -junit retest.xml tests/*.pin.json\n"
		       "\n");
		help_options(options, "retest", "runs j until-fail for known junit");
	} else if (rc < 0) {
		status = usage_error(&e);
	} else {
		status = retest_command(&c.o, &c.runs, c.known);
	}
	strvec_clear(&c.runs);
	run_options_clear(&c.o);
	free(options);
	return status;
}
