#include "tracer/roots/volume.h"

#include "base/io.h"
#include "base/mem.h"
#include "run/config/node/settings.h"
#include "run/host_files/record.h"
#include "tracer/host_files/access_log.h"
#include "tracer/sandbox/acting_root.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/copy_up.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/mount_table.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/plain/plain.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static struct bind_mount *mounts; /* the oldest first */

/* ---- mounts ---- */

static const struct bind_mount *mount_at(const char *path)
{
	const struct bind_mount *m = mounts;

	while (m && strcmp(m->path, path) != 0)
		m = m->next;
	return m;
}

bool volume_covers(const struct node_root *r, const char *target)
{
	char *path = xasprintf("%s%s", r->path, target);
	const bool covered = mount_at(path);

	free(path);
	return covered;
}

const struct bind_mount *volume_mount_with_id(uint64_t mount_id)
{
	const struct bind_mount *m = mounts;

	while (m && m->mount_id != mount_id)
		m = m->next;
	return m;
}

/* Mounts the file or directory `source` as `m` describes it, and keeps a copy of `m`. */
static int add_mount(struct sim *s, int source, struct bind_mount m, struct err *e)
{
	struct part *part = m.of_host ? part_at(source, "") : NULL;
	struct bind_mount **last = &mounts;

	if (view_bind_mount(source, m.path, m.read_only) < 0)
		return err_set(e, errno, "cannot mount it");
	if (part)
		part->has_volume = true;
	access_mount(s, m.path, m.source);
	m.mount_id = view_mount_id(AT_FDCWD, m.path);
	m.path = xstrdup(m.path);
	m.source = xstrdup(m.source);
	while (*last)
		last = &(*last)->next;
	*last = xmemdup(&m, sizeof m);
	return 0;
}

/* Creates the target if it is missing. `path` gets its place in the sandbox. */
static int make_target(struct sim *s, const struct node_root *r, const char *target, bool directory,
		       char path[PATH_MAX], struct err *e)
{
	struct stat st;
	int fd, rc = 0;

	if ((directory ? inside_make_dirs : inside_make_file)(s, r, target, e) < 0)
		return -1;
	fd = inside_find(s, r, target, &st);
	if (fd < 0 || view_path_of(fd, path) < 0)
		rc = err_set(e, errno, "cannot find its target");
	else if (S_ISDIR(st.st_mode) != directory)
		rc = err_set(e, 0, "its source is a file, but its target is a directory");
	else if (!path[strlen(r->path)] || input_path_is_simulated(path + strlen(r->path)) ||
		 node_root_shares(path + strlen(r->path)))
		rc = err_set(e, 0, "simrun provides its target; choose another");
	close_keeping_errno(fd);
	return rc;
}

/* ---- named volumes ---- */

static int make_volume_directory(struct sim *s, const char *path)
{
	const mode_t mask = umask(0);
	int rc;

	access_lookup(s, -1, 0, path);
	rc = view_mkdirat(AT_FDCWD, VOLUMES, 0755) < 0 && errno != EEXIST ? -1 : view_mkdirat(AT_FDCWD, path, 0755);
	umask(mask);
	return rc;
}

/*
 * Creates the empty directory behind a tmpfs, and returns a descriptor of it, or -1 with *e. The directory is in the
 * image's /dev, which the node cannot see. As in runc, its default mode is that of the target, or 1777 without one.
 */
static int make_tmpfs_directory(struct sim *s, const struct node_root *r, const struct volume_spec *v, struct err *e)
{
	char *path = xasprintf("/dev/tmpfs-%s", v->source);
	struct stat st;
	int fd = inside_find(s, r, v->target, &st);
	const mode_t mode = v->has_mode ? v->mode : fd >= 0 ? st.st_mode & ALLPERMS : 01777;

	close_keeping_errno(fd);
	fd = inside_make_dirs(s, r, path, e) < 0 ? -1 : inside_find(s, r, path, &st);
	free(path);
	if (fd >= 0 && !view_chmod(fd, mode) && !view_fstat(fd, &st) && !sandbox_chown(fd, st.st_dev, v->uid, v->gid)) {
		alias_chown(&st, v->uid, v->gid);
		return fd;
	}
	close_keeping_errno(fd);
	return err_set(e, errno, "cannot create the tmpfs");
}

/* Returns a descriptor of the directory that holds the files of a new volume, or -1 with *e. */
static int make_origin(struct sim *s, const struct node_root *r, const struct volume_spec *v, struct err *e)
{
	char target[PATH_MAX];
	struct stat st;
	int fd;

	if (v->tmpfs)
		return make_tmpfs_directory(s, r, v, e);
	if (make_target(s, r, v->target, true, target, e) < 0)
		return -1;
	fd = inside_find(s, r, v->target, &st);
	return fd < 0 ? err_set(e, errno, "cannot find its target") : fd;
}

