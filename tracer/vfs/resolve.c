#include "tracer/vfs/resolve.h"

#include "base/err.h"
#include "base/mem.h"
#include "tracer/host_files/access_log.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/node_root.h"
#include "tracer/vfs/input_use.h"
#include "tracer/vfs/realfile.h"
#include "tracer/sandbox/restriction.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/sim.h"
#include "tracer/vfs/simrun_alias.h"
#include "tracer/vfs/synth.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { LINKS_MAX = 40 }; /* MAXSYMLINKS, include/linux/namei.h */

/* A path being walked. */
struct walk {
	struct call *c;
	int cur;               /* the real directory reached, owned; -1: a synthetic one */
	char synth[PATH_MAX];  /* its path then */
	char rest[2 * PATH_MAX]; /* what is left to walk */
	unsigned links;
	unsigned flags;
	struct vpath *out;
};

/* openat2(2) that never follows magic links. A descriptor or -errno. */
static int open_quietly(int base, const char *path, int flags, uint64_t resolve)
{
	struct open_how how = {.flags = (uint64_t)(unsigned)(flags | O_CLOEXEC), .resolve = resolve | RESOLVE_NO_MAGICLINKS};
	long fd = view_openat2(base, path, &how);

	return fd < 0 ? -errno : (int)fd;
}

int path_arg(struct call *c, uint64_t addr, char out[PATH_MAX])
{
	int n = copy_in_str(c, out, PATH_MAX, addr);
	size_t shown = MIN((size_t)MAX(n, 0), sizeof c->note - 1);

	if (n < 0)
		return n;
	memcpy(c->note, out, shown); /* call_note() would format, for every path of every call */
	c->note[shown] = 0;
	return n;
}

bool path_is_special(const char *path)
{
	static const char *const dirs[] = {"proc", "sys"};

	if (*path != '/')
		return false;
	while (*path == '/')
		path++;
	for (size_t i = 0; i < ARRAY_LEN(dirs); i++) {
		size_t n = strlen(dirs[i]);
		if (!strncmp(path, dirs[i], n) && (path[n] == '/' || !path[n]))
			return true;
	}
	return false;
}

bool path_is_dots(const char *name)
{
	size_t n = strspn(name, ".");

	return (n == 1 || n == 2) && (!name[n] || name[n] == '/');
}

static const struct synth_ops *synth_ops(const struct call *c)
{
	return c->sim->vfs->synth;
}

static int find_base(struct call *c, int dirfd, const char *path, int *fd, const char **synth)
{
	struct fs *fs = call_fs(c);
	struct realfile *rf;
	struct file *f;

	*synth = NULL;
	*fd = AT_FDCWD;
	if (path[0] == '/')
		return 0;
	if (dirfd == AT_FDCWD) {
		*fd = fs->cwd;
		*synth = fs->cwd_synth;
		return 0;
	}
	f = call_file(c, (uint64_t)dirfd);
	if (!f)
		return -EBADF;
	rf = realfile_of(f);
	if (rf) {
		*fd = rf->fd;
		return S_ISDIR(rf->type) ? 0 : -ENOTDIR;
	}
	*synth = synth_ops(c)->dir_of(f) ? synth_ops(c)->path_of(f) : NULL;
	return *synth ? 0 : -ENOTDIR;
}

int path_base(struct call *c, int dirfd, const char *path, int *fd, const char **synth)
{
	int rc = find_base(c, dirfd, path, fd, synth);

	if (!rc && !*synth) {
		restriction_check(c->sim, *fd, path);
		use_path(c, dirfd, *fd, path);
	}
	return rc;
}

static bool on_special_fs(const struct vfs *v, const struct stat *st)
{
	return st->st_dev == v->proc_dev || st->st_dev == v->sys_dev;
}

void vpath_release(struct vpath *v)
{
	if (v->fd >= 0)
		close(v->fd);
	if (v->parent >= 0)
		close(v->parent);
	v->fd = v->parent = -1;
}

/* --- the walk --- */

static void walk_to_real(struct walk *w, int fd)
{
	if (w->cur >= 0)
		close(w->cur);
	w->cur = fd;
	w->synth[0] = 0;
}

static void walk_to_synth(struct walk *w, const char *path)
{
	char copy[PATH_MAX];

	size_t n = strlen(path) + 1;

	memcpy(copy, path, n); /* path may be w->synth itself */
	walk_to_real(w, -1);
	memcpy(w->synth, copy, n);
}

