/*
 * What Jepsen's kafka workload demands beyond the model `log`. Transactions see only committed messages, so they
 * cannot poll each other's sends in a cycle.
 */
#include "checker/weak/workload.h"

#include "checker/txn/causality.h"

#include <stdlib.h>

struct messages {
	uint32_t *txn;     /* by operation: the first one that history/kafka.c made from the same list */
	struct map sender; /* by key and value: the send that did not fail; `several` if there is more than one */
	struct op several;
	numbers sends, polls; /* by edge */
	edge_list edges;
};

static uint64_t message(val key, val value)
{
	return (uint64_t)key << 32 | value;
}

static bool is_send(const struct history *h, const struct op *o)
{
	return val_named(h->v, o->f, "send");
}

static void collect_sends(struct history *h, struct messages *m)
{
	for (uint32_t i = 0; i < h->n; i++) {
		struct op *o = &h->ops[i];
		uint64_t sent = message(o->key, o->in);
		m->txn[i] = i && o[-1].id == o->id ? m->txn[i - 1] : i;
		if (is_send(h, o) && o->status != OP_FAILED)
			map_put(&m->sender, sent, map_get(&m->sender, sent) ? &m->several : o);
	}
}

/* analyse_log() has checked the shape of the output. */
static void collect_poll(struct history *h, struct messages *m, uint32_t poll)
{
	struct op *o = &h->ops[poll];
	const val polled = val_kind(h->v, o->out) == V_MAP ? val_member(h->v, o->out, "messages") : o->out;

	for (uint32_t k = 0; k < val_len(h->v, polled); k++) {
		uint64_t got = message(o->key, val_items(h->v, val_items(h->v, polled)[k])[1]);
		const struct op *send = map_get(&m->sender, got);
		if (!send || send == &m->several)
			continue;
		*ARRAY_ADD(m->edges) = (struct gedge){m->txn[send - h->ops], m->txn[poll], EDGE_WR, m->sends.n};
		*ARRAY_ADD(m->sends) = (uint32_t)(send - h->ops);
		*ARRAY_ADD(m->polls) = poll;
	}
}

static void report_cycle(struct analyst *x, const struct messages *m, const struct topo *g)
{
	edge_list cycle = {0};
	numbers ops = {0};
	struct buf text = {0};

	topo_short_cycle(g, &cycle);
	for (uint32_t i = 0; i < cycle.n; i++) {
		uint32_t send = m->sends.at[cycle.at[i].key], poll = m->polls.at[cycle.at[i].key];
		*ARRAY_ADD(ops) = send;
		*ARRAY_ADD(ops) = poll;
		buf_addf(&text, "%sthe transaction on line %u polled %s from %s", i ? ", and " : "",
			 x->h->ops[poll].line, show(x->h, x->h->ops[send].in).text,
			 cycle.n == 1 ? "its own send, before it committed" : "that on line ");
		if (cycle.n > 1)
			buf_addf(&text, "%u", x->h->ops[send].line);
	}
	found_wrong(x->a, cycle.n == 1 ? "precommitted-read" : "G1c", ops.n, ops.at, "%s", text.data);
	buf_clear(&text);
	free(cycle.at);
	free(ops.at);
}

static int analyse_kafka(struct analyst *x)
{
	struct history *h = x->h;
	struct messages m = {0};
	struct topo g;

	if (analyse_log(x))
		return -1;
	m.txn = nil_array(h->n);
	collect_sends(h, &m);
	for (uint32_t i = 0; i < h->n; i++)
		if (!is_send(h, &h->ops[i]))
			collect_poll(h, &m, i);
	topo_init(&g, h->n, m.edges.at, m.edges.n);
	if (m.sends.n && !topo_sort(&g))
		report_cycle(x, &m, &g);
	topo_clear(&g);
	map_clear(&m.sender);
	free(m.txn);
	free(m.sends.at);
	free(m.polls.at);
	free(m.edges.at);
	return 0;
}

static const char *const fs[] = {"poll", "send", NULL};
static const enum completes with[] = {WITH_RESULT, WITH_RESULT};
const struct model model_log_kafka = {
	.name = "log", .fs = fs, .with = with, .flags = M_ANALYSIS, .analyse = analyse_kafka};
