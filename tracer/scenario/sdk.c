#include "tracer/scenario/sdk.h"

#include "base/mem.h"
#include "sdk/c/simrun_wire.h"
#include "tracer/core/trace.h"
#include "tracer/scenario/eventually.h"
#include "tracer/fault/fault.h"
#include "tracer/observe/observe.h"
#include "run/result/message.h"
#include "tracer/process/node.h"
#include "tracer/scenario/op_server.h"
#include "tracer/scenario/phase.h"
#include "tracer/scenario/stage.h"
#include "run/config/scenario.h"
#include "tracer/core/sim.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { EVENTS_MAX = 10000 }; /* kept for the result; the trace has all */

void sdk_init(struct sim *s)
{
	s->sdk = xnew(struct sdk);
	s->sdk->budget_asked = -1;
	rng_init(&s->sdk->random, guest_seed(s->cfg, s->cfg->seed), "sdk");
}

uint64_t sdk_stream(struct sim *s, const struct proc *p)
{
	const struct node *n = sim_node_of(s, p);

	return (uint64_t)n->index << 32 | (n->incarnation + 1);
}

const char *instance_name(struct sim *s, const struct proc *p, char *buf, size_t n)
{
	const struct node *nd = sim_node_of(s, p);

	if (nd->index)
		snprintf(buf, n, "%s#%u", nd->name, nd->incarnation + 1);
	else
		snprintf(buf, n, "%s", nd->name);
	return buf;
}

void sdk_trace(struct sender *from, const char *kind, struct buf *b)
{
	trace_line(from->s, from->p, NULL, kind, b->data ? b->data : "");
	buf_clear(b);
}

/* ---- failures ---- */

void sdk_blame(struct sender *from, enum verdict_class cls, const char *group, struct buf *text)
{
	sim_blame(from->s, sim_node_of(from->s, from->p), group);
	sim_verdict(from->s, cls, "%s", text->data);
	buf_clear(text);
}

void sdk_begin_text(struct sender *from, struct buf *b)
{
	char name[96];

	buf_addf(b, "%s: ", instance_name(from->s, from->p, name, sizeof name));
}

void sdk_add_place(struct buf *b, const char *location)
{
	if (location)
		buf_addf(b, " (%s)", short_location(location));
}

static int64_t malformed(struct sender *from, const struct err *e, const char *text, size_t n)
{
	struct buf b = {0};

	sdk_begin_text(from, &b);
	buf_addf(&b, "%s; the message was: ", e->msg);
	for (size_t i = 0; i < MIN(n, (size_t)160); i++)
		buf_addc(&b, (unsigned char)text[i] < 0x20 ? ' ' : text[i]);
	buf_adds(&b, n > 160 ? "…" : "");
	sdk_blame(from, CLASS_ASSERT, "a message that cannot be understood", &b);
	return -EINVAL;
}

int64_t sdk_too_long(struct sender *from, const char *text, size_t n)
{
	struct err e = {0};

	err_set(&e, 0, "a message has at most %d bytes, and this one more", SIMRUN_MESSAGE_MAX);
	malformed(from, &e, text, n);
	return -EMSGSIZE;
}

/* ---- properties ---- */

void sdk_catalog(struct sim *s, enum property_kind k, const char *message, const char *location)
{
	property_note(&s->sdk->props, k, message, location);
}

static void violated(struct sender *from, const struct evaluation *ev)
{
	struct buf b = {0};

	sdk_begin_text(from, &b);
	if (ev->kind == PROP_UNREACHABLE)
		buf_addf(&b, "unreachable \"%s\" was reached", ev->message);
	else
		buf_addf(&b, "%s \"%s\" is false", property_kind_name(ev->kind), ev->message);
	if (ev->details)
		buf_addf(&b, ": %s", ev->details);
	sdk_add_place(&b, ev->location);
	sdk_blame(from, CLASS_PROPERTY, ev->message, &b);
}

void sdk_evaluate(struct sender *from, const struct evaluation *ev)
{
	struct property *p = property_note(&from->s->sdk->props, ev->kind, ev->message, ev->location);
	bool first = !p->reached || (ev->condition && !p->was_true);
	const long double margin = p->margin;
	struct buf b = {0};

	stage_checked(from->s, from->p);
	p->reached = true;
	p->was_true |= ev->condition;
	if (ev->has_margin)
		property_margin(p, ev->margin, ev->integer);
	if (from->s->observer && (first || p->margin != margin))
		observe_property(from->s, sim_node_of(from->s, from->p), p);
	if (first || !ev->condition) {
		sdk_begin_text(from, &b);
		buf_addf(&b, "%s \"%s\"", property_kind_name(ev->kind), ev->message);
		if (ev->kind != PROP_REACHABLE && ev->kind != PROP_UNREACHABLE)
			buf_adds(&b, ev->condition ? " is true" : " is false");
		if (ev->details)
			buf_addf(&b, ": %s", ev->details);
		sdk_trace(from, "property", &b);
	}
	if (!ev->condition && property_fails_when_false(ev->kind))
		violated(from, ev);
}

