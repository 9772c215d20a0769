#include "image/image.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/remove_tree.h"
#include "image/cache.h"
#include "image/engine.h"
#include "image/layer.h"
#include "image/manifest.h"
#include "image/name.h"
#include "vclock/clock.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The arguments and environment of an execve may take 2 MiB. */
enum { CONFIG_BYTES_MAX = 1 << 20 };

/* ---- the configuration ---- */

static bool has_type(const json_t *j, json_type type)
{
	for (size_t i = 0; i < json_array_size(j); i++)
		if (!json_is_string(json_array_get(j, i)))
			return false;
	return json_typeof(j) == type;
}

json_t *image_config_take(const json_t *config, struct err *e)
{
	static const struct {
		const char *name;
		json_type type;
	} members[] = {{"Env", JSON_ARRAY},         {"Entrypoint", JSON_ARRAY},  {"Cmd", JSON_ARRAY},
		       {"WorkingDir", JSON_STRING}, {"User", JSON_STRING},       {"Volumes", JSON_OBJECT},
		       {"StopSignal", JSON_STRING}, {"Healthcheck", JSON_OBJECT}};
	json_t *kept = json_object();
	size_t bytes = 0;

	for (size_t i = 0; kept && i < ARRAY_LEN(members); i++) {
		json_t *value = json_object_get(config, members[i].name);

		if (!value || json_is_null(value))
			continue;
		bytes += json_dumpb(value, NULL, 0, JSON_ENCODE_ANY) + 24 * json_array_size(value);
		if (has_type(value, members[i].type) && bytes <= CONFIG_BYTES_MAX) {
			json_object_set(kept, members[i].name, value);
			continue;
		}
		err_set(e, 0, "'%s' of its configuration has the wrong type or is too long", members[i].name);
		json_decref(kept);
		kept = NULL;
	}
	return kept;
}

/* ---- the cache ---- */

struct job {
	struct image *out;
	const char *source, *tag;
	const char *work;
	const struct image_workspace *space;
	char *digest; /* of the image, once it is known */
	struct err *e;
};

/* `dir` has root/ and owners. `config` is the "config" of an OCI configuration. Returns 1, or -1. */
static int use_unpacked(struct job *j, const char *dir, const json_t *config)
{
	image_clear(j->out);
	j->out->dir = xasprintf("%s/root", dir);
	j->out->owners = xasprintf("%s/owners", dir);
	j->out->id = xstrdup(j->digest);
	j->out->config = image_config_take(config, j->e);
	if (j->space->cache)
		image_cache_note_project(dir);
	return j->out->config ? 1 : -1;
}

/* 1: the cache has j->digest. 0: it does not. */
static int use_cached(struct job *j)
{
	json_t *config = NULL;
	char *dir = j->space->cache && j->digest ? image_cache_find(j->space->cache, j->digest, &config) : NULL;
	const int rc = dir ? use_unpacked(j, dir, config) : 0;

	json_decref(config);
	free(dir);
	return rc;
}

/* Moves the image from the work directory to the cache, if there is one. Returns 1, or -1. */
static int keep(struct job *j, const json_t *config)
{
	json_t *whole = json_is_object(config) ? json_deep_copy(config) : json_object();
	char *dir = j->space->cache ? image_cache_add(j->space->cache, j->digest, j->work, j->source, whole, j->e)
				    : xstrdup(j->work);
	const int rc = dir ? use_unpacked(j, dir, whole) : -1;

	json_decref(whole);
	free(dir);
	return rc;
}

/* A second command waits for the first one's result, and does not repeat its work. */
static int claim(const struct job *j, const char *key)
{
	return j->space->cache && key ? image_cache_claim(j->space->cache, key) : -1;
}

/* Calls `unpack` unless the cache knows which image `key` stands for. `key` may be NULL. */
static int unpack_unless_known(struct job *j, const char *key, int (*unpack)(struct job *, const void *),
			       const void *from)
{
	const struct image_cache *cache = key ? j->space->cache : NULL;
	const int claimed = claim(j, key);
	int rc;

	j->digest = cache ? image_cache_alias(cache, key) : NULL;
	rc = use_cached(j);
	if (!rc) {
		free(j->digest);
		j->digest = NULL;
		rc = unpack(j, from);
		if (rc > 0 && cache)
			image_cache_set_alias(cache, key, j->digest);
	}
	close_keeping_errno(claimed);
	return rc;
}

