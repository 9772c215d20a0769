/* simrun flaky [OPTIONS] [--] PROGRAM [ARGS]: the options, which are those of hunt, and their checks. */
#include "base/mem.h"
#include "cli/cmd.h"
#include "cli/help/help.h"
#include "cli/help/slips.h"
#include "cli/run_options.h"
#include "run/host_files/program_search.h"
#include "run/exit_codes.h"
#include "search/flaky/flaky.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const struct option own_options[] = {
	{"fail-on", "WHICH", 0,
	 "the flaky tests that fail the command: any (the default),\nor only those with a likely find",
	 CHOICE_IN(struct flaky_options, fail_on, "value", "any|likely")},
	{"list", NULL, 0, "build the tests and print their names; hunt none", FLAG_IN(struct flaky_options, list)},
	{"failed", "FILE", 0,
	 "reproduce the failures in this log of the runner, or in this\n"
	 "JUnit XML file, directory or pattern; may be repeated",
	 LIST_IN(struct flaky_options, failed)},
};

/* Options of hunt that mean something else here, or that this command refuses. */
static const struct option changed_options[] = {
	{"runs", .help = "the most runs for each test"},
	{"for", .help = "the wall-clock time for all tests, after the build;\ndefault 1m, unless -runs is given"},
	{"j",
	 .help = "number of tests to hunt at once; default: one for each\navailable CPU, or 1 with -runs or -seed"},
	{"seed", .help = "varies the runs of all tests; default 1, or the next one\nof the corpus"},
	{"epoch", .help = "the date at which runs start, or now; default: several dates,\nsuch as the end of a month"},
	{"shard", .help = "hunt part K of N of the tests, for simrun merge"},
	{"until-fail", .help = "start no hunt after the first failing test"},
	{"max-failures", .help = "start no hunt after this many failing tests"},
	{"timeout", .help = "wall-clock time limit for each test; default: a quarter of\n-for, and at least 30s"},
	{"json", .help = "write one JSON object per test; - is standard output"},
	{"junit", .help = "write JUnit XML, with one test case per test"},
	{"v", .help = "show the output of each hunt and of its runs"},
	{"unreached", .flags = OPTION_REFUSED, .help = "use simrun hunt on one test"},
	{"finds", .flags = OPTION_REFUSED, .help = "use -json, which has the finds of each test"},
	{"fault-counts", .flags = OPTION_REFUSED, .help = "use simrun hunt on one test"},
	{"catalog", .flags = OPTION_REFUSED, .help = "use simrun hunt on one test"},
	{"plan", .flags = OPTION_REFUSED, .help = "a plan belongs to one test; use simrun retest"},
	{"c", .help = "start the nodes of this simrun.json as services of the tests"},
	{"compose", .help = "start the services of this Compose file for the tests"},
	{"templates", .flags = OPTION_REFUSED, .help = "use simrun hunt for a scenario"},
	{"vary", .flags = OPTION_REFUSED, .help = "use simrun hunt, or -env with one value"},
	OPTIONS_END,
};

static struct option *option_table(void)
{
	struct option *of_hunt = hunt_option_table(), *table;
	size_t n = 0;

	while (of_hunt[n].name)
		n++;
	table = xnewn(struct option, ARRAY_LEN(own_options) + n + 1);
	memcpy(table, own_options, sizeof own_options);
	memcpy(table + ARRAY_LEN(own_options), of_hunt, n * sizeof *table);
	for (struct option *o = table; o->name; o++) {
		const struct option *change = options_named(changed_options, o->name);

		if (change)
			o->help = change->help;
		if (change && change->flags)
			o->flags |= OPTION_REFUSED | OPTION_HIDDEN;
	}
	free(of_hunt);
	return table;
}

static void print_help(const struct option *table)
{
	printf("usage: simrun flaky [OPTIONS] [--] PROGRAM [ARGS]\n"
	       "\n"
	       "Finds the flaky tests of a project. Give the command that you run anyway, with its filters.\n"
	       "It runs the suite under different schedules, orders and clocks, and isolates each test that\n"
	       "fails. It then hunts single tests. It ranks the failures, with causes and replay commands.\n"
	       "\n"
	       "  simrun flaky go test ./...\n"
	       "  simrun flaky -for 10m -fail-on likely -junit flaky.xml pytest tests -k queue\n"
	       "\n"
	       "The status is 1 if a test is flaky or always fails. It is 2 if none is, but some could\n"
	       "not run or were not reached.\n"
	       "\n");
	help_options(table, "flaky", "list fail-on compose for env junit");
}

/* Returns the adapter, or NULL with *e. */
static const struct runner *check_options(const struct run_options *run, struct err *e)
{
	if (run->max_runs == 1)
		err_set(e, 0, "-runs counts the runs of each test, and a hunt needs two; give at least 2");
	else if (scenario_has(&run->scenario, ROLE_WORKLOAD) || run->scenario.templates.dir ||
		 run->scenario.duration_ns)
		err_set(e, 0, "%s: the tests are the workload here; remove its workloads, templates and duration",
			run->scenario_path);
	else if (run->trace_path)
		err_set(e, 0, "option '-trace' takes no file here; give only the level, and see the run directories");
	else
		return runner_for(run->cfg.argv);
	return NULL;
}

int cmd_flaky(int argc, char **argv)
{
	struct flaky_options o = {0};
	struct run_options *run = &o.hunt.run;
	struct option *table = option_table();
	const struct runner *runner;
	struct err e = {0};
	int status = STATUS_PASS, rc;

	hunt_options_init(&o.hunt);
	run->shard.of = SHARD_OF_TESTS;
	rc = run_options_parse_with(table, run, argc - 1, argv + 1, &e);
	if (rc == OPTIONS_HELP) {
		print_help(table);
	} else if (rc < 0) {
		status = usage_error(&e);
	} else if (!run->cfg.argv[0]) {
		err_set(&e, 0, "no test command; usage: simrun flaky [OPTIONS] PROGRAM [ARGS]");
		status = usage_error(&e);
	} else if (o.failed.n && word_in(strrchr(run->cfg.argv[0], '.'), ".xml")) {
		err_set(&e, 0, "'%s' is no test command; quote the pattern of -failed, or repeat the option",
			run->cfg.argv[0]);
		status = usage_error(&e);
	} else if (check_program(run->cfg.argv[0], environ, &status) == 0) {
		note_runner_options(run, argv);
		hunt_options_complete(&o.hunt);
		runner = check_options(run, &e);
		status = runner ? flaky_run(&o, runner) : usage_error(&e);
	}
	run_options_clear(run);
	strvec_clear(&o.failed);
	free(table);
	return status;
}
