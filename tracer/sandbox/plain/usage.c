#include "tracer/sandbox/plain/usage.h"

#include "base/array.h"
#include "base/mem.h"
#include "tracer/sandbox/plain/descriptors.h"
#include "tracer/sandbox/plain/store.h"

#include <stdio.h>
#include <stdlib.h>

/* A run that stays just below a limit is measured only after it may have grown by this part of it. */
enum { SLACK_PARTS = 64 };

struct amount {
	uint64_t bytes, files;
};

static struct amount limit, room;
static bool exceeded;

void usage_set_limits(uint64_t bytes, uint64_t files)
{
	limit = room = (struct amount){bytes, files};
}

static uint64_t bytes_of(struct inode *dir, const struct entry *e)
{
	struct place p = {.dir = dir, .inode = e->inode};
	struct stat st;

	snprintf(p.name, sizeof p.name, "%s", e->name);
	return store_stat(&p, &st) < 0 || !st.st_nlink ? 0 : (uint64_t)st.st_blocks * S_BLKSIZE / st.st_nlink;
}

/* Without recursion, because guests choose the depth. */
static struct amount measure(void)
{
	struct amount used = {.bytes = descriptors_nameless_bytes()};
	struct inode **dirs = NULL;
	size_t n = 0;

	ARRAY_APPEND(dirs, n, plain.root);
	for (size_t next = 0; next < n; next++) {
		struct inode *dir = dirs[next];

		map_each(&dir->entries, i) {
			const struct entry *e = dir->entries.vals[i];

			if (!e->inode || !e->inode->stored)
				continue;
			used.files++;
			if (S_ISDIR(e->inode->mode))
				ARRAY_APPEND(dirs, n, e->inode);
			else
				used.bytes += bytes_of(dir, e);
		}
	}
	free(dirs);
	return used;
}

static bool fits(struct amount used)
{
	exceeded |= used.bytes > limit.bytes || used.files > limit.files;
	return !exceeded;
}

static int add(struct amount more)
{
	struct amount used;

	if (!limit.bytes)
		return 0;
	if (more.bytes <= room.bytes && more.files <= room.files) {
		room.bytes -= more.bytes;
		room.files -= more.files;
		return 0;
	}
	used = measure();
	used.bytes += more.bytes;
	used.files += more.files;
	if (!fits(used))
		return fail_with(ENOSPC);
	room.bytes = MAX(limit.bytes - used.bytes, limit.bytes / SLACK_PARTS);
	room.files = MAX(limit.files - used.files, limit.files / SLACK_PARTS);
	return 0;
}

int usage_add_bytes(uint64_t bytes)
{
	const uint64_t block = 4096;

	return add((struct amount){.bytes = MAX(bytes, block)});
}

int usage_add_file(void)
{
	return add((struct amount){.files = 1});
}

bool usage_is_exceeded(void)
{
	return limit.bytes && (exceeded || !fits(measure()));
}
