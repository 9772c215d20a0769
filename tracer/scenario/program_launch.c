#include "tracer/scenario/program_launch.h"

#include "base/mem.h"
#include "tracer/core/sim.h"
#include "tracer/process/spawn.h"
#include "tracer/roots/root_launch.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/view.h"
#include "tracer/vfs/simrun_alias.h"
#include "tracer/vfs/stdio_files.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct strvec program_environment(const struct sim *s, const struct program *p)
{
	struct strvec env = {0}, own = {0};
	struct err e = {0};
	char *kv;

	for (size_t i = 0; i < p->env.n; i++)
		guestenv_add(&own, p->env.v[i], &e);
	kv = xasprintf("SIMRUN_NODE=%s", p->name);
	guestenv_add(&own, kv, &e);
	free(kv);
	if (p->ip) {
		kv = xasprintf("SIMRUN_IP=%s", p->ip);
		guestenv_add(&own, kv, &e);
		free(kv);
	}
	for (const char *const *v = s->cfg->env; v && *v; v++) {
		size_t len = strcspn(*v, "=") + 1;
		bool replaced = false;
		for (size_t i = 0; i < own.n; i++)
			replaced |= !strncmp(own.v[i], *v, len);
		if (!replaced)
			strvec_add(&env, *v);
	}
	for (size_t i = 0; i < own.n; i++)
		strvec_add(&env, own.v[i]);
	strvec_clear(&own);
	return env;
}

/* Where the program is started. False: that is no directory, in the view and by now. */
static bool directory_of(const struct program *p, char *cwd, size_t n)
{
	struct stat st;

	if (!view_getcwd(cwd, n))
		snprintf(cwd, n, "/");
	if (!p->directory)
		return true;
	if (p->directory[0] == '/')
		snprintf(cwd, n, "%s", p->directory);
	else
		snprintf(cwd + strlen(cwd), n - strlen(cwd), "/%s", p->directory);
	return !view_stat(cwd, &st) && S_ISDIR(st.st_mode);
}

static struct root_request request_of(const struct program *p)
{
	return (struct root_request){.node = p->name,
				     .source = p->root,
				     .entrypoint = p->entrypoint,
				     .user = p->user,
				     .cwd = p->directory,
				     .hostname = p->service.settings.hostname,
				     .volumes = p->service.settings.volumes.v,
				     .argv = p->argv.v,
				     .env = p->env.v};
}

/* These two return NULL after a verdict. */
static struct launch *launch_in_root(struct sim *s, const struct program *p)
{
	struct strvec env = program_environment(s, p);
	struct root_request request = request_of(p);
	struct err e = {0};
	char cwd[4096];
	struct launch *l;

	request.inherited = env.v;
	l = root_launch(s, &request, view_getcwd(cwd, sizeof cwd) ? cwd : "/", &e);
	if (!l)
		sim_verdict(s, CLASS_HARNESS, "%s", e.msg);
	strvec_clear(&env);
	return l;
}

static struct launch *launch_in_sandbox(struct sim *s, const struct program *p)
{
	char cwd[4096], *path;
	struct strvec env;
	struct launch *l;

	if (!directory_of(p, cwd, sizeof cwd)) {
		sim_verdict(s, CLASS_HARNESS, "cannot start %s: its \"cwd\", %s, is not a directory; create it first",
			    p->name, cwd);
		return NULL;
	}
	env = program_environment(s, p);
	path = simrun_alias_find_program(s, p->argv.v[0], env.v);
	l = launch_new(path ? path : p->argv.v[0], cwd, p->argv.v, env.v);
	strvec_clear(&env);
	free(path);
	return l;
}

struct launch *program_launch(struct sim *s, const struct program *p)
{
	return p->root ? launch_in_root(s, p) : launch_in_sandbox(s, p);
}

int programs_mount(struct sim *s, struct err *e)
{
	const struct scenario *sc = s->cfg->scenario;
	bool wanted = scenario_awaits_nodes(sc);
	char cwd[4096];

	for (size_t i = 0; sc && i < sc->n; i++)
		wanted |= sc->program[i].service.settings.volumes.n > 0;
	if (!sc || !wanted)
		return 0;
	if (!view_getcwd(cwd, sizeof cwd))
		snprintf(cwd, sizeof cwd, "/");
	for (enum root_step step = ROOT_IMAGE; step <= ROOT_VOLUMES; step++) {
		for (size_t i = 0; i < sc->n; i++) {
			const struct root_request request = request_of(&sc->program[i]);

			if (request.source && root_mount_early(s, &request, cwd, step, e) < 0)
				return -1;
		}
	}
	return 0;
}

/* ---- the driver ---- */

/* The driver's program. The path enters the hash, and stored runs have "./" for an empty entry before the PATH's end.
 */
static char *driver_program(const struct sim *s)
{
	const char *name = s->cfg->argv[0], *path = env_get((char *const *)s->cfg->env, "PATH");
	/* A lookup would leave a negative entry in a mirror, which imports a changed file only when a guest uses it. */
	char *found = strchr(name, '/') ? NULL : simrun_alias_find_program(s, name, (char *const *)s->cfg->env);

	if (found && !strchr(found, '/') && (*path == ':' || strstr(path, "::"))) {
		free(found);
		return xasprintf("./%s", name);
	}
	return found ? found : xstrdup(name);
}

int driver_start(struct sim *s, struct err *e)
{
	char cwd[4096], *path = driver_program(s);
	struct launch *l;
	int rc;

	if (!view_getcwd(cwd, sizeof cwd))
		snprintf(cwd, sizeof cwd, "/");
	l = launch_new(path, cwd, s->cfg->argv, (char **)(uintptr_t)s->cfg->env);
	l->driver = true;
	free(path);
	s->driver = proc_new(&s->kern, s->next_pid, NULL);
	s->driver->uid = s->driver->euid = s->driver->suid = view_uid();
	s->driver->gid = s->driver->egid = s->driver->sgid = view_gid();
	stdio_files(s, s->driver);
	rc = spawn_process(s, s->driver, l);
	launch_unref(s, l);
	return rc ? err_set(e, -rc, "cannot start the driver") : 0;
}
