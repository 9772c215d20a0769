#include "tracer/sandbox/plain/rights.h"

#include "base/mem.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/plain/source.h"

#include <linux/capability.h>
#include <unistd.h>

bool caller_has(int capability)
{
	return sandbox.caller.caps >> capability & 1;
}

bool caller_in_group(gid_t gid)
{
	for (size_t i = 0; i < sandbox.caller.ngroups; i++)
		if (sandbox.caller.groups[i] == gid)
			return true;
	return gid == sandbox.caller.gid;
}

bool caller_owns(const struct inode *n)
{
	return n->uid == sandbox.caller.uid || caller_has(CAP_FOWNER);
}

static bool mode_permits(const struct inode *n, int mode)
{
	const unsigned shift = n->uid == sandbox.caller.uid ? 6 : caller_in_group(n->gid) ? 3 : 0;

	return !(mode & ~(n->mode >> shift));
}

/* The host knows the user's other groups, and access control lists. */
static bool permits(const struct inode *n, int mode)
{
	if (n->rights >= 0)
		return !(mode & ~n->rights);
	return mode_permits(n, mode) || (n->rights == RIGHTS_OF_HOST && !source_access(n->source, mode));
}

int may_access(const struct inode *n, int mode)
{
	/* In an ordinary user's namespace, a capability applies only to that user's files. The same holds here. */
	const bool can_override =
		(!(mode & X_OK) || S_ISDIR(n->mode) || (n->mode & 0111)) && (!sandbox.uid || caller_owns(n));

	return (can_override && caller_has(CAP_DAC_OVERRIDE)) || permits(n, mode) ? 0 : fail_with(EACCES);
}

int may_create_in(const struct inode *dir)
{
	return dir->removed ? fail_with(ENOENT) : may_access(dir, W_OK | X_OK);
}

int may_remove(const struct place *p)
{
	if (may_access(p->dir, W_OK | X_OK) < 0)
		return -1;
	return !(p->dir->mode & S_ISVTX) || caller_owns(p->dir) || caller_owns(p->inode) ? 0 : fail_with(EPERM);
}

/* inode_init_owner() and mode_strip_sgid() */
struct inode *inode_of_caller(const struct inode *dir, mode_t mode)
{
	const gid_t gid = dir->mode & S_ISGID ? dir->gid : sandbox.caller.gid;
	struct inode *n = xnew(struct inode);

	if (S_ISDIR(mode))
		mode = (mode & ~(mode_t)(S_ISUID | S_ISGID)) | (dir->mode & S_ISGID);
	else if ((mode & S_IXGRP) && !caller_in_group(gid) && !caller_has(CAP_FSETID))
		mode &= ~(mode_t)S_ISGID;
	*n = (struct inode){.dev = dir->dev,
			    .ino = new_identity(),
			    .mode = mode,
			    .uid = sandbox.caller.uid,
			    .gid = gid,
			    .rights = RIGHTS_BY_MODE};
	return n;
}
