#include "tracer/mirror/inventory.h"

#include "kernel/abi/timespec.h"
#include "base/io.h"
#include "base/mem.h"
#include "binary/simrun_note.h"
#include "run/config/guestenv.h"
#include "run/host_files/format.h"
#include "run/host_files/roots.h"
#include "run/host_files/source.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/node_root.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/substitute.h"
#include "tracer/mirror/mirror.h"
#include "tracer/mirror/walk.h"
#include "tracer/sandbox/view.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/utsname.h>
#include <unistd.h>

/* The supervisor rewrites both files. It keeps the host's lines of the first, and nothing of the second. */
#define HOSTS "/etc/hosts"
#define RESOLV "/etc/resolv.conf"
enum { HOSTS_TEXT_MAX = 64 << 10 };

struct inventory {
	struct sim *s;
	struct inputs in;
	struct input_walk walk;
	struct shared_dirs shared;
	const struct input *hosts;
	struct map devices, inodes; /* real identity -> number in the record */
};

static uint32_t number_of(struct map *numbers, uint64_t key)
{
	if (!map_get(numbers, key))
		map_put(numbers, key, (void *)(uintptr_t)(numbers->len + 1));
	return (uint32_t)(uintptr_t)map_get(numbers, key);
}

static void describe(struct inventory *v, struct input *f, int fd, struct stat *st)
{
	const struct input *parent = inputs_parent(&v->in, f->path);
	struct stat new_file = {.st_dev = st->st_dev};
	struct statvfs fs;

	f->inode = number_of(&v->inodes, inodes_key(st->st_dev, st->st_ino));
	if (v->in.uid) {
		f->foreign = alias_is_foreign(st) ||
			     (view_is_plain() ? st->st_uid != v->in.uid : original_is_foreign(fd, st));
		f->rights = view_rights(fd);
	}
	if (S_ISDIR(st->st_mode) && (!parent || view_mount_id(fd, "") != view_mount_id(AT_FDCWD, parent->path))) {
		f->mount = true;
		f->read_only = !view_is_plain() && !fstatvfs(fd, &fs) && (fs.f_flag & ST_RDONLY);
		f->no_exec = !view_is_plain() && !fstatvfs(fd, &fs) && (fs.f_flag & ST_NOEXEC);
	}
	if (S_ISLNK(st->st_mode)) {
		char target[PATH_MAX];
		const ssize_t n = view_readlink(fd, target, sizeof target);

		f->target = n < 0 ? NULL : xstrndup(target, (size_t)n);
	}
	alias_show(st);
	input_set_stat(f, st);
	f->device = number_of(&v->devices, alias_shown_dev(st->st_dev));
	alias_show(&new_file);
	if (f->mount && alias_shown_dev(new_file.st_dev) != alias_shown_dev(st->st_dev))
		f->new_device = number_of(&v->devices, alias_shown_dev(new_file.st_dev));
}

/*
 * A path in a directory that the user may not search gets no entry: the directory's rights explain the error. The root
 * of an overlay can claim rights that the host's directory denies.
 */
static struct input *discover(void *ctx, const struct input *parent, const char *path)
{
	struct inventory *v = ctx;
	const int fd = view_open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	struct input *f = NULL;
	struct stat st;

	if (fd < 0 && errno == EACCES && parent)
		inputs_find(&v->in, parent->path)->rights &= ~(uint32_t)X_OK;
	if (fd < 0)
		return errno == ENOENT ? inputs_add(&v->in, path) : NULL;
	if (!view_fstat(fd, &st)) {
		f = inputs_add(&v->in, path);
		describe(v, f, fd, &st);
	}
	close(fd);
	return f;
}

