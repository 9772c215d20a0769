#include "run/config/scenario.h"

#include "base/buf.h"
#include "base/mem.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

bool program_is_started(const struct program *p)
{
	return p->argv.n || p->root;
}

const struct program *scenario_find(const struct scenario *sc, const char *name)
{
	for (size_t i = 0; sc && i < sc->n; i++)
		if (!strcmp(sc->program[i].name, name))
			return &sc->program[i];
	return NULL;
}

bool scenario_has(const struct scenario *sc, enum role role)
{
	for (size_t i = 0; i < sc->n; i++)
		if (sc->program[i].role == role && program_is_started(&sc->program[i]))
			return true;
	return false;
}

void program_clear(struct program *p)
{
	free(p->name);
	strvec_clear(&p->argv);
	strvec_clear(&p->unlike);
	strvec_clear(&p->env);
	free(p->directory);
	free(p->root);
	free(p->entrypoint);
	free(p->user);
	free(p->ip);
	service_clear(&p->service);
}

void scenario_clear(struct scenario *sc)
{
	for (size_t i = 0; i < sc->n; i++)
		program_clear(&sc->program[i]);
	free(sc->program);
	free(sc->templates.dir);
	free(sc->templates.node);
	free(sc->judging.model);
	free(sc->judging.initial);
	free(sc->judging.order);
	free(sc->judging.consistency);
	free(sc->judging.keys);
	free(sc->judging.undone_reads);
	strvec_clear(&sc->forbid_output);
	strvec_clear(&sc->catalog);
	strvec_clear(&sc->dependencies);
	json_decref(sc->faults);
	json_decref(sc->vary);
	json_decref(sc->actions);
	json_decref(sc->network);
	free(sc->link);
	json_decref(sc->options);
	json_decref(sc->lines);
	*sc = (struct scenario){0};
}

/* ---- as JSON ---- */

static json_t *strings(const struct strvec *v)
{
	json_t *a = json_array();

	for (size_t i = 0; i < v->n; i++)
		json_array_append_new(a, json_string(v->v[i]));
	return a;
}

static void set_text(json_t *j, const char *key, const char *text)
{
	if (text)
		json_object_set_new(j, key, json_string(text));
}

static void set_duration(json_t *j, const char *key, int64_t ns)
{
	char text[40];

	snprintf(text, sizeof text, "%" PRId64 "ns", ns);
	json_object_set_new(j, key, json_string(text));
}

/* As a file says it: a kind that is not named is as the role has it, and all others are like that. */
static json_t *program_faults(const struct program *p)
{
	json_t *j;

	if (!p->unlike.n)
		return json_boolean(p->faults);
	j = json_object();
	for (size_t i = 0; i < p->unlike.n; i++)
		json_object_set_new(j, p->unlike.v[i], json_boolean(!p->faults));
	return j;
}

json_t *scenario_env_json(const struct strvec *env)
{
	json_t *j = env->n ? json_object() : NULL;

	for (size_t i = 0; i < env->n; i++) {
		size_t n = strcspn(env->v[i], "=");
		char *name = xstrndup(env->v[i], n);
		json_object_set_new(j, name, json_string(env->v[i] + n + 1));
		free(name);
	}
	return j;
}

static json_t *program_json(const struct program *p)
{
	json_t *j = json_object();

	set_text(j, "name", p->name);
	if (p->argv.n)
		json_object_set_new(j, "cmd", strings(&p->argv));
	if (p->env.n)
		json_object_set_new(j, "env", scenario_env_json(&p->env));
	set_text(j, "cwd", p->directory);
	set_text(j, "root", p->root);
	set_text(j, "entrypoint", p->entrypoint);
	set_text(j, "user", p->user);
	set_text(j, "ip", p->ip);
	if (p->stagger_ns)
		set_duration(j, "stagger", p->stagger_ns);
	if (p->restart.when != RESTART_NO) {
		struct buf policy = {0};

		restart_policy_print(&p->restart, &policy);
		json_object_set_new(j, "restart", json_string(policy.data));
		buf_clear(&policy);
	}
	if (p->restart.delay_ns)
		set_duration(j, "restart_delay", p->restart.delay_ns);
	service_to_json(&p->service, j);
	json_object_set_new(j, "faults", program_faults(p));
	return j;
}

static void set_programs(json_t *j, const struct scenario *sc, enum role role, const char *key)
{
	json_t *a = json_array();

	for (size_t i = 0; i < sc->n; i++)
		if (sc->program[i].role == role)
			json_array_append_new(a, program_json(&sc->program[i]));
	if (json_array_size(a))
		json_object_set(j, key, a);
	json_decref(a);
}

int scenario_add_dependencies(struct scenario *sc, const char *names, struct err *e)
{
	char *copy = xstrdup(names);
	int rc = 0;

	for (char *rest = copy; rest && !rc;) {
		const char *name = strsep(&rest, ",");

		rc = strcmp(name, "driver") ? node_name_check(name, "node name", e) :
					      err_set(e, 0, "the driver cannot be a dependency; name a node");
		if (!rc && !strvec_has(&sc->dependencies, name))
			strvec_add(&sc->dependencies, name);
	}
	free(copy);
	return rc;
}

