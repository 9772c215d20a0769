/* The trace, one JSON object per line, and the record of a window of calls for the search of a difference. */
#include "tracer/core/trace.h"

#include "base/parse/prefix.h"
#include "kernel/abi/used_args.h"
#include "base/mem.h"
#include "netsim/link.h"
#include "netsim/net.h"
#include "netsim/sock.h"
#include "run/result/message.h"
#include "run/result/trace/events.h"
#include "run/result/trace/excerpt.h"
#include "run/result/trace/fault_spans.h"
#include "tracer/core/sim.h"
#include "kernel/abi/syscalls.h"
#include "symptom/failure.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

static bool trace_wants(const struct sim *s, enum trace_level l)
{
	return s->cfg->trace >= l && s->cfg->trace_fd >= 0;
}

static void add_json(struct buf *b, const char *key, const char *text, size_t n)
{
	buf_adds(b, ",\"");
	buf_adds(b, key);
	buf_adds(b, "\":");
	json_add_string(b, text, n);
}

static void begin_of(struct sim *s, struct buf *b, const char *type, const struct node *n)
{
	buf_addf(b, "{\"t\":%" PRId64 ",\"type\":\"%s\"", sim_elapsed_ns(s), type);
	add_json(b, "node", n->name, strlen(n->name));
}

static void begin(struct sim *s, struct buf *b, const char *type, const struct proc *p, const struct thread *t)
{
	begin_of(s, b, type, sim_node_of(s, p));
	if (p)
		buf_addf(b, ",\"pid\":%d", p->pid);
	if (t)
		buf_addf(b, ",\"tid\":%d", t->tid);
}

static void end(struct sim *s, struct buf *b)
{
	buf_adds(b, "}\n");
	if (write(s->cfg->trace_fd, b->data, b->len) < 0)
		return; /* a full disk must not change the run */
}

/* Of what both runs of a checked seed write. The file may hold more, what guests print for one, or less, where a disk is full. */
static void end_event(struct sim *s, struct buf *b)
{
	s->res->trace_hash = XXH3_64bits_withSeed(b->data, b->len, s->res->trace_hash);
	end(s, b);
}

static void add_result(struct buf *b, int64_t r)
{
	if (r < 0 && r >= -4095) {
		const char *n = strerrorname_np((int)-r);
		if (r == -K_ERESTARTSYS || r == -K_ERESTARTNOHAND)
			n = "ERESTART";
		buf_addf(b, "-1 %s", n ? n : "?");
	} else {
		buf_addf(b, "%" PRId64, r);
	}
}

static void print_call(struct buf *b, const struct call *c, int64_t result)
{
	uint64_t arg[6];

	memcpy(arg, c->arg, sizeof arg);
	if (run_has(c->sim->cfg, BEHAVIOUR_HASH_OMITS_IGNORED_ARGUMENTS)) /* the search for a divergence compares these lines */
		syscall_clear_unused(c->nr, arg);
	if (c->row)
		syscall_print(b, c->row, arg, c->note[0] ? c->note : NULL);
	else
		buf_addf(b, "syscall_%ld()", c->nr);
	buf_adds(b, " = ");
	if (!c->row || (c->row->flags & SYSF_HASH_RESULT) || result < 0)
		add_result(b, result);
	else
		buf_adds(b, "ok");
}

static void record(struct sim *s, const struct call *c, const char *text)
{
	buf_addf(&s->res->recorded, "%" PRIu64 "\t%" PRId64 ".%09" PRId64 "s %s pid %d tid %d (%s)\t%s\t%016" PRIx64 "\n",
		 s->hash.calls, sim_elapsed_ns(s) / (int64_t)NS_PER_S, sim_elapsed_ns(s) % (int64_t)NS_PER_S, sim_node_of(s, c->proc)->name,
		 c->proc->pid, c->thread->tid, c->thread->comm, text, s->hash.h);
}

void trace_call(struct sim *s, const struct call *c, int64_t result)
{
	bool rec = s->hash.calls >= s->cfg->record_from && s->hash.calls < s->cfg->record_to;
	struct buf text = {0}, b = {0};

	if (!rec && !trace_wants(s, TRACE_CALLS))
		return;
	print_call(&text, c, result);
	if (rec)
		record(s, c, text.data);
	if (trace_wants(s, TRACE_CALLS)) {
		begin(s, &b, "call", c->proc, c->thread);
		buf_addf(&b, ",\"n\":%" PRIu64 ",\"hash\":\"%016" PRIx64 "\"", s->hash.calls, s->hash.h);
		add_json(&b, "call", text.data, text.len);
		if (s->bytes.len)
			add_json(&b, "bytes", s->bytes.data, s->bytes.len);
		end(s, &b);
	}
	buf_clear(&text);
	buf_clear(&b);
}

static void ring_add(struct tail_ring *r, unsigned room, struct tail_line line, struct tail_line *out)
{
	struct tail_line *at = &r->line[r->n++ % room];

	*out = *at;
	*at = line;
}

