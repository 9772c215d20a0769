#include "tracer/fault/online/handover.h"

#include "base/mem.h"
#include "tracer/fault/fault_engine.h"

/* While no member is isolated, each message begins a partition with a probability of one in this number. */
enum { BEGIN_ODDS = 8 };
/*
 * After a handover, each member of the majority gets about this many syncs without a fault, to elect a leader and to
 * commit something. An earlier handover would bring back the members that still have the lost write.
 */
enum { SKIPPED_SYNCS = 4 };

/* The isolation moves this long after the power loss, so that the node's last messages still arrive. */
static const int64_t lag_max_ns = 8 * NS_PER_MS;
/* The old partition ends this long before the new one starts, so that max_down never counts both. */
static const int64_t gap_ns = 10 * NS_PER_US;

static uint64_t bit_of(unsigned index)
{
	return index && index < ONLINE_NODES_MAX ? UINT64_C(1) << index : 0;
}

/*
 * Recomputes which nodes are members of the cluster, if the run has new nodes. They are the targets that the setting
 * `members` names, or all targets without it; dependencies never count.
 */
static void update_members(struct handover *h, const struct online *o)
{
	struct faults *fs = o->entry->fs;
	const char *names = fault_spec_text(&o->entry->spec, "members");
	struct node *named[ONLINE_NODES_MAX];
	struct node **nodes = names ? named : fs->s->nodes;
	unsigned count;

	if (h->nnodes == fs->s->nnodes)
		return;
	h->nnodes = fs->s->nnodes;
	count = names ? fault_parse_nodes(fs, names, named, ARRAY_LEN(named)) : h->nnodes;
	for (unsigned i = 0; i < count; i++)
		if (!node_is_dependency(nodes[i]) && fault_takes_part(fs, nodes[i], fault_spec_of("partition").kind))
			h->members |= bit_of(nodes[i]->index);
}

/*
 * Returns how many members of the cluster a handover's partition isolates, which is the largest minority. It is 0 if
 * the settings or max_down rule a handover out.
 */
static unsigned minority_size(const struct handover *h, const struct online *o)
{
	const unsigned members = (unsigned)__builtin_popcountll(h->members);
	const unsigned size = members ? (members - 1) / 2 : 0, max_down = o->entry->fs->cfg->plan.max_down;

	return online_setting(o, "isolation") && (!max_down || size < max_down) ? size : 0;
}

static bool is_moving(const struct handover *h, const struct online *o)
{
	return h->partition && fault_now(o->entry->fs) <= h->starts_ns;
}

static uint64_t isolated_now(const struct handover *h)
{
	return h->partition && h->partition->state == FAULT_ACTIVE ? h->isolated : 0;
}

static void add_names(struct buf *out, const struct sim *s, uint64_t nodes)
{
	for (uint64_t left = nodes; left; left &= left - 1)
		buf_addf(out, "%s%s", left == nodes ? "" : "+", s->nodes[__builtin_ctzll(left)]->name);
}

/*
 * Adds a partition that cuts off the largest minority of the cluster, `lag_ns` after this syscall. The minority is
 * chosen at random from the bit set `candidates`, and includes `first` if that is one of them.
 */
static void isolate(struct handover *h, struct online *o, uint64_t candidates, uint64_t first, int64_t lag_ns,
		    struct call *c, const struct call_place *place)
{
	const int64_t longest_ns = online_setting(o, "isolation");
	struct fault_spec spec = fault_spec_of("partition");
	uint64_t minority = first & candidates;
	struct buf groups = {0};

	ENSURE((unsigned)__builtin_popcountll(candidates) >= minority_size(h, o));
	while ((unsigned)__builtin_popcountll(minority) < minority_size(h, o))
		minority |= candidates & bit_of((unsigned)rng_below(&o->entry->rng, h->nnodes));
	add_names(&groups, c->sim, minority);
	buf_addc(&groups, '|');
	add_names(&groups, c->sim, h->members & ~minority);
	fault_spec_put_text(&spec, "groups", groups.data);
	buf_clear(&groups);
	fault_spec_put(&spec, "for", rng_range(&o->entry->rng, (longest_ns + 1) / 2, longest_ns));
	if (lag_ns)
		fault_spec_put(&spec, "lag", lag_ns);
	h->partition = online_add(o, &spec, c, place);
	h->isolated = minority;
	h->starts_ns = fault_now(o->entry->fs) + lag_ns;
}

bool handover_see_send(struct handover *h, struct online *o, const struct node *peer, struct call *c,
		       const struct call_place *place)
{
	const struct node *sender = sim_node_of(c->sim, c->proc);

	update_members(h, o);
	if (peer == sender || !(h->members & bit_of(peer->index)) || !(h->members & bit_of(sender->index)))
		return false;
	if (!(isolated_now(h) & bit_of(peer->index)))
		h->last_receiver[sender->index] = (unsigned char)peer->index;
	if (minority_size(h, o) && !isolated_now(h) && !is_moving(h, o) && !rng_below(&o->entry->rng, BEGIN_ODDS))
		isolate(h, o, h->members & ~bit_of(sender->index), bit_of(peer->index), 0, c, place);
	return true;
}

bool handover_skips_node(const struct handover *h, const struct online *o, const struct node *n)
{
	return is_moving(h, o) || (isolated_now(h) & bit_of(n->index));
}

bool handover_skips_sync(struct handover *h)
{
	if (!h->skipped_syncs_left)
		return false;
	h->skipped_syncs_left--;
	return true;
}

/* Moves the isolation to the members that may have what the calling node loses in its power loss at this syscall. */
static void move_isolation(struct handover *h, struct online *o, struct call *c, const struct call_place *place)
{
	const struct node *n = sim_node_of(c->sim, c->proc);
	const uint64_t informed = h->members & ~isolated_now(h) & ~bit_of(n->index);
	const int64_t lag_ns = MAX(MIN(online_setting(o, "down") / 2, lag_max_ns), 2 * gap_ns);

	ENSURE(!handover_skips_node(h, o, n));
	if (!minority_size(h, o) || !(h->members & bit_of(n->index)))
		return;
	h->skipped_syncs_left = SKIPPED_SYNCS * (minority_size(h, o) + 1);
	online_end_within(h->partition, lag_ns - gap_ns);
	isolate(h, o, informed, bit_of(h->last_receiver[n->index]), lag_ns, c, place);
}

struct fault *handover_cut_power(struct handover *h, struct online *o, struct fault_spec *spec, struct call *c,
				 const struct call_place *place)
{
	struct fault *loss;

	fault_spec_put_text(spec, "node", sim_node_of(c->sim, c->proc)->name);
	fault_spec_put(spec, "downtime", online_setting(o, "down"));
	loss = online_add(o, spec, c, place);
	if (loss)
		move_isolation(h, o, c, place);
	return loss;
}
