#include "tracer/sandbox/plain/inodes.h"

#include "base/err.h"
#include "base/io.h"
#include "base/mem.h"
#include "kernel/abi/node_roots.h"
#include "run/host_files/record.h"
#include "run/sandbox.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/plain/source.h"
#include "tracer/sandbox/vdir.h"
#include "tracer/sandbox/view.h"

#include <fcntl.h>
#include <dirent.h>
#include <stdlib.h>
#include <sys/sysmacros.h>
#include <xxhash.h>

enum { OWN_MAJOR = 1 << 19 }; /* the kernel's have 12 bits */

struct plain plain;

uint64_t text_key(const char *text)
{
	return XXH3_64bits(text, strlen(text));
}

uint64_t real_key(const struct stat *real)
{
	return XXH3_64bits((const uint64_t[2]){real->st_dev, real->st_ino}, sizeof(uint64_t[2]));
}

dev_t new_device(void)
{
	static unsigned count;

	return makedev(OWN_MAJOR, ++count);
}

ino_t new_identity(void)
{
	static ino_t count;

	return ++count;
}

/* The files of a mirror belong to whoever replays, so the record has their attributes. */
static void apply_record(struct inode *n)
{
	const char *top = plain.root ? plain.root->source : n->source;
	const char *path = input_path_below(n->source, top) ? n->source + strlen(top) : NULL;
	const struct input *f;

	if (path && input_path_below(path, "/" MIRROR_ROOTS NODE_ROOTS))
		path += strlen("/" MIRROR_ROOTS);
	f = path ? inputs_find(plain.recorded, *path ? path : "/") : NULL;
	if (!f)
		return;
	n->mode = (n->mode & S_IFMT) | (f->mode & ALLPERMS);
	n->uid = sandbox.uid && !f->foreign ? sandbox.uid : f->uid;
	n->gid = f->gid;
	n->rights = sandbox.uid && (f->foreign || S_ISDIR(f->mode)) ? (int)f->rights : RIGHTS_BY_MODE;
	if (f->mount && S_ISDIR(f->mode))
		n->dev = new_device();
}

struct inode *inode_of_source(const char *source, dev_t dev)
{
	char *target = NULL;
	struct inode *n;
	struct stat st;
	bool linked;

	if (source_stat(source, &st) < 0 || (S_ISLNK(st.st_mode) && !(target = source_target(source))))
		return NULL;
	linked = !S_ISDIR(st.st_mode) && st.st_nlink > 1;
	n = xnew(struct inode);
	*n = (struct inode){
		.dev = dev,
		.ino = linked ? real_key(&st) : text_key(source), /* a bind mount makes two files of one */
		.mode = st.st_mode,
		.uid = st.st_uid,
		.gid = st.st_gid,
		.rights = sandbox.uid && st.st_uid != sandbox.uid ? RIGHTS_OF_HOST : RIGHTS_BY_MODE,
		.source = xstrdup(source),
		.target = target,
		.linked = linked,
	};
	if (plain.recorded)
		apply_record(n);
	return n;
}

void inode_free(struct inode *n)
{
	ENSURE(!n->entries.len);
	free(n->source);
	free(n->target);
	free(n->name);
	free(n);
}

void inode_bind(struct inode *n, const struct stat *real)
{
	if (map_get(&plain.by_real, n->real) == n && n->stored)
		map_del(&plain.by_real, n->real);
	n->real = real_key(real);
	map_put(&plain.by_real, n->real, n);
}

void plain_restored(struct inode *n, const struct stat *real)
{
	ENSURE(n->stored);
	inode_bind(n, real);
}

struct inode *plain_inode_of(const struct stat *real)
{
	return plain.root ? map_get(&plain.by_real, real_key(real)) : NULL;
}

bool plain_shares_identity(const struct inode *n)
{
	return n->linked;
}

/* Several nodes can have the same image, and the script can read an image that is a directory. */
void source_opened(struct inode *n)
{
	const uint64_t key = text_key(n->source);

	if (n->of_image)
		map_put(&plain.by_source, key ^ n->dev, n);
	if (!n->of_image || !map_get(&plain.by_source, key))
		map_put(&plain.by_source, key, n);
}

