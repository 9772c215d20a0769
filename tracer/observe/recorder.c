#include "tracer/observe/recorder.h"

#include "base/array.h"
#include "base/mem.h"
#include "netsim/capture.h"
#include "protocol/decoder.h"
#include "run/result.h"
#include "run/result/conversation/conversation.h"
#include "run/result/trace/fault_spans.h"
#include "symptom/failure.h"
#include "tracer/core/sim.h"
#include "tracer/debug/position.h"
#include "tracer/observe/marks.h"
#include "tracer/observe/sender.h"
#include "tracer/observe/tls_text.h"
#include "tracer/observe/waiters.h"
#include "tracer/process/fail_stop.h"

#include <stdlib.h>
#include <string.h>

enum { NEAR_FAULT = 100, JOIN_NS = 1000000, UNSENT_MAX = 1000 };

/* One direction of a connection. Events are known by their ids, since old ones are dropped. */
struct direction {
	struct unread {
		uint64_t id, upto;
	} *v;
	size_t n, arrived, read;   /* the last two are indexes */
	uint64_t last[TALK_FAULT]; /* the latest event of each kind */
	struct unsent {
		struct capture_traffic write; /* it owns the data */
		int64_t time_ns;
		char *source;
		const char *callers;
	} *unsent; /* the writes to TCP, of which those before `sent` have left whole */
	size_t nunsent, sent;
	uint64_t sent_upto;
	bool has_ended; /* it sends no more data */
};

struct connection {
	uint64_t number;
	struct decoder decoder;
	struct tls_text tls;
	struct direction side[2];
};

struct recorder {
	struct capture capture; /* unless -pcap has one */
	struct conversation talk;
	struct map connections; /* by capture_traffic.key */
	struct map datagrams;   /* the same, to an event's id on the heap */
	struct map servers;     /* by port: the node that was last reached there */
	struct map cut_off;     /* see waiters_mark() */
	struct senders senders, binary_senders;
	uint64_t last_id;
	size_t faults; /* the spans that have an event */
	bool stopped, is_set_up;
};

static struct talk_event *add_event(struct recorder *r, enum talk_kind kind, int64_t ns, const char *from, char *text)
{
	ARRAY_APPEND(r->talk.v, r->talk.n,
		     (struct talk_event){++r->last_id, kind, ns, TALK_NEVER, TALK_NEVER, from, "", .text = text});
	return &r->talk.v[r->talk.n - 1];
}

static int by_id(const void *a, const void *b)
{
	const struct talk_event *x = a, *y = b;

	return x->id < y->id ? -1 : x->id > y->id;
}

static struct talk_event *event_of(const struct recorder *r, uint64_t id)
{
	return id ? bsearch(&(struct talk_event){.id = id}, r->talk.v, r->talk.n, sizeof *r->talk.v, by_id) : NULL;
}

/* Drops the older half, but for the events around its last faults, which may fill half of that. */
static void make_room(struct conversation *c)
{
	const size_t old = c->n / 2;
	bool *keep = xnewn(bool, c->n);
	size_t kept = 0, n = 0;

	for (size_t i = old; i-- > 0;)
		for (size_t k = i - MIN(i, (size_t)NEAR_FAULT);
		     c->v[i].kind == TALK_FAULT && k < MIN(i + NEAR_FAULT, old) && kept < old / 2; k++) {
			kept += !keep[k];
			keep[k] = true;
		}
	for (size_t i = 0; i < c->n; i++) {
		const struct talk_event e = c->v[i];

		if (i >= old || (keep[i] && e.kind != TALK_OMITTED)) {
			c->v[n++] = e;
			continue;
		}
		if (!n || c->v[n - 1].kind != TALK_OMITTED)
			c->v[n++] = (struct talk_event){e.id, TALK_OMITTED, e.time_ns, .from = "", .to = ""};
		c->v[n - 1].count += e.kind == TALK_OMITTED ? e.count : 1;
		free(e.text);
		free(e.records.v);
		free(e.source);
	}
	c->n = n;
	free(keep);
}

