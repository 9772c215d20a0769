/* Takes images from the local Docker or Podman, through their command-line programs. It never pulls. */
#ifndef IMAGE_ENGINE_H
#define IMAGE_ENGINE_H

#include "base/err.h"

struct engine_image {
	const char *program;
	char id[80]; /* as that program prints it */
};

/* Asks docker, and then podman. */
int engine_image_find(struct engine_image *out, const char *name, struct err *e);
/* Writes the image to `fd` as an archive. */
int engine_image_save(const struct engine_image *image, int fd, struct err *e);

#endif
