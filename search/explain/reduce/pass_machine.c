/* Finds out whether a failure needs the costs or the number of CPUs that its run has. */
#include "base/mem.h"
#include "search/explain/shrink/shrinker.h"

static const enum dimension machine[] = {DIMENSION_COSTS, DIMENSION_CPUS};

static bool needs_option(struct shrinker *s, enum dimension d, const struct config_row *row)
{
	struct candidate plain = s->best, c;
	struct run_result res;
	bool needs;

	dimensions_reset(d, &plain);
	if (!config_differs(row, &plain.cfg, &s->best.cfg) || shrinker_spent(s))
		return false;
	c = shrinker_copy(s);
	config_copy(row, &c.cfg, &plain.cfg);
	if (s->varied & d)
		return !shrinker_try(s, &c) && !shrinker_is_stopped(s);
	needs = shrinker_probe(s, &c, &res) && !shrinker_is_alike(s, &res);
	run_result_clear(&res);
	return needs;
}

/*
 * Tries each option of virtual-time costs or of the number of CPUs with its default, and records in s->machine what the
 * failure needs. It skips runs with a switch or a stall, because any such change makes those miss.
 */
void pass_machine(struct shrinker *s)
{
	if (dimensions_needed(&s->best, &s->causes) & (DIMENSION_SWITCHES | DIMENSION_STALLS))
		return;
	for (size_t i = 0; i < ARRAY_LEN(machine); i++)
		for (const struct config_row *row = NULL; (row = dimension_next_option(machine[i], row));)
			s->machine |= needs_option(s, machine[i], row) ? machine[i] : 0;
}

/*
 * If the failure has no other cause, adds as its cause the virtual-time costs or the number of CPUs that it needs. They
 * are the last resort, because changing them also changes the schedule and the random numbers.
 */
void pass_machine_cause(struct shrinker *s)
{
	if (s->causes.n || (dimensions_needed(&s->best, &s->causes) & ~DIMENSION_WORKLOAD))
		return;
	for (size_t i = 0; i < ARRAY_LEN(machine); i++) {
		struct buf options = {0};

		dimensions_describe(s->machine & machine[i], &s->best, &options);
		if (options.len)
			cause_say(causes_add(&s->causes, dimension_name(machine[i])),
				  "depends on the machine: fails with %s, but not with the default", options.data);
		buf_clear(&options);
	}
}
