#include "image/tree.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/remove_tree.h"
#include "base/strvec.h"
#include "image/libarchive.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

/* "Whiteouts" in layer.md of the OCI image specification. */
#define WHITEOUT ".wh."
#define OPAQUE WHITEOUT WHITEOUT ".opq"

/* Walks of the tree hold a descriptor for each level. */
enum { DEPTH_MAX = 200, LINKS_MAX = 40, CHUNK = 64 << 10 };

struct owner {
	uid_t uid;
	gid_t gid;
	mode_t mode;
};

static int open_subdir(int dir, const char *name)
{
	return openat(dir, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

static bool is_dots(const char *name)
{
	return !strcmp(name, ".") || !strcmp(name, "..");
}

/* Opens dir/name and lists it. -1 with errno. */
static int list(int dir, const char *name, struct strvec *names)
{
	struct dirent **entries;
	const int fd = open_subdir(dir, name), n = fd < 0 ? -1 : scandirat(fd, ".", &entries, NULL, NULL);

	if (n < 0) {
		close_keeping_errno(fd);
		return -1;
	}
	for (int i = 0; i < n; i++) {
		if (!is_dots(entries[i]->d_name))
			strvec_add(names, entries[i]->d_name);
		free(entries[i]);
	}
	free(entries);
	return fd;
}

/* ---- whiteouts ---- */

static uint64_t entry_key(int dir, const char *name)
{
	struct stat st = {0};

	fstat(dir, &st);
	return XXH3_64bits_withSeed(name, strlen(name), st.st_ino);
}

static int remove_older(struct image_tree *t, int dir, const char *name);

static int remove_older_entries(struct image_tree *t, int dir, const char *name)
{
	struct strvec names = {0};
	const int fd = list(dir, name, &names);
	int rc = fd < 0 && errno != ENOTDIR && errno != ELOOP && errno != ENOENT ? -1 : 0;

	for (size_t i = 0; !rc && i < names.n; i++)
		rc = remove_older(t, fd, names.v[i]);
	strvec_clear(&names);
	close_keeping_errno(fd);
	return rc;
}

/* A whiteout spares the files of its own layer, whether they come before or after it. */
static int remove_older(struct image_tree *t, int dir, const char *name)
{
	return map_get(&t->made, entry_key(dir, name)) ? remove_older_entries(t, dir, name) : remove_tree_at(dir, name);
}

static int apply_whiteout(struct image_tree *t, int dir, const char *name)
{
	const char *target = name + strlen(WHITEOUT);

	if (!strcmp(name, OPAQUE))
		return remove_older_entries(t, dir, ".");
	if (*target && !is_dots(target))
		return remove_older(t, dir, target);
	errno = EINVAL;
	return -1;
}

/* ---- attributes ---- */

/* An ordinary user owns every file, and must be able to read and remove it. Guests see what `shown` says, or root. */
static int set_owner(struct image_tree *t, int dir, const char *name, struct owner want)
{
	const bool root = !geteuid();
	const bool owned =
		root ? !fchownat(dir, name, want.uid, want.gid, AT_SYMLINK_NOFOLLOW) : !want.uid && !want.gid;
	const mode_t mode = want.mode | (root ? 0 : S_ISDIR(want.mode) ? S_IRWXU : S_IRUSR);
	struct stat st;

	if (fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW) < 0 ||
	    (!S_ISLNK(st.st_mode) && fchmodat(dir, name, mode & 07777, 0) < 0))
		return -1;
	free(map_del(&t->shown, st.st_ino));
	if (!owned || mode != want.mode)
		map_put(&t->shown, st.st_ino, xmemdup(&want, sizeof want));
	return 0;
}

static int set_attributes(struct image_tree *t, int dir, const char *name, struct archive_entry *entry, mode_t type)
{
	const int64_t uid = libarchive.entry_uid(entry), gid = libarchive.entry_gid(entry);
	const struct timespec mtime = {libarchive.entry_mtime(entry), libarchive.entry_mtime_nsec(entry)};
	const mode_t mode = type | (type == S_IFLNK ? 0777 : libarchive.entry_perm(entry) & 07777);

	if (uid < 0 || uid >= UINT32_MAX || gid < 0 || gid >= UINT32_MAX) {
		errno = EOVERFLOW;
		return -1;
	}
	if (set_owner(t, dir, name, (struct owner){(uid_t)uid, (gid_t)gid, mode}) < 0)
		return -1;
	return utimensat(dir, name, (struct timespec[2]){mtime, mtime}, AT_SYMLINK_NOFOLLOW);
}

/* ---- paths ---- */

struct walk {
	struct image_tree *tree;
	bool create;
	int dir;
	unsigned depth, links;
	char *path, *rest; /* `rest` points into `path` */
};

static int follow_link(struct walk *w, const char *name)
{
	char target[PATH_MAX], *path;
	const ssize_t n = readlinkat(w->dir, name, target, sizeof target);

	if (n <= 0 || ++w->links > LINKS_MAX) {
		errno = n <= 0 ? ENOTDIR : ELOOP;
		return -1;
	}
	path = xasprintf("%.*s/%s", (int)n, target, w->rest ? w->rest : "");
	free(w->path);
	w->path = w->rest = path;
	if (*target == '/')
		w->depth = 0;
	return open_subdir(*target == '/' ? w->tree->root : w->dir, ".");
}

/* The directory in which the walk goes on after this component. -1 with errno. */
static int step(struct walk *w, const char *name)
{
	int next;

	if (!*name || is_dots(name)) {
		const bool up = w->depth && !strcmp(name, "..");

		w->depth -= up;
		return open_subdir(w->dir, up ? ".." : ".");
	}
	if (w->depth == DEPTH_MAX) {
		errno = ENAMETOOLONG;
		return -1;
	}
	next = open_subdir(w->dir, name);
	if (next < 0 && (errno == ENOTDIR || errno == ELOOP))
		return follow_link(w, name);
	if (next < 0 && errno == ENOENT && w->create && !mkdirat(w->dir, name, 0700) &&
	    !set_owner(w->tree, w->dir, name, (struct owner){.mode = S_IFDIR | 0755}))
		next = open_subdir(w->dir, name);
	if (next >= 0 && w->create)
		map_put(&w->tree->made, entry_key(w->dir, name), w->tree);
	w->depth++;
	return next;
}

/* Opens the directory of the last component, and copies that to `name`. The root is "." in itself. -1 with errno. */
static int open_parent(struct image_tree *t, const char *path, bool create, char name[NAME_MAX + 1])
{
	struct walk w = {.tree = t, .create = create};
	size_t end = strlen(path), start;

	while (end && path[end - 1] == '/')
		end--;
	for (start = end; start && path[start - 1] != '/';)
		start--;
	if (end - start > NAME_MAX) {
		errno = ENAMETOOLONG;
		return -1;
	}
	snprintf(name, NAME_MAX + 1, "%.*s", end ? (int)(end - start) : 1, end ? path + start : ".");
	w.path = w.rest = xstrndup(path, start ? start - 1 : 0);
	w.dir = open_subdir(t->root, ".");
	while (w.dir >= 0 && w.rest) {
		const int next = step(&w, strsep(&w.rest, "/"));

		close_keeping_errno(w.dir);
		w.dir = next;
	}
	free(w.path);
	return w.dir;
}

static bool has_dot_dot(const char *path)
{
	for (; *path; path += strspn(path, "/")) {
		const size_t n = strcspn(path, "/");

		if (n == 2 && !strncmp(path, "..", 2))
			return true;
		path += n;
	}
	return false;
}

/* ---- entries ---- */

/* Blocks of zeros become holes. -1 with errno, which is 0 if the archive has the error. */
static int write_file(struct archive *a, int dir, const char *name)
{
	static char chunk[CHUNK];
	const int fd = openat(dir, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	off_t at = 0;
	int rc = fd < 0 ? -1 : 0;

	for (ssize_t n; !rc && (n = libarchive.read_data(a, chunk, sizeof chunk)); at += n) {
		errno = n < 0 ? 0 : ENOSPC; /* a short write sets none */
		if (n < 0 || ((chunk[0] || memcmp(chunk, chunk + 1, (size_t)n - 1) != 0) &&
			      pwrite(fd, chunk, (size_t)n, at) != n))
			rc = -1;
	}
	if (!rc)
		rc = ftruncate(fd, at);
	close_keeping_errno(fd);
	return rc;
}

static int add_hard_link(struct image_tree *t, int dir, const char *name, const char *target)
{
	char from_name[NAME_MAX + 1];
	const int from = open_parent(t, target, false, from_name);
	const int rc = from < 0 ? -1 : linkat(from, from_name, dir, name, 0);

	close_keeping_errno(from);
	return rc;
}

static int create(struct image_tree *t, struct archive *a, struct archive_entry *entry, int dir, const char *name)
{
	const char *hard = libarchive.entry_hardlink(entry), *soft = libarchive.entry_symlink(entry);
	const mode_t type = libarchive.entry_filetype(entry);
	struct stat st;
	int rc;

	map_put(&t->made, entry_key(dir, name), t);
	if (type == S_IFDIR && !hard && !fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW) && S_ISDIR(st.st_mode))
		return set_attributes(t, dir, name, entry, type);
	errno = EISDIR;
	if (is_dots(name) || remove_tree_at(dir, name) < 0)
		return -1;
	if (hard)
		return add_hard_link(t, dir, name, hard);
	if (type == S_IFDIR)
		rc = mkdirat(dir, name, 0700);
	else if (type == S_IFLNK)
		rc = symlinkat(soft ? soft : "", dir, name);
	else if (type == S_IFREG)
		rc = write_file(a, dir, name);
	else if (type == S_IFIFO)
		rc = mkfifoat(dir, name, 0600);
	else
		return 0; /* devices: nodes have the simulation's /dev */
	return rc < 0 ? -1 : set_attributes(t, dir, name, entry, type);
}

static int add_entry(struct image_tree *t, struct archive *a, struct archive_entry *entry, bool layer, struct err *e)
{
	const char *path = libarchive.entry_pathname(entry), *hard = libarchive.entry_hardlink(entry);
	char name[NAME_MAX + 1];
	int dir, rc;

	if (!path || !*path)
		return err_set(e, 0, "an entry has no name");
	if (has_dot_dot(path) || (hard && has_dot_dot(hard)))
		return err_set(e, 0, "the entry '%.200s' uses '..', which could lead out of the image", path);
	dir = open_parent(t, path, true, name);
	if (dir < 0)
		rc = -1;
	else if (layer && !strncmp(name, WHITEOUT, strlen(WHITEOUT)))
		rc = apply_whiteout(t, dir, name);
	else
		rc = create(t, a, entry, dir, name);
	close_keeping_errno(dir);
	if (rc < 0 && !errno)
		return libarchive_error(a, e);
	return rc < 0 ? err_set(e, errno, "cannot unpack '%.200s'", path) : 0;
}

int image_tree_add(struct image_tree *t, struct archive *a, bool layer, struct err *e)
{
	struct archive_entry *entry;
	int status;

	map_clear(&t->made);
	/* The warning is about a name that the C locale cannot express. Its bytes are kept. */
	while ((status = libarchive.read_next_header(a, &entry)) == ARCHIVE_OK || status == ARCHIVE_WARN)
		if (add_entry(t, a, entry, layer, e) < 0)
			return -1;
	return status == ARCHIVE_EOF ? 0 : libarchive_error(a, e);
}

int image_tree_create(struct image_tree *t, const char *path, struct err *e)
{
	*t = (struct image_tree){.root = -1};
	if (mkdir(path, 0700) < 0 || (t->root = open_subdir(AT_FDCWD, path)) < 0 ||
	    set_owner(t, t->root, ".", (struct owner){.mode = S_IFDIR | 0755}) < 0)
		return err_set(e, errno, "cannot create %s", path);
	return 0;
}

/* ---- copies of directories ---- */

static int copy_file(int from, const char *name, int to)
{
	const int out = openat(to, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	const int in = out < 0 ? -1 : openat(from, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	ssize_t n = in >= 0 ? 1 : out >= 0 && errno == EACCES ? 0 : -1;

	while (n > 0)
		n = sendfile(out, in, NULL, INT_MAX / 2);
	close_keeping_errno(in);
	close_keeping_errno(out);
	return (int)n;
}

static int copy_link(int from, const char *name, int to)
{
	char target[PATH_MAX] = "";

	return readlinkat(from, name, target, sizeof target - 1) < 0 ? -1 : symlinkat(target, to, name);
}

static int copy_entry(struct image_tree *t, int from, const char *name, int to, unsigned depth);

/* Other mounts stay empty, as in an overlay. So does the copy itself, if it is inside the original. */
static int copy_entries(struct image_tree *t, int from, const char *name, const struct stat *st, int to, unsigned depth)
{
	struct strvec names = {0};
	struct stat parent, copy;
	int in, out, rc;

	if (fstat(from, &parent) < 0 || fstat(t->root, &copy) < 0 || (depth && mkdirat(to, name, 0700) < 0))
		return -1;
	if (st->st_dev != parent.st_dev || (st->st_dev == copy.st_dev && st->st_ino == copy.st_ino))
		return 0;
	errno = ENAMETOOLONG;
	in = depth > DEPTH_MAX ? -1 : list(from, name, &names);
	if (in < 0)
		return errno == EACCES && depth ? 0 : -1;
	out = open_subdir(to, name);
	rc = MIN(out, 0);
	for (size_t i = 0; !rc && i < names.n; i++)
		rc = copy_entry(t, in, names.v[i], out, depth + 1);
	strvec_clear(&names);
	close_keeping_errno(in);
	close_keeping_errno(out);
	return rc;
}

static int copy_entry(struct image_tree *t, int from, const char *name, int to, unsigned depth)
{
	struct stat st;
	int rc;

	if (fstatat(from, name, &st, AT_SYMLINK_NOFOLLOW) < 0)
		return errno == EACCES && depth ? 0 : -1;
	if (S_ISDIR(st.st_mode))
		rc = copy_entries(t, from, name, &st, to, depth);
	else if (S_ISREG(st.st_mode))
		rc = copy_file(from, name, to);
	else if (S_ISLNK(st.st_mode))
		rc = copy_link(from, name, to);
	else if (S_ISFIFO(st.st_mode))
		rc = mkfifoat(to, name, 0600);
	else
		return 0;
	if (rc < 0 || set_owner(t, to, name, (struct owner){st.st_uid, st.st_gid, st.st_mode}) < 0)
		return -1;
	return utimensat(to, name, (struct timespec[2]){st.st_mtim, st.st_mtim}, AT_SYMLINK_NOFOLLOW);
}

int image_tree_copy(struct image_tree *t, const char *path, struct err *e)
{
	const int from = open_subdir(AT_FDCWD, path), rc = from < 0 ? -1 : copy_entry(t, from, ".", t->root, 0);

	close_keeping_errno(from);
	return rc < 0 ? err_set(e, errno, "cannot copy it") : 0;
}

/* ---- owners ---- */

static int add_owners(const struct image_tree *t, int dir, const char *name, const char *path, struct buf *out)
{
	struct strvec names = {0};
	const struct owner *o;
	struct stat st;
	int fd, rc;

	if (fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW) < 0)
		return -1;
	o = map_get(&t->shown, st.st_ino);
	if (o) {
		buf_addf(out, "%u %u %o %s", o->uid, o->gid, o->mode, path);
		buf_addc(out, 0);
	}
	if (!S_ISDIR(st.st_mode))
		return 0;
	fd = list(dir, name, &names);
	rc = MIN(fd, 0);
	for (size_t i = 0; !rc && i < names.n; i++) {
		char *below = xasprintf("%s/%s", path, names.v[i]);

		rc = add_owners(t, fd, names.v[i], below, out);
		free(below);
	}
	strvec_clear(&names);
	close_keeping_errno(fd);
	return rc;
}

int image_tree_owners(const struct image_tree *t, struct buf *out, struct err *e)
{
	if (t->shown.len && add_owners(t, t->root, ".", ".", out) < 0)
		return err_set(e, errno, "cannot list the unpacked files");
	return 0;
}

void image_tree_close(struct image_tree *t)
{
	map_each(&t->shown, i)
		free(t->shown.vals[i]);
	map_clear(&t->shown);
	map_clear(&t->made);
	close_keeping_errno(t->root);
	t->root = -1;
}
