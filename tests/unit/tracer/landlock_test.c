/* The plain sandbox's second guard. No guest can test it, because the first one never lets a change get this far. */
#include "tests/unit/kernel/kern_fixture.h"

#include "base/remove_tree.h"
#include "base/tmpdir.h"
#include "tracer/sandbox/plain/landlock.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum { CHANGES = 4, BROKEN = 100 };

/* Returns how many of the changes succeed. */
static int change(int dir)
{
	int done = openat(dir, "old", O_WRONLY) >= 0;

	done += !mkdirat(dir, "dir", 0700);
	done += !symlinkat("old", dir, "link");
	return done + !unlinkat(dir, "old", 0);
}

static int make_dir(int parent, const char *name)
{
	const int dir = mkdirat(parent, name, 0700) < 0 ? -1 : openat(parent, name, O_PATH);

	assert_int_equal(mknodat(dir, "old", S_IFREG | 0600, 0), 0);
	return dir;
}

static void only_the_allowed_directory_changes(void **state)
{
	char *path = tmpdir_create("simrun-landlock-");
	const int top = open(path, O_PATH), inside = make_dir(top, "inside"), outside = make_dir(top, "outside");
	const pid_t pid = fork();
	int status = -1;

	if (!pid) {
		landlock_allow(inside);
		_exit(landlock_enter() < 0 || change(inside) != CHANGES ? BROKEN : change(outside));
	}
	waitpid(pid, &status, 0);
	remove_tree_at(AT_FDCWD, path);
	free(path);
	assert_int_equal(status, W_EXITCODE(landlock_is_available() ? 0 : CHANGES, 0));
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(only_the_allowed_directory_changes)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
