/* Faults of the network: which links, and what is done there. The doing is netsim/link.c's. */
#include "base/array.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"

#include "base/mem.h"
#include "netsim/link.h"

#include <stdlib.h>
#include <string.h>

/* One fault's hold on the network: f->priv. */
struct hold {
	struct link_fault link;
	struct fault *f;
	enum { BY_GROUP, BY_ORDER, BY_END } how;
	const char *groups, *order;       /* of the fault's settings */
	const char *from, *to, *nodes;    /* NULL: not given */
	unsigned named;                   /* names in `order` or `nodes` */
	int *place;                       /* by node, see place_by_name(); made as nodes turn up */
	unsigned nplaces;
};

/* ---- choosing ---- */

/* A single target has no links but those to the clients of a generated workload, which can bear faults there. */
static bool is_client_of_lone_target(const struct faults *fs, const struct node *n, const struct fault_kind *k)
{
	unsigned targets = 0;

	if (!node_host(n)->runs_workload || fault_takes_part(fs, n, k) || plan_exempts(&fs->cfg->plan, n->name))
		return false;
	for (unsigned i = 0; i < fs->s->nnodes; i++)
		targets += !node_host(fs->s->nodes[i])->over && fault_takes_part(fs, fs->s->nodes[i], k);
	return targets == 1;
}

static bool is_link_end(const struct faults *fs, const struct node *n, const struct fault_kind *k)
{
	return fault_takes_part(fs, n, k) || is_client_of_lone_target(fs, n, k);
}

static bool shuffled(struct faults *fs, const struct fault *f, struct rng *r, struct node ***v, unsigned *n)
{
	*v = xnewn(struct node *, fs->s->nnodes);
	*n = fault_nodes_up(fs, f->spec.kind, *v, fs->s->nnodes, fs->cfg->plan.driver);
	for (unsigned i = 0; i < fs->s->nnodes; i++)
		if (is_client_of_lone_target(fs, fs->s->nodes[i], f->spec.kind))
			(*v)[(*n)++] = fs->s->nodes[i];
	fault_shuffle(r, *v, *n);
	for (unsigned i = 1; i < *n && f->of_caller; i++)
		if ((*v)[i] == f->node) {
			(*v)[i] = (*v)[0];
			(*v)[0] = f->node;
		}
	return *n >= 2;
}

static void set_groups(struct fault *f, struct node *const *v, unsigned n, unsigned first)
{
	struct fault_value *val = fault_spec_value(&f->spec, "groups");
	struct buf b = {0};

	for (unsigned i = 0; i < n; i++)
		buf_addf(&b, "%s%s", i == 0 ? "" : i == first ? "|" : "+", v[i]->name);
	fault_value_clear(val);
	val->set = true;
	val->text = b.data;
}

/* Appends all other targets to the one node in `v`, which has room for all nodes. Returns the new length. */
static unsigned add_other_targets(struct faults *fs, const struct fault *f, struct node **v)
{
	unsigned n = 1;

	for (unsigned i = 0; i < fs->s->nnodes; i++)
		if (fs->s->nodes[i] != v[0] && is_link_end(fs, fs->s->nodes[i], f->spec.kind))
			v[n++] = fs->s->nodes[i];
	return n;
}

bool fault_choose_groups(struct faults *fs, struct fault *f, struct rng *r)
{
	struct node **v;
	unsigned n;
	bool ok;

	if (fault_spec_text(&f->spec, "groups") && !f->of_caller)
		return true;
	if (fault_spec_text(&f->spec, "nodes")) {
		v = xnewn(struct node *, fs->s->nnodes);
		n = fault_parse_nodes(fs, fault_spec_text(&f->spec, "nodes"), v, fs->s->nnodes);
		if (n == 1 && run_has(fs->s->cfg, BEHAVIOUR_SILENT_INTERCEPTS) && fault_spec_number(&f->spec, "spec") == PARTITION_ISOLATE)
			n = add_other_targets(fs, f, v);
		ok = n >= 2;
	} else {
		ok = shuffled(fs, f, r, &v, &n);
	}
	if (!ok) {
		free(v);
		return false;
	}
	switch (fault_spec_number(&f->spec, "spec")) {
	case PARTITION_ISOLATE:
		set_groups(f, v, n, 1);
		break;
	case PARTITION_RING:
	case PARTITION_BRIDGE:
		if (n >= 3) {
			fault_set_nodes(f, "nodes", v, n);
			break;
		}
		/* fall through */
	default:
		set_groups(f, v, n, n / 2);
	}
	free(v);
	return true;
}

