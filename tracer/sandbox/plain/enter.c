/* Builds the plain sandbox's tree before the first guest starts. */
#include "tracer/sandbox/plain/calls.h"

#include "tracer/sandbox/plain/lookup.h"
#include "tracer/sandbox/plain/rights.h"
#include "tracer/sandbox/plain/store.h"
#include "base/io.h"
#include "base/mem.h"
#include "base/seen_path.h"
#include "tracer/core/maps.h"
#include "tracer/guest/guest_files.h"
#include "tracer/sandbox/builder.h"
#include "tracer/sandbox/plain/descriptors.h"
#include "tracer/sandbox/plain/landlock.h"
#include "tracer/sandbox/plain/scratch.h"
#include "tracer/sandbox/restriction.h"
#include "tracer/sandbox/unresponsive.h"
#include "tracer/sandbox/view.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <unistd.h>

static const struct file_calls plain_calls = {
	.open = plain_open,
	.reopen = plain_reopen,
	.dup = plain_dup,
	.stat = plain_stat,
	.fstat = plain_fstat,
	.access = plain_access,
	.rights = plain_rights,
	.read_link = plain_read_link,
	.list = plain_list,
	.mount_id = plain_mount_id,
	.is_on_host = plain_is_on_host,
	.path_of = plain_path_of,
	.getcwd = plain_getcwd,
	.shown_path = plain_shown_path,
	.make = plain_make,
	.link = plain_link,
	.unlink = plain_unlink,
	.rename = plain_rename,
	.bind_mount = plain_bind_mount,
	.chmod = plain_chmod,
	.chown = plain_chown,
	.set_times = plain_set_times,
	.xattr = plain_xattr,
};

static void hide(const char *source)
{
	map_put(&plain.hidden, text_key(source), &plain);
}

/* An automount is left to the host's daemon, which a mount namespace would not reach. */
static int hide_mounts(struct builder *b)
{
	if (mount_table_read(&b->mounts, sandbox.proc, b->e) < 0)
		return -1;
	mount_table_link(&b->mounts, mount_id_at(sandbox.real_root, ""));
	if (find_unresponsive_mounts(&b->mounts, b->e) < 0)
		return -1;
	for (const struct mount_entry *m = b->mounts.entry; m < b->mounts.entry + b->mounts.n; m++) {
		const bool replaced =
			path_within(m->path, "/proc") || path_within(m->path, "/sys") || path_within(m->path, "/dev");
		const bool pseudo = mount_is_pseudo(m) && strcmp(m->type, "autofs") != 0;

		if (!m->visible || !m->above || replaced || !(pseudo || m->unresponsive))
			continue;
		hide(m->path);
		restriction_add(m->path, true,
				pseudo ? "it is a mount of a kernel interface" : "its server does not answer");
	}
	return 0;
}

/* An empty directory on a device of its own, in place of the host's. */
static int add_empty_mount(struct place p, bool simulated)
{
	struct inode *n = inode_of_caller(p.dir, S_IFDIR | 0755);

	n->dev = new_device();
	n->simulated = simulated;
	return store_create(&p, n);
}

static int find_memfd_device(void)
{
	const int fd = memfd_create("probe", MFD_CLOEXEC);
	struct stat st = {0};
	const int rc = fd < 0 ? -1 : fstat(fd, &st);

	plain.memfd_dev = st.st_dev;
	close_keeping_errno(fd);
	return rc;
}

static int make_root(void)
{
	char source[PATH_MAX];
	struct inode *root = path_of_fd(sandbox.host, source) < 0 ? NULL : inode_of_source(source, new_device());

	if (!root)
		return -1;
	plain.root = plain.cwd = root->parent = root;
	if (sandbox.uid) /* as in the other sandbox, an ordinary user's guests can create /data */
		root->rights = R_OK | W_OK | X_OK;
	if (find_memfd_device() < 0 || store_begin() < 0 ||
	    add_empty_mount((struct place){.dir = root, .name = "dev"}, false) < 0 ||
	    add_empty_mount((struct place){.dir = root, .name = "proc"}, true) < 0)
		return -1;
	return add_empty_mount((struct place){.dir = root, .name = "sys"}, true);
}

int plain_bind(const char *source, const char *path)
{
	struct inode *n;
	struct place p;

	if (lookup_place(&p, AT_FDCWD, path, LINK_FOLLOW, 0) < 0 || place_must_exist(&p) < 0)
		return -1;
	if (p.inode == plain.root || p.inode->dev != p.inode->parent->dev)
		return fail_with(EBUSY);
	p.dir = p.inode->parent; /* the path may end with "." */
	memcpy(p.name, p.inode->name, strlen(p.inode->name) + 1);
	n = inode_of_source(source, new_device());
	if (!n)
		return -1;
	if ((S_ISDIR(n->mode) != S_ISDIR(p.inode->mode) ? fail_with(ENOTDIR) : store_remove(&p)) < 0) {
		inode_free(n);
		return -1;
	}
	entry_set(p.dir, p.name, n);
	return 0;
}

