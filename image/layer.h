/* Unpacks one tar archive, which may be compressed with gzip, zstd, xz or bzip2. */
#ifndef IMAGE_LAYER_H
#define IMAGE_LAYER_H

#include "image/tree.h"

/* `diff_id` is the digest of a layer without compression. NULL: the archive is no layer, and has no whiteouts. */
int image_layer_unpack(struct image_tree *t, int fd, const char *diff_id, struct err *e);

#endif
