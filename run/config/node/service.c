#include "run/config/node/service.h"

#include "base/array.h"
#include "base/mem.h"
#include "run/config/scenario_read.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const struct {
	const char *name, *in_compose;
} conditions[] = {
	[CONDITION_STARTED] = {"started", "service_started"},
	[CONDITION_HEALTHY] = {"healthy", "service_healthy"},
	[CONDITION_COMPLETED] = {"completed", "service_completed_successfully"},
};

static struct service *service_of(void *program)
{
	return &((struct program *)program)->service;
}

/* ---- the health check ---- */

static int health_test(struct parser *p, const json_t *j, void *to)
{
	struct strvec *test = &service_of(to)->health.test;

	if (scenario_take_command(p, j, test) < 0)
		return -1;
	if (!strcmp(test->v[0], "CMD") || !strcmp(test->v[0], "CMD-SHELL"))
		return json_fail_example(p, "give the command alone, without Docker's first word");
	return 0;
}

static int health_interval(struct parser *p, const json_t *j, void *to)
{
	return json_take_duration(p, j, &service_of(to)->health.interval_ns);
}

static int health_timeout(struct parser *p, const json_t *j, void *to)
{
	return json_take_duration(p, j, &service_of(to)->health.timeout_ns);
}

static int health_start_period(struct parser *p, const json_t *j, void *to)
{
	return json_take_delay(p, j, &service_of(to)->health.start_period_ns);
}

static int health_start_interval(struct parser *p, const json_t *j, void *to)
{
	return json_take_duration(p, j, &service_of(to)->health.start_interval_ns);
}

static int health_retries(struct parser *p, const json_t *j, void *to)
{
	return json_take_count(p, j, &service_of(to)->health.retries);
}

static const struct field health_fields[] = {
	{"test", health_test, "[\"pg_isready\"]", .help = "an array of words, or a string for the shell",
	 .more = "It runs in the node, as with `simrun exec`. The node is healthy once it has exited with 0."},
	{"interval", health_interval, "\"1s\"", .help = "the time before each check; default 30s"},
	{"timeout", health_timeout, "\"5s\"",
	 .help = "the time after which a check is killed and has failed; default 30s"},
	{"retries", health_retries, "10", .help = "how many consecutive failures make the node unhealthy; default 3"},
	{"start_period", health_start_period, "\"20s\"",
	 .help = "the time after the node's start in which failures do not count; default 0"},
	{"start_interval", health_start_interval, "\"1s\"",
	 .help = "the time before each check in that period; default 5s"},
	{0},
};

static const struct schema health_schema = {
	.title = "Health checks",
	.intro =
		"A member that is left out comes from the image's `Healthcheck`, if it has one. A node that is unhealthy "
		"before any fault makes the run invalid.",
	.fields = health_fields,
};

/* ---- commands after the start ---- */

static int hook_command(struct parser *p, const json_t *j, void *to)
{
	return scenario_take_command(p, j, &((struct start_hook *)to)->argv);
}

static int hook_env(struct parser *p, const json_t *j, void *to)
{
	return scenario_take_env(p, j, &((struct start_hook *)to)->env);
}

static int hook_user(struct parser *p, const json_t *j, void *to)
{
	return json_take_text(p, j, &((struct start_hook *)to)->user);
}

static int hook_cwd(struct parser *p, const json_t *j, void *to)
{
	return json_take_text(p, j, &((struct start_hook *)to)->cwd);
}

static const struct field hook_fields[] = {
	{"cmd", hook_command, "\"chown app /data\"", .help = "an array of words, or a string for the shell"},
	{"env", hook_env, "{\"MODE\": \"init\"}", .help = "further environment variables"},
	{"user", hook_user, "\"root\"", .help = "with `root`: its user; default: the node's"},
	{"cwd", hook_cwd, "\"/data\"", .help = "its working directory; default: the node's"},
	{0},
};

static const struct schema hook_schema = {.title = "Start hooks", .fields = hook_fields};

/* ---- the members of a program ---- */

