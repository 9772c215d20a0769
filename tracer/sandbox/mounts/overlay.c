/* One overlayfs mount: its upper directory and its options. */
#include "tracer/sandbox/builder.h"

#include "base/io.h"
#include "base/mem.h"
#include "tracer/guest/guest_files.h"
#include "tracer/sandbox/substitute.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <unistd.h>

/* A merged directory shows the owner and mode of the upper one. Guests see these, so they are part of a run's hash. */
static int imitate(int dir, const char *name, int lower, const struct stat *st, bool writable)
{
	writable = sandbox.privileged || (writable && original_permits(lower, W_OK));
	if (fchmodat(dir, name, st->st_mode & (writable ? 07777 : 07555), 0) < 0)
		return -1;
	return fchownat(dir, name, st->st_uid, st->st_gid, 0) < 0 && sandbox.privileged ? -1 : 0;
}

struct layers {
	const struct builder *b;
	const char *path; /* of the lower directory */
	int lower, upper;
	bool writable;
};

/* Creates the directories that lead to the host's `dir` in the upper layer. A descriptor of the last, or -1. */
static int make_way(const struct layers *l, const char *dir)
{
	const char *rest = path_within(dir, l->path);
	char *copy, *left;
	int lower, upper;

	if (!rest)
		return -1;
	copy = left = xstrdup(rest);
	lower = open_below(l->lower, "");
	upper = open_below(l->upper, "");
	for (char *name; upper >= 0 && (name = strsep(&left, "/")) && *name;) {
		int from = open_below(lower, name), to = -1;
		struct stat st;

		if (from >= 0 && !fstat(from, &st) && S_ISDIR(st.st_mode) &&
		    (mkdirat(upper, name, 0755) < 0 ? errno == EEXIST : !imitate(upper, name, from, &st, l->writable)))
			to = openat(upper, name, O_PATH | O_DIRECTORY | O_CLOEXEC);
		close_keeping_errno(lower);
		close_keeping_errno(upper);
		lower = from;
		upper = to;
	}
	close_keeping_errno(lower);
	free(copy);
	return upper;
}

/* Overlayfs takes a character device 0:0 in the upper layer, a whiteout, for a name that does not exist. */
static int hide(const struct layers *l, const char *path)
{
	const char *name = strrchr(path, '/') + 1;
	char *parent = xstrndup(path, MAX(1, (size_t)(name - path) - 1));
	int dir = make_way(l, parent), rc = 0;

	if (dir >= 0 && mknodat(dir, name, S_IFCHR, 0) < 0 && errno != EEXIST && errno != ENAMETOOLONG)
		rc = -1;
	close_keeping_errno(dir);
	free(parent);
	return rc;
}

/* Guests' entries of a shared directory go to the last overlay that contains it, which is the visible one. */
static void find_shared(const struct layers *l)
{
	for (int i = 0; l->b->shared && i < SHARED_DIRS; i++) {
		struct shared_dir *d = &l->b->shared->dir[i];
		int dir = d->made >= -1 ? make_way(l, shared_dir_path[i]) : -1;

		if (dir < 0)
			continue;
		close_keeping_errno(d->made);
		d->made = reopen_fd(dir, O_RDONLY | O_DIRECTORY);
		close(dir);
	}
}

int upper_prepare(const struct builder *b, const struct part *p, int lower, const struct stat *st)
{
	const struct scratch_name name = scratch_name('u', p->number);
	struct layers l = {.b = b, .path = p->lower, .lower = lower};
	int dir, rc = 0;

	l.writable = b->tree || !mount_table_find(&b->mounts, p->lower)->read_only;
	if (mkdirat(sandbox.scratch, name.text, 0755) < 0 ||
	    imitate(sandbox.scratch, name.text, lower, st, l.writable) < 0)
		return -1;
	l.upper = open_below(sandbox.scratch, name.text);
	if (l.upper < 0)
		return -1;
	dir = b->tree ? -1 : make_way(&l, VOIDSTAR_DIR);
	if (dir >= 0)
		put_voidstar(dir);
	close_keeping_errno(dir);
	for (const char **path = b->hidden; !rc && *path; path++)
		rc = hide(&l, *path);
	find_shared(&l);
	close_keeping_errno(l.upper);
	return rc;
}

int overlay_mount(struct part *p, int dir, const char *name)
{
	const struct scratch_name work = scratch_name('w', sandbox.names++);
	int lower = open_below(sandbox.host, p->lower), rc = -1;
	char options[1024];
	struct stat st;

	if (lower >= 0 && !mkdirat(sandbox.scratch, work.text, 0755) && !fstatat(sandbox.scratch, work.text, &st, 0)) {
		snprintf(options, sizeof options, "xino=on,index=off,%s,lowerdir=%s,upperdir=%s,workdir=%s",
			 sandbox.privileged ? "redirect_dir=on,metacopy=off" : "userxattr", proc_path(lower, "").text,
			 proc_path(sandbox.scratch, scratch_name('u', p->number).text).text,
			 proc_path(sandbox.scratch, work.text).text);
		rc = mount("overlay", proc_path(dir, name).text, "overlay", MS_NODEV | p->flags, options);
		if (!rc)
			p->mounted_at = st.st_ino;
	}
	close_keeping_errno(lower);
	return rc;
}
