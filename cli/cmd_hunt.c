/* simrun hunt [OPTIONS] [--] PROGRAM [ARGS]: the options and their checks. */
#include "base/mem.h"
#include "cli/cmd.h"
#include "search/hunt/hunt.h"
#include "cli/help/help.h"
#include "cli/help/slips.h"
#include "cli/run_options.h"
#include "search/hunt/context.h"
#include "run/exit_codes.h"
#include "vclock/clock.h"

#include <stdlib.h>
#include <string.h>

enum { DEFAULT_SECONDS = 60, DEFAULT_SHRINK_RUNS = 40 };

/* By the bits of enum feedback. The names without one are only accepted. */
#define SIGNALS "lines|syscalls|properties|code|threads"

static int set_feedback(void *to, const char *v, struct err *e)
{
	struct hunt_options *o = to;

	o->feedback = strcmp(v, "all") != 0 ? 0 : ~0u;
	if (o->feedback || !strcmp(v, "none"))
		return 0;
	do {
		const size_t n = strcspn(v, ",");
		const int signal = word_index(SIGNALS, v, n);

		if (signal < 0)
			return err_set(
				e, 0,
				"unknown signal '%.*s'; expected only all or none, or a list such as lines,properties (see help hunt)",
				(int)n, v);
		o->feedback |= 1u << signal;
		v += n;
	} while (*v++);
	return 0;
}

static const struct option own_options[] = {
	{"runs", "N", 0, "stop after this many runs", NUMBER_IN(struct hunt_options, run.max_runs, 1, UINT64_MAX)},
	{"corpus", "DIR", 0,
	 "continue from what earlier hunts stored here, and add to it;\ndefault .simrun/corpus, or none with -runs or -seed",
	 NAME_IN(struct hunt_options, corpus, "a directory name")},
	{"known", "DIR", 0, "accept the finds whose pin files are here: avoid them,\nand do not fail for them",
	 NAME_IN(struct hunt_options, known, "a directory name")},
	{"shrink", "N", 0,
	 "the most runs for making one failed run smaller; default 40,\n"
	 "or 120 for a long chain of faults; each step that names its\n"
	 "cause may take as many again, and verifying a fix takes\n"
	 "further runs; 0 keeps finds as they are",
	 NUMBER_IN(struct hunt_options, shrink_runs, 0, UINT64_MAX),
	 .given = offsetof(struct hunt_options, shrink_given)},
	{"max-stall", "D", 0,
	 "the longest stall of a thread, a process or the disk that a\n"
	 "test must survive; finds that need more are only listed;\n"
	 "default 220ms; 0 tries none",
	 TIME_IN(struct hunt_options, max_stall_ns, 0, 3600 * NS_PER_S)},
	{"feedback", "SIGNALS", 0, "what makes a run new: all, none, or a list of lines\nand properties; default: all",
	 .set = set_feedback},

	/* Options of run that mean something else here, or that a hunt refuses. */
	{"seed", .help = "the seed of the hunt and of its first run; default 1, or the\nnext one of the corpus"},
	{"j", .help = "number of parallel runs; default: one for each available CPU,\nor 1 with -runs or -seed"},
	{"for", .help = "start no run after this wall-clock time; default 1m,\nunless -runs is given"},
	{"shard", .help = "be part K of N of a hunt, for simrun merge; the parts divide\n-runs, and share a corpus"},
	{"until-fail", .help = "stop at the first failure that is not unclear"},
	{"until-output",
	 .help = "stop at the first run in which a process prints a matching\nline; other failures do not stop the hunt"},
	{"max-failures", .help = "stop after this many failed runs"},
	{"faults", .help = "narrow or widen the kinds of fault, as in crash,partition or\n"
			   "+bit-rot; also driver, exempt=NODE, max_down=N"},
	{"preempt", .help = "preempt threads in every run; default: in some runs"},
	{"disk", .help = "the nodes' file system; default: ext4, xfs and btrfs in turn;\n"
			 "posix guarantees less than any of them"},
	{"ticks", .help = "let a millisecond elapse before some clock reads and I/O;\n"
			  "seconds steps the wall clock instead; default: in some runs"},
	{"cpus", .help = "the number of CPUs that guests see; default 2, varied in some runs"},
	{"syscall-cost", .help = "the virtual time that a syscall takes;\ndefault 1us, varied in some runs"},
	{"disk-cost", .help = "the virtual time that a sync or direct I/O takes;\ndefault 0, varied in some runs"},
	{"throttle", .help = "slow down storms of retries and short sleeps; default: in some runs"},
	{"epoch", .help = "the date at which runs start, or now; default 2027-01-01, or just\n"
			  "after the newest file that the run reads; varied in long tests"},
	{"timeout",
	 .help = "wall-clock time limit for each run; default: 30s more than\n20 times the run without faults"},
	{"json", .help = "write one JSON object per run; - is standard output"},
	{"coverage", .help = "also write which source lines ran, as an LCOV tracefile;\noff takes no line coverage"},
	{"fault-counts", .help = "print a table of the injected faults, and the long form of a pass"},
	{"seeds", .help = "a hunt has one seed; use -seed N and -runs N"},
	{"R", .help = "a hunt remembers its failures in its corpus; see -corpus"},
	{"explore", .help = "it is a search of its own; use simrun -explore"},
	{"copy-out", .help = "a find keeps its files; or use simrun replay -copy-out"},
	{"copy-args", .help = "a find keeps its files; or use simrun replay -copy-args"},
	{"pcap", .help = "capture a find with simrun replay -pcap DIR"},
	OPTIONS_END,
};

