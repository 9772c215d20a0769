/* Changes its mappings in the ways that the kernel joins differently after a fork, and prints what /proc shows. */
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

static const long page = 4096;

static void show(const char *path)
{
	FILE *f = fopen(path, "r");

	if (!f)
		abort();
	for (int c; (c = getc(f)) != EOF;)
		putchar(c);
	fclose(f);
}

/* Each page is written, because only then does a fork matter. */
static char *map(char *at, long pages, int fd, long first)
{
	const int flags = MAP_PRIVATE | (at ? MAP_FIXED : 0) | (fd < 0 ? MAP_ANONYMOUS : 0);
	char *p = mmap(at, pages * page, PROT_READ | PROT_WRITE, flags, fd, first * page);

	if (p == MAP_FAILED)
		abort();
	for (long i = 0; i < pages; i++)
		p[i * page] = 1;
	return p;
}

static void protect(char *const parts[3], int prot)
{
	for (int i = 0; i < 3; i++)
		if (mprotect(parts[i], page, prot) < 0)
			abort();
}

/* A branch has to map the file that is created again for it. */
static void change_and_remove(const char *name, const char *mapped)
{
	const int fd = open(name, O_WRONLY);

	printf("%s, ", mapped);
	if (pwrite(fd, "new", 3, 0) != 3)
		abort();
	printf("%s\n", mapped);
	if (pwrite(fd, "old", 3, 0) != 3 || unlink(name) < 0)
		abort();
}

static const char *create_and_map(const char *name)
{
	const int fd = open(name, O_RDWR | O_CREAT, 0666);

	if (write(fd, "old", 3) != 3)
		abort();
	return mmap(NULL, page, PROT_READ, MAP_PRIVATE, fd, 0);
}

int main(void)
{
	const char *data = create_and_map("data");
	const int fd = open("/proc/self/exe", O_RDONLY);
	char frame[4 * 4096] = {1}, *heap = sbrk(page), *anonymous = map(NULL, 4, -1, 0), *file = map(NULL, 3, fd, 0);
	char *const parts[] = {frame + 2 * page - (uintptr_t)frame % page, anonymous + page, file + page};

	*heap = 1;
	protect(parts, PROT_READ);
	for (int i = 0; i < 1000; i++)
		usleep(10);
	protect(parts, PROT_READ | PROT_WRITE);
	map(anonymous + 3 * page, 1, -1, 0);
	map(file + 2 * page, 1, fd, 2);
	*(char *)sbrk(2 * page) = 1;
	show("/proc/self/maps");
	show("/proc/self/smaps");
	show("/proc/self/status");
	change_and_remove("data", data);
	return 0;
}