int plain_cover(const char *path, const char *with)
{
	const int fd = view_open(with, O_PATH);
	struct place p;
	const bool ok = fd >= 0 && !lookup_place(&p, AT_FDCWD, path, LINK_FOLLOW, 0) && p.inode &&
			S_ISREG(p.inode->mode) && !store_remove(&p) && !store_link(fd, inode_of_fd(fd), &p);

	close_keeping_errno(fd);
	return ok ? 0 : -1;
}

static int add_launch_dir(const struct builder *b, const char *at)
{
	for (const char *end = at; *end;) {
		char *prefix;

		end = strchrnul(end + 1, '/');
		prefix = xstrndup(at, (size_t)(end - at));
		view_mkdirat(AT_FDCWD, prefix, 0755);
		free(prefix);
	}
	return plain_bind(b->cwd, at) < 0
		       ? err_set(b->e, errno, "-at '%s': cannot create this directory in the sandbox", at)
		       : 0;
}

/* Puts a directory into the store. NULL with errno. */
static struct inode *stored_dir(const char *path)
{
	struct place p;

	if (lookup_place(&p, AT_FDCWD, path, LINK_FOLLOW, 0) < 0)
		return NULL;
	p.slash = true;
	return place_must_exist(&p) < 0 || store_copy(p.inode, false) < 0 ? NULL : p.inode;
}

int plain_attach_image(struct sim *s, const char *lower, const char *path)
{
	const int dir = open_below(sandbox.host, lower);
	char source[PATH_MAX];
	struct statvfs fs;
	int rc = dir < 0 || path_of_fd(dir, source) < 0 || fstatvfs(dir, &fs) < 0 ? -1 : 0;
	struct inode *root;

	close_keeping_errno(dir);
	if (!rc && (fs.f_flag & ST_NOEXEC))
		rc = fail_with(ENOEXEC);
	root = rc < 0 || plain_bind(source, path) < 0 ? NULL : stored_dir(path);
	if (!root)
		return -1;
	root->of_image = true;
	plain.sim = s;
	return 0;
}

void plain_set_attributes(int dir, const char *path, const struct stat *shown)
{
	struct place p;

	if (lookup_place(&p, dir, path, LINK_NOFOLLOW, 0) < 0 || !p.inode)
		return;
	p.inode->uid = shown->st_uid;
	p.inode->gid = shown->st_gid;
	p.inode->mode = (p.inode->mode & S_IFMT) | (shown->st_mode & ALLPERMS);
}

/* The real listing of a stored directory has only what the run has put there. */
static void furnish(const struct builder *b)
{
	const int libraries = b->tree || !stored_dir(VOIDSTAR_DIR) ? -1 : view_open(VOIDSTAR_DIR, O_PATH);

	if (libraries >= 0) {
		view_unlinkat(libraries, VOIDSTAR_NAME, 0);
		put_voidstar(libraries);
		close(libraries);
	}
	for (int i = 0; i < SHARED_DIRS; i++)
		if (b->shared->dir[i].made != SHARED_DIR_WHOLE && stored_dir(shared_dir_path[i]))
			b->shared->dir[i].made = view_open(shared_dir_path[i], O_RDONLY | O_DIRECTORY);
}

/* The real current directory is the run's own, so that no relative path can lead to the project. */
static int confine(struct err *e)
{
	umask(0);
	sandbox.host = sandbox.real_root = open("/", O_PATH | O_DIRECTORY | O_CLOEXEC);
	sandbox.scratch = scratch_for_run();
	if (sandbox.host < 0 || sandbox.scratch < 0 || fchdir(sandbox.scratch) < 0)
		return scratch_error(e, errno);
	landlock_allow(sandbox.scratch);
	landlock_allow(sandbox.proc); /* for /proc/PID/mem */
	return landlock_enter() < 0 ? err_set(e, errno, "cannot restrict the run with Landlock") : 0;
}

int plain_enter(struct builder *b, const char *at)
{
	const char *cwd = at ? at : b->cwd;

	if (confine(b->e) < 0 || (b->tree ? b->tree->build(b) : hide_mounts(b)) < 0)
		return -1;
	if (restriction_hiding(b->cwd))
		return err_set(b->e, 0, "cannot run in this directory: %s", restriction_hiding(b->cwd));
	for (const char **path = b->hidden; *path; path++)
		hide(*path);
	plain.recorded = b->tree ? b->tree->recorded : NULL;
	descriptors_begin();
	if (make_root() < 0)
		return scratch_error(b->e, errno);
	view_use_calls(&plain_calls);
	seen_path_use(plain_real_path);
	maps_show_files_with(plain_show_mapping);
	if (at && add_launch_dir(b, at) < 0)
		return -1;
	furnish(b);
	plain.cwd = stored_dir(cwd);
	return plain.cwd ? 0 : err_set(b->e, errno, "cannot enter %s in the sandbox", cwd);
}