/* Drawn: all links of a node, or one direction between two. */
bool fault_choose_ends(struct faults *fs, struct fault *f, struct rng *r)
{
	struct node **v;
	unsigned n;

	if (fault_spec_text(&f->spec, "from") || fault_spec_text(&f->spec, "to") || fault_spec_text(&f->spec, "nodes"))
		return true;
	if (!shuffled(fs, f, r, &v, &n)) {
		free(v);
		return false;
	}
	if (!(f->spec.kind->flags & KIND_ONE_WAY) && rng_below(r, 2)) {
		fault_set_nodes(f, "nodes", v, 1);
	} else {
		fault_set_nodes(f, "from", v, 1);
		fault_set_nodes(f, "to", v + 1, 1);
	}
	free(v);
	return true;
}

bool fault_choose_some(struct faults *fs, struct fault *f, struct rng *r)
{
	struct node **v;
	unsigned n;
	bool ok;

	if (fault_spec_text(&f->spec, "nodes"))
		return true;
	ok = shuffled(fs, f, r, &v, &n);
	if (ok)
		fault_set_nodes(f, "nodes", v, 1 + (unsigned)rng_below(r, n));
	free(v);
	return ok;
}

/* ---- which links ---- */

/* Where the name stands among those of the text, and in which group; false: nowhere. */
static bool find_name(const char *text, const char *name, int *nth, int *group)
{
	size_t len = strlen(name);

	*nth = *group = 0;
	while (text && *text) {
		size_t n = strcspn(text, "+|");
		if (n == len && !strncmp(text, name, n))
			return true;
		++*nth;
		*group += text[n] == '|';
		text += n + (text[n] != 0);
	}
	return false;
}

static unsigned count_names(const char *text)
{
	unsigned n = text && *text;

	for (; text && *text; text++)
		n += *text == '+' || *text == '|';
	return n;
}

enum { IN_FROM = 1, IN_TO = 2, IN_NODES = 4, TAKES_PART = 8 };

/* BY_GROUP: its group, BY_ORDER: its place; -1: it is not concerned. BY_END: the bits above. */
static int place_by_name(const struct hold *h, const struct node *n)
{
	int nth, group, bits;

	if (h->how == BY_GROUP)
		return find_name(h->groups, n->name, &nth, &group) ? group : -1;
	if (h->how == BY_ORDER)
		return find_name(h->order, n->name, &nth, &group) ? nth : -1;
	bits = is_link_end(h->f->fs, n, h->f->spec.kind) ? TAKES_PART : 0;
	if (find_name(h->from, n->name, &nth, &group))
		bits |= IN_FROM;
	if (find_name(h->to, n->name, &nth, &group))
		bits |= IN_TO;
	if (find_name(h->nodes, n->name, &nth, &group))
		bits |= IN_NODES;
	return bits;
}

static int place_of(const struct link_fault *lf, const struct node *n)
{
	struct hold *h = lf->ctx;
	unsigned i = n ? n->index : 0;

	while (i >= h->nplaces) {
		h->place = array_grow(h->place, h->nplaces + 1, sizeof *h->place);
		h->place[h->nplaces] = place_by_name(h, h->f->fs->s->nodes[h->nplaces]);
		h->nplaces++;
	}
	return h->place[i];
}

static bool between_groups(const struct link_fault *lf, const struct node *from, const struct node *to)
{
	int a = place_of(lf, from), b = place_of(lf, to);

	return a >= 0 && b >= 0 && a != b;
}

/* Whatever crosses the border of the only group. */
static bool beyond_group(const struct link_fault *lf, const struct node *from, const struct node *to)
{
	return (place_of(lf, from) >= 0) != (place_of(lf, to) >= 0);
}

/* Every node reaches a majority, and no two the same one (Jepsen's majorities-ring). */
static bool across_ring(const struct link_fault *lf, const struct node *from, const struct node *to)
{
	const struct hold *h = lf->ctx;
	int a = place_of(lf, from), b = place_of(lf, to), n = (int)h->named, majority = n / 2 + 1, d;

	if (a < 0 || b < 0)
		return false;
	d = abs(a - b);
	d = MIN(d, n - d);
	/* Of three, each pair are neighbours: the ring is cut at one place. */
	return n == 3 ? abs(a - b) == 2 : d > majority / 2;
}

/* The first one reaches all; the others are halves that reach only it. */
static bool beside_bridge(const struct link_fault *lf, const struct node *from, const struct node *to)
{
	const struct hold *h = lf->ctx;
	int a = place_of(lf, from), b = place_of(lf, to), half = ((int)h->named - 1) / 2;

	return a > 0 && b > 0 && (a <= half) != (b <= half);
}

