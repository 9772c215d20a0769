/* What disks do to data without telling: blocks that go bad, writes that are lost or go astray, a disk that is replaced. */
#include "tracer/disk/disk_int.h"

#include "kernel/abi/node_roots.h"
#include "base/array.h"
#include "base/mem.h"
#include "kernel/node.h"
#include "run/result/trace/events.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/trace.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/bigfile.h"
#include "run/config/fault_match.h"
#include "tracer/vfs/realfile.h"
#include "tracer/core/sim.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- files of a node ---- */

void disk_note_maker(struct disks *d, struct dnode *n)
{
	unsigned owner = disks_who(d->s).owner;

	if (owner && !n->maker) {
		dnode_keep(n);
		n->maker = owner;
	}
	n->shared |= owner && n->maker != owner;
}

bool disk_is_file_of(struct disks *d, struct dnode *n, const struct node *of)
{
	return n->maker == of->index && S_ISREG(n->mode) && dnode_has_name(d, n);
}

/* ---- data at rest ---- */

void disk_remember(struct disks *d, const struct edit *e)
{
	struct past *p;

	if (!d->past)
		d->past = xnewn(struct past, PASTS);
	p = &d->past[d->npast++ % PASTS];
	p->node = e->node->id;
	p->off = e->off;
	p->len = MIN(e->old_len, sizeof p->bytes);
	memcpy(p->bytes, e->old, p->len);
}

/* A drawn one of the file's blocks that were written over; NULL: none was, lately. */
static const struct past *choose_past(const struct disks *d, const struct dnode *n, const struct disk_rot *r)
{
	const struct past *found = NULL;
	uint64_t fit = 0;

	for (uint64_t i = 0; i < MIN(d->npast, (uint64_t)PASTS); i++) {
		const struct past *p = &d->past[i];
		if (p->node == n->id && (r->offset < 0 || p->off == (uint64_t)r->offset) && !rng_below(r->rng, ++fit))
			found = p;
	}
	return found;
}

static struct dnode *choose_file(struct disks *d, const struct disk_rot *r)
{
	struct dnode **fit = NULL, *chosen;
	size_t n = 0;

	list_each(f, &d->nodes, struct dnode, link) {
		char path[4096];
		struct stat st;
		if (!disk_is_file_of(d, f, r->node) || !dnode_stat(d, f, &st) || !st.st_size)
			continue;
		dnode_path(d, f, path);
		if (r->files && !fault_path_fits(r->files, path))
			continue;
		if (r->how == ROT_STALE && !choose_past(d, f, r))
			continue;
		ARRAY_APPEND(fit, n, f);
	}
	chosen = n ? fit[rng_below(r->rng, n)] : NULL;
	free(fit);
	return chosen;
}

static void spoil(int fd, struct disk_rot *r, const struct past *past, uint64_t off, uint64_t len)
{
	unsigned char *b = xmalloc(len), *was = xmalloc(len);
	ssize_t n = pread(fd, b, len, (off_t)off);

	if (n > 0) {
		memcpy(was, b, (size_t)n);
		if (r->how == ROT_FLIP)
			b[0] ^= (unsigned char)(1 << rng_below(r->rng, 8));
		else if (r->how == ROT_ZERO)
			memset(b, 0, (size_t)n);
		else if (past)
			memcpy(b, past->bytes, (size_t)n);
		else
			rng_bytes(r->rng, b, (size_t)n);
		for (ssize_t i = 0; i < n; i++)
			r->spoiled += b[i] != was[i];
		if (pwrite(fd, b, (size_t)n, (off_t)off) != n)
			BUG("cannot spoil a file: %s", strerror(errno));
	}
	free(b);
	free(was);
}

bool disks_rot(struct sim *s, struct disk_rot *r)
{
	struct disks *d = s->disks;
	struct dnode *n = choose_file(d, r);
	char path[4096];
	struct stat st;
	uint64_t off, len = r->how == ROT_FLIP ? 1 : r->bytes;
	const struct past *past = n && r->how == ROT_STALE ? choose_past(d, n, r) : NULL;
	int fd = n ? dnode_rw(d, n) : -1;

	if (fd < 0 || view_fstat(fd, &st) < 0)
		return false;
	disk_map_look(d, n); /* what was stored does not become durable by this */
	dnode_path(d, n, path);
	off = past ? past->off : r->offset >= 0 ? (uint64_t)r->offset : rng_below(r->rng, (uint64_t)st.st_size);
	len = past ? MIN(len, past->len) : len;
	if (r->how == ROT_TRUNCATE) {
		r->spoiled = MIN(len, (uint64_t)st.st_size);
		off = (uint64_t)st.st_size - r->spoiled;
		if (bigfile_replace_fd(s, fd, off, UINT64_MAX) || ftruncate(fd, (off_t)off) < 0)
			BUG("cannot spoil a file: %s", strerror(errno));
	} else if (bigfile_fill_fd(s, fd, off, len)) {
		return false;
	} else {
		spoil(fd, r, past, off, MIN(len, (uint64_t)st.st_size - MIN(off, (uint64_t)st.st_size)));
	}
	disk_map_settle(d, n, 0, UINT64_MAX);
	sim_event(s, NULL, TRACED_FAULT_HITS "%s of %s at %llu, %llu bytes differ", r->fault,
		  r->how == ROT_FLIP ? "a bit" : r->how == ROT_TRUNCATE ? "the end" : "a block", path, (unsigned long long)off,
		  (unsigned long long)r->spoiled);
	return true;
}

