#include "search/hunt/context.h"

#include "base/mem.h"

#include <string.h>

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

/* Whether the node writes to the file whose name is the first n bytes of the class's, and the suffix. */
static bool writes_file(const struct observed *seen, const struct event_class *of, size_t n, const char *suffix)
{
	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++)
		if (cls->node == of->node && cls->kind == EVENT_FILE && !strncmp(cls->text, of->text, n) &&
		    !strcmp(cls->text + n, suffix) && strstr(cls->call, "write"))
			return true;
	return false;
}

/* SQLite keeps NAME-journal, or NAME-wal and NAME-shm, beside the database NAME. */
static bool is_of_sqlite(const struct observed *seen, const struct event_class *cls)
{
	const char *dash = strrchr(cls->text, '-');
	const bool is_log = dash && (!strcmp(dash, "-wal") || !strcmp(dash, "-journal"));
	const size_t n = is_log ? (size_t)(dash - cls->text) : strlen(cls->text);

	return (writes_file(seen, cls, n, "-journal") && writes_file(seen, cls, n, "")) ||
	       (writes_file(seen, cls, n, "-wal") && writes_file(seen, cls, n, "-shm"));
}

/* What is synced and never written is taken for a directory. */
static bool syncs_only_sqlite(const struct observed *seen, uint64_t targets)
{
	bool has_sqlite = false;

	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++) {
		if (cls->kind != EVENT_SYNC || !(targets >> cls->node & 1))
			continue;
		if (is_of_sqlite(seen, cls))
			has_sqlite = true;
		else if (!strcmp(cls->call, "msync") || writes_file(seen, cls, strlen(cls->text), ""))
			return false;
	}
	return has_sqlite;
}

static bool tests_messages(const struct profile *p)
{
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (fault_kinds[kind].group == FAULT_NETWORK && p->weight[kind] > 0)
			return p->seen.messages.len > 0;
	return false;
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
					   .has_tiers = profile_has_tiers(&h->profile, targets),
					   .is_cluster = profile_has_replicas(&h->profile, targets),
					   .calls = h->calls - (h->has_long_startup ? seen->run.startup.calls : 0)};
	for (unsigned i = 0; i < seen->run.nnodes; i++) {
		const struct observed_node *n = &seen->node[i];

		h->traits.has_dependency |= n->is_dependency;
		h->traits.has_sending_threads |= n->has_sending_threads && !n->is_dependency;
		h->traits.is_store |= n->syncs && (targets >> i & 1);
		h->traits.has_own_files |= n->changes_files && !n->is_stock && (targets >> i & 1);
	}
	h->traits.embeds_store = !has_history && !h->traits.is_cluster && tests_messages(&h->profile) &&
				 syncs_only_sqlite(seen, targets);
	h->traits.is_store &= !h->traits.embeds_store;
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

bool hunt_may_stall(const struct hunt_context *h)
{
	const struct observed *seen = &h->profile.seen;

	for (size_t i = 1; !h->options->cfg.test && i < seen->run.nnodes; i++)
		if (!seen->node[i].is_dependency)
			return false;
	return !h->has_targets && h->max_stall_ns;
}
