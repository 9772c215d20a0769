#include "tracer/limits/pagemap.h"

#include "arch/arch.h"
#include "base/err.h"
#include "base/mem.h"
#include "tracer/core/proc_file.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

/* proc_pid_pagemap(5) */
static const uint64_t present_or_swapped = UINT64_C(3) << 62, file_or_shared = UINT64_C(1) << 61;

bool pagemap_open(struct pagemap *p, int proc, pid_t pid)
{
	char path[32];

	snprintf(path, sizeof path, "%d/pagemap", pid);
	p->fd = proc_file_open(proc, path, O_RDONLY | O_CLOEXEC);
	p->first = p->end = p->known = 0;
	return p->fd >= 0;
}

static void read_window(struct pagemap *p, uint64_t page, uint64_t end_page)
{
	const size_t n = MIN(end_page - page, (uint64_t)PAGEMAP_WINDOW);
	const ssize_t got = pread(p->fd, p->entries, n * sizeof *p->entries, (off_t)(page * sizeof *p->entries));

	p->first = page;
	p->end = page + n;
	p->known = got < 0 ? 0 : (size_t)got / sizeof *p->entries;
}

enum page_state pagemap_state(struct pagemap *p, uint64_t address, uint64_t end)
{
	const uint64_t page = address / ARCH_PAGE;
	uint64_t entry;

	ENSURE(address < end);
	if (page < p->first || page >= p->end)
		read_window(p, page, (end - 1) / ARCH_PAGE + 1);
	if (page - p->first >= p->known)
		return PAGE_UNKNOWN;
	entry = p->entries[page - p->first];
	if (!(entry & present_or_swapped))
		return PAGE_ABSENT;
	return entry & file_or_shared ? PAGE_SHARED : PAGE_PRIVATE;
}

bool pagemap_add_anonymous(const struct pagemap *p, uint64_t lo, uint64_t hi, bool has_files, uint64_t *bytes)
{
	const uint64_t excluded = SCAN_ZERO_PAGE | (has_files ? SCAN_FILE : 0);
	struct scan_region found[256];
	struct scan_arg scan = {.size = sizeof scan,
				.start = lo,
				.end = hi,
				.vec = (uintptr_t)found,
				.vec_len = ARRAY_LEN(found),
				.category_inverted = excluded,
				.category_mask = excluded,
				.category_anyof_mask = SCAN_PRESENT | SCAN_SWAPPED,
				.return_mask = SCAN_SWAPPED};

	for (; scan.start < hi; scan.start = scan.walk_end) {
		const int n = ioctl(p->fd, IOCTL_SCAN, &scan);

		if (n < 0)
			return false;
		for (int i = 0; i < n; i++) {
			if (found[i].categories & SCAN_SWAPPED)
				return false;
			*bytes += found[i].end - found[i].start;
		}
		if (n < (int)ARRAY_LEN(found))
			break;
	}
	return true;
}

void pagemap_close(struct pagemap *p)
{
	if (p->fd >= 0)
		close(p->fd);
}
