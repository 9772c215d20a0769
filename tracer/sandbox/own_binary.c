#include "tracer/sandbox/own_binary.h"

#include "kernel/abi/guest_paths.h"
#include "base/io.h"
#include "base/mem.h"
#include "binary/simrun_note.h"
#include "tracer/core/maps.h"
#include "tracer/sandbox/builder.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/plain/plain.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <unistd.h>

/* /proc/self/exe is the dynamic linker if simrun was started through it, as under another libc. */
int own_binary_open(void)
{
	int fd = openat(sandbox.proc, "self/exe", O_RDONLY | O_CLOEXEC);
	struct maps it;

	if (fd >= 0 && tool_is_simrun(fd))
		return fd;
	close_keeping_errno(fd);
	fd = -1;
	maps_open(&it, sandbox.proc, getpid());
	while (maps_next(&it))
		if (it.m.lo <= (uintptr_t)own_binary_open && (uintptr_t)own_binary_open < it.m.hi)
			fd = openat(sandbox.real_root, it.m.path + 1, O_RDONLY | O_CLOEXEC);
	maps_close(&it);
	return fd;
}

/* The mount is a clone of one of the host's, which are read-only by now. It fails if `path` names another file. */
static bool mount_binary(const char *path, const struct stat *binary)
{
	const int tree = open_tree(sandbox.real_root, path + 1, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC);
	struct stat st;
	const bool mounted = tree >= 0 && !fstat(tree, &st) && st.st_dev == binary->st_dev &&
			     st.st_ino == binary->st_ino &&
			     !move_mount(tree, "", AT_FDCWD, SANDBOX_ROOT OWN_BINARY_PATH, MOVE_MOUNT_F_EMPTY_PATH);

	close_keeping_errno(tree);
	return mounted;
}

static bool show_binary(const char *path, const struct stat *binary)
{
	struct stat st;

	if (!sandbox.plain)
		return mount_binary(path, binary);
	return !stat(path, &st) && st.st_dev == binary->st_dev && st.st_ino == binary->st_ino &&
	       !plain_bind(path, OWN_BINARY_PATH);
}

/* For a binary that was replaced after it started, or that the run's user cannot reach. */
static int copy_binary(int root, int from, off_t size)
{
	const int to = view_openat(root, "." OWN_BINARY_PATH, O_WRONLY | O_CLOEXEC, 0);
	off_t at = 0;

	while (to >= 0 && at < size && TEMP_FAILURE_RETRY(sendfile(to, from, &at, (size_t)(size - at))) > 0)
		continue;
	close_keeping_errno(to);
	return at < size ? -1 : stamp_as_new(root, "." OWN_BINARY_PATH);
}

/* The binary of the relocatable archive finds its libraries in ../lib/simrun. */
static int link_libraries(int root, const char *path, bool hide_directory)
{
	char *target =
		xasprintf("%.*s/../lib%s", (int)(strrchr(path, '/') - path), path, hide_directory ? "/simrun" : "");
	int rc = hide_directory ? view_mkdirat(root, "." SIMRUN_DEV "/lib", 0755)
				: put_link(root, "." SIMRUN_DEV "/lib", target);

	if (!rc && hide_directory && !faccessat(sandbox.real_root, target + 1, F_OK, 0))
		rc = put_link(root, "." SIMRUN_DEV "/lib/simrun", target);
	free(target);
	return rc;
}

static int install(int root, int fd, bool hide_directory)
{
	char fd_path[32], binary[PATH_MAX] = "";
	struct stat st;

	snprintf(fd_path, sizeof fd_path, "self/fd/%d", fd);
	if (fstat(fd, &st) < 0 || readlinkat(sandbox.proc, fd_path, binary, sizeof binary - 1) < 0 || *binary != '/')
		return -1;
	if (view_mkdirat(root, "." SIMRUN_DEV "/bin", 0755) < 0 ||
	    put_file(root, "." OWN_BINARY_PATH, "", 0, 0755) < 0 || link_libraries(root, binary, hide_directory) < 0)
		return -1;
	return show_binary(binary, &st) ? 0 : copy_binary(root, fd, st.st_size);
}

int own_binary_install(int root, bool hide_directory, struct err *e)
{
	const int fd = own_binary_open();
	const int rc = fd < 0 ? -1 : install(root, fd, hide_directory);

	close_keeping_errno(fd);
	return rc < 0 ? err_set(e, errno, "cannot put simrun's binary at " OWN_BINARY_PATH) : 0;
}
