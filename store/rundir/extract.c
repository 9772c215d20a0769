#include "store/rundir/extract.h"

#include "base/io.h"
#include "base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/*
 * Returns the mode for a copy on the host: the owner can read and write it, no one else can write it, and no special
 * bit is set.
 */
static mode_t safe_mode(mode_t mode)
{
	return (mode & 0755) | (S_ISDIR(mode) ? 0700 : 0600);
}

/*
 * Creates the file `name` in `dir` with the entry's content. Returns 0, or -1 with errno. Where the file system has
 * O_TMPFILE, the file gets its name only when it is complete.
 */
static int make_file(struct file_reader *r, const struct file_entry *f, int dir, const char *name)
{
	int fd = openat(dir, ".", O_TMPFILE | O_WRONLY | O_CLOEXEC, safe_mode(f->mode)), rc;
	const bool unnamed = fd >= 0;
	char link[32];

	if (!unnamed)
		fd = openat(dir, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, safe_mode(f->mode));
	if (fd < 0)
		return -1;
	rc = file_reader_copy(r, f, fd);
	snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	if (!rc && unnamed)
		rc = linkat(AT_FDCWD, link, dir, name, AT_SYMLINK_FOLLOW);
	if (rc < 0)
		close_keeping_errno(fd);
	return rc < 0 ? -1 : close(fd);
}

static int replace(struct file_reader *r, const struct file_entry *f, int dir, const char *name)
{
	char temporary[32];
	int rc, saved;

	snprintf(temporary, sizeof temporary, ".simrun-new-%d", getpid());
	rc = S_ISLNK(f->mode) ? symlinkat(f->target, dir, temporary) : make_file(r, f, dir, temporary);
	if (!rc && !renameat(dir, temporary, dir, name))
		return 0;
	saved = errno;
	unlinkat(dir, temporary, 0);
	errno = saved;
	return -1;
}

/*
 * Creates one component of a path, and sets *is_new if it did not exist. Returns an open descriptor for a directory, 0
 * for anything else, or -1 with errno.
 */
static int make_component(struct file_reader *r, const struct file_entry *f, int dir, const char *name, bool *is_new)
{
	struct stat st;

	if (!*name || !strcmp(name, ".") || !strcmp(name, "..")) {
		errno = EINVAL;
		return -1;
	}
	*is_new = fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW) < 0;
	if (S_ISDIR(f->mode)) {
		if (*is_new && mkdirat(dir, name, safe_mode(f->mode)) < 0 && errno != EEXIST)
			return -1;
		return openat(dir, name, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	}
	if (*is_new || S_ISREG(st.st_mode) || S_ISLNK(st.st_mode))
		return replace(r, f, dir, name);
	errno = S_ISDIR(st.st_mode) ? EISDIR : EEXIST;
	return -1;
}

int extract_entry(struct file_reader *r, const struct file_entry *f, int root, const char *path, size_t *created)
{
	static const struct file_entry parent = {.mode = S_IFDIR | 0755};
	char *copy = xstrdup(path), *rest = copy;
	int dir = root;

	*created = 0;
	while (dir >= 0 && rest) {
		const char *name = strsep(&rest, "/");
		bool is_new = false;
		const int next = make_component(r, rest ? &parent : f, dir, name, &is_new);

		if (next >= 0 && is_new && !*created)
			*created = (size_t)(name - copy) + strlen(name);
		if (dir != root)
			close_keeping_errno(dir);
		dir = next;
	}
	if (dir >= 0 && S_ISDIR(f->mode))
		close(dir);
	free(copy);
	return dir < 0 ? -1 : 0;
}
