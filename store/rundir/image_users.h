/* Finds the stored runs that need an image of the cache. */
#ifndef STORE_RUNDIR_IMAGE_USERS_H
#define STORE_RUNDIR_IMAGE_USERS_H

#include "image/cache.h"

/*
 * Returns the path of a run directory that has recorded the image, on the heap, or NULL. It searches the current
 * directory's runs, and those of each directory in which a command has used the image. *others gets the
 * number of further runs that have recorded it.
 */
char *image_needed_by(const struct image_cache *cache, const struct cached_image *image, size_t *others);
/* Calls image_store_start(), so that the cache removes the images of stored runs last. */
void image_helper_start(void);

#endif