static int walk_to_view(struct walk *w)
{
	int fd = view_open("/", O_PATH | O_DIRECTORY | O_CLOEXEC);

	if (fd < 0)
		return -errno;
	walk_to_real(w, fd);
	return 0;
}

static int walk_to_root(struct walk *w)
{
	const int root = call_fs(w->c)->root;
	int fd = root < 0 ? -1 : view_dup(root);

	if (root < 0)
		return walk_to_view(w);
	if (fd < 0)
		return -errno;
	walk_to_real(w, fd);
	return 0;
}

/* Nothing lies above the caller's root; who stands outside of it goes by it: follow_dotdot(). */
static bool at_root(const struct walk *w)
{
	const int root = call_fs(w->c)->root;
	struct stat here, top;

	return root >= 0 && !view_fstat(w->cur, &here) && !view_fstat(root, &top) && here.st_ino == top.st_ino && here.st_dev == top.st_dev;
}

/* A node's /dev is the sandbox's, but its parent is the node's root. */
static bool at_node_dev(const struct walk *w)
{
	struct stat here, dev;

	return node_root_of_fd(call_fs(w->c)->root) && !view_fstat(w->cur, &here) && here.st_dev == w->c->sim->vfs->dev_dev &&
	       !view_stat("/dev", &dev) && here.st_ino == dev.st_ino;
}

/* A symbolic link was met: its target goes before what is left. */
static int walk_link(struct walk *w, const char *target)
{
	char rest[sizeof w->rest];
	int n;

	if (++w->links > LINKS_MAX)
		return -ELOOP;
	if (!*target)
		return -ENOENT;
	n = snprintf(rest, sizeof rest, "%s%s%s", target, w->rest[0] ? "/" : "", w->rest);
	if (n < 0 || (size_t)n >= sizeof rest)
		return -ENAMETOOLONG;
	memcpy(w->rest, rest, (size_t)n + 1);
	return *target == '/' ? walk_to_root(w) : 0;
}

/* Takes the next component off w->rest. False: none is left. A slash behind the last stays: what a link there leads to is a
 * directory, too. */
static bool next_component(struct walk *w, char name[NAME_MAX + 2], bool *last, bool *slash)
{
	char *p = w->rest, *end;
	size_t n;

	while (*p == '/')
		p++;
	end = strchrnul(p, '/');
	n = (size_t)(end - p);
	if (!n)
		return false;
	memcpy(name, p, MIN(n, (size_t)NAME_MAX + 1));
	name[MIN(n, (size_t)NAME_MAX + 1)] = 0; /* too long stays too long */
	*slash = *end == '/';
	while (*end == '/')
		end++;
	*last = !*end;
	if (*last && *slash)
		end--;
	memmove(w->rest, end, strlen(end) + 1);
	return true;
}

static int found_synth(struct walk *w, const char *path)
{
	w->out->kind = VPATH_SYNTH;
	snprintf(w->out->text, sizeof w->out->text, "%s", path);
	return 1;
}

static int found_real(struct walk *w, int fd, const struct stat *st)
{
	w->out->kind = VPATH_REAL;
	w->out->fd = fd;
	w->out->st = *st;
	return 1;
}

static int found_parent(struct walk *w, enum vpath_kind kind, const char *name, bool slash)
{
	w->out->kind = kind;
	w->out->parent = w->cur;
	w->cur = -1;
	snprintf(w->out->text, sizeof w->out->text, "%s%s", name, slash ? "/" : "");
	return 1;
}

/* A link that leads to an open file. */
static int walk_file(struct walk *w, struct file *f, bool last)
{
	struct realfile *rf = realfile_of(f);
	struct stat st;
	int fd;

	if (!rf && synth_ops(w->c)->path_of(f)) {
		if (last)
			return found_synth(w, synth_ops(w->c)->path_of(f));
		walk_to_synth(w, synth_ops(w->c)->path_of(f));
		return 0;
	}
	if (!rf) {
		w->out->kind = VPATH_FILE;
		w->out->file = f;
		return last ? 1 : -ENOTDIR;
	}
	if (!last && !S_ISDIR(rf->type))
		return -ENOTDIR;
	fd = view_dup(rf->fd);
	if (fd < 0 || view_fstat(fd, &st) < 0)
		return -errno;
	if (last)
		return found_real(w, fd, &st);
	walk_to_real(w, fd);
	return 0;
}

/* In a container, /proc/1/fd is that of its first process. Images link their logs to /proc/1/fd/1. */
static void enter_first_process(struct walk *w)
{
	const struct proc *first = node_host(sim_node_of(w->c->sim, w->c->proc))->root;

	if (first && node_root_is_container(call_fs(w->c)->root))
		snprintf(w->synth, sizeof w->synth, "/proc/%d", first->pid);
}

