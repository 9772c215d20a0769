/*
 * Meets a full disk without a write(2), and frees the space before it exits with 1.
 *
 *   fill store    stores to a mapped, sparse file, and handles SIGBUS
 *   fill read     reads into that mapping, which gives EFAULT
 *   fill beyond   stores beyond the file's end instead, which is the program's own bug
 */
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { SIZE = 16 << 20, STEP = 4096 };

static int file;

static void give_up(int sig)
{
	(void)sig;
	_exit(ftruncate(file, 0) ? 2 : 1);
}

int main(int argc, char **argv)
{
	const int zeros = open("/dev/zero", O_RDONLY);
	char *map;

	file = open("sparse", O_RDWR | O_CREAT, 0600);
	if (argc != 2 || ftruncate(file, strcmp(argv[1], "beyond") != 0 ? SIZE : STEP) < 0)
		return 2;
	map = mmap(NULL, SIZE, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
	signal(SIGBUS, give_up);
	for (size_t at = 0; at < SIZE; at += STEP)
		if (strcmp(argv[1], "read") != 0)
			map[at] = 1;
		else if (read(zeros, map + at, 1) != 1)
			give_up(0);
	return 0;
}
