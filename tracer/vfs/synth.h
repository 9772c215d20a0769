/* What path resolution needs of the synthetic files below /proc and /sys. */
#ifndef TRACER_VFS_SYNTH_H
#define TRACER_VFS_SYNTH_H

#include "tracer/core/call.h"

#include <limits.h>
#include <sys/types.h>

struct vdir;
struct procrow;

enum synth_kind {
	SYNTH_DIR,
	SYNTH_FILE,
	SYNTH_LINK, /* target */
	SYNTH_FD,   /* a link that leads to `file`; target is what readlink shows */
	SYNTH_CWD,  /* a link that leads to the current directory of `proc` */
};

struct synth {
	enum synth_kind kind;
	mode_t mode;              /* permission bits */
	const struct procrow *row; /* NULL: a directory above rows */
	struct proc *proc;        /* whose directory it is below; NULL: none */
	int num[3];               /* the numbers in the path, in order */
	struct file *file;
	char target[PATH_MAX];
};

/* What the links of /proc/PID/ns lead to has no name; here it has one of a directory that does not exist. */
#define NSFS "/nsfs/"

/* The functions of procfs.h. */
struct synth_ops {
	int (*lookup)(struct call *c, const char *path, struct synth *out);
	struct vdir *(*dir_of)(struct file *f);
	const char *(*path_of)(const struct file *f);
};

#endif