/* {"left":41,"right":40}, {"primary":true,"backup":false}, with further details under "details"; or just these. */
static char *details_of(const struct message *m)
{
	const struct member *left = message_get(m, "left"), *right = message_get(m, "right"), *named = message_get(m, "named"),
			    *more = message_get(m, "details");
	struct buf b = {0};

	if (left && right) {
		buf_adds(&b, "{\"left\":");
		member_add(&b, left);
		buf_adds(&b, ",\"right\":");
		member_add(&b, right);
	} else if (named && *named->raw == '{') {
		member_add(&b, named);
		b.len--; /* its '}' */
	} else if (!more) {
		return NULL;
	} else {
		member_add(&b, more);
		buf_addc(&b, 0);
		return b.data;
	}
	if (more) {
		buf_addf(&b, "%s\"details\":", b.len > 1 ? "," : "");
		member_add(&b, more);
	}
	buf_addc(&b, '}');
	buf_addc(&b, 0);
	return b.data;
}

static int take_margin(const struct message *m, struct evaluation *ev, struct err *e)
{
	char *op = message_text(m, "op");
	long double left, right;
	bool li, ri;

	if (!message_get(m, "left")) {
		free(op);
		return 0;
	}
	if (!message_number(m, "left", &left, &li) || !message_number(m, "right", &right, &ri) || !op || !strchr("<>", *op)) {
		free(op);
		return err_set(e, 0, "a comparison has \"left\", \"op\" and \"right\"");
	}
	ev->has_margin = true;
	ev->integer = li && ri;
	ev->margin = *op == '>' ? left - right : right - left;
	free(op);
	return 0;
}

/* What a comparison or a group says by itself. False: it is neither, or not understood. */
static bool says_itself(const struct message *m, bool *cond)
{
	const struct member *named = message_get(m, "named");
	char *op = message_text(m, "op");
	long double l, r;
	struct message names;
	struct err e;
	bool integer, known = false, all = op && !strcmp(op, "all");

	if (op && message_number(m, "left", &l, &integer) && message_number(m, "right", &r, &integer)) {
		known = true;
		*cond = !strcmp(op, ">") ? l > r : !strcmp(op, ">=") ? l >= r : !strcmp(op, "<") ? l < r : l <= r;
	} else if (named && (all || (op && !strcmp(op, "some"))) && !message_parse(&names, named->raw, named->n, "named", &e)) {
		known = true;
		*cond = all;
		for (size_t i = 0; i < names.n; i++)
			*cond = all ? *cond && member_is(&names.m[i], "true") : *cond || member_is(&names.m[i], "true");
		message_clear(&names);
	}
	free(op);
	return known;
}

static int64_t take_property(struct sender *from, const struct message *m, enum property_kind k, struct err *e)
{
	char *message = message_text(m, "message"), *location = message_text(m, "location"), *details = NULL;
	struct evaluation ev = {.kind = k, .message = message, .location = location, .condition = k == PROP_REACHABLE};
	int64_t rc = 0;

	if (!message || !*message)
		rc = err_set(e, 0, "a property needs a \"message\" that is a non-empty string");
	else if (member_is(message_get(m, "hit"), "false"))
		sdk_catalog(from->s, k, message, location);
	else if (k != PROP_REACHABLE && k != PROP_UNREACHABLE && !message_bool(m, "condition", &ev.condition) &&
		 (message_get(m, "condition") || !says_itself(m, &ev.condition)))
		rc = err_set(e, 0, "\"condition\" is true or false");
	else
		rc = take_margin(m, &ev, e);
	if (!rc && !member_is(message_get(m, "hit"), "false")) {
		ev.details = details = details_of(m);
		sdk_evaluate(from, &ev);
	}
	free(message);
	free(location);
	free(details);
	return rc;
}

