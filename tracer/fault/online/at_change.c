/*
 * Generators that restart a node briefly at changes of its files. Each class of such syscalls gets equally many
 * restarts, so the one rename that installs a snapshot is as likely to be hit as all appends to the log together.
 *
 * crash-at-change and power-at-change act just after a change. Most of their restarts are followed by a second one,
 * because many bugs of recovery leave a state that only the next recovery rejects.
 */
#include "tracer/fault/online/online.h"

#include "base/parse/line_template.h"
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "run/behaviour.h"
#include "run/observed.h"
#include "tracer/disk/latency.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"

#include <string.h>

enum {
	AGAIN_MIN = 8, /* the range of the node's writes, sends and syncs before its second restart */
	AGAIN_MAX = 128,
};

struct at_change {
	struct online online;
	struct callset files;
	struct online_classes changes;
	struct restarted {
		uint64_t line; /* a hash of the node's last line; the same change after another line is another class */
		int64_t line_ns, again;
	} node[ONLINE_NODES_MAX];
};

static void on_line(struct online *o, const struct node *n, const char *line)
{
	struct at_change *a = container_of(o, struct at_change, online);
	char text[48];

	if (n->index >= ONLINE_NODES_MAX || !line_template(text, sizeof text, line_message(line)))
		return;
	a->node[n->index].line = mix_text(1, text);
	a->node[n->index].line_ns = fault_now(o->entry->fs);
}

/*
 * Decides at random whether the node is restarted at this change of a file. Changes count as alike if they have the
 * same syscall, file and line just printed, and each such class gets equally many restarts.
 */
static bool is_chosen(struct at_change *a, const struct restarted *node, struct call *c, const char *pattern)
{
	struct fault *entry = a->online.entry;
	const uint64_t line = fault_now(entry->fs) - node->line_ns < NS_PER_MS ? node->line : 0;
	const uint64_t cls = mix_text(mix_word(line, (uint64_t)c->nr), pattern);

	return online_choose_by_class(&a->changes, cls, online_setting(&a->online, "changes"), &entry->rng);
}

static void on_call(struct online *o, struct call *c, const struct call_place *place)
{
	struct at_change *a = container_of(o, struct at_change, online);
	const struct fault_spec *own = &o->entry->spec;
	const struct node *n = sim_node_of(c->sim, c->proc);
	struct fault_spec spec = fault_spec_of(own->kind->flags & KIND_DISK ? "power" : "crash");
	struct restarted *node = &a->node[n->index % ONLINE_NODES_MAX];
	const bool changes = callset_has(&a->files, c->nr) && *place->pattern && call_changes_files(c);
	const bool syncs = strstr(c->row->name, "sync");

	if (n->index >= ONLINE_NODES_MAX || node_is_dependency(n) || !online_may_hit(o, n, spec.kind) ||
	    !(changes || place->peer))
		return;
	/* Restart the node if the countdown to its second restart ends here, or if this change is chosen. */
	if (!node->again || --node->again) {
		if (!changes || syncs || !is_chosen(a, node, c, place->pattern))
			return;
		if (online_choose_by_setting(o, "again"))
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
