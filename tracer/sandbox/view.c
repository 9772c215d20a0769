#include "tracer/sandbox/view.h"

#include "base/io.h"
#include "base/mem.h"
#include "tracer/core/proc_file.h"
#include "tracer/guest/guest_files.h"
#include "run/run.h"
#include "tracer/sandbox/builder.h"
#include "tracer/sandbox/own_binary.h"
#include "tracer/sandbox/plain/plain.h"
#include "tracer/sandbox/plain/scratch.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

static bool root_files, own_binary, hide_own_directory;

void view_use_plain(bool on)
{
	sandbox.plain = on;
}

bool view_is_plain(void)
{
	return sandbox.plain;
}

uid_t view_uid(void)
{
	return sandbox.uid;
}

gid_t view_gid(void)
{
	return sandbox.gid;
}

void view_show_root_files(bool on)
{
	root_files = on;
}

void view_show_own_binary(bool on, bool hide_directory)
{
	own_binary = on;
	hide_own_directory = hide_directory;
}

static const char *const dev_nodes[] = {"null", "zero", "full", "random", "urandom", "tty", "ptmx", "simrun/output",
					"simrun/sdk.jsonl"};

/* Device nodes are names only: the file layer serves them from the simulation. */
static bool fill_dev(int root, int dev)
{
	bool ok = !view_mkdirat(dev, "simrun", 0755) &&
		  !put_file(root, &STOP_FAULTS_PATH[1], stop_faults_start, (size_t)(stop_faults_end - stop_faults_start), 0755);
	int shm;

	for (size_t i = 0; ok && i < ARRAY_LEN(dev_nodes); i++)
		ok = !put_file(dev, dev_nodes[i], "", 0, 0666);
	if (!ok || view_mkdirat(dev, "pts", 0755) < 0 || view_mkdirat(dev, "shm", 01777) < 0)
		return false;
	shm = view_openat(dev, "shm", O_PATH | O_CLOEXEC, 0);
	ok = shm >= 0 && !view_chmod(shm, 01777);
	close_keeping_errno(shm);
	return ok && !put_link(dev, "fd", "/proc/self/fd") && !put_link(dev, "stdin", "/proc/self/fd/0") &&
	       !put_link(dev, "stdout", "/proc/self/fd/1") && !put_link(dev, "stderr", "/proc/self/fd/2");
}

/* `top`: where the sandbox's root is at the moment. */
static int make_dev(const char *top, struct err *e)
{
	const int root = view_open(top, O_PATH | O_CLOEXEC), dev = view_openat(root, "dev", O_PATH | O_CLOEXEC, 0);
	int rc = dev >= 0 && fill_dev(root, dev) ? 0 : err_set(e, errno, "cannot fill the sandbox's /dev");

	if (!rc && own_binary)
		rc = own_binary_install(root, hide_own_directory, e);
	close_keeping_errno(dev);
	close_keeping_errno(root);
	return rc;
}

static int enter_either(struct builder *b, const char *at)
{
	sandbox.uid = b->tree ? b->tree->uid : getuid();
	sandbox.gid = b->tree ? b->tree->gid : getgid();
	sandbox.caller = (struct file_caller){.uid = sandbox.uid, .gid = sandbox.gid, .caps = UINT64_MAX};
	if (!sandbox.plain)
		return namespaces_build(b) < 0 || make_dev(SANDBOX_ROOT, b->e) < 0 ? -1 : namespaces_enter(b, at);
	if (!plain_enter(b, at) && !make_dev("/", b->e))
		return 0;
	return b->e->code == ENOSPC && !view_full() ? scratch_error(b->e, ENOSPC) : -1;
}

/* b->cwd is set. */
static int build_and_enter(struct builder *b, const char *at, const char *const *hidden)
{
	char *run_dirs;
	size_t n = 0;
	int rc;

	sandbox.proc = proc_file_open(AT_FDCWD, "/proc", O_PATH | O_DIRECTORY | O_CLOEXEC);
	if (sandbox.proc < 0)
		return err_set(b->e, errno, "cannot open /proc");
	while (hidden && hidden[n])
		n++;
	/* Earlier run directories must not show in a listing, or a failure would not repeat where it was found. */
	b->hidden = xnewn(const char *, n + 2);
	b->hidden[0] = run_dirs = xasprintf("%s/" RUNDIR_PARENT, strcmp(b->cwd, "/") ? b->cwd : "");
	for (size_t i = 0; i < n; i++)
		b->hidden[i + 1] = hidden[i];
	rc = enter_either(b, at);
	mount_table_clear(&b->mounts);
	free(b->hidden);
	free(run_dirs);
	return rc;
}

int view_enter(const char *at, const char *const *hidden, struct shared_dirs *shared, struct err *e)
{
	struct builder b = {.shared = shared, .root_files = root_files, .e = e};

	if (at && at[0] != '/')
		return err_set(e, 0, "-at '%s': expected an absolute path", at);
	if (!getcwd(b.cwd, sizeof b.cwd))
		return err_set(e, errno, "cannot determine the current directory");
	return build_and_enter(&b, at, hidden);
}

int view_enter_tree(const struct view_tree *tree, struct shared_dirs *shared, struct err *e)
{
	struct builder b = {.shared = shared, .tree = tree, .e = e};

	snprintf(b.cwd, sizeof b.cwd, "%s", tree->cwd);
	return build_and_enter(&b, NULL, NULL);
}

int view_cover(const char *path, const char *with)
{
	return sandbox.plain ? plain_cover(path, with) : mount(with, path, NULL, MS_BIND, NULL);
}
