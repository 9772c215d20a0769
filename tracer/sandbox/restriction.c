#include "tracer/sandbox/restriction.h"

#include "base/map.h"
#include "base/mem.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/mount_table.h"
#include "tracer/sandbox/parts.h"
#include "tracer/core/sim.h"

#include <string.h>

struct restriction {
	struct restriction *next;
	char *path;
	char *warning; /* NULL: an exemption */
	bool hidden;
	bool has_exemptions;
	bool warned;
};

static struct restriction *all; /* the latest first; a later one is mounted over or below an earlier one */
static struct map last_names;   /* hashes of their last components: most paths are dismissed by these */

static uint64_t hash(const char *name, size_t n)
{
	uint64_t h = 14695981039346656037u; /* FNV-1a */

	while (n--)
		h = (h ^ (uint8_t)*name++) * 1099511628211u;
	return h;
}

static struct restriction *add(const char *path)
{
	struct restriction *r = xnew(struct restriction);

	r->path = xstrdup(path);
	r->next = all;
	all = r;
	return r;
}

static struct restriction *find(const char *path)
{
	for (struct restriction *r = all; r; r = r->next) {
		const char *rest = path_within(path, r->path);

		/* A directory that merely leads to something else is not touched by passing through it. */
		if (rest)
			return r->warning && (*rest || !r->has_exemptions) ? r : NULL;
	}
	return NULL;
}

struct restriction *restriction_add(const char *path, bool hidden, const char *reason)
{
	const char *name = strrchr(path, '/') + 1;
	struct restriction *r = add(path);

	r->hidden = hidden;
	r->warning = xasprintf("%s is %s in the sandbox: %s", path, hidden ? "hidden" : "read-only", reason);
	for (char *c = r->warning; *c; c++)
		if ((uint8_t)*c < ' ')
			*c = '?';
	map_put(&last_names, hash(name, strlen(name)), r);
	return r;
}

void restriction_exempt(const char *path)
{
	struct restriction *r = find(path);

	if (!r)
		return;
	r->has_exemptions = true;
	add(path);
}

const char *restriction_hiding(const char *path)
{
	const struct restriction *r = find(path);

	return r && r->hidden ? r->warning : NULL;
}

void restriction_warn(struct sim *s, struct restriction *r)
{
	if (!r || r->warned)
		return;
	r->warned = true;
	sim_warn(s, "%s", r->warning);
}

static bool names_one(const char *path)
{
	while (*path) {
		size_t n = strcspn(path, "/");

		if (n && map_get(&last_names, hash(path, n)))
			return true;
		path += n + (path[n] == '/');
	}
	return false;
}

/* Appends the components of `path` to the absolute path `full`, resolving "." and ".." by their text. */
static void append(char *full, const char *path)
{
	size_t len = strcmp(full, "/") ? strlen(full) : 0;

	while (*path) {
		size_t n = strcspn(path, "/");

		if (n == 2 && !strncmp(path, "..", 2)) {
			while (len && full[--len] != '/')
				continue;
		} else if (n > 1 || (n == 1 && *path != '.')) {
			full[len++] = '/';
			memcpy(full + len, path, n);
			len += n;
		}
		path += n + (path[n] == '/');
	}
	full[len] = 0;
}

void restriction_check(struct sim *s, int base, const char *path)
{
	char full[2 * PATH_MAX + 2];

	if (!all || !names_one(path))
		return;
	full[0] = 0;
	if (*path != '/' && view_path_of(base, full) < 0)
		return;
	append(full, path);
	restriction_warn(s, find(full));
}
