/* The entries of an open directory, in the order in which guests see them: ".", "..", then by name. */
#ifndef TRACER_VDIR_H
#define TRACER_VDIR_H

#include "base/buf.h"

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

struct vdirent {
	uint64_t ino;
	size_t name;  /* offset in struct vdir's names */
	uint8_t type; /* DT_* */
};

struct vdir {
	struct buf names;
	struct vdirent *ent;
	size_t n, cap;
	bool filled;
};

void vdir_reset(struct vdir *d);
void vdir_clear(struct vdir *d);
void vdir_add(struct vdir *d, const char *name, uint8_t type, uint64_t ino);
void vdir_sort(struct vdir *d);
/* Adds the entries of an open directory. 0 or -errno. */
int vdir_read(struct vdir *d, int fd);
/* Keeps the names that `of` has, too, or only those that it has not. Both are sorted; "." and ".." stay. */
void vdir_match(struct vdir *d, const struct vdir *of, bool has);
static inline const char *vdir_name(const struct vdir *d, size_t i)
{
	return d->names.data + d->ent[i].name;
}
static inline bool vdir_is_dots(const char *name)
{
	return !strcmp(name, ".") || !strcmp(name, "..");
}

#endif