int scenario_set_grace(struct scenario *sc, const char *text, struct err *e)
{
	sc->has_grace = true;
	return duration_parse_or_zero(text, &sc->grace_ns, e);
}

int scenario_set_inconclusive_exit(struct scenario *sc, int64_t status, struct err *e)
{
	if (status < 1 || status > 255)
		return err_set(e, 0, "expected an exit status from 1 to 255");
	sc->inconclusive_exit = (int)status;
	return 0;
}

int scenario_set_templates(struct scenario *sc, const char *text, struct err *e)
{
	struct template_options *t = &sc->templates;
	const size_t n = strcspn(text, ":/");
	const bool has_node = text[n] == ':';
	json_t *valid = json_string(text);

	json_decref(valid);
	if (!*text || (has_node && !n) || !valid)
		return err_set(e, 0, "expected DIR, NODE:DIR or NODE:, in UTF-8");
	free(t->dir);
	free(t->node);
	t->node = has_node ? xstrndup(text, n) : NULL;
	t->dir = xstrdup(!has_node ? text : text[n + 1] ? text + n + 1 : TEMPLATES_DIR);
	return 0;
}

static json_t *templates_json(const struct template_options *t)
{
	json_t *j = json_object();

	set_text(j, "dir", t->dir);
	set_text(j, "node", t->node);
	if (t->parallel)
		json_object_set_new(j, "parallel", json_integer(t->parallel));
	if (t->starts)
		json_object_set_new(j, "starts", json_integer(t->starts));
	return j;
}

int64_t scenario_grace_ns(const struct scenario *sc)
{
	return sc && sc->has_grace ? sc->grace_ns : 5 * NS_PER_S;
}

json_t *scenario_json(const struct scenario *sc)
{
	json_t *j = json_object(), *checker = json_object();

	set_programs(j, sc, ROLE_NODE, "nodes");
	set_programs(j, sc, ROLE_WORKLOAD, "workload");
	set_programs(j, sc, ROLE_FINALLY, "finally");
	if (sc->templates.dir)
		json_object_set_new(j, "templates", templates_json(&sc->templates));
	if (sc->duration_ns)
		set_duration(j, "duration", sc->duration_ns);
	if (sc->network)
		json_object_set(j, "network", sc->network);
	if (sc->within_ns) {
		json_t *l = json_object();
		set_duration(l, "within", sc->within_ns);
		json_object_set_new(j, "liveness", l);
	}
	set_text(j, "guessed_hangs", sc->warns_of_guesses ? "warn" : NULL);
	if (sc->check_exits)
		json_object_set_new(j, "check_exits", json_true());
	if (sc->has_grace)
		set_duration(j, "grace", sc->grace_ns);
	if (sc->faults_after_setup)
		json_object_set_new(j, "faults_after_setup", json_true());
	set_text(j, "setup", sc->setup_when_healthy ? "healthy" : NULL);
	if (sc->inconclusive_exit)
		json_object_set_new(j, "inconclusive_exit", json_integer(sc->inconclusive_exit));
	set_text(checker, "model", sc->judging.model);
	if (sc->judging.initial)
		json_object_set_new(checker, "initial", json_loads(sc->judging.initial, JSON_DECODE_ANY, NULL));
	set_text(checker, "order", sc->judging.order);
	set_text(checker, "consistency", sc->judging.consistency);
	set_text(checker, "keys", sc->judging.keys);
	set_text(checker, "undone_reads", sc->judging.undone_reads);
	if (sc->judging.budget)
		json_object_set_new(checker, "budget", json_integer((json_int_t)sc->judging.budget));
	if (json_object_size(checker))
		json_object_set(j, "checker", checker);
	json_decref(checker);
	if (sc->dependencies.n)
		json_object_set_new(j, "dependencies", strings(&sc->dependencies));
	if (sc->forbid_output.n)
		json_object_set_new(j, "forbid_output", strings(&sc->forbid_output));
	if (sc->ops)
		json_object_set_new(j, "ops", json_integer(sc->ops));
	if (sc->max_clients)
		json_object_set_new(j, "max_clients", json_integer(sc->max_clients));
	if (sc->max_keys)
		json_object_set_new(j, "max_keys", json_integer(sc->max_keys));
	if (json_object_size(sc->vary))
		json_object_set_new(j, "vary", json_deep_copy(sc->vary));
	if (sc->actions)
		json_object_set_new(j, "actions", json_deep_copy(sc->actions));
	if (json_object_size(j))
		return j;
	json_decref(j);
	return NULL;
}

bool scenario_runs(const struct scenario *sc)
{
	return sc->templates.dir || scenario_has(sc, ROLE_NODE) || scenario_has(sc, ROLE_WORKLOAD) || scenario_has(sc, ROLE_FINALLY);
}
