/*
 * store BUG: commits 60 times to the file "data", and checks the file when it starts.
 *
 *     growth   commit 37 grows the file, and syncs its size only together with the header that needs it
 *     repair   recovery rewrites the header in place
 *     late     it does so after it has rewritten a page many times
 *     none     none of these
 */
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PAGE = 4096, COMMITS = 60, GROWING_COMMIT = 37, REDOS = 200 };

struct header {
	long commit, size;
};

static void check(bool holds, const char *complaint)
{
	if (holds)
		return;
	fprintf(stderr, "%s\n", complaint);
	abort();
}

static void put_header(int fd, const struct header *h)
{
	check(pwrite(fd, h, sizeof *h, 0) == sizeof *h && !fdatasync(fd), "cannot write the header");
}

int main(int argc, char **argv)
{
	static char page[PAGE];
	const int fd = open("data", O_RDWR | O_CLOEXEC);
	struct header h;

	check(argc == 2 && pread(fd, &h, sizeof h, 0) == sizeof h, "the header is gone");
	check(lseek(fd, 0, SEEK_END) >= h.size, "the file is shorter than its header says");
	if (h.commit % 2) {
		h.commit++;
		for (int i = 0; i < REDOS && !strcmp(argv[1], "late"); i++)
			check(pwrite(fd, page, sizeof page, PAGE) == sizeof page && !fdatasync(fd), "cannot redo");
		if (!strcmp(argv[1], "repair") || !strcmp(argv[1], "late"))
			check(!ftruncate(fd, h.size = 0), "cannot truncate");
		put_header(fd, &h);
	}
	while (h.commit++ < COMMITS) {
		if (h.commit == GROWING_COMMIT) {
			check(!ftruncate(fd, h.size = 32L * PAGE), "cannot grow");
			check(!strcmp(argv[1], "growth") || !fsync(fd), "cannot sync");
		}
		memset(page, (int)h.commit, sizeof page);
		check(pwrite(fd, page, sizeof page, PAGE) == sizeof page, "cannot write a page");
		put_header(fd, &h);
		usleep(20000);
	}
	pause();
}
