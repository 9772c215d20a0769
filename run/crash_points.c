#include "run/crash_points.h"

#include "base/err.h"

#include <string.h>

size_t crash_points_add(struct buf *points, const struct crash_point *p, const char *path)
{
	static const char zeros[sizeof(uint64_t)];
	const size_t offset = points->len, length = strlen(path), padding = sizeof zeros - length % sizeof zeros;

	buf_add(points, p, sizeof *p);
	buf_add(points, path, length);
	buf_add(points, zeros, padding);
	((struct crash_point *)(points->data + offset))->size = points->len - offset;
	return offset;
}

struct crash_point *crash_points_next(const struct buf *points, struct crash_point *p)
{
	const size_t offset = p ? (size_t)((char *)p - points->data) + p->size : 0;

	ENSURE(offset <= points->len);
	return offset < points->len ? (struct crash_point *)(points->data + offset) : NULL;
}
