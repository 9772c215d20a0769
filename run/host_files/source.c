#include "run/host_files/source.h"

#include "base/mem.h"
#include "image/name.h"
#include "image/store.h"
#include "run/host_files/roots.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/openat2.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static void add_joined(struct strvec *out, const char *dir, const char *rest)
{
	char *path = input_path_join(dir, rest);

	strvec_add(out, path);
	free(path);
}

/*
 * A run that starts in a subdirectory of a repository reads files above its own directory. They have moved with it if
 * the directories in between have kept their names. Otherwise the recorded path is the better guess.
 */
static void add_relatives(const struct inputs *in, const char *path, struct strvec *out)
{
	char *then = xstrdup(in->directory), *now = xstrdup(in->checkout);
	const char *rest = NULL;
	bool same_names = true;

	while (!rest) {
		char *then_cut = strrchr(then, '/'), *now_cut = strrchr(now, '/');

		if (then_cut == then || now_cut == now)
			break;
		same_names &= !strcmp(then_cut, now_cut);
		*then_cut = *now_cut = 0;
		rest = input_path_below(path, then);
	}
	if (rest && same_names)
		add_joined(out, now, rest);
	if (!rest || !same_names || strcmp(then, now) != 0)
		strvec_add(out, path);
	if (rest && !same_names && strcmp(then, now) != 0)
		add_joined(out, now, rest);
	free(then);
	free(now);
}

static void add_host_paths(const struct inputs *in, const char *path, struct strvec *out)
{
	const char *home = getenv("HOME"), *rest = input_path_below(path, in->cwd);

	if (!rest)
		rest = input_path_below(path, in->directory);
	if (rest && in->checkout)
		add_joined(out, in->checkout, rest);
	else if (in->checkout)
		add_relatives(in, path, out);
	else
		strvec_add(out, path);
	if (rest || !home || *home != '/' || !in->home || strlen(in->home) < 2 || !strcmp(home, in->home))
		return;
	rest = input_path_below(path, in->home);
	if (rest)
		add_joined(out, home, rest);
}

int input_root_find(const struct inputs *in, struct input_root *r)
{
	struct strvec sources = {0};

	if (!r->searched && image_name_in_engine(r->source))
		strvec_add(&sources, r->source);
	else if (!r->searched)
		add_host_paths(in, r->source, &sources);
	r->searched = true;
	for (size_t i = 0; i < sources.n && (!i || r->error.code == ENOENT); i++) {
		r->error = (struct err){0};
		image_store_get(&r->image, sources.v[i], &r->error);
	}
	strvec_clear(&sources);
	return r->image.dir ? 0 : -1;
}

static bool get_by_id(struct image *out, const char *scheme, const char *id, const char *expected)
{
	char *source = xasprintf("%s%s", scheme, id);
	const bool found = !image_store_get(out, source, &(struct err){0}) && out->id && !strcmp(out->id, expected);

	if (!found)
		image_clear(out);
	free(source);
	return found;
}

bool input_root_find_recorded(const struct input_root *r, struct image *out)
{
	*out = (struct image){0};
	return r->id && (get_by_id(out, IMAGE_OF_CACHE, r->id, r->id) ||
			 (r->engine_id && get_by_id(out, IMAGE_OF_ENGINE, r->engine_id, r->id)));
}

/* Adds the host paths that may hold what guests see at `path`, the likeliest first. */
static void input_sources(const struct inputs *in, const char *path, struct strvec *out)
{
	struct input_root *root = input_root_at(in, path);

	if (!root)
		add_host_paths(in, path, out);
	else if (!input_root_find(in, root))
		add_joined(out, root->image.dir, path + strlen(root->path));
}

int input_locate(const struct inputs *in, int root, const char *path, struct stat *st)
{
	struct open_how how = {.flags = O_PATH | O_NOFOLLOW | O_CLOEXEC, .resolve = RESOLVE_IN_ROOT};
	struct strvec sources = {0};
	int fd = -1, error = ENOENT;

	input_sources(in, path, &sources);
	for (size_t i = 0; fd < 0 && i < sources.n; i++) {
		do /* EAGAIN: a rename anywhere on the machine raced with the lookup of ".." */
			fd = (int)syscall(SYS_openat2, root, sources.v[i], &how, sizeof how);
		while (fd < 0 && errno == EAGAIN);
		if (fd < 0 && errno == EACCES)
			error = EACCES;
	}
	strvec_clear(&sources);
	if (fd >= 0 && fstat(fd, st) < 0) {
		close(fd);
		fd = -1;
	}
	errno = error;
	return fd;
}

int input_open_unchanged(const struct inputs *in, const struct input *f)
{
	struct strvec sources = {0};
	int fd = -1;

	input_sources(in, f->path, &sources);
	for (size_t i = 0; f->has_digest && fd < 0 && i < sources.n; i++) {
		uint64_t digest;
		struct stat st;

		if (stat(sources.v[i], &st) < 0 || !S_ISREG(st.st_mode) || st.st_size != f->size)
			continue;
		fd = open(sources.v[i], O_RDONLY | O_NONBLOCK | O_CLOEXEC);
		if (fd >= 0 && (input_digest(fd, -1, &digest) != f->size || digest != f->digest)) {
			close(fd);
			fd = -1;
		}
	}
	strvec_clear(&sources);
	return fd;
}

char *input_link_target(int fd)
{
	char target[PATH_MAX];
	const ssize_t n = readlinkat(fd, "", target, sizeof target - 1);

	return n < 0 ? NULL : xstrndup(target, (size_t)n);
}
