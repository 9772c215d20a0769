#include "tracer/roots/root_launch.h"

#include "base/env.h"
#include "base/mem.h"
#include "image/name.h"
#include "kernel/abi/guest_paths.h"
#include "kernel/cred.h"
#include "run/behaviour.h"
#include "run/config/guestenv.h"
#include "run/config/scenario.h"
#include "run/host_files/record.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/sim.h"
#include "tracer/host_files/access_log.h"
#include "tracer/mirror/mirror.h"
#include "tracer/roots/container.h"
#include "tracer/roots/user.h"
#include "tracer/roots/volume.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/remount.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <jansson.h>
#include <linux/capability.h>
#include <stdlib.h>
#include <unistd.h>

#define DEFAULT_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

struct start {
	struct sim *s;
	const struct root_request *request;
	const char *base; /* of relative paths of the sandbox */
	struct node_root *root;
	json_t *config;
	struct root_user user;
	struct strvec argv, env;
	char *cwd, *program;
	int program_error; /* if there is none */
	struct err *e;
};

static const char *config_text(const struct start *st, const char *name)
{
	const char *text = json_string_value(json_object_get(st->config, name));

	return text ? text : "";
}

static void add_config_list(struct strvec *out, const struct start *st, const char *name)
{
	const json_t *list = json_object_get(st->config, name);

	for (size_t i = 0; i < json_array_size(list); i++)
		strvec_add(out, json_string_value(json_array_get(list, i)));
}

static char *absolute(const char *path, const char *dir)
{
	return *path == '/' ? xstrdup(path) : input_path_join(dir, path);
}

static const char *hostname_of(const struct root_request *request)
{
	return request->hostname ? request->hostname : request->node;
}

/* ---- the environment ---- */

static void put(struct strvec *env, const char *kv)
{
	if (*kv != '=' && strchr(kv, '='))
		guestenv_add(env, kv, &(struct err){0});
}

static void put_value(struct strvec *env, const char *name, const char *value)
{
	char *kv = xasprintf("%s=%s", name, value);

	put(env, kv);
	free(kv);
}

static bool describes_host(const char *kv)
{
	static const char *const names[] = {"PATH=", "HOME=",   "USER=",  "LOGNAME=",  "SHELL=", "TMPDIR=",
					    "PWD=",  "OLDPWD=", "SHLVL=", "HOSTNAME=", "_="};

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (!strncmp(kv, names[i], strlen(names[i])))
			return true;
	return false;
}

static bool is_of_run(const struct sim *s, const char *kv)
{
	for (const char *const *v = s->cfg->env; v && *v; v++)
		if (!strcmp(*v, kv))
			return true;
	return false;
}

/* Docker sets no LANG, TZ or TERM, and an image may lack the locale. */
static bool is_left_out(const struct sim *s, const char *kv)
{
	return describes_host(kv) ||
	       (run_has(s->cfg, BEHAVIOUR_CONTAINER_VIEW) && is_of_run(s, kv) && guestenv_is_fixed(kv));
}

static void inherit(struct start *st, bool of_run)
{
	for (char *const *kv = st->request->inherited; kv && *kv; kv++)
		if (!is_left_out(st->s, *kv) && is_of_run(st->s, *kv) == of_run)
			put(&st->env, *kv);
}

/* Returns whether the node's "unset_env" names the variable of this NAME=VALUE. */
static bool is_unset(const struct start *st, const char *assignment)
{
	const struct program *p = scenario_find(st->s->cfg->scenario, st->request->node);
	char *name = xstrndup(assignment, strcspn(assignment, "="));
	const bool found = p && strvec_has(&p->service.unset_env, name);

	free(name);
	return found;
}