/* A fault and the write that triggers it have the same time, so only the order of recording tells which came first. */
static void add_new_faults(struct sim *s)
{
	for (struct recorder *r = s->recorder; s->fault_spans && r->faults < s->fault_spans->n; r->faults++) {
		const struct fault_span *span = &s->fault_spans->v[r->faults];

		add_event(r, TALK_FAULT, span->from_ns, span->target, NULL)->span = r->faults;
		senders_renew(&r->senders);
		senders_renew(&r->binary_senders);
	}
}

/* ---- traffic ---- */

static struct talk_event *add_traffic(struct sim *s, const struct capture_traffic *t, enum talk_kind kind, char *text)
{
	const struct connection *c = t->via == VIA_UDP ? NULL : map_get(&s->recorder->connections, t->key);
	struct talk_event *e =
		add_event(s->recorder, kind, sim_elapsed_ns(s), s->nodes[node_index(t->from)]->name, text);

	e->to = s->nodes[node_index(t->to)]->name;
	e->connection = c ? c->number : 0;
	e->from_client = !t->side;
	e->bytes = t->len;
	e->tcp_key = t->via == VIA_TCP ? t->key : 0;
	e->offset = t->upto - t->len;
	if (t->via == VIA_UNIX || t->stage == TRAFFIC_FORGED)
		e->arrived_ns = e->time_ns;
	return e;
}

static char *source_of_write(struct sim *s, const struct capture_traffic *t)
{
	if (!s->recorder->is_set_up && s->res->setup != SETUP_OPEN) {
		s->recorder->is_set_up = true;
		senders_renew(&s->recorder->senders);
		senders_renew(&s->recorder->binary_senders);
	}
	return sender_location(s, &s->recorder->senders, t->from, t->data, t->len);
}

static const char *callers_of_write(struct sim *s, const struct capture_traffic *t)
{
	return s->cfg->conversation ? sender_callers(s, &s->recorder->binary_senders, t->from, t->data, t->len) : "";
}

/* The decoder gets the bytes only when TCP sends them, and may need several writes to know their protocol. */
static bool may_be_binary(const struct connection *c, const struct capture_traffic *t)
{
	const struct protocol *protocol = c->decoder.side[t->side].protocol;

	return c->decoder.login.is_binary || (t->data && (!protocol || protocol == &protocol_unknown) &&
					      decoder_width(t->data, t->len, DECODED_MAX) == BINARY_WIDTH);
}

static void note_write(struct sim *s, struct connection *c, const struct capture_traffic *t)
{
	struct direction *d = &c->side[t->side];
	struct unsent u = {*t, sim_elapsed_ns(s), t->stage == TRAFFIC_FORGED ? NULL : source_of_write(s, t), NULL};

	if (t->stage != TRAFFIC_FORGED && may_be_binary(c, t))
		u.callers = callers_of_write(s, t);
	tls_text_note_write(s, &c->tls, t);
	u.write.data = t->data ? memcpy(xmalloc(t->len), t->data, t->len) : NULL;
	ARRAY_APPEND(d->unsent, d->nunsent, u);
}

static void forget_sent(struct direction *d, uint64_t upto)
{
	d->sent_upto = upto;
	for (; d->sent < d->nunsent && d->unsent[d->sent].write.upto <= upto; d->sent++) {
		free(d->unsent[d->sent].source);
		free((void *)(uintptr_t)d->unsent[d->sent].write.data);
	}
	if (d->sent == d->nunsent)
		d->sent = d->nunsent = 0;
}

/* A segment has the sender of its first byte. */
static void name_sender(struct talk_event *e, struct direction *d)
{
	const struct unsent *u;

	forget_sent(d, e->offset);
	u = d->nunsent ? &d->unsent[d->sent] : NULL;
	if (!u || u->write.upto - u->write.len > e->offset)
		return;
	e->callers = u->callers;
	e->is_forged = u->write.stage == TRAFFIC_FORGED;
	e->source = u->source ? xstrdup(u->source) : NULL;
}

static void note_arrival(struct sim *s, uint64_t id)
{
	struct talk_event *e = event_of(s->recorder, id);

	if (e && e->arrived_ns == TALK_NEVER)
		e->arrived_ns = sim_elapsed_ns(s);
}

