/* /proc/locks, and what /proc/PID/fdinfo tells of an open file: proc(5), fs/locks.c and fs/eventpoll.c for the formats. */
#include "tracer/procfs/procfs_rows.h"

#include "kernel/epoll.h"
#include "tracer/core/sim.h"
#include "tracer/procfs/stat_file.h"
#include "tracer/vfs/vfs.h"

#include <inttypes.h>
#include <sys/sysmacros.h>

/* lock_get_status() */
static void show_lock(struct sim *s, const uint64_t key[2], const struct lock *h, struct buf *out)
{
	static const char *const kinds[] = {[LOCK_KIND_FLOCK] = "FLOCK ", [LOCK_KIND_POSIX] = "POSIX ", [LOCK_KIND_OFD] = "OFDLCK"};
	struct inodes *in = &s->vfs->inodes;
	const bool real = key[0] != UINT64_MAX; /* see lock_key() */
	dev_t dev = real ? inodes_dev(in, key[0]) : 0;

	buf_addf(out, "%s ADVISORY  %s %d %02x:%02x:%" PRIu64 " %" PRId64 " ", kinds[h->kind], h->write ? "WRITE" : "READ", h->pid,
	         major(dev), minor(dev), real ? inodes_number(in, key[0], key[1]) : key[1], h->start);
	if (h->end == INT64_MAX)
		buf_adds(out, "EOF\n");
	else
		buf_addf(out, "%" PRId64 "\n", h->end);
}

/* Those who wait for a lock stand below the first one that is in their way. */
static void show_waiters(struct sim *s, const struct lock_inode *li, const struct lock *h, unsigned n, struct buf *out)
{
	struct locks *l = &s->vfs->locks;

	list_each(w, &l->waits, struct lock_wait, link) {
		if (w->key[0] != li->key[0] || w->key[1] != li->key[1] || !l->still_waits(l->ctx, w->tid) ||
		    locks_conflict(l, w->key, &w->want) != h)
			continue;
		buf_addf(out, "%u: -> ", n);
		show_lock(s, li->key, &w->want, out);
	}
}

void procfs_show_locks(struct procctx *x, struct buf *out)
{
	unsigned n = 0;

	list_each(li, &x->sim->vfs->locks.inodes, struct lock_inode, link)
		list_each(h, &li->held, struct lock, link) {
			buf_addf(out, "%u: ", ++n);
			show_lock(x->sim, li->key, h, out);
			show_waiters(x->sim, li, h, n, out);
		}
}

/* Those that were set through this file: show_fd_locks(). */
static void own_locks(struct procctx *x, const struct file *f, struct buf *out)
{
	struct lock_inode *li;
	uint64_t key[2];
	unsigned n = 0;

	lock_key(f, key);
	li = locks_find(&x->sim->vfs->locks, key);
	if (!li)
		return;
	list_each(h, &li->held, struct lock, link)
		if (h->file == f && (h->kind != LOCK_KIND_POSIX || h->owner == x->proc)) {
			buf_addf(out, "lock:\t%u: ", ++n);
			show_lock(x->sim, key, h, out);
		}
}

struct epoll_lines {
	struct procctx *x;
	struct buf *out;
};

static void identity(struct procctx *x, struct file *f, struct stat *st)
{
	struct timespec btime;

	*st = (struct stat){.st_ino = f->ino};
	if (x->sim->current)
		vfs_stat_file(&x->sim->current->call, f, st, &btime);
}

static void show_watched(void *ctx, const struct epoll_watched *w)
{
	struct epoll_lines *l = ctx;
	struct stat st;

	identity(l->x, w->file, &st);
	buf_addf(l->out, "tfd: %8d events: %8x data: %16" PRIx64 "  pos:%" PRId64 " ino:%" PRIx64 " sdev:%x\n", w->fd, w->events, w->data,
	         w->file->pos, (uint64_t)st.st_ino, major(st.st_dev) << 20 | minor(st.st_dev));
}

void procfs_show_fdinfo(struct procctx *x, struct buf *out)
{
	struct file *f = x->node->file;
	bool cloexec = x->proc->fds->ent[x->node->num[1]].cloexec;
	struct stat st;

	identity(x, f, &st);
	buf_addf(out, "pos:\t%" PRId64 "\nflags:\t0%o\nmnt_id:\t21\nino:\t%" PRIu64 "\n", f->pos,
	         f->flags | (cloexec ? (unsigned)O_CLOEXEC : 0), (uint64_t)st.st_ino);
	own_locks(x, f, out);
	if (file_is_epoll(f))
		epoll_each(f, show_watched, &(struct epoll_lines){x, out});
	else if (f->ops->fdinfo)
		f->ops->fdinfo(&x->sim->kern, f, out);
}