static int64_t take_eventually(struct sender *from, const struct message *m, struct err *e)
{
	char *message = message_text(m, "message"), *location = message_text(m, "location");
	int64_t ns = 0, rc = 0;
	bool cond;

	if (!message || !*message)
		rc = err_set(e, 0, "a property needs a \"message\" that is a non-empty string");
	else if (member_is(message_get(m, "hit"), "false"))
		sdk_catalog(from->s, PROP_EVENTUALLY, message, location);
	else if (!message_int(m, "within", &ns))
		rc = err_set(e, 0, "\"within\" is a number of nanoseconds");
	else if (message_bool(m, "condition", &cond))
		eventually_ends(from, message, location, ns, cond);
	else
		eventually_begins(from, message, location, ns);
	free(message);
	free(location);
	return rc;
}

static int64_t end_run(struct sender *from, const struct message *m, enum verdict_class cls, const char *unsaid)
{
	char *message = message_text(m, "message"), *location = message_text(m, "location");
	struct buf b = {0};

	sdk_begin_text(from, &b);
	buf_adds(&b, message ? message : unsaid);
	sdk_add_place(&b, location);
	/* Messages of Fail are made at run time: what they have in common is the place. */
	sdk_blame(from, cls, location ? location : "", &b);
	free(message);
	free(location);
	return 0;
}

static int64_t take_fail(struct sender *from, const struct message *m, struct err *e)
{
	return end_run(from, m, CLASS_ASSERT, "failed");
}

static int64_t take_inconclusive(struct sender *from, const struct message *m, struct err *e)
{
	return end_run(from, m, CLASS_INCONCLUSIVE, "no reason given");
}

/* ---- events ---- */

void sdk_event(struct sender *from, const char *name, const struct member *details)
{
	struct sdk *k = from->s->sdk;
	struct buf b = {0};
	char who[96];

	buf_addf(&b, "event %s from %s", name, instance_name(from->s, from->p, who, sizeof who));
	if (details && !member_is(details, "null")) {
		buf_adds(&b, ": ");
		member_add(&b, details);
		buf_addc(&b, 0);
	}
	sdk_trace(from, "sdk-event", &b);
	fault_event(from->s, sim_node_of(from->s, from->p), name);
	if (from->s->observer)
		observe_sdk_event(from->s, sim_node_of(from->s, from->p), name);
	if (k->nevents++ >= EVENTS_MAX)
		return;
	buf_addf(&k->events, "%s{\"t\":%" PRId64 ",\"node\":", k->nevents > 1 ? "," : "", sim_elapsed_ns(from->s));
	json_add_string(&k->events, who, strlen(who));
	buf_adds(&k->events, ",\"name\":");
	json_add_string(&k->events, name, strlen(name));
	buf_adds(&k->events, ",\"details\":");
	if (details)
		member_add(&k->events, details);
	else
		buf_adds(&k->events, "null");
	buf_addf(&k->events, "}");
}

static int64_t take_event(struct sender *from, const struct message *m, struct err *e)
{
	char *name = message_text(m, "name");

	if (!name)
		return err_set(e, 0, "an event has a \"name\"");
	sdk_event(from, name, message_get(m, "details"));
	free(name);
	return 0;
}

/* ---- what guests ask for ---- */

static int64_t take_buggify(struct sender *from, const struct message *m, struct err *e)
{
	char *site = message_text(m, "site");
	bool fires;

	if (!site)
		return err_set(e, 0, "\"site\" is a string");
	if (from->s->observer)
		observe_buggify(from->s);
	observe_lead(from->s);
	fires = fault_buggify(from->s, sim_node_of(from->s, from->p), site);
	free(site);
	return fires;
}

static int64_t take_quiet(struct sender *from, const struct message *m, struct err *e)
{
	int64_t ns;

	if (!message_int(m, "for", &ns))
		return err_set(e, 0, "\"for\" is a number of nanoseconds");
	phase_quiet(from->s, from->p, MAX(ns, (int64_t)0)); /* what is left of a time may be less than nothing */
	return 0;
}

static int64_t take_setup(struct sender *from, const struct message *m, struct err *e)
{
	phase_setup_complete(from->s, from->p);
	return 0;
}

static int64_t take_loaded(struct sender *from, const struct message *m, struct err *e)
{
	if (from->s->observer && !from->s->sdk->loaded)
		observe_loaded(from->s);
	from->s->sdk->loaded = true;
	return 0;
}

static int64_t take_budget(struct sender *from, const struct message *m, struct err *e)
{
	struct sdk *k = from->s->sdk;
	int64_t n, cap = from->s->cfg->scenario ? from->s->cfg->scenario->ops : 0;
	struct buf b = {0};

	if (!message_int(m, "n", &n))
		return err_set(e, 0, "\"n\" is a number of operations");
	n = MAX(n, (int64_t)0);
	k->budget_asked = MAX(k->budget_asked, n);
	if (!cap || n <= cap)
		return n;
	k->budget_capped = true;
	sdk_begin_text(from, &b);
	buf_addf(&b, "budget capped at %" PRId64 " of %" PRId64 " operations", cap, n);
	sdk_trace(from, "budget", &b);
	return cap;
}

