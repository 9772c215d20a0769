#include "tracer/mirror/import.h"

#include "kernel/abi/node_roots.h"
#include "base/io.h"
#include "base/mem.h"
#include "binary/simrun_note.h"
#include "run/host_files/source.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/remount.h"
#include "tracer/sandbox/shared_dir.h"
#include "tracer/sandbox/substitute.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

static void note_lacking(struct mirror *mirror, const char *path)
{
	if (!mirror->lacking)
		mirror->lacking = xstrdup(path);
}

static void cannot_copy(struct mirror *mirror, const char *path)
{
	sim_verdict(mirror->sim, CLASS_HARNESS, "cannot copy %s into the sandbox: %s", path, strerror(errno));
}

static bool is_shared(const char *path)
{
	for (size_t i = 0; i < SHARED_DIRS; i++)
		if (!strcmp(path, shared_dir_path[i]))
			return true;
	return false;
}

static bool is_simrun(int fd, const struct stat *st)
{
	const int readable = tool_may_be_simrun(st) ? reopen_fd(fd, O_RDONLY) : -1;
	const bool found = readable >= 0 && tool_is_simrun(readable);

	close_keeping_errno(readable);
	return found;
}

static void copy_content(struct mirror *mirror, struct input *f, int host)
{
	const int from = reopen_fd(host, O_RDONLY | O_NONBLOCK);
	struct elevation el;

	if (from < 0)
		return;
	if (!elevation_begin(&el)) {
		f->stored = !mirror_fill(f, from, 0);
		elevation_end(&el);
	}
	if (!f->stored)
		cannot_copy(mirror, f->path);
	close(from);
}

static struct input *copy_entry(struct mirror *mirror, const struct input *parent, const char *path)
{
	struct input *f = inputs_add(mirror->in, path);
	struct elevation el;
	struct stat st;
	const int fd = inputs_hides(mirror->in, path) ? -1 : input_locate(mirror->in, mirror->host, path, &st);
	int rc;

	if (fd < 0 || (S_ISLNK(st.st_mode) && !(f->target = input_link_target(fd)))) {
		close_keeping_errno(fd);
		return f;
	}
	input_set_stat(f, &st);
	f->device = parent->device;
	if (mirror->in->uid && node_root_length(path))
		f->uid = f->gid = 0; /* the user has unpacked it */
	f->foreign = original_is_foreign(fd, &st);
	f->rights = original_rights(fd);
	rc = elevation_begin(&el);
	if (!rc) {
		rc = mirror_create(mirror, f);
		elevation_end(&el);
	}
	if (rc < 0)
		cannot_copy(mirror, path);
	/* The built-in tool replaces a simrun binary without a guest reading it. */
	else if (is_simrun(fd, &st))
		copy_content(mirror, f, fd);
	/* This fails if the run has removed or renamed a directory on the way. */
	mirror_disguise_file(f, &st);
	close(fd);
	return f;
}

struct input *import_entry(void *ctx, const struct input *parent, const char *path)
{
	struct mirror *mirror = ctx;
	const bool scratch = is_shared(parent->path) || !strcmp(parent->path, mirror->in->cwd);
	struct input *f;

	if ((parent->use >= INPUT_READ && !is_shared(parent->path)) || (mirror->in->uid && !(parent->rights & X_OK)))
		return NULL;
	if (mirror->in->archive && is_shared(parent->path))
		return NULL;
	f = copy_entry(mirror, parent, path);
	/* Programs create their files in these directories, under names that vary. */
	if (mirror->in->archive && !f->mode && !scratch && !inputs_hides(mirror->in, path))
		note_lacking(mirror, path);
	return f;
}

static void copy_entries(struct mirror *mirror, const struct input *dir, int host)
{
	const int fd = reopen_fd(host, O_RDONLY | O_DIRECTORY);
	struct vdir names = {0};

	if (fd >= 0)
		vdir_read(&names, fd);
	for (size_t i = 0; i < names.n; i++) {
		char *path = input_path_join(dir->path, vdir_name(&names, i));

		if (!vdir_is_dots(vdir_name(&names, i)) && !inputs_find(mirror->in, path) &&
		    !input_path_is_simulated(path))
			copy_entry(mirror, dir, path);
		free(path);
	}
	vdir_clear(&names);
	close_keeping_errno(fd);
}

/*
 * overlayfs may have copied the file up while it was a hole. Its zeros then get the host's bytes; anything else in it
 * is what guests have written since.
 */
static void repair_copy(struct mirror *mirror, const struct input *f, int host)
{
	const int from = reopen_fd(host, O_RDONLY | O_NONBLOCK);
	const int seen = view_open(mirror->access->path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	char want[16384], have[sizeof want];
	struct stat st = {0};
	int to = -1;

	if (from >= 0 && seen >= 0)
		fstat(seen, &st);
	for (off_t at = 0; at < MIN(f->size, st.st_size); at += (off_t)sizeof want) {
		const ssize_t wanted = pread(from, want, sizeof want, at);
		const ssize_t n = wanted > 0 ? pread(seen, have, (size_t)wanted, at) : 0;

		if (n <= 0 || !memcmp(want, have, (size_t)n))
			continue;
		for (ssize_t i = 0; i < n; i++)
			if (!have[i])
				have[i] = want[i];
		if (to < 0)
			to = view_reopen(seen, O_WRONLY);
		if (pwrite(to, have, (size_t)n, at) != n)
			cannot_copy(mirror, f->path);
	}
	if (to >= 0)
		view_set_times(to, (struct timespec[2]){st.st_atim, st.st_mtim});
	close_keeping_errno(to);
	close_keeping_errno(seen);
	close_keeping_errno(from);
}

void import_content(void *ctx, struct input *f, enum input_use use)
{
	struct mirror *mirror = ctx;
	struct elevation el;
	struct stat st;
	int fd;

	if (S_ISDIR(f->mode) ? f->use >= INPUT_READ || is_shared(f->path) : f->stored)
		return;
	fd = input_locate(mirror->in, mirror->host, f->path, &st);
	if (fd >= 0 && S_ISDIR(f->mode) && S_ISDIR(st.st_mode)) {
		copy_entries(mirror, f, fd);
		f->use = INPUT_READ;
	} else if (fd >= 0 && S_ISREG(f->mode) && S_ISREG(st.st_mode) && st.st_size == f->size) {
		copy_content(mirror, f, fd);
		if (f->stored && !elevation_begin(&el)) {
			repair_copy(mirror, f, fd);
			elevation_end(&el);
		}
	}
	if (S_ISDIR(f->mode) ? f->use < INPUT_READ && mirror->in->archive : !f->stored)
		note_lacking(mirror, f->path);
	else if (mirror->in->archive)
		sim_warn(mirror->sim, "files that are not in the archive were read from this machine");
	close_keeping_errno(fd);
}
