/* Terminals among the calls: reading, writing from the background, requests. */
#ifndef TRACER_SYS_TTY_H
#define TRACER_SYS_TTY_H

#include "kernel/tty/tty.h"
#include "tracer/core/call.h"

#include <stdbool.h>

/* read(2) of a terminal, whichever side. */
struct verdict tty_read(struct call *c, struct file *f, const struct guest_iov *iov, size_t niov, size_t total);
/* May the caller write to it from where it is? False: *v is the answer. */
bool tty_may_write(struct call *c, struct file *f, struct verdict *v);
/* False: not a request that terminals know. */
bool tty_ioctl(struct call *c, struct file *f, uint32_t cmd, struct verdict *v);

/* open(2) of /dev/ptmx, /dev/pts/N and /dev/tty. 0 or -errno. */
int tty_open_master(struct call *c, uint32_t shown_flags, struct file **out);
int tty_open_index(struct call *c, int index, uint64_t flags, uint32_t shown_flags, struct file **out);
int tty_open_controlling(struct call *c, uint64_t flags, uint32_t shown_flags, struct file **out);

#endif
