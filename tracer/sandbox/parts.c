#include "tracer/sandbox/parts.h"

#include "base/io.h"
#include "base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct sandbox sandbox;

uint64_t mount_id_at(int dir, const char *name)
{
	const int flags = AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC;
	struct statx x;

	return statx(dir, name, flags, STATX_MNT_ID, &x) < 0 ? 0 : x.stx_mnt_id;
}

struct part *part_register(const struct part *p, int dir, const char *name)
{
	uint64_t id = mount_id_at(dir, name);
	struct part *copy;

	if (!id)
		return NULL;
	copy = xmemdup(p, sizeof *p);
	copy->mount_id = id;
	copy->lower = p->lower ? xstrdup(p->lower) : NULL;
	map_put(&sandbox.parts, id, copy);
	return copy;
}

struct part *part_at(int dir, const char *name)
{
	return sandbox.plain ? NULL : map_get(&sandbox.parts, mount_id_at(dir, name));
}

void part_remove(struct part *p)
{
	map_del(&sandbox.parts, p->mount_id);
	free(p->lower);
	free(p);
}

int own_device_at(int dir, const char *name)
{
	struct stat st;

	if (fstatat(dir, name, &st, AT_EMPTY_PATH) < 0)
		return -1;
	map_put(&sandbox.own_devices, st.st_dev, &sandbox);
	return 0;
}

bool in_initial_user_ns(void)
{
	const ino_t initial = 0xEFFFFFFDu; /* PROC_USER_INIT_INO */
	struct stat st;

	return fstatat(sandbox.proc, "self/ns/user", &st, 0) < 0 || st.st_ino == initial;
}

struct proc_path proc_path(int dir, const char *name)
{
	struct proc_path p;

	snprintf(p.text, sizeof p.text, "self/fd/%d%s%s", dir, *name ? "/" : "", name);
	return p;
}

int path_of_fd(int fd, char out[PATH_MAX])
{
	ssize_t n = readlinkat(sandbox.proc, proc_path(fd, "").text, out, PATH_MAX - 1);

	if (n < 0)
		return -1;
	out[n] = 0;
	return 0;
}

int open_below(int dir, const char *path)
{
	char *copy = xstrdup(path), *rest = copy;
	int fd = fcntl(dir, F_DUPFD_CLOEXEC, 3);

	for (char *name; fd >= 0 && (name = strsep(&rest, "/"));) {
		int parent = fd;

		if (!*name)
			continue;
		fd = openat(parent, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
		close_keeping_errno(parent);
	}
	free(copy);
	return fd;
}

int open_parent_below(int dir, const char *path, const char **name)
{
	const char *slash = strrchr(path, '/');
	char *parent = xstrndup(path, slash ? (size_t)(slash - path) : 0);
	int fd = open_below(dir, parent);

	*name = slash ? slash + 1 : path;
	free(parent);
	return fd;
}

int reopen_fd(int fd, int flags)
{
	if (sandbox.plain) { /* no read-only mount keeps the host's access times */
		const int other = openat(sandbox.proc, proc_path(fd, "").text, flags | O_NOATIME | O_CLOEXEC);

		if (other >= 0 || errno != EPERM)
			return other;
		flags &= ~O_NOATIME;
	}
	return openat(sandbox.proc, proc_path(fd, "").text, flags | O_CLOEXEC);
}

struct scratch_name scratch_name(char kind, unsigned number)
{
	struct scratch_name n;

	snprintf(n.text, sizeof n.text, "%c%u", kind, number);
	return n;
}