/* The image overrides what all guests get, but not what the script has set. */
static void make_environment(struct start *st)
{
	struct strvec of_image = {0};

	put(&st->env, "PATH=" DEFAULT_PATH);
	put_value(&st->env, "HOME", st->user.home);
	put_value(&st->env, "HOSTNAME", hostname_of(st->request));
	inherit(st, true);
	add_config_list(&of_image, st, "Env");
	for (size_t i = 0; i < of_image.n; i++)
		if (!is_unset(st, of_image.v[i]))
			put(&st->env, of_image.v[i]);
	strvec_clear(&of_image);
	inherit(st, false);
	for (char *const *kv = st->request->env; kv && *kv; kv++)
		put(&st->env, *kv);
	put_value(&st->env, "SIMRUN_NODE", st->request->node);
}

/* ---- the program ---- */

/* As in Docker, another entry point also drops the image's command. */
static int make_argv(struct start *st)
{
	const struct root_request *r = st->request;

	if (!r->entrypoint)
		add_config_list(&st->argv, st, "Entrypoint");
	else if (*r->entrypoint)
		strvec_add(&st->argv, r->entrypoint);
	if (st->argv.n == 1 && !*st->argv.v[0]) /* ENTRYPOINT [""] */
		strvec_clear(&st->argv);
	for (char *const *word = r->argv; word && *word; word++)
		strvec_add(&st->argv, *word);
	if (!r->entrypoint && !(r->argv && *r->argv))
		add_config_list(&st->argv, st, "Cmd");
	return st->argv.n ? 0 : err_set(st->e, 0, "it has no command; name a program");
}

static int probe_program(void *start, const char *file)
{
	const struct start *st = start;
	char *full = absolute(file, st->cwd);
	const int error = inside_check_program(st->s, st->root, full);

	free(full);
	return error;
}

static int find_program(struct start *st)
{
	const char *name = st->argv.v[0], *dirs = strchr(name, '/') ? NULL : env_get(st->env.v, "PATH");
	char *found = path_search(dirs ? dirs : "", name, probe_program, st);

	if (!found && !strcmp(name, "simrun") && run_has(st->s->cfg, BEHAVIOUR_SIMRUN_ON_EVERY_PATH))
		found = xstrdup(OWN_BINARY_PATH);
	if (found) {
		st->program = dirs && !strchr(found, '/') ? xasprintf("./%s", found) : xstrdup(found);
		free(found);
		return 0;
	}
	st->program_error = errno;
	if (errno == EACCES)
		return err_set(st->e, 0, "its program '%.200s' is not executable", name);
	return err_set(st->e, 0, "it has no program '%.200s'%s%.200s", name, dirs ? " in " : "", dirs ? dirs : "");
}

/* ---- the root ---- */

static int make_start_directories(struct start *st)
{
	json_t *volumes = json_object_get(st->config, "Volumes");
	char *of_image = absolute(config_text(st, "WorkingDir"), "/");
	int rc = inside_furnish(st->s, st->root, st->e);

	if (!rc)
		rc = container_furnish(st->s, st->root, hostname_of(st->request), st->e);
	st->cwd = absolute(st->request->cwd ? st->request->cwd : "", of_image);
	free(of_image);
	for (void *it = json_object_iter(volumes); !rc && it; it = json_object_iter_next(volumes, it)) {
		char *path = absolute(json_object_iter_key(it), "/");

		if (!input_path_is_simulated(path))
			rc = inside_make_dirs(st->s, st->root, path, st->e);
		free(path);
	}
	if (!rc)
		rc = volumes_mount(st->s, st->root, st->request->volumes, st->base, st->e);
	return rc < 0 || input_path_is_simulated(st->cwd) ? rc : inside_make_dirs(st->s, st->root, st->cwd, st->e);
}

/* As in Docker, a command under another user has the node's added groups too. */
static int find_user(struct start *st, const char *user)
{
	const struct program *p = scenario_find(st->s->cfg->scenario, st->request->node);
	int rc = root_user_find(&st->user, st->s, st->root, user, st->e);

	for (size_t i = 0; !rc && p && i < p->service.groups.n; i++)
		rc = root_group_add(st->s, st->root, p->service.groups.v[i], st->e);
	return rc;
}

static int prepare(struct start *st)
{
	const char *user = st->request->user ? st->request->user : config_text(st, "User");

	if (make_start_directories(st) < 0 || find_user(st, user) < 0 || make_argv(st) < 0)
		return -1;
	make_environment(st);
	return find_program(st);
}

