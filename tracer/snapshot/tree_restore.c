/*
 * Gives the sandbox the files of a snapshot, whatever runs have done to it since. Every change goes through the
 * overlay, which would not notice one in its upper directory. So a copy-up is never undone: the copy gets the host's
 * contents.
 */
#include "base/array.h"
#include "base/io.h"
#include "base/mem.h"
#include "base/remove_tree.h"
#include "tracer/snapshot/state.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/shared_dir.h"
#include "tracer/sandbox/substitute.h"
#include "tracer/sandbox/vdir.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/xattr.h>
#include <unistd.h>

enum { HOST_FILE_MAX = 128 << 20 }; /* the snapshot and the sandbox each keep a whole copy in memory */

static int open_entry(int dir, const char *name)
{
	return dir < 0 ? -1 : openat(dir, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
}

static int list(int dir, struct vdir *names)
{
	const int fd = openat(dir, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC), rc = fd < 0 ? -1 : vdir_read(names, fd);

	close_keeping_errno(fd);
	return rc < 0 ? -1 : 0;
}

/* ---- attributes and contents ---- */

/* Sets or removes each attribute of a list from xattrs_read(). */
static int apply_xattrs(const char *path, const struct buf *xattrs, bool set)
{
	for (size_t at = 0; at < xattrs->len;) {
		const char *name = xattrs->data + at;
		size_t size;

		at += strlen(name) + 1;
		memcpy(&size, xattrs->data + at, sizeof size);
		at += sizeof size;
		if ((set ? setxattr(path, name, xattrs->data + at, size, 0) : removexattr(path, name)) < 0)
			return -1;
		at += size;
	}
	return 0;
}

static int restore_xattrs(const struct saved_inode *n, int file)
{
	const struct proc_path path = proc_path(file, "");
	struct buf now = {0};
	int rc = xattrs_read(file, &now);

	if (!rc && (now.len != n->xattrs.len || (now.len && memcmp(now.data, n->xattrs.data, now.len) != 0)))
		rc = apply_xattrs(path.text, &now, false) < 0 ? -1 : apply_xattrs(path.text, &n->xattrs, true);
	buf_clear(&now);
	return rc;
}

static bool has_new_seals(const struct saved_inode *n, int file)
{
	const int fd = n->seals < 0 ? -1 : reopen_fd(file, O_RDONLY);
	const bool sealed = fd >= 0 && fcntl(fd, F_GET_SEALS) != n->seals;

	close_keeping_errno(fd);
	return sealed;
}

/* In this order, because each step can change what the next ones set. */
static int restore_attributes(const struct saved_inode *n, int file, const struct stat *before)
{
	const struct timespec times[2] = {{.tv_nsec = UTIME_OMIT}, n->st.st_mtim};
	struct stat st;

	if ((before->st_uid != n->st.st_uid || before->st_gid != n->st.st_gid) &&
	    fchownat(file, "", n->st.st_uid, n->st.st_gid, AT_EMPTY_PATH) < 0)
		return -1;
	if ((!n->target && restore_xattrs(n, file) < 0) || fstat(file, &st) < 0)
		return -1;
	if (st.st_mode != n->st.st_mode && chmod(proc_path(file, "").text, n->st.st_mode & 07777) < 0)
		return -1;
	return memcmp(&st.st_mtim, &times[1], sizeof *times) != 0 ? utimensat(file, "", times, AT_EMPTY_PATH) : 0;
}

static int restore_inode(struct tree_walk *w, struct saved_inode *n, int file, const struct stat *before)
{
	struct stat st;

	n->touched |= n->ino != before->st_ino || memcmp(&n->ctime, &before->st_ctim, sizeof n->ctime) != 0;
	if (has_new_seals(n, file))
		return err_set(w->e, 0, "a run has sealed %s", w->path.data);
	if ((S_ISREG(n->st.st_mode) && contents_restore(&n->contents, file) < 0) ||
	    restore_attributes(n, file, before) < 0 || fstat(file, &st) < 0)
		return tree_walk_fail(w, "restore");
	inode_verified(w, n, &st);
	return 0;
}

/* ---- entries ---- */

static int create_entry(const struct tree_walk *w, const struct saved_inode *n, int dir, const char *name)
{
	if (S_ISDIR(n->st.st_mode))
		return mkdirat(dir, name, 0700);
	if (n->pass == w->tree->passes)
		return linkat(AT_FDCWD, n->path, dir, name, 0);
	return n->target ? symlinkat(n->target, dir, name) : mknodat(dir, name, (n->st.st_mode & S_IFMT) | 0600, 0);
}

/* One directory in each layer. `lower` is -1 unless the host's entries show through. */
struct layers {
	int view, upper, lower;
};

static int restore_dir(struct tree_walk *w, struct saved_entry *dir, const struct layers *l);

/* Opens the layers of a subdirectory, and restores its entries. */
static int descend(struct tree_walk *w, struct saved_entry *entry, const struct layers *l, int view)
{
	const struct layers sub = {view, open_entry(l->upper, entry->name),
				   entry->merged ? open_entry(l->lower, entry->name) : -1};
	const int rc = restore_dir(w, entry, &sub);

	close_keeping_errno(sub.upper);
	close_keeping_errno(sub.lower);
	return rc;
}

static bool is_host_dir(const struct layers *l, const char *name)
{
	struct stat st;

	return l->lower >= 0 && !fstatat(l->lower, name, &st, AT_SYMLINK_NOFOLLOW) && S_ISDIR(st.st_mode);
}

static int replace_entry(struct tree_walk *w, const struct saved_entry *entry, const struct layers *l, struct stat *st)
{
	if (entry->merged && is_host_dir(l, entry->name))
		return err_set(w->e, 0, "a run has removed or renamed the host's directory %s", w->path.data);
	if (remove_tree_at(l->view, entry->name) < 0 || create_entry(w, entry->inode, l->view, entry->name) < 0 ||
	    tree_stat(w, l->view, entry->name, st) < 0)
		return tree_walk_fail(w, "restore");
	if (inodes_key(st->st_dev, 0) != inodes_key(entry->inode->st.st_dev, 0))
		return err_set(w->e, 0, "%s would be restored with another device number", w->path.data);
	return 0;
}

/* A disk gives the number of a removed file to a new one. That will do if restore_inode() can make it the same. */
static bool can_stand_for(const struct saved_inode *n, const struct stat *st)
{
	return st->st_ino == n->ino && !((st->st_mode ^ n->st.st_mode) & S_IFMT);
}

static int restore_entry(struct tree_walk *w, struct saved_entry *entry, const struct layers *l)
{
	struct saved_inode *n = entry->inode;
	struct stat st;
	int file, rc = 0;

	if (!n)
		return remove_tree_at(l->view, entry->name) < 0 ? tree_walk_fail(w, "remove") : 0;
	if ((tree_stat(w, l->view, entry->name, &st) != 0 || !can_stand_for(n, &st)) &&
	    replace_entry(w, entry, l, &st) < 0)
		return -1;
	n->pass = w->tree->passes;
	if (!S_ISDIR(st.st_mode) && inode_is_verified(n, &st))
		return 0;
	file = open_entry(l->view, entry->name);
	if (file < 0)
		return tree_walk_fail(w, "open");
	if (S_ISDIR(st.st_mode))
		rc = descend(w, entry, l, file) < 0 ? -1 : fstat(file, &st);
	if (!rc && !inode_is_verified(n, &st))
		rc = restore_inode(w, n, file, &st);
	close(file);
	return rc;
}

/* ---- entries that the snapshot does not have ---- */

static bool is_in_shared_dir(const char *path)
{
	const size_t length = (size_t)(strrchr(path, '/') - path);

	for (int i = 0; i < SHARED_DIRS; i++)
		if (strlen(shared_dir_path[i]) == length && !strncmp(path, shared_dir_path[i], length))
			return true;
	return false;
}

/* Whether guests can tell the host's file from a copy of it in the upper directory. */
static bool copy_would_show(const struct tree_walk *w, const struct stat *st)
{
	if (st->st_dev != w->root->lower_dev || (st->st_ino & w->root->lower_bits)) /* also if they are unknown */
		return true;
	return is_in_shared_dir(w->path.data) ||
	       (!S_ISDIR(st->st_mode) && (st->st_nlink > 1 || st->st_size > HOST_FILE_MAX));
}

/* An ordinary user's copy is a substitute (sandbox/copy_up.c). This makes one to see what it would be like. */
static struct saved_inode *save_as_substitute(struct tree_walk *w, int host, const struct stat *shown)
{
	static const char name[] = "example";
	struct saved_inode *n = NULL;
	struct stat st;
	int file = -1;

	if (!substitute_create(sandbox.scratch, name, host, shown) &&
	    !substitute_fill(sandbox.scratch, name, host, shown, true) &&
	    !substitute_finish(sandbox.scratch, name, host, shown, true))
		file = open_entry(sandbox.scratch, name);
	if (file >= 0 && !fstat(file, &st)) {
		st.st_dev = shown->st_dev;
		st.st_ino = shown->st_ino;
		alias_attributes(&st, shown, original_is_foreign(host, shown));
		n = inode_save(w, file, &st);
	} else {
		tree_walk_fail(w, "copy");
	}
	close_keeping_errno(file);
	unlinkat(sandbox.scratch, name, S_ISDIR(shown->st_mode) ? AT_REMOVEDIR : 0);
	return n;
}

/* Adds the host's file to the snapshot, as the overlay has shown it. */
static int adopt(struct tree_walk *w, struct saved_entry *dir, int host, const char *name)
{
	struct saved_entry entry = {0};
	struct stat st;
	size_t at = 0;

	if (fstat(host, &st) < 0 || copy_would_show(w, &st))
		return err_set(w->e, 0, "cannot undo a change of the host's %s", w->path.data);
	st.st_dev = w->root->top.inode->st.st_dev;
	st.st_ino ^= w->root->lower_bits;
	entry.inode = sandbox.privileged ? inode_save(w, host, &st) : save_as_substitute(w, host, &st);
	if (!entry.inode)
		return -1;
	entry.inode->of_host = entry.inode->touched = true;
	entry.inode->verified = (struct timespec){0};
	entry.name = xstrdup(name);
	entry.merged = S_ISDIR(st.st_mode);
	while (at < dir->n && strcmp(dir->entries[at].name, name) < 0)
		at++;
	dir->entries = array_grow(dir->entries, dir->n + 1, sizeof entry);
	memmove(dir->entries + at + 1, dir->entries + at, (dir->n++ - at) * sizeof entry);
	dir->entries[at] = entry;
	return 0;
}

static int undo_new_entry(struct tree_walk *w, struct saved_entry *dir, const struct layers *l, const char *name)
{
	struct stat st;
	int host, rc;

	if (tree_stat(w, l->view, name, &st) > 0)
		return 0;
	host = open_entry(l->lower, name);
	if (host >= 0)
		rc = adopt(w, dir, host, name);
	else
		rc = remove_tree_at(l->view, name) < 0 ? tree_walk_fail(w, "remove") : 0;
	close_keeping_errno(host);
	return rc;
}

static int by_name(const void *name, const void *entry)
{
	return strcmp(name, ((const struct saved_entry *)entry)->name);
}

static int restore_dir(struct tree_walk *w, struct saved_entry *dir, const struct layers *l)
{
	struct vdir names = {0};
	int rc = list(l->upper >= 0 ? l->upper : l->view, &names) < 0 ? tree_walk_fail(w, "list") : 0;

	for (size_t i = 0; !rc && i < names.n; i++) {
		const char *name = vdir_name(&names, i);
		size_t length;

		if (vdir_is_dots(name) ||
		    (dir->n && bsearch(name, dir->entries, dir->n, sizeof *dir->entries, by_name)))
			continue;
		length = tree_walk_down(w, name);
		rc = undo_new_entry(w, dir, l, name);
		tree_walk_up(w, length);
	}
	vdir_clear(&names);
	for (size_t i = 0; !rc && i < dir->n; i++) {
		const size_t length = tree_walk_down(w, dir->entries[i].name);

		ENSURE(!i || by_name(dir->entries[i - 1].name, &dir->entries[i]) < 0); /* for bsearch() */
		rc = restore_entry(w, &dir->entries[i], l);
		tree_walk_up(w, length);
	}
	return rc;
}

int tree_restore(struct tree_walk *w)
{
	ENSURE(w->path.data); /* after tree_walk_begin() */
	w->tree->passes++;
	each_in(root, &w->tree->roots, struct saved_root) {
		struct saved_inode *n = root->top.inode;
		struct stat st;

		w->root = root;
		tree_walk_up(w, 0);
		buf_adds(&w->path, root->top.name);
		if (S_ISDIR(n->st.st_mode) &&
		    restore_dir(w, &root->top, &(struct layers){root->view, root->upper, root->lower}) < 0)
			return -1;
		if (fstat(root->view, &st) < 0)
			return tree_walk_fail(w, "restore");
		if (!inode_is_verified(n, &st) && restore_inode(w, n, root->view, &st) < 0)
			return -1;
	}
	return 0;
}
