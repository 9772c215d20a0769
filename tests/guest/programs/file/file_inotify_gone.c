/* inotify about names that are gone: a file closed after it was removed, a directory that moves; and /proc/self/cwd. */
#include "guest.h"

#include <sys/inotify.h>

static char buf[4096];

static const struct inotify_event *next(int in)
{
	CHECK(read(in, buf, sizeof buf) >= (ssize_t)sizeof(struct inotify_event));
	return (void *)buf;
}

int main(void)
{
	char cwd[PATH_MAX] = "", *name;

	workdir();
	int in = OK(inotify_init());
	OK(mkdir("d", 0700));
	int fd = OK(open("d/file", O_CREAT | O_WRONLY, 0600));
	OK(inotify_add_watch(in, "d", IN_CLOSE_WRITE | IN_MOVE_SELF));
	OK(unlink("d/file"));
	OK(close(fd));
	const struct inotify_event *e = next(in);
	CHECK_EQ(e->mask, IN_CLOSE_WRITE);
	CHECK_EQ(strcmp(e->name, "file"), 0);
	OK(rename("d", "e"));
	CHECK_EQ(next(in)->mask, IN_MOVE_SELF); /* without IN_ISDIR */

	OK(chdir("e"));
	OK(rmdir("../e"));
	CHECK(!getcwd(cwd, sizeof cwd) && errno == ENOENT);
	OK(readlink("/proc/self/cwd", cwd, sizeof cwd - 1));
	name = strrchr(cwd, '/');
	CHECK(name && !strcmp(name, "/e (deleted)"));
	OK(chdir(".."));
	return guest_ok();
}