static int create_volume(struct sim *s, const struct node_root *r, const struct volume_spec *v, char *path,
			 struct err *e)
{
	char origin[PATH_MAX];
	struct bind_mount m = {.path = path, .source = origin, .for_script = true};
	const int fd = make_origin(s, r, v, e);
	struct stat st;
	int rc;

	if (fd < 0)
		return -1;
	m.overlay = part_at(fd, "");
	if (volume_mount_with_id(view_mount_id(fd, "")))
		rc = err_set(e, 0, "its target is in a volume of the node's earlier start; use another node name");
	/* The chmod copies the directory to the upper layer, where a snapshot looks for the volume's changes. */
	else if (view_fstat(fd, &st) < 0 || view_path_of(fd, origin) < 0 ||
		 WITH_COPY_UP(s, fd, view_chmod(fd, st.st_mode & 07777)) < 0 || make_volume_directory(s, path) < 0)
		rc = err_set(e, errno, "cannot create %s", path);
	else
		rc = add_mount(s, fd, m, e);
	close_keeping_errno(fd);
	return rc;
}

static int provide_volume(struct sim *s, const struct node_root *r, const struct volume_spec *v, bool only_of_image,
			  struct err *e)
{
	char *path = input_path_join(VOLUMES, v->source);
	struct stat st;
	const int fd = mount_at(path) ? -1 : inside_find(s, r, v->target, &st);
	int rc = 0;

	close_keeping_errno(fd);
	if (!mount_at(path) && (fd >= 0 || !only_of_image))
		rc = create_volume(s, r, v, path, e);
	free(path);
	return rc;
}

/* ---- host paths ---- */

/* Adds the paths of the sandbox's mounts. In the plain sandbox, the host's mounts are not among them. */
static int list_mounts(struct strvec *paths, struct err *e)
{
	struct strvec sources = {0};
	struct mount_table table = {0};
	const int rc = sandbox.plain ? 0 : mount_table_read(&table, sandbox.proc, e);

	if (sandbox.plain)
		plain_list_mounts(paths, &sources);
	for (size_t i = 0; !rc && i < table.n; i++)
		strvec_add(paths, table.entry[i].path);
	mount_table_clear(&table);
	strvec_clear(&sources);
	return rc;
}

/* A bind mount would show what these mounts cover. */
static int check_mounts_below(const char *source, struct err *e)
{
	struct strvec paths = {0};
	int rc = list_mounts(&paths, e);

	for (size_t i = 0; !rc && i < paths.n; i++) {
		const char *rest = path_within(paths.v[i], source);

		if (rest && *rest)
			rc = err_set(e, 0, "%.200s is a mount of its own; name the entries that the node needs",
				     paths.v[i]);
	}
	strvec_clear(&paths);
	return rc;
}

/* Returns a descriptor, and the path without links in `source`. -1 with *e. */
static int open_host_path(struct sim *s, const char *path, char source[PATH_MAX], struct stat *st, struct err *e)
{
	int fd, rc;

	access_lookup(s, -1, 0, path);
	fd = view_open(path, O_PATH | O_CLOEXEC);
	if (fd < 0 || view_fstat(fd, st) < 0 || view_path_of(fd, source) < 0)
		rc = err_set(e, errno, "cannot open %.200s", path);
	else if (input_path_is_simulated(source) || node_root_shares(source) ||
		 (!S_ISDIR(st->st_mode) && !S_ISREG(st->st_mode)))
		rc = err_set(e, 0, "%.200s is no ordinary file or directory of the host; remove the volume", source);
	else
		rc = check_mounts_below(source, e);
	if (!rc)
		return fd;
	close_keeping_errno(fd);
	return -1;
}

static int open_source(struct sim *s, const struct volume_spec *v, const char *cwd, char source[PATH_MAX],
		       struct stat *st, struct err *e)
{
	char *path = *v->source == '/' ? xstrdup(v->source) : input_path_join(v->of_host ? cwd : VOLUMES, v->source);
	int fd;

	if (v->of_host) {
		fd = open_host_path(s, path, source, st, e);
	} else {
		snprintf(source, PATH_MAX, "%s", mount_at(path)->source);
		fd = view_open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
		if (fd < 0)
			err_set(e, errno, "cannot open %s", path);
		st->st_mode = S_IFDIR;
	}
	free(path);
	return fd;
}

/* This may replace the overlay, so it comes before the first mount. mount_volume() reports an error. */
static void prepare_host_path(struct sim *s, const struct volume_spec *v, const char *cwd)
{
	char source[PATH_MAX];
	struct stat st = {0};
	const int fd = open_source(s, v, cwd, source, &st, &(struct err){0});

	/* An ordinary user's first change there would replace the overlay, and the mount would keep the old one. */
	if (fd >= 0 && !sandbox.plain && (S_ISDIR(st.st_mode) || !v->read_only))
		copy_up_in_advance(s, fd);
	close_keeping_errno(fd);
}

/* ---- the volumes of a node ---- */

