#include "store/rundir/inputs.h"

#include "base/mem.h"
#include "base/printable.h"
#include "kernel/abi/guest_paths.h"
#include "kernel/abi/node_roots.h"
#include "run/host_files/epoch.h"
#include "run/host_files/format.h"
#include "run/host_files/roots.h"
#include "run/host_files/source.h"
#include "store/migrate/inputs.h"
#include "store/rundir/image_users.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { OVERFLOW_ID = 65534, START_MARGIN_S = 5, INVENTORY_MS = 600 * 1000 };

int inputs_take(run_fn *run, const struct run_config *cfg, struct run_result *res, struct err *e)
{
	struct run_config inventory = *cfg;
	struct run_result taken;
	struct worker w;
	int rc = 0;

	if (!res->accesses.len) /* the run did not start, or was killed */
		return 0;
	inventory.inventory_of = &res->accesses;
	inventory.gdb = NULL;
	/* In a replay `since` is the time of the recording. */
	if (cfg->since.tv_sec < epoch_now() - res->real_ms / 1000 - START_MARGIN_S)
		inventory.since = (struct timespec){.tv_sec = epoch_now() - res->real_ms / 1000};
	cpu_of_host(); /* once for all children: CPUID is slow in a virtual machine */
	if (worker_start(&w, run, &inventory, e) < 0)
		return -1;
	while (w.pipe >= 0 && !w.ended && poll(&(struct pollfd){.fd = w.pipe, .events = POLLIN}, 1, INVENTORY_MS))
		worker_read(&w);
	worker_kill(&w);
	waitpid(w.pid, &w.status, 0);
	worker_result(&w, &taken);
	if (taken.cls == CLASS_HARNESS)
		rc = err_set(e, 0, "%s", taken.message);
	buf_clear(&res->inputs);
	res->inputs = taken.inputs;
	taken.inputs = (struct buf){0};
	run_result_clear(&taken);
	return rc;
}

int inputs_load(const char *run_dir, struct inputs *in, struct err *e)
{
	char *path = xasprintf("%s/" INPUTS_FILE, run_dir);
	json_error_t error;
	json_t *j = NULL;
	int rc = 0;

	*in = (struct inputs){0};
	if (!access(path, F_OK) || errno != ENOENT) {
		j = json_load_file(path, 0, &error);
		rc = !j ? err_set(e, 0, "%s", error.text) : stored_inputs_parse(in, j, e) < 0 ? -1 : 1;
	}
	if (rc < 0) {
		err_wrap(e, "%s is damaged", path);
		inputs_clear(in);
	}
	json_decref(j);
	free(path);
	return rc;
}

/* ---- comparing ---- */

/*
 * Returns whether a recorded user or group id matches the host's. `own` is the id of the user who made the run. In a
 * user namespace, an ordinary user's guests see all other owners as OVERFLOW_ID.
 */
static bool same_id(const struct inputs *in, uint32_t recorded, uint32_t host, uint32_t own)
{
	return recorded == host || (in->uid && host != own && recorded == OVERFLOW_ID);
}

/* Returns whether the file's modification time or owner differs from the recorded one. */
static bool has_drifted(const struct inputs *in, const struct input *f, const struct stat *st)
{
	const bool owner_is_shown = in->uid && node_root_length(f->path);

	if (f->mtime.tv_sec >= EPOCH_LATEST_FILE) /* the sandbox made it */
		return false;
	return f->mtime.tv_sec != st->st_mtim.tv_sec || f->mtime.tv_nsec != st->st_mtim.tv_nsec ||
	       (!owner_is_shown &&
		(!same_id(in, f->uid, st->st_uid, in->uid) || !same_id(in, f->gid, st->st_gid, in->gid)));
}

static bool has_content(const struct inputs *in, const struct input *f)
{
	const int fd = input_open_unchanged(in, f);

	return fd >= 0 && !close(fd);
}

