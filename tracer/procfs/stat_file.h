/* The attributes that guests see of open files, real or simulated. */
#ifndef TRACER_PROCFS_STAT_FILE_H
#define TRACER_PROCFS_STAT_FILE_H

#include "tracer/core/call.h"

#include <sys/stat.h>

/* Minor numbers of the anonymous devices that objects without a path lie on, as on a typical machine. */
enum { DEV_SOCKFS = 8, DEV_PIPEFS = 14, DEV_ANON = 15, DEV_DEVTMPFS = 5, DEV_MQUEUE = 19 };

/* What stat shows of an open file, whatever it is. 0 or -errno. */
int vfs_stat_file(struct call *c, struct file *f, struct stat *st, struct timespec *btime);
/* Turns the host's attributes of a real file into those that guests see. */
void show_real(struct call *c, struct stat *st, struct timespec *btime);
/*
 * Whether the file is a simrun binary whose attributes the run must not depend on. If so, sets a fixed modification
 * time in *st, which is the host's stat of `fd`. The descriptor may be of O_PATH.
 */
bool tool_mask_stat(struct sim *s, int fd, struct stat *st);

#endif
