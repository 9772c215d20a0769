/* A syscall's buffer that spans two mappings needs the permission in both. */
#include "guest.h"

#include <sys/mman.h>

int main(void)
{
	char *low = mmap(NULL, 2 * PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), *high;
	struct stat *across;
	int fd;

	CHECK(low != MAP_FAILED);
	high = low + PAGE;
	across = (struct stat *)(high - 16);
	workdir();
	fd = file_with("name", "abc");
	CHECK(mmap(high, PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_FIXED, fd, 0) == high);
	OK(fstat(fd, across));
	CHECK_EQ(across->st_size, 3);

	memcpy(high - 2, "name", 5);
	OK(mprotect(high, PAGE, PROT_READ));
	OK(access(high - 2, F_OK));
	CHECK_ERR(fstat(fd, across), EFAULT);
	CHECK(!strcmp(high, "me"));

	OK(mprotect(high, PAGE, PROT_NONE));
	memset(high - 2, 'x', 2);
	CHECK_ERR(access(high - 2, F_OK), EFAULT);
	memcpy(high - 5, "name", 5);
	OK(access(high - 5, F_OK));

	/* Beyond the end of the file. */
	CHECK(mmap(high, PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_FIXED, fd, PAGE) == high);
	CHECK_ERR(fstat(fd, across), EFAULT);
	CHECK_ERR(access(high, F_OK), EFAULT);
	return guest_ok();
}
