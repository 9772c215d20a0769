/*
 * An overlay's upper directory names every file that may have changed, and so does a directory that the sandbox has
 * rebuilt in its tmpfs. Both also hold unchanged copies, so each candidate is compared with the host's file.
 */
#include "tracer/files/changes.h"

#include "kernel/abi/guest_paths.h"
#include "kernel/abi/node_roots.h"
#include "kernel/abi/timespec.h"
#include "base/array.h"
#include "base/io.h"
#include "base/mem.h"
#include "run/files_request.h"
#include "run/sandbox.h"
#include "tracer/core/sim.h"
#include "tracer/net/hosts.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/mount_table.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/plain/plain.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/xattr.h>
#include <unistd.h>

/* A copy's path must leave room for the run directory's, or tools could not remove it. */
enum { PATH_LIMIT = PATH_MAX / 2, CHUNK = 32768 };

struct walk {
	struct sim *s;
	struct changes *out;
	const char *cwd, *host_cwd;
	uint64_t mount_id;
};

/* One file or directory in the three trees. The descriptors are O_PATH, or -1 where it is absent. */
struct place {
	const char *path;
	int view, upper, host;
	struct stat st; /* of `view` */
	bool moved;     /* in a renamed directory of the host, whose entries are not in the upper directory */
	size_t parent;
};

static struct change *add(struct walk *w, const char *path, enum file_change kind, mode_t mode, size_t parent)
{
	struct changes *c = w->out;

	ARRAY_RESERVE(c->v, c->cap, c->n + 1);
	c->v[c->n] = (struct change){
		.entry = {.change = kind, .mode = mode, .path = xstrdup(path), .target = xstrdup(""), .reason = ""},
		.parent = parent,
	};
	return &c->v[c->n++];
}

static char *join(const char *dir, const char *name)
{
	return xasprintf("%s/%s", dir[1] ? dir : "", name);
}

/* With -at, the launch directory has another path in the sandbox. Heap. */
static char *host_path(const struct walk *w, const char *path)
{
	const char *rest = w->s->cfg->at ? path_within(path, w->cwd) : NULL;
	const char *launch = w->host_cwd;

	return !rest ? xstrdup(path) : *rest ? join(launch, rest) : xstrdup(launch);
}

static bool is_hidden(const struct walk *w, const char *path)
{
	char *real = host_path(w, path);
	const char *rest = path_within(real, w->host_cwd);
	bool hidden = (rest && strcmp(rest, RUNDIR_PARENT) == 0) || is_scratch_name(strrchr(path, '/') + 1);

	for (const char *const *h = w->s->cfg->hidden; !hidden && h && *h; h++)
		hidden = strcmp(*h, real) == 0;
	free(real);
	return hidden;
}

bool changes_leave_out(const struct sim *s, const char *path)
{
	const size_t root = node_root_length(path);

	if (hosts_wrote(s, path))
		return true;
	path += root;
	return (root && !strcmp(path, "/etc/hostname")) || !strcmp(path, VOIDSTAR_DIR "/" VOIDSTAR_NAME) ||
	       !strcmp(path, "/etc/hosts") || !strcmp(path, "/etc/resolv.conf");
}

static bool is_touched(const struct walk *w, const struct stat *st)
{
	return inodes_find_times(&w->s->vfs->inodes, st->st_dev, st->st_ino) != NULL;
}

/* ---- files ---- */

static char *link_target(int fd)
{
	char text[PATH_MAX];
	ssize_t n = view_readlink(fd, text, sizeof text);

	return xstrndup(text, (size_t)MAX(n, 0));
}

static bool same_target(const struct place *p)
{
	char *now = link_target(p->view), *before = link_target(p->host);
	const bool same = strcmp(now, before) == 0;

	free(now);
	free(before);
	return same;
}

/* Stores to a mapping leave the modification time as it is, and a guest can also set it back. */
static bool same_data(const struct walk *w, const struct place *p)
{
	static char now[CHUNK], before[CHUNK];
	const struct bigfile *big = bigfile_of(w->s, p->st.st_dev, p->st.st_ino);
	int view, host;
	ssize_t n = -1;

	view = reopen_fd(p->view, O_RDONLY);
	host = reopen_fd(p->host, O_RDONLY);
	for (off_t at = 0; view >= 0 && host >= 0; at += n) {
		at = big ? (off_t)bigfile_next_in_view(big, (uint64_t)at) : at;
		n = pread(view, now, CHUNK, at);
		if (n <= 0 || pread(host, before, CHUNK, at) != n || memcmp(now, before, (size_t)n) != 0)
			break;
	}
	close_keeping_errno(view);
	close_keeping_errno(host);
	return n == 0;
}

static bool is_unchanged(const struct walk *w, const struct place *p, const struct stat *host)
{
	struct stat shown = p->st;

	alias_show(&shown);
	if (shown.st_mode != host->st_mode)
		return false;
	if (S_ISLNK(host->st_mode))
		return same_target(p);
	return !S_ISREG(host->st_mode) ||
	       (shown.st_size == host->st_size && !timespec_before(shown.st_mtim, host->st_mtim) &&
		!timespec_before(host->st_mtim, shown.st_mtim) && same_data(w, p));
}