/* ---- layers ---- */

static int add_layers(struct image_tree *t, const struct blobs *b, const struct manifest *m, struct err *e)
{
	const json_t *ids = json_object_get(json_object_get(m->config, "rootfs"), "diff_ids");

	if (json_array_size(ids) != m->layers.n || (m->layers.n && !has_type(ids, JSON_ARRAY)))
		return err_set(e, 0, "its configuration lacks a digest for each of its %zu layers", m->layers.n);
	for (size_t i = 0; i < m->layers.n; i++) {
		const char *id = json_string_value(json_array_get(ids, i)), *digest = m->digests.v[i];
		const int fd = blob_open(b, m->layers.v[i], *digest && strcmp(digest, id) != 0 ? digest : NULL, e);
		const int rc = fd < 0 ? -1 : image_layer_unpack(t, fd, id, e);

		if (fd >= 0)
			close(fd);
		if (rc < 0)
			return err_wrap(e, "layer %zu (%.25s)", i + 1, m->layers.v[i]);
	}
	return 0;
}

static int write_owners(struct image *out, const struct image_tree *t, const char *work, struct err *e)
{
	struct buf text = {0};
	int fd, rc = image_tree_owners(t, &text, e);

	out->owners = xasprintf("%s/owners", work);
	fd = rc < 0 ? -1 : open(out->owners, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (!rc && (fd < 0 || write_fully(fd, text.data, text.len) < 0))
		rc = err_set(e, errno, "cannot write %s", out->owners);
	if (fd >= 0)
		close(fd);
	buf_clear(&text);
	return rc;
}

static int unpack_layers(struct job *j, const struct blobs *b, const struct manifest *m)
{
	char *root = xasprintf("%s/root", j->work);
	struct image_tree t;
	int rc = -1;

	if (!image_tree_create(&t, root, j->e) && !add_layers(&t, b, m, j->e) &&
	    !write_owners(j->out, &t, j->work, j->e))
		rc = keep(j, json_object_get(m->config, "config"));
	image_tree_close(&t);
	free(root);
	return rc;
}

/* Returns like manifest_find(). */
static int unpack_layered(struct job *j, const struct blobs *b)
{
	struct manifest m;
	int claimed, rc = manifest_find(&m, b, j->tag, j->e);

	if (!rc && j->tag)
		return err_set(j->e, 0, "a root file system has no tags; remove ':%.100s'", j->tag);
	if (rc <= 0)
		return rc;
	j->digest = xstrdup(m.id);
	claimed = claim(j, j->digest);
	rc = use_cached(j);
	if (!rc)
		rc = unpack_layers(j, b, &m);
	close_keeping_errno(claimed);
	manifest_clear(&m);
	return rc;
}

/* ---- archives ---- */

struct archive_file {
	int fd;
	char *version; /* differs for every other file, and after every change; NULL: it cannot be told */
};

/* An archive without a manifest is the root file system itself, as `docker export` writes it. */
static int take_as_root(struct job *j, int fd, const struct image_tree *t, const char *path)
{
	char *root = xasprintf("%s/root", j->work);
	int claimed, rc;

	j->digest = blob_digest_of(fd, j->e);
	claimed = claim(j, j->digest);
	rc = j->digest ? use_cached(j) : -1;
	if (!rc && rename(path, root) < 0)
		rc = err_set(j->e, errno, "cannot create %s", root);
	if (!rc)
		rc = write_owners(j->out, t, j->work, j->e) < 0 ? -1 : keep(j, NULL);
	close_keeping_errno(claimed);
	free(root);
	return rc;
}

/* The files of an archive with a manifest are moved to `kept`, which may be NULL. */
static int extract_and_unpack(struct job *j, int fd, const char *kept)
{
	char *path = xasprintf("%s.archive", j->work);
	struct image_tree t;
	int rc = image_tree_create(&t, path, j->e) < 0 ? -1 : image_layer_unpack(&t, fd, NULL, j->e);

	if (!rc)
		rc = unpack_layered(j, &(struct blobs){t.root, true});
	if (!rc)
		rc = take_as_root(j, fd, &t, path);
	else if (rc > 0 && kept && (!mkdir(j->space->archives, 0700) || errno == EEXIST))
		rename(path, kept);
	remove_tree_at(AT_FDCWD, path);
	image_tree_close(&t);
	free(path);
	return rc;
}

static int unpack_archive(struct job *j, const void *archive)
{
	const struct archive_file *a = archive;
	char *kept = a->version ? xasprintf("%s/%s", j->space->archives, a->version) : NULL;
	const struct blobs earlier = {kept ? open(kept, O_PATH | O_DIRECTORY | O_CLOEXEC) : -1, true};
	const int rc = earlier.dir >= 0 ? unpack_layered(j, &earlier) : extract_and_unpack(j, a->fd, kept);

	close_keeping_errno(earlier.dir);
	free(kept);
	return rc;
}

/* A file that has only just changed can change again without a new time. Some file systems count in seconds. */
static char *file_version(int fd)
{
	struct timespec now;
	struct stat st;
	int64_t changed_ns;

	if (syscall(SYS_clock_gettime, CLOCK_REALTIME, &now) < 0 || fstat(fd, &st) < 0)
		return NULL;
	changed_ns = st.st_ctim.tv_sec * NS_PER_S + st.st_ctim.tv_nsec;
	if (now.tv_sec * NS_PER_S + now.tv_nsec - changed_ns < (st.st_ctim.tv_nsec ? 20 * NS_PER_MS : 2 * NS_PER_S))
		return NULL;
	return xasprintf("%lx-%lx-%lx-%lx-%lx.%lx", st.st_dev, st.st_ino, st.st_size, changed_ns, st.st_mtim.tv_sec,
			 st.st_mtim.tv_nsec);
}

static int take_archive(struct job *j, int fd)
{
	const struct archive_file a = {fd, file_version(fd)};
	char *key = a.version ? xasprintf("archive %s%s%s", a.version, j->tag ? ":" : "", j->tag ? j->tag : "") : NULL;
	const int rc = unpack_unless_known(j, key, unpack_archive, &a);

	free(key);
	free(a.version);
	return rc;
}

/* ---- container engines ---- */

static int save_and_unpack(struct job *j, const void *image)
{
	char *path = xasprintf("%s.tar", j->work);
	const int fd = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	int rc = fd < 0 || unlink(path) < 0 ? err_set(j->e, errno, "cannot create %s", path) : 0;

	if (!rc)
		rc = engine_image_save(image, fd, j->e);
	if (!rc && (lseek(fd, 0, SEEK_END) <= 0 || lseek(fd, 0, SEEK_SET) < 0))
		rc = err_set(j->e, 0, "the engine saved an empty archive");
	if (!rc)
		rc = extract_and_unpack(j, fd, NULL);
	close_keeping_errno(fd);
	free(path);
	return rc;
}

static int take_from_engine(struct job *j, const char *name)
{
	struct engine_image image;
	char *key;
	int rc;

	if (engine_image_find(&image, name, j->e) < 0)
		return -1;
	key = xasprintf("engine %s", image.id);
	rc = unpack_unless_known(j, key, save_and_unpack, &image);
	j->out->engine_id = xasprintf("%s%s", strchr(image.id, ':') ? "" : "sha256:", image.id);
	free(key);
	return rc;
}

static int take_from_cache(struct job *j, const char *id)
{
	j->digest = xstrdup(id);
	return use_cached(j) ?: err_set(j->e, 0, "it is not in the image cache");
}

/* ---- directories ---- */

/* The process of a runtime bundle, as `umoci unpack` writes it: config.md of the OCI runtime specification. */
static json_t *bundle_config(const json_t *bundle, struct err *e)
{
	const json_t *process = json_object_get(bundle, "process"), *user = json_object_get(process, "user");
	json_t *all = json_pack("{s:O?, s:O?, s:O?, s:o}", "Env", json_object_get(process, "env"), "Cmd",
				json_object_get(process, "args"), "WorkingDir", json_object_get(process, "cwd"), "User",
				json_sprintf("%lld:%lld", json_integer_value(json_object_get(user, "uid")),
					     json_integer_value(json_object_get(user, "gid"))));
	json_t *config = image_config_take(all, e);

	json_decref(all);
	return config;
}

/* Only the top level is inspected: that is enough to recognise a directory that was unpacked with sudo. */
static bool belongs_to_others(const char *path)
{
	DIR *dir = geteuid() ? opendir(path) : NULL;
	bool foreign = false;
	struct stat st;

	for (const struct dirent *entry; dir && !foreign && (entry = readdir(dir));)
		foreign = strcmp(entry->d_name, "..") != 0 &&
			  !fstatat(dirfd(dir), entry->d_name, &st, AT_SYMLINK_NOFOLLOW) && st.st_uid != geteuid();
	if (dir)
		closedir(dir);
	return foreign;
}

/* An overlay would give the node only the user's rights to those files. */
static int copy_directory(struct image *out, const char *work, struct err *e)
{
	char *original = out->dir;
	struct image_tree t;
	int rc = -1;

	out->dir = xasprintf("%s/root", work);
	if (!image_tree_create(&t, out->dir, e) && !image_tree_copy(&t, original, e))
		rc = write_owners(out, &t, work, e);
	image_tree_close(&t);
	free(original);
	return rc;
}

static int take_directory(struct image *out, const struct blobs *b, const char *path, const char *work, struct err *e)
{
	json_t *bundle = blob_json(b, "config.json", NULL, &(struct err){0});
	const char *root = json_string_value(json_object_get(json_object_get(bundle, "root"), "path"));
	char *dir;

	if (!json_object_get(bundle, "ociVersion"))
		root = NULL;
	dir = root && *root == '/' ? xstrdup(root) : xasprintf("%s/%s", path, root ? root : "");
	out->dir = realpath(dir, NULL);
	if (!out->dir)
		err_set(e, errno, "cannot find %.300s", dir);
	else
		out->config = root ? bundle_config(bundle, e) : json_object();
	json_decref(bundle);
	free(dir);
	if (!out->config)
		return -1;
	return belongs_to_others(out->dir) ? copy_directory(out, work, e) : 0;
}

/* Both a path and a tag may contain colons. The longest path that exists counts. */
static const char *split_tag(char *path)
{
	for (size_t n = access(path, F_OK) ? strlen(path) : 0; n--;) {
		if (path[n] != ':')
			continue;
		path[n] = 0;
		if (!access(path, F_OK))
			return path + n + 1;
		path[n] = ':';
	}
	return NULL;
}

static int take_path(struct job *j, const char *path, const struct stat *st)
{
	struct blobs b = {.dir = -1};
	int rc;

	if (!S_ISDIR(st->st_mode) && !S_ISREG(st->st_mode))
		rc = err_set(j->e, 0, "expected a directory or a tar archive");
	else if (S_ISREG(st->st_mode) && !st->st_size)
		rc = err_set(j->e, 0, "it is an empty file");
	else if ((b.dir = open(path, (S_ISDIR(st->st_mode) ? O_PATH : O_RDONLY) | O_CLOEXEC)) < 0)
		rc = err_set(j->e, errno, "cannot open it");
	else if (S_ISREG(st->st_mode))
		rc = take_archive(j, b.dir);
	else if (!(rc = unpack_layered(j, &b)))
		rc = take_directory(j->out, &b, path, j->work, j->e);
	close_keeping_errno(b.dir);
	return rc;
}

int image_unpack(struct image *out, const char *source, const struct image_workspace *space, struct err *e)
{
	const char *name = image_name_in_engine(source);
	const char *id =
		strncmp(source, IMAGE_OF_CACHE, strlen(IMAGE_OF_CACHE)) ? NULL : source + strlen(IMAGE_OF_CACHE);
	char *path = xstrdup(source);
	struct job j = {out, source, name || id ? NULL : split_tag(path), space->work, space, NULL, e};
	struct stat st;
	int rc;

	*out = (struct image){0};
	if (!name && !id && stat(path, &st) < 0) {
		err_set(e, errno, "cannot find it%s",
			strstr(path, ".tar") ? ""
					     : " (for an image of Docker or Podman, write " IMAGE_OF_ENGINE "NAME)");
		free(path);
		return -1;
	}
	rc = id ? take_from_cache(&j, id) : name ? take_from_engine(&j, name) : take_path(&j, path, &st);
	free(j.digest);
	free(path);
	if (rc >= 0)
		return 0;
	if (e->code == ENOSPC || e->code == EDQUOT)
		err_wrap(e, "set %s to a directory with more room", space->cache ? "XDG_CACHE_HOME" : "TMPDIR");
	else
		e->code = 0;
	image_clear(out);
	return -1;
}

void image_clear(struct image *image)
{
	free(image->dir);
	free(image->owners);
	free(image->id);
	free(image->engine_id);
	json_decref(image->config);
	*image = (struct image){0};
}