static int service_post_start(struct parser *p, const json_t *j, void *to)
{
	struct service *s = service_of(to);

	if (!json_is_array(j))
		return json_wrong_type(p, j, "an array");
	for (size_t i = 0; i < json_array_size(j); i++) {
		ARRAY_APPEND(s->post_start, s->nhooks, (struct start_hook){0});
		json_enter_index(p, i);
		if (json_take_object(p, json_array_get(j, i), &hook_schema, &s->post_start[i]) < 0)
			return -1;
		if (!s->post_start[i].argv.n)
			return json_fail_example(p, "missing command");
		json_leave(p);
	}
	return 0;
}

static int service_groups(struct parser *p, const json_t *j, void *to)
{
	return json_take_strings(p, j, &service_of(to)->groups);
}

static int service_unset_env(struct parser *p, const json_t *j, void *to)
{
	return json_take_strings(p, j, &service_of(to)->unset_env);
}

static int service_network_of(struct parser *p, const json_t *j, void *to)
{
	return json_take_text(p, j, &service_of(to)->network_of);
}

static int service_health(struct parser *p, const json_t *j, void *to)
{
	service_of(to)->health.wanted = true;
	return json_take_object(p, j, &health_schema, to);
}

static int dependency_condition(struct parser *p, const json_t *j, void *to)
{
	const char *text = json_string_value(j);

	for (size_t i = 0; text && i < ARRAY_LEN(conditions); i++) {
		if (!strcmp(text, conditions[i].name) || !strcmp(text, conditions[i].in_compose)) {
			((struct dependency *)to)->condition = (enum start_condition)i;
			return 0;
		}
	}
	return json_fail(p, "invalid condition; expected \"started\", \"healthy\" or \"completed\"");
}

static int dependency_required(struct parser *p, const json_t *j, void *to)
{
	bool is_required = true;
	const int rc = json_take_bool(p, j, &is_required);

	((struct dependency *)to)->is_optional = !is_required;
	return rc;
}

static const struct field dependency_fields[] = {
	{"condition", dependency_condition, "\"healthy\"",
	 .help = "`started`, `healthy` or `completed`; default `started`"},
	{"required", dependency_required, "false",
	 .help = "with `false`, the program also starts if that node ends or becomes unhealthy; default `true`"},
	{0},
};

static const struct schema dependency_schema = {.title = "Start conditions", .fields = dependency_fields};

static int service_depends_on(struct parser *p, const json_t *j, void *to)
{
	struct service *s = service_of(to);
	const char *node;
	json_t *value;

	if (!json_is_object(j))
		return json_wrong_type(p, j, "an object");
	s->line = json_line(p);
	json_object_foreach((json_t *)(uintptr_t)j, node, value)
	{
		struct dependency d = {.condition = CONDITION_STARTED};

		json_enter_key(p, node);
		if ((json_is_object(value) ? json_take_object(p, value, &dependency_schema, &d)
					   : dependency_condition(p, value, &d)) < 0)
			return -1;
		json_leave(p);
		d.node = xstrdup(node);
		ARRAY_APPEND(s->depends_on, s->ndependencies, d);
	}
	return 0;
}

static int service_hostname(struct parser *p, const json_t *j, void *to)
{
	return json_take_text(p, j, &service_of(to)->settings.hostname);
}

static int service_aliases(struct parser *p, const json_t *j, void *to)
{
	return json_take_strings(p, j, &service_of(to)->settings.aliases);
}

static int service_ports(struct parser *p, const json_t *j, void *to)
{
	return json_take_strings(p, j, &service_of(to)->settings.ports);
}

static int service_volumes(struct parser *p, const json_t *j, void *to)
{
	return json_take_strings(p, j, &service_of(to)->settings.volumes);
}

static int service_stop_signal(struct parser *p, const json_t *j, void *to)
{
	return json_take_text(p, j, &service_of(to)->settings.stop_signal);
}

static const char *const pid1_names[] = {[PID1_NONE] = "none", [PID1_PROGRAM] = "program", [PID1_INIT] = "init"};