static void visit_file(struct walk *w, const struct place *p)
{
	struct stat host;
	const bool existed = p->host >= 0 && !fstat(p->host, &host);
	struct change *c;

	if (changes_leave_out(w->s, p->path) || (existed && is_unchanged(w, p, &host)))
		return;
	c = add(w, p->path, existed ? FILE_CHANGED : FILE_CREATED, p->st.st_mode, p->parent);
	if (S_ISREG(p->st.st_mode)) {
		c->entry.size = c->data_bytes = (uint64_t)p->st.st_size;
		if (!bigfile_of(w->s, p->st.st_dev, p->st.st_ino))
			c->data_bytes = MIN(c->data_bytes, (uint64_t)p->st.st_blocks * 512);
	} else if (S_ISLNK(p->st.st_mode)) {
		free((char *)c->entry.target);
		c->entry.target = link_target(p->view);
	} else {
		c->entry.reason = "a special file";
	}
}

/* ---- directories ---- */

static int list_view(int dir, struct vdir *out)
{
	int fd = view_reopen(dir, O_RDONLY | O_DIRECTORY), rc = fd < 0 ? -1 : view_list(out, fd);

	close_keeping_errno(fd);
	vdir_sort(out);
	return rc;
}

static int list(int dir, struct vdir *out)
{
	int fd = reopen_fd(dir, O_RDONLY | O_DIRECTORY), rc = fd < 0 ? -1 : vdir_read(out, fd);

	close_keeping_errno(fd);
	vdir_sort(out);
	return rc;
}

static bool was_renamed(int upper)
{
	int fd = upper < 0 ? -1 : reopen_fd(upper, O_RDONLY | O_DIRECTORY);
	const bool renamed = fd >= 0 && fgetxattr(fd, "trusted.overlay.redirect", NULL, 0) >= 0;

	close_keeping_errno(fd);
	return renamed;
}

/* The host may have created the entry during the run. */
static bool existed_at_start(const struct walk *w, int host, const char *name, mode_t *mode)
{
	const int flags = AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC;
	struct statx_timestamp born;
	struct statx x;

	if (statx(host, name, flags, STATX_TYPE | STATX_BTIME | STATX_CTIME, &x) < 0)
		return false;
	*mode = x.stx_mode;
	born = x.stx_mask & STATX_BTIME ? x.stx_btime : x.stx_ctime;
	return timespec_before((struct timespec){born.tv_sec, born.tv_nsec}, w->s->host_start);
}

static void find_deleted(struct walk *w, const struct place *p)
{
	struct vdir gone = {0}, now = {0};

	if (!list(p->host, &gone) && !list_view(p->view, &now))
		vdir_match(&gone, &now, false);
	else
		vdir_reset(&gone);
	for (size_t i = 0; i < gone.n; i++) {
		const char *name = vdir_name(&gone, i);
		char *path = join(p->path, name);
		mode_t mode;

		if (!vdir_is_dots(name) && !is_hidden(w, path) && existed_at_start(w, p->host, name, &mode))
			add(w, path, FILE_DELETED, mode, 0);
		free(path);
	}
	vdir_clear(&gone);
	vdir_clear(&now);
}

static void visit(struct walk *w, struct place *p);

