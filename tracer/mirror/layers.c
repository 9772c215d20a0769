/* The files and mounts of a mirror. Its lower layer is a tmpfs, or a scratch directory, that only this run has. */
#include "tracer/mirror/state.h"

#include "base/whole_file.h"
#include "kernel/abi/node_roots.h"
#include "base/io.h"
#include "base/mem.h"
#include "tracer/guest/guest_files.h"
#include "tracer/sandbox/builder.h"
#include "tracer/sandbox/own_binary.h"
#include "tracer/sandbox/view.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <unistd.h>

#define LOWER SCRATCH "/mirror"

/* Every directory on the way is one of the record, so no link can lead out of the layer. */
static const char *in_layer(const struct input *f)
{
	static char moved[sizeof MIRROR_ROOTS + PATH_MAX];

	if (!input_path_below(f->path, NODE_ROOTS))
		return f->path[1] ? f->path + 1 : ".";
	snprintf(moved, sizeof moved, MIRROR_ROOTS "%s", f->path);
	return moved;
}

static int set_times(const struct input *f)
{
	return utimensat(sandbox.host, in_layer(f), (struct timespec[2]){f->mtime, f->mtime}, AT_SYMLINK_NOFOLLOW);
}

int mirror_fill(const struct input *f, int from, int64_t offset)
{
	const int fd = openat(sandbox.host, in_layer(f), O_WRONLY | O_NOFOLLOW | O_CLOEXEC);
	const off_t end = offset + f->size;
	off_t at = offset;
	ssize_t n = fd < 0 ? -1 : 1;

	while (n > 0 && at < end)
		n = TEMP_FAILURE_RETRY(sendfile(fd, from, &at, (size_t)(end - at)));
	close_keeping_errno(fd);
	return n < 0 ? -1 : set_times(f);
}

/* Any simrun binary will do where guests only ran the built-in tool. */
static int fill_with_simrun(const struct input *f)
{
	const int fd = own_binary_open();
	struct input own = *f;
	struct stat st;
	int rc = fd < 0 ? -1 : fstat(fd, &st);

	if (!rc) {
		own.size = st.st_size;
		rc = mirror_fill(&own, fd, 0);
	}
	close_keeping_errno(fd);
	return rc;
}

static int write_file(const struct input *f, const void *data, size_t size)
{
	return whole_file_write(sandbox.host, in_layer(f), O_CREAT | O_EXCL, 0600, data, size);
}

static int create_file(const struct mirror *mirror, struct input *f)
{
	const bool stored = f->stored;
	int fd, rc;

	f->stored = true;
	if (f->text)
		return write_file(f, f->text, strlen(f->text));
	if (!stored && !strcmp(f->path, VOIDSTAR_DIR "/" VOIDSTAR_NAME))
		return write_file(f, voidstar_start, (size_t)(voidstar_end - voidstar_start));
	f->stored = stored || f->simrun;
	fd = openat(sandbox.host, in_layer(f), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	rc = fd < 0 ? -1 : ftruncate(fd, f->size);
	close_keeping_errno(fd);
	if (rc < 0 || !f->stored)
		return rc;
	return stored ? mirror_fill(f, mirror->in->store, f->offset) : fill_with_simrun(f);
}

static int create_node(const struct mirror *mirror, struct input *f)
{
	switch (f->mode & S_IFMT) {
	case S_IFREG:
		return create_file(mirror, f);
	case S_IFDIR:
		return f->path[1] ? mkdirat(sandbox.host, in_layer(f), 0700) : 0;
	case S_IFLNK:
		return symlinkat(f->target, sandbox.host, in_layer(f));
	case S_IFIFO:
	case S_IFSOCK:
		return mknodat(sandbox.host, in_layer(f), (f->mode & S_IFMT) | 0600, 0);
	default: /* a device is only a name here */
		return mknodat(sandbox.host, in_layer(f), S_IFREG | 0600, 0);
	}
}

int mirror_create(const struct mirror *mirror, struct input *f)
{
	mode_t mode = f->mode & 07777;

	if (create_node(mirror, f) < 0 ||
	    (sandbox.privileged && fchownat(sandbox.host, in_layer(f), f->uid, f->gid, AT_SYMLINK_NOFOLLOW) < 0))
		return -1;
	/* An ordinary user owns the whole layer, so the owner's bits are the rights that the recorded user had. */
	if (mirror->in->uid && (f->foreign || S_ISDIR(f->mode)))
		mode = (mode & ~(mode_t)S_IRWXU) | (f->rights & 7) << 6;
	if (sandbox.plain) /* it takes the mode from the record, and has no capability to override the real one */
		mode = (f->mode & ACCESSPERMS) | S_IRUSR | S_IWUSR |
		       (S_ISDIR(f->mode) || (f->mode & 0111) ? S_IXUSR : 0);
	if (!S_ISLNK(f->mode) && fchmodat(sandbox.host, in_layer(f), mode, 0) < 0)
		return -1;
	return set_times(f);
}

static int mount_overlay(struct builder *b, const struct input *f)
{
	struct part part = {.kind = PART_OVERLAY, .mount_point = true, .lower = f->path, .number = sandbox.names++};
	char *where = input_path_join("root", f->path);
	const char *name;
	const int dir = open_parent_below(sandbox.scratch, where, &name), lower = open_below(sandbox.host, f->path);
	struct stat st;
	int rc = -1;

	part.flags = (f->read_only && f->path[1] ? MS_RDONLY : 0) | (f->no_exec ? MS_NOEXEC : 0);
	if (dir >= 0 && lower >= 0 && !fstat(lower, &st) && !upper_prepare(b, &part, lower, &st) &&
	    !overlay_mount(&part, dir, name) && part_register(&part, dir, name))
		rc = own_device_at(dir, name);
	close_keeping_errno(dir);
	close_keeping_errno(lower);
	free(where);
	return rc;
}

static int make_layer(void)
{
	if (sandbox.plain)
		return mkdirat(sandbox.scratch, "mirror", 0755) < 0 ? -1 : open_below(sandbox.scratch, "mirror");
	if (mkdir(SANDBOX_ROOT, 0755) < 0 || mkdir(LOWER, 0755) < 0 ||
	    mount("mirror", LOWER, "tmpfs", MS_NODEV | MS_NOSUID, "mode=755") < 0 || own_device_at(AT_FDCWD, LOWER) < 0)
		return -1;
	return open(LOWER, O_PATH | O_DIRECTORY | O_CLOEXEC);
}

int mirror_build(struct builder *b)
{
	static const char *const simulated[] = {"dev", "proc", "sys"};
	struct mirror *mirror = b->tree->ctx;
	const struct inputs *in = mirror->in;

	mirror->host = sandbox.host;
	sandbox.host = make_layer();
	if (sandbox.host < 0)
		return err_set(b->e, errno, "cannot create a directory for the recorded files");
	for (size_t i = 0; i < ARRAY_LEN(simulated); i++)
		mkdirat(sandbox.host, simulated[i], 0755);
	for (size_t i = 0; i < in->n; i++)
		if (in->v[i]->mode && mirror_create(mirror, in->v[i]) < 0)
			return err_set(b->e, errno, "cannot add the recorded %s to the sandbox", in->v[i]->path);
	for (size_t i = 0; i < in->n; i++)
		if (!sandbox.plain && S_ISDIR(in->v[i]->mode) && (in->v[i]->mount || !i) &&
		    !node_root_length(in->v[i]->path) && mount_overlay(b, in->v[i]) < 0)
			return err_set(b->e, errno, "cannot mount the recorded %s", in->v[i]->path);
	return 0;
}
