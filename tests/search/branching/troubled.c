/*
 * Loads for a while, and then makes snapshots difficult in the way that its argument says.
 *   busy   in a quarter of the runs, a syscall fails with ETXTBSY, which ends a branch
 *   seal   in a quarter of the runs, it seals a memfd, which the next branch cannot undo
 *   large  rewrites 8 MiB ten times in a second, so that snapshots do not share them; an early choice fails one run in
 * 8
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <unistd.h>

enum { LOADS = 6000, UPDATES = 10 };

char memory[8 << 20];

static int rewrite(void)
{
	unsigned char choice = 0;

	for (int i = 1; i <= UPDATES; i++) {
		memset(memory, i, sizeof memory);
		for (int k = 0; k < 4; k++)
			usleep(25000);
		if (i == 1 && getrandom(&choice, 1, 0) != 1)
			return 2;
	}
	return choice % 8 == 0;
}

int main(int argc, char **argv)
{
	const int memfd = memfd_create("sealable", MFD_ALLOW_SEALING);
	unsigned char choice;

	if (argc != 2)
		return 2;
	for (int i = 0; i < LOADS; i++) {
		char path[32];

		snprintf(path, sizeof path, "module-%d", i);
		open(path, O_RDONLY);
	}
	if (!strcmp(argv[1], "large"))
		return rewrite();
	usleep(1000);
	if (getrandom(&choice, 1, 0) != 1 || choice % 4)
		return 0;
	if (!strcmp(argv[1], "seal"))
		return fcntl(memfd, F_ADD_SEALS, F_SEAL_GROW) < 0;
	return open(argv[0], O_WRONLY) >= 0 || errno != ETXTBSY;
}
