/* Internal to the sandbox: what each sandbox supplies for files.h. */
#ifndef TRACER_SANDBOX_FILE_CALLS_H
#define TRACER_SANDBOX_FILE_CALLS_H

#include "tracer/sandbox/files.h"

struct file_calls {
	int (*open)(int dir, const char *path, const struct open_how *how);
	int (*reopen)(int fd, int flags);
	int (*dup)(int fd);
	int (*stat)(int dir, const char *path, struct stat *st, int flags);
	int (*fstat)(int fd, struct stat *st);
	int (*access)(int fd, int mode);
	unsigned (*rights)(int fd);
	ssize_t (*read_link)(int fd, char *out, size_t size);
	int (*list)(struct vdir *out, int fd);
	uint64_t (*mount_id)(int dir, const char *name);
	bool (*is_on_host)(int fd);
	int (*path_of)(int fd, char out[PATH_MAX]);
	char *(*getcwd)(char *out, size_t size);
	const char *(*shown_path)(const char *real);
	/* Creates a node of any type. `target` is that of a symbolic link. */
	int (*make)(int dir, const char *path, mode_t mode, const char *target);
	int (*link)(int fd, int dir, const char *path);
	int (*unlink)(int dir, const char *path, int flags);
	int (*rename)(int from_dir, const char *from, int to_dir, const char *to, unsigned flags);
	int (*bind_mount)(int source, const char *path, bool read_only);
	int (*chmod)(int fd, mode_t mode);
	int (*chown)(int fd, uid_t uid, gid_t gid);
	int (*set_times)(int fd, const struct timespec times[2]);
	ssize_t (*xattr)(int fd, const struct xattr_call *x);
};

/* The syscalls themselves. They serve in a mount namespace, and until a sandbox is entered. */
extern const struct file_calls kernel_calls;

void view_use_calls(const struct file_calls *calls);

#endif