static void take_datagram(struct sim *s, const struct capture_traffic *t)
{
	struct buf text = {0};
	uint64_t *id = map_del(&s->recorder->datagrams, t->key);

	if (t->stage == TRAFFIC_ARRIVED) {
		note_arrival(s, id ? *id : 0);
		free(id);
		return;
	}
	if (!id) {
		struct decoded_message record;

		buf_adds(&text, t->len ? "UDP " : "UDP (0 bytes)");
		record = decoder_datagram(t->data, t->len, &text);
		id = xnew(uint64_t);
		*id = add_traffic(s, t, TALK_DATA, text.data)->id;
		records_add(&event_of(s->recorder, *id)->records, &record);
		event_of(s->recorder, *id)->source = source_of_write(s, t);
		if (record.role == DECODED_OPAQUE && record.text_size)
			event_of(s->recorder, *id)->callers = callers_of_write(s, t);
	}
	map_put(&s->recorder->datagrams, t->key, id);
}

/*
 * Returns whether the segment `t`, which has these records, is divided otherwise than the program's writes. A decoder
 * joins the pieces of a message, so with one it only matters whether the messages of several writes share the segment.
 */
static bool is_regrouped(const struct direction *d, const struct capture_traffic *t, const struct records *records)
{
	const struct capture_traffic *write = d->nunsent ? &d->unsent[d->sent].write : NULL;

	if (!write || !records->n)
		return false;
	if (records->v[0].exchange)
		return records->n > 1 && write->upto < t->upto;
	return write->upto < t->upto || write->upto - write->len < t->upto - t->len;
}

/* The pieces of one message become one event, if nothing lies between them. */
static void send_data(struct sim *s, struct connection *c, const struct capture_traffic *t)
{
	struct direction *d = &c->side[t->side];
	struct talk_event *e = event_of(s->recorder, d->last[TALK_DATA]);
	struct buf text = {0};
	struct records records = {0};
	bool is_routine;

	*buf_reserve(&text, 0) = 0; /* a write that completes no message has an empty text */
	is_routine = tls_text_decode(&c->tls, &c->decoder, t, &text, &records);
	if (e && e->id == s->recorder->last_id && sim_elapsed_ns(s) - e->time_ns < JOIN_NS && !(text.len && *e->text)) {
		is_routine |= e->is_routine;
		buf_adds(&text, e->text);
		free(e->text);
		e->text = text.data;
		e->bytes += t->len;
	} else {
		e = add_traffic(s, t, TALK_DATA, text.data);
		if (t->via == VIA_TCP)
			name_sender(e, d);
		else
			e->source = source_of_write(s, t);
	}
	e->is_regrouped |= is_regrouped(d, t, &records);
	records_append(&e->records, &records);
	if (e->records.n && e->records.v[0].strings_key)
		e->callers = e->callers ?: t->via == VIA_TCP ? "" : callers_of_write(s, t);
	else
		e->callers = NULL;
	records_clear(&records);
	e->is_routine = is_routine;
	d->last[TALK_DATA] = e->id;
	if (t->via != VIA_TCP)
		return;
	forget_sent(d, t->upto);
	if (d->read < d->n && d->v[d->n - 1].id == e->id)
		d->n--;
	d->arrived = MIN(d->arrived, d->n);
	e->arrived_ns = e->read_ns = TALK_NEVER;
	e->awaits_read = true;
	ARRAY_APPEND(d->v, d->n, (struct unread){e->id, t->upto});
}

static void skip_bytes(struct capture_traffic *t, size_t n)
{
	t->data = t->data ? t->data + n : NULL;
	t->len -= n;
}

/* Makes the oldest write in the send buffer, or its rest, an event with the time of its syscall. */
static struct talk_event *send_waiting(struct sim *s, struct connection *c, struct direction *d)
{
	struct talk_event *e = event_of(s->recorder, d->last[TALK_DATA]);
	struct capture_traffic write = d->unsent[d->sent].write;
	const int64_t ns = MAX(d->unsent[d->sent].time_ns, e ? e->time_ns : 0);

	skip_bytes(&write, write.len - MIN(write.len, write.upto - d->sent_upto));
	d->last[TALK_DATA] = 0; /* so that it joins no other */
	send_data(s, c, &write);
	e = event_of(s->recorder, d->last[TALK_DATA]);
	e->time_ns = ns;
	return e;
}

