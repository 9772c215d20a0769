/* Finds out which of its values of -vary a failure needs. */
#include "base/array.h"
#include "base/mem.h"
#include "search/explain/shrink/shrinker.h"

#include <stdlib.h>

static const json_t *usual_value(const struct shrinker *s, const char *name)
{
	return json_array_get(json_object_get(s->o->scenario.vary, name), 0);
}

static void try_usual(struct shrinker *s, const char *name)
{
	json_t *usual = json_pack("{s:O}", name, usual_value(s, name));
	struct candidate c = s->best;

	ARRAY_APPEND(s->envs, s->nenvs, values_env_make(&c.cfg, usual));
	values_env_use(&s->envs[s->nenvs - 1], &c.cfg);
	if (!shrinker_try(s, &c) && !shrinker_is_stopped(s))
		strvec_add(&s->needed_variables, name);
	json_decref(usual);
}

/*
 * Tries each variable of -vary with its usual value, and records those that the failure needs. The pass runs twice,
 * because a value that only shifts the timing of many faults may not matter to the few that remain.
 */
void pass_values(struct shrinker *s)
{
	json_t *unusual = values_unusual(&s->best.cfg), *value;
	const char *name;

	json_object_foreach(unusual, name, value)
	{
		if (!shrinker_spent(s))
			try_usual(s, name);
	}
	json_decref(unusual);
}

void values_add_cause(const struct shrinker *s, struct causes *causes)
{
	json_t *unusual = values_unusual(&s->best.cfg), *value;
	struct cause *cause = unusual ? causes_add(causes, CAUSE_VALUES) : NULL;
	const char *name;

	if (!cause)
		return;
	json_object_foreach(unusual, name, value)
	{
		char *own = value_text(name, value), *usual = value_text(name, usual_value(s, name));

		if (strvec_has(&s->needed_variables, name)) {
			cause_say(cause, "needs %s: this run does not fail in the same way with %s", own, usual);
			cause_show(cause, PART_SCOPE, "fails with %s, but not in the same way with the usual %s", own,
				   usual);
			strvec_addf(&cause->places, "%s=%s", name, json_string_value(value));
		} else {
			cause_say_as(cause, PART_SCOPE, "found with %s", own);
		}
		free(own);
		free(usual);
	}
	json_decref(unusual);
}
