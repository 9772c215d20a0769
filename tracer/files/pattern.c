#include "tracer/files/pattern.h"

#include "base/mem.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/mount_table.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

static const char *after_component(const char *path)
{
	path += strcspn(path, "/");
	return path + strspn(path, "/");
}

/* Takes over `dir`. A component that does not exist yet is taken as written. */
static char *descend(char *dir, const char *name, size_t n)
{
	char *next, *real;

	if (n == 1 && name[0] == '.')
		return dir;
	if (n == 2 && name[0] == '.' && name[1] == '.') {
		dir[MAX(strrchr(dir, '/') - dir, 1)] = 0;
		return dir;
	}
	next = xasprintf("%s/%.*s", dir[1] ? dir : "", (int)n, name);
	free(dir);
	real = view_realpath(next);
	if (!real)
		return next;
	free(next);
	return real;
}

void pattern_init(struct pattern *p, const char *text, const char *cwd, bool literal)
{
	p->base = xstrdup(*text == '/' ? "/" : cwd);
	for (text += strspn(text, "/"); *text; text = after_component(text)) {
		const size_t n = strcspn(text, "/");

		if (!literal && strcspn(text, "*?[\\") < n)
			break;
		p->base = descend(p->base, text, n);
	}
	p->glob = xstrdup(text);
}

void pattern_clear(struct pattern *p)
{
	free(p->base);
	free(p->glob);
}

static bool component_matches(const char *glob, const char *path)
{
	char *pattern = xstrndup(glob, strcspn(glob, "/")), *name = xstrndup(path, strcspn(path, "/"));
	const bool matches = strcmp(pattern, name) == 0 || fnmatch(pattern, name, 0) == 0;

	free(pattern);
	free(name);
	return matches;
}

static const char *match(const char *glob, const char *path)
{
	if (!*glob)
		return path;
	if (strcspn(glob, "/") != 2 || strncmp(glob, "**", 2) != 0)
		return *path && component_matches(glob, path) ? match(after_component(glob), after_component(path))
							      : NULL;
	for (; *path; path = after_component(path)) {
		const char *rest = match(after_component(glob), path);

		if (rest)
			return rest;
	}
	return NULL;
}

const char *pattern_match(const struct pattern *p, const char *path)
{
	const char *rest = path_within(path, p->base);

	return rest ? match(p->glob, rest) : NULL;
}