/* Returns the entry of /proc that stands for "1". It is the pid of the process that has that role in the caller's node. */
static const char *pid_1_for_caller(const struct walk *w, char text[static 16])
{
	const struct proc *first = node_pid1_in_procfs(w->c->sim, sim_node_of(w->c->sim, w->c->proc));

	snprintf(text, 16, "%d", first ? first->pid : INIT_PID);
	return text;
}

/* One component below /proc or /sys: 1 found, 0 go on, or -errno. */
static int step_synth(struct walk *w, const char *name, bool last, bool slash)
{
	char path[PATH_MAX], pid[16];
	struct synth s;
	bool follow = !last || slash || !(w->flags & RESOLVE_F_NOFOLLOW);
	int rc;

	if (!strcmp(name, ".")) {
		return 0;
	} else if (!strcmp(name, "..")) {
		char *cut = strrchr(w->synth, '/');
		if (cut == w->synth)
			return node_root_of_fd(call_fs(w->c)->root) ? walk_to_root(w) : walk_to_view(w);
		*cut = 0;
		return 0;
	}
	if (!strcmp(name, "1") && !strcmp(w->synth, "/proc"))
		name = pid_1_for_caller(w, pid);
	if (!strcmp(name, "fd") && !strcmp(w->synth, "/proc/1"))
		enter_first_process(w);
	if ((size_t)snprintf(path, sizeof path, "%s/%s", w->synth, name) >= sizeof path)
		return -ENAMETOOLONG;
	rc = synth_ops(w->c)->lookup(w->c, path, &s);
	if (rc < 0)
		return rc;
	if (s.kind == SYNTH_DIR && !last) {
		walk_to_synth(w, path);
		return 0;
	}
	if (s.kind == SYNTH_DIR || (s.kind == SYNTH_FILE && last && !slash) || (s.kind != SYNTH_FILE && !follow))
		return found_synth(w, path);
	if (s.kind == SYNTH_FILE)
		return -ENOTDIR;
	if ((w->flags & RESOLVE_F_NOMAGIC) && (s.kind != SYNTH_LINK || !strcmp(name, "exe") || !strcmp(name, "root")))
		return -ELOOP;
	if (s.kind == SYNTH_FD)
		return walk_file(w, s.file, last && !slash);
	if (s.kind == SYNTH_CWD && proc_host(s.proc) && proc_host(s.proc)->fs->cwd >= 0) {
		int fd = view_dup(proc_host(s.proc)->fs->cwd);
		if (fd < 0)
			return -errno;
		walk_to_real(w, fd);
		return 0;
	}
	if (!strstr(s.target, ":["))
		return walk_link(w, s.target);
	snprintf(path, sizeof path, NSFS "%.64s", s.target);
	return last && !slash ? found_synth(w, path) : -ENOTDIR;
}

/* One component in a real directory. */
static int step_real(struct walk *w, const char *name, bool last, bool slash)
{
	const struct vfs *v = w->c->sim->vfs;
	bool follow = !last || slash || !(w->flags & RESOLVE_F_NOFOLLOW);
	const char *shared = node_root_shared(call_fs(w->c)->root, w->cur, name);
	char target[PATH_MAX];
	struct stat st;
	ssize_t n;
	int fd;

	if (!strcmp(name, "..") && at_root(w))
		return 0;
	if (!strcmp(name, "..") && at_node_dev(w))
		return walk_to_root(w);
	access_lookup_at(w->c->sim, w->cur, shared ? shared : name);
	fd = shared ? view_open(shared, O_PATH | O_CLOEXEC) : view_openat(w->cur, name, O_PATH | O_NOFOLLOW | O_CLOEXEC, 0);
	if (fd < 0) {
		if (errno != ENOENT || !last || !(w->flags & RESOLVE_F_MISSING))
			return -errno;
		return found_parent(w, VPATH_MISSING, name, false);
	}
	if (view_fstat(fd, &st) < 0)
		BUG("cannot stat an open file: %s", strerror(errno));
	if (S_ISLNK(st.st_mode) && follow) {
		n = view_readlink(fd, target, sizeof target - 1);
		close(fd);
		if (n < 0)
			return -errno;
		target[n] = 0;
		return walk_link(w, target);
	}
	if (S_ISDIR(st.st_mode) && ((st.st_dev == v->proc_dev && st.st_ino == v->proc_ino) ||
				    (st.st_dev == v->sys_dev && st.st_ino == v->sys_ino))) {
		walk_to_synth(w, st.st_dev == v->proc_dev && st.st_ino == v->proc_ino ? "/proc" : "/sys");
		close(fd);
		return last ? found_synth(w, w->synth) : 0;
	}
	if (last && !(slash && !S_ISDIR(st.st_mode)))
		return found_real(w, fd, &st);
	if (!S_ISDIR(st.st_mode)) {
		close(fd);
		return -ENOTDIR;
	}
	walk_to_real(w, fd);
	return 0;
}

