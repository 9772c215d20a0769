/* The same path, asked for again after something on its way has become another thing: a link through /proc, another directory. */
#include "guest.h"

static off_t size_of(const char *path)
{
	struct stat st;

	OK(stat(path, &st));
	return st.st_size;
}

static void missing(const char *path)
{
	struct stat st;

	CHECK_ERR(stat(path, &st), ENOENT);
	CHECK_ERR(access(path, F_OK), ENOENT);
	CHECK_ERR(open(path, O_RDONLY), ENOENT);
}

/* Several components are missing, and appear later. */
static void missing_directories(void)
{
	struct stat st;

	close(file_with("plain", "1"));
	OK(symlink("/proc/self/cwd", "here"));
	OK(symlink("/proc/self/cwd/a/b", "ahead"));
	for (int i = 0; i < 2; i++) {
		missing("a/b/c/f");
		missing("a//b/c//");
		missing("a/../here/plain");
		missing("here/a/b/c/f");
		missing("ahead/c/f");
		missing("/no-such-directory/b/f");
		CHECK_ERR(stat("plain/b/c/f", &st), ENOTDIR);
	}
	OK(mkdir("a", 0755));
	CHECK_EQ(size_of("a/../here/plain"), 1);
	OK(mkdir("a/b", 0755));
	OK(mkdir("a/b/c", 0755));
	close(file_with("a/b/c/f", "22"));
	CHECK_EQ(size_of("a/b/c/f"), 2);
	CHECK_EQ(size_of("here/a/b/c/f"), 2);
	CHECK_EQ(size_of("ahead/c/f"), 2);

	/* A link arrives by link(2), inside a renamed directory, and in exchange for a regular file. */
	missing("hard/a/b/c/f");
	OK(link("here", "hard"));
	CHECK_EQ(size_of("hard/a/b/c/f"), 2);
	OK(rename("hard", "a/inner"));
	missing("later/inner/plain");
	OK(rename("a", "later"));
	CHECK_EQ(size_of("later/inner/plain"), 1);
	missing("swapped/plain");
	close(file_with("swapped", ""));
	OK(renameat2(AT_FDCWD, "swapped", AT_FDCWD, "here", RENAME_EXCHANGE));
	CHECK_EQ(size_of("swapped/plain"), 1);
}

int main(void)
{
	char text[PATH_MAX + 8];

	workdir();
	OK(mkdir("one", 0755));
	OK(mkdir("two", 0755));
	close(file_with("one/f", "1"));
	close(file_with("two/f", "22"));
	for (int i = 0; i < 2; i++) {
		CHECK_EQ(size_of("one/f"), 1);
		missing("one/g");
	}

	/* Made, and moved to its place: links that mean the caller. */
	OK(rename("one", "was"));
	missing("one/f");
	OK(symlink("/proc/self/cwd/two", "one"));
	CHECK_EQ(size_of("one/f"), 2);
	missing("one/g");
	close(file_with("two/g", "333"));
	CHECK_EQ(size_of("one/g"), 3);
	OK(unlink("one"));
	OK(mkdir("one", 0755));
	missing("one/f");
	missing("one/g");
	OK(rmdir("one"));
	OK(symlink("/proc/self/cwd/was", "new"));
	OK(rename("new", "one"));
	CHECK_EQ(size_of("one/f"), 1);

	/* The last component, too. */
	OK(symlink("/proc/self/cwd/two/f", "two/link"));
	CHECK_EQ(size_of("two/link"), 2);
	OK(symlink("/proc/self/cwd/two/none", "two/dangling"));
	missing("two/dangling");
	close(file_with("two/none", "4444"));
	CHECK_EQ(size_of("two/dangling"), 4);

	/* From another directory, in another process. */
	OK(mkdir("two/was", 0755));
	close(file_with("two/was/f", "55555"));
	CHECK_EQ(size_of("was/f"), 1);
	pid_t pid = OK(fork());
	if (pid == 0) {
		OK(chdir("two"));
		CHECK_EQ(size_of("was/f"), 5);
		_exit(0);
	}
	CHECK_EXIT(pid, 0);
	CHECK_EQ(size_of("was/f"), 1);
	OK(chdir("two"));
	CHECK_EQ(size_of("was/f"), 5);
	snprintf(text, sizeof text, "%s/was/f", guest_dir);
	CHECK_EQ(size_of(text), 1);
	OK(chdir(guest_dir));
	CHECK_EQ(size_of("was/f"), 1);
	missing_directories();
	return guest_ok();
}