static void compare_listing(struct inputs *in, const struct input *dir, int fd)
{
	const char *const shared[] = {"/tmp", "/var/tmp"};
	const struct dirent *entry;
	DIR *d;

	for (size_t i = 0; i < ARRAY_LEN(shared); i++)
		if (!strcmp(dir->path, shared[i]) && !(in->whole_shared & 1u << i))
			return;
	fd = openat(fd, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	d = fd < 0 ? NULL : fdopendir(fd);
	while (d && (entry = readdir(d))) {
		char *path = input_path_join(dir->path, entry->d_name);

		if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0 && !inputs_find(in, path) &&
		    !inputs_hides(in, path) && !input_path_is_simulated(path))
			input_changes_add(&in->changes, INPUT_LISTED, path);
		free(path);
	}
	if (d)
		closedir(d);
}

static void compare_link(struct inputs *in, const struct input *f, int fd)
{
	char *target = input_link_target(fd);

	if (!target || strcmp(target, f->target) != 0)
		input_changes_add(&in->changes, INPUT_CONTENT, f->path);
	free(target);
}

/* Compares an input with the host's file of the same type, given as `fd` and `st`, and records any change in *in. */
static void compare_existing(struct inputs *in, const struct input *f, int fd, const struct stat *st)
{
	const size_t before = in->changes.n;

	if (f->use == INPUT_ENTRY || f->simrun)
		return;
	if (S_ISDIR(f->mode)) {
		if (f->use >= INPUT_READ)
			compare_listing(in, f, fd);
		return;
	}
	if (S_ISLNK(f->mode))
		compare_link(in, f, fd);
	else if (f->text && !has_content(in, f))
		in->drifted++;
	else if (f->mode != st->st_mode || (S_ISREG(f->mode) && f->use < INPUT_READ && f->size != st->st_size))
		input_changes_add(&in->changes, INPUT_ATTRIBUTES, f->path);
	in->drifted += in->changes.n == before && has_drifted(in, f, st);
}

/*
 * Returns whether the sandbox creates this path itself: a directory that leads to the working directory, the library
 * VOIDSTAR_NAME, or NODE_ROOTS.
 */
static bool is_provided(const struct inputs *in, const struct input *f)
{
	return input_path_below(in->cwd, f->path) || !strcmp(f->path, VOIDSTAR_DIR "/" VOIDSTAR_NAME) ||
	       !strcmp(f->path, NODE_ROOTS);
}

static bool is_readable(int fd)
{
	return !faccessat(fd, "", R_OK, AT_EMPTY_PATH | AT_EACCESS);
}

static void compare_input(struct inputs *in, const struct input *f, int root)
{
	struct stat st;
	const int fd = input_locate(in, root, f->path, &st);
	const bool denied = fd < 0 && errno == EACCES;

	if (!f->mode) {
		if (fd >= 0 && !inputs_hides(in, f->path))
			input_changes_add(&in->changes, INPUT_APPEARED, f->path);
	} else if (input_needs_content(f) && f->unstable) {
		input_changes_add(&in->changes, INPUT_UNSTABLE, f->path);
	} else if (input_needs_content(f) && f->has_digest && !has_content(in, f)) {
		const bool unreadable = fd < 0 ? denied : !is_readable(fd);

		input_changes_add(&in->changes,
				  unreadable ? INPUT_UNREADABLE
				  : fd < 0   ? INPUT_GONE
					     : INPUT_CONTENT,
				  f->path);
	} else if (fd >= 0 && !((st.st_mode ^ f->mode) & S_IFMT)) {
		compare_existing(in, f, fd, &st);
	} else if (f->simrun || f->text) {
		in->drifted++;
	} else if (!is_provided(in, f) && !denied) {
		input_changes_add(&in->changes, INPUT_VANISHED, f->path);
	}
	if (fd >= 0)
		close(fd);
}

