#include "tracer/disk/wprotect.h"

#include "base/mem.h"
#include "tracer/core/host/fds.h"
#include "tracer/filter/outer_filter.h"
#include "tracer/core/proc_file.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/limits/pagemap.h"

#include <fcntl.h>
#include <linux/userfaultfd.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Of include/uapi/linux/userfaultfd.h, under names of our own: the headers here may be older than the kernel. */
enum { USER_MODE_ONLY = 1 }; /* which needs no privilege */
enum { FEATURE_WP_SHMEM = 1 << 12, FEATURE_WP_UNPOPULATED = 1 << 13, FEATURE_WP_ASYNC = 1 << 15 };

static bool make_async(int uffd)
{
	struct uffdio_api api = {.api = UFFD_API, .features = FEATURE_WP_SHMEM | FEATURE_WP_UNPOPULATED | FEATURE_WP_ASYNC};

	return !ioctl(uffd, UFFDIO_API, &api);
}

/* Tried here first: where a container's filter refuses the call, ours would never notify of a guest's (seccomp(2), precedence). */
bool wprotect_available(void)
{
	int fd = outer_filter_is_known() ? -1 : (int)syscall(SYS_userfaultfd, O_CLOEXEC | USER_MODE_ONLY);
	bool can = fd >= 0 && make_async(fd);

	if (fd >= 0)
		close(fd);
	return can;
}

static int guest_call(struct task *t, bool in_call, long nr, int arg)
{
	const uint64_t args[6] = {(uint64_t)arg};

	return (int)(in_call ? pt_call_first(t->sim, t, nr, args[0]) : pt_remote_notified(t->sim, t, nr, args));
}

/* A userfaultfd is about the memory of who made it, whoever uses it (new_userfaultfd() in fs/userfaultfd.c). */
static int fetch_uffd(struct task *t, bool in_call)
{
	int pidfd = (int)syscall(SYS_pidfd_open, t->tgid, 0), theirs, ours = -1;

	if (pidfd < 0)
		return -1;
	theirs = guest_call(t, in_call, SYS_userfaultfd, O_CLOEXEC | USER_MODE_ONLY);
	if (theirs >= 0) {
		ours = host_fds_note((int)syscall(SYS_pidfd_getfd, pidfd, theirs, 0));
		guest_call(t, in_call, SYS_close, theirs);
	}
	close(pidfd);
	return ours;
}

bool wprotect_open(struct wprotect *w, struct task *t, bool in_call)
{
	char path[32];

	snprintf(path, sizeof path, "%d/pagemap", t->tid);
	w->pagemap = proc_file_open(t->sim->host_proc, path, O_RDONLY | O_CLOEXEC);
	w->uffd = w->pagemap < 0 ? -1 : fetch_uffd(t, in_call);
	if (w->uffd >= 0 && make_async(w->uffd))
		return true;
	wprotect_close(w);
	return false;
}

void wprotect_close(struct wprotect *w)
{
	if (w->uffd >= 0)
		close(w->uffd);
	if (w->pagemap >= 0)
		close(w->pagemap);
	w->uffd = w->pagemap = -1;
}

bool wprotect_register(const struct wprotect *w, uint64_t lo, uint64_t hi)
{
	struct uffdio_register r = {.range = {lo, hi - lo}, .mode = UFFDIO_REGISTER_MODE_WP};

	return !ioctl(w->uffd, UFFDIO_REGISTER, &r);
}

void wprotect_unregister(const struct wprotect *w, uint64_t lo, uint64_t hi)
{
	struct uffdio_range r = {lo, hi - lo};

	ioctl(w->uffd, UFFDIO_UNREGISTER, &r);
}

bool wprotect_set(const struct wprotect *w, uint64_t lo, uint64_t hi)
{
	struct uffdio_writeprotect p = {.range = {lo, hi - lo}, .mode = UFFDIO_WRITEPROTECT_MODE_WP};

	return !ioctl(w->uffd, UFFDIO_WRITEPROTECT, &p);
}

/*
 * The question is for what is protected, not for what is written: a page that was stored to and then taken out of the page
 * table (munmap, MADV_DONTNEED, reclaim) need not count as written. One that was protected leaves a marker there, which counts
 * as swapped (pagemap_page_category() in fs/proc/task_mmu.c).
 */
void wprotect_each_lost(const struct wprotect *w, uint64_t lo, uint64_t hi, void (*tell)(void *ctx, uint64_t lo, uint64_t hi), void *ctx)
{
	struct scan_region kept[256];
	int n;

	do {
		struct scan_arg a = {.size = sizeof a, .start = lo, .end = hi, .vec = (uintptr_t)kept, .vec_len = ARRAY_LEN(kept),
				     .category_inverted = SCAN_WRITTEN, .category_mask = SCAN_WRITTEN | SCAN_WPALLOWED,
				     .category_anyof_mask = SCAN_PRESENT | SCAN_SWAPPED, .return_mask = SCAN_WPALLOWED};
		n = ioctl(w->pagemap, IOCTL_SCAN, &a);
		for (int i = 0; i < n; i++) {
			if (lo < kept[i].start)
				tell(ctx, lo, kept[i].start);
			lo = kept[i].end;
		}
	} while (n == (int)ARRAY_LEN(kept) && lo < hi);
	if (lo < hi)
		tell(ctx, lo, hi);
}
