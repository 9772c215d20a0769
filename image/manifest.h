/* Chooses one image of an OCI layout or of an archive of `docker save`, by its tag and platform. */
#ifndef IMAGE_MANIFEST_H
#define IMAGE_MANIFEST_H

#include "base/strvec.h"
#include "image/blobs.h"

struct manifest {
	json_t *config;        /* the image's configuration file */
	char *id;              /* the digest of that file */
	struct strvec layers;  /* their paths, the lowest first */
	struct strvec digests; /* of those files; "" where only the configuration has one */
};

/* `tag` may be NULL. 1: found. 0: the directory has neither format. */
int manifest_find(struct manifest *out, const struct blobs *b, const char *tag, struct err *e);
void manifest_clear(struct manifest *m);

#endif
