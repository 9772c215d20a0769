/* Extended attributes: those of the real file. */
#include "tracer/core/call.h"

#include "base/mem.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/inode_flags.h"
#include "tracer/vfs/realfile.h"
#include "tracer/vfs/resolve.h"
#include "tracer/sandbox/copy_up.h"
#include "tracer/core/sim.h"
#include "tracer/sys/table.h"
#include "tracer/vfs/vfs.h"
#include "tracer/vfs/watch.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>

enum { VALUE_MAX = XATTR_SIZE_MAX };

static int64_t on_real(struct call *c, const struct stat *st, const struct xattr_call *x, int fd)
{
	int64_t n;

	if ((x->op == XATTR_SET || x->op == XATTR_REMOVE) && (iflags_of(c->sim, st) & IFLAGS_PROTECTED))
		return -EPERM;
	do {
		n = view_xattr(fd, x);
		n = n < 0 ? -errno : n;
	} while (n < 0 && (x->op == XATTR_SET || x->op == XATTR_REMOVE) && copy_up_after_error(c->sim, fd));
	if (n >= 0 && (x->op == XATTR_SET || x->op == XATTR_REMOVE)) {
		inodes_touch(&c->sim->vfs->inodes, st, TOUCH_CTIME, vfs_now(c->sim));
		watch_fd(c->sim, fd, IN_ATTRIB);
	}
	return n;
}

/* Attributes of users are for files and directories, which is checked before anything else: xattr_permission(). */
static int64_t on_no_file(const struct xattr_call *x)
{
	if (x->op == XATTR_LIST)
		return 0;
	if (strncmp(x->name, "user.", 5))
		return -EOPNOTSUPP;
	return x->op == XATTR_GET ? -ENODATA : -EPERM;
}

static int64_t on_vpath(struct call *c, struct vpath *v, void *arg)
{
	const struct xattr_call *x = arg;

	if (v->kind == VPATH_REAL)
		return on_real(c, &v->st, x, v->fd);
	return on_no_file(x);
}

static int64_t on_fd(struct call *c, const struct xattr_call *x)
{
	struct file *f = call_file(c, c->arg[0]);
	struct realfile *rf;
	struct stat st;
	int64_t n;

	if (!f || (f->flags & O_PATH))
		return -EBADF;
	rf = realfile_io(f);
	if (!rf)
		return on_no_file(x);
	if (view_fstat(rf->fd, &st) < 0)
		return -errno;
	vfs_enter_ids(c);
	n = on_real(c, &st, x, rf->fd);
	vfs_leave_ids(c);
	return n;
}

enum where { BY_PATH, BY_LINK, BY_FD };

static int64_t apply(struct call *c, enum where where, struct xattr_call *x)
{
	if (where == BY_FD)
		return on_fd(c, x);
	return path_apply(c, AT_FDCWD, c->arg[0], where == BY_LINK ? RESOLVE_F_NOFOLLOW : 0, on_vpath, x);
}

static int read_name(struct call *c, struct xattr_call *x)
{
	int n = copy_in_str(c, x->name, sizeof x->name, c->arg[1]);

	return n == -EFAULT ? n : n <= 0 ? -ERANGE : 0;
}

/* getxattr and listxattr: a buffer of no size asks for the size needed. */
static struct verdict fetch(struct call *c, enum where where, struct xattr_call *x, uint64_t addr, uint64_t size)
{
	int64_t n;

	/* Of lists all is asked for: overlayfs counts its own attributes too before it drops them (ovl_listxattr()). */
	x->size = x->op == XATTR_LIST ? (uint64_t)VALUE_MAX : MIN(size, (uint64_t)VALUE_MAX);
	x->value = xmalloc(VALUE_MAX);
	n = apply(c, where, x);
	if (x->op == XATTR_LIST) {
		x->size = size;
		if (size && n > 0 && (uint64_t)n > size)
			n = -ERANGE;
	}
	if (n > 0 && x->size && copy_out(c, addr, x->value, (size_t)n))
		n = -EFAULT;
	free(x->value);
	return REPLY(n);
}

static struct verdict do_get(struct call *c, enum where where)
{
	struct xattr_call x = {.op = XATTR_GET};
	int rc = read_name(c, &x);

	return rc < 0 ? FAIL(-rc) : fetch(c, where, &x, c->arg[2], c->arg[3]);
}

static struct verdict do_list(struct call *c, enum where where)
{
	struct xattr_call x = {.op = XATTR_LIST};

	return fetch(c, where, &x, c->arg[1], c->arg[2]);
}

static struct verdict do_set(struct call *c, enum where where)
{
	struct xattr_call x = {.op = XATTR_SET, .size = c->arg[3], .flags = (int)c->arg[4]};
	int64_t n;
	int rc;

	if (x.flags & ~(XATTR_CREATE | XATTR_REPLACE))
		return FAIL(EINVAL);
	rc = read_name(c, &x);
	if (rc < 0)
		return FAIL(-rc);
	if (x.size > VALUE_MAX)
		return FAIL(E2BIG);
	x.value = xmalloc(x.size + 1);
	n = copy_in(c, x.value, c->arg[2], x.size) ? -EFAULT : apply(c, where, &x);
	free(x.value);
	return REPLY(n);
}

static struct verdict do_remove(struct call *c, enum where where)
{
	struct xattr_call x = {.op = XATTR_REMOVE};
	int rc = read_name(c, &x);

	return rc < 0 ? FAIL(-rc) : REPLY(apply(c, where, &x));
}

struct verdict sys_getxattr(struct call *c)
{
	return do_get(c, BY_PATH);
}

struct verdict sys_lgetxattr(struct call *c)
{
	return do_get(c, BY_LINK);
}

struct verdict sys_fgetxattr(struct call *c)
{
	return do_get(c, BY_FD);
}

struct verdict sys_listxattr(struct call *c)
{
	return do_list(c, BY_PATH);
}

struct verdict sys_llistxattr(struct call *c)
{
	return do_list(c, BY_LINK);
}

struct verdict sys_flistxattr(struct call *c)
{
	return do_list(c, BY_FD);
}

struct verdict sys_setxattr(struct call *c)
{
	return do_set(c, BY_PATH);
}

struct verdict sys_lsetxattr(struct call *c)
{
	return do_set(c, BY_LINK);
}

struct verdict sys_fsetxattr(struct call *c)
{
	return do_set(c, BY_FD);
}

struct verdict sys_removexattr(struct call *c)
{
	return do_remove(c, BY_PATH);
}

struct verdict sys_lremovexattr(struct call *c)
{
	return do_remove(c, BY_LINK);
}

struct verdict sys_fremovexattr(struct call *c)
{
	return do_remove(c, BY_FD);
}