static bool is_running(const struct sim *s, const char *name)
{
	for (unsigned i = 0; i < s->nnodes; i++)
		if (!strcmp(s->nodes[i]->name, name) && (!i || node_host(s->nodes[i])->launch))
			return true;
	return false;
}

/* A node that has ended may start again, with its files. */
static int mount_root(struct start *st, const char *path, const char *source)
{
	const struct node_root *earlier = node_root_at(path);
	struct stat made;

	if (is_running(st->s, st->request->node))
		return err_set(st->e, 0, "a node of this name is running; give each node its own name");
	if (earlier && strcmp(earlier->source, source) != 0)
		return err_set(st->e, 0, "the node already has the root %.300s; use another name", earlier->source);
	st->config = mirror_or_host_root(st->s, path, source, st->e);
	if (!st->config && st->e->code == ENOENT && !view_stat(source, &made))
		return err_set(st->e, 0, "the run itself made it; make it before simrun starts");
	if (!st->config)
		return -1;
	access_root(st->s, path, source);
	st->root = node_root_at(path);
	json_decref(st->root->config);
	st->root->config = json_incref(st->config);
	return 0;
}

static char *source_of(const struct root_request *request, const char *cwd)
{
	return image_name_in_engine(request->source) ? xstrdup(request->source) : absolute(request->source, cwd);
}

static void start_clear(struct start *st)
{
	json_decref(st->config);
	strvec_clear(&st->argv);
	strvec_clear(&st->env);
	free(st->user.home);
	free(st->cwd);
	free(st->program);
}

int root_mount_early(struct sim *s, const struct root_request *request, const char *cwd, enum root_step step,
		     struct err *e)
{
	struct start st = {.s = s, .request = request, .base = cwd, .e = e};
	char *path = xasprintf(NODE_ROOTS "/%s", request->node), *source = source_of(request, cwd);
	struct elevation el;
	int rc = elevation_begin(&el);

	if (rc < 0) {
		err_set(e, errno, "cannot raise the supervisor's capabilities");
	} else {
		rc = mount_root(&st, path, source);
		if (!rc)
			rc = step == ROOT_IMAGE ? volumes_offer(s, st.root, request->volumes, cwd, e)
						: make_start_directories(&st);
		elevation_end(&el);
	}
	if (rc < 0)
		err_wrap(e, "cannot start %s: root %.200s", request->node, request->source);
	start_clear(&st);
	free(path);
	free(source);
	return rc;
}

struct launch *root_launch(struct sim *s, const struct root_request *request, const char *cwd, struct err *e)
{
	struct start st = {.s = s, .request = request, .base = cwd, .e = e};
	char *path = xasprintf(NODE_ROOTS "/%s", request->node), *source = source_of(request, cwd);
	struct launch *l = NULL;
	struct elevation el;

	if (elevation_begin(&el) < 0) {
		err_set(e, errno, "cannot raise the supervisor's capabilities");
	} else {
		if (!mount_root(&st, path, source) && !prepare(&st))
			l = launch_new(st.program, st.cwd, st.argv.v, st.env.v);
		elevation_end(&el);
	}
	if (l) {
		l->root = xstrdup(path);
		l->uid = st.user.uid;
		l->gid = st.user.gid;
	} else {
		err_wrap(e, "cannot start %s: root %.200s", request->node, request->source);
	}
	start_clear(&st);
	free(path);
	free(source);
	return l;
}

/* ---- commands in a node that is up ---- */

static int prepare_command(struct start *st, const struct launch *of)
{
	const struct root_request *r = st->request;

	for (char **kv = of->envp; *kv; kv++)
		put(&st->env, *kv);
	if (r->user && find_user(st, r->user) < 0)
		return -1;
	if (r->user)
		put_value(&st->env, "HOME", st->user.home);
	for (char *const *kv = r->env; kv && *kv; kv++)
		put(&st->env, *kv);
	for (char *const *word = r->argv; *word; word++)
		strvec_add(&st->argv, *word);
	ENSURE(st->argv.n);
	if (!strcmp(st->argv.v[0], "simrun"))
		st->program = xstrdup(OWN_BINARY_PATH);
	else if (find_program(st) < 0)
		st->e->code = st->program_error;
	return st->program ? 0 : -1;
}

