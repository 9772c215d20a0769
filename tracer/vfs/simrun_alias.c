#include "tracer/vfs/simrun_alias.h"

#include "base/io.h"
#include "kernel/abi/guest_paths.h"
#include "base/env.h"
#include "base/mem.h"
#include "run/host_files/program_search.h"
#include "tracer/core/launch.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/resolve.h"
#include "tracer/vfs/vfs.h"

#include <fcntl.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

#define STANDARD_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

static size_t without_slashes(const char *text, size_t n)
{
	while (n && text[n - 1] == '/')
		n--;
	return n;
}

static bool ends_with(const char *text, size_t n, const char *tail)
{
	return n >= strlen(tail) && !memcmp(text + n - strlen(tail), tail, strlen(tail));
}

static bool is_entry(const char *search, const char *dir, size_t n)
{
	while (search) {
		const size_t length = strcspn(search, ":");

		if (*search == '/' && without_slashes(search, length) == n && !memcmp(search, dir, n))
			return true;
		search = search[length] ? search + length + 1 : NULL;
	}
	return false;
}

static bool is_searched(const struct call *c, const char *dir, size_t n)
{
	const struct launch *l = proc_host(c->proc)->launch;

	return is_entry(STANDARD_PATH, dir, n) || is_entry(env_get((char *const *)c->sim->cfg->env, "PATH"), dir, n) ||
	       (l && is_entry(env_get(l->envp, "PATH"), dir, n));
}

enum occupant { NOTHING, INSTALLED_PROGRAM, OTHER };

static enum occupant occupant_of(struct call *c, const char *path, unsigned flags)
{
	const struct inode_times *times;
	struct vpath v;

	if (resolve_path(c, AT_FDCWD, path, flags, &v) < 0)
		return NOTHING;
	vpath_release(&v);
	if (v.kind != VPATH_REAL)
		return OTHER;
	times = inodes_find_times(&c->sim->vfs->inodes, v.st.st_dev, v.st.st_ino);
	if (times && times->created)
		return OTHER;
	if (S_ISLNK(v.st.st_mode))
		return occupant_of(c, path, 0);
	return S_ISREG(v.st.st_mode) && (v.st.st_mode & 0111) ? INSTALLED_PROGRAM : OTHER;
}

static size_t directory_length(const char *alias)
{
	return without_slashes(alias, strlen(alias) - strlen("simrun"));
}

const char *simrun_alias(struct call *c, const char *path)
{
	size_t n = strlen(path);
	bool searched;

	if (*path != '/' || !ends_with(path, n, "/simrun") || !run_has(c->sim->cfg, BEHAVIOUR_SIMRUN_ON_EVERY_PATH))
		return path;
	n = directory_length(path);
	searched = is_searched(c, path, n);
	if (!searched && !ends_with(path, n, "/bin") && !ends_with(path, n, "/sbin"))
		return path;
	switch (occupant_of(c, path, RESOLVE_F_NOFOLLOW)) {
	case NOTHING:
		return OWN_BINARY_PATH;
	case INSTALLED_PROGRAM:
		return searched ? OWN_BINARY_PATH : path;
	default:
		return path;
	}
}

void simrun_alias_stat(const struct call *c, const char *alias, struct stat *st)
{
	if (!is_searched(c, alias, directory_length(alias)))
		st->st_ino--;
}

static struct path_candidate inspect(struct call *unused, const char *file)
{
	const int fd = view_open(file, O_PATH | O_CLOEXEC);
	struct path_candidate found = {.error = fd < 0 ? errno : 0};
	struct stat st;

	found.regular = fd >= 0 && !view_fstat(fd, &st) && S_ISREG(st.st_mode);
	found.executable = found.regular && !view_access(fd, X_OK);
	close_keeping_errno(fd);
	return found;
}

char *simrun_alias_find_program(const struct sim *s, const char *program, char *const *env)
{
	if (run_has(s->cfg, BEHAVIOUR_SIMRUN_ON_EVERY_PATH) && !strcmp(program, "simrun"))
		return xstrdup(OWN_BINARY_PATH);
	return program_search(&(struct guest_view){.inspect = inspect}, program, env_get(env, "PATH"));
}
