/*
 * Brief restarts just after changes of files, equally many for each class of change. The one rename that installs a
 * snapshot is then as likely as all appends to the log. Most restarts are followed by a second one, because many bugs
 * of recovery leave a state that only the next recovery rejects.
 */
#include "tracer/fault/online/online.h"

#include "base/line_template.h"
#include "base/map.h"
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "run/behaviour.h"
#include "run/observed.h"
#include "tracer/disk/latency.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"

#include <string.h>

enum {
	NODES_MAX = 64,
	LEAST_ODDS = 4, /* no change is chosen more often than one time in so many */
	AGAIN_MIN = 8,  /* writes, sends and syncs of the node until its second restart */
	AGAIN_MAX = 128,
};

struct at_change {
	struct online online;
	struct callset files;
	struct map counts; /* by class */
	uint64_t changes;
	struct restarted {
		uint64_t line; /* its template: the same change means something else after another line */
		int64_t line_ns, again;
	} node[NODES_MAX];
};

static void on_line(struct online *o, const struct node *n, const char *line)
{
	struct at_change *a = container_of(o, struct at_change, online);
	char text[48];

	if (n->index >= NODES_MAX || !line_template(text, sizeof text, line_message(line)))
		return;
	a->node[n->index].line = mix_text(1, text);
	a->node[n->index].line_ns = fault_now(o->entry->fs);
}

static bool is_chosen(struct at_change *a, const struct restarted *node, struct call *c, const char *pattern)
{
	struct fault *entry = a->online.entry;
	const uint64_t line = fault_now(entry->fs) - node->line_ns < NS_PER_MS ? node->line : 0;
	const uint64_t cls = mix_text(mix_word(line, (uint64_t)c->nr), pattern);
	const uint64_t count = map_increment(&a->counts, cls);
	uint64_t odds;

	odds = (uint64_t)fault_spec_number(&entry->spec, "changes") * a->counts.len * count / ++a->changes;
	return !rng_below(&entry->rng, MAX(odds, (uint64_t)LEAST_ODDS));
}

static void on_call(struct online *o, struct call *c, const struct call_place *place)
{
	struct at_change *a = container_of(o, struct at_change, online);
	const struct fault_spec *own = &o->entry->spec;
	const struct node *n = sim_node_of(c->sim, c->proc);
	struct fault_spec spec = fault_spec_of(own->kind->flags & KIND_DISK ? "power" : "crash");
	struct restarted *node = &a->node[n->index % NODES_MAX];
	const bool changes = callset_has(&a->files, c->nr) && *place->pattern && call_changes_files(c);
	const bool syncs = strstr(c->row->name, "sync");

	if (n->index >= NODES_MAX || node_is_dependency(n) || !online_may_hit(o, n, spec.kind) ||
	    !(changes || place->peer))
		return;
	if (!node->again || --node->again) {
		if (!changes || syncs || !is_chosen(a, node, c, place->pattern))
			return;
		if ((int64_t)rng_below(&o->entry->rng, 1000000) < fault_spec_number(own, "again"))
			node->again = draw_magnitude(&o->entry->rng, AGAIN_MIN, AGAIN_MAX);
	}
	fault_spec_put_text(&spec, "node", n->name);
	fault_spec_put(&spec, "downtime", fault_spec_number(own, "down"));
	if ((own->kind->flags & KIND_DISK) && writes_synchronously(c) &&
	    run_has(c->sim->cfg, BEHAVIOUR_TORN_SYNCHRONOUS_WRITES))
		fault_spec_put_text(&spec, "moment", "before-sync");
	else
		spec.after = !syncs;
	online_add(o, &spec, c, place);
}

bool fault_at_change_start(struct faults *fs, struct fault *f)
{
	struct at_change *a = xnew(struct at_change);

	ENSURE(callset_parse("%disk", &a->files, &(struct err){0}) == 0);
	a->online.call = on_call;
	a->online.line = on_line;
	online_begin(&a->online, f, "%disk+%write");
	return true;
}
