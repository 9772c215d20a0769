/* Resolves the accesses of a run against a record of inputs, and has the record extended where it has no answer. */
#ifndef TRACER_MIRROR_WALK_H
#define TRACER_MIRROR_WALK_H

#include "run/host_files/record.h"
#include "tracer/host_files/access_log.h"

struct input_walk {
	struct inputs *in;
	void *ctx;
	/* Adds the entry of `path`, which is in the directory `parent`. NULL: there is none. */
	struct input *(*discover)(void *ctx, const struct input *parent, const char *path);
	/* Gets the file or directory at the end of a path whose content is needed. */
	void (*read)(void *ctx, struct input *f, enum input_use use);
	struct map aliases; /* hash of a path -> struct strvec of its targets */
	struct map mounts;  /* the same for mount points */
};

/* Every entry on the way gets at least INPUT_STAT. */
void input_walk(struct input_walk *w, const struct access *a);

#endif
