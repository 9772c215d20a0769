#include "tracer/vfs/mapped_times.h"

#include "kernel/abi/timespec.h"
#include "base/io.h"
#include "base/mem.h"
#include "kernel/wall.h"
#include "run/behaviour.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/vfs.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>
#include <xxhash.h>

enum { COMPARED_BYTES = 256 << 10 };

/* False if the file is too large or unreadable. */
static bool digest_of(struct sim *s, int fd, const struct stat *st, uint64_t *digest)
{
	size_t size = (size_t)st->st_size;
	char *data;
	bool whole;

	if (size > COMPARED_BYTES)
		return false;
	data = xmalloc(size + 1);
	whole = pread(fd, data, size, 0) == (ssize_t)size;
	if (!whole) { /* the descriptor is not open for reading */
		const int in = vfs_reopen(s, fd, O_RDONLY);

		whole = in >= 0 && pread(in, data, size, 0) == (ssize_t)size;
		if (in >= 0)
			close(in);
	}
	*digest = whole ? XXH3_64bits(data, size) : 0;
	free(data);
	return whole;
}

static struct timespec time_of_store(struct sim *s, const struct mapped_stores *m)
{
	const struct timespec *ended = map_get(&s->vfs->mappers, (uint64_t)m->mapper);

	if (m->synced.tv_sec)
		return m->synced;
	return ended && timespec_before(m->compared, *ended) ? *ended : vfs_now(s);
}

static void compare(struct sim *s, struct inode_times *t, int fd, const struct stat *st)
{
	struct mapped_stores *m = &t->stores;
	uint64_t digest = 0;
	bool has_digest = digest_of(s, fd, st, &digest), stored;

	/* A syscall that set the mtime also explains a new digest. Only a later msync counts then. */
	if (has_digest && m->has_digest && m->mtime.tv_sec == t->mtime.tv_sec && m->mtime.tv_nsec == t->mtime.tv_nsec)
		stored = digest != m->digest;
	else
		stored = m->synced.tv_sec && timespec_before(t->ctime, m->synced);
	if (stored) {
		t->mtime = time_of_store(s, m);
		if (timespec_before(t->ctime, t->mtime))
			t->ctime = t->mtime;
	}
	*m = (struct mapped_stores){.mapper = m->mapper,
				    .has_digest = has_digest,
				    .digest = digest,
				    .mtime = t->mtime,
				    .compared = vfs_now(s)};
}

/* NULL if the file was never mapped. */
static struct inode_times *mapped_inode(const struct sim *s, const struct stat *st)
{
	struct inode_times *t = s->vfs->mappers.len ? inodes_find_times(&s->vfs->inodes, st->st_dev, st->st_ino) : NULL;

	return t && t->stores.mapper ? t : NULL;
}

void mapped_times_will_map(struct call *c, int fd)
{
	struct vfs *v = c->sim->vfs;
	struct inode_times *t;
	struct stat st;

	if (!run_has(c->sim->cfg, BEHAVIOUR_HOLES_AND_INODE_FLAGS) || view_fstat(fd, &st) < 0 || !S_ISREG(st.st_mode))
		return;
	t = inodes_times(&v->inodes, &st);
	compare(c->sim, t, fd, &st);
	t->stores.mapper = c->proc->pid;
	holes_untrack(&t->holes);
	if (!map_get(&v->mappers, (uint64_t)c->proc->pid))
		map_put(&v->mappers, (uint64_t)c->proc->pid, xnew(struct timespec));
}

void mapped_times_synced(struct sim *s, const char *path)
{
	struct stat st;
	struct inode_times *t = s->vfs->mappers.len && !view_lstat(path, &st) ? mapped_inode(s, &st) : NULL;

	if (t)
		t->stores.synced = vfs_now(s);
}

void mapped_times_proc_ended(struct sim *s, const struct proc *p)
{
	struct timespec *ended = map_get(&s->vfs->mappers, (uint64_t)p->pid);
	int64_t ns = s->kern.clock.now_ns + wall_offset(&s->kern, p->node);

	if (ended)
		*ended = (struct timespec){.tv_sec = ns / NS_PER_S, .tv_nsec = ns % NS_PER_S};
}

bool mapped_times_wanted(const struct sim *s, const struct stat *st)
{
	return mapped_inode(s, st) != NULL;
}

void mapped_times_update(struct sim *s, int fd, const struct stat *st)
{
	struct inode_times *t = mapped_inode(s, st);

	if (t)
		compare(s, t, fd, st);
}

/* It does so with and without the disk model, because guests must not notice whether a run has one. */
void mapped_times_will_remove(struct sim *s, int dir, const char *name, const struct stat *st)
{
	int fd;

	if (!mapped_inode(s, st) || !run_has(s->cfg, BEHAVIOUR_STORES_DATED_AT_REMOVAL))
		return;
	fd = view_openat(dir, name, O_PATH | O_NOFOLLOW | O_CLOEXEC, 0);
	if (fd >= 0)
		mapped_times_update(s, fd, st);
	close_keeping_errno(fd);
}
