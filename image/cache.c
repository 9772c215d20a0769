#include "image/cache.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/parse/json_text.h"
#include "base/remove_tree.h"
#include "base/strvec.h"
#include "base/whole_file.h"
#include "image/digest.h"
#include "vclock/clock.h"

#include <dirent.h>
#include <errno.h>
#include <ftw.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>
#include <xxhash.h>

#define IMAGE "image-"
#define ALIAS "alias-"
#define WORK "work-"
#define PROJECT "project-"
#define DEFAULT_LIMIT (UINT64_C(10) << 30)

/* FORMAT changes with what an unpacked image contains. */
enum { FORMAT = 1, RECORD_MAX = 32 << 20, WALK_DESCRIPTORS = 32, DIGITS_MIN = 16 /* at the end of a name */ };

/* ---- the directory ---- */

/* Under sudo, HOME may be another user's. */
static int make_own_directory(const char *parent, const char *path)
{
	struct stat st;

	if (!access(path, F_OK) || stat(parent, &st) < 0)
		return access(path, F_OK);
	errno = EPERM;
	if (!geteuid() && st.st_uid)
		return -1;
	return mkdir(path, 0700) < 0 && errno != EEXIST ? -1 : 0;
}

/* "XDG Base Directory Specification". Heap, or NULL. */
static char *base_directory(void)
{
	const char *base = getenv("XDG_CACHE_HOME"), *home = getenv("HOME");

	if (base && *base == '/')
		return xstrdup(base);
	return home && *home == '/' ? xasprintf("%s/.cache", home) : NULL;
}

