#include "search/hunt/corpus.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/strvec.h"
#include "masking/masking.h"
#include "masking/placeholders.h"
#include "run/config/paths.h"
#include "run/observed.h"
#include "store/migrate/migrate.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { RECORD_BYTES_MAX = 64 << 20, KIND_MAX = 31, DIGITS = 16, TRIED_MAX = 1 << 16, WRITE_MAX_S = 60 };

static const char hex[] = "0123456789abcdef";
static const char file_member[] = ".file"; /* the member in which a loaded record has its file's name */

static bool open_directory(struct corpus *c)
{
	return (!mkdir(c->path, 0777) || errno == EEXIST) &&
	       (c->dir = open(c->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)) >= 0;
}

static char *directory_of(const char *path, const char *command)
{
	return xasprintf("%s/%016" PRIx64, path, mix_text(0, command));
}

bool corpus_exists(const char *path, const char *command)
{
	char *dir = directory_of(path, command);
	const bool exists = !access(dir, F_OK);

	free(dir);
	return exists;
}

int corpus_open(struct corpus *c, const char *path, const char *command, struct err *e)
{
	*c = (struct corpus){.path = directory_of(path, command), .dir = -1};
	if (make_directories(path) < 0 || !open_directory(c))
		return err_set(e, errno, "cannot use '%s' as a corpus directory", path);
	return 0;
}

bool corpus_open_beside(struct corpus *c, struct corpus *first, const char *name)
{
	*c = (struct corpus){.path = xasprintf("%s-%016" PRIx64, first->path, mix_text(0, name)),
			     .dir = -1,
			     .id = mix_text(0, name),
			     .secrets = first->secrets,
			     .tried = first->tried};
	if (open_directory(c))
		return true;
	first->error = first->error ?: errno;
	corpus_close(c);
	return false;
}

void corpus_add_counts(struct corpus *to, const struct corpus *from)
{
	to->loaded += from->loaded;
	to->added += from->added;
	to->damaged += from->damaged;
	to->error = to->error ?: from->error;
}

static char *record_name(const char *kind, const char *text)
{
	return xasprintf("%s-%016" PRIx64 ".json", kind, mix_text(0, text));
}

bool corpus_is_record(const char *name)
{
	const char *dash = strrchr(name, '-');

	return dash && strspn(dash + 1, hex) == DIGITS && !strcmp(dash + 1 + DIGITS, ".json");
}

bool corpus_is_directory(const char *name)
{
	return strspn(name, hex) == DIGITS && (!name[DIGITS] || name[DIGITS] == '-');
}

/*
 * Returns a copy of a record of the corpus in which each placeholder is replaced by the secret, such as a password,
 * that it stands for. It releases `stored`.
 */
static json_t *with_secrets(const struct corpus *c, json_t *stored)
{
	struct strvec values = {0};
	json_t *record;

	for (size_t i = 0; c->secrets && i < c->secrets->n; i++)
		if (secrets_named(c->secrets, c->secrets->v[i]->name) == c->secrets->v[i])
			strvec_addf(&values, "%s=%s", c->secrets->v[i]->name, c->secrets->v[i]->value);
	record = secrets_expand(stored, values.v);
	strvec_clear(&values);
	json_decref(stored);
	return record;
}

