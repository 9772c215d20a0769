/* Which keys of a service are translated, ignored or refused. docs/guides/compose.md summarises the lists. */
#include "adapters/compose/translation.h"

#include "base/mem.h"
#include "run/config/fault_value.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct {
	json_type type;
	const char *keys;
} translated[] = {
	{JSON_STRING, "image|platform|user|working_dir|hostname|container_name|restart|stop_signal|stop_grace_period|"
		      "network_mode|ipc"},
	{JSON_ARRAY, "command|entrypoint|ports|links|extra_hosts|volumes|tmpfs|configs|secrets|profiles|expose|"
		     "group_add|post_start|cap_add"},
	{JSON_OBJECT, "build|environment|healthcheck|depends_on|networks|deploy"},
	{JSON_INTEGER, "scale"},
	{JSON_TRUE, "init"},
};

/* They limit or describe a container, or grant it rights whose use would fail visibly. */
static const char ignored_keys[] =
	"annotations|attach|blkio_config|cap_drop|cgroup|cgroup_parent|cpu_count|cpu_percent|cpu_period|"
	"cpu_quota|cpu_rt_period|cpu_rt_runtime|cpu_shares|cpus|cpuset|develop|dns_opt|dns_search|domainname|"
	"isolation|label_file|labels|logging|mac_address|mem_limit|mem_reservation|mem_swappiness|memswap_limit|"
	"oom_kill_disable|oom_score_adj|pids_limit|privileged|pull_policy|pull_refresh_after|read_only|runtime|"
	"security_opt|shm_size|stdin_open|storage_opt|sysctls|tty|ulimits|userns_mode";

static const struct {
	const char *keys, *advice;
} refusals[] = {
	{"env_file|extends|include", "give the output of docker compose config, which resolves it"},
	{"pre_stop", "remove it, and run the command in a script with simrun exec"},
	{"volumes_from", "name the volumes in both services"},
	{"dns|external_links", "remove it; only the project's services exist in the simulation"},
};

const char *text_at(const json_t *object, const char *key)
{
	return json_string_value(json_object_get(object, key));
}

void add_unique(json_t *object, const char *key, json_t *text)
{
	json_t *list = json_object_get(object, key);

	if (!list)
		json_object_set_new(object, key, list = json_array());
	for (size_t i = 0; i < json_array_size(list); i++)
		if (json_equal(json_array_get(list, i), text)) {
			json_decref(text);
			return;
		}
	json_array_append_new(list, text);
}

void translation_note(struct translation *t, const char *format, ...)
{
	struct buf text = {0};
	va_list ap;

	va_start(ap, format);
	buf_vaddf(&text, format, ap);
	va_end(ap);
	json_object_set_new_nocheck(t->notes, text.data, json_true());
	buf_clear(&text);
}

void keys_ignore(struct translation *t, const char *service, const char *key)
{
	if (!json_object_get(t->ignored, key))
		json_object_set_new(t->ignored, key, json_object());
	if (service)
		json_object_set_new(json_object_get(t->ignored, key), service, json_true());
}

int keys_refuse(struct translation *t, const char *service, const char *key, const char *format, ...)
{
	struct buf text = {0};
	va_list ap;

	va_start(ap, format);
	buf_vaddf(&text, format, ap);
	va_end(ap);
	err_set(t->e, 0, "%s%.100s%s%.100s: %s", service ? "service " : "", service ? service : "", service ? ": " : "",
		key, text.data);
	buf_clear(&text);
	return -1;
}

int keys_malformed(struct translation *t, const char *service, const char *key)
{
	return keys_refuse(t, service, key, "expected the form that docker compose config --format json prints");
}

static bool is_listed(const char *list, const char *key)
{
	return list && word_index(list, key, strlen(key)) >= 0;
}

static bool says_nothing(const json_t *value)
{
	return json_is_null(value) || json_is_false(value) || (json_is_object(value) && !json_object_size(value)) ||
	       (json_is_array(value) && !json_array_size(value));
}

static int check_key(struct translation *t, const char *service, const char *key, const json_t *value,
		     const struct key_policy *policy)
{
	const char *advice = "remove it";
	char *path;
	int rc = 0;

	if (says_nothing(value) || !strncmp(key, "x-", 2) || is_listed(policy->known, key))
		return 0;
	for (size_t i = 0; i < ARRAY_LEN(refusals); i++)
		if (is_listed(refusals[i].keys, key))
			advice = refusals[i].advice;
	path = xasprintf("%s%s", policy->path, key);
	if (is_listed(policy->ignored, key))
		keys_ignore(t, service, path);
	else
		rc = keys_refuse(t, service, path, "not supported, and the test would differ without it; %s", advice);
	free(path);
	return rc;
}

int keys_check(struct translation *t, const char *service, json_t *object, const struct key_policy *policy)
{
	const char *key;
	json_t *value;

	if (object && !json_is_null(object) && !json_is_object(object)) {
		char *path = xstrndup(policy->path, MAX(strlen(policy->path), (size_t)1) - 1);

		keys_malformed(t, service, *path ? path : "the project");
		free(path);
		return -1;
	}
	json_object_foreach(object, key, value)
		if (check_key(t, service, key, value, policy) < 0)
			return -1;
	return 0;
}

int keys_check_service(struct translation *t, const char *name, json_t *service)
{
	static const struct key_policy others = {"", NULL, ignored_keys};
	const char *key;
	json_t *value;

	if (!json_is_object(service))
		return keys_malformed(t, NULL, name);
	json_object_foreach(service, key, value) {
		size_t row = 0;

		while (row < ARRAY_LEN(translated) && !is_listed(translated[row].keys, key))
			row++;
		if (row == ARRAY_LEN(translated) && check_key(t, name, key, value, &others) < 0)
			return -1;
		if (row < ARRAY_LEN(translated) && !json_is_null(value) &&
		    (json_is_boolean(value) ? JSON_TRUE : json_typeof(value)) != translated[row].type)
			return keys_malformed(t, name, key);
	}
	return 0;
}
