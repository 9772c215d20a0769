/* Passes the messages between nodes to the hunt. */
#include "run/config/plan/message_log.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/message_reader.h"
#include "tracer/observe/observer.h"

void observer_take_messages(struct sim *s, struct buf *log)
{
	struct observer *o = s->observer;

	if (!message_log_is_wanted(s))
		return;
	for (const struct sent_message *m = NULL; (m = message_log_next(&s->faults->messages, m));)
		if (m->place.from < o->run.nnodes && m->place.to < o->run.nnodes && !m->view.is_routine)
			buf_add(log, m, message_bytes(m));
	o->run.message_bytes = log->len;
	o->run.lacks_messages = !fault_log_has_all_messages(s->faults);
}
