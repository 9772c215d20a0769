#include "trial/files_options.h"

#include "base/mem.h"
#include "base/text.h"
#include "base/tmpdir.h"
#include "run/config/hidden.h"
#include "trial/settings.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/*
 * By default a run directory keeps DEFAULT_BYTES of the run's files, and only LATE_BYTES once the sweep has stored
 * SWEEP_BYTES. So a sweep in which every seed fails does not fill the disk.
 */
enum { DEFAULT_BYTES = 64 << 20, SWEEP_BYTES = 1 << 30, LATE_BYTES = 1 << 20 };

static struct files_options *of(void *to)
{
	return &((struct run_options *)to)->files;
}

static int parse_size(uint64_t *bytes, const char *value, struct err *e)
{
	struct run_limits size = {0};

	if (!strcmp(value, "off") || !strcmp(value, "all")) {
		*bytes = *value == 'a' ? UINT64_MAX : 0;
		return 0;
	}
	if (limits_set(&size, LIMIT_FILES, value, &(struct err){0}) < 0 || !size.max[LIMIT_FILES])
		return err_set(e, 0, "expected a size of at least 1M, such as 512M or 8G, or all, or off");
	*bytes = size.max[LIMIT_FILES];
	return 0;
}

int files_set_keep(void *to, const char *value, struct err *e)
{
	of(to)->max_given = true;
	return parse_size(&of(to)->max_bytes, value, e);
}

int files_set_keep_inputs(void *to, const char *value, struct err *e)
{
	struct run_options *o = to;

	o->keep_inputs_given = true;
	return parse_size(&o->keep_inputs, value, e);
}

int files_set_copy_out(void *to, const char *value, struct err *e)
{
	const char *colon = strrchr(value, ':'), *dest = colon ? colon + 1 : "";
	char cwd[4096], *text;

	if (!*value || colon == value)
		return err_set(e, 0, "expected a path or a glob pattern, optionally followed by :DIR");
	/* A replay changes to the directory of the recorded run. */
	if (*dest && *dest != '/' && !getcwd(cwd, sizeof cwd))
		return err_set(e, errno, "cannot determine the current directory");
	text = xstrndup(value, colon ? (size_t)(colon - value) : strlen(value));
	strvec_add(&of(to)->patterns, text);
	free(text);
	text = *dest && *dest != '/' ? xasprintf("%s/%s", cwd, dest) : xstrdup(dest);
	strvec_add(&of(to)->dests, text);
	free(text);
	return 0;
}

void files_options_clear(struct files_options *o)
{
	strvec_clear(&o->patterns);
	strvec_clear(&o->dests);
}

static bool holds_only_seeds(DIR *d)
{
	for (const struct dirent *ent; (ent = readdir(d));)
		if (strcmp(ent->d_name, ".") != 0 && strcmp(ent->d_name, "..") != 0 &&
		    strncmp(ent->d_name, "seed-", 5) != 0)
			return false;
	return true;
}

/*
 * Checks a destination of -copy-out, and in a sweep hides it from guests. Returns 0, or -1 with *e. A sweep's
 * destination grows while guests run, so they must not see it. It must therefore contain only the sweep's own seed-*
 * directories.
 */
static int prepare_dest(struct run_options *o, const char *dest, struct err *e)
{
	DIR *d = opendir(dest);
	const bool own = !d || holds_only_seeds(d);
	const char *hidden;

	if (!d && errno != ENOENT)
		return err_set(e, errno, "-copy-out: cannot use the directory '%s'", dest);
	if (d)
		closedir(d);
	if (!o->files.many)
		return 0;
	if (!own)
		return err_set(e, 0, "-copy-out: '%s' holds other files; a sweep needs a directory of its own", dest);
	hidden = hide_path(&o->hidden, dest, e);
	if (!hidden)
		return err_wrap(e, "-copy-out");
	buf_adds(&o->repro, "-hide ");
	shell_quote(&o->repro, hidden);
	buf_addc(&o->repro, ' ');
	return 0;
}

static int prepare_exec(struct run_options *o, struct err *e)
{
	struct exec_request *x = &o->files.exec;

	if (!x->command)
		return x->node ? err_set(e, 0, "option '-exec-node' needs '-exec'") : 0;
	if (o->cfg.gdb)
		return err_set(e, 0, "options '-exec' and '-gdb' contradict each other; give one of them");
	if (o->json_path && !strcmp(o->json_path, "-"))
		return err_set(e, 0, "'-exec' uses standard output; give -json a file");
	x->out = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3);
	if (x->out < 0 || dup2(STDERR_FILENO, STDOUT_FILENO) < 0)
		return err_set(e, errno, "-exec: cannot redirect the report");
	o->quiet = !o->cfg.verbose;
	return 0;
}

int files_options_prepare(struct run_options *o, struct err *e)
{
	o->files.many = o->parallel || seeds_count(&o->seeds) > 1;
	for (size_t i = 0; i < o->files.dests.n; i++)
		if (*o->files.dests.v[i] && prepare_dest(o, o->files.dests.v[i], e) < 0)
			return -1;
	return prepare_exec(o, e);
}

struct files_request *files_request_new(const struct run_options *o, bool rundir, struct err *e)
{
	const struct files_options *f = &o->files;
	const bool copies = f->patterns.n || f->copy_args || f->test_reports;
	struct files_request r = {
		.when_passing = o->keep,
		.patterns = &f->patterns,
		.copy_args = f->copy_args,
		.test_reports = f->test_reports,
		.notice_args = rundir && !f->many,
		.exec = f->exec,
	};

	if (!rundir && !copies && !f->exec.command)
		return NULL;
	if (rundir)
		r.max_bytes = f->max_given ? f->max_bytes : f->stored < SWEEP_BYTES ? DEFAULT_BYTES : LATE_BYTES;
	/* An empty memfd costs a passing run no access to the disk. */
	r.archive = copies || r.max_bytes > DEFAULT_BYTES ? unnamed_file(e) : memfd_create("files", MFD_CLOEXEC);
	r.host_cwd = r.archive < 0 ? NULL : getcwd(NULL, 0);
	if (r.host_cwd)
		return xmemdup(&r, sizeof r);
	err_set(e, errno, "cannot collect the run's files");
	if (r.archive >= 0)
		close(r.archive);
	return NULL;
}

void files_request_free(struct files_options *o, struct files_request *r)
{
	if (!r)
		return;
	o->stored += r->stored;
	close(r->archive);
	free(r->host_cwd);
	free(r);
}
