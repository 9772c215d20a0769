/* Saves every file that the run may have changed: those in the overlays' upper directories and in the sandbox's tmpfs.
 */
#include "kernel/abi/timespec.h"
#include "base/io.h"
#include "base/mem.h"
#include "tracer/snapshot/state.h"
#include "tracer/roots/volume.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/mount_table.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/vdir.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>
#include <unistd.h>

uint64_t saved_key(struct stat real)
{
	const struct inode *n = plain_inode_of(&real);

	if (n && plain_shares_identity(n))
		return (uintptr_t)n;
	plain_show(&real);
	return inodes_key(real.st_dev, real.st_ino);
}

void tree_walk_begin(struct tree_walk *w)
{
	syscall(SYS_clock_gettime, CLOCK_REALTIME_COARSE, &w->began);
	*(char *)buf_reserve(&w->path, 1) = 0;
}

size_t tree_walk_down(struct tree_walk *w, const char *name)
{
	const size_t length = w->path.len;

	buf_adds(&w->path, length > 1 ? "/" : "");
	buf_adds(&w->path, name);
	return length;
}

void tree_walk_up(struct tree_walk *w, size_t length)
{
	ENSURE(length <= w->path.len);
	w->path.len = length;
	w->path.data[length] = 0;
}

int tree_walk_fail(struct tree_walk *w, const char *what)
{
	return err_set(w->e, errno, "cannot %s %s", what, w->path.data);
}

int tree_stat(const struct tree_walk *w, int dir, const char *name, struct stat *st)
{
	const int flags = AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC;
	struct statx x;

	if (statx(dir, name, flags, STATX_BASIC_STATS | STATX_MNT_ID, &x) < 0)
		return -1;
	*st = (struct stat){.st_dev = makedev(x.stx_dev_major, x.stx_dev_minor),
			    .st_ino = x.stx_ino,
			    .st_mode = x.stx_mode,
			    .st_nlink = x.stx_nlink,
			    .st_uid = x.stx_uid,
			    .st_gid = x.stx_gid,
			    .st_size = (off_t)x.stx_size,
			    .st_mtim = {x.stx_mtime.tv_sec, x.stx_mtime.tv_nsec},
			    .st_ctim = {x.stx_ctime.tv_sec, x.stx_ctime.tv_nsec}};
	return *name && x.stx_mnt_id != w->root->mount_id;
}

/* ---- inodes ---- */

int xattrs_read(int file, struct buf *out)
{
	static char names[XATTR_LIST_MAX], value[XATTR_SIZE_MAX];
	const struct proc_path path = proc_path(file, "");
	const ssize_t n = listxattr(path.text, NULL, 0) > 0 ? listxattr(path.text, names, sizeof names) : 0;

	for (const char *name = names; name < names + MAX(n, 0); name += strlen(name) + 1) {
		const ssize_t size = getxattr(path.text, name, value, sizeof value);

		if (size < 0)
			return -1;
		buf_add(out, name, strlen(name) + 1);
		buf_add(out, &size, sizeof size);
		buf_add(out, value, (size_t)size);
	}
	return n < 0 ? -1 : 0;
}

/* File systems stamp with a coarse clock, so a change within the same tick could leave the ctime as it is. */
void inode_verified(const struct tree_walk *w, struct saved_inode *n, const struct stat *now)
{
	n->ino = now->st_ino;
	n->ctime = now->st_ctim;
	n->verified = timespec_before(now->st_ctim, w->began) ? now->st_ctim : (struct timespec){0};
}

/* Nothing stamps a store to the clock page, which has no name. */
bool inode_is_verified(const struct saved_inode *n, const struct stat *now)
{
	return now->st_nlink && n->ino == now->st_ino && !memcmp(&n->verified, &now->st_ctim, sizeof n->verified);
}

static int save_contents(struct tree_walk *w, struct saved_inode *n, int file, const struct saved_inode *earlier)
{
	const int fd = reopen_fd(file, O_RDONLY);
	const int rc = fd < 0 ? -1 : contents_save(&n->contents, w->store, fd, 0, earlier ? &earlier->contents : NULL);

	n->seals = n->st.st_nlink || rc < 0 ? -1 : fcntl(fd, F_GET_SEALS);
	close_keeping_errno(fd);
	return rc;
}

struct saved_inode *inode_save(struct tree_walk *w, int file, const struct stat *st)
{
	const uint64_t key = saved_key(*st);
	const struct saved_inode *earlier = w->earlier ? map_get(&w->earlier->inodes, key) : NULL;
	struct saved_inode *n = xnew(struct saved_inode);
	char target[PATH_MAX];
	ssize_t rc = 0;

