/* The program of a service, and when it starts and stops. The parser of simrun.json checks the copied values. */
#include "adapters/compose/translation.h"

#include "arch/arch.h"
#include "base/duration.h"
#include "base/mem.h"
#include "image/name.h"
#include "run/config/node/settings.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define DEFAULT_STOP_GRACE "10s"

static void copy_member(json_t *to, const char *name, const json_t *from, const char *key)
{
	json_t *value = json_object_get(from, key);

	if (value && !json_is_null(value) && !(json_is_string(value) && !json_string_length(value)))
		json_object_set(to, name, value);
}

unsigned service_replicas(const json_t *service)
{
	const json_t *n = json_object_get(service, "scale");

	if (!json_is_integer(n))
		n = json_object_get(json_object_get(service, "deploy"), "replicas");
	return json_is_integer(n) ? (unsigned)MIN(MAX(json_integer_value(n), 0), INT_MAX) : 1;
}

json_t *service_node_name(const char *name, const json_t *service, unsigned number)
{
	if (service_replicas(service) == 1)
		return json_string(name);
	return json_sprintf("%s-%u", name, number);
}

/* Compose calls an image that it builds PROJECT-SERVICE. */
static int translate_image(struct container *c)
{
	const char *image = text_at(c->service, "image"), *platform = text_at(c->service, "platform");
	const char *project = text_at(c->t->project, "name"), *archive = c->t->request->images;
	char *name, *full;
	json_t *root;

	if (platform && strcmp(platform, "linux") != 0 &&
	    strncmp(platform, "linux/" ARCH_OCI_NAME, strlen("linux/" ARCH_OCI_NAME)) != 0 &&
	    strcmp(platform, "linux/" ARCH_NAME) != 0)
		return keys_refuse(c->t, c->name, "platform", "simrun runs only linux/" ARCH_OCI_NAME ", not %.100s",
				   platform);
	if (!image && !(project && json_object_get(c->service, "build")))
		return keys_refuse(c->t, c->name, "image", "missing; name the service's image");
	name = image ? xstrdup(image) : xasprintf("%s-%s", project, c->name);
	full = image_name_full(name);
	root = archive ? json_sprintf("%s:%s", archive, full) : json_sprintf(IMAGE_OF_ENGINE "%s", name);
	free(full);
	free(name);
	if (!root)
		return err_set(c->t->e, 0, "the path of -images is not UTF-8; rename the file");
	return json_object_set_new(c->node, "root", root);
}

/* simrun.json has one word for the entry point, so its other words go before the command. */
static void translate_command(struct container *c)
{
	json_t *entrypoint = json_object_get(c->service, "entrypoint"), *words = json_array();

	if (json_is_array(entrypoint)) {
		json_object_set_new(c->node, "entrypoint",
				    json_array_size(entrypoint) ? json_incref(json_array_get(entrypoint, 0))
								: json_string(""));
		json_array_extend(words, entrypoint);
		json_array_remove(words, 0);
	}
	json_array_extend(words, json_object_get(c->service, "command"));
	if (json_array_size(words))
		json_object_set(c->node, "cmd", words);
	json_decref(words);
}

/* A variable without a value was not set where Compose ran. */
static void translate_environment(json_t *to, const json_t *from)
{
	json_t *env = json_object(), *value;
	const char *name;

	json_object_foreach(json_object_get(from, "environment"), name, value)
		if (!json_is_null(value))
			json_object_set(env, name, value);
	if (json_object_size(env))
		json_object_set(to, "env", env);
	json_decref(env);
}

/* Compose also removes such a variable from those of the image. */
static void translate_unset_variables(struct container *c)
{
	const char *name;
	json_t *value;

	json_object_foreach(json_object_get(c->service, "environment"), name, value)
		if (json_is_null(value))
			add_unique(c->node, "unset_env", json_string(name));
}

static void translate_groups(struct container *c)
{
	json_t *group;
	size_t i;

	json_array_foreach(json_object_get(c->service, "group_add"), i, group)
		add_unique(c->node, "group_add",
			   json_is_integer(group) ? json_sprintf("%lld", json_integer_value(group))
						  : json_incref(group));
}

