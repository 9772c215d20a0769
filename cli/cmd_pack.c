/* simrun pack [OPTIONS] seed-N|DIR: writes one archive with a run and everything that it needs of the host. */
#include "base/buf.h"
#include "base/mem.h"
#include "base/printable.h"
#include "cli/cmd.h"
#include "run/config/paths.h"
#include "run/exit_codes.h"
#include "store/pack/layout.h"
#include "store/pack/pack_run.h"
#include "store/pin/pin_command.h"
#include "store/rundir/run_list.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/*
 * Returns the path in `dir` of a run's files, without their suffix: "a/.simrun/seed-1" gives "DIR/a-seed-1".
 * It adds a number if `taken` has that path, as it can for the folders "a/b" and "a-b", and adds the result to `taken`.
 */
static char *output_stem(const char *dir, const char *run, struct strvec *taken)
{
	const char *name = strrchr(run, '/') + 1, *parent = name - strlen(RUNDIR_PARENT "/");
	const char *project = MIN(run + strspn(run, "."), parent); /* many uploads leave hidden files out */
	char *plain = xasprintf("%s/%.*s%s", dir, (int)(parent - project), project, name), *stem;

	for (char *slash = plain + strlen(dir) + 1; (slash = strchr(slash, '/'));)
		*slash = '-';
	stem = xstrdup(plain);
	for (unsigned number = 2; strvec_has(taken, stem); number++) {
		free(stem);
		stem = xasprintf("%s-%u", plain, number);
	}
	strvec_add(taken, stem);
	free(plain);
	return stem;
}

static int write_archive(const struct pack_options *o, struct err *e)
{
	return pack_run(o, e) < 0 ? STATUS_HARNESS : STATUS_PASS;
}

static int write_pin(const struct pack_options *o, struct err *e)
{
	const struct pinning pinning = {
		.run = o->run, .file = o->output, .variables = o->harmless, .replace = true, .is_brief = !o->list};

	return pin_run(&pinning, e);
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

/* Writes the archive and the pin of a run. A run that cannot have a public archive still gets its pin. */
static bool pack_and_pin(const char *dir, const char *run, struct pack_options o, struct strvec *stems)
{
	char *stem = output_stem(dir, run, stems);
	char *archive = xasprintf("%s" PACK_SUFFIX, stem), *pin = xasprintf("%s.pin.json", stem);
	bool written;

	o.run = run;
	o.is_public = true;
	o.output = archive;
	written = write_in_child(write_archive, &o);
	o.output = pin;
	written &= write_in_child(write_pin, &o);
	free(pin);
	free(archive);
	free(stem);
	return written;
}

/*
 * Writes a public archive and a pin of each run below the current directory into `dir`, which it creates if necessary.
 * A run that cannot be read or packed is reported, and the others are still packed. Returns the exit status.
 */
static int pack_all(const char *dir, const struct pack_options *o)
{
	struct run_list runs;
	struct strvec stems = {0};
	struct err e = {0};
	size_t packed = 0;
	int status = STATUS_HARNESS;

	if (run_list_read_tree(&runs, &e) < 0 ||
	    (make_directories(dir) < 0 && err_set(&e, errno, "cannot create %s", dir))) {
		printable_error(e.msg);
	} else {
		for (size_t i = 0; i < runs.n; i++)
			packed += pack_and_pin(dir, runs.v[i].path, *o, &stems);
		printf("runs packed and pinned: %zu of %zu\n", packed, runs.n);
		status = !run_list_report_unreadable(&runs) && packed == runs.n ? STATUS_PASS : STATUS_HARNESS;
	}
	strvec_clear(&stems);
	run_list_clear(&runs);
	return status;
}

static int set_run(void *to, const char *word, struct err *e)
{
	struct pack_options *o = to;

	if (o->run)
		return err_set(e, 0, "unexpected argument '%s'; pack takes one run directory", word);
	o->run = word;
	return 0;
}

static int add_harmless(void *to, const char *name, struct err *e)
{
	strvec_add(&((struct pack_options *)to)->harmless, name);
	return *name && !strchr(name, '=') ? 0 : err_set(e, 0, "expected the name of a variable");
}

static int add_included(void *to, const char *path, struct err *e)
{
	strvec_add(&((struct pack_options *)to)->included, path);
	return *path ? 0 : err_set(e, 0, "expected a file or a directory");
}

static const struct option options[] = {
	{"o", "FILE", 0, "the archive (default: the run directory's path and " PACK_SUFFIX ")",
	 NAME_IN(struct pack_options, output, "a file name")},
	{"all", "DIR", 0,
	 "for the end of a CI job: write a public archive and a pin of\nevery run below the current directory into DIR",
	 NAME_IN(struct pack_options, all, "a directory")},
	{"list", NULL, 0, "name every file whose content is in the archive", FLAG_IN(struct pack_options, list)},
	{"public", NULL, 0, "also leave out files of unknown origin, and the values of\n-env NAME",
	 FLAG_IN(struct pack_options, is_public)},
	{"private", NULL, 0, "keep the secrets, private files and files of credentials",
	 FLAG_IN(struct pack_options, is_private)},
	{"include", "PATH", 0, "with -public, keep this file or directory whatever its origin", .set = add_included},
	{"env", "NAME", 0, "keep this secret or variable of -env; it is harmless", .set = add_harmless},
	{"mask", "DIR", 0,
	 "write no archive; overwrite the secrets of RUN and of your\nenvironment in the reports below DIR",
	 NAME_IN(struct pack_options, mask, "a directory")},
	OPTIONS_END,
};

int cmd_pack(int argc, char **argv)
{
	struct pack_options o = {0};
	struct err e = {0};
	int rc = options_parse_mixed(options, &o, argc - 1, argv + 1, set_run, &e), status = STATUS_PASS;

	if (!rc && o.all && (o.run || o.output || o.mask || o.is_private))
		rc = err_set(&e, 0, "-all packs every run as with -public; use it without RUN, -o, -mask and -private");
	if (!rc && o.mask && (o.output || o.list || o.is_public || o.is_private))
		rc = err_set(&e, 0, "-mask writes no archive; use it without -o, -list, -public and -private");
	if (!rc && o.is_public && o.is_private)
		rc = err_set(&e, 0, "-public and -private exclude each other");
	if (!rc && o.included.n && !o.is_public && !o.all)
		rc = err_set(&e, 0, "-include needs -public; other archives hold files of any origin");
	if (!rc && o.mask && !o.run && o.harmless.n)
		rc = err_set(&e, 0, "-env names a secret of a run; add the run directory");
	if (!rc && !o.run && !o.mask && !o.all && !(o.run = run_list_newest(&e)))
		rc = -1;
	if (rc == OPTIONS_HELP) {
		printf("usage: simrun pack [OPTIONS] [RUN]\n"
		       "\n"
		       "Writes one archive with a recorded run and the files that it read, without the secrets that\n"
		       "simrun recognises. simrun replay and simrun shrink accept the archive on another machine.\n"
		       "\n"
		       "options:\n");
		options_help(options, stdout);
	} else if (rc < 0) {
		status = usage_error(&e);
	} else if (o.all) {
		status = pack_all(o.all, &o);
	} else if (pack_run(&o, &e) < 0) {
		printable_error(e.msg);
		status = STATUS_HARNESS;
	}
	strvec_clear(&o.harmless);
	strvec_clear(&o.included);
	return status;
}
