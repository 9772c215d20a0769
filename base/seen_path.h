/*
 * For libraries that read a file which a guest names, such as a program. In a sandbox without mounts that path means
 * another file to the kernel, or none.
 */
#ifndef BASE_SEEN_PATH_H
#define BASE_SEEN_PATH_H

/* The path by which this process can read the file. It is valid until the next call. */
const char *seen_path(const char *path);
void seen_path_use(const char *(*translate)(const char *path));

#endif
