/* The access mode of a descriptor limits the protections of its mappings, for a file and for /dev/zero. */
#include "guest.h"

#include <sys/mman.h>

enum { RW = PROT_READ | PROT_WRITE };

static char *map(int fd, int prot, int flags)
{
	return mmap(NULL, PAGE, prot, flags, fd, 0);
}

static void check(const char *path)
{
	static char maps[1 << 16];
	int reader = OK(open(path, O_RDONLY)), writer = OK(open(path, O_WRONLY)), both = OK(open(path, O_RDWR));
	char *p;

	CHECK_ERR(map(reader, RW, MAP_SHARED), EACCES);
	CHECK_ERR(map(writer, PROT_READ, MAP_PRIVATE), EACCES);
	CHECK_ERR(map(writer, PROT_WRITE, MAP_SHARED), EACCES);
	OK(p = map(reader, PROT_READ, MAP_SHARED));
	CHECK_EQ(p[PAGE - 1], 0);
	CHECK_ERR(mprotect(p, PAGE, RW), EACCES);
	OK(mprotect(p, PAGE, PROT_NONE));
	slurp("/proc/self/maps", maps, sizeof maps);
	CHECK(strstr(maps, path));

	OK(p = map(reader, PROT_READ, MAP_PRIVATE));
	OK(mprotect(p, PAGE, RW));
	p[0] = 1;
	OK(p = map(both, PROT_READ, MAP_SHARED));
	OK(mprotect(p, PAGE, RW));
	p[0] = 1;
}

int main(void)
{
	workdir();
	OK(ftruncate(file_with("mapped-file", ""), PAGE));
	check("mapped-file");
	check("/dev/zero");
	return guest_ok();
}
