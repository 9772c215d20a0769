/* A directory has two links and one for each subdirectory, and none once it is removed. */
#include "guest.h"

static nlink_t links(const char *path)
{
	int fd = OK(open(path, O_PATH));
	struct stat by_name, by_fd;
	struct statx x;

	OK(stat(path, &by_name));
	OK(fstat(fd, &by_fd));
	OK(statx(AT_FDCWD, path, 0, STATX_NLINK, &x));
	CHECK_EQ(by_fd.st_nlink, by_name.st_nlink);
	CHECK_EQ(x.stx_nlink, by_name.st_nlink);
	OK(close(fd));
	return by_name.st_nlink;
}

static void renames(void)
{
	OK(mkdir("b", 0700));
	OK(rename("a/one", "b/one"));
	CHECK_EQ(links("a"), 3);
	CHECK_EQ(links("b"), 3);
	OK(rename("a/two", "b/one"));
	CHECK_EQ(links("a"), 2);
	CHECK_EQ(links("b"), 3);
	OK(renameat2(AT_FDCWD, "a/file", AT_FDCWD, "b/one", RENAME_EXCHANGE));
	CHECK_EQ(links("a"), 3);
	CHECK_EQ(links("b"), 2);
	OK(rmdir("a/file"));
	CHECK_EQ(links("a"), 2);
}

static void removed(void)
{
	struct stat st;
	int fd;

	OK(mkdir("open", 0700));
	fd = OK(open("open", O_RDONLY));
	OK(rmdir("open"));
	OK(fstat(fd, &st));
	CHECK_EQ(st.st_nlink, 0);

	OK(mkdir("current", 0700));
	OK(chdir("current"));
	OK(rmdir("../current"));
	CHECK_EQ(links("."), 0);
}

int main(void)
{
	workdir();
	if (native() && links(".") == 1)
		guest_skip("the file system of /tmp does not count the links of directories");
	OK(mkdir("a", 0700));
	CHECK_EQ(links("."), 3);
	CHECK_EQ(links("a"), 2);
	OK(close(file_with("a/file", "")));
	OK(symlink(".", "a/link"));
	CHECK_EQ(links("a"), 2);
	OK(mkdir("a/one", 0700));
	OK(mkdir("a/two", 0700));
	CHECK_EQ(links("a"), 4);
	renames();
	removed();
	return guest_ok();
}