static void compare_images(struct inputs *in)
{
	if (in->roots)
		image_helper_start();
	for (struct input_root *r = in->roots; r && !in->archive; r = r->next) {
		bool listed = false;

		for (size_t i = 0; i < in->changes.n; i++)
			listed |= !strcmp(in->changes.v[i].path, r->source);
		if ((input_root_find(in, r) < 0 || !json_equal(r->config, r->image.config)) && !listed)
			input_changes_add(&in->changes, r->error.code == ENOENT ? INPUT_GONE : INPUT_CONTENT,
					  r->source);
	}
}

/*
 * Returns whether the file belongs to an image that this machine lacks. The image is then reported once, instead of
 * each of its files.
 */
static bool lacks_image(const struct inputs *in, const struct input *f)
{
	const struct input_root *r = input_root_at(in, f->path);

	return r && r->searched && !r->image.dir && !in->archive;
}

static int by_kind_and_path(const void *a, const void *b)
{
	const struct input_change *x = a, *y = b;

	return x->kind != y->kind ? (int)x->kind - (int)y->kind : strcmp(x->path, y->path);
}

void inputs_compare(struct inputs *in)
{
	const int root = open("/", O_PATH | O_DIRECTORY | O_CLOEXEC);

	input_changes_clear(&in->changes);
	in->drifted = 0;
	compare_images(in);
	for (size_t i = 0; i < in->n; i++)
		if (!in->v[i]->stored && !lacks_image(in, in->v[i]))
			compare_input(in, in->v[i], root);
	if (in->changes.n)
		qsort(in->changes.v, in->changes.n, sizeof *in->changes.v, by_kind_and_path);
	close(root);
}

int inputs_changed(const char *run_dir, const struct run_config *cfg, struct input_changes *out, struct err *e)
{
	struct inputs in;
	int rc;

	*out = (struct input_changes){0};
	if (cfg->mirror) {
		for (size_t i = 0; i < cfg->mirror->changes.n; i++)
			input_changes_add(out, cfg->mirror->changes.v[i].kind, cfg->mirror->changes.v[i].path);
		return 1;
	}
	rc = inputs_load(run_dir, &in, e);
	if (rc <= 0)
		return rc;
	in.checkout = getcwd(NULL, 0);
	for (const char *const *path = cfg->hidden; path && *path; path++)
		strvec_add(&in.hidden, *path);
	inputs_compare(&in);
	*out = in.changes;
	in.changes = (struct input_changes){0};
	inputs_clear(&in);
	return 1;
}

static bool is_below_system_directory(const char *path)
{
	static const char *const system[] = {"/usr", "/etc", "/lib", "/lib64", "/bin", "/sbin", "/var/cache"};

	for (size_t i = 0; i < ARRAY_LEN(system); i++)
		if (input_path_below(path, system[i]))
			return !input_path_below(path, "/usr/local") && !input_path_below(path, "/usr/src");
	return false;
}

/* Returns whether `path` is below `project`. A run that starts in the root directory has no project. */
static bool is_in_project(const char *path, const char *project)
{
	return project[1] && input_path_below(path, project);
}

bool inputs_is_system_path(const struct inputs *in, const char *path)
{
	return is_below_system_directory(path) && !is_in_project(path, in->cwd) && !is_in_project(path, in->directory);
}

void input_change_describe(struct buf *out, const struct input_change *change)
{
	static const char *const text[] = {
		[INPUT_CONTENT] = "has changed",
		[INPUT_GONE] = "no longer exists",
		[INPUT_UNREADABLE] = "is not readable for this user",
		[INPUT_UNSTABLE] = "was changed while the run was being recorded",
		[INPUT_VANISHED] = "no longer exists, or has another type",
		[INPUT_ATTRIBUTES] = "has another mode or size",
		[INPUT_APPEARED] = "exists now; the run looked for it and did not find it",
		[INPUT_LISTED] = "is new in a directory that the run listed",
	};

	printable_add(out, change->path, strlen(change->path));
	buf_addf(out, " %s", text[change->kind]);
}
