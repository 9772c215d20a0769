#include "search/explain/finds/find_values.h"

#include "base/env.h"
#include "base/mem.h"
#include "run/run.h"
#include "run/vary/values.h"

#include <stdlib.h>
#include <string.h>

static struct strvec needed_values(const struct causes *causes)
{
	for (size_t i = 0; i < causes->n; i++)
		if (!strcmp(causes->v[i].kind, CAUSE_VALUES))
			return causes->v[i].places;
	return (struct strvec){0};
}

/* Returns whether a run with `cfg` has exactly the values of -vary that the causes name. */
static bool has_needed_values(const struct causes *causes, const struct run_config *cfg)
{
	const struct strvec needed = needed_values(causes);
	json_t *unusual = values_unusual(cfg);
	bool has = true;

	for (size_t i = 0; has && i < needed.n; i++) {
		char *value = xstrdup(needed.v[i]), *name = strsep(&value, "=");
		/* The environment itself may have a runtime's defaults before the value. */
		const char *own =
			env_get((char *const *)cfg->env_options, name) ?: env_get((char *const *)cfg->env, name);
		/* pin_insert_secrets() puts the name in place of a secret that is not exported. */
		const bool is_withheld = value && !strcmp(value, name);

		has = own && value && (!strcmp(own, value) || (is_withheld && json_object_get(unusual, name)));
		free(name);
	}
	json_decref(unusual);
	return has;
}

/*
 * Returns whether the run has the usual value for a variable of which the causes name an unusual one. Any other unusual
 * value, such as a still smaller buffer, most likely shows the same bug.
 */
static bool has_usual_value_instead(const struct causes *causes, const struct run_config *cfg)
{
	json_t *all = values_of(cfg), *unusual = values_unusual(cfg), *value;
	const char *name;
	bool needs = false;

	json_object_foreach(all, name, value)
	{
		const char *needed = env_get(needed_values(causes).v, name);

		needs |= needed && !json_object_get(unusual, name) && strcmp(needed, json_string_value(value)) != 0;
	}
	json_decref(all);
	json_decref(unusual);
	return needs;
}

bool find_values_lack(const struct causes *causes, const struct run_config *cfg, bool exactly)
{
	return exactly ? !has_needed_values(causes, cfg) : has_usual_value_instead(causes, cfg);
}

bool find_values_exceed(const struct causes *a, const struct causes *b)
{
	const struct strvec needed = needed_values(a);
	bool needs = false;

	for (size_t i = 0; i < needed.n; i++) {
		char *name = xstrndup(needed.v[i], strcspn(needed.v[i], "="));

		needs |= !env_get(needed_values(b).v, name);
		free(name);
	}
	return needs;
}
