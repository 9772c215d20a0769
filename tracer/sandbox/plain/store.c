#include "tracer/sandbox/plain/store.h"

#include "base/err.h"
#include "base/io.h"
#include "base/mem.h"
#include "tracer/sandbox/file_calls.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/plain/descriptors.h"
#include "tracer/sandbox/plain/source.h"
#include "tracer/sandbox/plain/usage.h"
#include "tracer/sandbox/substitute.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/sendfile.h>
#include <unistd.h>

#define STORE_NAME "files"

static struct {
	int fd;
	dev_t dev;
	char path[PATH_MAX];
} store;

const char *plain_store_path(void)
{
	return store.path;
}

struct inode *store_find(ino_t real)
{
	return plain_inode_of(&(struct stat){.st_dev = store.dev, .st_ino = real});
}

int store_begin(void)
{
	struct stat st;

	if (mkdirat(sandbox.scratch, STORE_NAME, S_IRWXU) < 0)
		return -1;
	store.fd = open_below(sandbox.scratch, STORE_NAME);
	if (store.fd < 0 || path_of_fd(store.fd, store.path) < 0 || fstat(store.fd, &st) < 0)
		return -1;
	inode_bind(plain.root, &st);
	plain.root->stored = true;
	return 0;
}

/* ---- the two ways to name a file ---- */

/* The arguments for a syscall of the *at family. After a failure `dir` is -1, which that syscall refuses. */
struct address {
	int dir;
	const char *path;
	struct buf text;
};

static struct address address_of(const struct inode *dir, const char *name)
{
	struct address a = {.dir = store.fd};

	ENSURE(dir->stored && !dir->removed && S_ISDIR(dir->mode));
	ENSURE(*name && !strchr(name, '/') && strcmp(name, "..") != 0);
	inode_path(dir, &a.text);
	buf_addc(&a.text, '/');
	buf_adds(&a.text, name);
	a.path = a.text.data + 1;
	if (a.text.len >= PATH_MAX)
		a.dir = open_parent_below(store.fd, a.path, &a.path);
	return a;
}

static struct address address_of_file(const struct place *p)
{
	ENSURE(p->inode->stored);
	return S_ISDIR(p->inode->mode) ? address_of(p->inode, ".") : address_of(p->dir, p->name);
}

/* Releases the address, and passes on the result of the syscall. */
static int done(struct address *a, int result)
{
	if (a->dir != store.fd)
		close_keeping_errno(a->dir);
	buf_clear(&a->text);
	if (result < 0 && errno == EDQUOT)
		errno = ENOSPC;
	return result;
}

static int own(int fd)
{
	const struct inode *n;
	struct stat st;

	if (fstat(fd, &st) < 0)
		return -1;
	n = plain_inode_of(&st);
	ENSURE(n ? n->stored && n->real == real_key(&st) : st.st_dev == plain.memfd_dev);
	return fd;
}

/* ---- new files ---- */

/* Makes the real file dir/path stand for `n`. */
static int adopt(struct inode *n, int dir, const char *path)
{
	struct inode *earlier;
	struct stat st;

	if (fstatat(dir, path, &st, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH) < 0)
		return -1;
	ENSURE(!S_ISLNK(st.st_mode));
	earlier = plain_inode_of(&st);
	inode_bind(n, &st);
	n->stored = true;
	if (S_ISREG(st.st_mode))
		store.dev = st.st_dev;
	/* The disk has reused its number, so it has neither a name nor a descriptor. */
	if (earlier && earlier->removed && !earlier->source && !earlier->stands_in && !earlier->covered &&
	    !S_ISDIR(earlier->mode))
		inode_free(earlier);
	return 0;
}

/* A device or a symbolic link is an empty file here, so no path through the store leads the kernel out of it. */
static int make_real(const struct address *a, const struct inode *n)
{
	const mode_t type = S_ISCHR(n->mode) || S_ISBLK(n->mode) || S_ISLNK(n->mode) ? S_IFREG : n->mode & S_IFMT;

	return usage_add_file() < 0 ? -1 : kernel_calls.make(a->dir, a->path, type | S_IRWXU, NULL);
}

int store_create(const struct place *p, struct inode *n)
{
	int rc = store_copy(p->dir, false);

	if (!rc) {
		struct address a = address_of(p->dir, p->name);

		rc = done(&a, make_real(&a, n) < 0 ? -1 : adopt(n, a.dir, a.path));
	}
	if (rc < 0)
		inode_free(n);
	else
		entry_set(p->dir, p->name, n);
	return rc;
}

int store_create_open(const struct place *p, struct inode *n, int flags)
{
	const bool unnamed = (flags & O_TMPFILE) == O_TMPFILE;
	struct inode *dir = unnamed ? p->inode : p->dir;
	int fd = -1;

	if (!store_copy(dir, false) && !usage_add_file()) {
		struct address a = address_of(dir, unnamed ? "." : p->name);

		fd = done(&a, openat(a.dir, a.path, flags | (unnamed ? 0 : O_EXCL), S_IRWXU));
	}
	if (fd < 0 || adopt(n, fd, "") < 0) {
		close_keeping_errno(fd);
		inode_free(n);
		return -1;
	}
	if (unnamed) {
		n->parent = dir;
		n->name = xasprintf("#%llu", (unsigned long long)n->ino);
		n->unnamed = n->removed = true;
	} else {
		entry_set(dir, p->name, n);
	}
	return fd;
}

/* ---- copies ---- */

