#include "store/rundir/copy_out.h"

#include "base/mem.h"
#include "base/printable.h"
#include "run/host_files/record.h"
#include "store/rundir/extract.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { ERRORS_SHOWN = 5 };

struct copier {
	const struct run_options *o;
	const struct run_config *cfg;
	json_t *header;
	struct strvec *messages;
	bool many;
	size_t errors;
};

static void say(struct copier *c, const char *before, const char *path, const char *after)
{
	struct buf line = {0};

	buf_adds(&line, before);
	printable_add(&line, path, strlen(path));
	buf_addf(&line, "%s", after);
	strvec_add(c->messages, line.data);
	buf_clear(&line);
}

/*
 * Adds dir/name to the header's list "hidden", so that a replay does not see it. `name` has n bytes. Does nothing in a
 * sweep, whose destination is hidden as a whole.
 */
static void hide_from_replay(struct copier *c, const char *dir, const char *name, size_t n)
{
	char *real = c->many ? NULL : realpath(dir, NULL), *path;

	if (!real)
		return;
	path = n ? xasprintf("%s/%.*s", real[1] ? real : "", (int)n, name) : xstrdup(real);
	if (!json_object_get(c->header, "hidden"))
		json_object_set_new(c->header, "hidden", json_array());
	json_array_append_new(json_object_get(c->header, "hidden"), json_string(path));
	free(path);
	free(real);
}

/* Opens a directory that the user has named, and creates it with its parents if necessary. -1 with errno. */
static int open_dest(struct copier *c, char *dest)
{
	int fd = open(dest, O_PATH | O_DIRECTORY | O_CLOEXEC);
	bool made = false;

	if (fd >= 0 || errno != ENOENT)
		return fd;
	if (input_path_below(dest, RUNDIR_PARENT))
		make_directories(RUNDIR_PARENT);
	for (char *end = dest; *end;) {
		char separator;

		end += 1 + strcspn(end + 1, "/");
		separator = *end;
		*end = 0;
		if (!mkdir(dest, 0777)) {
			if (!made)
				hide_from_replay(c, dest, "", 0);
			made = true;
		} else if (errno != EEXIST) {
			*end = separator;
			return -1;
		}
		*end = separator;
	}
	return open(dest, O_PATH | O_DIRECTORY | O_CLOEXEC);
}

static void copy_entry(struct copier *c, struct file_reader *r, const struct file_entry *f)
{
	const char *given = f->purpose == FOR_COPY_ARGS ? "" : c->o->files.dests.v[f->purpose];
	const bool absolute = *f->path == '/', in_place = !*given && !c->many;
	const char *path = f->path + absolute;
	char *dest = in_place  ? xstrdup(absolute ? "/" : ".")
		     : c->many ? xasprintf("%s/seed-%" PRIu64, *given ? given : COPIED_DIR, c->cfg->seed)
			       : xstrdup(given);
	size_t created = 0;
	int root = -1;

	/* A guest sees no .simrun and can make its own, which must not replace stored runs. */
	errno = EPERM;
	if (strcspn(path, "/") != strlen(RUNDIR_PARENT) || strncmp(path, RUNDIR_PARENT, strlen(RUNDIR_PARENT)) != 0)
		root = open_dest(c, dest);
	if ((root < 0 || extract_entry(r, f, root, path, &created) < 0) && c->errors++ < ERRORS_SHOWN) {
		char *after = xasprintf("' to %s: %s", in_place ? "the host" : dest, strerror(errno));

		say(c, "cannot copy '", f->path, after);
		free(after);
	}
	if (created)
		hide_from_replay(c, dest, path, created);
	if (root >= 0)
		close(root);
	free(dest);
}

bool copy_out_files(const struct run_options *o, const struct run_config *cfg, json_t *header, struct strvec *messages)
{
	struct copier c = {o, cfg, header, messages, .many = o->files.many};
	struct file_reader r = {.archive = cfg->files ? cfg->files->archive : -1};

	if (!cfg->files)
		return !o->files.patterns.n && !o->files.copy_args;
	for (struct file_entry f; file_reader_next(&r, &f);) {
		if (f.purpose == FOR_NOTICE)
			say(&c, "the run wrote '", f.path,
			    "', which its arguments name, but the file is discarded; -copy-args copies it to the host");
		else if (f.purpose != FOR_RUNDIR && f.purpose != FOR_TEST_REPORT)
			copy_entry(&c, &r, &f);
	}
	if (c.errors > ERRORS_SHOWN)
		strvec_add(messages, "more files could not be copied");
	file_reader_clear(&r);
	return !c.errors;
}
