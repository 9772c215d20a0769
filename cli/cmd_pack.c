/* simrun pack [OPTIONS] seed-N|DIR: writes one archive with a run and everything that it needs of the host. */
#include "base/printable.h"
#include "cli/cmd.h"
#include "engine/pack/layout.h"
#include "engine/pack/pack_run.h"
#include "run/exit_codes.h"
#include "engine/rundir/run_list.h"

#include <stdio.h>

static int set_run(void *to, const char *word, struct err *e)
{
	struct pack_options *o = to;

	if (o->run)
		return err_set(e, 0, "unexpected argument '%s'; pack takes one run directory", word);
	o->run = word;
	return 0;
}

static const struct option options[] = {
	{"o", "FILE", 0, "the archive (default: the run directory's path and " PACK_SUFFIX ")",
	 NAME_IN(struct pack_options, output, "a file name")},
	{"list", NULL, 0, "name every file whose content is in the archive", FLAG_IN(struct pack_options, list)},
	OPTIONS_END,
};

int cmd_pack(int argc, char **argv)
{
	struct pack_options o = {0};
	struct err e = {0};
	int rc = options_parse_mixed(options, &o, argc - 1, argv + 1, set_run, &e);

	if (rc == OPTIONS_HELP) {
		printf("usage: simrun pack [OPTIONS] [RUN]\n"
		       "\n"
		       "Writes one archive with a recorded run and every file that it read. simrun replay and simrun shrink\n"
		       "accept the archive on a machine that has none of these files.\n"
		       "\n"
		       "options:\n");
		options_help(options, stdout);
		return STATUS_PASS;
	}
	if (!rc && !o.run && !(o.run = run_list_newest(&e)))
		rc = -1;
	if (rc < 0)
		return usage_error(&e);
	if (!pack_run(&o, &e))
		return STATUS_PASS;
	printable_error(e.msg);
	return STATUS_HARNESS;
}