static int walk_steps(struct walk *w)
{
	char name[NAME_MAX + 2];
	bool last, slash;
	struct stat st;
	int rc, fd;

	while (next_component(w, name, &last, &slash)) {
		if (last && (w->flags & RESOLVE_F_PARENT)) {
			if (w->cur < 0)
				return found_synth(w, w->synth);
			access_lookup_at(w->c->sim, w->cur, name);
			return found_parent(w, VPATH_REAL, name, slash);
		}
		/* open_last_lookups(): no file is made under a name that ends like a directory's, nor one of that name opened. */
		if (last && slash && (w->flags & RESOLVE_F_MISSING) && !path_is_dots(name))
			return -EISDIR;
		rc = w->cur < 0 ? step_synth(w, name, last, slash) : step_real(w, name, last, slash);
		if (rc)
			return rc < 0 ? rc : 0;
	}
	if (w->cur < 0)
		return found_synth(w, w->synth) < 0;
	if (w->flags & RESOLVE_F_PARENT) /* "/" */
		return found_parent(w, VPATH_REAL, "/", false) < 0;
	fd = w->cur;
	w->cur = -1;
	if (view_fstat(fd, &st) < 0)
		return -errno;
	found_real(w, fd, &st);
	return 0;
}

static int walk_path(struct call *c, int base, const char *synth, const char *path, unsigned flags, struct vpath *out)
{
	struct walk w; /* member by member: to clear its paths would cost more than many a walk */
	int rc = 0;

	w.c = c;
	w.cur = -1;
	w.synth[0] = 0;
	w.links = 0;
	w.flags = flags;
	w.out = out;
	snprintf(w.rest, sizeof w.rest, "%s", path);
	if (path[0] == '/') {
		rc = walk_to_root(&w);
	} else if (synth) {
		walk_to_synth(&w, synth);
	} else {
		w.cur = view_openat(base, ".", O_PATH | O_DIRECTORY | O_CLOEXEC, 0);
		rc = w.cur < 0 ? -errno : 0;
	}
	if (!rc)
		rc = walk_steps(&w);
	if (w.cur >= 0)
		close(w.cur);
	if (rc < 0)
		vpath_release(out);
	return rc < 0 ? rc : 0;
}

/* --- the short way --- */

/* Splits off the last component; the directory part (maybe empty) in dir. */
static const char *split_path(const char *path, char dir[PATH_MAX])
{
	size_t n = strlen(path);

	while (n && path[n - 1] == '/')
		n--;
	while (n && path[n - 1] != '/')
		n--;
	memcpy(dir, path, n);
	dir[n] = 0;
	return path + n;
}

int open_parent(struct call *c, int base, const char *path, const char **name)
{
	char dir[PATH_MAX];
	struct stat st;
	int fd;

	*name = split_path(path, dir);
	fd = open_quietly(base, dir[0] ? dir : ".", O_PATH | O_DIRECTORY, 0);
	if (fd >= 0 && (view_fstat(fd, &st) < 0 || on_special_fs(c->sim->vfs, &st))) {
		close(fd);
		return -ELOOP;
	}
	return fd;
}

static int resolve_parent(struct call *c, int base, const char *path, struct vpath *out)
{
	const char *name;
	int fd = open_parent(c, base, path, &name);

	if (fd < 0)
		return fd;
	out->kind = VPATH_REAL;
	out->parent = fd;
	snprintf(out->text, sizeof out->text, "%s", *name ? name : "/");
	return 0;
}

static int resolve_whole(struct call *c, int base, const char *path, unsigned flags, struct vpath *out)
{
	int fd = open_quietly(base, path, O_PATH | (flags & RESOLVE_F_NOFOLLOW ? O_NOFOLLOW : 0), 0);

	if (fd == -ENOENT && !(flags & RESOLVE_F_MISSING) && path_missing(c, base, path))
		return -ENODATA; /* final; told apart from what needs a walk */
	if (fd < 0)
		return fd;
	if (view_fstat(fd, &out->st) < 0 || on_special_fs(c->sim->vfs, &out->st)) {
		close(fd);
		return -ELOOP;
	}
	lookup_walked(c, base, path);
	out->kind = VPATH_REAL;
	out->fd = fd;
	return 0;
}

