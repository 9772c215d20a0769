/* msync and mincore among many mappings follow every munmap and mremap. */
#include "guest.h"

#include <sys/mman.h>

static void check(char *p, size_t pages, bool mapped)
{
	unsigned char resident[3];

	if (mapped) {
		OK(msync(p, pages * PAGE, MS_ASYNC));
		OK(mincore(p, pages * PAGE, resident));
	} else {
		CHECK_ERR(msync(p, pages * PAGE, MS_ASYNC), ENOMEM);
		CHECK_ERR(mincore(p, pages * PAGE, resident), ENOMEM);
	}
}

int main(void)
{
	enum { COUNT = 200 };
	char *area = mmap(NULL, COUNT * PAGE, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	workdir();
	int fd = file_with("f", "x");
	for (size_t i = 0; i < COUNT; i += 4)
		OK(mmap(area + i * PAGE, PAGE, PROT_READ, MAP_SHARED | MAP_FIXED, fd, 0));
	for (char *file = area; file < area + COUNT * PAGE; file += 40 * PAGE) {
		check(file, 3, true);
		OK(mprotect(file + PAGE, PAGE, PROT_NONE));
		check(file + PAGE, 1, true);
		OK(munmap(file + 2 * PAGE, PAGE));
		check(file, 3, false);
		check(file + 3 * PAGE, 2, true);
		OK(mremap(file, PAGE, PAGE, MREMAP_MAYMOVE | MREMAP_FIXED, file + 2 * PAGE));
		check(file, 1, false);
		check(file + PAGE, 3, true);
	}
	return guest_ok();
}