/* The last lines for people: "    4.172s  n1  fault reset 1 connections". What is a turn of the run stays for longer. */
static void tail_add(struct sim *s, const char *node, enum line_kind kind, const char *text, enum event_weight w)
{
	struct traced_line line = {.time_ns = sim_elapsed_ns(s), .kind = kind, .node = node, .text = text};
	struct tail_line old;
	struct buf b = {0};

	if (w == EVENT_DETAIL || excerpt_omits(kind))
		return;
	traced_line_format(&b, &line, false);
	buf_addc(&b, 0);
	ring_add(&s->tail, TAIL_LINES, (struct tail_line){b.data, w == EVENT_TURN}, &old);
	if (old.text && old.turn)
		ring_add(&s->turns, TAIL_TURNS, old, &old);
	free(old.text);
}

static void ring_print(const struct tail_ring *r, unsigned room, struct buf *out)
{
	for (uint64_t i = r->n - MIN(r->n, (uint64_t)room); i < r->n; i++)
		buf_addf(out, "%s\n", r->line[i % room].text);
}

static void print_tail(const struct sim *s, struct buf *out)
{
	ring_print(&s->turns, TAIL_TURNS, out);
	if (s->tail.n > TAIL_LINES)
		buf_adds(out, "           …\n");
	ring_print(&s->tail, TAIL_LINES, out);
}

/* Also without a trace, since the verdict line names the faults. */
static void note_fault(struct sim *s, const struct traced_line *line)
{
	if (!s->fault_spans)
		s->fault_spans = xnew(struct fault_spans);
	fault_spans_take(s->fault_spans, line);
}

static void name_recent_faults(struct fault_spans *spans, const struct plan *plan, struct run_result *res)
{
	struct buf names = {0};

	fault_spans_resolve(spans, plan);
	fault_spans_recent(spans, failure_time(res), &names);
	snprintf(res->recent_faults, sizeof res->recent_faults, "%s", names.len ? names.data : "");
	buf_clear(&names);
}

void trace_end(struct sim *s, const struct plan *applied)
{
	struct run_result *res = s->res;

	if (!trace_wants(s, TRACE_EVENTS) || !excerpt_violation(s->cfg->trace_fd, res, &res->tail))
		print_tail(s, &res->tail);
	if (!s->fault_spans)
		return;
	if (res->cls != CLASS_PASS && res->cls != CLASS_HARNESS)
		name_recent_faults(s->fault_spans, applied, res);
	fault_spans_clear(s->fault_spans);
	free(s->fault_spans);
	s->fault_spans = NULL;
}

/* The stop of `simrun replay -until EVENT`; the loop sees it at the next step. */
static void note_event(struct sim *s, const char *text)
{
	if (s->has_until_event && !s->event_seen && !regexec(&s->until_event, text, 0, NULL, 0))
		s->event_seen = true;
}

static void add_line(struct sim *s, const struct proc *p, const struct thread *t, const char *kind, const char *text, enum event_weight w)
{
	const char *node = p ? sim_node_of(s, p)->name : "";
	struct traced_line line = {.time_ns = sim_elapsed_ns(s), .node = node, .text = text};
	struct buf b = {0};

	note_event(s, text);
	traced_line_classify(&line, kind);
	if (line.kind == LINE_FAULT)
		note_fault(s, &line);
	if (!trace_wants(s, TRACE_EVENTS))
		return;
	tail_add(s, node, line.kind, text, w);
	begin(s, &b, kind, p, t);
	add_json(&b, "text", text, strlen(text));
	if (strcmp(kind, "verdict"))
		end_event(s, &b);
	else
		end(s, &b);
	buf_clear(&b);
}

void trace_line(struct sim *s, const struct proc *p, const struct thread *t, const char *kind, const char *text)
{
	add_line(s, p, t, kind, text, strcmp(kind, "phase") ? EVENT_USUAL : EVENT_TURN);
}

/* The node stands for itself: whoever wrote the line's end may be gone. */
void trace_output(struct sim *s, const struct node *n, const struct proc *p, const char *line)
{
	struct buf b = {0};

	note_event(s, line);
	if (!trace_wants(s, TRACE_EVENTS))
		return;
	tail_add(s, n->name, LINE_OUTPUT, line, EVENT_USUAL);
	begin_of(s, &b, "output", n);
	if (p)
		buf_addf(&b, ",\"pid\":%d", p->pid);
	add_json(&b, "text", line, strlen(line));
	end_event(s, &b);
	buf_clear(&b);
}

void trace_connection(struct sock *k, const char *what)
{
	struct sim *s = k->net->k->host;
	const struct node *peer = net_peer_node(k, NULL);
	char from[128], to[256], text[400];
	struct buf b = {0};

	if (!trace_wants(s, TRACE_EVENTS) && !s->has_until_event)
		return;
	netaddr_print(&k->remote, to, sizeof to);
	if (peer)
		snprintf(to + strlen(to), sizeof to - strlen(to), " (%s)", peer->name);
	snprintf(text, sizeof text, TRACED_CONNECTION, netaddr_print(&k->local, from, sizeof from), to, what);
	note_event(s, text);
	if (!trace_wants(s, TRACE_EVENTS))
		return;
	begin_of(s, &b, "connection", s->nodes[node_index(k->node)]);
	add_json(&b, "text", text, strlen(text));
	end_event(s, &b);
	buf_clear(&b);
}

void sim_event_of(struct sim *s, const struct proc *p, enum event_weight w, const char *fmt, ...)
{
	char text[1024];
	va_list ap;

	if (!trace_wants(s, TRACE_EVENTS) && !s->has_until_event && !text_after(fmt, "fault "))
		return;
	va_start(ap, fmt);
	vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	add_line(s, p, NULL, "event", text, w);
}