static int service_pid1(struct parser *p, const json_t *j, void *to)
{
	for (enum pid1_role role = 0; json_is_string(j) && role < ARRAY_LEN(pid1_names); role++)
		if (!strcmp(json_string_value(j), pid1_names[role])) {
			service_of(to)->settings.pid1 = role;
			return 0;
		}
	return json_fail(p, "expected \"program\", \"init\" or \"none\"");
}

static int service_capabilities(struct parser *p, const json_t *j, void *to)
{
	struct strvec *names = &service_of(to)->capabilities;

	if (json_take_strings(p, j, names) < 0)
		return -1;
	for (size_t i = 0; i < names->n; i++)
		if (!added_capability(names->v[i]))
			return json_fail(p, "cannot add '%.100s'; simrun-config(5) lists the capabilities",
					 names->v[i]);
	return 0;
}

static int service_dependency(struct parser *p, const json_t *j, void *to)
{
	return json_take_bool(p, j, &service_of(to)->settings.dependency);
}

static const struct field service_fields[] = {
	{"healthcheck", service_health, "{\"test\": \"redis-cli ping\", \"interval\": \"1s\"}",
	 .help = "a command that shows when the node is ready", .objects = &health_schema},
	{"depends_on", service_depends_on, "{\"db\": \"healthy\"}", .help = "the programs that this one waits for",
	 .more = "The condition is `started`, `healthy`, or `completed` for an exit with 0. An optional one is an object: "
		 "`{\"condition\": \"healthy\", \"required\": false}`. If any program has this member, "
		 "`post_start` or a health check, the script and the workloads start when all nodes are ready."},
	{"post_start", service_post_start, "[{\"cmd\": \"chown app /data\"}]",
	 .help = "commands that run in the node, one after the other, after its first start", .objects = &hook_schema,
	 .more = "It counts as started when they have exited with 0. A failure makes the run invalid; after a fault, the "
		 "command is repeated instead."},
	{"group_add", service_groups, "[\"disk\"]",
	 .help = "with `root`: further groups of its user, by name or number"},
	{"unset_env", service_unset_env, "[\"DEBUG\"]",
	 .help = "with `root`: variables of its image that it does not get"},
	{"network_of", service_network_of, "\"db\"",
	 .help = "in place of `ip`: the program whose address, loopback and ports it shares"},
	{"hostname", service_hostname, "\"db-1\"", .help = "its host name, which also resolves; default: its name"},
	{"aliases", service_aliases, "[\"primary\"]", .help = "further names for its address",
	 .more = "Several nodes may have the same alias."},
	{"ports", service_ports, "[\"8080:80\"]", .help = "with `ip`: TCP ports that the script reaches on `localhost`",
	 .more = "The script's port comes first, and the node's second. A single number is both."},
	{"volumes", service_volumes, "[\"data:/data\", \"./conf:/etc/app:ro\"]",
	 .help = "with `root`: named volumes and host paths, each as `SOURCE:TARGET` or `SOURCE:TARGET:ro`",
	 .more = "A source that begins with a slash or a dot is a file or directory of the host, and changes to it stay in "
		 "the sandbox. Any other source names a volume, which all programs with that name share. "
		 "`NAME:TARGET:tmpfs` is a volume that is empty at each start; see docs/reference/services.md."},
	{"stop_signal", service_stop_signal, "\"SIGINT\"", .help = "the signal that asks it to end; default SIGTERM",
	 .more = "The fault `stop` and the end of the run send it. `image` selects the image's `StopSignal`."},
	{"pid1", service_pid1, "\"program\"",
	 .help = "what has the role of pid 1 in the node: `program`, `init` or `none`",
	 .more = "With `program` and `init`, only the first process gets the stop signal and the signals for pid 1, and the "
		 "node ends when it exits. With `program`, it ignores other processes' signals unless it has a handler. The "
		 "default is `none`."},
	{"cap_add", service_capabilities, "[\"IPC_LOCK\"]",
	 .help = "in an image: capabilities that root has beside Docker's default set",
	 .more = "The names are `IPC_LOCK`, `IPC_OWNER`, `LINUX_IMMUTABLE`, `SYS_NICE`, `SYS_RESOURCE` and `WAKE_ALARM`, or "
		 "`ALL` for these six."},
	{"dependency", service_dependency, "true", .help = "the node is not under test",
	 .more = "Once it is up, it gets outages, restarts, delays and resets. It gets no faults of disks, clocks, syscalls "
		 "or threads."},
	{0},
};