static int open_locks(const struct image_cache *c)
{
	return openat(c->dir, "lock", O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
}

/* Images have set-user-ID programs, and nodes trust their files, so the directory must be private. */
static int open_directory(struct image_cache *c, const char *path, struct err *e)
{
	struct stat st;

	c->dir = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (c->dir < 0 || fstat(c->dir, &st) < 0)
		return err_set(e, errno, "cannot open %s", path);
	if (st.st_uid != geteuid() || (st.st_mode & 077))
		return err_set(e, 0, "%s must belong to this user and have mode 700; or set XDG_CACHE_HOME", path);
	c->locks = open_locks(c);
	c->path = c->locks < 0 ? NULL : realpath(path, NULL);
	return c->path ? 0 : err_set(e, errno, "cannot write to %s", path);
}

int image_cache_open(struct image_cache *c, bool create, struct err *e)
{
	char *base = base_directory(), *above, *path;
	int rc;

	*c = (struct image_cache){.dir = -1, .locks = -1};
	if (!base)
		return err_set(e, 0, "there is no directory for a cache; set HOME or XDG_CACHE_HOME");
	above = xstrndup(base, (size_t)(strrchr(base, '/') + 1 - base));
	path = xasprintf("%s/" IMAGE_CACHE_NAME, base);
	if (create && (make_own_directory(above, base) < 0 || make_own_directory(base, path) < 0))
		rc = err_set(e, errno, "cannot create %s", path);
	else
		rc = open_directory(c, path, e);
	if (rc < 0)
		image_cache_close(c);
	free(base);
	free(above);
	free(path);
	return rc;
}

void image_cache_close(struct image_cache *c)
{
	close_keeping_errno(c->dir);
	close_keeping_errno(c->locks);
	free(c->path);
	*c = (struct image_cache){.dir = -1, .locks = -1};
}

/* The directory may be a link to one that has other files too, so a prefix is not enough. */
static bool is_entry(const char *name, const char *prefix)
{
	const char *last = strrchr(name, '-');
	const size_t n = strlen(prefix), digits = last ? strspn(last + 1, "0123456789abcdef") : 0;

	return !strncmp(name, prefix, n) && digits >= DIGITS_MIN && !last[1 + digits] &&
	       name + n + strspn(name + n, "0123456789-") > last;
}

static struct strvec entries(const char *path, const char *prefix)
{
	struct strvec names = {0};
	DIR *dir = opendir(path);

	for (const struct dirent *entry; dir && (entry = readdir(dir));)
		if (is_entry(entry->d_name, prefix))
			strvec_add(&names, entry->d_name);
	if (dir)
		closedir(dir);
	return names;
}

uint64_t image_cache_limit(const struct image_cache *c)
{
	struct buf text = {0};
	uint64_t bytes = DEFAULT_LIMIT;

	if (!whole_file_read(c->dir, "limit", &text, 32) && strspn(text.data, "0123456789"))
		bytes = strtoull(text.data, NULL, 10);
	buf_clear(&text);
	return bytes;
}

int image_cache_set_limit(const struct image_cache *c, uint64_t bytes, struct err *e)
{
	char text[32];
	const int n = snprintf(text, sizeof text, "%" PRIu64 "\n", bytes);

	if (whole_file_replace(c->dir, "limit", text, (size_t)n) < 0)
		return err_set(e, errno, "cannot write %s/limit", c->path);
	return 0;
}

/* ---- locks ---- */

/* `command` is F_OFD_SETLK or F_OFD_SETLKW. */
static int lock(int fd, int command, short type, const char *name)
{
	struct flock range = {.l_type = type, .l_start = (off_t)(XXH3_64bits(name, strlen(name)) >> 2), .l_len = 1};

	return (int)TEMP_FAILURE_RETRY(fcntl(fd, command, &range));
}

int image_cache_claim(const struct image_cache *c, const char *key)
{
	const int fd = open_locks(c);

	lock(fd, F_OFD_SETLKW, F_WRLCK, key); /* without it, two commands only do the same work */
	return fd;
}

/* The name is locked before it exists, so that no trim takes it for a leftover. Heap; NULL with errno. */
static char *reserve_work_name(int locks)
{
	uint64_t number;
	char *name;

	if (getrandom(&number, sizeof number, 0) < 0)
		return NULL;
	name = xasprintf(WORK "%016" PRIx64, number);
	if (!lock(locks, F_OFD_SETLKW, F_RDLCK, name))
		return name;
	free(name);
	return NULL;
}

char *image_cache_work_dir(const struct image_cache *c)
{
	char *name = reserve_work_name(c->locks);
	char *path = name && !mkdirat(c->dir, name, 0700) ? xasprintf("%s/%s", c->path, name) : NULL;

	free(name);
	return path;
}

/* ---- images ---- */

/* Root's files have their real owners, so a user and the root of that user's namespace cannot share an image. */
static char *entry_of(const char *digest)
{
	ENSURE(blob_digest_is_valid(digest));
	return xasprintf(IMAGE "%d-%u-%s", FORMAT, geteuid(), strchr(digest, ':') + 1);
}

/* NULL if the entry is missing or damaged. */
static json_t *read_record(const struct image_cache *c, const char *entry, struct stat *st)
{
	char *path = xasprintf("%s/image.json", entry);
	struct buf text = {0};
	json_t *j = NULL;

	if (!fstatat(c->dir, path, st, 0) && !whole_file_read(c->dir, path, &text, RECORD_MAX))
		j = json_loadb(text.data, text.len, 0, NULL);
	buf_clear(&text);
	free(path);
	return j;
}

static bool has_file(const struct image_cache *c, const char *entry, const char *name)
{
	char *path = xasprintf("%s/%s", entry, name);
	const bool exists = !faccessat(c->dir, path, F_OK, 0);

	free(path);
	return exists;
}

char *image_cache_find(const struct image_cache *c, const char *digest, json_t **config)
{
	char *entry = entry_of(digest), *record = xasprintf("%s/image.json", entry), *path = NULL;
	struct stat st;
	json_t *j = lock(c->locks, F_OFD_SETLKW, F_RDLCK, entry) < 0 ? NULL : read_record(c, entry, &st);

	if (json_is_object(json_object_get(j, "config")) && has_file(c, entry, "root") &&
	    has_file(c, entry, "owners")) {
		utimensat(c->dir, record, NULL, 0);
		*config = json_incref(json_object_get(j, "config"));
		path = xasprintf("%s/%s", c->path, entry);
	}
	json_decref(j);
	free(record);
	free(entry);
	return path;
}

static uint64_t counted_bytes; /* nftw() passes no context */

static int count_file(const char *path, const struct stat *st, int type, struct FTW *position)
{
	if (type != FTW_NS)
		counted_bytes += (uint64_t)st->st_blocks * 512 / (S_ISDIR(st->st_mode) ? 1 : MAX(st->st_nlink, 1u));
	return 0;
}

static int write_record(const char *work, const char *name, json_t *config)
{
	char *path = xasprintf("%s/image.json", work);
	json_t *j;
	int rc;

	counted_bytes = 0;
	nftw(work, count_file, WALK_DESCRIPTORS, FTW_PHYS);
	j = json_pack("{s:o, s:I, s:O}", "name", json_bytes(name, strlen(name)), "bytes", (json_int_t)counted_bytes,
		      "config", config);
	rc = json_dump_file(j, path, JSON_COMPACT);
	json_decref(j);
	free(path);
	return rc;
}

/* The entry leaves under a work name, so that a kill cannot leave a part of it. `locks` holds that name meanwhile. */
static int remove_entry(const struct image_cache *c, int locks, const char *entry)
{
	char *name = reserve_work_name(locks);
	int rc = !name || renameat(c->dir, entry, c->dir, name) < 0 ? -1 : 0;

	if (!rc)
		rc = remove_tree_at(c->dir, name);
	else if (errno == ENOENT)
		rc = 0;
	free(name);
	return rc;
}

char *image_cache_add(const struct image_cache *c, const char *digest, const char *work, const char *name,
		      json_t *config, struct err *e)
{
	char *entry = entry_of(digest), *path = NULL;

	/* The caller has claimed the digest and not found it, so an entry in the way is damaged. The sync keeps a power
	 * loss on the host from leaving an image with empty files. */
	if (lock(c->locks, F_OFD_SETLKW, F_RDLCK, entry) < 0 || write_record(work, name, config) < 0 ||
	    syncfs(c->dir) < 0 || remove_entry(c, c->locks, entry) < 0 || renameat(AT_FDCWD, work, c->dir, entry) < 0)
		err_set(e, errno, "cannot add it to %s", c->path);
	else
		path = xasprintf("%s/%s", c->path, entry);
	free(entry);
	return path;
}

/* ---- projects ---- */

void image_cache_note_project(const char *dir)
{
	char *cwd = getcwd(NULL, 0), *link;

	if (!cwd)
		return;
	link = xasprintf("%s/" PROJECT "%016" PRIx64, dir, (uint64_t)XXH3_64bits(cwd, strlen(cwd)));
	(void)!symlink(cwd, link); /* it usually exists */
	free(link);
	free(cwd);
}

struct strvec image_cache_projects(const struct image_cache *c, const struct cached_image *image)
{
	char *dir = xasprintf("%s/%s", c->path, image->entry);
	struct strvec links = entries(dir, PROJECT), projects = {0};

	for (size_t i = 0; i < links.n; i++) {
		char *link = xasprintf("%s/%s", dir, links.v[i]), *project = realpath(link, NULL);

		if (project)
			strvec_add(&projects, project);
		free(project);
		free(link);
	}
	strvec_clear(&links);
	free(dir);
	return projects;
}

/* ---- aliases ---- */

static char *alias_of(const char *key)
{
	const XXH128_hash_t hash = XXH3_128bits(key, strlen(key));

	return xasprintf(ALIAS "%016" PRIx64 "%016" PRIx64, (uint64_t)hash.high64, (uint64_t)hash.low64);
}

static char *read_alias(const struct image_cache *c, const char *name)
{
	char digest[160] = "";

	if (readlinkat(c->dir, name, digest, sizeof digest - 1) < 0 || !blob_digest_is_valid(digest))
		return NULL;
	return xstrdup(digest);
}

char *image_cache_alias(const struct image_cache *c, const char *key)
{
	char *name = alias_of(key), *digest = read_alias(c, name);

	free(name);
	return digest;
}

/* An alias only saves time, so a failure does not matter. */
void image_cache_set_alias(const struct image_cache *c, const char *key, const char *digest)
{
	char *name = alias_of(key);

	unlinkat(c->dir, name, 0);
	(void)!symlinkat(digest, c->dir, name);
	free(name);
}

static void remove_dead_aliases(const struct image_cache *c)
{
	struct strvec names = entries(c->path, ALIAS);

	for (size_t i = 0; i < names.n; i++) {
		char *digest = read_alias(c, names.v[i]), *entry = digest ? entry_of(digest) : NULL;

		if (!entry || !has_file(c, entry, "."))
			unlinkat(c->dir, names.v[i], 0);
		free(entry);
		free(digest);
	}
	strvec_clear(&names);
}

/* ---- listing and trimming ---- */

static int by_use(const void *a, const void *b)
{
	const struct cached_image *x = a, *y = b;

	return x->used_ns != y->used_ns ? (x->used_ns < y->used_ns ? -1 : 1) : strcmp(x->entry, y->entry);
}

size_t image_cache_list(const struct image_cache *c, struct cached_image **out)
{
	struct strvec names = entries(c->path, IMAGE);
	const size_t n = names.n;

	*out = xnewn(struct cached_image, n + 1);
	for (size_t i = 0; i < n; i++) {
		struct cached_image *image = &(*out)[i];
		struct stat st;
		json_t *j = read_record(c, names.v[i], &st);
		const char *name = json_string_value(json_object_get(j, "name"));

		image->entry = xstrdup(names.v[i]);
		image->id = strrchr(image->entry, '-') + 1;
		image->name = xstrdup(name ? name : "(damaged)");
		image->bytes = (uint64_t)json_integer_value(json_object_get(j, "bytes"));
		image->used_ns = name ? st.st_mtim.tv_sec * NS_PER_S + st.st_mtim.tv_nsec : 0;
		json_decref(j);
	}
	strvec_clear(&names);
	qsort(*out, n, sizeof **out, by_use);
	return n;
}

void cached_images_free(struct cached_image *list, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		free(list[i].entry);
		free(list[i].name);
	}
	free(list);
}