/* After an outage, one segment has all that the program has written meanwhile. */
static void send_segment(struct sim *s, struct connection *c, struct capture_traffic t)
{
	struct direction *d = &c->side[t.side];

	while (d->nunsent) {
		const struct unsent u = d->unsent[d->sent];

		if (sim_elapsed_ns(s) - u.time_ns < TALK_LATE_NS || u.write.upto > t.upto ||
		    u.write.upto - u.write.len != t.upto - t.len)
			break;
		send_waiting(s, c, d);
		skip_bytes(&t, u.write.len);
		if (!t.len)
			return;
	}
	send_data(s, c, &t);
}

/* Call it when nothing more can leave the send buffers. */
static void add_unsent(struct sim *s, struct connection *c)
{
	for (struct direction *d = c->side; d < c->side + 2; d++) {
		for (unsigned n = 0; d->nunsent && n < UNSENT_MAX; n++)
			send_waiting(s, c, d)->is_buffered = true;
		forget_sent(d, UINT64_MAX);
	}
}

static void receive_data(struct sim *s, struct direction *d, const struct capture_traffic *t)
{
	for (; d->arrived < d->n && d->v[d->arrived].upto <= t->upto; d->arrived++)
		note_arrival(s, d->v[d->arrived].id);
	for (; t->stage == TRAFFIC_READ && d->read < d->n && d->v[d->read].upto <= t->upto; d->read++) {
		struct talk_event *e = event_of(s->recorder, d->v[d->read].id);

		if (e) {
			e->read_ns = sim_elapsed_ns(s);
			e->awaits_read = false;
		}
	}
	if (d->read == d->n)
		d->n = d->arrived = d->read = 0;
}

/* The receiver never gets these bytes, although TCP may deliver them. */
static void drop_data(struct recorder *r, struct direction *d, uint64_t from, uint64_t upto)
{
	for (size_t i = d->n; i-- > d->read && d->v[i].upto > from;) {
		struct talk_event *e = event_of(r, d->v[i].id);
		const uint64_t first = e ? d->v[i].upto - e->bytes : upto;

		if (first >= upto)
			continue;
		if (first < from && !e->is_dropped) {
			e->cut_after = from - first;
			d->v[i].upto = from;
		} else {
			e->is_dropped = true;
			e->arrived_ns = TALK_NEVER;
			d->v[i] = (struct unread){.upto = from};
		}
	}
}

/* If no node listens on a loopback port, the client's own node refuses. A reader expects the server that is down. */
static void name_server(struct sim *s, const struct connection *c, const struct capture_traffic *t)
{
	struct recorder *r = s->recorder;
	struct talk_event *connect = event_of(r, c->side[0].last[TALK_CONNECT]);
	const struct node *server = map_get(&r->servers, t->port);
	const bool is_local = node_index(t->from) == node_index(t->to);

	if (t->what == TRAFFIC_CONNECT && !is_local)
		map_put(&r->servers, t->port, s->nodes[node_index(t->to)]);
	else if (t->what == TRAFFIC_REFUSAL && is_local && server && connect)
		connect->to = event_of(r, r->last_id)->from = server->name;
}

static void take_control(struct sim *s, struct connection *c, const struct capture_traffic *t)
{
	static const struct {
		enum talk_kind kind;
		const char *text;
	} controls[] = {[TRAFFIC_CONNECT] = {TALK_CONNECT, "connects"},
			[TRAFFIC_CLOSE] = {TALK_CLOSE, "closes"},
			[TRAFFIC_RESET] = {TALK_RESET, "resets"},
			[TRAFFIC_REFUSAL] = {TALK_REFUSED, "refuses"}};
	const enum talk_kind kind = controls[t->what].kind;
	uint64_t *last = &c->side[t->side].last[kind];
	struct buf text = {0};

	if (t->stage == TRAFFIC_ARRIVED)
		note_arrival(s, *last);
	if (t->stage == TRAFFIC_ARRIVED || *last)
		return;
	buf_addf(&text, "(%s%s", t->stage == TRAFFIC_FORGED ? "the network " : "", controls[t->what].text);
	if (kind == TALK_CONNECT && t->port)
		buf_addf(&text, " to port %u", t->port);
	buf_adds(&text, ")");
	*last = add_traffic(s, t, kind, text.data)->id;
	name_server(s, c, t);
}

