/* Turns a container image into a directory and the settings to start its program with (docs/reference/services.md). */
#ifndef IMAGE_IMAGE_H
#define IMAGE_IMAGE_H

#include "base/err.h"

#include <jansson.h>

struct image_cache;

struct image {
	char *dir;    /* the root file system on the host: an absolute path without links */
	char *owners; /* a file with the text of image_tree_owners(); NULL: `dir` is the user's, and was not unpacked */
	char *id;     /* its digest; NULL for a plain directory */
	char *engine_id; /* what its container engine calls it, which may be another digest; NULL: it is not from one */
	/* The members of an OCI configuration that image_config_take() keeps. */
	json_t *config;
};

/* Where images are unpacked. The paths have no links, and are on the cache's file system if there is a cache. */
struct image_workspace {
	const char *work;     /* an empty directory for this image */
	const char *archives; /* has the files of earlier archives, for their other images; created on demand */
	const struct image_cache *cache; /* may be NULL */
};

/* `source` is PATH, PATH:TAG, engine://NAME or cache://ID. e->code is ENOENT only if PATH does not exist. */
int image_unpack(struct image *out, const char *source, const struct image_workspace *space, struct err *e);
/* Returns the members of an OCI configuration's "config" that struct image keeps. NULL with *e if one is invalid. */
json_t *image_config_take(const json_t *config, struct err *e);
void image_clear(struct image *image);

#endif
