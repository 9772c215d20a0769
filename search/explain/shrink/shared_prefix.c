/*
 * Decides where a candidate takes snapshots: only in the part of its run that equals the best run, which later
 * candidates share too.
 */
#include "base/mem.h"
#include "search/explain/shrink/shrinker.h"
#include "engine/snapshots/pool.h"
#include "vclock/clock.h"

#include <string.h>

/*
 * Replaces *cfg by the options of the trial in which the search found the failure (s->origin), but keeps those that a
 * branch may change. The options of a run directory describe the same run as that trial, but have another family_key(),
 * and so could not use its snapshots: they lack its observers, and have their texts at other addresses.
 */
void shrinker_join_family(const struct shrinker *s, struct run_config *cfg)
{
	const struct run_config own = *cfg;

	if (!s->origin)
		return;
	memcpy(cfg, &s->origin->cfg, sizeof *cfg);
	for (const struct config_row *row = config_table; row->key; row++)
		if (row->flags & (ROW_BRANCH | ROW_BEHAVIOUR))
			config_copy(row, cfg, &own);
	cfg->sites = own.sites;
	cfg->trace_fd = cfg->output_fd = cfg->guest_out = cfg->guest_err = -1;
	cfg->shows_early_deaths = cfg->records_control = cfg->stops_at_workload = false;
	cfg->files = NULL;
	cfg->pcap = NULL;
	cfg->store_profile = NULL;
	cfg->conversation = 0;
}

static int64_t fired_ns(const struct plan_entry *entry)
{
	return entry->outcome.fired ? entry->outcome.first_ns : VCLOCK_NEVER;
}

static int64_t first_switch_ns(const json_t *switches)
{
	int64_t first = VCLOCK_NEVER;

	for (size_t i = 0; i < json_array_size(switches); i++)
		first = MIN(first,
			    (int64_t)json_integer_value(json_object_get(json_array_get(switches, i), "from_ns")));
	return first;
}

/*
 * Returns the virtual time at which the candidate's run first differs from the best run. It is an estimate, because a
 * changed trigger may fire at any time.
 */
static int64_t first_difference(const struct shrinker *s, const struct candidate *c)
{
	int64_t first = c->cfg.switches == s->best.cfg.switches ? VCLOCK_NEVER : first_switch_ns(s->best.cfg.switches);

	plan_each(old, s->best.plan) {
		const struct plan_entry *own = plan_lookup(c->plan, old->spec.id);

		if (own && fault_spec_equal(&old->spec, &own->spec))
			continue;
		first = MIN(first, fired_ns(old));
		if (own)
			first = MIN(first, own->spec.trigger.since_ns ? own->spec.trigger.since_ns : own->spec.at_ns);
	}
	return first;
}

static bool has_same_workload(const struct candidate *a, const struct candidate *b)
{
	return a->ops == b->ops && a->clients == b->clients && a->keys == b->keys && a->cfg.env == b->cfg.env;
}

bool shrinker_shares_startup(const struct shrinker *s, const struct candidate *c)
{
	for (const struct config_row *row = config_table; row->key; row++)
		if (!(row->flags & ROW_BRANCH) && config_differs(row, &c->cfg, &s->best.cfg))
			return false;
	return has_same_workload(c, &s->best);
}

void shrinker_snapshot_points(const struct shrinker *s, const struct candidate *c, struct snapshot_points *points)
{
	const struct candidate *best = &s->best;
	const int64_t shared = first_difference(s, c), switches = first_switch_ns(best->cfg.switches);
	int64_t first = VCLOCK_NEVER, last = 0;

	*points = (struct snapshot_points){0};
	if (!has_same_workload(c, best))
		return;
	/* A candidate with another start-up may become the best run, or be tried with other faults. */
	points->after_setup = true;
	points->min_syscalls = SNAPSHOT_GAIN_MIN;
	if (!s->startup.said)
		snapshot_points_add(points, s->startup.time_ns);
	if (!shrinker_shares_startup(s, c))
		return;
	plan_each(entry, best->plan) {
		const int64_t ns = fired_ns(entry);

		if (!fault_spec_is_fault(&entry->spec))
			continue;
		first = MIN(first, ns);
		if (ns <= shared && ns != VCLOCK_NEVER)
			last = MAX(last, entry->spec.trigger.since_ns ? entry->spec.trigger.since_ns - 1 : ns);
	}
	/* Later passes move faults earlier, so the first snapshot is only halfway to the first fault. */
	first = MIN(MIN(first, shared) / 2, switches);
	if (first < VCLOCK_NEVER / 2)
		snapshot_points_add(points, first);
	snapshot_points_add(points, last);
}
