#include "tracer/host_files/access_log.h"

#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

enum { LOG_BYTES_MAX = 32 << 20, FULL_PATH = 2 * PATH_MAX + 2 };

static void add(struct sim *s, const struct access *a)
{
	struct access_log *log = s->accesses;
	struct buf *out = &s->res->accesses;

	if (log->prepare)
		log->prepare(s, a);
	if (!s->cfg->log_accesses || log->full)
		return;
	log->full = out->len > LOG_BYTES_MAX;
	access_append(out, &(struct access){log->full ? ACCESS_OVERFLOW : a->kind, a->path, a->target});
}

static bool full_path(int dir, const char *name, char out[FULL_PATH])
{
	ssize_t n = 0;

	if (*name != '/') {
		n = view_path_of(dir, out);
		if (n <= 0 || *out != '/')
			return false;
		if (*name)
			out[n++] = '/';
	}
	snprintf(out + n, FULL_PATH - (size_t)n, "%s", name);
	return true;
}

uint64_t access_id(dev_t dev, ino_t ino)
{
	const uint64_t words[] = {dev, ino};

	return XXH3_64bits(words, sizeof words);
}

bool access_is_first(struct sim *s, enum access_kind kind, uint64_t id)
{
	struct access_log *log = s->accesses;

	if (!log || (log->full && !log->prepare) || map_get(&log->seen, id + kind))
		return false;
	map_put(&log->seen, id + kind, log);
	return true;
}

void access_note(struct sim *s, enum access_kind kind, int dir, const char *name)
{
	const int error = errno;
	char path[FULL_PATH];

	if (s->accesses && full_path(dir, name, path))
		add(s, &(struct access){kind, path, ""});
	errno = error;
}

void access_lookup(struct sim *s, int base, uint64_t base_id, const char *path)
{
	if (s->accesses &&
	    access_is_first(s, ACCESS_LOOKUP, XXH3_64bits_withSeed(path, strlen(path), *path == '/' ? 0 : base_id)))
		access_note(s, ACCESS_LOOKUP, base, path);
}

void access_lookup_at(struct sim *s, int base, const char *path)
{
	char full[FULL_PATH];

	if (s->accesses && full_path(base, path, full))
		access_lookup(s, -1, 0, full);
}

void access_alias(struct sim *s, int dir, const char *name, int target_dir, const char *target)
{
	char path[FULL_PATH], to[FULL_PATH];
	uint64_t id;

	if (!s->accesses || !full_path(dir, name, path) || !full_path(target_dir, target, to))
		return;
	id = XXH3_64bits_withSeed(path, strlen(path), XXH3_64bits(to, strlen(to)));
	if (access_is_first(s, ACCESS_ALIAS, id))
		add(s, &(struct access){ACCESS_ALIAS, path, to});
}

void access_root(struct sim *s, const char *path, const char *source)
{
	if (access_is_first(s, ACCESS_ROOT, XXH3_64bits(path, strlen(path))))
		add(s, &(struct access){ACCESS_ROOT, path, source});
}

void access_mount(struct sim *s, const char *path, const char *source)
{
	if (s->accesses)
		add(s, &(struct access){ACCESS_MOUNT, path, source});
}