/* Frees the decoder after the last data. A sender goes on after a forged end, and until its peer's reset arrives. */
static void note_end(struct sim *s, struct connection *c, const struct capture_traffic *t)
{
	if (t->what != TRAFFIC_CLOSE && t->what != TRAFFIC_RESET)
		return;
	c->side[t->side].has_ended |= t->stage == TRAFFIC_SENT;
	c->side[!t->side].has_ended |= t->via == VIA_UNIX || (t->what == TRAFFIC_RESET && t->stage == TRAFFIC_ARRIVED);
	if (!c->side[0].has_ended || !c->side[1].has_ended)
		return;
	add_unsent(s, c);
	decoder_clear(&c->decoder);
	decoder_switch(&c->decoder, &protocol_opaque);
}

static void note_socket_closed(struct sim *s, const struct connection *c, unsigned side)
{
	struct talk_event *connect = event_of(s->recorder, c->side[0].last[TALK_CONNECT]);
	int64_t *ns;

	if (!connect)
		return;
	ns = side ? &connect->server_closed_ns : &connect->closed_ns;
	*ns = *ns ?: sim_elapsed_ns(s);
}

static void take_traffic(struct net *net, const struct capture_traffic *t)
{
	struct sim *s = net->k->host;
	struct recorder *r = s->recorder;
	struct connection *c;

	if (!r || r->stopped)
		return;
	add_new_faults(s);
	if (!s->cfg->conversation && r->talk.n >= CONVERSATION_OF_FIND) {
		s->recorder = NULL; /* a control without its first events is useless */
		return;
	}
	if (s->cfg->conversation && r->talk.n >= s->cfg->conversation)
		make_room(&r->talk);
	if (t->via == VIA_UDP) {
		take_datagram(s, t);
		return;
	}
	if (!(c = map_get(&r->connections, t->key))) {
		if (t->what != TRAFFIC_CONNECT) /* of socketpair(2) */
			return;
		map_put(&r->connections, t->key, c = xnew(struct connection));
		c->number = r->connections.len;
	}
	if (t->what == TRAFFIC_CLOSE && t->stage == TRAFFIC_WRITTEN)
		note_socket_closed(s, c, t->side);
	else if (t->what != TRAFFIC_DATA)
		take_control(s, c, t);
	else if (t->stage == TRAFFIC_WRITTEN || t->stage == TRAFFIC_FORGED)
		note_write(s, c, t);
	else if (t->stage == TRAFFIC_DROPPED)
		drop_data(r, &c->side[t->side], t->upto - t->len, t->upto);
	else if (t->stage == TRAFFIC_SENT)
		send_segment(s, c, *t);
	else
		receive_data(s, &c->side[t->side], t);
	note_end(s, c, t);
	if (t->via == VIA_TCP)
		drop_data(r, &c->side[t->side], t->end_at, UINT64_MAX);
}

void recorder_begin(struct sim *s)
{
	if (!s->cfg->conversation && !s->cfg->records_control)
		return;
	s->recorder = xnew(struct recorder);
	if (!s->net->capture)
		capture_begin(s->net, &s->recorder->capture);
	s->net->capture->traffic = take_traffic;
}

/* ---- the end ---- */

static void add_wait(struct sim *s, const struct brief_wait *w)
{
	struct talk_event *e = add_event(s->recorder, TALK_WAIT, sim_elapsed_ns(s), w->node, xstrdup(w->text));

	e->is_await = w->is_await;
	e->wants_lock = w->wants_lock;
	e->is_cut_off = map_count(&s->recorder->cut_off, (uint64_t)w->proc->pid);
	e->process = w->is_command ? w->proc->pid : 0;
	e->program = w->program ? xstrdup(w->program) : NULL;
}

void recorder_stop(struct sim *s)
{
	if (!s->recorder)
		return;
	s->recorder->stopped = true;
	map_each(&s->recorder->connections, i)
		add_unsent(s, s->recorder->connections.vals[i]);
	add_new_faults(s);
	waiters_mark(s, &s->recorder->talk, &s->recorder->cut_off);
	if (s->res->cls == CLASS_ASSERT || verdict_is_stuck(s->res->cls) || s->cfg->stops_in_wait)
		position_each_wait(s, s->cfg->stops_in_wait ? s->nodes[0]->name : s->res->node, add_wait);
}