static int open_entry(int dir, const char *name)
{
	return dir < 0 ? -1 : openat(dir, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
}

static void close_place(const struct place *p)
{
	close_keeping_errno(p->view);
	close_keeping_errno(p->upper);
	close_keeping_errno(p->host);
}

/* The sandbox shows a mount whose server does not answer as an empty directory. Opening the host's would block. */
static bool is_idle_dir(const struct walk *w, const struct place *p)
{
	struct vdir names = {0};
	const bool idle = S_ISDIR(p->st.st_mode) && !p->moved && !is_touched(w, &p->st) &&
			  !list(p->upper >= 0 ? p->upper : p->view, &names) && names.n <= 2;

	vdir_clear(&names);
	return idle;
}

static void visit_entry(struct walk *w, const struct place *dir, const char *name)
{
	char *path = join(dir->path, name);
	struct place p = {
		.path = path, .view = -1, .upper = -1, .host = -1, .moved = dir->moved, .parent = dir->parent};

	/* A whiteout has no mount id. Other mounts are walked by themselves. */
	if (view_mount_id(dir->view, name) == w->mount_id) {
		p.view = view_openat(dir->view, name, O_PATH | O_NOFOLLOW | O_CLOEXEC, 0);
		p.upper = open_entry(dir->upper, name);
		if (p.view < 0 || view_fstat(p.view, &p.st) < 0) {
			add(w, path, FILE_CHANGED, 0, p.parent)->entry.reason = "it cannot be read";
		} else if (strlen(path) > PATH_LIMIT) {
			add(w, path, FILE_CREATED, p.st.st_mode, p.parent)->entry.reason = "its path is too long";
		} else if (!is_idle_dir(w, &p)) {
			p.host = is_hidden(w, path) ? -1 : open_entry(dir->host, name);
			visit(w, &p);
		}
	}
	close_place(&p);
	free(path);
}

static void visit_dir(struct walk *w, struct place *p)
{
	const bool touched = is_touched(w, &p->st);
	struct vdir names = {0};
	struct stat host;
	const bool existed = p->host >= 0 && !fstat(p->host, &host) && S_ISDIR(host.st_mode);

	p->moved |= sandbox.plain ? plain_was_renamed(p->view) : was_renamed(p->upper);
	if (existed && touched) {
		find_deleted(w, p);
	} else if (!existed && (touched || p->moved) && strcmp(p->path, "/dev/shm") != 0) {
		add(w, p->path, FILE_CREATED, p->st.st_mode, p->parent);
		p->parent = w->out->n;
	}
	if ((p->upper >= 0 && !p->moved ? list(p->upper, &names) : list_view(p->view, &names)) < 0)
		add(w, p->path, FILE_CHANGED, p->st.st_mode, p->parent)->entry.reason = "it cannot be read";
	for (size_t i = 0; i < names.n; i++)
		if (!vdir_is_dots(vdir_name(&names, i)))
			visit_entry(w, p, vdir_name(&names, i));
	vdir_clear(&names);
}

static void visit(struct walk *w, struct place *p)
{
	if (S_ISDIR(p->st.st_mode))
		visit_dir(w, p);
	else
		visit_file(w, p);
}

/* ---- mounts ---- */

static void visit_mount(struct walk *w, const struct mount_entry *m)
{
	const struct part *part = map_get(&sandbox.parts, m->id);
	const bool overlay = part && part->kind == PART_OVERLAY, dev = strcmp(m->path, "/dev") == 0;
	struct place p = {.path = dev ? "/dev/shm" : m->path, .view = -1, .upper = -1, .host = -1};
	char *host;

	if ((!overlay && !map_get(&sandbox.own_devices, m->dev)) || path_within(m->path, "/sys"))
		return;
	w->mount_id = m->id;
	p.view = open(p.path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	if (overlay)
		p.upper = open_below(sandbox.scratch, scratch_name('u', part->number).text);
	if (p.view >= 0 && mount_id_at(p.view, "") == m->id && !fstat(p.view, &p.st) && overlay == (p.upper >= 0) &&
	    (S_ISDIR(p.st.st_mode) ? !is_idle_dir(w, &p) : is_touched(w, &p.st))) {
		host = overlay ? xstrdup(part->lower) : host_path(w, p.path);
		p.host = dev ? -1 : open_below(sandbox.host, host);
		free(host);
		visit(w, &p);
	}
	close_place(&p);
}

/* The plain sandbox's store is the upper directory of all its mounts. */
static void visit_plain_mount(struct walk *w, const char *path, const char *source)
{
	char *upper = xasprintf("%s%s", plain_store_path(), path);
	struct place p = {.path = path,
			  .view = view_open(path, O_PATH | O_NOFOLLOW),
			  .upper = open_below(sandbox.real_root, upper),
			  .host = *source ? open_below(sandbox.real_root, source) : -1};

	if (p.view >= 0 && p.upper >= 0 && !view_fstat(p.view, &p.st)) {
		w->mount_id = view_mount_id(p.view, "");
		visit(w, &p);
	}
	close_place(&p);
	free(upper);
}

int changes_find(struct changes *out, struct sim *s, const char *cwd, struct err *e)
{
	struct walk w = {.s = s, .out = out, .cwd = cwd, .host_cwd = s->cfg->files ? s->cfg->files->host_cwd : cwd};
	struct mount_table mounts;
	int rc;

	if (sandbox.plain) {
		struct strvec paths = {0}, sources = {0};

		plain_list_mounts(&paths, &sources);
		for (size_t i = 0; i < paths.n; i++)
			visit_plain_mount(&w, strcmp(paths.v[i], "/dev") != 0 ? paths.v[i] : "/dev/shm", sources.v[i]);
		strvec_clear(&paths);
		strvec_clear(&sources);
		return 0;
	}
	rc = mount_table_read(&mounts, sandbox.proc, e);
	for (size_t i = 0; !rc && i < mounts.n; i++)
		visit_mount(&w, &mounts.entry[i]);
	mount_table_clear(&mounts);
	return rc;
}

void changes_clear(struct changes *c)
{
	for (size_t i = 0; i < c->n; i++) {
		free((char *)c->v[i].entry.path);
		free((char *)c->v[i].entry.target);
	}
	free(c->v);
	*c = (struct changes){0};
}

int change_open(const struct change *c)
{
	/* Every guest has ended, so the path still has no symbolic link in it. */
	return view_open(c->entry.path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
}
