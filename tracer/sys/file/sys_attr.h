/* Sizes of open files: what sys_attr.c and sys_fallocate.c share. */
#ifndef TRACER_SYS_ATTR_H
#define TRACER_SYS_ATTR_H

#include "tracer/core/call.h"

struct realfile;

/* The regular file behind a descriptor that is open for writing; NULL: *rc says why not (0: it is no real file). */
struct realfile *writable_file(struct call *c, uint64_t fd, int e_mode, int *rc);
int file_resize(struct call *c, int fd, int64_t size); /* 0 or -errno */
void touch_open(struct call *c, const struct realfile *rf);

#endif