struct option *hunt_option_table(void)
{
	return run_option_table(FOR_HUNT, own_options);
}

static void print_help(const struct option *table)
{
	printf("usage: simrun hunt [OPTIONS] [--] PROGRAM [ARGS]\n"
	       "\n"
	       "Looks for bugs. The first run has no faults, and shows what the program does. Later runs get\n"
	       "faults and thread switches that a correct system must survive. Each distinct failure is\n"
	       "shrunk and saved as a run directory, and most later runs avoid its cause.\n"
	       "\n"
	       "  simrun hunt ./cluster.sh\n"
	       "  simrun hunt -for 1h -- ./test\n"
	       "\n");
	help_options(table, "hunt", "c until-fail for runs j accept faults dependency env vary");
}

void hunt_options_init(struct hunt_options *o)
{
	*o = (struct hunt_options){
		.shrink_runs = DEFAULT_SHRINK_RUNS, .max_stall_ns = HUNT_MAX_STALL_NS, .feedback = ~0u};
	run_options_init(&o->run);
	o->run.parallel = true;
	o->run.shard.of = SHARD_OF_HUNT;
}

void hunt_options_complete(struct hunt_options *o)
{
	if (!o->run.max_runs && !o->run.for_s)
		o->run.for_s = DEFAULT_SECONDS;
	/* -runs and -seed ask for a hunt that repeats. */
	if (!o->run.jobs_given && !o->run.max_runs && !o->run.seeds_given) {
		const struct host_capacity host = host_capacity();

		o->run.jobs = o->run.chosen_jobs = MIN(limits_jobs(host), (uint64_t)JOBS_MAX);
		limits_default(&o->run.cfg.limits, host, o->run.jobs);
	}
}

int cmd_hunt(int argc, char **argv)
{
	struct hunt_options o;
	struct option *table = hunt_option_table();
	struct err e = {0};
	int status = STATUS_PASS, rc;

	hunt_options_init(&o);
	rc = run_options_parse_with(table, &o.run, argc - 1, argv + 1, &e);
	if (rc == OPTIONS_HELP) {
		print_help(table);
	} else if (rc < 0) {
		status = usage_error(&e);
	} else if (check_command_line(&o.run, argv, &status) == 0) {
		hunt_options_complete(&o);
		o.run.cfg.covers_lines = !o.run.coverage_off;
		status = hunt_run(&o);
	}
	run_options_clear(&o.run);
	free(table);
	return status;
}
