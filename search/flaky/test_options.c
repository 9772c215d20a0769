#include "search/flaky/test_options.h"

#include "base/mem.h"
#include "run/host_files/epoch.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

static bool is_awaited(const struct scenario *sc, const struct program *node)
{
	for (const struct program *p = sc->program; p < sc->program + sc->n; p++)
		for (size_t i = 0; i < p->service.ndependencies; i++)
			if (p->service.depends_on[i].condition == CONDITION_COMPLETED &&
			    !strcmp(p->service.depends_on[i].node, node->name))
				return true;
	return node->service.health.wanted;
}

/*
 * Turns off the default faults, except those that a program offers itself (buggify). They would otherwise hit a server
 * that a test starts, which becomes a node too.
 */
static void drop_default_faults(struct fault_config *faults)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (fault_kinds[kind].level != LEVEL_NONE && fault_kinds[kind].need != NEED_BUGGIFY_SITES &&
		    !(fault_kinds[kind].flags & KIND_NO_FAULT))
			faults->kind[kind].off = !faults->kind[kind].on;
}

void test_options_use_services(struct run_options *run, struct reporter *r)
{
	struct scenario *sc = &run->scenario;

	if (run->faults.by_default && !run->faults.plan.driver)
		drop_default_faults(&run->faults);
	if (!scenario_has(sc, ROLE_NODE))
		return;
	for (const struct program *p = sc->program; p < sc->program + sc->n; p++)
		if (p->role == ROLE_NODE && program_is_started(p) && !is_awaited(sc, p))
			reporter_message(
				r, "warning: tests may start before %s is ready, and seem flaky; give it a healthcheck",
				p->name);
	sc->setup_when_healthy = sc->faults_after_setup = true;
	if (!options_ask_for_faults(run))
		test_options_exempt_services(sc);
}

void test_options_exempt_services(struct scenario *sc)
{
	for (size_t i = 0; i < sc->n; i++) {
		sc->program[i].service.settings.dependency |= sc->program[i].role == ROLE_NODE;
		sc->program[i].faults = false;
		strvec_clear(&sc->program[i].unlike);
	}
}

/*
 * Returns the user's limit on open files, on which a test may rely, or 0 if it is unknown. The result is capped,
 * because some programs close every descriptor up to the limit.
 */
static unsigned users_open_files(void)
{
	enum { CAP = 16384 };
	struct rlimit limit;

	return getrlimit(RLIMIT_NOFILE, &limit) < 0 ? 0 : (unsigned)MIN(limit.rlim_cur, (rlim_t)CAP);
}

static void make_absolute(char **path, const char *start)
{
	char *given = *path;

	if (given && *given == '/')
		return;
	*path = given ? xasprintf("%s/%s", start, given) : xstrdup(start);
	free(given);
}

void test_options_anchor_services(struct scenario *sc)
{
	char *start = getcwd(NULL, 0);

	for (struct program *p = sc->program; start && sc->n && p < sc->program + sc->n; p++)
		if (program_is_started(p))
			make_absolute(p->root ? &p->root : &p->directory, start);
	free(start);
}

int test_options_enter(struct run_options *run, const char *dir, struct err *e)
{
	run->cfg.open_files = users_open_files();
	/* A date in floating point has steps of 238 ns, so an exact sleep could seem too short. */
	run->cfg.wake_delay_ns = 1000;
	run->until_fail = false;
	run->max_failures = 0;
	run->shard = (struct shard_options){0};
	run->json_path = run->junit_path = run->html_path = NULL;
	if (!*dir)
		return 0;
	test_options_anchor_services(&run->scenario);
	return chdir(dir) < 0 ? err_set(e, errno, "cannot enter %s", dir) : 0;
}

/* Builds the guests' environment. The user's -env takes precedence over the runner's variables. */
struct strvec test_options_env(const struct run_options *run, const struct strvec *of_runner, struct strvec *options)
{
	struct strvec added = {0}, env;

	for (size_t i = 0; i < run->env_added.n; i++)
		strvec_add(&added, run->env_added.v[i]);
	for (size_t i = 0; i < run->env_options.n; i++)
		strvec_add(options, run->env_options.v[i]);
	for (size_t i = 0; i < of_runner->n; i++) {
		char *name = xstrndup(of_runner->v[i], strcspn(of_runner->v[i], "="));

		if (!env_get(added.v, name) && guestenv_add(&added, of_runner->v[i], &(struct err){0}) == 0)
			strvec_add(options, of_runner->v[i]);
		free(name);
	}
	env = guestenv_make(&added, environ);
	strvec_clear(&added);
	return env;
}

int64_t test_options_epoch(const struct run_options *run, const struct run_config *cfg)
{
	int64_t estimate_s;

	if (!cfg->epoch_follows)
		return cfg->epoch_s;
	estimate_s = epoch_estimate(cfg, (const char *const *)run->hidden.v, NULL);
	return MAX(estimate_s, EPOCH_EARLIEST_OF_TESTS);
}

void test_options_set_command(struct run_options *run, const struct strvec *argv, const struct strvec *env)
{
	struct strvec options = {0};

	strvec_clear(&run->env);
	run->env = test_options_env(run, env, &options);
	strvec_clear(&run->env_options);
	run->env_options = options;
	run->cfg.argv = argv->v;
	run->cfg.env = (const char *const *)run->env.v;
	run->cfg.env_options = (const char *const *)run->env_options.v;
}

void test_options_set_program(struct run_options *run, const struct strvec *argv, const struct strvec *env)
{
	test_options_set_command(run, argv, env);
	run->cfg.epoch_s = test_options_epoch(run, &run->cfg);
}
