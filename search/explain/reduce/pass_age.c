/* Finds out whether a failure needs the aged store with which it was found. */
#include "base/array.h"
#include "base/mem.h"
#include "search/explain/shrink/shrinker.h"
#include "vclock/clock.h"

#include <stdlib.h>

static bool has_age(const struct shrinker *s)
{
	json_t *age = values_of_doses(&s->best.cfg);

	json_decref(age);
	return age != NULL;
}

bool shrinker_is_aged(const struct shrinker *s)
{
	return s->workload.fill.stage != FILL_NONE || has_age(s);
}

/* Moves the faults that follow set-up to the same times of a load that begins `by_ns` earlier. */
static void move_faults_earlier(struct plan *plan, int64_t by_ns)
{
	plan_each(entry, plan) {
		if (entry->spec.at_ns != VCLOCK_NEVER && entry->spec.at_ns > by_ns)
			entry->spec.at_ns -= by_ns;
		if (entry->spec.trigger.since_ns > by_ns)
			entry->spec.trigger.since_ns -= by_ns;
	}
}

/* Tries the run without the fill and the idle time. If it still fails, no later candidate has to repeat them. */
void pass_age(struct shrinker *s)
{
	const struct startup_end aged_startup = s->startup;
	const int64_t aging_ns = s->workload.has_free_fill ? s->workload.fill.length_ns : 0;
	json_t *none;
	struct candidate c;

	if (!has_age(s))
		return;
	none = json_pack("{s:n, s:n}", FILL_VARIABLE, AGE_VARIABLE);
	c = shrinker_copy(s);
	ARRAY_APPEND(s->envs, s->nenvs, values_env_make(&c.cfg, none));
	values_env_use(&s->envs[s->nenvs - 1], &c.cfg);
	move_faults_earlier(c.plan, aging_ns);
	s->startup.time_ns = MAX(s->startup.time_ns - aging_ns, (int64_t)0);
	if (!shrinker_try(s, &c)) {
		s->startup = aged_startup;
		s->needs_age |= !shrinker_is_stopped(s);
	}
	json_decref(none);
}

void age_describe(const struct shrinker *s, struct find_lines *out)
{
	json_t *age = values_of_doses(&s->best.cfg);
	char *text = values_text(age);

	if (age && s->needs_age)
		find_say_as(out, ROLE_SCOPE,
			    "needs an aged store: this run has %s, and a new store does not show the failure", text);
	else if (age)
		find_say_as(out, ROLE_SCOPE, "found with %s", text);
	if (age && s->workload.has_free_fill && !s->workload.may_lose_keys && failure_is_of_model(&s->failure))
		find_say_as(out, ROLE_SCOPE,
			    "if the store expires or evicts old data on purpose, give the workload -retention any");
	free(text);
	json_decref(age);
}
