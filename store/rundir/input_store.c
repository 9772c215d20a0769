#include "store/rundir/input_store.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/whole_file.h"
#include "run/host_files/roots.h"
#include "run/host_files/source.h"
#include "store/rundir/inputs.h"
#include "store/rundir/private_file.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { DIGITS = 16, LOCK_TRIES = 1000, LOCK_PAUSE_US = 20000, SHARE_OF_FREE_SPACE = 4, INPUTS_BYTES_MAX = 1 << 30 };

struct store {
	const char *parent;
	char *path;
	int dir;       /* a descriptor of the store, which holds the lock */
	bool was_full; /* trim() then only adds up the sizes */
	bool trimmed;
	uint64_t bytes; /* the total size of the copies; valid once `trimmed` is set */
};

struct copy_name {
	char text[DIGITS + 1];
};

static struct copy_name name_of(const struct input *f)
{
	struct copy_name name;

	snprintf(name.text, sizeof name.text, "%016" PRIx64, f->digest);
	return name;
}

/* ---- the directory ---- */

static char *store_path(const char *parent, uid_t user)
{
	return xasprintf("%s/.inputs-%u", parent, user);
}

/*
 * Opens a directory that must belong to the user, and makes its mode private again, which a copy of .simrun may have
 * lost. Returns the descriptor, or -1 with errno.
 */
static int open_private(const char *path)
{
	const int dir = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	struct stat st;

	if (dir < 0 || (!fstat(dir, &st) && st.st_uid == geteuid() && (!(st.st_mode & 077) || !fchmod(dir, 0700))))
		return dir;
	close(dir);
	errno = EPERM;
	return -1;
}

/*
 * Opens and locks the user's input store in `parent`. Returns 0, or -1 with errno; call store_unlock() in either case.
 * It tries again for a limited time, because the lock's holder may be suspended, or may remove the directory.
 */
static int store_lock(struct store *s, const char *parent, bool create)
{
	*s = (struct store){.parent = parent, .path = store_path(parent, geteuid()), .dir = -1};
	for (int i = 0; i < LOCK_TRIES; i++) {
		struct stat st;

		if (create && mkdir(s->path, 0700) < 0 && errno != EEXIST)
			return -1;
		s->dir = open_private(s->path);
		if (s->dir < 0 && (errno != ENOENT || !create))
			return -1;
		/* Without locks in the file system, a race costs at most a copy. */
		if (s->dir >= 0 && (!flock(s->dir, LOCK_EX | LOCK_NB) || errno != EWOULDBLOCK) && !fstat(s->dir, &st) &&
		    st.st_nlink)
			return 0;
		close_keeping_errno(s->dir);
		s->dir = -1;
		usleep(LOCK_PAUSE_US);
	}
	errno = EBUSY;
	return -1;
}

static void store_unlock(struct store *s)
{
	if (s->dir >= 0) {
		rmdir(s->path); /* if it is empty */
		close(s->dir);
	}
	free(s->path);
}

/* ---- removing ---- */

/*
 * Removes from `unused` every digest that the run's inputs.json mentions. It searches the text, because parsing the
 * JSON of all runs of a large sweep would take seconds.
 */
