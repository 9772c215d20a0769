/*
 * Guests see devices and inodes numbered in the order in which they meet them. A mirror therefore has to repeat which
 * files shared a device or an inode in the recorded sandbox, and where a listing disagreed with stat().
 */
#include "tracer/mirror/state.h"

#include "kernel/abi/node_roots.h"
#include "base/io.h"
#include "base/mem.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/parts.h"
#include "tracer/mirror/mirror.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/sysmacros.h>
#include <xxhash.h>

enum { UNUSED_MAJOR = 1 << 20 }; /* the kernel's have 12 bits */
#define UNUSED_INODES (UINT64_C(1) << 50)

int mirror_disguise_file(const struct input *f, struct stat *real)
{
	const struct stat shown = {
		.st_dev = makedev(UNUSED_MAJOR, f->device), .st_uid = f->uid, .st_gid = f->gid, .st_mode = f->mode};

	if (view_lstat(f->path, real) < 0)
		return -1;
	if (f->mount)
		alias_show_device(real->st_dev, shown.st_dev);
	if (f->mount && f->new_device)
		alias_show_new_files_on(real->st_dev, makedev(UNUSED_MAJOR, f->new_device));
	alias_attributes(real, &shown, f->foreign);
	return 0;
}

static uint64_t entry_key(dev_t dev, ino_t ino, const struct vdir *list, size_t i)
{
	const char *name = vdir_name(list, i);

	return XXH3_64bits_withSeed(name, strlen(name), inodes_key(dev, ino)) ^ list->ent[i].ino;
}

void mirror_adjust_listing(struct sim *s, dev_t dev, ino_t ino, struct vdir *list)
{
	for (size_t i = 0; s->mirror && i < list->n; i++) {
		const void *shown = map_get(&s->mirror->entry_inodes, entry_key(dev, ino, list, i));

		if (shown)
			list->ent[i].ino = (uintptr_t)shown;
	}
}

static uint32_t recorded_entry_inode(const struct inputs *in, const struct input *dir, const char *name)
{
	const struct input *f;
	char *path;

	if (vdir_is_dots(name))
		return name[1] ? dir->dot_dot : dir->dot;
	path = input_path_join(dir->path, name);
	f = inputs_find(in, path);
	free(path);
	return f ? f->entry_inode : 0;
}

/* `inodes`: number in the record -> struct stat of a real file. */
static void disguise_listing(struct mirror *mirror, const struct input *dir, struct map *inodes)
{
	const int fd = view_open(dir->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct vdir list = {0};
	struct stat st = {0};

	if (fd >= 0 && !view_fstat(fd, &st))
		view_list(&list, fd);
	for (size_t i = 0; i < list.n; i++) {
		const uint32_t number = recorded_entry_inode(mirror->in, dir, vdir_name(&list, i));
		const struct stat shown = {.st_dev = st.st_dev, .st_ino = UNUSED_INODES + number};
		const struct stat *same = map_get(inodes, number);

		if (!number ||
		    (same && inodes_key(same->st_dev, same->st_ino) == inodes_key(st.st_dev, list.ent[i].ino)))
			continue;
		if (same)
			alias_inode(&shown, same);
		else
			map_put(inodes, number, xmemdup(&shown, sizeof shown));
		map_put(&mirror->entry_inodes, entry_key(st.st_dev, st.st_ino, &list, i),
			(void *)(uintptr_t)shown.st_ino);
	}
	vdir_clear(&list);
	close_keeping_errno(fd);
}

static bool is_in(const struct input *f, const char *root)
{
	return root ? input_path_below(f->path, root) != NULL : !input_path_below(f->path, NODE_ROOTS);
}

int mirror_disguise(struct mirror *mirror, const char *root, struct err *e)
{
	const struct inputs *in = mirror->in;
	struct map inodes = {0};
	int rc = 0;

	for (size_t i = 0; !rc && i < in->n; i++) {
		const struct input *f = in->v[i];
		const struct stat *same = map_get(&inodes, f->inode);
		struct stat st;

		if (!f->mode || !is_in(f, root))
			continue;
		if (mirror_disguise_file(f, &st) < 0)
			rc = err_set(e, errno, "cannot find the recorded %s in the sandbox", f->path);
		else if (same)
			alias_inode(&st, same);
		else
			map_put(&inodes, f->inode, xmemdup(&st, sizeof st));
	}
	for (size_t i = 0; !rc && i < in->n; i++)
		if (S_ISDIR(in->v[i]->mode) && in->v[i]->use >= INPUT_READ && is_in(in->v[i], root))
			disguise_listing(mirror, in->v[i], &inodes);
	map_each(&inodes, i)
		free(inodes.vals[i]);
	map_clear(&inodes);
	return rc;
}