/* A file of /proc named outright, as monitors and servers that watch themselves do: no directory is opened for it. */
static bool resolve_proc_file(struct call *c, const char *path, struct vpath *out)
{
	static const char self[] = "/proc/self/";
	struct synth s;
	int n;

	if (!strncmp(path, self, sizeof self - 1))
		n = snprintf(out->text, sizeof out->text, "/proc/%d/%s", c->proc->pid, path + sizeof self - 1);
	else
		n = snprintf(out->text, sizeof out->text, "%s", path);
	if (!strncmp(path, "/proc/1/", 8) && node_pid1_in_procfs(c->sim, sim_node_of(c->sim, c->proc)))
		return false;
	if (n < 0 || (size_t)n >= sizeof out->text || synth_ops(c)->lookup(c, out->text, &s) < 0 || s.kind != SYNTH_FILE)
		return false;
	out->kind = VPATH_SYNTH;
	return true;
}

/* "" with AT_EMPTY_PATH: the descriptor itself, or the current directory. */
static int resolve_self(struct call *c, int dirfd, struct vpath *out)
{
	struct file *f = NULL;
	struct fs *fs = call_fs(c);
	struct realfile *rf = NULL;
	int fd;

	if (dirfd != AT_FDCWD) {
		f = call_file(c, (uint64_t)dirfd);
		if (!f)
			return -EBADF;
		rf = realfile_of(f);
	}
	if ((f && !rf && synth_ops(c)->path_of(f)) || (!f && fs->cwd < 0)) {
		out->kind = VPATH_SYNTH;
		snprintf(out->text, sizeof out->text, "%s", f ? synth_ops(c)->path_of(f) : fs->cwd_synth);
		return 0;
	}
	if (f && !rf) {
		out->kind = VPATH_FILE;
		out->file = f;
		return 0;
	}
	fd = view_dup(rf ? rf->fd : fs->cwd);
	if (fd < 0 || view_fstat(fd, &out->st) < 0)
		return -errno;
	out->kind = VPATH_REAL;
	out->fd = fd;
	return 0;
}

int resolve_path(struct call *c, int dirfd, const char *path, unsigned flags, struct vpath *out)
{
	const char *synth;
	int base, rc;

	if (flags & RESOLVE_F_ALIAS)
		path = simrun_alias(c, path);
	out->fd = out->parent = -1;
	out->file = NULL;
	if (!*path)
		return flags & RESOLVE_F_EMPTY ? resolve_self(c, dirfd, out) : -ENOENT;
	if (path[strlen(path) - 1] == '/')
		flags &= ~(unsigned)RESOLVE_F_NOFOLLOW; /* "link/" is what the link leads to: path_lookupat() */
	rc = path_base(c, dirfd, path, &base, &synth);
	if (rc < 0)
		return rc;
	if (call_fs(c)->root >= 0)
		return walk_path(c, base, synth, path, flags, out);
	if (!synth && !path_is_special(path)) {
		rc = flags & RESOLVE_F_PARENT ? resolve_parent(c, base, path, out) : resolve_whole(c, base, path, flags, out);
		if (rc == -ENODATA)
			return -ENOENT;
		if (rc != -ENOENT && rc != -ELOOP)
			return rc;
		out->fd = out->parent = -1;
	} else if (!synth && !(flags & RESOLVE_F_PARENT) && resolve_proc_file(c, path, out)) {
		return 0;
	}
	return walk_path(c, base, synth, path, flags, out);
}

unsigned resolve_at_flags(uint64_t at_flags)
{
	return (at_flags & AT_SYMLINK_NOFOLLOW ? RESOLVE_F_NOFOLLOW : 0) | (at_flags & AT_EMPTY_PATH ? RESOLVE_F_EMPTY : 0);
}

int64_t path_apply(struct call *c, int dirfd, uint64_t addr, unsigned flags, vpath_fn fn, void *arg)
{
	char path[PATH_MAX];
	struct vpath v;
	int64_t rc = path_arg(c, addr, path);

	if (rc < 0)
		return rc;
	vfs_enter_ids(c);
	rc = resolve_path(c, dirfd, path, flags, &v);
	if (!rc) {
		rc = fn(c, &v, arg);
		vpath_release(&v);
	}
	vfs_leave_ids(c);
	return rc;
}
