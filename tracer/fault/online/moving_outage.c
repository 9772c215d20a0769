/*
 * The generator of a moving outage: one outage that moves to the sender of a random message between targets. Leaders
 * and candidates send the most, so the outage follows them without knowing any role. A majority always works, and each
 * fault falls between a change of state and the message that reports it. While a leader is cut off there are few
 * messages, so its outage outlasts the election.
 */
#include "tracer/fault/online/online.h"

#include "base/mem.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"

/* With the setting `resets`, one chosen message in this number moves the outage. The others cause a reset. */
enum { MOVE_ODDS = 2 };

/* For each value of the setting `outage`: the fault kind, and that kind's setting that names the node. */
static const struct {
	const char *kind, *whom;
} outages[] = {{"partition", "nodes"}, {"clog", "from"}, {"pause", "node"}};

/*
 * The old outage overlaps the new one by this time. If it ended at the time of the syscall, a replayed plan would end
 * it before that syscall.
 */
static const int64_t overlap_ns = 10 * NS_PER_US;

struct moving_outage {
	struct online online;
	struct fault *outage; /* the latest; or NULL */
	const struct node *holder;
	const struct node *heir; /* gets the outage at its next message, because max_down forbade the overlap */
};

static bool is_active(const struct moving_outage *m)
{
	return m->outage && m->outage->state == FAULT_ACTIVE;
}

static void move_to_sender(struct moving_outage *m, struct call *c, const struct call_place *place)
{
	const struct node *sender = sim_node_of(c->sim, c->proc);
	const int64_t longest_ns = online_setting(&m->online, "longest"), sort = online_setting(&m->online, "outage");
	struct fault_spec spec = fault_spec_of(outages[sort].kind);
	struct fault *added;

	online_end_within(m->outage, overlap_ns);
	fault_spec_put_text(&spec, outages[sort].whom, sender->name);
	if (fault_kind_has(spec.kind, "spec"))
		fault_spec_put_text(&spec, "spec", "isolate");
	fault_spec_put(&spec, "for", draw_magnitude(&m->online.entry->rng, longest_ns / 4, longest_ns));
	added = online_add(&m->online, &spec, c, place);
	m->heir = added ? NULL : sender;
	if (added) {
		m->outage = added;
		m->holder = sender;
	}
}

static void reset_sender(struct moving_outage *m, struct call *c, const struct call_place *place)
{
	struct fault_spec spec = fault_spec_of("reset");

	fault_spec_put_text(&spec, "nodes", sim_node_of(c->sim, c->proc)->name);
	fault_spec_put(&spec, "for", rng_range(&m->online.entry->rng, 1, 10) * NS_PER_MS);
	online_add(&m->online, &spec, c, place);
}

static void on_send(struct online *o, struct call *c, const struct call_place *place)
{
	struct moving_outage *m = container_of(o, struct moving_outage, online);
	const struct fault_kind *kind = fault_spec_of(outages[online_setting(&m->online, "outage")].kind).kind;
	const struct node *sender = sim_node_of(c->sim, c->proc);
	const struct node *receiver = place->peer ? fault_find_node(o->entry->fs, place->peer) : NULL;
	struct rng *r = &o->entry->rng;

	if (!receiver || !receiver->index || receiver == sender || !fault_takes_part(o->entry->fs, receiver, kind) ||
	    !online_may_hit(o, sender, kind) || (is_active(m) && sender == m->holder))
		return;
	if (sender == m->heir) {
		move_to_sender(m, c, place);
		return;
	}
	if (rng_below(r, (uint64_t)online_setting(&m->online, "sends")))
		return;
	if (online_setting(&m->online, "resets") && rng_below(r, MOVE_ODDS) &&
	    online_may_hit(o, sender, fault_spec_of("reset").kind))
		reset_sender(m, c, place);
	else
		move_to_sender(m, c, place);
}

bool fault_moving_outage_start(struct faults *fs, struct fault *f)
{
	struct moving_outage *m = xnew(struct moving_outage);

	m->online.call = on_send;
	online_begin(&m->online, f, "write+writev+sendto+sendmsg+sendmmsg");
	return true;
}
