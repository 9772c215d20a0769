/* Passes the messages between clients and servers to the hunt. */
#include "run/config/plan/message_log.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/observe/observer.h"

static bool are_replicas(const struct observer *o, unsigned a, unsigned b)
{
	return a != b && o->node[a].command == o->node[b].command &&
	       (o->startup.servers >> a & o->startup.servers >> b & 1);
}

/* The hunt reads them only in a run without faults, and in one with a fault at a message. */
static bool are_wanted(const struct plan *plan)
{
	plan_each(entry, plan)
		if (entry->spec.trigger.type == TRIGGER_DATA)
			return true;
	return !plan->n;
}

void observer_take_messages(struct sim *s, struct buf *log)
{
	struct observer *o = s->observer;

	if (!s->faults || !are_wanted(&s->faults->cfg->plan))
		return;
	for (size_t i = 0; i < o->run.nnodes; i++)
		o->node[i].command = i ? node_host(s->nodes[i])->command_id : 0;
	for (const struct sent_message *m = NULL; (m = message_log_next(&s->faults->messages, m));) {
		if (m->place.from >= o->run.nnodes || m->place.to >= o->run.nnodes)
			continue;
		if (are_replicas(o, m->place.from, m->place.to))
			o->run.has_replicas = true;
		else
			buf_add(log, m, message_bytes(m));
	}
	o->run.message_bytes = log->len;
	o->run.lacks_messages = !fault_log_has_all_messages(s->faults);
}