static void list(struct inventory *v, struct input *dir)
{
	const int fd = view_open(dir->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct vdir names = {0};
	struct stat st;

	if (fd < 0 && errno == EACCES)
		dir->rights &= ~(uint32_t)R_OK;
	if (fd >= 0 && !view_fstat(fd, &st) && !view_list(&names, fd)) {
		vdir_sort(&names);
		shared_dirs_filter(&v->shared, st.st_dev, st.st_ino, &names);
		mirror_adjust_listing(v->s, st.st_dev, st.st_ino, &names);
		for (size_t i = 0; i < names.n; i++) {
			const char *name = vdir_name(&names, i);
			const uint32_t inode = number_of(&v->inodes, inodes_key(st.st_dev, names.ent[i].ino));
			char *path = input_path_join(dir->path, name);
			struct input *f = inputs_find(&v->in, path);

			if (vdir_is_dots(name))
				*(name[1] ? &dir->dot_dot : &dir->dot) = inode;
			else if (!f && !input_path_is_simulated(path))
				f = discover(v, dir, path);
			if (f)
				f->entry_inode = inode;
			free(path);
		}
	}
	vdir_clear(&names);
	close_keeping_errno(fd);
}

static void note_read(void *ctx, struct input *f, enum input_use use)
{
	if (S_ISDIR(f->mode) && f->use < INPUT_READ)
		list(ctx, f);
	f->use = MAX(f->use, use);
}

static void keep_text(struct input *f, int fd)
{
	char *text = xcalloc(1, (size_t)f->size + 1);

	if (pread(fd, text, (size_t)f->size, 0) == f->size && strlen(text) == (size_t)f->size)
		f->text = text;
	else
		free(text);
}

static void take_content(const struct inventory *v, struct input *f)
{
	const int fd = view_open(f->path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	const struct run_config *cfg = v->s->cfg;
	struct stat st;

	if (fd < 0)
		return;
	f->has_digest = input_digest(fd, -1, &f->digest) == f->size;
	/* The sandbox's own files are new in each run. */
	f->unstable = !cfg->mirror && !view_fstat(fd, &st) && timespec_before(cfg->since, st.st_ctim) &&
		      timespec_before(st.st_ctim, v->s->host_start) && input_needs_content(f) &&
		      !node_root_unpacked(f->path);
	if (f == v->hosts) {
		free(f->text);
		f->text = NULL;
		if (f->has_digest && f->size <= HOSTS_TEXT_MAX)
			keep_text(f, fd);
	}
	close(fd);
}

static void take_contents(struct inventory *v)
{
	struct map read = {0};

	/* The log has only one name of a file with several. */
	for (size_t i = 0; i < v->in.n; i++)
		if (S_ISREG(v->in.v[i]->mode) && v->in.v[i]->use >= INPUT_READ)
			map_put(&read, v->in.v[i]->inode, v->in.v[i]);
	for (size_t i = 0; i < v->in.n; i++) {
		struct input *f = v->in.v[i];
		const struct stat st = {.st_mode = f->mode, .st_size = f->size};

		if (!S_ISREG(f->mode) || f->use < INPUT_STAT)
			continue;
		if (map_get(&read, f->inode) || f->text)
			f->use = MAX(f->use, INPUT_READ);
		if (f->use >= INPUT_READ)
			take_content(v, f);
		else
			f->simrun = run_has(v->s->cfg, BEHAVIOUR_BUILTIN_TOOL) && tool_may_be_simrun(&st) &&
				    tool_path_is_simrun(f->path);
	}
	map_clear(&read);
}

static void resolve(struct inventory *v, enum access_kind kind, const char *path, const char *target)
{
	const struct access a = {kind, path, target};

	mirror_prepare(v->s, &a);
	input_walk(&v->walk, &a);
}

/* Such a file is an input only if a guest looks it up. */
static struct input *add_rewritten(struct inventory *v, const char *path)
{
	const struct input *recorded;
	char *real;
	struct input *f;

	resolve(v, ACCESS_LOOKUP, path, "");
	real = view_realpath(path);
	f = real ? inputs_find(&v->in, real) : NULL;
	free(real);
	if (!f || !S_ISREG(f->mode))
		return NULL;
	f->use = INPUT_ENTRY;
	f->text = xstrdup("");
	recorded = v->s->cfg->mirror ? inputs_find(v->s->cfg->mirror, f->path) : NULL;
	f->covered = recorded ? recorded->covered : !view_is_plain() && access(f->path, W_OK) < 0 && errno == EROFS;
	return f;
}

static int mount_roots(struct inventory *v, struct err *e)
{
	struct access a;

	for (size_t at = 0; access_next(v->s->cfg->inventory_of, &at, &a);) {
		json_t *config = a.kind == ACCESS_ROOT ? mirror_or_host_root(v->s, a.path, a.target, e) : NULL;

		if (a.kind == ACCESS_ROOT && !config)
			return err_wrap(e, "%.300s", a.target);
		if (config)
			mirror_or_host_identify(v->s, input_root_add(&v->in, a.path, a.target, config));
		json_decref(config);
	}
	return 0;
}

static void resolve_all(struct inventory *v)
{
	const struct buf *log = v->s->cfg->inventory_of;
	struct access a;

	discover(v, NULL, "/")->use = INPUT_STAT;
	resolve(v, ACCESS_LOOKUP, v->in.cwd, "");
	v->hosts = add_rewritten(v, HOSTS);
	add_rewritten(v, RESOLV);
	for (size_t i = 0; i < SHARED_DIRS; i++)
		resolve(v, ACCESS_LOOKUP, shared_dir_path[i], "");
	/* A path is logged once, so it may have led through an alias that came later. */
	for (size_t at = 0; access_next(log, &at, &a);)
		if (a.kind == ACCESS_ALIAS || a.kind == ACCESS_MOUNT)
			resolve(v, a.kind, a.path, a.target);
	for (size_t at = 0; access_next(log, &at, &a);) {
		if (a.kind == ACCESS_OVERFLOW)
			v->in.incomplete = true;
		else if (a.kind != ACCESS_ALIAS && a.kind != ACCESS_MOUNT)
			resolve(v, a.kind, a.path, "");
	}
}

static void describe_run(struct inventory *v)
{
	const struct run_config *cfg = v->s->cfg;
	const char *home = env_get((char *const *)cfg->env, "HOME");
	struct inputs *in = &v->in;
	struct utsname host;

	uname(&host);
	in->kernel = xstrdup(host.release);
	in->home = home ? xstrdup(home) : NULL;
	in->uid = view_uid();
	in->gid = view_gid();
	for (const char *const *path = cfg->hidden; path && *path; path++)
		strvec_add(&in->hidden, *path);
	for (unsigned i = 0; i < SHARED_DIRS; i++)
		in->whole_shared |= (uint32_t)(v->shared.dir[i].made == SHARED_DIR_WHOLE) << i;
	in->of_mirror = cfg->mirror != NULL;
	if (cfg->mirror)
		cpu_presented(&cfg->mirror->cpu, &in->cpu);
	if (cfg->mirror && cfg->mirror->auxv.n)
		in->auxv = cfg->mirror->auxv;
	if (cfg->mirror && cfg->mirror->archive)
		in->archive = xstrdup(cfg->mirror->archive);
}

int inventory_take(struct sim *s, struct err *e)
{
	struct inventory v = {.s = s, .walk = {.in = &v.in, .ctx = &v, .discover = discover, .read = note_read}};

	syscall(SYS_clock_gettime, CLOCK_REALTIME_COARSE, &s->host_start);
	v.in.cpu = *cpu_of_host();
	v.in.auxv = auxv_layout_of_host();
	v.in.directory = view_getcwd(NULL, 0);
	if (mirror_or_host_enter(s, &v.shared, e) < 0)
		return -1;
	v.in.cwd = view_getcwd(NULL, 0);
	if (!v.in.directory || !v.in.cwd)
		return err_set(e, errno, "cannot determine the current directory");
	shared_dirs_find(&v.shared);
	describe_run(&v);
	if (mount_roots(&v, e) < 0)
		return -1;
	resolve_all(&v);
	take_contents(&v);
	inputs_format(&v.in, &s->res->inputs);
	return 0;
}
