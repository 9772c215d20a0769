/*
 * Changes modes, owners, times and extended attributes, with the checks of fs/attr.c and fs/xattr.c. A descriptor
 * without an inode is of a memfd, whose mode is the real one.
 */
#include "tracer/sandbox/plain/calls.h"

#include "tracer/sandbox/plain/binds.h"
#include "tracer/sandbox/plain/descriptors.h"
#include "tracer/sandbox/plain/rights.h"
#include "tracer/sandbox/plain/store.h"
#include "base/mem.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/plain/scratch.h"
#include "tracer/sandbox/vdir.h"

#include <linux/capability.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <linux/xattr.h>
#include <unistd.h>

static bool keeps_set_group_id(const struct inode *n)
{
	return caller_in_group(n->gid) || caller_has(CAP_FSETID);
}

int plain_chmod(int fd, mode_t mode)
{
	struct inode *n = inode_of_fd(fd);

	if (!n)
		return store_chmod(fd, mode);
	if (bind_may_write(descriptor_bind(fd)) < 0)
		return -1;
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
	if (bind_may_write(descriptor_bind(fd)) < 0)
		return -1;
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

	if (bind_may_write(descriptor_bind(fd)) < 0)
		return -1;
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

static bool is_acl(const char *name)
{
	return !strcmp(name, XATTR_NAME_POSIX_ACL_ACCESS) || !strcmp(name, XATTR_NAME_POSIX_ACL_DEFAULT);
}

/* On a real file these would govern the supervisor's own access. Guests see none, so that they copy none. */
static bool is_withheld(const char *name)
{
	return is_acl(name) || !strcmp(name, XATTR_NAME_SELINUX);
}

static int refuse_withheld(void)
{
	return fail_at_limit(EOPNOTSUPP, "the plain sandbox has no access control lists or SELinux labels");
}

/* cp -p and sed -i set a file's mode through a list of three entries. */
static int change_acl(int fd, const struct inode *n, const struct xattr_call *x)
{
	static const unsigned tags[] = {ACL_USER_OBJ, ACL_GROUP_OBJ, ACL_OTHER};
	struct {
		struct posix_acl_xattr_header header;
		struct posix_acl_xattr_entry entry[3];
	} acl;
	mode_t mode = 0;

	if (S_ISLNK(n->mode))
		return fail_with(EOPNOTSUPP);
	if (x->op == XATTR_REMOVE || !x->size || x->size == sizeof acl.header)
		return 0;
	if (x->size < sizeof acl)
		return fail_with(EINVAL);
	memcpy(&acl, x->value, sizeof acl);
	if (x->size > sizeof acl || acl.header.a_version != POSIX_ACL_XATTR_VERSION ||
	    !strcmp(x->name, XATTR_NAME_POSIX_ACL_DEFAULT))
		return refuse_withheld();
	for (size_t i = 0; i < ARRAY_LEN(tags); i++) {
		if (acl.entry[i].e_tag != tags[i] || acl.entry[i].e_perm > S_IRWXO)
			return fail_with(EINVAL);
		mode = mode << 3 | acl.entry[i].e_perm;
	}
	return plain_chmod(fd, (n->mode & ~ACCESSPERMS) | mode);
}

/* Sorted, because each file system has its own order. */
static ssize_t list_xattrs(int fd, const struct xattr_call *x)
{
	static char all[XATTR_LIST_MAX];
	const ssize_t end =
		kernel_calls.xattr(fd, &(struct xattr_call){.op = XATTR_LIST, .value = all, .size = sizeof all});
	struct vdir names = {0};
	size_t total = 0;

	if (end <= 0)
		return end;
	for (const char *name = all; name < all + end; name += strlen(name) + 1)
		if (!is_withheld(name))
			vdir_add(&names, name, 0, 0);
	vdir_sort(&names);
	for (size_t i = 0; i < names.n; i++) {
		const size_t size = strlen(vdir_name(&names, i)) + 1;

		if (total + size <= x->size)
			memcpy(x->value + total, vdir_name(&names, i), size);
		total += size;
	}
	vdir_clear(&names);
	return x->size && total > x->size ? fail_with(ERANGE) : (ssize_t)total;
}

/* ext4 has one block for a file's attributes, and gives ENOSPC beyond it. That must not count as a full disk. */
static int change_xattr(int fd, const struct xattr_call *x)
{
	if (store_change_xattr(fd, x) >= 0)
		return 0;
	if (errno != ENOSPC)
		return -1;
	if (scratch_is_full())
		return fail_with(ENOSPC);
	return fail_at_limit(E2BIG, "a file's extended attributes are too large for the file system of TMPDIR");
}

ssize_t plain_xattr(int fd, const struct xattr_call *x)
{
	struct inode *n = inode_of_fd(fd);

	if (x->op == XATTR_LIST)
		return list_xattrs(fd, x);
	if (x->op != XATTR_GET && bind_may_write(descriptor_bind(fd)) < 0)
		return -1;
	if (n && may_use_xattr(n, x) < 0)
		return -1;
	if (x->op == XATTR_GET && n && S_ISLNK(n->mode) && is_acl(x->name))
		return fail_with(EOPNOTSUPP);
	if (x->op == XATTR_GET)
		return is_withheld(x->name) ? fail_with(ENODATA) : kernel_calls.xattr(fd, x);
	if (n && is_withheld(x->name))
		return is_acl(x->name) ? change_acl(fd, n, x) : refuse_withheld();
	return n && store_claim(n, true) < 0 ? -1 : change_xattr(fd, x);
}