/* From the senders to the receivers; or, of one node, all its links, or, of several, those between them. */
static bool on_links(const struct link_fault *lf, const struct node *from, const struct node *to)
{
	const struct hold *h = lf->ctx;
	int a = place_of(lf, from), b = place_of(lf, to);

	if (h->nodes && h->named == 1)
		return ((a & IN_NODES) && (b & (TAKES_PART | IN_NODES))) || ((b & IN_NODES) && (a & (TAKES_PART | IN_NODES)));
	if (h->nodes)
		return (a & IN_NODES) && (b & IN_NODES);
	return (h->from ? a & IN_FROM : a & TAKES_PART) && (h->to ? b & IN_TO : b & TAKES_PART);
}

static struct hold *hold_new(struct fault *f)
{
	struct hold *h = xnew(struct hold);

	h->f = f;
	h->link.ctx = h;
	h->link.rng = &f->rng;
	return h;
}

static void hold_ends(struct hold *h, const char *from, const char *to, const char *nodes)
{
	h->how = BY_END;
	h->from = from;
	h->to = to;
	h->nodes = nodes;
	h->named = count_names(nodes);
	h->link.covers = on_links;
}

/* ---- beginning and end ---- */

static void put(struct faults *fs, struct hold *h, enum link_does does, enum fault_effect effect)
{
	h->link.does = does;
	h->link.count = &h->f->effect[effect];
	link_fault_add(fs->s->net, &h->link);
}

static void drop(struct faults *fs, struct hold *h)
{
	link_fault_remove(fs->s->net, &h->link);
	free(h->place);
	free(h);
}

bool fault_partition_start(struct faults *fs, struct fault *f)
{
	struct hold *h = hold_new(f);

	h->groups = fault_spec_text(&f->spec, "groups");
	h->order = fault_spec_text(&f->spec, "nodes");
	h->how = h->groups ? BY_GROUP : BY_ORDER;
	h->named = count_names(h->order);
	if (h->groups)
		h->link.covers = between_groups;
	else
		h->link.covers = fault_spec_number(&f->spec, "spec") == PARTITION_RING ? across_ring : beside_bridge;
	f->priv = h;
	put(fs, h, LINK_CUTS, EFFECT_PACKETS_DROPPED);
	return true;
}

static const struct {
	const char *kind;
	enum link_does does;
	enum fault_effect effect;
} links[] = {
	{"cut", LINK_CUTS, EFFECT_PACKETS_DROPPED},
	{"clog", LINK_CLOGS, EFFECT_PACKETS_HELD},
	{"slow-link", LINK_DELAYS, EFFECT_PACKETS_DELAYED},
	{"loss", LINK_LOSES, EFFECT_PACKETS_DROPPED},
	{"duplicate", LINK_DUPLICATES, EFFECT_PACKETS_DUPLICATED},
	{"reorder", LINK_REORDERS, EFFECT_PACKETS_REORDERED},
	{"corrupt", LINK_CORRUPTS, EFFECT_PACKETS_CORRUPTED},
	{"syn-drop", LINK_LOSES_SYN, EFFECT_PACKETS_DROPPED},
	{"reset", LINK_RESETS, EFFECT_CONNECTIONS_RESET},
	{"half-close", LINK_ENDS, EFFECT_CONNECTIONS_ENDED},
	{"refuse", LINK_REFUSES, EFFECT_CONNECTIONS_REFUSED},
	{"backlog", LINK_OVERFLOWS, EFFECT_PACKETS_DROPPED},
	{"full", LINK_FILLS, EFFECT_WRITES_HELD},
	{"corrupt-stream", LINK_SPOILS, EFFECT_PACKETS_CORRUPTED},
};

static bool has(const struct fault *f, const char *param)
{
	return fault_param_index(f->spec.kind, param, strlen(param)) >= 0;
}

static int64_t number(const struct fault *f, const char *param, int64_t otherwise)
{
	return has(f, param) ? fault_spec_number(&f->spec, param) : otherwise;
}

static struct hold *on_chosen_links(struct fault *f)
{
	struct hold *h = hold_new(f);

	hold_ends(h, fault_spec_text(&f->spec, "from"), fault_spec_text(&f->spec, "to"), fault_spec_text(&f->spec, "nodes"));
	h->link.chance = (uint32_t)number(f, "p", 1000000);
	h->link.burst = (uint32_t)number(f, "burst", 1);
	h->link.delay_ns = number(f, "delay", 0);
	h->link.jitter_ns = number(f, "jitter", 0);
	h->link.bytes_per_s = (uint64_t)number(f, "bandwidth", 0);
	h->link.bytes = (uint64_t)number(f, "bytes", number(f, "room", 0));
	h->link.left = (uint64_t)number(f, "count", 0);
	return h;
}

