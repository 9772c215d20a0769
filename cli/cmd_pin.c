/* simrun pin [OPTIONS] RUN [FILE]: writes a run as one small file to commit, which simrun retest accepts. */
#include "base/printable.h"
#include "cli/cmd.h"
#include "run/exit_codes.h"
#include "search/pin/pin_command.h"
#include "engine/rundir/run_list.h"

#include <fnmatch.h>
#include <string.h>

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
	OPTIONS_END,
};

int cmd_pin(int argc, char **argv)
{
	struct pinning p = {0};
	struct err e = {0};
	int rc = options_parse_mixed(options, &p, argc - 1, argv + 1, add_operand, &e), status = STATUS_PASS;

	if (!rc && p.run && !p.file && !fnmatch("*.json", p.run, 0)) {
		p.file = p.run;
		p.run = NULL;
	}
	if (!rc && !p.run && !(p.run = run_list_newest(&e)))
		rc = -1;
	if (rc == OPTIONS_HELP) {
		printf("usage: simrun pin [OPTIONS] [RUN] [FILE]\n"
		       "\n"
		       "Writes a run as one small JSON file to commit, which simrun retest accepts in any checkout. The file\n"
		       "names secrets instead of holding them. It finds the run's directory relative to its own location.\n"
		       "\n"
		       "  simrun pin seed-17.shrunk tests/lost-write.pin.json\n"
		       "\n"
		       "options:\n");
		options_help(options, stdout);
	} else if (rc < 0) {
		status = usage_error(&e);
	} else if ((status = pin_run(&p, &e))) {
		printable_error(e.msg);
	}
	strvec_clear(&p.variables);
	return status;
}
