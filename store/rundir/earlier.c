#include "store/rundir/earlier.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/config/paths.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

static json_t *load(const char *dir, const char *name)
{
	char *path = xasprintf("%s/%s", dir, name);
	json_t *j = json_load_file(path, JSON_ALLOW_NUL, NULL);

	free(path);
	return j;
}

/* A hunt chooses names that are free, and a directory that the user names is meant to be replaced. */
static bool has_shared_name(const char *path)
{
	return !fnmatch("?(*/)" RUNDIR_PARENT "/@(@(seed|disturbed)-*([!/])|*([!/]).retest-+([0-9]))", path,
			FNM_EXTMATCH);
}

static bool holds_failure(const char *dir)
{
	json_t *result = load(dir, "result.json");
	const bool failed = *json_text_at(result, "class");

	json_decref(result);
	return failed;
}

bool earlier_failure_exists(const char *path)
{
	return has_shared_name(path) && holds_failure(path);
}

/* Returns whether the file `name` has the same members `keys` in both directories. `keys` ends with NULL. */
static bool members_match(const char *dir, const char *other, const char *name, const char *const *keys)
{
	json_t *a = load(dir, name), *b = load(other, name);
	bool same = a && b;

	for (; same && *keys; keys++)
		same = json_equal(json_object_get(a, *keys) ?: json_null(), json_object_get(b, *keys) ?: json_null());
	json_decref(a);
	json_decref(b);
	return same;
}

/*
 * Returns whether two directories hold the same run. The hash covers all that the guests read, and the effect of every
 * option. A failure that is shrunk again has another hash, so there only the failure must be the same.
 */
static bool is_same_run(const char *dir, const char *successor, bool is_shrunk)
{
	return members_match(dir, successor, "run.json", (const char *[]){"argv", "environment", "binaries", NULL}) &&
	       members_match(dir, successor, "result.json",
			     (const char *[]){"class", "group", is_shrunk ? NULL : "determinism_hash", NULL});
}

/* Renames `dir` to `path` with a prefix that has this number. Returns 0, or the errno; EEXIST if the name is taken. */
static int move_to_number(const char *dir, const char *path, unsigned number)
{
	const char *name = basename(path);
	char *to = xasprintf("%.*searlier-%u-%s", (int)(name - path), path, number, name);
	int error = 0;

	/* The empty directory reserves the name against other commands, and rename() replaces it. */
	if (mkdir(to, 0700) < 0) {
		error = errno;
	} else if (rename(dir, to) < 0) {
		error = errno;
		remove(to);
	}
	free(to);
	return error;
}

int earlier_failure_keep(const char *path, const char *dir, const char *successor, struct err *e)
{
	int error = EEXIST;

	if (!has_shared_name(path) || !holds_failure(dir) || is_same_run(dir, successor, !fnmatch("*.shrunk", path, 0)))
		return 0;
	for (unsigned number = 1; error == EEXIST; number++)
		error = move_to_number(dir, path, number);
	/* ENOENT: another command has just moved it. */
	return error && error != ENOENT ? err_set(e, error, "cannot move the failure that is stored there") : 0;
}