bool fault_link_start(struct faults *fs, struct fault *f)
{
	struct hold *h = on_chosen_links(f);

	f->priv = h;
	for (size_t i = 0; i < ARRAY_LEN(links); i++)
		if (!strcmp(links[i].kind, f->spec.kind->name))
			put(fs, h, links[i].does, links[i].effect);
	/* At once: those that stand. Else each when it has carried so many bytes. */
	if ((h->link.does == LINK_RESETS || h->link.does == LINK_ENDS) && !h->link.bytes) {
		if (h->link.does == LINK_RESETS)
			link_reset_connections(fs->s->net, &h->link, (unsigned)h->link.left);
		else
			link_end_connections(fs->s->net, &h->link, (unsigned)h->link.left);
		h->link.left = 0;
	}
	return true;
}

void fault_link_stop(struct faults *fs, struct fault *f)
{
	drop(fs, f->priv);
	f->priv = NULL;
}

void fault_unplug(struct faults *fs, struct fault *f)
{
	struct hold *h = hold_new(f);

	hold_ends(h, NULL, NULL, f->node->name);
	h->how = BY_GROUP;
	h->groups = h->nodes;
	h->link.covers = beyond_group;
	f->priv = h;
	put(fs, h, LINK_CUTS, EFFECT_PACKETS_DROPPED);
}

/* ---- swizzle: nodes are clogged one after the other, and set free in another order ---- */

struct swizzle {
	struct timer timer;
	struct fault *f;
	unsigned n, step; /* 0 … n-1: the next is clogged; n … 2n-1: one is set free */
	struct node **node;
	struct hold **hold;
	unsigned *order;  /* of being set free */
};

static void swizzle_step(struct timer *t);

static void swizzle_next(struct swizzle *z)
{
	struct faults *fs = z->f->fs;
	int64_t each = fault_spec_number(&z->f->spec, "for") / (2 * z->n + 1);

	if (++z->step < 2 * z->n)
		timer_arm(&fs->s->kern.clock, &z->timer, vclock_add(fault_now(fs), MAX(each, (int64_t)1)), swizzle_step);
}

static void swizzle_step(struct timer *t)
{
	struct swizzle *z = container_of(t, struct swizzle, timer);
	struct faults *fs = z->f->fs;

	if (z->step < z->n) {
		struct hold *h = z->hold[z->step] = hold_new(z->f);
		hold_ends(h, NULL, NULL, z->node[z->step]->name);
		put(fs, h, LINK_CLOGS, EFFECT_PACKETS_HELD);
	} else {
		unsigned i = z->order[z->step - z->n];
		drop(fs, z->hold[i]);
		z->hold[i] = NULL;
	}
	swizzle_next(z);
}

bool fault_swizzle_start(struct faults *fs, struct fault *f)
{
	struct swizzle *z = xnew(struct swizzle);

	z->f = f;
	z->node = xnewn(struct node *, fs->s->nnodes);
	z->n = fault_parse_nodes(fs, fault_spec_text(&f->spec, "nodes"), z->node, fs->s->nnodes);
	z->hold = xnewn(struct hold *, z->n + 1);
	z->order = xnewn(unsigned, z->n + 1);
	for (unsigned i = 0; i < z->n; i++)
		z->order[i] = i;
	for (unsigned i = z->n; i > 1; i--) {
		unsigned j = (unsigned)rng_below(&f->rng, i), tmp = z->order[i - 1];
		z->order[i - 1] = z->order[j];
		z->order[j] = tmp;
	}
	f->priv = z;
	if (!z->n || fault_spec_number(&f->spec, "for") == VCLOCK_NEVER) {
		fault_swizzle_stop(fs, f);
		return false;
	}
	f->step_timer = &z->timer;
	swizzle_step(&z->timer);
	return true;
}

void fault_swizzle_stop(struct faults *fs, struct fault *f)
{
	struct swizzle *z = f->priv;

	timer_cancel(&fs->s->kern.clock, &z->timer);
	for (unsigned i = 0; i < z->n; i++)
		if (z->hold[i])
			drop(fs, z->hold[i]);
	free(z->node);
	free(z->hold);
	free(z->order);
	f->step_timer = NULL;
	free(z);
	f->priv = NULL;
}
