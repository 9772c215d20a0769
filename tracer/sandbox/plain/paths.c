/* Translates between the guests' paths and the kernel's. No real path may reach a guest: that of the store is random.
 */
#include "tracer/sandbox/plain/calls.h"

#include "tracer/sandbox/plain/binds.h"
#include "tracer/sandbox/plain/descriptors.h"
#include "tracer/sandbox/plain/lookup.h"
#include "tracer/sandbox/plain/store.h"
#include "base/mem.h"
#include "kernel/abi/node_roots.h"
#include "tracer/core/maps.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/mount_table.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/sysmacros.h>

/* Returns the path of a file through a bind, given that of its own place. Valid until the next call. */
static const char *path_through(const struct bind *bind, const char *own, bool removed)
{
	static struct buf path;

	buf_reset(&path);
	buf_adds(&path, own);
	bind_translate(bind, &path);
	if (removed)
		buf_adds(&path, " (deleted)");
	return path.len ? path.data : "/";
}

/* Valid until the next call. */
static const char *path_in_tree(const struct inode *n, const struct bind *bind)
{
	static struct buf own;

	buf_reset(&own);
	inode_path(n, &own);
	return path_through(bind, own.data, n->removed);
}

/* Returns a copy that is valid for ever. */
static const char *lasting_path(const char *path)
{
	static struct map paths;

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
	n = source_opener(real, 0);
	return n ? lasting_path(path_in_tree(n, NULL)) : real;
}

/* A stored file can have several names, and only the kernel knows by which one it was opened. */
int plain_path_of(int fd, char out[PATH_MAX])
{
	const struct inode *n = inode_of_fd(fd);
	const struct bind *bind = descriptor_bind(fd);
	const bool has_one_name = n && (!n->stored || n->unnamed || S_ISDIR(n->mode) || (bind && n == bind->top));
	char real[PATH_MAX];
	const char *path;

	if (!has_one_name && !kernel_calls.path_of(fd, real))
		path = path_through(bind, plain_shown_path(real), false);
	else if (n)
		path = path_in_tree(n, bind);
	else
		return -1;
	return snprintf(out, PATH_MAX, "%s", path) < PATH_MAX ? 0 : fail_with(ENAMETOOLONG);
}

char *plain_getcwd(char *out, size_t size)
{
	const char *path = path_in_tree(plain.cwd, NULL);

	if (plain.cwd->removed || (out && strlen(path) >= size)) {
		errno = plain.cwd->removed ? ENOENT : ERANGE;
		return NULL;
	}
	return out ? memcpy(out, path, strlen(path) + 1) : xstrdup(path);
}

static void list_mounts_from(const struct inode *dir, struct strvec *paths, struct strvec *sources)
{
	if (dir == plain.root || dir->dev != dir->parent->dev) {
		strvec_add(paths, path_in_tree(dir, NULL));
		strvec_add(sources, dir->source ? dir->source : "");
	}
	map_each(&dir->entries, i) {
		const struct inode *n = ((const struct entry *)dir->entries.vals[i])->inode;

		if (n && n->stored && S_ISDIR(n->mode) && !n->simulated &&
		    (n->source || n->dev != dir->dev || inode_is_within(plain.cwd, n) ||
		     (dir == plain.root && !strcmp(n->name, &NODE_ROOTS[1]))))
			list_mounts_from(n, paths, sources);
	}
}

void plain_list_mounts(struct strvec *paths, struct strvec *sources)
{
	list_mounts_from(plain.root, paths, sources);
	binds_list_in_place(paths, sources);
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
	if (is_bound_file(&p)) {
		buf_addf(&real, "/proc/self/fd/%d", p.bind->fd);
		return real.data;
	}
	buf_adds(&real, plain_store_path());
	inode_path(p.dir, &real);
	buf_addf(&real, "/%s", p.name);
	return real.data;
}

bool plain_maps_in_place_of(const char *source, int fd)
{
	struct inode *n = inode_of_fd(fd);

	if (!n || n->of_image) /* the script maps the host's file too */
		return false;
	n->stands_in = true;
	map_put(&plain.by_source, text_key(source), n);
	return true;
}

/* Returns the device of a process's root directory, or 0 if that is the sandbox's. */
static dev_t root_device(pid_t pid)
{
	const struct task *t = plain.sim ? map_get(&plain.sim->tasks, (uint64_t)pid) : NULL;
	const struct hostproc *h = t && t->thread ? proc_host(t->thread->proc) : NULL;
	const struct inode *root = h && h->fs && h->fs->root >= 0 ? inode_of_fd(h->fs->root) : NULL;

	return root ? root->dev : 0;
}

/*
 * The kernel names only the real file, so the process's root decides which node's file that is, and through which bind.
 * The device in /proc/PID/maps is not that of stat(2) on btrfs, nor on overlayfs before Linux 6.8.
 */
void plain_show_mapping(struct mapping *m, pid_t pid)
{
	const dev_t root = root_device(pid);
	const bool in_store = path_within(m->path, plain_store_path());
	const struct inode *n = in_store ? store_find(m->ino) : source_opener(m->path, root);
	const struct bind *bind = n && root ? bind_showing(n, root) : NULL;

	if (n && (!in_store || n->unnamed))
		m->path = lasting_path(path_in_tree(n, bind));
	else if (bind)
		m->path = lasting_path(path_through(bind, plain_shown_path(m->path), false));
	else
		m->path = plain_shown_path(m->path);
	if (!n)
		return;
	m->major = major(n->dev);
	m->minor = minor(n->dev);
	m->ino = n->ino;
}