/* Returns the record in the file, or NULL if the file is unreadable or its name does not match its contents. */
static json_t *read_record(const struct corpus *c, const char *name, const char *kind)
{
	const int fd = openat(c->dir, name, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	json_t *record = NULL;
	struct stat st;

	if (fd >= 0 && !fstat(fd, &st) && S_ISREG(st.st_mode) && st.st_size <= RECORD_BYTES_MAX) {
		char *text = xcalloc(1, (size_t)st.st_size + 1), *expected;

		expected = read(fd, text, (size_t)st.st_size) == st.st_size ? record_name(kind, text) : NULL;
		if (expected && !strcmp(expected, name))
			record = json_loads(text, 0, NULL);
		if (record && strstr(text, SECRET_PLACEHOLDER))
			record = with_secrets(c, record);
		free(expected);
		free(text);
	}
	if (fd >= 0)
		close(fd);
	return record;
}

/*
 * Counts a file as damaged, unless another hunt has removed it. It deletes the file only once no hunt can still be
 * writing it.
 */
static void note_unreadable(struct corpus *c, const char *name)
{
	struct stat st;

	if (fstatat(c->dir, name, &st, AT_SYMLINK_NOFOLLOW) < 0)
		return;
	c->damaged++;
	if (c->tried && corpus_is_record(name) && st.st_mtime < time(NULL) - WRITE_MAX_S &&
	    !faccessat(c->dir, name, R_OK, 0))
		unlinkat(c->dir, name, 0);
}

static int by_name(const struct dirent **a, const struct dirent **b)
{
	return strcmp((*a)->d_name, (*b)->d_name);
}

uint64_t corpus_load(struct corpus *c, corpus_record_fn *visit, void *ctx)
{
	struct dirent **list = NULL;
	const int n = scandirat(c->dir, ".", &list, NULL, by_name);
	uint64_t digest = 0;

	c->damaged = 0; /* another machine may have completed such a file since the last call */
	for (int i = 0; i < n; i++) {
		const char *name = list[i]->d_name;
		const bool skipped = *name == '.' || map_get(&c->known, mix_text(0, name));
		char *kind = xstrndup(name, MIN(strcspn(name, "-"), (size_t)KIND_MAX));
		json_t *record = skipped ? NULL : read_record(c, name, kind);

		/* The record of a later release is passed over, and is not damaged. */
		if (record && migrate(STORED_CORPUS_RECORD, record, &(struct err){0}) == 0) {
			json_object_del(record, "format");
			json_object_set_new(record, file_member, json_string(name));
			visit(ctx, kind, record);
			digest = mix_text(digest, name);
			map_put(&c->known, mix_text(0, name), c);
			c->loaded++;
		} else if (!record && !skipped) {
			note_unreadable(c, name);
		}
		json_decref(record);
		free(kind);
		free(list[i]);
	}
	free(list);
	return digest;
}

/*
 * Writes a record's file, and returns 0 or an errno. It uses an unnamed file, which leaves nothing behind after kill
 * -9. Where the file system has none, the record is written in place: readers reject an incomplete file by its name,
 * and every writer of that name writes the same bytes.
 */
static int write_record(const struct corpus *c, const char *name, const char *text)
{
	int fd = openat(c->dir, ".", O_TMPFILE | O_WRONLY | O_CLOEXEC, 0666), error = 0;
	const bool unnamed = fd >= 0;
	char path[64];

	if (!unnamed && (fd = openat(c->dir, name, O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0666)) < 0)
		return errno;
	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	if (write_fully(fd, text, strlen(text)) < 0 ||
	    (unnamed && linkat(AT_FDCWD, path, c->dir, name, AT_SYMLINK_FOLLOW) < 0))
		error = errno;
	close(fd);
	return error;
}

void corpus_add(struct corpus *c, const char *kind, json_t *record)
{
	json_t *stored = c->secrets ? secrets_replace(c->secrets, record) : json_copy(record), *existing = NULL;
	char *text, *name;
	int error;

	json_object_del(stored, file_member);
	json_object_set_new(stored, "format", json_integer(STORED_FORMAT));
	text = json_dumps(stored, JSON_COMPACT | JSON_PRESERVE_ORDER);
	if (text && masking_would_change(text)) { /* it quotes a private file, and CI caches the corpus */
		free(text);
		json_decref(stored);
		return;
	}
	name = text ? record_name(kind, text) : NULL;
	error = name ? write_record(c, name, text) : EINVAL;
	if (error == EEXIST && !(existing = read_record(c, name, kind)) && !unlinkat(c->dir, name, 0))
		error = write_record(c, name, text);
	if (name)
		map_put(&c->known, mix_text(0, name), c);
	c->added += !error;
	if (error != EEXIST && !c->error)
		c->error = error;
	free(name);
	free(text);
	json_decref(existing);
	json_decref(stored);
	json_decref(record);
}

void corpus_remove(struct corpus *c, const json_t *record)
{
	ENSURE(c->tried);
	unlinkat(c->dir, json_text_at(record, file_member), 0);
}

uint64_t corpus_recall(const struct corpus *c, uint64_t key)
{
	return c && c->tried ? map_count(&c->tried->earlier, mix_word(key, c->id)) : 0;
}

void tried_raise(struct tried_counts *tried, uint64_t key, uint64_t value)
{
	const uint64_t before = map_count(&tried->all, key);

	if (value > before && value <= INT64_MAX / 4 && (before || tried->all.len < TRIED_MAX))
		map_put(&tried->all, key, (void *)(uintptr_t)value);
}

void corpus_note(struct corpus *c, uint64_t key, uint64_t value)
{
	if (c && c->tried)
		tried_raise(c->tried, mix_word(key, c->id), value);
}

void corpus_close(struct corpus *c)
{
	if (c->path && c->dir >= 0)
		close(c->dir);
	map_clear(&c->known);
	free(c->path);
	*c = (struct corpus){0};
}