	*n = (struct saved_inode){
		.st = *st, .key = key, .plain = plain_inode_of(st), .path = xstrdup(w->path.data), .seals = -1};
	inode_verified(w, n, st);
	map_put(&w->tree->inodes, key, n);
	if (S_ISLNK(st->st_mode)) {
		rc = readlinkat(file, "", target, sizeof target);
		n->target = xstrndup(target, (size_t)MAX(rc, 0));
	} else if (earlier && !earlier->of_host && inode_is_verified(earlier, st)) {
		n->contents = earlier->contents;
		n->xattrs = earlier->xattrs;
	} else if (xattrs_read(file, &n->xattrs) < 0) {
		rc = -1;
	} else if (S_ISREG(st->st_mode)) {
		rc = save_contents(w, n, file, earlier);
	}
	if (rc >= 0)
		return n;
	tree_walk_fail(w, "save");
	return NULL;
}

/* ---- directories ---- */

static int save_entry(struct tree_walk *w, struct saved_entry *entry, int view, int upper, const struct stat *st);

static int save_child(struct tree_walk *w, struct saved_entry *dir, int view, int upper, const char *name)
{
	struct saved_entry *entry = &dir->entries[dir->n];
	struct stat st;
	int rc = tree_stat(w, view, name, &st), sub_view, sub_upper = -1;

	if (rc > 0)
		return 0;
	if (rc < 0 && (errno != ENOENT || upper < 0))
		return tree_walk_fail(w, "save");
	dir->n++;
	entry->name = xstrdup(name);
	if (rc < 0)
		return 0;
	sub_view = openat(view, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	if (upper >= 0 && S_ISDIR(st.st_mode))
		sub_upper = openat(upper, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	entry->merged = dir->merged && sub_upper >= 0;
	rc = sub_view < 0 ? tree_walk_fail(w, "save") : save_entry(w, entry, sub_view, sub_upper, &st);
	close_keeping_errno(sub_view);
	close_keeping_errno(sub_upper);
	return rc;
}

static bool has_mark(int dir, const char *mark)
{
	char name[64];

	snprintf(name, sizeof name, "%s.overlay.%s", sandbox.privileged ? "trusted" : "user", mark);
	return fgetxattr(dir, name, NULL, 0) >= 0;
}

static int save_dir(struct tree_walk *w, struct saved_entry *dir, int view, int upper)
{
	const int fd = reopen_fd(upper >= 0 ? upper : view, O_RDONLY | O_DIRECTORY);
	struct vdir names = {0};
	int rc = fd < 0 || vdir_read(&names, fd) < 0 ? tree_walk_fail(w, "list") : 0;

	if (!rc && upper >= 0 && has_mark(fd, "redirect"))
		rc = err_set(w->e, 0, "the run has renamed a directory of the host to %s", w->path.data);
	dir->merged = dir->merged && !has_mark(fd, "opaque");
	close_keeping_errno(fd);
	vdir_sort(&names);
	dir->entries = xnewn(struct saved_entry, names.n + 1);
	for (size_t i = 0; !rc && i < names.n; i++) {
		const size_t length = tree_walk_down(w, vdir_name(&names, i));

		if (!vdir_is_dots(vdir_name(&names, i)))
			rc = save_child(w, dir, view, upper, vdir_name(&names, i));
		tree_walk_up(w, length);
	}
	vdir_clear(&names);
	return rc;
}

static int save_entry(struct tree_walk *w, struct saved_entry *entry, int view, int upper, const struct stat *st)
{
	if (w->path.len >= PATH_MAX)
		return err_set(w->e, 0, "a file's path is longer than PATH_MAX");
	entry->inode = map_get(&w->tree->inodes, saved_key(*st));
	if (!entry->inode)
		entry->inode = inode_save(w, view, st);
	if (!entry->inode)
		return -1;
	return S_ISDIR(st->st_mode) ? save_dir(w, entry, view, upper) : 0;
}

/* ---- roots ---- */

static void close_root(const struct saved_root *root)
{
	close_keeping_errno(root->view);
	close_keeping_errno(root->upper);
	close_keeping_errno(root->lower);
}

/* Takes over the descriptors of `root`. */
static int save_root(struct tree_walk *w, struct saved_root *root, const char *path, const struct stat *st)
{
	int rc;

	tree_walk_up(w, 0);
	buf_adds(&w->path, path);
	w->root = root;
	root->top.name = xstrdup(path);
	rc = save_entry(w, &root->top, root->view, root->upper, st);
	buf_add(&w->tree->roots, root, sizeof *root);
	w->root = NULL;
	return rc;
}

/* With xino, the overlay shows an inode number of the lower layer with some high bits set. Its root is no example. */
static ino_t find_lower_bits(const struct saved_root *root, const struct stat *lower)
{
	const int fd = reopen_fd(root->lower, O_RDONLY | O_DIRECTORY);
	const struct tree_walk w = {.root = root};
	struct vdir names = {0};
	ino_t bits = LOWER_BITS_UNKNOWN;

	if (fd >= 0)
		vdir_read(&names, fd);
	for (size_t i = 0; bits == LOWER_BITS_UNKNOWN && i < names.n; i++) {
		const char *name = vdir_name(&names, i);
		struct stat shown, real;

		if (!vdir_is_dots(name) && !tree_stat(&w, root->view, name, &shown) &&
		    tree_stat(&w, root->lower, name, &real) >= 0 && real.st_dev == lower->st_dev &&
		    (uint32_t)shown.st_ino == (uint32_t)real.st_ino)
			bits = shown.st_ino ^ real.st_ino;
	}
	vdir_clear(&names);
	close_keeping_errno(fd);
	return bits;
}

/* A named volume is a directory of an overlay, in which a mount covers it. */
static void narrow_to_volume(struct saved_root *root, const char *dir)
{
	const int upper = open_below(root->upper, dir), lower = open_below(root->lower, dir);

	close(root->upper);
	close(root->lower);
	root->upper = upper;
	root->lower = lower;
	root->top.merged = lower >= 0;
}

int tree_save_mount(struct tree_walk *w, const struct mount_entry *m)
{
	const struct bind_mount *bound = volume_mount_with_id(m->id);
	const struct part *part = bound ? bound->overlay : map_get(&sandbox.parts, m->id);
	const bool overlay = part && part->kind == PART_OVERLAY;
	struct saved_root root = {
		.upper = -1, .lower = -1, .mount_id = m->id, .first_mount_id = m->id, .top.merged = overlay};
	struct stat st, lower;

	if ((!overlay && (bound || !map_get(&sandbox.own_devices, m->dev))) || path_within(m->path, "/sys"))
		return 0;
	root.view = open(m->path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	if (root.view < 0 || mount_id_at(root.view, "") != m->id || tree_stat(w, root.view, "", &st) < 0) {
		close_root(&root); /* another mount covers it */
		return 0;
	}
	if (!overlay)
		return save_root(w, &root, m->path, &st);
	root.upper = open_below(sandbox.scratch, scratch_name('u', part->number).text);
	root.lower = open_below(sandbox.host, part->lower);
	if (root.upper < 0 || root.lower < 0 || fstat(root.lower, &lower) < 0) {
		close_root(&root);
		return err_set(w->e, errno, "cannot open the layers of %s", m->path);
	}
	root.lower_dev = lower.st_dev;
	if (bound)
		narrow_to_volume(&root, bound->source + node_root_length(bound->source));
	ENSURE(root.upper >= 0);
	root.lower_bits = find_lower_bits(&root, &lower);
	return save_root(w, &root, m->path, &st);
}

int tree_save_store(struct tree_walk *w)
{
	struct saved_root root = {.view = open(plain_store_path(), O_PATH | O_CLOEXEC), .upper = -1, .lower = -1};
	struct stat st;

	if (root.view < 0 || tree_stat(w, root.view, "", &st) < 0) {
		close_root(&root);
		return err_set(w->e, errno, "cannot open %s", plain_store_path());
	}
	root.mount_id = mount_id_at(root.view, "");
	return save_root(w, &root, plain_store_path(), &st);
}

int tree_save_nameless(struct tree_walk *w, int fd, const struct stat *st)
{
	struct saved_root root = {.upper = -1, .lower = -1};
	char path[PATH_MAX];

	if (map_get(&w->tree->inodes, saved_key(*st)))
		return 0;
	root.view = path_of_fd(fd, path) < 0 ? -1 : reopen_fd(fd, O_PATH);
	return root.view < 0 ? err_set(w->e, errno, "cannot open a deleted file") : save_root(w, &root, path, st);
}

void tree_close(struct tree *t)
{
	each_in(root, &t->roots, const struct saved_root)
		close_root(root);
	t->roots.len = 0;
	close_keeping_errno(t->mount_watch);
	t->mount_watch = -1;
}
