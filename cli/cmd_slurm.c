/* simrun slurm -shards N [OPTIONS] run|hunt ARGS: submits the shards as a job array, waits for it, and merges. */
#include "cli/cmd.h"
#include "cli/launch_options.h"
#include "run/host_files/program_search.h"
#include "run/exit_codes.h"
#include "adapters/launch/submission.h"

#include <stdlib.h>
#include <string.h>

static int set_sbatch(void *to, const char *value, struct err *e)
{
	if (*value != '-')
		return err_set(e, 0, "expected one option with its value, as in --partition=batch");
	if (!strncmp(value, "--array", strlen("--array")) || !strncmp(value, "-a", 2))
		return err_set(e, 0, "simrun sets the array; use -shards");
	strvec_add(&((struct submission *)to)->sbatch, value);
	return 0;
}

static const struct option options[] = {
	{"shards", "N", 0, "the number of tasks in the job array", .set = launch_set_shards},
	{"sbatch", "OPTION", 0, "give an option to sbatch, as in -sbatch --time=30;\nmay be repeated",
	 .set = set_sbatch},
	{"detach", NULL, 0, "only submit the job; simrun merge reports on it later",
	 FLAG_IN(struct submission, detach)},
	OPTIONS_END,
};

static void print_help(void)
{
	printf("usage: simrun slurm -shards N [OPTIONS] run|hunt [OPTIONS] [--] PROGRAM [ARGS]\n"
	       "\n"
	       "Submits a sweep or hunt to Slurm as a job array, shows its progress, and merges the shards. Each task gets\n"
	       "the CPUs of -j. The nodes must have simrun and the current directory at the same paths as this host.\n"
	       "Ctrl-C cancels the job.\n"
	       "\n"
	       "  simrun slurm -shards 32 run -seeds 1-100000 -j 4 -junit sweep.xml ./cluster.sh\n"
	       "  simrun slurm -shards 32 -sbatch --partition=batch hunt -for 1h -j 4 ./cluster.sh\n"
	       "\n"
	       "options:\n");
	options_help(options, stdout);
}

int cmd_slurm(int argc, char **argv)
{
	struct submission s = {0};
	const struct run_options *o = &s.launch.o.run;
	const struct merge_request *reports = &s.launch.merge;
	struct err e = {0};
	int status = STATUS_PASS, rc = options_parse(options, &s, argc - 1, argv + 1, NULL, &e);

	if (rc >= 0)
		rc = launch_parse(&s.launch, argc - 1 - rc, argv + 1 + rc, &e);
	if (!rc && s.detach && (reports->json_path || reports->junit_path || reports->html_path || reports->finds_path))
		rc = err_set(&e, 0, "-detach writes no report; give -json, -junit, -html and -finds to simrun merge");
	if (rc == OPTIONS_HELP)
		print_help();
	else if (rc < 0)
		status = usage_error(&e);
	else if (!o->cfg.argv[0] || check_program(o->cfg.argv[0], o->env.v, &status) == 0)
		status = submission_run(&s);
	launch_clear(&s.launch);
	strvec_clear(&s.sbatch);
	free(s.dir);
	free(s.script);
	return status;
}
