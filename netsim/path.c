#include "netsim/path.h"

#include "base/mem.h"

#include <stdio.h>
#include <stdlib.h>

enum { HEADER_BYTES = 40 }; /* of IPv4 and TCP */
#define QUEUE_NS NS_PER_S

/* One way. Nodes are thought of as machines of one data centre. */
static const struct path path_default = {.distribution = PATH_PAIR, .a_ns = 100 * NS_PER_US, .b_ns = 1000 * NS_PER_US};

void net_set_paths(struct net *n, const struct path_rule *rules, size_t count)
{
	n->rules = rules;
	n->nrules = count;
	n->shaped = false;
	for (size_t i = 0; i < count; i++)
		n->shaped |= rules[i].path.loss || rules[i].path.duplicate || rules[i].path.reorder || rules[i].path.bytes_per_s;
}

static const char *name_of(const struct node *node)
{
	return node && node->name[0] ? node->name : "driver";
}

/* '*' stands for any characters, '?' for one. */
static bool fits(const char *pattern, const char *name)
{
	for (; *pattern && *pattern != '*'; pattern++, name++)
		if (!*name || (*pattern != '?' && *pattern != *name))
			return false;
	if (!*pattern)
		return !*name;
	for (;; name++) {
		if (fits(pattern + 1, name))
			return true;
		if (!*name)
			return false;
	}
}

bool path_names(const char *pattern, const struct node *node)
{
	return fits(pattern, name_of(node));
}

static void apply(struct path *to, const struct path_rule *r)
{
	if (r->set & PATH_SET_LATENCY) {
		to->distribution = r->path.distribution;
		to->a_ns = r->path.a_ns;
		to->b_ns = r->path.b_ns;
	}
	if (r->set & PATH_SET_JITTER)
		to->jitter_ns = r->path.jitter_ns;
	if (r->set & PATH_SET_BANDWIDTH)
		to->bytes_per_s = r->path.bytes_per_s;
	if (r->set & PATH_SET_LOSS)
		to->loss = r->path.loss;
	if (r->set & PATH_SET_DUPLICATE)
		to->duplicate = r->path.duplicate;
	if (r->set & PATH_SET_REORDER)
		to->reorder = r->path.reorder;
}

static void fill(struct net *n, struct link *l, const struct node *from, const struct node *to)
{
	l->path = path_default;
	for (size_t i = 0; i < n->nrules; i++)
		if (path_names(n->rules[i].from, from) && path_names(n->rules[i].to, to))
			apply(&l->path, &n->rules[i]);
}

static struct link *link_of(struct net *n, const struct node *from, const struct node *to)
{
	uint32_t a = node_index(from), b = node_index(to);
	uint64_t key = (uint64_t)a << 32 | b;
	struct link *l = map_get(&n->links, key + 1);
	struct rng r;
	char stream[64];

	if (l)
		return l;
	l = arena_new_of(n->k->arena, struct link);
	map_put(&n->links, key + 1, l);
	/* Within a node nothing lies between: Linux delivers on the loopback before the sender's call returns, and programs
	 * that look right afterwards rely on it. */
	if (a == b)
		return l;
	l->from = name_of(from);
	l->to = name_of(to);
	fill(n, l, from, to);
	/* A stream per pair: what one pair gets does not depend on which pairs talked before. Both directions are alike. */
	snprintf(stream, sizeof stream, "network link %u %u", a < b ? a : b, a < b ? b : a);
	rng_init(&r, n->seed, stream);
	l->latency_ns = l->path.distribution == PATH_PAIR      ? rng_range(&r, l->path.a_ns, l->path.b_ns)
			: l->path.distribution == PATH_UNIFORM ? (l->path.a_ns + l->path.b_ns) / 2
							       : l->path.b_ns;
	snprintf(stream, sizeof stream, "network packets %u %u", a, b);
	rng_init(&l->rng, n->seed, stream);
	return l;
}

const struct link *net_link(struct net *n, const struct node *from, const struct node *to)
{
	return link_of(n, from, to);
}

/* The sum of twelve uniform numbers is nearly normal, and the same integer on every machine: mean 0, deviation 2^16. */
static int64_t normal(struct rng *r)
{
	int64_t sum = 0;

	for (int i = 0; i < 12; i++)
		sum += (int64_t)rng_below(r, 0x10000);
	return sum - 6 * 0x10000;
}

