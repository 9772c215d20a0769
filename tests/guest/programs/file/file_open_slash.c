/* Names that end like a directory's, also where a link leads to one: with O_CREAT nothing is made and no file opened. */
#include "guest.h"

#define CREATING(name, more, err) CHECK_ERR(open(name, O_RDWR | O_CREAT | (more), 0600), err)
#define OPENING(name, err) CHECK_ERR(open(name, O_RDONLY), err)

int main(void)
{
	char path[64];

	workdir();
	int fd = file_with("f", "abc");
	OK(mkdir("d", 0755));
	OK(symlink("f", "file"));
	OK(symlink("f/", "slash"));
	OK(symlink("none/", "nothing"));
	OK(symlink("self/", "self"));
	OK(symlink("d/", "dir"));

	CREATING("f/", 0, EISDIR);
	CREATING("none/", 0, EISDIR);
	CREATING("none//", O_EXCL, EISDIR);
	CREATING("file/", 0, EISDIR);
	CREATING("slash", 0, EISDIR);
	CREATING("slash", O_TRUNC, EISDIR);
	CREATING("slash", O_EXCL, EEXIST);
	CREATING("nothing", 0, EISDIR);
	CREATING("self", 0, EISDIR);
	CREATING("dir", 0, EISDIR);
	CREATING("dir/x/", 0, EISDIR);
	CREATING("none/x/", 0, ENOENT);
	CREATING("f/x/", 0, ENOTDIR);
	CREATING("./", 0, EISDIR);
	CREATING("./", O_EXCL, EEXIST);
	CREATING("d/../", O_EXCL, EEXIST);
	CHECK_ERR(access("none", F_OK), ENOENT);

	OPENING("f/", ENOTDIR);
	OPENING("file/", ENOTDIR);
	OPENING("slash", ENOTDIR);
	OPENING("nothing", ENOENT);
	OPENING("self", ELOOP);
	OK(close(OK(open("dir", O_RDONLY))));

	/* The same by ways that only the caller has. */
	OPENING("/proc/self/cwd/file/", ENOTDIR);
	OPENING("/proc/self/cwd/slash", ENOTDIR);
	CREATING("/proc/self/cwd/slash", 0, EISDIR);
	CREATING("/proc/self/cwd/nothing", 0, EISDIR);
	CREATING("/proc/self/cwd/none/", 0, EISDIR);
	snprintf(path, sizeof path, "/proc/self/fd/%d/", fd);
	OPENING(path, ENOTDIR);
	CREATING(path, 0, EISDIR);
	return guest_ok();
}
