#include "tracer/sandbox/files.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/seen_path.h"
#include "base/whole_file.h"
#include "tracer/core/host/fds.h"
#include "tracer/guest/guest_files.h"
#include "tracer/sandbox/file_calls.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <unistd.h>

static const struct file_calls *calls = &kernel_calls;

void view_use_calls(const struct file_calls *others)
{
	calls = others;
}

int view_open(const char *path, int flags)
{
	return view_openat(AT_FDCWD, path, flags, 0);
}

int view_openat(int dir, const char *path, int flags, mode_t mode)
{
	return host_fds_note(calls->open(dir, path, &(struct open_how){.flags = (unsigned)flags, .mode = mode}));
}

int view_openat2(int dir, const char *path, const struct open_how *how)
{
	return host_fds_note(calls->open(dir, path, how));
}

int view_reopen(int fd, int flags)
{
	return host_fds_note(calls->reopen(fd, flags));
}

int view_dup(int fd)
{
	return host_fds_note(calls->dup(fd));
}

int view_read(const char *path, struct buf *out)
{
	return whole_file_read(AT_FDCWD, seen_path(path), out, SIZE_MAX);
}

int view_stat(const char *path, struct stat *st)
{
	return calls->stat(AT_FDCWD, path, st, 0);
}

int view_lstat(const char *path, struct stat *st)
{
	return calls->stat(AT_FDCWD, path, st, AT_SYMLINK_NOFOLLOW);
}

int view_fstat(int fd, struct stat *st)
{
	return calls->fstat(fd, st);
}

int view_fstatat(int dir, const char *path, struct stat *st, int flags)
{
	return calls->stat(dir, path, st, flags);
}

bool view_has_entry(int dir, const char *name)
{
	return !calls->stat(dir, name, &(struct stat){0}, AT_SYMLINK_NOFOLLOW);
}

int view_access(int fd, int mode)
{
	return calls->access(fd, mode);
}

unsigned view_rights(int fd)
{
	return calls->rights(fd);
}

ssize_t view_readlink(int fd, char *out, size_t size)
{
	return calls->read_link(fd, out, size);
}

int view_list(struct vdir *out, int fd)
{
	return calls->list(out, fd);
}

uint64_t view_mount_id(int dir, const char *name)
{
	return calls->mount_id(dir, name);
}

bool view_is_on_host(int fd)
{
	return calls->is_on_host(fd);
}

int view_path_of(int fd, char out[PATH_MAX])
{
	return calls->path_of(fd, out) < 0 ? -1 : (int)strlen(out);
}

char *view_realpath(const char *path)
{
	const int fd = view_open(path, O_PATH | O_CLOEXEC);
	char found[PATH_MAX];
	const bool ok = fd >= 0 && view_path_of(fd, found) > 0;

	close_keeping_errno(fd);
	return ok ? xstrdup(found) : NULL;
}

char *view_getcwd(char *out, size_t size)
{
	return calls->getcwd(out, size);
}

const char *view_shown_path(const char *real)
{
	return calls->shown_path(real);
}

int view_mkdirat(int dir, const char *path, mode_t mode)
{
	return calls->make(dir, path, S_IFDIR | (mode & ALLPERMS), NULL);
}

int view_mknodat(int dir, const char *path, mode_t mode)
{
	return calls->make(dir, path, mode, NULL);
}

int view_symlinkat(const char *target, int dir, const char *path)
{
	return calls->make(dir, path, S_IFLNK | ACCESSPERMS, target);
}

int view_link(int fd, int dir, const char *path)
{
	return calls->link(fd, dir, path);
}

int view_unlinkat(int dir, const char *path, int flags)
{
	return calls->unlink(dir, path, flags);
}

int view_renameat(int from_dir, const char *from, int to_dir, const char *to, unsigned flags)
{
	return calls->rename(from_dir, from, to_dir, to, flags);
}

void view_empty_dir(int dir)
{
	const int listed = view_reopen(dir, O_RDONLY | O_DIRECTORY);
	struct vdir names = {0};

	if (listed >= 0)
		view_list(&names, listed);
	close_keeping_errno(listed);
	for (size_t i = 0; i < names.n; i++) {
		const char *name = vdir_name(&names, i);
		int below;

		if (vdir_is_dots(name) || view_mount_id(dir, name) != view_mount_id(dir, ""))
			continue;
		below = view_openat(dir, name, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC, 0);
		if (below >= 0)
			view_empty_dir(below);
		close_keeping_errno(below);
		view_unlinkat(dir, name, below >= 0 ? AT_REMOVEDIR : 0);
	}
	vdir_clear(&names);
}

int view_bind_mount(int source, const char *path, bool read_only)
{
	return calls->bind_mount(source, path, read_only);
}

int view_chmod(int fd, mode_t mode)
{
	return calls->chmod(fd, mode);
}

int view_chown(int fd, uid_t uid, gid_t gid)
{
	return calls->chown(fd, uid, gid);
}

int view_set_times(int fd, const struct timespec times[2])
{
	return calls->set_times(fd, times);
}

ssize_t view_xattr(int fd, const struct xattr_call *x)
{
	return calls->xattr(fd, x);
}

/* ---- files that simrun adds ---- */

static int stamp(int dir, const char *path, struct timespec time)
{
	const int fd = view_openat(dir, path, O_PATH | O_NOFOLLOW | O_CLOEXEC, 0);
	const int rc = fd < 0 ? -1 : view_set_times(fd, (struct timespec[2]){time, time});

	close_keeping_errno(fd);
	return rc;
}

/* The present would not do: the clock of file systems may not have passed the run's start yet. */
static const struct timespec year_2200 = {.tv_sec = 7258118400};

int stamp_as_new(int dir, const char *path)
{
	return stamp(dir, path, year_2200);
}

int put_file(int dir, const char *path, const void *data, size_t size, mode_t mode)
{
	const int fd = view_openat(dir, path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
	const bool ok = fd >= 0 && !write_fully(fd, data, size) && !view_chmod(fd, mode) &&
			!view_set_times(fd, (struct timespec[2]){year_2200, year_2200});

	close_keeping_errno(fd);
	return ok ? 0 : -1;
}

int put_link(int dir, const char *path, const char *target)
{
	return view_symlinkat(target, dir, path) < 0 ? -1 : stamp_as_new(dir, path);
}

/* Where it cannot be put, programs built for Antithesis see that it is missing. */
void put_voidstar(int dir)
{
	struct stat st;
	const bool has_time = !stat(VOIDSTAR_DIR, &st);

	if (!put_file(dir, VOIDSTAR_NAME, voidstar_start, (size_t)(voidstar_end - voidstar_start), 0755) && has_time)
		stamp(dir, VOIDSTAR_NAME, st.st_mtim);
}
