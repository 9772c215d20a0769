#include "tracer/observe/marks.h"

#include "base/array.h"
#include "base/mem.h"
#include "netsim/capture.h"
#include "tracer/fault/hits/hits.h"

#include <string.h>

/* The event with the message's first byte; NULL if it is not kept. A message without bytes is a close. */
static struct talk_event *event_at(struct conversation *c, const struct message_place *m)
{
	for (struct talk_event *e = c->v; e < c->v + c->n; e++) {
		if (e->tcp_key != CAPTURE_TCP_KEY(m->connection) || e->from_client == m->from_server)
			continue;
		if (m->offset == m->end
			    ? e->kind == TALK_CLOSE
			    : e->kind == TALK_DATA && e->offset <= m->offset && m->offset < e->offset + e->bytes)
			return e;
	}
	return NULL;
}

void marks_of_faults(struct conversation *c, const struct sim *s, const struct plan *applied)
{
	const struct fault_hits hits = fault_hits_of(s);

	for (size_t i = 0; i < hits.n; i++) {
		const struct fault_hit *hit = &hits.v[i];
		struct talk_event *e;

		if (!plan_mattered(plan_lookup(applied, hit->fault)))
			continue;
		if (hit->type == HIT_SYSCALL)
			ARRAY_APPEND(c->v, c->n,
				     (struct talk_event){UINT64_MAX - hits.n + i, TALK_SYSCALL, hit->time_ns,
							 .from = hit->node, .to = "", .text = xstrdup(hit->text),
							 .source = xstrdup(hit->source)});
		else if ((e = event_at(c, &hit->message)))
			*(hit->type == HIT_TRIGGER ? &e->triggers : &e->hit_by) = hit->fault;
	}
}

void marks_of_tests(struct conversation *c, const struct senders *senders)
{
	size_t next = 0;

	for (struct talk_event *e = c->v; e < c->v + c->n; e++)
		while (next < senders->ntests && e->kind == TALK_DATA && e->time_ns >= senders->tests[next].time_ns &&
		       !strcmp(e->from, senders->tests[next].node))
			e->test = senders->tests[next++].function;
}