static void translate_capabilities(struct container *c)
{
	json_t *name;
	size_t i;

	if (json_is_true(json_object_get(c->service, "privileged")))
		add_unique(c->node, "cap_add", json_string("ALL"));
	json_array_foreach(json_object_get(c->service, "cap_add"), i, name)
		if (json_is_string(name) && added_capability(json_string_value(name)))
			add_unique(c->node, "cap_add", json_incref(name));
		else
			keys_ignore(c->t, c->name, "cap_add");
}

static int translate_hooks(struct container *c)
{
	static const struct key_policy policy = {"post_start.", "command|user|working_dir|environment", "privileged"};
	json_t *given;
	size_t i;

	json_array_foreach(json_object_get(c->service, "post_start"), i, given) {
		json_t *hook;

		if (keys_check(c->t, c->name, given, &policy) < 0)
			return -1;
		if (!json_is_array(json_object_get(given, "command")) ||
		    json_is_array(json_object_get(given, "environment")))
			return keys_malformed(c->t, c->name, "post_start");
		hook = json_object();
		copy_member(hook, "cmd", given, "command");
		copy_member(hook, "user", given, "user");
		copy_member(hook, "cwd", given, "working_dir");
		translate_environment(hook, given);
		if (!i)
			json_object_set_new(c->node, "post_start", json_array());
		json_array_append_new(json_object_get(c->node, "post_start"), hook);
	}
	return 0;
}

/* Returns 1 if the check is disabled. */
static int translate_test(struct container *c, json_t *test, json_t *check)
{
	const char *kind = json_string_value(json_array_get(test, 0));
	json_t *words;

	if (!test || json_is_null(test) || (json_is_array(test) && !json_array_size(test)))
		return 0;
	if (kind && !strcmp(kind, "NONE"))
		return 1;
	if (!kind || json_array_size(test) < 2 || (strcmp(kind, "CMD") != 0 && strcmp(kind, "CMD-SHELL") != 0))
		return keys_malformed(c->t, c->name, "healthcheck.test");
	words = !strcmp(kind, "CMD") ? json_array() : json_pack("[s, s]", "/bin/sh", "-c");
	for (size_t i = 1; i < json_array_size(test); i++)
		json_array_append(words, json_array_get(test, i));
	return json_object_set_new(check, "test", words);
}

/* The check stays empty if only the image can have one. To Docker, a zero means the default. */
static int translate_health_check(struct container *c)
{
	static const struct key_policy policy = {
		"healthcheck.", "test|disable|interval|timeout|start_period|start_interval|retries", NULL};
	static const char *const times[] = {"interval", "timeout", "start_period", "start_interval"};
	json_t *given = json_object_get(c->service, "healthcheck"), *check;
	int rc;

	if (keys_check(c->t, c->name, given, &policy) < 0)
		return -1;
	if (json_is_true(json_object_get(given, "disable")))
		return 0;
	check = json_object();
	rc = translate_test(c, json_object_get(given, "test"), check);
	for (size_t i = 0; i < ARRAY_LEN(times); i++)
		if (!text_at(given, times[i]) || strcmp(text_at(given, times[i]), "0s") != 0)
			copy_member(check, times[i], given, times[i]);
	if (json_integer_value(json_object_get(given, "retries")))
		copy_member(check, "retries", given, "retries");
	if (!rc)
		json_object_set(c->node, "healthcheck", check);
	json_decref(check);
	return MIN(rc, 0);
}

static const char *condition_for(struct container *c, const char *other, const json_t *dependency)
{
	const json_t *settings = json_object_get(json_object_get(c->t->project, EXTENSION), "services");
	const char *condition = text_at(dependency, "condition");

	if (condition && !strcmp(condition, "service_healthy") && text_at(json_object_get(settings, other), "role")) {
		translation_note(c->t, "%s has a role and so no health check; %s waits only for its start", other,
				 c->name);
		condition = NULL;
	}
	return condition ? condition : "service_started";
}

