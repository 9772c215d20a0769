/* mlock and its kin: what can be locked follows from the caller's own limit and mappings. */
#include "guest.h"

#include <sys/mman.h>
#include <sys/resource.h>

static void without_a_limit(void *arg)
{
	struct rlimit none = {0, 0};

	OK(setrlimit(RLIMIT_MEMLOCK, &none));
	if (setgid(65534) < 0 || setuid(65534) < 0)
		return; /* an ordinary user is one already */
	CHECK_ERR(mlock(arg, PAGE), EPERM);
	CHECK_ERR(mlockall(MCL_FUTURE), EPERM);
	CHECK(mmap(NULL, PAGE, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_LOCKED, -1, 0) == MAP_FAILED);
	CHECK_EQ(errno, EPERM);
}

int main(void)
{
	char *p = mmap(NULL, 4 * PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	CHECK(p != MAP_FAILED);
	OK(mlock(p + 1, PAGE)); /* whole pages */
	OK(munlock(p, 2 * PAGE));
	OK(mlock2(p, PAGE, MLOCK_ONFAULT));
	CHECK_ERR(mlock2(p, PAGE, 8), EINVAL);
	OK(mprotect(p + PAGE, PAGE, PROT_NONE));
	CHECK_ERR(mlock(p, 2 * PAGE), ENOMEM);
	OK(munmap(p + 2 * PAGE, PAGE));
	CHECK_ERR(mlock(p + 2 * PAGE, 2 * PAGE), ENOMEM);
	CHECK_ERR(munlock(p + 2 * PAGE, 2 * PAGE), ENOMEM);
	CHECK_ERR(mlockall(0), EINVAL);
	CHECK_ERR(mlockall(MCL_ONFAULT), EINVAL);
	OK(munlockall());
	char *locked = mmap(NULL, 2 * PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_LOCKED, -1, 0);
	CHECK(locked != MAP_FAILED);
	locked[PAGE] = 1;
	CHECK_EQ(wait_status(child(without_a_limit, p)), 0);
	return guest_ok();
}
