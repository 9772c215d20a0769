#include "tracer/sandbox/acting_root.h"

#include "tracer/core/sim.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/parts.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#define DIFFERENCE "root made this run and an ordinary user replays it: "

int sandbox_chown(int fd, dev_t dev, uid_t uid, gid_t gid)
{
	struct stat real, shown;

	if (!sandbox.acts_as_root && !alias_shows_owners(dev))
		return view_chown(fd, uid, gid);
	/* This has the side effects of a chown: the copy-up, and the loss of set-id bits. */
	if (view_chown(fd, sandbox.uid, sandbox.gid) < 0 || view_fstat(fd, &real) < 0)
		return -1;
	shown = real;
	alias_show(&shown);
	alias_attributes(&real, &shown, false);
	return 0;
}

void acting_root_created(const struct stat *st, uid_t uid, gid_t gid)
{
	struct stat shown = *st;

	if ((!uid && !gid) || (!sandbox.acts_as_root && !alias_shows_owners(st->st_dev)))
		return;
	shown.st_uid = uid;
	shown.st_gid = gid;
	alias_attributes(st, &shown, false);
}

void acting_root_restored(const struct stat *now, const struct stat *before)
{
	struct stat shown = *before;

	alias_show(&shown);
	acting_root_created(now, shown.st_uid, shown.st_gid);
}

void acting_root_check_user(struct sim *s, uid_t uid)
{
	static bool warned;

	if (!sandbox.acts_as_root || !uid || warned)
		return;
	warned = true;
	sim_warn(
		s,
		DIFFERENCE
		"a guest that changed to user %u keeps root's access to files; if the hash differs, replay as root or with -sandbox plain",
		uid);
}

void acting_root_rename_failed(struct sim *s, int from_dir, int to_dir)
{
	const int error = errno;

	if (sandbox.acts_as_root && view_mount_id(from_dir, "") == view_mount_id(to_dir, ""))
		sim_warn(s, DIFFERENCE "renaming a directory of the host gives EXDEV; replay as root");
	errno = error;
}
