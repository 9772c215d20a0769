/* A container's volumes, host paths, configs and secrets. */
#include "adapters/compose/translation.h"

#include "base/buf.h"
#include "base/mem.h"
#include "run/host_files/record.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static int add_mount(struct container *c, const char *source, const char *target, bool read_only)
{
	json_t *text = json_sprintf("%s:%s%s", source, target, read_only ? ":ro" : "");

	if (!text)
		return keys_refuse(c->t, c->name, target, "the path of its source is not UTF-8; rename it");
	add_unique(c->node, "volumes", text);
	return 0;
}

static json_t *new_volume_name(struct translation *t)
{
	return json_sprintf("anonymous.%u", ++t->private_volumes);
}

static int add_private_volume(struct container *c, const char *target, bool read_only)
{
	json_t *name = new_volume_name(c->t);
	const int rc = add_mount(c, json_string_value(name), target, read_only);

	json_decref(name);
	return rc;
}

/*
 * Adds a tmpfs. `options` are those of mount(8), with commas between them; the ones that simrun does not simulate, such
 * as size and noexec, are left out. Every node has its own /dev/shm already.
 */
static int add_tmpfs(struct container *c, const char *target, const char *options)
{
	struct buf text = {0};
	json_t *name;

	if (!strcmp(target, "/dev/shm"))
		return 0;
	name = new_volume_name(c->t);
	buf_addf(&text, "%s:%s:tmpfs", json_string_value(name), target);
	while (*(options += strspn(options, ","))) {
		const int length = (int)strcspn(options, ",");

		if ((length == 2 && !strncmp(options, "ro", 2)) || !strncmp(options, "mode=", 5) ||
		    !strncmp(options, "uid=", 4) || !strncmp(options, "gid=", 4))
			buf_addf(&text, ",%.*s", length, options);
		options += length;
	}
	add_unique(c->node, "volumes", json_string(text.data));
	buf_clear(&text);
	json_decref(name);
	return 0;
}

/* Adds a tmpfs that is given under "volumes". Its mode is a number, and 0 means the default. */
static int add_tmpfs_mount(struct container *c, const json_t *mount, const char *target, bool read_only)
{
	const json_t *mode = json_object_get(json_object_get(mount, "tmpfs"), "mode");
	char options[32];

	if (mode && !json_is_integer(mode))
		return keys_malformed(c->t, c->name, "volumes");
	snprintf(options, sizeof options, json_integer_value(mode) ? "%s,mode=%o" : "%s", read_only ? "ro" : "",
		 (unsigned)json_integer_value(mode) & ALLPERMS);
	return add_tmpfs(c, target, options);
}

/*
 * A relative path begins at the file. The result is relative if it lies below the current directory, so that a run
 * replays in another checkout. Heap; NULL with errno.
 */
static char *find_on_host(const struct translation *t, const char *path)
{
	const char *file = t->request->files.v[0], *slash = strrchr(file, '/');
	char *joined = xasprintf("%.*s%s", *path == '/' || !slash ? 0 : (int)(slash + 1 - file), file, path);
	char *cwd = getcwd(NULL, 0), *real = realpath(joined, NULL);
	const int error = errno;
	const char *rest = real && cwd ? input_path_below(real, cwd) : NULL;
	char *found = rest ? xasprintf(".%s", rest) : real ? xstrdup(real) : NULL;

	free(joined);
	free(cwd);
	free(real);
	errno = error;
	return found;
}

static int add_host_path(struct container *c, const char *key, const char *source, const char *target, bool read_only)
{
	char *path = find_on_host(c->t, source);
	struct stat st;
	int rc;

	if (!path || stat(path, &st) < 0)
		rc = keys_refuse(c->t, c->name, key, "cannot find %.300s: %s", source, strerror(errno));
	else if (!S_ISDIR(st.st_mode) && !S_ISREG(st.st_mode))
		rc = keys_refuse(c->t, c->name, key,
				 "%.300s is no file or directory, and guests cannot reach the host; remove it", source);
	else
		rc = add_mount(c, path, target, read_only);
	free(path);
	return rc;
}

/* Docker creates a missing directory. simrun leaves the host as it is. */
static int add_bind(struct container *c, const json_t *mount, const char *source, const char *target, bool read_only)
{
	char *path = find_on_host(c->t, source);
	const bool missing = !path && errno == ENOENT;

	free(path);
	if (!missing || json_is_false(json_object_get(json_object_get(mount, "bind"), "create_host_path")))
		return add_host_path(c, "volumes", source, target, read_only);
	if (!json_object_get(c->t->volumes, source))
		json_object_set_new(c->t->volumes, source, new_volume_name(c->t));
	translation_note(c->t, "%s does not exist, so a volume takes its place", source);
	return add_mount(c, text_at(c->t->volumes, source), target, read_only);
}

