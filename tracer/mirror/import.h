/*
 * A run that departs from the recorded one, such as a variant of shrink or changed code, uses paths that the record
 * lacks. They are copied from the host into the lower layer just before overlayfs first looks them up.
 */
#ifndef TRACER_MIRROR_IMPORT_H
#define TRACER_MIRROR_IMPORT_H

#include "tracer/mirror/state.h"

/* The callbacks of struct input_walk, for a struct mirror. */
struct input *import_entry(void *ctx, const struct input *parent, const char *path);
void import_content(void *ctx, struct input *f, enum input_use use);

#endif
