/*
 * Changes modes, owners, times and extended attributes, with the checks of fs/attr.c and fs/xattr.c. A descriptor
 * without an inode is of a memfd, whose mode is the real one.
 */
#include "tracer/sandbox/plain/calls.h"

#include "tracer/sandbox/plain/rights.h"
#include "tracer/sandbox/plain/store.h"
#include "tracer/sandbox/parts.h"

#include <linux/capability.h>
#include <unistd.h>

#define ACCESS_ACL "system.posix_acl_access"

static bool keeps_set_group_id(const struct inode *n)
{
	return caller_in_group(n->gid) || caller_has(CAP_FSETID);
}

int plain_chmod(int fd, mode_t mode)
{
	struct inode *n = inode_of_fd(fd);

	if (!n)
		return store_chmod(fd, mode);
	if (!caller_owns(n))
		return fail_with(EPERM);
	if (store_claim(n, true) < 0)
		return -1;
	if (!keeps_set_group_id(n))
		mode &= ~(mode_t)S_ISGID;
	n->mode = (n->mode & S_IFMT) | (mode & ALLPERMS);
	n->rights = RIGHTS_BY_MODE;
	return 0;
}

static bool may_chown(const struct inode *n, uid_t uid, gid_t gid)
{
	const bool owner = n->uid == sandbox.caller.uid;

	return caller_has(CAP_CHOWN) || ((uid == (uid_t)-1 || (owner && uid == n->uid)) &&
					 (gid == (gid_t)-1 || (owner && (gid == n->gid || caller_in_group(gid)))));
}

int plain_chown(int fd, uid_t uid, gid_t gid)
{
	struct inode *n = inode_of_fd(fd);
	mode_t lost = 0;

	if (!n)
		return 0;
	if (!S_ISDIR(n->mode))
		lost = n->mode & (S_ISUID | ((n->mode & S_IXGRP) || !keeps_set_group_id(n) ? S_ISGID : 0));
	if (!may_chown(n, uid, gid) || (lost && !caller_owns(n)))
		return fail_with(EPERM);
	if (store_claim(n, true) < 0)
		return -1;
	n->uid = uid == (uid_t)-1 ? n->uid : uid;
	n->gid = gid == (gid_t)-1 ? n->gid : gid;
	n->mode &= ~lost;
	return 0;
}

int plain_set_times(int fd, const struct timespec times[2])
{
	const bool to_now = times[0].tv_nsec == UTIME_NOW && times[1].tv_nsec == UTIME_NOW;
	struct inode *n = inode_of_fd(fd);

	if (n && !caller_owns(n) && (to_now ? may_access(n, W_OK) : fail_with(EPERM)) < 0)
		return -1;
	return n && store_claim(n, true) < 0 ? -1 : store_set_times(fd, times);
}

static bool has_prefix(const struct xattr_call *x, const char *prefix)
{
	return !strncmp(x->name, prefix, strlen(prefix));
}

static int may_use_xattr(const struct inode *n, const struct xattr_call *x)
{
	const bool reads = x->op == XATTR_GET;

	if (has_prefix(x, "system."))
		return reads || caller_owns(n) ? 0 : fail_with(EPERM);
	if (has_prefix(x, "security.") || has_prefix(x, "trusted."))
		return reads || !sandbox.uid ? 0 : fail_with(EPERM);
	if (has_prefix(x, "user.") && !S_ISREG(n->mode) && !S_ISDIR(n->mode))
		return fail_with(reads ? ENODATA : EPERM);
	if (!reads && S_ISDIR(n->mode) && (n->mode & S_ISVTX) && !caller_owns(n))
		return fail_with(EPERM);
	return may_access(n, reads ? R_OK : W_OK);
}

/* cp -p and sed -i set a file's mode through its access control list. */
static int take_mode_of_acl(int fd, struct inode *n)
{
	struct stat real;

	if (kernel_calls.fstat(fd, &real) < 0 ||
	    plain_chmod(fd, (n->mode & ~ACCESSPERMS) | (real.st_mode & ACCESSPERMS)) < 0)
		return -1;
	return store_chmod(fd, (real.st_mode & ACCESSPERMS) | S_IRWXU);
}

ssize_t plain_xattr(int fd, const struct xattr_call *x)
{
	struct inode *n = inode_of_fd(fd);

	if (n && x->op != XATTR_LIST && may_use_xattr(n, x) < 0)
		return -1;
	if (x->op == XATTR_GET || x->op == XATTR_LIST)
		return kernel_calls.xattr(fd, x);
	if ((n && store_claim(n, true) < 0) || store_change_xattr(fd, x) < 0)
		return -1;
	return n && x->op == XATTR_SET && x->size > sizeof(uint32_t) && !strcmp(x->name, ACCESS_ACL)
		       ? take_mode_of_acl(fd, n)
		       : 0;
}
