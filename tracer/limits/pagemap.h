/*
 * Which pages a process has, from /proc/PID/pagemap. Code that scans a guest's memory skips the others: reading them
 * would change the resident size, and runtimes reserve gigabytes. Answers are cached, so the process must not run while
 * its pagemap is open.
 */
#ifndef TRACER_LIMITS_PAGEMAP_H
#define TRACER_LIMITS_PAGEMAP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum page_state {
	PAGE_UNKNOWN, /* the pagemap cannot be read */
	PAGE_ABSENT,  /* neither in memory nor in swap */
	PAGE_SHARED,  /* of a file, or of shared anonymous memory */
	PAGE_PRIVATE,
};

enum { PAGEMAP_WINDOW = 1024 };

struct pagemap {
	int fd;
	uint64_t first, end; /* the numbers of the window's pages */
	size_t known;        /* of its entries */
	uint64_t entries[PAGEMAP_WINDOW];
};

/* `proc` is as for maps_open(). After a failure every page is unknown, and pagemap_close() does nothing. */
bool pagemap_open(struct pagemap *p, int proc, pid_t pid);
/* Ascending addresses take the fewest reads. It reads ahead up to `end`, because each present page costs time. */
enum page_state pagemap_state(struct pagemap *p, uint64_t address, uint64_t end);
void pagemap_close(struct pagemap *p);

static inline bool page_is_present(enum page_state state)
{
	return state == PAGE_SHARED || state == PAGE_PRIVATE;
}

#endif
