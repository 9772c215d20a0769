#include "search/hunt/context.h"

#include "base/mem.h"

#include <string.h>

/* Recomputes h->after_startup, the part of h->profile (what the run without faults has shown) after start-up. */
static void rebuild_after_startup(struct hunt_context *h)
{
	profile_clear(&h->after_startup);
	profile_after_startup(&h->after_startup, &h->profile, h->options);
	if (h->focus)
		focus_targets(h->focus, &h->options->faults, &h->after_startup);
}

/* Decides whether start-up is long, and whether most runs keep their faults out of it. */
static void classify_startup(struct hunt_context *h)
{
	const struct observed_summary *run = &h->profile.seen.run;
	const struct startup_end *end = &run->startup;

	h->has_long_startup = (end->said || end->served) && end->calls >= SNAPSHOT_GAIN && end->calls >= h->calls / 5;
	h->usual_calls = h->calls - (h->has_long_startup ? end->calls : 0);
	if (!(end->said || h->has_long_startup) || run->first_ns + 1 >= end->time_ns)
		return;
	rebuild_after_startup(h);
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		h->spares_startup |= h->after_startup.weight[kind] > 0;
}

static void note_targets(struct hunt_context *h)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++) {
		h->has_targets |= h->profile.weight[kind] > 0;
		h->has_disk_faults |= h->profile.weight[kind] > 0 && (fault_kinds[kind].flags & KIND_DISK);
	}
}

void hunt_take_profile(struct hunt_context *h, uint64_t seed, const struct run_result *res)
{
	ENSURE(!h->has_profile);
	h->has_profile = true;
	profile_init(&h->profile, &res->observed, seed, h->options);
	if (h->focus)
		focus_targets(h->focus, &h->options->faults, &h->profile);
	note_targets(h);
	h->has_history = res->ops.ok;
	h->has_generated_load = res->workload.clients;
	h->load = res->workload;
	h->waste = (struct waste){.first_calls = res->calls, .first_ops = res->ops.ok};
	h->calls = res->calls;
	h->virtual_ns = MAX(res->virtual_ns, (int64_t)1);
	h->is_expensive = res->calls >= EXPENSIVE_RUN_CALLS;
	classify_startup(h);
}

void hunt_learn_needs(struct hunt_context *h, const struct observed *run)
{
	for (unsigned i = 0; i < OBSERVED_TIMEOUTS; i++)
		if (run->run.timeout_ns[i] < LONGEST_OUTAGE_NS)
			h->timeouts_ns[i] = MAX(h->timeouts_ns[i], run->run.timeout_ns[i]);
	if (!h->has_targets || h->focus || !profile_learn_needs(&h->profile, run, h->options))
		return;
	note_targets(h);
	if (h->spares_startup)
		rebuild_after_startup(h);
}

bool hunt_allows_delay(const struct hunt_context *h, const char *kind)
{
	const struct fault_config *options = &h->options->faults;

	return h->max_stall_ns && !options->kind[kind_named(kind)].off &&
	       (options->preset != LEVEL_NONE || (options->none_said && fault_config_empty(options)));
}

bool hunt_may_use(const struct hunt_context *h, const char *kind)
{
	if (!h->focus)
		return true;
	plan_each(entry, h->focus->find.plan)
		if (!strcmp(entry->spec.kind->name, kind))
			return true;
	return false;
}
