#include "search/hunt/context.h"

#include "base/mem.h"

static void judge_startup(struct hunt_context *h)
{
	const struct observed_summary *run = &h->profile.seen.run;
	const struct startup_end *end = &run->startup;

	h->has_long_startup = (end->said || end->served) && end->calls >= SNAPSHOT_GAIN && end->calls >= h->calls / 5;
	if (!(end->said || h->has_long_startup) || run->first_ns + 1 >= end->time_ns)
		return;
	profile_after_startup(&h->after_startup, &h->profile, h->options);
	if (h->focus)
		focus_targets(h->focus, &h->options->faults, &h->after_startup);
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		h->spares_startup |= h->after_startup.weight[kind] > 0;
}

static void take_traits(struct hunt_context *h, uint64_t targets, bool has_history)
{
	const struct observed *seen = &h->profile.seen;

	h->traits = (struct system_traits){.is_store = has_history,
					   .has_own_files = has_history,
					   .has_targets = h->has_targets,
					   .is_expensive = h->is_expensive,
					   .has_long_startup = h->has_long_startup,
					   .has_dependency = h->focus && focus_is_on_messages(h->focus),
					   .is_cluster = profile_has_replicas(&h->profile, targets),
					   .calls = h->calls - (h->has_long_startup ? seen->run.startup.calls : 0)};
	for (unsigned i = 0; i < seen->run.nnodes; i++) {
		const struct observed_node *n = &seen->node[i];

		h->traits.has_dependency |= n->is_dependency;
		h->traits.is_store |= n->syncs && (targets >> i & 1);
		h->traits.has_own_files |= n->changes_files && !n->is_stock && (targets >> i & 1);
	}
}

void hunt_take_profile(struct hunt_context *h, uint64_t seed, const struct run_result *res)
{
	uint64_t targets = 0;

	ENSURE(!h->has_profile);
	h->has_profile = true;
	profile_init(&h->profile, &res->observed, seed, h->options);
	if (h->focus)
		focus_targets(h->focus, &h->options->faults, &h->profile);
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (h->profile.weight[kind] > 0) {
			targets |= h->profile.targets[kind];
			h->has_disk_faults |= (fault_kinds[kind].flags & KIND_DISK) != 0;
		}
	h->has_targets = targets != 0;
	h->usual_disk = h->has_targets && !INPUT_GIVEN(h->options, disk) ? DISK_POSIX : h->options->cfg.disk;
	h->calls = res->calls;
	h->virtual_ns = MAX(res->virtual_ns, (int64_t)1);
	h->is_expensive = res->calls >= EXPENSIVE_RUN_CALLS;
	judge_startup(h);
	take_traits(h, targets, res->ops.ok);
}
