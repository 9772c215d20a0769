#include "cli/pack_all.h"

#include "base/buf.h"
#include "base/mem.h"
#include "base/printable.h"
#include "run/config/paths.h"
#include "run/exit_codes.h"
#include "store/pack/layout.h"
#include "store/pin/pin_command.h"
#include "store/rundir/run_list.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* Returns the path in `dir` of a run's files, without their suffix: "a/.simrun/seed-1" gives "DIR/a-seed-1". */
static char *output_stem(const char *dir, const char *run)
{
	const char *name = strrchr(run, '/') + 1;
	const size_t project_length = (size_t)(name - run) - strlen(RUNDIR_PARENT "/");
	char *stem = xasprintf("%s/%.*s%s", dir, (int)project_length, run, name);

	for (char *slash = stem + strlen(dir) + 1; (slash = strchr(slash, '/'));)
		*slash = '-';
	return stem;
}

static int write_archive(const struct pack_options *o, struct err *e)
{
	return pack_run(o, e) < 0 ? STATUS_HARNESS : STATUS_PASS;
}

static int write_pin(const struct pack_options *o, struct err *e)
{
	return pin_run(&(struct pinning){.run = o->run, .file = o->output, .variables = o->harmless, .replace = true},
		       e);
}

/*
 * Calls `write_file` in a child process, because packing and pinning change the current directory and the environment.
 * Then makes o->output readable for everyone, since another user may upload it. Returns whether both succeeded.
 */
static bool write_in_child(int (*write_file)(const struct pack_options *, struct err *), const struct pack_options *o)
{
	struct err e = {0};
	int status = 0;
	pid_t child;

	fflush(NULL);
	child = fork();
	if (!child) {
		status = write_file(o, &e);
		if (status)
			printable_error(e.msg);
		exit(status);
	}
	if (child < 0 || TEMP_FAILURE_RETRY(waitpid(child, &status, 0)) < 0 || (!status && chmod(o->output, 0644) < 0))
		err_set(&e, errno, "cannot write %s", o->output);
	else if (WIFSIGNALED(status))
		err_set(&e, 0, "cannot write %s: killed by signal %d", o->output, WTERMSIG(status));
	else
		return !status;
	printable_error(e.msg);
	return false;
}

static bool pack_and_pin(const char *dir, const char *run, struct pack_options o)
{
	char *stem = output_stem(dir, run);
	char *archive = xasprintf("%s" PACK_SUFFIX, stem), *pin = xasprintf("%s.pin.json", stem);
	bool written;

	o.run = run;
	o.is_public = true;
	o.output = archive;
	written = write_in_child(write_archive, &o);
	o.output = pin;
	written = written && write_in_child(write_pin, &o);
	free(pin);
	free(archive);
	free(stem);
	return written;
}

int pack_all(const char *dir, const struct pack_options *o)
{
	struct run_list runs;
	struct err e = {0};
	size_t packed = 0;
	int status = STATUS_HARNESS;

	if (run_list_read_tree(&runs, &e) < 0 ||
	    (mkdir(dir, 0777) < 0 && errno != EEXIST && err_set(&e, errno, "cannot create %s", dir))) {
		printable_error(e.msg);
	} else {
		for (size_t i = 0; i < runs.n; i++)
			packed += pack_and_pin(dir, runs.v[i].path, *o);
		printf("runs packed and pinned: %zu of %zu\n", packed, runs.n);
		status = packed == runs.n ? STATUS_PASS : STATUS_HARNESS;
	}
	run_list_clear(&runs);
	return status;
}
