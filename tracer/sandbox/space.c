#include "tracer/sandbox/space.h"

#include "base/mem.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/plain/usage.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/statfs.h>
#include <unistd.h>

enum {
	BYTES_PER_INODE = 4096,
	MIN_INODES = 16384, /* the sandbox needs some for itself */
	/* A call that fails releases what it had allocated, so a full tmpfs may show a little free space. */
	SLACK_BLOCKS = 16,
	SLACK_INODES = 4
};

static uint64_t limit;
static int roots[3];
static size_t nroots;

static uint64_t max_inodes(void)
{
	return MAX(limit / BYTES_PER_INODE, (uint64_t)MIN_INODES);
}

void view_set_limit(uint64_t max_bytes)
{
	limit = max_bytes;
	usage_set_limits(limit, max_inodes());
}

/* A short write would let guests see how much space the host has left. */
ssize_t view_pwrite(int fd, const void *data, size_t size, off_t at)
{
	size_t done = 0;

	if (!sandbox.plain)
		return pwrite(fd, data, size, at);
	if (usage_add_bytes(size) < 0)
		return -1;
	while (done < size) {
		const ssize_t n = pwrite(fd, (const char *)data + done, size - done, at + (off_t)done);

		if (n <= 0) {
			errno = !n || errno == EDQUOT ? ENOSPC : errno;
			return -1;
		}
		done += (size_t)n;
	}
	return (ssize_t)done;
}

int space_mount(const char *name, const char *where, unsigned long flags, struct err *e)
{
	char options[96] = "mode=755";

	ENSURE(nroots < ARRAY_LEN(roots));
	if (limit)
		snprintf(options, sizeof options, "mode=755,size=%" PRIu64 ",nr_inodes=%" PRIu64, limit, max_inodes());
	if (mount(name, where, "tmpfs", flags, options) < 0)
		return err_set(e, errno, "cannot mount a tmpfs");
	roots[nroots] = open(where, O_PATH | O_DIRECTORY | O_CLOEXEC);
	if (roots[nroots] < 0)
		return err_set(e, errno, "cannot open the sandbox's tmpfs");
	nroots++;
	return 0;
}

bool view_full(void)
{
	struct statfs s;

	if (sandbox.plain)
		return usage_is_exceeded();
	for (size_t i = 0; limit && i < nroots; i++)
		if (!fstatfs(roots[i], &s) && (s.f_bfree <= SLACK_BLOCKS || s.f_ffree <= SLACK_INODES))
			return true;
	return false;
}