static int mount_volume(struct sim *s, const struct node_root *r, const struct volume_spec *v, const char *cwd,
			struct err *e)
{
	char source[PATH_MAX], target[PATH_MAX];
	struct stat st = {0};
	const int fd = open_source(s, v, cwd, source, &st, e);
	int rc = fd < 0 ? -1 : make_target(s, r, v->target, S_ISDIR(st.st_mode), target, e);
	const struct bind_mount *earlier = rc < 0 ? NULL : mount_at(target);

	if (earlier && (strcmp(earlier->source, source) != 0 || earlier->read_only != v->read_only))
		rc = err_set(e, 0, "the node already has another volume there; use another node name");
	if (!rc && !earlier)
		rc = add_mount(s, fd,
			       (struct bind_mount){.path = target,
						   .source = source,
						   .read_only = v->read_only,
						   .of_host = v->of_host,
						   .tmpfs = v->tmpfs},
			       e);
	close_keeping_errno(fd);
	return rc;
}

/* A target comes before those below it. */
static int by_target(const void *a, const void *b)
{
	const char *first = strchr(*(char *const *)a, ':') + 1, *second = strchr(*(char *const *)b, ':') + 1;
	const size_t m = strcspn(first, ":"), n = strcspn(second, ":");
	const int order = strncmp(first, second, MIN(m, n));

	return order ? order : (int)m - (int)n;
}

enum pass { OFFER, CREATE, MOUNT };

static int for_each_volume(struct sim *s, const struct node_root *r, char *const *volumes, enum pass pass,
			   const char *cwd, struct err *e)
{
	int rc = 0;

	for (; !rc && volumes && *volumes; volumes++) {
		struct volume_spec v;

		if (volume_spec_parse(*volumes, &v, e) < 0)
			return -1;
		if (pass == MOUNT)
			rc = mount_volume(s, r, &v, cwd, e);
		else if (v.of_host)
			prepare_host_path(s, &v, cwd);
		else
			rc = provide_volume(s, r, &v, pass == OFFER, e);
		if (rc < 0)
			err_wrap(e, "volume %.200s", *volumes);
		free(v.source);
	}
	return rc;
}

int volumes_offer(struct sim *s, const struct node_root *r, char *const *volumes, const char *cwd, struct err *e)
{
	return for_each_volume(s, r, volumes, OFFER, cwd, e);
}

bool volumes_empty_tmpfs(const struct node_root *r)
{
	bool found = false;

	for (const struct bind_mount *m = mounts; m; m = m->next) {
		const int dir = m->tmpfs && path_within(m->path, r->path)
					? view_open(m->path, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
					: -1;

		if (dir >= 0 && view_mount_id(dir, "") == m->mount_id) {
			view_empty_dir(dir);
			found = true;
		}
		close_keeping_errno(dir);
	}
	return found;
}

int volumes_mount(struct sim *s, const struct node_root *r, char *const *volumes, const char *cwd, struct err *e)
{
	struct strvec sorted = {0};
	int rc = for_each_volume(s, r, volumes, CREATE, cwd, e);

	volumes_empty_tmpfs(r);
	for (; !rc && volumes && *volumes; volumes++)
		strvec_add(&sorted, *volumes);
	if (sorted.n) {
		qsort(sorted.v, sorted.n, sizeof *sorted.v, by_target);
		rc = for_each_volume(s, r, sorted.v, MOUNT, cwd, e);
	}
	strvec_clear(&sorted);
	return rc;
}

/* ---- for power losses and snapshots ---- */

/* A node's path is preferred, because reports and -durable have the paths that nodes see. */
static const char *writable_path(const struct bind_mount *of)
{
	const char *path = of->source;

	for (const struct bind_mount *m = mounts; m && !of->of_host; m = m->next) {
		if (m->read_only || strcmp(m->source, of->source) != 0)
			continue;
		path = m->path;
		if (!m->for_script)
			break;
	}
	return path;
}

static bool is_same_file(const struct stat *a, const struct stat *b)
{
	return a->st_dev == b->st_dev && a->st_ino == b->st_ino;
}

int volume_reopen(int fd, const struct stat *st)
{
	const struct bind_mount *m = mounts ? volume_mount_with_id(view_mount_id(fd, "")) : NULL;
	char found[PATH_MAX], *path;
	struct stat other;

	if (!m || writable_path(m) == m->path || view_path_of(fd, found) < 0 || !path_within(found, m->path))
		return -1;
	path = xasprintf("%s%s", writable_path(m), found + strlen(m->path));
	fd = view_open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	free(path);
	if (fd >= 0 && !view_fstat(fd, &other) && is_same_file(st, &other))
		return fd;
	close_keeping_errno(fd);
	return -1;
}

int volumes_verify(struct err *e)
{
	struct stat source, shown;

	for (const struct bind_mount *m = mounts; m; m = m->next)
		if (m->of_host && (view_stat(m->source, &source) < 0 || view_stat(m->path, &shown) < 0 ||
				   !is_same_file(&source, &shown)))
			return err_set(e, 0, "a run has replaced %.300s, which a node has mounted", m->source);
	return 0;
}