const struct schema service_schema = {
	.title = "Services",
	.intro =
		"These members follow those of a service in Compose. `{n}` may appear in their names, paths and commands.",
	.fields = service_fields,
};

/* ---- checks ---- */

/* The program other than this entry that publishes the same port, or NULL. */
static const struct program *also_publishes(const struct scenario *sc, const char *entry)
{
	struct published_port port, other;
	struct err ignored = {0};

	published_port_parse(entry, &port, &ignored);
	for (const struct program *pr = sc->program; pr < sc->program + sc->n; pr++) {
		const struct strvec *ports = &pr->service.settings.ports;

		for (size_t i = 0; i < ports->n; i++)
			if (ports->v[i] != entry && !published_port_parse(ports->v[i], &other, &ignored) &&
			    other.outer == port.outer)
				return pr;
	}
	return NULL;
}

int service_check(struct parser *p, const struct program *program)
{
	const struct service *s = &program->service;
	const char *member;
	struct err e = {0};

	if (node_settings_check(&s->settings, &member, &e) < 0) {
		json_enter_key(p, member);
		return json_fail(p, "%s", e.msg);
	}
	if (s->health.wanted && (program->role != ROLE_NODE || !program_is_started(program)))
		return json_fail(p, "\"healthcheck\" is only for nodes with \"cmd\" or \"root\"");
	if ((s->ndependencies || s->nhooks) && !program_is_started(program))
		return json_fail(p, "\"depends_on\" and \"post_start\" need \"cmd\" or \"root\"");
	if (s->groups.n && !program->root)
		return json_fail(p, "\"group_add\" needs \"root\"");
	if (s->unset_env.n && !program->root)
		return json_fail(p, "\"unset_env\" needs \"root\"");
	if (s->network_of && program->ip)
		return json_fail(p, "\"network_of\" and \"ip\" exclude each other; remove one");
	if (s->health.wanted && !s->health.test.n && !program->root)
		return json_fail(p, "its \"healthcheck\" needs a \"test\", because it has no image");
	if (s->settings.volumes.n && !program->root)
		return json_fail(p, "\"volumes\" needs \"root\"; programs without one share all files");
	if (s->settings.ports.n && !program->ip)
		return json_fail(p, "\"ports\" needs \"ip\"; a node without one is on the script's localhost");
	for (size_t i = 0; i < s->settings.ports.n; i++) {
		const struct program *other = also_publishes(p->sc, s->settings.ports.v[i]);

		if (other)
			return json_fail(p, "%s already publishes the port of '%s'; choose another", other->name,
					 s->settings.ports.v[i]);
	}
	return 0;
}

static const char *flaw_of(const struct scenario *sc, const struct program *program, const struct dependency *d)
{
	const struct program *other = scenario_find(sc, d->node);

	if (!other || !program_is_started(other))
		return "is no node with \"cmd\" or \"root\"; correct the name";
	if (other->role > program->role)
		return "starts in a later phase; remove the condition";
	if (d->condition == CONDITION_HEALTHY && !other->service.health.wanted && !d->is_optional)
		return "has no \"healthcheck\"; add one, or wait until it is \"started\"";
	if (d->condition == CONDITION_COMPLETED && other->restart.when == RESTART_ALWAYS)
		return "is always restarted, so it never completes; change its \"restart\"";
	return NULL;
}

enum mark { UNSEEN, ON_PATH, CHECKED };

