#include "tracer/sandbox/plain/landlock.h"

#include "base/err.h"
#include "base/io.h"
#include "base/mem.h"

#include <linux/landlock.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Older headers lack these two. Before version 2, Landlock forbids every rename between directories. */
enum { ACCESS_REFER = 1 << 13, VERSION_WITH_REFER = 2, ACCESS_TRUNCATE = 1 << 14, VERSION_WITH_TRUNCATE = 3 };

#define CHANGES                                                                                                        \
	(LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_REMOVE_DIR | LANDLOCK_ACCESS_FS_REMOVE_FILE |              \
	 LANDLOCK_ACCESS_FS_MAKE_CHAR | LANDLOCK_ACCESS_FS_MAKE_DIR | LANDLOCK_ACCESS_FS_MAKE_REG |                    \
	 LANDLOCK_ACCESS_FS_MAKE_SOCK | LANDLOCK_ACCESS_FS_MAKE_FIFO | LANDLOCK_ACCESS_FS_MAKE_BLOCK |                 \
	 LANDLOCK_ACCESS_FS_MAKE_SYM | ACCESS_REFER)

static int allowed[3];
static size_t nallowed;

static long version(void)
{
	return syscall(SYS_landlock_create_ruleset, NULL, 0L, LANDLOCK_CREATE_RULESET_VERSION);
}

bool landlock_is_available(void)
{
	return version() >= VERSION_WITH_REFER;
}

void landlock_allow(int dir)
{
	ENSURE(nallowed < ARRAY_LEN(allowed));
	allowed[nallowed++] = dir;
}

int landlock_enter(void)
{
	const struct landlock_ruleset_attr handled = {
		.handled_access_fs = CHANGES | (version() >= VERSION_WITH_TRUNCATE ? ACCESS_TRUNCATE : 0)};
	int rules;
	bool ok;

	if (!landlock_is_available())
		return 0;
	rules = (int)syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0);
	ok = rules >= 0;
	for (size_t i = 0; ok && i < nallowed; i++) {
		const struct landlock_path_beneath_attr rule = {handled.handled_access_fs, allowed[i]};

		ok = !syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
	}
	ok = ok && !prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) && !syscall(SYS_landlock_restrict_self, rules, 0);
	close_keeping_errno(rules);
	return ok ? 0 : -1;
}