struct inode *source_opener(const char *source, dev_t dev)
{
	struct inode *n = map_get(&plain.by_source, text_key(source) ^ dev);

	return n ? n : map_get(&plain.by_source, text_key(source));
}

void inode_show(const struct inode *n, struct stat *st)
{
	st->st_dev = n->dev;
	st->st_ino = n->ino;
	st->st_mode = n->mode;
	st->st_uid = n->uid;
	st->st_gid = n->gid;
	if (n->target)
		st->st_size = (off_t)strlen(n->target);
	if (S_ISDIR(n->mode)) /* btrfs does not count them */
		st->st_nlink = n->removed ? 0 : 2 + n->subdirs;
}

void inode_path(const struct inode *n, struct buf *out)
{
	size_t length = 0;
	char *at;

	for (const struct inode *up = n; up != plain.root; up = up->parent)
		length += 1 + strlen(up->name);
	at = buf_reserve(out, length) + length;
	*at = 0;
	out->len += length;
	for (const struct inode *up = n; up != plain.root; up = up->parent) {
		const size_t size = strlen(up->name);

		at -= 1 + size;
		*at = '/';
		memcpy(at + 1, up->name, size);
	}
}

bool inode_is_within(const struct inode *n, const struct inode *dir)
{
	while (n != dir && n != plain.root)
		n = n->parent;
	return n == dir;
}

/* ---- entries ---- */

/* A missing name is not remembered: a mirror gets more files while the run goes on. */
struct inode *entry_find(struct inode *dir, const char *name)
{
	const struct entry *known = map_get(&dir->entries, text_key(name));
	struct inode *n = NULL;
	char *source;

	ENSURE(!known || !strcmp(known->name, name));
	errno = ENOENT;
	if (known || !dir->source || dir->removed || is_scratch_name(name))
		return known ? known->inode : NULL;
	source = input_path_join(dir->source, name);
	if (!map_get(&plain.hidden, text_key(source)))
		n = inode_of_source(source, dir->dev);
	if (n) {
		n->of_image = dir->of_image;
		entry_set(dir, name, n);
	}
	free(source);
	return n;
}

void entry_set(struct inode *dir, const char *name, struct inode *n)
{
	const size_t size = strlen(name) + 1;
	struct entry *e = map_del(&dir->entries, text_key(name));

	if (e && e->inode) {
		e->inode->removed |= e->inode->parent == dir && !strcmp(e->inode->name, name);
		dir->subdirs -= S_ISDIR(e->inode->mode);
	}
	free(e);
	if (!n && !dir->source)
		return;
	e = xmalloc(sizeof *e + size);
	e->inode = n;
	memcpy(e->name, name, size);
	map_put(&dir->entries, text_key(name), e);
	if (!n)
		return;
	free(n->name);
	n->name = xstrdup(e->name);
	n->parent = dir;
	n->removed = false;
	dir->subdirs += S_ISDIR(n->mode);
}

/* Makes dir->entries complete. A directory that may be read but not searched has only names, which go to `unreachable`.
 */
static int load_entries(struct inode *dir, struct vdir *unreachable)
{
	struct vdir names = {0};
	int fd, rc;

	if (!dir->source)
		return 0;
	fd = source_open(dir->source, O_RDONLY | O_DIRECTORY);
	rc = fd < 0 ? -errno : vdir_read(&names, fd);
	close_keeping_errno(fd);
	for (size_t i = 0; i < names.n; i++)
		if (!vdir_is_dots(vdir_name(&names, i)) && !entry_find(dir, vdir_name(&names, i)) && errno != ENOENT)
			vdir_add(unreachable, vdir_name(&names, i), names.ent[i].type,
				 dir->ino ^ text_key(vdir_name(&names, i)));
	vdir_clear(&names);
	return rc < 0 && rc != -ENOENT ? fail_with(-rc) : 0;
}

int entries_list(struct inode *dir, struct vdir *out)
{
	if (load_entries(dir, out) < 0)
		return -1;
	map_each(&dir->entries, i) {
		const struct entry *e = dir->entries.vals[i];

		if (e->inode)
			vdir_add(out, e->name, IFTODT(e->inode->mode), e->inode->ino);
	}
	return 0;
}