static int check_dependencies(struct parser *p, const struct program *program, enum mark *marks)
{
	const struct service *s = &program->service;

	marks[program - p->sc->program] = ON_PATH;
	for (const struct dependency *d = s->depends_on; d < s->depends_on + s->ndependencies; d++) {
		const struct program *other = scenario_find(p->sc, d->node);
		const char *flaw = flaw_of(p->sc, program, d);

		if (!flaw && marks[other - p->sc->program] == ON_PATH)
			flaw = "waits for it in turn; remove one condition of the cycle";
		if (flaw)
			return err_set(p->e, 0, "%s:%u: depends_on: %s waits for '%.100s', which %s", p->name, s->line,
				       program->name, d->node, flaw);
		if (marks[other - p->sc->program] == UNSEEN && check_dependencies(p, other, marks) < 0)
			return -1;
	}
	marks[program - p->sc->program] = CHECKED;
	return 0;
}

static int check_network_of(struct parser *p, const struct program *program)
{
	const char *name = program->service.network_of;
	const struct program *other = name ? scenario_find(p->sc, name) : NULL;

	if (!name || (other && other->ip))
		return 0;
	return err_set(p->e, 0, "%s: network_of: %s names '%.100s', which is no program with an \"ip\"; correct it",
		       p->name, program->name, name);
}

int services_check(struct parser *p)
{
	enum mark *marks = xnewn(enum mark, p->sc->n + 1);
	int rc = 0;

	for (size_t i = 0; !rc && i < p->sc->n; i++)
		rc = check_dependencies(p, &p->sc->program[i], marks);
	for (size_t i = 0; !rc && i < p->sc->n; i++)
		rc = check_network_of(p, &p->sc->program[i]);
	free(marks);
	return rc;
}

bool scenario_awaits_nodes(const struct scenario *sc)
{
	for (size_t i = 0; sc && i < sc->n; i++)
		if (sc->program[i].service.health.wanted || sc->program[i].service.ndependencies ||
		    sc->program[i].service.nhooks)
			return true;
	return sc && sc->setup_when_healthy;
}

bool scenario_node_is_optional(const struct scenario *sc, const char *name)
{
	bool is_awaited = false;

	for (size_t i = 0; sc && i < sc->n; i++) {
		const struct service *s = &sc->program[i].service;

		for (const struct dependency *d = s->depends_on; d < s->depends_on + s->ndependencies; d++) {
			if (strcmp(d->node, name) != 0)
				continue;
			if (!d->is_optional)
				return false;
			is_awaited = true;
		}
	}
	return is_awaited;
}

/* ---- copies ---- */

/* Replaces a list that belongs to another service with a copy. */
static void own_list(struct strvec *list, char *(*numbered)(const char *text, unsigned number), unsigned number)
{
	const struct strvec original = *list;

	*list = (struct strvec){0};
	for (size_t i = 0; i < original.n; i++) {
		char *text = numbered(original.v[i], number);

		strvec_add(list, text);
		free(text);
	}
}

void service_copy(struct service *to, const struct service *from, char *(*numbered)(const char *text, unsigned number),
		  unsigned number)
{
	struct strvec *lists[] = {&to->settings.aliases, &to->settings.ports, &to->settings.volumes, &to->health.test,
				  &to->groups,           &to->capabilities,   &to->unset_env};
	const struct node_settings *settings = &from->settings;

	*to = *from;
	to->settings.hostname = settings->hostname ? numbered(settings->hostname, number) : NULL;
	to->settings.stop_signal = settings->stop_signal ? xstrdup(settings->stop_signal) : NULL;
	to->network_of = from->network_of ? numbered(from->network_of, number) : NULL;
	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		own_list(lists[i], numbered, number);
	to->post_start = xnewn(struct start_hook, from->nhooks + 1);
	for (size_t i = 0; i < from->nhooks; i++) {
		struct start_hook *hook = &to->post_start[i];

		*hook = from->post_start[i];
		own_list(&hook->argv, numbered, number);
		own_list(&hook->env, numbered, number);
		hook->user = hook->user ? xstrdup(hook->user) : NULL;
		hook->cwd = hook->cwd ? numbered(hook->cwd, number) : NULL;
	}
	to->depends_on = xnewn(struct dependency, from->ndependencies + 1);
	for (size_t i = 0; i < from->ndependencies; i++) {
		to->depends_on[i] = from->depends_on[i];
		to->depends_on[i].node = numbered(from->depends_on[i].node, number);
	}
}

