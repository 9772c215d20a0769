#include "tracer/core/maps_index.h"

#include "arch/arch.h"
#include "base/array.h"
#include "base/mem.h"
#include "tracer/filter/outer_filter.h"
#include "tracer/core/proc_file.h"
#include "tracer/core/sim.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/uio.h>
#include <unistd.h>

enum { PAGE = ARCH_PAGE_MIN, PROBED_PAGES = 256 };

/* The ABI of PROCMAP_QUERY, which the build's headers may lack: include/uapi/linux/fs.h. */
struct query {
	uint64_t size, flags, addr;
	uint64_t lo, hi, perm, page_size, off, ino;
	uint32_t major, minor, name_size, build_id_size;
	uint64_t name, build_id;
};
#define IOCTL_QUERY _IOWR('f', 17, struct query)
enum { QUERY_READ = 1, QUERY_WRITE = 2, QUERY_EXEC = 4, QUERY_SHARED = 8, QUERY_OR_NEXT = 0x10 };

static struct maps_index *index_of(const struct task *t)
{
	if (!t->sim->maps_index)
		t->sim->maps_index = xnew(struct maps_index);
	return t->sim->maps_index;
}

/* The first mapping that ends after `addr`. 0, -ENOENT if there is none, or another -errno. */
static int ask_kernel(struct maps_index *x, const struct task *t, uint64_t addr, struct mapping *m)
{
	struct query q = {.size = sizeof q, .flags = QUERY_OR_NEXT, .addr = addr};
	char path[32];
	int fd, rc;

	snprintf(path, sizeof path, "%d/maps", t->tid);
	fd = proc_file_open(t->sim->host_proc, path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return -ESRCH;
	q.name = (uintptr_t)x->path;
	q.name_size = sizeof x->path;
	x->path[0] = 0;
	rc = ioctl(fd, IOCTL_QUERY, &q) < 0 ? -errno : 0;
	close(fd);
	*m = (struct mapping){.lo = q.lo, .hi = q.hi, .off = q.off, .ino = q.ino, .major = q.major, .minor = q.minor};
	m->perm[0] = q.perm & QUERY_READ ? 'r' : '-';
	m->perm[1] = q.perm & QUERY_WRITE ? 'w' : '-';
	m->perm[2] = q.perm & QUERY_EXEC ? 'x' : '-';
	m->perm[3] = q.perm & QUERY_SHARED ? 's' : 'p';
	m->path = x->path;
	return rc || maps_present(m, t->tid) ? rc : ask_kernel(x, t, q.hi, m);
}

static void read_all(struct maps_index *x, const struct task *t)
{
	struct maps it;
	size_t at = 0;

	x->tgid = t->tgid;
	x->n = 0;
	buf_reset(&x->paths);
	maps_open(&it, t->sim->host_proc, t->tid);
	/* [vsyscall] is in the kernel's half, and is not a mapping for any syscall. */
	while (maps_next(&it) && it.m.lo <= INT64_MAX) {
		ARRAY_RESERVE(x->v, x->cap, x->n + 1);
		x->v[x->n++] = it.m;
		buf_add(&x->paths, it.m.path, (size_t)it.m.path_len + 1);
	}
	maps_close(&it);
	for (size_t i = 0; i < x->n; at += (size_t)x->v[i++].path_len + 1)
		x->v[i].path = x->paths.data + at;
}

/* The first entry that ends after `addr`, or NULL. */
static const struct mapping *search(const struct maps_index *x, uint64_t addr)
{
	size_t lo = 0, hi = x->n;

	while (lo < hi) {
		size_t mid = lo + (hi - lo) / 2;
		if (x->v[mid].hi > addr)
			hi = mid;
		else
			lo = mid + 1;
	}
	return lo < x->n ? &x->v[lo] : NULL;
}

/* map_files has a link for each mapping of a file, named by its exact range: proc_pid_map_files(5). */
static bool file_is_mapped(struct maps_index *x, const struct task *t, const struct mapping *m)
{
	char link[80];
	ssize_t n;

	snprintf(link, sizeof link, "%d/map_files/%" PRIx64 "-%" PRIx64, t->tid, m->lo, m->hi);
	n = proc_file_readlink(t->sim->host_proc, link, x->path, sizeof x->path);
	return n == m->path_len && !memcmp(x->path, m->path, (size_t)n);
}

/* Reads a byte of each page. In private anonymous memory that has no effect that a guest could see. */
static bool pages_are_readable(const struct task *t, uint64_t lo, uint64_t hi)
{
	struct iovec pages[PROBED_PAGES];
	char bytes[PROBED_PAGES];
	struct iovec to = {bytes, 0};

	if (outer_filter_refuses(SYS_process_vm_readv)) /* gm_read() would read the mappings too */
		return false;
	for (lo -= lo % PAGE; lo < hi && to.iov_len < PROBED_PAGES; lo += PAGE)
		pages[to.iov_len++] = (struct iovec){(void *)(uintptr_t)lo, 1};
	return lo >= hi && process_vm_readv(t->tid, &to, 1, pages, to.iov_len, 0) == (ssize_t)to.iov_len;
}

static const struct mapping *ask_copy(struct maps_index *x, const struct task *t, uint64_t lo, uint64_t hi)
{
	const struct mapping *m = x->tgid == t->tgid ? search(x, lo) : NULL;

	if (m && m->lo <= lo && (m->ino ? file_is_mapped(x, t, m) : pages_are_readable(t, lo, MIN(hi, m->hi))))
		return m;
	read_all(x, t);
	return search(x, lo);
}

bool maps_find(const struct task *t, uint64_t lo, uint64_t hi, struct mapping *m)
{
	struct maps_index *x = index_of(t);
	const struct mapping *known;
	int rc;

	if (lo >= hi)
		return false;
	rc = x->no_query ? -ENOTTY : ask_kernel(x, t, lo, m);
	if (!rc || rc == -ENOENT)
		return !rc && m->lo < hi;
	x->no_query = rc == -ENOTTY;
	known = ask_copy(x, t, lo, hi);
	if (known)
		*m = *known;
	return known && known->lo < hi;
}

bool maps_cover(const struct task *t, uint64_t lo, uint64_t hi)
{
	struct mapping m;

	while (maps_find(t, lo, hi, &m) && m.lo <= lo)
		lo = m.hi;
	return lo >= hi;
}

void maps_changed(const struct task *t)
{
	if (t->sim->maps_index)
		t->sim->maps_index->tgid = 0;
}
