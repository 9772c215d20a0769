#include "tracer/vfs/lookup.h"

#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/resolve.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

/* How much of the path is its directory; 0: it is relative and names none. */
static size_t dir_part(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash ? (size_t)(slash + 1 - path) : 0;
}

/* Where that directory is remembered; NULL: it is not, for what stands behind a descriptor's number changes. */
static struct known_dir *place_of(struct call *c, int base, const char *path, size_t len, uint64_t *place)
{
	struct lookups *l = &c->sim->vfs->lookups;
	uint64_t h = 14695981039346656037u; /* FNV-1a */

	if (len > sizeof l->dir->text || (*path != '/' && base != call_fs(c)->cwd))
		return NULL;
	*place = *path == '/' ? 0 : call_fs(c)->place;
	for (size_t i = 0; i < len; i++)
		h = (h ^ (uint8_t)path[i]) * 1099511628211u;
	return &l->dir[(h >> 32) % KNOWN_DIRS];
}

static bool is_known(struct call *c, int base, const char *path, size_t len)
{
	uint64_t place;
	const struct known_dir *k = place_of(c, base, path, len, &place);

	return k && k->len == len && k->time == c->sim->vfs->lookups.moved && k->place == place && !memcmp(k->text, path, len);
}

void lookup_walked(struct call *c, int base, const char *path)
{
	size_t len = dir_part(path);
	struct known_dir *k;
	uint64_t place;

	if (!len)
		return;
	k = place_of(c, base, path, len, &place);
	if (!k)
		return;
	k->len = len;
	k->time = c->sim->vfs->lookups.moved;
	k->place = place;
	memcpy(k->text, path, len);
}

int lookup_stat(struct call *c, int base, const char *path, struct stat *st)
{
	const struct vfs *v = c->sim->vfs;
	size_t len = dir_part(path);

	if (!path[len] || (len && !is_known(c, base, path, len)))
		return 1;
	if (view_fstatat(base, path, st, AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT) < 0)
		return -errno;
	return st->st_dev == v->proc_dev || st->st_dev == v->sys_dev;
}

/* The path's directory was not found. True if one of its components does not exist, not even as a symbolic link. */
static bool directory_missing(struct call *c, int base, const char *path, size_t len)
{
	char head[PATH_MAX];
	const char *name = head + len;
	struct stat st;
	int fd = -ENOENT;
	bool missing;

	memcpy(head, path, len);
	while (fd == -ENOENT && name > head) {
		for (len = (size_t)(name - head); len && head[len - 1] == '/';)
			len--;
		head[len] = 0;
		fd = len ? open_parent(c, base, head, &name) : -EINVAL;
	}
	if (fd < 0)
		return false;
	missing = view_fstatat(fd, name, &st, AT_SYMLINK_NOFOLLOW) < 0 && errno == ENOENT;
	close(fd);
	return missing;
}

bool path_missing(struct call *c, int base, const char *path)
{
	const char *name;
	struct stat st;
	int fd, found = lookup_stat(c, base, path, &st);
	bool missing;

	if (found <= 0)
		return found < 0;
	fd = open_parent(c, base, path, &name);
	if (fd == -ENOENT && directory_missing(c, base, path, (size_t)(name - path))) {
		if (!strstr(path, "..")) /* after a mkdir, ".." could lead back to an old link */
			lookup_walked(c, base, path);
		return true;
	}
	if (fd < 0)
		return false;
	if (!strchr(name, '/'))
		lookup_walked(c, base, path);
	missing = view_fstatat(fd, *name ? name : ".", &st, AT_SYMLINK_NOFOLLOW) < 0;
	close(fd);
	return missing;
}