static int64_t take_random(struct sender *from, const struct message *m, struct err *e)
{
	from->random = rng_u64(&from->s->sdk->random);
	from->has_random = true;
	return 0;
}

static int64_t take_operation(struct sender *from, const struct message *m, struct err *e)
{
	struct buf note = {0};
	int64_t id = oplog_take(&from->s->sdk->ops, from->stream, m, sim_elapsed_ns(from->s), &note, e);

	if (id >= 0 && from->s->sdk->ops.op[id].done)
		op_server_note(from->s, sim_node_of(from->s, from->p), &from->s->sdk->ops.op[id]);
	if (id >= 0)
		sdk_trace(from, "op", &note);
	buf_clear(&note);
	return id;
}

/* ---- all of them ---- */

static const struct {
	const char *word;
	int64_t (*take)(struct sender *from, const struct message *m, struct err *e);
	const char *members;
} kinds[] = {
	{"fail", take_fail, "simrun message location function details"},
	{"inconclusive", take_inconclusive, "simrun message location function details"},
	{"eventually", take_eventually, "simrun message within condition location function details hit"},
	{"event", take_event, "simrun name details location function"},
	{"buggify", take_buggify, "simrun site"},
	{"quiet", take_quiet, "simrun for"},
	{"setup_complete", take_setup, "simrun details"},
	{"loaded", take_loaded, "simrun"},
	{"budget", take_budget, "simrun n"},
	{"random", take_random, "simrun"},
};

static const char *property_members(enum property_kind k)
{
	return k == PROP_REACHABLE || k == PROP_UNREACHABLE
		       ? "simrun message location function details hit"
		       : "simrun message condition left op right named location function details hit";
}

static int64_t take_ours(struct sender *from, const struct message *m, const char *word, struct err *e)
{
	enum property_kind k;

	for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
		if (!strcmp(kinds[i].word, word))
			return message_only(m, kinds[i].members, e) < 0 ? -1 : kinds[i].take(from, m, e);
	if (property_kind_find(word, &k))
		return message_only(m, property_members(k), e) < 0 ? -1 : take_property(from, m, k, e);
	return err_set(e, 0, "there is no message \"%s\"", word);
}

int64_t sdk_take(struct sender *from, const char *text, size_t n)
{
	const uint64_t ok_before = from->s->sdk->ops.counts.ok;
	struct message m;
	struct err e = {0};
	char *word;
	int64_t rc;

	if (message_parse(&m, text, n, "message", &e) < 0)
		return malformed(from, &e, text, n);
	word = message_text(&m, "simrun");
	if (word)
		rc = take_ours(from, &m, word, &e);
	else if (message_get(&m, "type") && message_get(&m, "simrun") == NULL)
		rc = take_operation(from, &m, &e);
	else
		rc = err_set(&e, 0, "a message has \"simrun\", or is an operation and has \"type\"");
	if (rc < 0)
		rc = malformed(from, &e, text, n);
	if (from->s->sdk->ops.counts.ok > ok_before)
		stage_checked(from->s, from->p);
	free(word);
	message_clear(&m);
	return rc;
}

int64_t sdk_take_antithesis(struct sender *from, const char *text, size_t n)
{
	struct message m;
	struct err e = {0};
	int64_t rc;

	if (message_parse(&m, text, n, "message", &e) < 0)
		return malformed(from, &e, text, n);
	rc = antithesis_take(from, &m);
	if (rc < 0) {
		err_set(&e, 0, "this is no message of an SDK of Antithesis");
		rc = malformed(from, &e, text, n);
	}
	message_clear(&m);
	return rc;
}

void sdk_result(struct sim *s)
{
	struct run_result *r = s->res;
	struct sdk *k = s->sdk;

	properties_json(&k->props, &r->properties);
	buf_addf(&r->events, "[%s]", k->events.data ? k->events.data : "");
	r->history = k->ops.text;
	k->ops.text = (struct buf){0};
	r->ops = k->ops.counts;
	r->budget_asked = k->budget_asked;
}

bool sdk_evaluated_property(const struct sim *s)
{
	for (size_t i = 0; i < s->sdk->props.n; i++)
		if (s->sdk->props.v[i].reached)
			return true;
	return false;
}