struct launch *root_command(struct sim *s, const struct launch *of, const struct root_request *request, struct err *e)
{
	struct node_root root = *node_root_at(of->root);
	struct start st = {.s = s, .request = request, .root = &root, .user = {of->uid, of->gid}, .e = e};
	struct launch *l = NULL;
	struct elevation el;

	root.groups = NULL; /* the copy gets those of another user */
	root.ngroups = 0;
	st.cwd = xstrdup(request->cwd);
	if (elevation_begin(&el) < 0) {
		err_set(e, errno, "cannot raise the supervisor's capabilities");
	} else {
		if (!prepare_command(&st, of))
			l = launch_new(st.program, st.cwd, st.argv.v, st.env.v);
		elevation_end(&el);
	}
	if (l) {
		l->root = xstrdup(of->root);
		l->uid = st.user.uid;
		l->gid = st.user.gid;
		l->groups = root.groups;
		l->ngroups = root.ngroups;
	} else {
		err_wrap(e, "node %s", request->node);
		free(root.groups);
	}
	start_clear(&st);
	return l;
}

json_t *root_launch_config(const struct launch *l)
{
	const struct node_root *r = l->root ? node_root_at(l->root) : NULL;

	return r ? r->config : NULL;
}

/* Returns Docker's default capabilities (oci/caps/defaults.go of Moby), and those that the node's settings add. */
static uint64_t capabilities_of(const struct program *p)
{
	static const int defaults[] = {CAP_CHOWN,       CAP_DAC_OVERRIDE,     CAP_FOWNER,     CAP_FSETID,
				       CAP_KILL,        CAP_SETGID,           CAP_SETUID,     CAP_SETPCAP,
				       CAP_NET_RAW,     CAP_NET_BIND_SERVICE, CAP_SYS_CHROOT, CAP_MKNOD,
				       CAP_AUDIT_WRITE, CAP_SETFCAP};
	uint64_t bits = 0;

	for (size_t i = 0; i < ARRAY_LEN(defaults); i++)
		bits |= CRED_CAPBIT(defaults[i]);
	for (size_t i = 0; i < p->service.capabilities.n; i++)
		bits |= added_capability(p->service.capabilities.v[i]);
	return bits;
}

void root_launch_identity(struct sim *s, struct proc *p, const struct launch *l)
{
	const struct node_root *r = l->root ? node_root_at(l->root) : NULL;
	struct cred *cred;
	const struct program *service;

	if (!r)
		return;
	cred_release(&s->kern, p);
	p->uid = p->euid = p->suid = l->uid;
	p->gid = p->egid = p->sgid = l->gid;
	cred = cred_of(&s->kern, p);
	/* A node of `simrun start -root` keeps root's usual capabilities, because it has no "cap_add" to restore them.
	 */
	service = scenario_find(s->cfg->scenario, r->path + sizeof NODE_ROOTS);
	if (service && run_has(s->cfg, BEHAVIOUR_DOCKER_CAPABILITIES)) {
		cred->bounding = capabilities_of(service);
		cred->permitted = cred->effective = l->uid ? 0 : cred->bounding;
	}
	/* The process still has to enter the root. execve takes these from any user but root. */
	cred->effective |= CRED_CAPBIT(CAP_SETGID) | CRED_CAPBIT(CAP_SYS_CHROOT);
	cred_setgroups(&s->kern, p, l->groups ? l->groups : r->groups, l->groups ? l->ngroups : r->ngroups);
}

bool root_launch_has_program(struct sim *s, const struct launch *l, const char *path)
{
	const struct node_root *r = l->root ? node_root_at(l->root) : NULL;

	return r && !inside_check_program(s, r, path);
}
