#include "run/vary/values.h"

#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"
#include "run/config/scenario.h"
#include "run/run.h"

#include <stdlib.h>
#include <string.h>

/* The environment itself may have a runtime's defaults before the value. */
static json_t *collect(const struct run_config *cfg, bool with_usual)
{
	json_t *vary = cfg->scenario ? cfg->scenario->vary : NULL, *values = NULL, *list;
	const char *name;

	json_object_foreach(vary, name, list)
	{
		json_t *value = json_string(env_get((char *const *)cfg->env_options, name));

		if (value && (with_usual || !json_equal(value, json_array_get(list, 0)))) {
			values = values ?: json_object();
			json_object_set(values, name, value);
		}
		json_decref(value);
	}
	return values;
}

json_t *values_of(const struct run_config *cfg)
{
	return collect(cfg, true);
}

json_t *values_unusual(const struct run_config *cfg)
{
	return collect(cfg, false);
}

json_t *values_of_doses(const struct run_config *cfg)
{
	static const char *const names[] = {DOSE_VARIABLES};
	json_t *doses = nullptr;

	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		const char *value = env_get((char *const *)cfg->env_options, names[i]);

		/* A variable of -vary is handled like any other of those. A store idles only after a fill. */
		if (!value || !strcmp(value, "0") ||
		    (cfg->scenario && json_object_get(cfg->scenario->vary, names[i])) ||
		    (!strcmp(names[i], AGE_VARIABLE) && !json_object_get(doses, FILL_VARIABLE)))
			continue;
		doses = doses ?: json_object();
		json_object_set_new(doses, names[i], json_string(value));
	}
	return doses;
}

static char *assignment(const char *name, const char *value)
{
	struct buf raw = {0}, text = {0};

	buf_addf(&raw, "%s=", name);
	shell_quote(&raw, value);
	printable_add(&text, raw.data, raw.len);
	buf_clear(&raw);
	return text.data;
}

char *value_text(const char *name, const json_t *value)
{
	return assignment(name, json_string_value(value) ?: "");
}

char *values_text(json_t *values)
{
	struct buf all = {0};
	const char *name;
	json_t *value;

	json_object_foreach(values, name, value)
	{
		char *one = value_text(name, value);

		buf_addf(&all, "%s%s", all.len ? " " : "", one);
		free(one);
	}
	return all.data ?: xstrdup("");
}

static struct strvec replaced(const char *const *list, json_t *values)
{
	struct strvec result = {0};
	const char *name;
	json_t *value;

	for (; list && *list; list++) {
		char *own = xstrndup(*list, strcspn(*list, "="));

		if (!json_object_get(values, own))
			strvec_add(&result, *list);
		free(own);
	}
	json_object_foreach(values, name, value)
	{
		if (!json_is_null(value))
			strvec_addf(&result, "%s=%s", name, json_string_value(value));
	}
	return result;
}

void values_put(struct strvec *list, json_t *values)
{
	struct strvec old = *list;

	*list = replaced((const char *const *)old.v, values);
	strvec_clear(&old);
}

struct values_env values_env_make(const struct run_config *base, json_t *values)
{
	struct strvec all = replaced(base->env, values);
	const struct values_env made = {guestenv_make(&all, all.v), replaced(base->env_options, values)};

	strvec_clear(&all);
	return made;
}

void values_env_use(const struct values_env *v, struct run_config *cfg)
{
	cfg->env = (const char *const *)v->env.v;
	cfg->env_options = (const char *const *)v->options.v;
}

void values_env_clear(struct values_env *v)
{
	strvec_clear(&v->env);
	strvec_clear(&v->options);
}
