#include "run/host_files/record.h"

#include "base/array.h"
#include "base/mem.h"
#include "image/store.h"
#include "kernel/abi/guest_paths.h"
#include "run/config/paths.h"
#include "run/host_files/roots.h"
#include "run/sandbox.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

static void input_free(struct input *f)
{
	free(f->path);
	free(f->target);
	free(f->text);
	free(f);
}

void inputs_clear(struct inputs *in)
{
	for (size_t i = 0; i < in->n; i++)
		input_free(in->v[i]);
	free(in->v);
	map_clear(&in->by_path);
	free(in->directory);
	free(in->cwd);
	free(in->home);
	free(in->kernel);
	free(in->archive);
	free(in->checkout);
	strvec_clear(&in->hidden);
	input_roots_clear(in);
	input_changes_clear(&in->changes);
	*in = (struct inputs){0};
}

/* The key that holds the path, or the free one that would. */
static uint64_t key_of(const struct inputs *in, const char *path, size_t len)
{
	uint64_t key = XXH3_64bits(path, len);
	const struct input *f;

	while ((f = map_get(&in->by_path, key)) && (strncmp(f->path, path, len) != 0 || f->path[len]))
		key++;
	return key;
}

struct input *inputs_find(const struct inputs *in, const char *path)
{
	return map_get(&in->by_path, key_of(in, path, strlen(path)));
}

struct input *inputs_parent(const struct inputs *in, const char *path)
{
	const char *slash = strrchr(path, '/');

	if (!slash || !path[1])
		return NULL;
	return map_get(&in->by_path, key_of(in, path, MAX((size_t)(slash - path), 1)));
}

static void append(struct inputs *in, struct input *f)
{
	map_put(&in->by_path, key_of(in, f->path, strlen(f->path)), f);
	in->v[in->n++] = f;
}

struct input *inputs_add(struct inputs *in, const char *path)
{
	struct input *f = xnew(struct input);

	f->path = xstrdup(path);
	in->v = array_grow(in->v, in->n + 1, sizeof(struct input *));
	append(in, f);
	return f;
}

void inputs_filter(struct inputs *in, bool (*keep)(struct input *f, void *ctx), void *ctx)
{
	const size_t n = in->n;

	map_clear(&in->by_path);
	in->n = 0;
	for (size_t i = 0; i < n; i++) {
		if (keep(in->v[i], ctx))
			append(in, in->v[i]);
		else
			input_free(in->v[i]);
	}
}

void input_set_stat(struct input *f, const struct stat *st)
{
	f->mode = st->st_mode;
	f->uid = st->st_uid;
	f->gid = st->st_gid;
	f->size = S_ISREG(st->st_mode) ? st->st_size : 0;
	f->mtime = S_ISDIR(st->st_mode) ? (struct timespec){0} : st->st_mtim; /* guests never see a directory's */
}

bool input_needs_content(const struct input *f)
{
	return S_ISREG(f->mode) && f->use >= INPUT_READ && !f->text &&
	       strcmp(f->path, VOIDSTAR_DIR "/" VOIDSTAR_NAME) != 0;
}

bool inputs_hides(const struct inputs *in, const char *path)
{
	const char *const roots[] = {in->cwd, in->directory};
	const char *in_checkout = input_path_below(path, in->cwd);

	if (image_store_has_name(strrchr(path, '/') + 1) || is_scratch_name(strrchr(path, '/') + 1))
		return true;
	for (size_t i = 0; i < ARRAY_LEN(roots); i++) {
		const char *rest = input_path_below(path, roots[i]);

		if (rest && input_path_below(rest, "/" RUNDIR_PARENT))
			return true;
	}
	for (size_t i = 0; i < in->hidden.n; i++) {
		const char *rest = input_path_below(in->hidden.v[i], in->directory);

		if (input_path_below(path, in->hidden.v[i]) ||
		    (rest && in_checkout && input_path_below(in_checkout, rest)))
			return true;
	}
	return false;
}

void input_changes_add(struct input_changes *l, enum input_change_kind kind, const char *path)
{
	ARRAY_APPEND(l->v, l->n, (struct input_change){kind, xstrdup(path)});
}

void input_changes_clear(struct input_changes *l)
{
	for (size_t i = 0; i < l->n; i++)
		free(l->v[i].path);
	free(l->v);
	*l = (struct input_changes){0};
}

const char *input_path_below(const char *path, const char *dir)
{
	const size_t n = strcmp(dir, "/") ? strlen(dir) : 0;

	return !strncmp(path, dir, n) && (!path[n] || path[n] == '/') ? path + n : NULL;
}

char *input_path_join(const char *dir, const char *name)
{
	name += *name == '/';
	return xasprintf("%s%s%s", dir, *name && dir[1] ? "/" : "", name);
}

bool input_path_is_simulated(const char *path)
{
	return input_path_below(path, "/proc") || input_path_below(path, "/sys") || input_path_below(path, "/dev");
}

int64_t input_digest(int fd, int copy, uint64_t *digest)
{
	enum { CHUNK = 128 << 10 };
	XXH3_state_t *state = XXH3_createState();
	char *chunk = xmalloc(CHUNK);
	int64_t size = 0;
	ssize_t n;

	ENSURE(state);
	XXH3_64bits_reset(state);
	while ((n = TEMP_FAILURE_RETRY(pread(fd, chunk, CHUNK, size))) > 0) {
		if (copy >= 0 && (n = TEMP_FAILURE_RETRY(write(copy, chunk, (size_t)n))) < 0)
			break;
		XXH3_64bits_update(state, chunk, (size_t)n);
		size += n;
	}
	*digest = XXH3_64bits_digest(state);
	XXH3_freeState(state);
	free(chunk);
	return n < 0 ? -1 : size;
}