static void drop_digests_of(struct map *unused, int parent, const char *run)
{
	static const char key[] = "\"xxh3\"";
	char *path = xasprintf("%s/" INPUTS_FILE, run);
	const int fd = openat(parent, path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	struct buf text = {0};

	if (fd >= 0)
		whole_file_read_fd(fd, &text, INPUTS_BYTES_MAX);
	for (const char *p = text.data; p && (p = strstr(p, key));) {
		p += strlen(key);
		map_del(unused, strtoull(p + strspn(p, ": \t\n\""), NULL, 16));
	}
	close_keeping_errno(fd);
	buf_clear(&text);
	free(path);
}

static int is_copy(const struct dirent *entry)
{
	return strspn(entry->d_name, "0123456789abcdef") == DIGITS && !entry->d_name[DIGITS];
}

/* Deletes the copies that no run directory needs, and adds up the sizes of the others in s->bytes. */
static void trim(struct store *s)
{
	struct dirent **copies = NULL;
	const int n = scandirat(s->dir, ".", &copies, is_copy, NULL);
	DIR *runs = s->was_full ? NULL : opendir(s->parent);
	struct map unused = {0};

	for (int i = 0; runs && i < n; i++)
		map_put(&unused, strtoull(copies[i]->d_name, NULL, 16), copies[i]);
	for (const struct dirent *run; runs && unused.len && (run = readdir(runs));)
		if (*run->d_name != '.' && run->d_type != DT_LNK) /* as simrun runs lists them */
			drop_digests_of(&unused, dirfd(runs), run->d_name);
	for (int i = 0; i < n; i++) {
		struct stat st;

		if (map_get(&unused, strtoull(copies[i]->d_name, NULL, 16)))
			unlinkat(s->dir, copies[i]->d_name, 0);
		else if (!fstatat(s->dir, copies[i]->d_name, &st, AT_SYMLINK_NOFOLLOW))
			s->bytes += (uint64_t)st.st_size;
		free(copies[i]);
	}
	s->trimmed = true;
	if (runs)
		closedir(runs);
	map_clear(&unused);
	free(copies);
}

void input_store_trim(const char *parent)
{
	struct store s;

	if (!store_lock(&s, parent, false))
		trim(&s);
	store_unlock(&s);
}

/* ---- adding ---- */

/*
 * Returns whether the file is private and outside the project, like a key. Such a file stays out of the store, because
 * people pass .simrun on to others.
 */
bool input_is_private_elsewhere(const struct inputs *in, const struct input *f)
{
	const bool has_project = in->cwd[1] && !(in->home && input_path_below(in->home, in->directory));

	if (f->use == INPUT_EXECUTED || (has_project && input_path_below(f->path, in->cwd)))
		return false;
	for (const struct input *dir = inputs_parent(in, f->path); dir && !input_path_below(in->cwd, dir->path);
	     dir = inputs_parent(in, dir->path))
		if (!(dir->mode & S_IXOTH))
			return true;
	return !(f->mode & S_IROTH);
}

static bool lacks(const struct store *s, const struct inputs *in, const struct input *f)
{
	struct stat st;

	if (!input_needs_content(f) || !f->has_digest || f->unstable || input_root_at(in, f->path) ||
	    input_is_private_elsewhere(in, f))
		return false;
	return fstatat(s->dir, name_of(f).text, &st, AT_SYMLINK_NOFOLLOW) < 0 || st.st_size != f->size;
}

/*
 * Returns 0 if the store can take `size` more bytes, or -1 with *e. Besides `limit`, the store may use only a share of
 * the free space, because run directories need the disk more.
 */
static int check_room(struct store *s, uint64_t size, uint64_t limit, struct err *e)
{
	struct rlimit file_size;
	struct statvfs fs;

	if (!s->trimmed)
		trim(s);
	if (s->bytes + size > limit)
		return err_set(e, 0, "%s is full; raise -keep-inputs, or use simrun runs -remove", s->path);
	if (!fstatvfs(s->dir, &fs) && fs.f_blocks &&
	    (s->bytes + size) / fs.f_frsize > fs.f_bavail / SHARE_OF_FREE_SPACE)
		return err_set(e, 0, "%s would take too much of the free disk space", s->path);
	if (!getrlimit(RLIMIT_FSIZE, &file_size) && size > file_size.rlim_cur)
		return err_set(e, 0, "one is larger than ulimit -f allows");
	return 0;
}

/* Copies one input from the host into the store, unless it has changed since the run. Returns 0, or -1 with *e. */
static int add(struct store *s, const struct inputs *in, const struct input *f, struct err *e)
{
	const struct copy_name name = name_of(f);
	const int from = input_open_unchanged(in, f);
	struct private_file to;
	int rc = from < 0 ? 0 : private_file_create(&to, s->dir, name.text);

	if (from >= 0 && !rc) {
		uint64_t digest;
		const int64_t size = input_digest(from, to.fd, &digest);

		rc = private_file_close(&to, size == f->size && digest == f->digest) < 0 || size < 0 ? -1 : 0;
		s->bytes += (uint64_t)f->size;
	}
	close_keeping_errno(from);
	return rc < 0 ? err_set(e, errno, "cannot write to %s", s->path) : 0;
}

/*
 * Copies the inputs that the store lacks, as far as they fit. Returns 0, or -1 with *e. System files come first,
 * because the user cannot build them again.
 */
static int add_all(struct store *s, const struct inputs *in, uint64_t limit, struct err *e)
{
	int rc = 0;

	for (int system = 1; system >= 0; system--) {
		for (size_t i = 0; i < in->n; i++) {
			const struct input *f = in->v[i];

			if (inputs_is_system_path(in, f->path) != system || !lacks(s, in, f))
				continue;
			if (check_room(s, (uint64_t)f->size, limit, e) < 0)
				rc = -1;
			else if (add(s, in, f, e) < 0)
				return -1;
		}
	}
	return rc;
}

int input_store_keep(const char *run_dir, uint64_t limit, bool was_full, struct err *e)
{
	char *copy = xstrdup(run_dir), *parent = dirname(copy);
	struct inputs in = {0};
	struct store s;
	int rc = limit && !strcmp(basename(parent), RUNDIR_PARENT) ? inputs_load(run_dir, &in, e) : 0;

	if (rc > 0 && !in.archive) {
		in.checkout = getcwd(NULL, 0);
		rc = store_lock(&s, parent, true);
		s.was_full = was_full;
		rc = rc < 0 ? err_set(e, errno, "cannot use %s", s.path) : add_all(&s, &in, limit, e);
		store_unlock(&s);
	}
	inputs_clear(&in);
	free(copy);
	return MIN(rc, 0);
}

/* ---- reading ---- */

/*
 * Opens the copy of `f` in the user's store below base/relative. Returns -1 if it is missing or has the wrong content.
 * A copy with the wrong digest, as after a power loss, is removed, so that a later run stores the file again.
 */
static int open_copy(const char *base, const char *relative, uid_t user, const struct input *f)
{
	char *parent = input_path_join(base, relative), *path = store_path(parent, user);
	const int dir = open_private(path);
	int fd = dir < 0 ? -1 : openat(dir, name_of(f).text, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	uint64_t digest = f->digest;
	const int64_t size = fd < 0 ? -1 : input_digest(fd, -1, &digest);

	if (size == f->size && digest != f->digest)
		unlinkat(dir, name_of(f).text, 0);
	if (size != f->size || digest != f->digest) {
		close_keeping_errno(fd);
		fd = -1;
	}
	close_keeping_errno(dir);
	free(parent);
	free(path);
	return fd;
}

int input_store_open(const char *run_dir, const struct inputs *in, const struct input *f)
{
	int fd = open_copy(run_dir, "..", geteuid(), f);

	if (fd < 0 && in->uid != geteuid()) /* a copy of another user's .simrun */
		fd = open_copy(run_dir, "..", in->uid, f);
	return fd < 0 && in->checkout ? open_copy(in->checkout, RUNDIR_PARENT, geteuid(), f) : fd;
}

bool input_store_is_foreign(const char *run_dir, const struct inputs *in)
{
	char *parent = input_path_join(run_dir, ".."), *path = store_path(parent, in->uid);
	struct stat st;
	const bool foreign = !lstat(path, &st) && S_ISDIR(st.st_mode) && st.st_uid != geteuid();

	free(parent);
	free(path);
	return foreign;
}