static int copy_extents(int from, int to, off_t size)
{
	for (off_t at = 0; (at = lseek(from, at, SEEK_DATA)) >= 0;) {
		const off_t hole = lseek(from, at, SEEK_HOLE);

		if (hole <= at || usage_add_bytes((uint64_t)(hole - at)) < 0 || lseek(to, at, SEEK_SET) < 0)
			return -1;
		while (at < hole)
			if (TEMP_FAILURE_RETRY(sendfile(to, from, &at, (size_t)(hole - at))) <= 0)
				return -1;
	}
	return errno == ENXIO ? ftruncate(to, size) : -1;
}

static int fill_copy(const struct address *a, const struct inode *n, bool with_data)
{
	const int from = source_open(n->source, with_data ? O_RDONLY : O_PATH);
	struct stat st;
	int rc = from < 0 ? -1 : fstat(from, &st);

	if (!rc && (st.st_mode ^ n->mode) & S_IFMT)
		rc = fail_with(ESTALE);
	if (!rc)
		rc = substitute_fill(a->dir, a->path, from, &st, false);
	if (!rc && with_data) {
		const int to = openat(a->dir, a->path, O_WRONLY | O_NOFOLLOW | O_CLOEXEC);

		rc = to < 0 ? -1 : copy_extents(from, to, st.st_size);
		close_keeping_errno(to);
	}
	close_keeping_errno(from);
	return rc < 0 ? -1
		      : utimensat(a->dir, a->path, (struct timespec[2]){st.st_atim, st.st_mtim}, AT_SYMLINK_NOFOLLOW);
}

static int make_copy(struct inode *n, bool with_data)
{
	struct address a;

	if (store_copy(n->parent, false) < 0)
		return -1;
	a = address_of(n->parent, n->name);
	if (make_real(&a, n) < 0)
		return done(&a, -1);
	if (fill_copy(&a, n, with_data && S_ISREG(n->mode)) < 0) {
		const int error = errno;

		unlinkat(a.dir, a.path, S_ISDIR(n->mode) ? AT_REMOVEDIR : 0);
		return done(&a, fail_with(error));
	}
	descriptors_move(n, a.dir, a.path);
	return done(&a, adopt(n, a.dir, a.path));
}

int store_copy(struct inode *n, bool with_data)
{
	if (n->stored)
		return 0;
	if (n->removed)
		return fail_with(ENOENT);
	return make_copy(n, with_data);
}

int store_claim(struct inode *n, bool with_data)
{
	if (store_copy(n, with_data) < 0)
		return -1;
	if (n->linked)
		n->ino = new_identity();
	n->linked = false;
	return 0;
}

/* ---- entries ---- */

int store_link(int fd, struct inode *n, const struct place *p)
{
	struct address a;

	if (store_claim(n, true) < 0 || store_copy(p->dir, false) < 0 || usage_add_file() < 0)
		return -1;
	a = address_of(p->dir, p->name);
	if (done(&a, kernel_calls.link(own(fd), a.dir, a.path)) < 0)
		return -1;
	entry_set(p->dir, p->name, n);
	return 0;
}

/* A file that is open outlives its name, and can still be changed. */
static int prepare_removal(const struct place *p)
{
	struct inode *n = p->inode;

	if (!n || n->stored || !descriptors_exist(n))
		return store_copy(p->dir, false);
	return !store_copy(n, true) ? 0 : errno == EACCES ? store_copy(n, false) : -1;
}

int store_remove(const struct place *p)
{
	if (prepare_removal(p) < 0)
		return -1;
	if (p->inode->stored) {
		struct address a = address_of(p->dir, p->name);

		if (done(&a, unlinkat(a.dir, a.path, S_ISDIR(p->inode->mode) ? AT_REMOVEDIR : 0)) < 0)
			return -1;
	}
	entry_set(p->dir, p->name, NULL);
	return 0;
}

/* A directory keeps its source, so what it holds needs no copy. */
int store_rename(const struct place *from, const struct place *to, bool exchange)
{
	struct address a, b;

	if (store_claim(from->inode, true) < 0 || (exchange ? store_claim(to->inode, true) : prepare_removal(to)) < 0)
		return -1;
	a = address_of(from->dir, from->name);
	b = address_of(to->dir, to->name);
	if (done(&a, done(&b, renameat2(a.dir, a.path, b.dir, b.path, exchange ? RENAME_EXCHANGE : 0))) < 0)
		return -1;
	entry_set(from->dir, from->name, exchange ? to->inode : NULL);
	entry_set(to->dir, to->name, from->inode);
	from->inode->renamed = true;
	if (exchange)
		to->inode->renamed = true;
	return 0;
}

/* ---- stored files ---- */

int store_open(const struct place *p, int flags)
{
	struct address a;

	if (S_ISDIR(p->inode->mode) && p->inode->removed) /* the path was "." */
		return descriptors_reopen(p->inode, flags);
	a = address_of_file(p);
	return done(&a, openat(a.dir, a.path, (flags & ~O_CREAT) | O_NOFOLLOW));
}

int store_stat(const struct place *p, struct stat *st)
{
	struct address a;

	if (S_ISDIR(p->inode->mode) && p->inode->removed) /* guests see none of a directory's real attributes */
		return fstat(store.fd, st);
	a = address_of_file(p);
	return done(&a, fstatat(a.dir, a.path, st, AT_SYMLINK_NOFOLLOW));
}

int store_reopen(int fd, int flags)
{
	return kernel_calls.reopen(own(fd), flags);
}

int store_chmod(int fd, mode_t mode)
{
	return kernel_calls.chmod(own(fd), mode);
}

int store_set_times(int fd, const struct timespec times[2])
{
	return kernel_calls.set_times(own(fd), times);
}

ssize_t store_change_xattr(int fd, const struct xattr_call *x)
{
	return kernel_calls.xattr(own(fd), x);
}