/* ---- writes ---- */

/* Before it, or behind it at the file's beginning. */
static int64_t astray(const struct call *c, int64_t pos)
{
	return pos >= c->fault.distance ? pos - c->fault.distance : pos + c->fault.distance;
}

/* The size is not the data's affair. */
static int grow_to(struct sim *s, int fd, int64_t size)
{
	if (s->disks)
		disks_will_resize(s, fd, (uint64_t)size);
	if (ftruncate(fd, size) < 0)
		return -errno;
	if (s->disks)
		disks_resized(s, (uint64_t)size);
	return 0;
}

int64_t disks_bad_pwrite(struct call *c, struct rng *r, struct realfile *rf, const void *buf, size_t len, int64_t pos)
{
	struct sim *s = c->sim;
	int fd = rf->fd, rc;
	struct stat st;
	int64_t at = pos;
	unsigned char *b;
	ssize_t n = 0;

	if (view_fstat(fd, &st) < 0)
		return -errno;
	rc = pos + (int64_t)len > st.st_size ? grow_to(s, fd, pos + (int64_t)len) : 0;
	if (rc)
		return rc;
	if (c->fault.bad_write == BAD_WRITE_LOST)
		return (int64_t)len;
	if (c->fault.bad_write == BAD_WRITE_MISDIRECTED)
		at = astray(c, pos);
	b = xmalloc(len);
	memcpy(b, buf, len);
	if (c->fault.bad_write == BAD_WRITE_FLIPPED && len) {
		uint64_t bit = rng_below(r, 8 * (uint64_t)len);
		b[bit / 8] ^= (unsigned char)(1 << bit % 8);
	}
	if (s->disks)
		disks_will_write(s, rf, (uint64_t)at, len);
	n = bigfile_fill_fd(s, fd, (uint64_t)at, len) ? -1 : pwrite(fd, b, len, at);
	if (s->disks && n > 0)
		disks_wrote(s, rf, (uint64_t)at, (uint64_t)n);
	free(b);
	return n < 0 ? -errno : n;
}

/* ---- reads ---- */

bool disks_spoil_read(struct call *c, struct rng *r, struct realfile *rf, void *buf, size_t len, int64_t pos)
{
	unsigned char *was = xmemdup(buf, len);
	int64_t at = astray(c, pos);
	bool changed;

	if (c->fault.bad_read == BAD_READ_FLIPPED) {
		const unsigned char bit = (unsigned char)(1 << rng_below(r, 8));

		((unsigned char *)buf)[rng_below(r, len)] ^= bit;
	} else if (c->fault.bad_read == BAD_READ_GARBAGE) {
		rng_bytes(r, buf, len);
	} else {
		memset(buf, 0, len); /* behind the file's end, too */
		if (c->fault.bad_read == BAD_READ_MISDIRECTED &&
		    (bigfile_fill_fd(c->sim, rf->fd, (uint64_t)at, len) || pread(rf->fd, buf, len, at) < 0))
			BUG("cannot read another block: %s", strerror(errno));
	}
	changed = memcmp(buf, was, len) != 0;
	free(was);
	return changed;
}

/* ---- the whole disk ---- */

static int by_path_backwards(const void *a, const void *b)
{
	return strcmp(*(char *const *)b, *(char *const *)a);
}

/* What lies in a directory goes before it. One in which others have something stays, and the one that the node begins in. */
static unsigned remove_directories(struct disks *d, char **dir, size_t n, const struct launch *launch)
{
	unsigned removed = 0;

	qsort(dir, n, sizeof *dir, by_path_backwards);
	for (size_t i = 0; i < n; i++) {
		const char *path = dir[i] + node_root_length(dir[i]);
		size_t len = strlen(path);
		bool begins = launch && !strncmp(launch->cwd, path, len) && (!launch->cwd[len] || launch->cwd[len] == '/');
		struct dnode *held = disks_hold(d->s, AT_FDCWD, dir[i]);
		removed += !begins && !view_unlinkat(AT_FDCWD, dir[i], AT_REMOVEDIR);
		if (held)
			dnode_check_later(d, held);
		dnode_drop(d, held);
		free(dir[i]);
	}
	free(dir);
	return removed;
}

void disk_wipe(struct disks *d, const struct node *of)
{
	char **dir = NULL;
	size_t ndirs = 0;
	unsigned n = 0;
	struct elevation el;

	disk_elevate(&el);
	list_each(f, &d->nodes, struct dnode, link) {
		char path[4096];
		if (f->maker != of->index || !dnode_has_name(d, f))
			continue;
		dnode_path(d, f, path);
		if (S_ISDIR(f->mode)) {
			ARRAY_APPEND(dir, ndirs, xstrdup(path));
			continue;
		}
		n += !view_unlinkat(AT_FDCWD, path, 0);
		dnode_check_later(d, f);
		if (f->shared)
			sim_warn(d->s, "replacing the disk of %s removed %s, which other nodes also wrote to", of->name, path);
	}
	n += remove_directories(d, dir, ndirs, node_host(of)->launch);
	elevation_end(&el);
	sim_event(d->s, NULL, "the disk of %s is replaced by an empty one: %u files and directories are gone", of->name, n);
}
