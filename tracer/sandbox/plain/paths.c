/* Translates between the guests' paths and the kernel's. No real path may reach a guest: that of the store is random.
 */
#include "tracer/sandbox/plain/calls.h"

#include "tracer/sandbox/plain/lookup.h"
#include "tracer/sandbox/plain/store.h"
#include "base/mem.h"
#include "tracer/core/maps.h"
#include "tracer/sandbox/mount_table.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/sysmacros.h>

/* Valid until the next call. */
static const char *path_in_tree(const struct inode *n)
{
	static struct buf path;

	buf_reset(&path);
	inode_path(n, &path);
	if (n->removed)
		buf_adds(&path, " (deleted)");
	return path.len ? path.data : "/";
}

/* The same, and valid for ever. */
static const char *lasting_path(const struct inode *n)
{
	static struct map paths;
	const char *path = path_in_tree(n);

	if (!map_get(&paths, text_key(path)))
		map_put(&paths, text_key(path), xstrdup(path));
	return map_get(&paths, text_key(path));
}

const char *plain_shown_path(const char *real)
{
	const char *rest = path_within(real, plain_store_path());
	const struct inode *n;

	if (rest)
		return *rest ? rest - 1 : "/";
	n = map_get(&plain.by_source, text_key(real));
	return n ? lasting_path(n) : real;
}

/* A stored file can have several names, and only the kernel knows by which one it was opened. */
int plain_path_of(int fd, char out[PATH_MAX])
{
	const struct inode *n = inode_of_fd(fd);
	const bool has_one_name = n && (!n->stored || n->unnamed || S_ISDIR(n->mode));
	char real[PATH_MAX];
	const char *path;

	if (!has_one_name && !kernel_calls.path_of(fd, real))
		path = plain_shown_path(real);
	else if (n)
		path = path_in_tree(n);
	else
		return -1;
	return snprintf(out, PATH_MAX, "%s", path) < PATH_MAX ? 0 : fail_with(ENAMETOOLONG);
}

char *plain_getcwd(char *out, size_t size)
{
	const char *path = path_in_tree(plain.cwd);

	if (plain.cwd->removed || (out && strlen(path) >= size)) {
		errno = plain.cwd->removed ? ENOENT : ERANGE;
		return NULL;
	}
	return out ? memcpy(out, path, strlen(path) + 1) : xstrdup(path);
}

static void list_mounts_from(const struct inode *dir, struct strvec *out)
{
	if (dir == plain.root || dir->dev != dir->parent->dev)
		strvec_add(out, path_in_tree(dir));
	map_each(&dir->entries, i) {
		const struct inode *n = ((const struct entry *)dir->entries.vals[i])->inode;

		if (n && n->stored && S_ISDIR(n->mode) && !n->simulated &&
		    (n->source || n->dev != dir->dev || inode_is_within(plain.cwd, n)))
			list_mounts_from(n, out);
	}
}

void plain_list_mounts(struct strvec *out)
{
	list_mounts_from(plain.root, out);
}

const char *plain_real_path(const char *path)
{
	static struct buf real;
	struct place p;

	if (lookup_place(&p, AT_FDCWD, path, LINK_FOLLOW, 0) < 0 || !p.inode || !S_ISREG(p.inode->mode))
		return "/proc/self/missing";
	if (!p.inode->stored)
		return p.inode->source;
	buf_reset(&real);
	buf_adds(&real, plain_store_path());
	inode_path(p.dir, &real);
	buf_addf(&real, "/%s", p.name);
	return real.data;
}

void plain_maps_in_place_of(const char *source, int fd)
{
	struct inode *n = inode_of_fd(fd);

	if (!n)
		return;
	n->stands_in = true;
	map_put(&plain.by_source, text_key(source), n);
}

/* The device in /proc/PID/maps is not that of stat(2) on btrfs, nor on overlayfs before Linux 6.8. */
void plain_show_mapping(struct mapping *m)
{
	const struct inode *n = path_within(m->path, plain_store_path()) ? store_find(m->ino)
									 : map_get(&plain.by_source, text_key(m->path));

	m->path = n && n->unnamed ? lasting_path(n) : plain_shown_path(m->path);
	if (!n)
		return;
	m->major = major(n->dev);
	m->minor = minor(n->dev);
	m->ino = n->ino;
}
