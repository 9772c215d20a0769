/* For guest programs that check what a capability allows, and what is refused without it. */
#ifndef TESTS_GUEST_PRIVILEGE_H
#define TESTS_GUEST_PRIVILEGE_H

#include "guest.h"

#include <linux/capability.h>
#include <sys/syscall.h>

enum { NOBODY = 65534 };

/* Root in a container may lack a capability. Under simrun, root must have every one that a test asks for. */
static inline bool has_cap(int cap)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct sets[2];
	bool has;

	OK(syscall(SYS_capget, &header, sets));
	has = sets[cap / 32].effective & (1U << (cap % 32));
	CHECK(native() || has == (geteuid() == 0));
	return has;
}

static inline void drop_root(void)
{
	if (geteuid() == 0)
		OK(setresuid(NOBODY, NOBODY, NOBODY));
}

#endif