/* 1: it was removed. 0: it is in use. The descriptor is a new one, so that the caller's own locks count too. */
static int remove_unless_used(const struct image_cache *c, const char *entry, struct err *e)
{
	const int locks = open_locks(c);
	int rc = 0;

	if (!lock(locks, F_OFD_SETLK, F_WRLCK, entry))
		rc = remove_entry(c, locks, entry) < 0 ? err_set(e, errno, "cannot remove %s/%s", c->path, entry) : 1;
	close_keeping_errno(locks);
	return rc;
}

static void warn_of_removal(struct strvec *warnings, const struct cached_image *image, const char *run, size_t others)
{
	struct buf line = {0};

	buf_addf(&line, "removed the cached image %.12s, which %s needs", image->id, run);
	if (others)
		buf_addf(&line, ", like %zu other run%s; those runs now replay only if their", others,
			 others == 1 ? "" : "s");
	else
		buf_adds(&line, "; that run now replays only if its");
	buf_adds(&line, " archive or engine still has the image");
	strvec_add(warnings, line.data);
	buf_clear(&line);
}

/*
 * Removes damaged images, and the least recently used ones until the others fit in `bytes`. If `warnings` is NULL, it
 * skips the images that a stored run needs. Returns whether no removal failed.
 */
static bool remove_images(const struct image_cache *c, uint64_t bytes, image_user_fn *needed_by,
			  struct strvec *warnings, struct err *e)
{
	struct cached_image *list;
	const size_t n = image_cache_list(c, &list);
	uint64_t total = 0;
	bool failed = false;

	for (size_t i = 0; i < n; i++)
		total += list[i].bytes;
	for (size_t i = 0; i < n; i++) {
		char *run;
		size_t others;
		int removed;

		if (list[i].used_ns && bytes && total <= bytes)
			continue;
		run = needed_by(c, &list[i], &others);
		removed = run && !warnings ? 0 : remove_unless_used(c, list[i].entry, e);
		if (run && removed > 0)
			warn_of_removal(warnings, &list[i], run, others);
		failed |= removed < 0;
		total -= removed > 0 ? list[i].bytes : 0;
		free(run);
	}
	cached_images_free(list, n);
	return !failed;
}

int image_cache_trim(const struct image_cache *c, uint64_t bytes, image_user_fn *needed_by, struct strvec *warnings,
		     struct err *e)
{
	struct strvec leftovers = entries(c->path, WORK);
	bool failed = false;

	for (size_t i = 0; i < leftovers.n; i++)
		failed |= remove_unless_used(c, leftovers.v[i], e) < 0;
	failed |= !remove_images(c, bytes, needed_by, NULL, e);
	failed |= !remove_images(c, bytes, needed_by, warnings, e);
	remove_dead_aliases(c);
	strvec_clear(&leftovers);
	return failed ? -1 : 0;
}
