/* A write or a truncation without CAP_FSETID clears the set-user-ID bit, and the set-group-ID bit of a program. */
#include "guest.h"

#include <grp.h>

static mode_t mode_of(int fd)
{
	struct stat st;

	OK(fstat(fd, &st));
	return st.st_mode & ALLPERMS;
}

static void change_as_owner(void *unused)
{
	if (!geteuid()) {
		OK(setgroups(0, NULL));
		OK(setgid(65534));
		OK(setuid(65534));
	}
	const int fd = file_with("own", "text");

	OK(fchmod(fd, 06755));
	CHECK_EQ(write(fd, "", 0), 0);
	CHECK_EQ(mode_of(fd), 06755);
	tell(fd);
	CHECK_EQ(mode_of(fd), 0755);
	OK(fchmod(fd, 06644)); /* the group may not execute it */
	OK(ftruncate(fd, 1));
	CHECK_EQ(mode_of(fd), 02644);
	OK(fchmod(fd, 04755));
	OK(truncate("own", 2));
	CHECK_EQ(mode_of(fd), 0755);
	OK(fchmod(fd, 02755));
	OK(close(OK(open("own", O_WRONLY))));
	CHECK_EQ(mode_of(fd), 02755);
	OK(close(OK(open("own", O_WRONLY | O_TRUNC))));
	CHECK_EQ(mode_of(fd), 0755);
}

static void write_as_other_user(void *fd)
{
	OK(setgroups(0, NULL));
	OK(setgid(65534));
	OK(setuid(65534));
	tell(*(int *)fd);
}

int main(void)
{
	workdir();
	OK(chmod(".", 0777));
	CHECK_EXIT(child(change_as_owner, NULL), 0);
	if (!geteuid()) {
		int fd = file_with("of-root", "text");

		OK(fchmod(fd, 06666));
		tell(fd);
		CHECK_EQ(mode_of(fd), 06666);
		CHECK_EXIT(child(write_as_other_user, &fd), 0);
		CHECK_EQ(mode_of(fd), 0666);
	}
	return guest_ok();
}
