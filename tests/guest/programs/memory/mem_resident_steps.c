/*
 * The resident size grows with written pages, but not with pages that are only read. The program asks after each page,
 * so its hash under simrun shows whether two ways of measuring differ by even one page.
 */
#include "guest.h"

#include <sys/mman.h>

#define MIB ((long)1 << 20)

enum { GUARD_INSTALL = 102 }; /* MADV_GUARD_INSTALL of Linux 6.13 */

static volatile char *map(long size, int flags, int fd)
{
	char *memory = mmap(NULL, (size_t)size, PROT_READ | PROT_WRITE, flags, fd, 0);

	CHECK(memory != MAP_FAILED);
	return memory;
}

/* A new mapping keeps simrun from reusing its last measurement. */
static long resident(void)
{
	char text[200];

	map(MIB, MAP_PRIVATE | MAP_ANONYMOUS, -1);
	slurp("/proc/self/statm", text, sizeof text);
	return strtol(strchr(text, ' '), NULL, 10) * PAGE;
}

static void grow_by_pages(void *unused)
{
	volatile char *memory = map(70 * PAGE, MAP_PRIVATE | MAP_ANONYMOUS, -1);

	(void)unused;
	for (long at = 0; at < 70 * PAGE; at += PAGE) {
		memory[at] = 1;
		CHECK(resident() > 0);
	}
}

/* Writes every other page, and reads the rest. */
static void touch(volatile char *memory, long size)
{
	madvise((void *)memory, (size_t)size, MADV_NOHUGEPAGE);
	for (long at = 0; at < size; at += 2 * PAGE)
		memory[at] = (char)(memory[at + PAGE] + 1);
}

int main(void)
{
	long before;
	int file;

	workdir();
	before = resident();
	madvise((void *)map(32 * MIB, MAP_PRIVATE | MAP_ANONYMOUS, -1), 32 * MIB, GUARD_INSTALL);
	CHECK(resident() - before < 6 * MIB); /* guard pages take no memory */

	file = file_with("data", "");
	OK(ftruncate(file, 4 * MIB));
	touch(map(4 * MIB, MAP_PRIVATE | MAP_ANONYMOUS, -1), 4 * MIB);
	touch(map(4 * MIB, MAP_PRIVATE, file), 4 * MIB);
	touch(map(4 * MIB, MAP_SHARED, file), 4 * MIB);
	touch(map(4 * MIB, MAP_SHARED | MAP_ANONYMOUS, -1), 4 * MIB);
	grow_by_pages(NULL); /* with fewer anonymous pages than pages of files */

	before = resident();
	touch(map(48 * MIB, MAP_PRIVATE | MAP_ANONYMOUS, -1), 48 * MIB);
	CHECK(labs(resident() - before - 24 * MIB) < 6 * MIB);
	grow_by_pages(NULL); /* with more */
	CHECK_EQ(wait_status(child(grow_by_pages, NULL)), 0);
	return guest_ok();
}