static int add_named_volume(struct container *c, const char *name, const char *target, bool read_only)
{
	static const struct key_policy policy = {"volumes.", "name|driver|external", "labels"};
	json_t *volume = json_object_get(json_object_get(c->t->project, "volumes"), name);
	const char *driver = text_at(volume, "driver");

	if (driver && strcmp(driver, "local") != 0)
		return keys_refuse(c->t, c->name, "volumes", "%.100s has the driver '%.100s'; only local is supported",
				   name, driver);
	if (*name == '/' || *name == '.')
		return keys_malformed(c->t, c->name, "volumes");
	if (json_is_true(json_object_get(volume, "external")) || json_is_object(json_object_get(volume, "external")))
		translation_note(c->t, "the external volume %s starts as a new one, without its files", name);
	return keys_check(c->t, c->name, volume, &policy) < 0 ? -1 : add_mount(c, name, target, read_only);
}

static int translate_mount(struct container *c, json_t *mount)
{
	static const struct key_policy of_mount = {"volumes.",
						   "type|source|target|read_only|bind|volume|tmpfs|consistency", NULL};
	static const struct key_policy of_bind = {"volumes.bind.", "create_host_path|selinux", "propagation|recursive"};
	static const struct key_policy of_volume = {"volumes.volume.", NULL, "nocopy|labels"};
	const char *type = text_at(mount, "type"), *source = text_at(mount, "source"),
		   *target = text_at(mount, "target");
	const bool read_only = json_is_true(json_object_get(mount, "read_only"));

	if (keys_check(c->t, c->name, mount, &of_mount) < 0 ||
	    keys_check(c->t, c->name, json_object_get(mount, "bind"), &of_bind) < 0 ||
	    keys_check(c->t, c->name, json_object_get(mount, "volume"), &of_volume) < 0)
		return -1;
	if (!type || !target || (!strcmp(type, "bind") && !source))
		return keys_malformed(c->t, c->name, "volumes");
	if (!strcmp(type, "tmpfs"))
		return add_tmpfs_mount(c, mount, target, read_only);
	if (!strcmp(type, "bind"))
		return add_bind(c, mount, source, target, read_only);
	if (strcmp(type, "volume") != 0)
		return keys_refuse(c->t, c->name, "volumes", "the type '%.100s' is not supported; use volume or bind",
				   type);
	return source && *source ? add_named_volume(c, source, target, read_only)
				 : add_private_volume(c, target, read_only);
}

/* `kind` is "configs" or "secrets". A relative target begins at `dir`. */
static int translate_files(struct container *c, const char *kind, const char *dir)
{
	json_t *use;
	size_t i;

	json_array_foreach(json_object_get(c->service, kind), i, use) {
		const char *name = text_at(use, "source"), *target = text_at(use, "target"), *file;
		char *path;
		int rc;

		if (!name)
			return keys_malformed(c->t, c->name, kind);
		file = text_at(json_object_get(json_object_get(c->t->project, kind), name), "file");
		if (!file)
			return keys_refuse(c->t, c->name, kind, "'%.100s' does not come from a file; give it one",
					   name);
		target = target ? target : name;
		path = xasprintf("%s%s", *target == '/' ? "" : dir, target);
		rc = add_host_path(c, kind, file, path, true);
		free(path);
		if (rc < 0)
			return -1;
	}
	return 0;
}

int storage_translate(struct container *c)
{
	json_t *entry;
	size_t i;

	json_array_foreach(json_object_get(c->service, "volumes"), i, entry)
		if (translate_mount(c, entry) < 0)
			return -1;
	json_array_foreach(json_object_get(c->service, "tmpfs"), i, entry) {
		const char *text = json_string_value(entry);
		char *target = text ? xstrndup(text, strcspn(text, ":")) : NULL;
		const char *options = text && strchr(text, ':') ? strchr(text, ':') + 1 : "";
		const int rc = target ? add_tmpfs(c, target, options) : keys_malformed(c->t, c->name, "tmpfs");

		free(target);
		if (rc < 0)
			return -1;
	}
	return translate_files(c, "configs", "/") < 0 ? -1 : translate_files(c, "secrets", "/run/secrets/");
}
