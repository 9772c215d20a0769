/*
 * Finds out which of its doses (workload/record.h) a failure needs, and how much of each: the fill, the idle time, the
 * large values and the idle connections.
 */
#include "base/array.h"
#include "base/duration.h"
#include "base/mem.h"
#include "search/explain/shrink/shrinker.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdlib.h>

/* Halving ends at these, because a smaller dose changes little. */
enum { LEAST_SIZE = 1000 };
static const int64_t least_idle_ns = NS_PER_S;

static const char expiry_hint[] =
	"if the store expires or evicts old data on purpose, give the workload -retention any";
static const char eviction_hint[] =
	"-retention any lets the store drop only its oldest data; if it evicts other data, give the workload -fill 0";

/* The doses of a run. A member that is 0 is not set. */
struct doses {
	int64_t writes, age_ns, size, connections;
};

static int64_t number_of(const json_t *variables, const char *name)
{
	return strtoll(json_string_value(json_object_get(variables, name)) ?: "0", nullptr, 10);
}

/* Returns the doses of the best run. Under SIMRUN_AGE=auto, those are the writes and the age that it has reached. */
static struct doses doses_of(const struct shrinker *s)
{
	const struct fill_progress *fill = &s->workload.fill;
	json_t *variables = values_of_doses(&s->best.cfg);
	struct doses d = {.writes = number_of(variables, FILL_VARIABLE),
			  .size = number_of(variables, SIZE_VARIABLE),
			  .connections = number_of(variables, CONNECTIONS_VARIABLE)};

	if (d.writes && fill->stage != FILL_NONE && s->workload.has_free_fill)
		d.writes = MAX(MIN(d.writes, fill->writes), (int64_t)1);
	if (json_object_get(variables, AGE_VARIABLE))
		d.age_ns = MAX(fill->length_ns / NS_PER_MS, (int64_t)1) * NS_PER_MS;
	json_decref(variables);
	return d;
}

