#include "store/pack/tracked.h"

#include "base/mem.h"
#include "run/host_files/record.h"
#include "store/pack/query.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

struct entry {
	char *path;
	enum tracking state;
	struct entry *namesake;
};

static uint64_t path_key(const char *path)
{
	return XXH3_64bits(path, strlen(path));
}

static uint64_t stem_key(const char *path)
{
	const char *name = basename(path);

	return XXH3_64bits(name, *name ? 1 + strcspn(name + 1, ".") : 0);
}

/* Returns the nearest directory at or above `path` that has a .git, which the caller frees; or NULL. */
static char *repository_of(const char *path)
{
	char *dir = xstrdup(path);

	for (char *end = strchr(dir, 0); end && end > dir; end = strrchr(dir, '/')) {
		char *git;
		bool found;

		*end = 0;
		git = input_path_join(dir, ".git");
		found = !access(git, F_OK);
		free(git);
		if (found)
			return dir;
	}
	free(dir);
	return NULL;
}

/* Records the state of a file, and takes ownership of `path`. If the file is listed twice, TRACKED_BUT_CHANGED wins. */
static void record_state(struct tracked *t, char *path, enum tracking state)
{
	struct entry *x = map_get(&t->by_path, path_key(path));

	if (x) {
		x->state = MAX(x->state, state);
		free(path);
		return;
	}
	x = xnew(struct entry);
	*x = (struct entry){path, state, map_get(&t->by_stem, stem_key(path))};
	map_put(&t->by_path, path_key(path), x);
	map_put(&t->by_stem, stem_key(path), x);
}

/*
 * Records the repository's files that match the two pathspecs, which may be NULL. Unmodified files get `state`, and the
 * others TRACKED_BUT_CHANGED. Returns 0 or -1. In the output of git ls-files -v, the tag "H" marks an ordinary file,
 * which is listed again as "C" if it is modified.
 */
static int list_files(struct tracked *t, const char *top, const char *first, const char *second, enum tracking state)
{
	const char *const argv[] = {"git", "-C",  top,    "-c", "core.fsmonitor=", "ls-files", "-zvcm",
				    "--",  first, second, NULL};
	struct buf out = {0};
	const int rc = pack_query(argv, &out, &t->error);

	for (size_t at = 0; !rc && at + 2 < out.len; at += strlen(out.data + at) + 1)
		record_state(t, input_path_join(top, out.data + at + 2),
			     out.data[at] == 'H' ? state : TRACKED_BUT_CHANGED);
	buf_clear(&out);
	return rc;
}

static void list_ignored(struct tracked *t, const char *top)
{
	const char *const argv[] = {
		"git",         "-C", top, "-c", "core.fsmonitor=", "ls-files", "-zoi", "--exclude-standard",
		"--directory", NULL};
	struct buf out = {0};
	const int rc = pack_query(argv, &out, &t->error);

	for (size_t at = 0; !rc && at < out.len; at += strlen(out.data + at) + 1) {
		char *path = xasprintf("%s/%s", top, out.data + at);

		map_put(&t->ignored, path_key(path), t);
		free(path);
	}
	buf_clear(&out);
}

/*
 * Records the tracked and ignored files of a repository, unless that has been done. A file with a filter other than LFS
 * counts as changed, because with a filter such as git-crypt the repository has only the encrypted file.
 */
static void add_repository(struct tracked *t, const char *top)
{
	if (strvec_has(&t->repositories, top))
		return;
	strvec_add(&t->repositories, top);
	if (!list_files(t, top, ":(exclude,attr:!filter)", ":(exclude,attr:filter=lfs)", TRACKED_BUT_CHANGED))
		list_files(t, top, NULL, NULL, TRACKED);
	list_ignored(t, top);
}

void tracked_open(struct tracked *t, const char *project)
{
	*t = (struct tracked){.top = repository_of(project)};
	if (t->top)
		add_repository(t, t->top);
}

enum tracking tracked_state(struct tracked *t, const char *path)
{
	char *top = t->top && input_path_below(path, t->top) ? repository_of(path) : NULL;
	const struct entry *x;

	if (top)
		add_repository(t, top);
	free(top);
	x = map_get(&t->by_path, path_key(path));
	return x && !strcmp(x->path, path) ? x->state : UNTRACKED;
}

enum ignoring tracked_ignoring(const struct tracked *t, const char *path)
{
	if (map_get(&t->ignored, path_key(path)))
		return IGNORED_ALONE;
	for (const char *slash = path; (slash = strchr(slash + 1, '/'));)
		if (map_get(&t->ignored, XXH3_64bits(path, (size_t)(slash + 1 - path))))
			return IGNORED_WITH_DIRECTORY;
	return NOT_IGNORED;
}

void tracked_namesakes(const struct tracked *t, const char *path, struct strvec *out)
{
	for (const struct entry *x = map_get(&t->by_stem, stem_key(path)); x; x = x->namesake)
		if (x->state == TRACKED)
			strvec_add(out, x->path);
}

void tracked_close(struct tracked *t)
{
	map_each(&t->by_path, i) {
		struct entry *x = t->by_path.vals[i];

		free(x->path);
		free(x);
	}
	map_clear(&t->by_path);
	map_clear(&t->by_stem);
	map_clear(&t->ignored);
	strvec_clear(&t->repositories);
	free(t->top);
	*t = (struct tracked){0};
}