/*
 * Of the third degree, from 0 on, in units of 2^-16 of the mean. The largest of three uniform numbers is as the cube root of one, so
 * this is the same integer on every machine, too.
 */
static int64_t pareto(struct rng *r)
{
	uint64_t most = 1 << 14; /* 2000 times the mean are enough */

	for (int i = 0; i < 3; i++) {
		uint64_t u = 1 + rng_below(r, 1 << 24);
		most = MAX(most, u);
	}
	return (int64_t)((2ull << 40) / most) - (2 << 16);
}

static int64_t latency(struct link *l)
{
	const struct path *p = &l->path;
	int64_t v = l->latency_ns;

	switch (p->distribution) {
	case PATH_PAIR:
		break;
	case PATH_UNIFORM:
		v = rng_range(&l->rng, p->a_ns, p->b_ns);
		break;
	case PATH_EXPONENTIAL:
		v = p->a_ns + (p->b_ns > p->a_ns ? rng_exp(&l->rng, p->b_ns - p->a_ns) : 0);
		break;
	case PATH_PARETO:
		v = p->a_ns + pareto(&l->rng) * ((p->b_ns - p->a_ns) >> 8) / 0x100;
		break;
	case PATH_NORMAL:
		v = p->b_ns + normal(&l->rng) * ((p->b_ns - p->a_ns) / 3 >> 8) / 0x100;
		v = MAX(v, p->a_ns);
		break;
	}
	if (p->jitter_ns)
		v += rng_range(&l->rng, 0, p->jitter_ns);
	return v;
}

int64_t path_delay(struct net *n, const struct node *from, const struct node *to, size_t bytes)
{
	struct link *l = link_of(n, from, to);
	int64_t now = n->k->clock.now_ns;

	l->packets++;
	if (!l->path.bytes_per_s)
		return latency(l);
	/* One after the other: the packet waits for those before it, and then for its own length. */
	l->busy_until_ns = vclock_add(MAX(l->busy_until_ns, now),
				      (int64_t)((bytes + HEADER_BYTES) * (uint64_t)NS_PER_S / l->path.bytes_per_s));
	return vclock_add(l->busy_until_ns - now, latency(l));
}

static bool lucky(struct link *l, uint32_t chance)
{
	return chance && rng_below(&l->rng, 1000000) < chance;
}

bool path_loses(struct net *n, const struct node *from, const struct node *to)
{
	struct link *l = link_of(n, from, to);
	bool is = lucky(l, l->path.loss);

	l->lost += is;
	return is;
}

bool path_duplicates(struct net *n, const struct node *from, const struct node *to)
{
	struct link *l = link_of(n, from, to);
	bool is = lucky(l, l->path.duplicate);

	l->duplicated += is;
	return is;
}

int64_t path_reorders(struct net *n, const struct node *from, const struct node *to)
{
	struct link *l = link_of(n, from, to);
	bool is = lucky(l, l->path.reorder);

	l->reordered += is;
	/* Long enough for some of those that follow to overtake it. */
	return is ? rng_range(&l->rng, 1, 2 * l->latency_ns + NS_PER_MS) : 0;
}

bool path_is_full(struct net *n, const struct node *from, const struct node *to)
{
	struct link *l = link_of(n, from, to);
	bool is = l->busy_until_ns > vclock_add(n->k->clock.now_ns, QUEUE_NS);

	l->overflowed += is;
	l->packets += is; /* the others are counted on their way */
	return is;
}

static int by_key(const void *a, const void *b)
{
	const uint64_t *x = a, *y = b;

	return *x < *y ? -1 : *x > *y;
}

void net_each_worn_link(struct net *n, void (*fn)(const struct link *l, void *ctx), void *ctx)
{
	size_t found = 0, bytes = (n->links.len + 1) * sizeof(uint64_t);
	uint64_t *keys = arena_alloc(n->k->arena, bytes);

	map_each(&n->links, i) {
		const struct link *l = n->links.vals[i];
		if (l->lost || l->duplicated || l->reordered || l->overflowed)
			keys[found++] = n->links.keys[i];
	}
	qsort(keys, found, sizeof *keys, by_key);
	for (size_t i = 0; i < found; i++)
		fn(map_get(&n->links, keys[i]), ctx);
	arena_release(n->k->arena, keys, bytes);
}
