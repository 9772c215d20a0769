/* Internal to the plain sandbox: its members of struct file_calls. */
#ifndef TRACER_SANDBOX_PLAIN_CALLS_H
#define TRACER_SANDBOX_PLAIN_CALLS_H

#include "tracer/sandbox/file_calls.h"

struct mapping;

/* open.c */
int plain_open(int dir, const char *path, const struct open_how *how);
int plain_reopen(int fd, int flags);

/* descriptors.c */
int plain_dup(int fd);

/* binds.c */
int plain_bind_mount(int source, const char *path, bool read_only);

/* entries.c */
int plain_make(int dir, const char *path, mode_t mode, const char *target);
int plain_link(int fd, int dir, const char *path);
int plain_unlink(int dir, const char *path, int flags);
int plain_rename(int from_dir, const char *from, int to_dir, const char *to, unsigned flags);

/* attributes.c */
int plain_chmod(int fd, mode_t mode);
int plain_chown(int fd, uid_t uid, gid_t gid);
int plain_set_times(int fd, const struct timespec times[2]);
ssize_t plain_xattr(int fd, const struct xattr_call *x);

/* describe.c */
int plain_stat(int dir, const char *path, struct stat *st, int flags);
int plain_fstat(int fd, struct stat *st);
int plain_access(int fd, int mode);
unsigned plain_rights(int fd);
ssize_t plain_read_link(int fd, char *out, size_t size);
int plain_list(struct vdir *out, int fd);
uint64_t plain_mount_id(int dir, const char *name);
bool plain_is_on_host(int fd);

/* paths.c */
int plain_path_of(int fd, char out[PATH_MAX]);
char *plain_getcwd(char *out, size_t size);
const char *plain_shown_path(const char *real);
const char *plain_real_path(const char *path);         /* for seen_path() */
void plain_show_mapping(struct mapping *m, pid_t pid); /* for maps_next() */

#endif
