#include "tracer/sandbox/space.h"

#include "base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/statfs.h>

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

void view_set_limit(uint64_t max_bytes)
{
	limit = max_bytes;
}

int space_mount(const char *name, const char *where, unsigned long flags, struct err *e)
{
	char options[96] = "mode=755";

	ENSURE(nroots < ARRAY_LEN(roots));
	if (limit)
		snprintf(options, sizeof options, "mode=755,size=%" PRIu64 ",nr_inodes=%" PRIu64, limit,
			 MAX(limit / BYTES_PER_INODE, (uint64_t)MIN_INODES));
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

	for (size_t i = 0; limit && i < nroots; i++)
		if (!fstatfs(roots[i], &s) && (s.f_bfree <= SLACK_BLOCKS || s.f_ffree <= SLACK_INODES))
			return true;
	return false;
}