bool shrinker_is_aged(const struct shrinker *s)
{
	return s->workload.fill.stage != FILL_NONE || doses_of(s).writes;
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

/* Returns an estimate of how much earlier the load begins with the smaller doses `d` than in the best run. */
static int64_t time_saved_ns(const struct shrinker *s, struct doses d)
{
	const struct fill_progress *fill = &s->workload.fill;
	int64_t writing_ns = fill->writing_ns;

	if (s->workload.has_free_fill && fill->writes)
		writing_ns = writing_ns / fill->writes * MIN(d.writes, fill->writes);
	else if (!d.writes) /* the workload has its own -fill */
		return 0;
	return MAX(fill->length_ns - MAX(writing_ns, d.age_ns), (int64_t)0);
}

/* Sets a variable to the number if that differs from the best run's, where null stands for 0. */
static void change_number(json_t *changes, const char *name, int64_t now, int64_t wanted)
{
	if (wanted != now)
		json_object_set_new(changes, name, wanted ? json_sprintf("%" PRId64, wanted) : json_null());
}

/* Tries the best run with smaller doses. Returns whether it still fails, and so has become the best run. */
static bool try_doses(struct shrinker *s, struct doses d)
{
	const struct doses now = doses_of(s);
	const struct startup_end startup = s->startup;
	const bool is_same_age = d.writes == now.writes && d.age_ns == now.age_ns;
	const int64_t saved_ns = is_same_age ? 0 : time_saved_ns(s, d);
	json_t *changes = json_object();
	struct candidate c = shrinker_copy(s);
	char age[32];
	bool fails;

	/* Either both are set anew or neither, because SIMRUN_AGE=auto also decides where the fill ends. */
	duration_print(d.age_ns, age, sizeof age);
	if (!is_same_age) {
		change_number(changes, FILL_VARIABLE, -1, d.writes);
		json_object_set_new(changes, AGE_VARIABLE, d.age_ns ? json_string(age) : json_null());
	}
	change_number(changes, SIZE_VARIABLE, now.size, d.size);
	change_number(changes, CONNECTIONS_VARIABLE, now.connections, d.connections);
	ARRAY_APPEND(s->envs, s->nenvs, values_env_make(&c.cfg, changes));
	json_decref(changes);
	values_env_use(&s->envs[s->nenvs - 1], &c.cfg);
	move_faults_earlier(c.plan, saved_ns);
	s->startup.time_ns = MAX(s->startup.time_ns - saved_ns, (int64_t)0);
	fails = shrinker_try(s, &c);
	if (!fails)
		s->startup = startup;
	return fails;
}

static int count_doses(struct doses d)
{
	return !!d.writes + !!d.age_ns + !!d.size + !!d.connections;
}

/* Returns the doses of the best run with this value for the member at `offset`. A store idles only after a fill. */
static struct doses with_member(const struct shrinker *s, size_t offset, int64_t value)
{
	struct doses d = doses_of(s);

	*(int64_t *)((char *)&d + offset) = value;
	if (!d.writes && d.age_ns)
		d.writes = 1;
	return d;
}

static int64_t member_of(struct doses d, size_t offset)
{
	return *(int64_t *)((char *)&d + offset);
}

/* Tries the run without the member at `offset`, unless that would change nothing or leave no dose. */
static void try_without(struct shrinker *s, size_t offset)
{
	const struct doses d = with_member(s, offset, 0);

	if (!shrinker_spent(s) && count_doses(d) && member_of(d, offset) != member_of(doses_of(s), offset))
		try_doses(s, d);
}

/* Halves the member at `offset` for as long as the run still fails, but not below `least`. */
static void halve(struct shrinker *s, size_t offset, int64_t least)
{
	for (int64_t half = member_of(doses_of(s), offset) / 2; half >= least && !shrinker_spent(s); half /= 2)
		if (!try_doses(s, with_member(s, offset, half)))
			return;
}

/*
 * Tries the run without all doses, and then without each. It also halves the fill, because every later candidate has to
 * repeat what remains of that.
 */
void pass_age(struct shrinker *s)
{
	if (!count_doses(doses_of(s)) || try_doses(s, (struct doses){}))
		return;
	s->needs_age |= !shrinker_is_stopped(s);
	try_without(s, offsetof(struct doses, age_ns));
	try_without(s, offsetof(struct doses, writes));
	try_without(s, offsetof(struct doses, connections));
	try_without(s, offsetof(struct doses, size));
	halve(s, offsetof(struct doses, writes), 1);
}

/* Halves the other doses that the failure needs. */
void pass_halve_doses(struct shrinker *s)
{
	halve(s, offsetof(struct doses, size), LEAST_SIZE);
	halve(s, offsetof(struct doses, connections), 1);
	halve(s, offsetof(struct doses, age_ns), MAX(s->workload.fill.writing_ns, least_idle_ns));
}

void age_describe(const struct shrinker *s, struct find_lines *out)
{
	const struct doses d = doses_of(s);
	json_t *variables = values_of_doses(&s->best.cfg);
	char *text = values_text(variables);

	if (variables && s->needs_age && d.writes)
		find_say_as(out, ROLE_SCOPE,
			    "needs an aged store: this run has %s, and a new store does not show the failure", text);
	else if (variables && s->needs_age)
		find_say_as(out, ROLE_SCOPE, "needs %s: this run has %s, and does not fail without that",
			    d.connections ? "idle connections" : "large values", text);
	else if (variables)
		find_say_as(out, ROLE_SCOPE, "found with %s", text);
	if (d.writes && s->workload.has_free_fill && failure_is_of_model(&s->failure))
		find_say_as(out, ROLE_SCOPE, "%s", s->workload.may_lose_keys ? eviction_hint : expiry_hint);
	if (s->needs_age && !d.writes && (d.size || d.connections))
		find_say_as(out, ROLE_HINT, "if the store or its client is not meant for that much, add -env %s=0",
			    d.connections ? CONNECTIONS_VARIABLE : SIZE_VARIABLE);
	free(text);
	json_decref(variables);
}
