/* Finds a recorded path on this machine, where the checkout and the home directory may be elsewhere. */
#ifndef RUN_INPUTS_SOURCE_H
#define RUN_INPUTS_SOURCE_H

#include "image/image.h"
#include "run/host_files/record.h"

/*
 * Opens the host's file for a guest's `path`, with O_PATH and O_NOFOLLOW, and fills *st. `root` is a descriptor of the
 * host's root directory. -1 with errno.
 */
int input_locate(const struct inputs *in, int root, const char *path, struct stat *st);
/* Opens the host's regular file that has the recorded content of `f`. -1 if there is none. */
int input_open_unchanged(const struct inputs *in, const struct input *f);
/* Fills r->image with this machine's image, which is unpacked at the first call. -1 with r->error. */
int input_root_find(const struct inputs *in, struct input_root *r);
/*
 * Finds the image with the root's recorded id, in the cache or else in the container engine, whatever its name stands
 * for today. Returns whether it exists. The caller clears *out in both cases.
 */
bool input_root_find_recorded(const struct input_root *r, struct image *out);
/* The target of a link that was opened with O_PATH. Heap; NULL with errno. */
char *input_link_target(int fd);

#endif
