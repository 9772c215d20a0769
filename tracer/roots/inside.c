#include "tracer/roots/inside.h"

#include "base/io.h"
#include "base/mem.h"
#include "tracer/host_files/access_log.h"
#include "tracer/sandbox/builder.h"
#include "tracer/sandbox/copy_up.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

int inside_find(struct sim *s, const struct node_root *r, const char *path, struct stat *st)
{
	const int root = view_open(r->path, O_PATH | O_DIRECTORY | O_CLOEXEC);
	char *full = xasprintf("%s%s", r->path, path);
	int fd;

	access_lookup(s, -1, 0, full);
	free(full);
	fd = open_in_root(root, path);
	close_keeping_errno(root);
	if (fd < 0 || !view_fstat(fd, st))
		return fd;
	close_keeping_errno(fd);
	return -1;
}

FILE *inside_read(struct sim *s, const struct node_root *r, const char *path)
{
	struct stat st;
	const int found = inside_find(s, r, path, &st);
	int fd = -1;

	if (found >= 0 && S_ISREG(st.st_mode)) {
		access_note(s, ACCESS_READ, found, "");
		fd = view_reopen(found, O_RDONLY);
	}
	close_keeping_errno(found);
	return fd < 0 ? NULL : fdopen(fd, "r");
}

int inside_check_program(struct sim *s, const struct node_root *r, const char *path)
{
	struct stat st;
	const int fd = inside_find(s, r, path, &st);

	close_keeping_errno(fd);
	return fd < 0 ? ENOENT : S_ISREG(st.st_mode) && (st.st_mode & 0111) ? 0 : EACCES;
}

/* Creates the last component unless it exists, even as a link that leads nowhere. -1 with errno. */
static int make(struct sim *s, const struct node_root *r, const char *path, bool directory)
{
	const char *name = strrchr(path, '/') + 1;
	char *parent = xstrndup(path, (size_t)(name - path));
	struct stat st;
	int fd = inside_find(s, r, path, &st);
	long rc = 0;

	if (fd < 0) {
		fd = inside_find(s, r, parent, &st);
		rc = fd < 0 ? -1
			    : WITH_COPY_UP(s, fd,
					   directory ? view_mkdirat(fd, name, 0755) : put_file(fd, name, "", 0, 0644));
	}
	close_keeping_errno(fd);
	free(parent);
	return rc < 0 && errno != EEXIST ? -1 : 0;
}

int inside_make_dirs(struct sim *s, const struct node_root *r, const char *path, struct err *e)
{
	struct stat st;
	int fd, rc = 0;

	for (size_t end = 0; !rc && path[end += strspn(path + end, "/")];) {
		char *prefix = xstrndup(path, end += strcspn(path + end, "/"));

		rc = make(s, r, prefix, true);
		free(prefix);
	}
	fd = rc < 0 ? -1 : inside_find(s, r, path, &st);
	close_keeping_errno(fd);
	if (fd < 0 || !S_ISDIR(st.st_mode))
		return err_set(e, fd < 0 ? errno : ENOTDIR, "cannot create the directory %.300s in it", path);
	return 0;
}

int inside_replace(struct sim *s, const struct node_root *r, const char *dir, const char *name, const char *text,
		   struct err *e)
{
	struct stat st;
	const int fd = inside_find(s, r, dir, &st);
	long rc = fd < 0 ? -1 : WITH_COPY_UP(s, fd, view_unlinkat(fd, name, 0));

	if (fd >= 0 && (!rc || errno == ENOENT))
		rc = WITH_COPY_UP(s, fd, put_file(fd, name, text, strlen(text), 0644));
	close_keeping_errno(fd);
	return rc < 0 ? err_set(e, errno, "cannot write %s/%s in it", dir, name) : 0;
}

int inside_make_file(struct sim *s, const struct node_root *r, const char *path, struct err *e)
{
	char *parent = xstrndup(path, (size_t)(strrchr(path, '/') + 1 - path));
	int rc = inside_make_dirs(s, r, parent, e);

	free(parent);
	if (!rc && make(s, r, path, false) < 0)
		rc = err_set(e, errno, "cannot create the file %.300s in it", path);
	return rc;
}

int inside_furnish(struct sim *s, const struct node_root *r, struct err *e)
{
	static const char *const directories[] = {"/dev", "/proc", "/sys", "/etc"};
	static const char *const files[] = {"/etc/hosts", "/etc/resolv.conf"};

	for (size_t i = 0; i < ARRAY_LEN(directories); i++)
		if (make(s, r, directories[i], true) < 0)
			return err_set(e, errno, "cannot create %s in it", directories[i]);
	for (size_t i = 0; i < ARRAY_LEN(files); i++)
		if (make(s, r, files[i], false) < 0)
			return err_set(e, errno, "cannot create %s in it", files[i]);
	return 0;
}
