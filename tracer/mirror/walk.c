/*
 * The record holds the state before the run, so a path may lead through names that only the run created. The walk goes
 * on through them by their text, because ".." or an alias can lead back to the host's files. A name may have been
 * several aliases in turn, and the walk follows all of them.
 */
#include "tracer/mirror/walk.h"

#include "kernel/abi/node_roots.h"
#include "base/mem.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

enum { BRANCHES_MAX = 256 }; /* links and aliases that one access may follow */

static uint64_t path_key(const char *path)
{
	size_t n = strlen(path);

	while (n > 1 && path[n - 1] == '/')
		n--;
	/* The log writes an entry of the root directory with two slashes. */
	return path[1] == '/' ? XXH3_64bits(path + 1, n - 1) : XXH3_64bits(path, n);
}

static void add_alias(struct map *aliases, const struct access *a)
{
	struct strvec *targets = map_get(aliases, path_key(a->path));

	if (!targets) {
		targets = xnew(struct strvec);
		map_put(aliases, path_key(a->path), targets);
	}
	strvec_add(targets, a->target);
}

/* Queues the path that results if `path` is a link to `target`, and `rest` follows it. */
static void branch(struct strvec *queue, const char *path, const char *target, const char *rest)
{
	const size_t root_len = node_root_length(target) ? 0 : node_root_length(path); /* an image's links stay in it */
	const int dir_len = *target == '/' ? (int)root_len : (int)(strrchr(path, '/') + 1 - path);
	char *next;

	if (queue->n >= BRANCHES_MAX)
		return;
	next = xasprintf("%.*s%s%s", dir_len, path, target, rest);
	if (!strvec_has(queue, next))
		strvec_add(queue, next);
	free(next);
}

static struct input *entry_of(struct input_walk *w, const char *path)
{
	struct input *f = inputs_find(w->in, path);
	const struct input *parent = f ? NULL : inputs_parent(w->in, path);

	if (parent && S_ISDIR(parent->mode) && !input_path_is_simulated(path))
		f = w->discover(w->ctx, parent, path);
	if (f)
		f->use = MAX(f->use, INPUT_STAT);
	return f;
}

/* The entry at which `rest` ends, or NULL. */
static struct input *follow(struct input_walk *w, const char *rest, struct strvec *queue)
{
	char path[PATH_MAX] = "";
	size_t len = 0;

	while (*(rest += strspn(rest, "/"))) {
		const size_t n = strcspn(rest, "/");
		const struct strvec *targets;
		const struct input *f;

		if (n <= 2 && strspn(rest, ".") == n) {
			const size_t root_len = node_root_length(path);

			while (n == 2 && len > root_len && path[--len] != '/')
				continue;
			path[len] = 0;
			rest += n;
			continue;
		}
		if (n > NAME_MAX || len + n + 2 > sizeof path)
			return NULL;
		path[len++] = '/';
		memcpy(path + len, rest, n);
		len += n;
		path[len] = 0;
		rest += n;
		targets = w->aliases.len ? map_get(&w->aliases, path_key(path)) : NULL;
		for (size_t i = 0; targets && i < targets->n; i++)
			branch(queue, path, targets->v[i], rest);
		targets = w->mounts.len ? map_get(&w->mounts, path_key(path)) : NULL;
		for (size_t i = 0; targets && i < targets->n; i++)
			branch(queue, "/", targets->v[i], rest); /* a mount, unlike a link, leads out of an image */
		f = entry_of(w, path);
		if (f && f->target) {
			branch(queue, path, f->target, rest);
			return NULL;
		}
	}
	return inputs_find(w->in, len ? path : "/");
}

void input_walk(struct input_walk *w, const struct access *a)
{
	struct strvec queue = {0};

	if (a->kind == ACCESS_ALIAS || a->kind == ACCESS_MOUNT) {
		add_alias(a->kind == ACCESS_ALIAS ? &w->aliases : &w->mounts, a);
		return;
	}
	strvec_add(&queue, a->path);
	for (size_t i = 0; i < queue.n; i++) {
		struct input *f = follow(w, queue.v[i], &queue);

		if (f && a->kind != ACCESS_LOOKUP && a->kind != ACCESS_ROOT && (S_ISREG(f->mode) || S_ISDIR(f->mode)))
			w->read(w->ctx, f, a->kind == ACCESS_EXECUTE ? INPUT_EXECUTED : INPUT_READ);
	}
	strvec_clear(&queue);
}
