/* simrun pin [OPTIONS] RUN [FILE]: writes a run as one small file to commit, which simrun retest accepts. */
#include "base/printable.h"
#include "cli/cmd.h"
#include "cli/run_options.h"
#include "run/exit_codes.h"
#include "search/retest/retest.h"
#include "store/pin/pin_command.h"
#include "store/rundir/run_list.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct command {
	struct pinning pin; /* first, for the setters */
	bool check;
	uint64_t runs, jobs; /* 0: not given */
};

static int set_env(void *to, const char *v, struct err *e)
{
	strvec_add(&((struct pinning *)to)->variables, v);
	return *v && !strchr(v, '=') ? 0 : err_set(e, 0, "expected the name of a variable");
}

static int add_operand(void *to, const char *word, struct err *e)
{
	struct pinning *p = to;

	if (p->file && p->run)
		return err_set(e, 0, "unexpected argument '%s'; expected simrun pin RUN [FILE]", word);
	*(p->run ? &p->file : &p->run) = word;
	return 0;
}

static const struct option options[] = {
	{"env", "NAME", 0,
	 "store the recorded value of this variable, even if it is a\nsecret or came from the environment",
	 .set = set_env},
	{"o", "FILE", 0, "the same as the operand FILE", NAME_IN(struct pinning, file, "a file name")},
	{"f", NULL, 0, "replace FILE if it exists", FLAG_IN(struct pinning, replace)},
	{"check", NULL, 0,
	 "count the runs that fail with other seeds and another\nenvironment, and say which -runs is enough for retest",
	 FLAG_IN(struct command, check)},
	{"runs", "N", 0, "the runs of -check; default 100", NUMBER_IN(struct command, runs, 1, RETEST_RUNS_MAX)},
	{"j", "N", 0, "the parallel runs of -check", NUMBER_IN(struct command, jobs, 1, JOBS_MAX)},
	OPTIONS_END,
};

static int check(const struct command *c, const char *file)
{
	struct run_options o;
	int status;

	run_options_init(&o);
	o.max_runs = c->runs ? c->runs : RETEST_RUNS_DEFAULT;
	o.jobs = c->jobs ? c->jobs : 1;
	status = retest_check_pin(&o, file);
	run_options_clear(&o);
	return status;
}

static int write_pin(const struct command *c)
{
	char *file = pin_file_name(&c->pin), *start = getcwd(NULL, 0);
	struct err e = {0};
	int status = pin_run(&c->pin, &e);

	if (!status && c->check && (!start || chdir(start) < 0)) {
		err_set(&e, errno, "cannot return to the current directory");
		status = STATUS_HARNESS;
	}
	if (status)
		printable_error(e.msg);
	else if (c->check)
		status = check(c, file);
	free(start);
	free(file);
	return status;
}

/* Leaves c->pin.run NULL if an existing file is only to be checked. */
static int complete(struct command *c, struct err *e)
{
	struct pinning *p = &c->pin;

	if (!c->check && (c->runs || c->jobs))
		return err_set(e, 0, "-runs and -j apply to the check of the pin; add -check");
	if (p->run && !p->file && !fnmatch("*.json", p->run, 0)) {
		p->file = p->run;
		p->run = NULL;
	}
	if (p->run || (c->check && p->file && !p->replace && !p->variables.n && access(p->file, F_OK) == 0))
		return 0;
	p->run = run_list_newest(e);
	return p->run ? 0 : -1;
}

int cmd_pin(int argc, char **argv)
{
	struct command c = {0};
	struct err e = {0};
	int rc = options_parse_mixed(options, &c, argc - 1, argv + 1, add_operand, &e), status = STATUS_PASS;

	if (!rc)
		rc = complete(&c, &e);
	if (rc == OPTIONS_HELP) {
		printf("usage: simrun pin [OPTIONS] [RUN] [FILE]\n"
		       "\n"
		       "Writes a run as one small JSON file to commit, which simrun retest accepts in any checkout. The file\n"
		       "names secrets instead of holding them. It finds the run's directory relative to its own location.\n"
		       "\n"
		       "  simrun pin -check seed-17.shrunk tests/lost-write.pin.json\n"
		       "\n"
		       "options:\n");
		options_help(options, stdout);
	} else if (rc < 0) {
		status = usage_error(&e);
	} else {
		status = c.pin.run ? write_pin(&c) : check(&c, c.pin.file);
	}
	strvec_clear(&c.pin.variables);
	return status;
}