/* Messages do not explain a deadlock without faults, or what only disk errors have caused. */
static bool has_local_cause(const struct sim *s, const struct plan *applied)
{
	bool on_disk = false, elsewhere = false;

	plan_each(entry, applied) {
		const struct fault_kind *kind = entry->spec.kind;

		if (!plan_mattered(entry))
			continue;
		if (kind->group == FAULT_DISKS && !(kind->flags & (KIND_DOWN | KIND_STALL)))
			on_disk = true;
		else
			elsewhere = true;
	}
	return !elsewhere && (on_disk || s->res->cls == CLASS_DEADLOCK);
}

/* Gives faults their texts and their ends, and removes those without an effect. */
static void describe_faults(struct sim *s)
{
	struct conversation *c = &s->recorder->talk;
	size_t n = 0;

	for (size_t i = 0; i < c->n; i++) {
		struct talk_event e = c->v[i];
		const struct fault_span *span = e.kind == TALK_FAULT ? &s->fault_spans->v[e.span] : NULL;

		if (span && (span->idle || (span->kind && span->kind->flags & KIND_NO_FAULT)))
			continue;
		if (span)
			e.text = fault_span_title(span);
		if (span && span->to_ns != SPAN_OPEN && span->to_ns > span->from_ns)
			add_event(s->recorder, TALK_FAULT_END, span->to_ns, e.from, xasprintf("%s ends", e.text))->id =
				e.id;
		c->v[n++] = e;
	}
	c->n = n;
}

static void add_restarts(const struct sim *s, const struct node *n)
{
	const struct fail_stop_restart *restart;

	for (size_t i = 0; (restart = fail_stop_restart_at(n, i)); i++)
		add_event(s->recorder, TALK_RESTART, restart->time_ns, n->name, xstrdup(restart->text));
}

static int by_time(const void *a, const void *b)
{
	const struct talk_event *x = a, *y = b;

	if ((x->kind == TALK_WAIT) != (y->kind == TALK_WAIT))
		return x->kind == TALK_WAIT ? 1 : -1;
	return x->time_ns != y->time_ns ? (x->time_ns < y->time_ns ? -1 : 1) : by_id(a, b);
}

/* A fault is logged when it has taken effect, and so after the connections that it has ended. */
static void put_faults_before_effects(struct conversation *c)
{
	for (struct talk_event *fault = c->v; fault < c->v + c->n; fault++)
		for (struct talk_event *e = fault; e > c->v && (e->kind == TALK_FAULT || e->kind == TALK_RESTART);
		     e--) {
			const struct talk_event before = e[-1];

			if (before.time_ns != e->time_ns || (before.kind != TALK_CLOSE && before.kind != TALK_RESET))
				break;
			e[-1] = *e;
			*e = before;
		}
}

/* The recorder's memory goes with the process, as that of the run does. */
void recorder_result(struct sim *s, const struct plan *applied)
{
	struct run_result *res = s->res;
	struct recorder *r = s->recorder;

	if (!r)
		return;
	if (s->fault_spans) {
		fault_spans_resolve(s->fault_spans, applied);
		describe_faults(s);
		marks_of_faults(&r->talk, s, applied);
	}
	for (unsigned i = 1; i < s->nnodes; i++)
		add_restarts(s, s->nodes[i]);
	if (verdict_status(res->cls) == STATUS_FAIL || res->matched_output)
		add_event(r, TALK_FAILURE, failure_time(res), res->node,
			  xstrdup(res->cls == CLASS_PASS ? "the output matches" : "the run fails"));
	else if (s->cfg->stops_in_wait)
		add_event(r, TALK_FAILURE, res->virtual_ns, "", xstrdup("the driver still waits"));
	if (!r->talk.n)
		return;
	qsort(r->talk.v, r->talk.n, sizeof *r->talk.v, by_time);
	put_faults_before_effects(&r->talk);
	senders_drop_wrappers(s, &r->talk);
	marks_of_tests(&r->talk, &r->senders);
	if (res->cls != CLASS_LEAK) /* its cause names those connections */
		conversation_add_left_behind(&r->talk);
	conversation_choose(&r->talk, !has_local_cause(s, applied),
			    verdict_is_stuck(res->cls) || s->cfg->stops_in_wait);
	conversation_dump(&r->talk, res->virtual_ns, &res->conversation);
}
