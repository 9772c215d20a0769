#include "base/remove_tree.h"

#include "base/io.h"

#include <dirent.h>
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Returns 0, or the errno of the first failure. */
static int remove_entries(int parent, const char *name)
{
	const int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	DIR *dir = fd < 0 ? NULL : fdopendir(fd);
	int error = 0;

	if (!dir) {
		close_keeping_errno(fd);
		return errno;
	}
	for (const struct dirent *entry; (entry = readdir(dir));) {
		if (!strcmp(entry->d_name, ".") || !strcmp(entry->d_name, ".."))
			continue;
		if (remove_tree_at(fd, entry->d_name) < 0 && !error)
			error = errno;
	}
	closedir(dir);
	return error;
}

int remove_tree_at(int dir, const char *name)
{
	struct stat st;
	int error;

	if (fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW) < 0)
		return errno == ENOENT ? 0 : -1;
	error = S_ISDIR(st.st_mode) ? remove_entries(dir, name) : 0;
	if (!unlinkat(dir, name, S_ISDIR(st.st_mode) ? AT_REMOVEDIR : 0))
		return 0;
	errno = error ? error : errno;
	return -1;
}
