#include "run/host_files/access.h"

#include <string.h>

/* In the log an access is a byte for its kind and two strings. */
void access_append(struct buf *log, const struct access *a)
{
	buf_addc(log, (char)a->kind);
	buf_add(log, a->path, strlen(a->path) + 1);
	buf_add(log, a->target, strlen(a->target) + 1);
}

bool access_next(const struct buf *log, size_t *at, struct access *out)
{
	if (*at >= log->len)
		return false;
	out->kind = (enum access_kind)log->data[*at];
	out->path = log->data + *at + 1;
	out->target = out->path + strlen(out->path) + 1;
	*at = (size_t)(out->target - log->data) + strlen(out->target) + 1;
	return true;
}