static int translate_dependencies(struct container *c)
{
	/* "restart" concerns the commands of Compose, not crashes. */
	static const struct key_policy policy = {"depends_on.", "condition|required|restart", NULL};
	json_t *all = json_object(), *dependency;
	const char *name;
	int rc = 0;

	json_object_foreach(json_object_get(c->service, "depends_on"), name, dependency) {
		const json_t *other = json_object_get(c->t->services, name);
		const bool is_optional = json_is_false(json_object_get(dependency, "required"));

		if (!rc)
			rc = keys_check(c->t, c->name, dependency, &policy);
		if (!rc && !other && !is_optional)
			rc = keys_refuse(c->t, c->name, "depends_on", "there is no service '%.100s'", name);
		for (unsigned i = 1; !rc && other && i <= service_replicas(other); i++) {
			json_t *node = service_node_name(name, other, i);
			json_t *condition = json_string(condition_for(c, name, dependency));

			if (is_optional)
				condition = json_pack("{s:o, s:b}", "condition", condition, "required", false);
			json_object_set_new(all, json_string_value(node), condition);
			json_decref(node);
		}
	}
	if (json_object_size(all))
		json_object_set(c->node, "depends_on", all);
	json_decref(all);
	return rc;
}

/* deploy.restart_policy overrides restart. */
static int translate_restart(struct container *c)
{
	static const struct key_policy of_deploy = {
		"deploy.", "replicas|restart_policy",
		"mode|resources|placement|labels|update_config|rollback_config|endpoint_mode"};
	static const struct key_policy of_policy = {"deploy.restart_policy.", "condition|delay|max_attempts", "window"};
	json_t *deploy = json_object_get(c->service, "deploy"), *policy = json_object_get(deploy, "restart_policy");
	const json_int_t most = json_integer_value(json_object_get(policy, "max_attempts"));
	const char *condition = text_at(policy, "condition"), *delay = text_at(policy, "delay");

	if (keys_check(c->t, c->name, deploy, &of_deploy) < 0 || keys_check(c->t, c->name, policy, &of_policy) < 0)
		return -1;
	if (!json_is_object(policy)) {
		copy_member(c->node, "restart", c->service, "restart");
		return 0;
	}
	if (condition && (!strcmp(condition, "none") || !strcmp(condition, "no")))
		return 0;
	if (!condition || !strcmp(condition, "any"))
		condition = "always";
	json_object_set_new(c->node, "restart",
			    most > 0 && !strcmp(condition, "on-failure") ? json_sprintf("on-failure:%lld", most)
									 : json_string(condition));
	if (delay && strcmp(delay, "0s") != 0)
		copy_member(c->node, "restart_delay", policy, "delay");
	return 0;
}

/* All nodes have the same grace period, which is the longest. */
static int translate_stop(struct container *c)
{
	const char *period = text_at(c->service, "stop_grace_period");
	struct err why = {0};
	int64_t ns;

	json_object_set_new(c->node, "pid1",
			    json_string(json_is_true(json_object_get(c->service, "init")) ? "init" : "program"));
	json_object_set_new(c->node, "stop_signal", json_string(STOP_SIGNAL_OF_IMAGE));
	copy_member(c->node, "stop_signal", c->service, "stop_signal");
	if (duration_parse_or_zero(period ? period : DEFAULT_STOP_GRACE, &ns, &why) < 0)
		return keys_refuse(c->t, c->name, "stop_grace_period", "%s", why.msg);
	c->t->grace_ns = MAX(c->t->grace_ns, ns);
	return 0;
}

int service_translate(struct container *c)
{
	const char *ipc = text_at(c->service, "ipc");

	if (!strcmp(c->name, "driver"))
		return keys_refuse(c->t, NULL, "service driver", "that is the script's name; rename the service");
	if (ipc && strcmp(ipc, "private") != 0 && strcmp(ipc, "shareable") != 0)
		return keys_refuse(c->t, c->name, "ipc", "each node has its own /dev/shm; remove '%.100s'", ipc);
	json_object_set_new(c->node, "name", service_node_name(c->name, c->service, c->number));
	if (translate_image(c) < 0)
		return -1;
	translate_command(c);
	translate_environment(c->node, c->service);
	translate_unset_variables(c);
	translate_groups(c);
	translate_capabilities(c);
	copy_member(c->node, "user", c->service, "user");
	copy_member(c->node, "cwd", c->service, "working_dir");
	if (translate_health_check(c) < 0 || translate_dependencies(c) < 0 || translate_restart(c) < 0 ||
	    translate_hooks(c) < 0)
		return -1;
	return translate_stop(c);
}