static void set_strings(json_t *object, const char *key, const struct strvec *v)
{
	if (v->n)
		json_object_set_new(object, key, json_array());
	for (size_t i = 0; i < v->n; i++)
		json_array_append_new(json_object_get(object, key), json_string(v->v[i]));
}

static void set_duration(json_t *object, const char *key, int64_t ns)
{
	if (ns)
		json_object_set_new(object, key, json_sprintf("%" PRId64 "ns", ns));
}

static json_t *health_to_json(const struct health_check *h)
{
	json_t *j = json_object();

	set_strings(j, "test", &h->test);
	set_duration(j, "interval", h->interval_ns);
	set_duration(j, "timeout", h->timeout_ns);
	set_duration(j, "start_period", h->start_period_ns);
	set_duration(j, "start_interval", h->start_interval_ns);
	if (h->retries)
		json_object_set_new(j, "retries", json_integer(h->retries));
	return j;
}

static json_t *hook_to_json(const struct start_hook *hook)
{
	json_t *j = json_pack("{s:s*, s:s*, s:o*}", "user", hook->user, "cwd", hook->cwd, "env",
			      scenario_env_json(&hook->env));

	set_strings(j, "cmd", &hook->argv);
	return j;
}

static json_t *dependency_to_json(const struct dependency *d)
{
	const char *condition = conditions[d->condition].name;

	return d->is_optional ? json_pack("{s:s, s:b}", "condition", condition, "required", false)
			      : json_string(condition);
}

void service_to_json(const struct service *s, json_t *program)
{
	if (s->nhooks)
		json_object_set_new(program, "post_start", json_array());
	for (size_t i = 0; i < s->nhooks; i++)
		json_array_append_new(json_object_get(program, "post_start"), hook_to_json(&s->post_start[i]));
	if (s->network_of)
		json_object_set_new(program, "network_of", json_string(s->network_of));
	set_strings(program, "group_add", &s->groups);
	set_strings(program, "unset_env", &s->unset_env);
	set_strings(program, "cap_add", &s->capabilities);
	if (s->settings.pid1)
		json_object_set_new(program, "pid1", json_string(pid1_names[s->settings.pid1]));
	if (s->health.wanted)
		json_object_set_new(program, "healthcheck", health_to_json(&s->health));
	if (s->ndependencies)
		json_object_set_new(program, "depends_on", json_object());
	for (size_t i = 0; i < s->ndependencies; i++)
		json_object_set_new(json_object_get(program, "depends_on"), s->depends_on[i].node,
				    dependency_to_json(&s->depends_on[i]));
	if (s->settings.hostname)
		json_object_set_new(program, "hostname", json_string(s->settings.hostname));
	if (s->settings.stop_signal)
		json_object_set_new(program, "stop_signal", json_string(s->settings.stop_signal));
	if (s->settings.dependency)
		json_object_set_new(program, "dependency", json_true());
	set_strings(program, "aliases", &s->settings.aliases);
	set_strings(program, "ports", &s->settings.ports);
	set_strings(program, "volumes", &s->settings.volumes);
}

void service_clear(struct service *s)
{
	node_settings_clear(&s->settings);
	strvec_clear(&s->health.test);
	for (size_t i = 0; i < s->ndependencies; i++)
		free(s->depends_on[i].node);
	free(s->depends_on);
	for (size_t i = 0; i < s->nhooks; i++) {
		strvec_clear(&s->post_start[i].argv);
		strvec_clear(&s->post_start[i].env);
		free(s->post_start[i].user);
		free(s->post_start[i].cwd);
	}
	free(s->post_start);
	strvec_clear(&s->groups);
	strvec_clear(&s->unset_env);
	strvec_clear(&s->capabilities);
	free(s->network_of);
	*s = (struct service){0};
}
