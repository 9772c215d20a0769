#include "run/result.h"

#include "base/mem.h"
#include "run/edges_seen.h"
#include "run/fault_tally.h"
#include "run/result/gaps.h"
#include "run/result_fields.h"
#include "run/vary/values.h"
#include "run/result/gave_up.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const struct {
	const char *name;
	enum exit_status status;
} classes[] = {
#define CLASS(NAME, name, status) {name, status},
#include "run/classes.def"
#undef CLASS
};

bool verdict_is_blocked(enum verdict_class c)
{
	return c == CLASS_DEADLOCK || c == CLASS_IDLE || c == CLASS_HANG;
}

const char *verdict_class_name(enum verdict_class c)
{
	return classes[c].name;
}

enum exit_status verdict_status(enum verdict_class c)
{
	return classes[c].status;
}

bool verdict_is_stuck(enum verdict_class c)
{
	return c == CLASS_DEADLOCK || c == CLASS_HANG || c == CLASS_LIVENESS;
}

bool verdict_is_of_history(enum verdict_class c)
{
	return c == CLASS_LINEARIZABILITY || c == CLASS_ISOLATION;
}

bool verdict_by_host(const struct run_result *r)
{
	bool by_size = r->cls == CLASS_LIMIT && (r->limit == LIMIT_MEMORY || r->limit == LIMIT_FILES);

	return r->cls == CLASS_HARNESS || r->cls == CLASS_TIMEOUT || by_size;
}

const char *result_message_past_node(const struct run_result *r)
{
	size_t n = strlen(r->node);
	const char *s = r->message + n;

	if (!n || strncmp(r->message, r->node, n))
		return r->message;
	if (*s == '#')
		s += 1 + strspn(s + 1, "0123456789");
	return strncmp(s, ": ", 2) ? r->message : s + 2;
}

const char *verdict_name(enum verdict_class c)
{
	if (c == CLASS_SETUP)
		return "invalid";
	if (c == CLASS_INCONCLUSIVE)
		return "inconclusive";
	switch (classes[c].status) {
	case STATUS_PASS:
		return "pass";
	case STATUS_FAIL:
		return "fail";
	case STATUS_UNKNOWN:
		return "unknown";
	case STATUS_UNREPEATABLE:
		return "unrepeatable";
	case STATUS_TIMEOUT:
		return "timeout";
	default:
		return "error";
	}
}

/*
 * The message: its length, then the fixed part of struct run_result as it lies in memory (both sides are one binary), then
 * the windows and the buffers, each with its length.
 */
struct head {
	uint64_t bytes; /* of the whole message */
	struct run_result r;
};

static struct buf *buffer_of(struct run_result *r, const struct result_field *f)
{
	return f->type == FIELD_BUF ? (struct buf *)((char *)r + f->offset) : NULL;
}

static void put(struct buf *out, const void *p, uint64_t n)
{
	buf_add(out, &n, sizeof n);
	if (n)
		buf_add(out, p, n);
}

void result_pack(struct buf *out, const struct run_result *r)
{
	struct head h = {.r = *r};
	struct buf *b;
	size_t start = out->len;

	buf_add(out, &h, sizeof h);
	put(out, r->windows, r->nwindows * sizeof *r->windows);
	for (const struct result_field *f = result_fields; f->key; f++)
		if ((b = buffer_of(&h.r, f)))
			put(out, b->data, b->len);
	h.bytes = out->len - start;
	memcpy(out->data + start, &h.bytes, sizeof h.bytes);
}

bool result_complete(const struct buf *in)
{
	uint64_t n;

	if (in->len < sizeof(struct head))
		return false;
	memcpy(&n, in->data, sizeof n);
	return in->len >= n;
}

/* The next length-prefixed piece; NULL when the bytes end before it does. */
static const char *get(const struct buf *in, size_t *at, uint64_t *n)
{
	const char *p;

	if (in->len - *at < sizeof *n)
		return NULL;
	memcpy(n, in->data + *at, sizeof *n);
	*at += sizeof *n;
	if (in->len - *at < *n)
		return NULL;
	p = in->data + *at;
	*at += *n;
	return p;
}

int result_unpack(const struct buf *in, struct run_result *r)
{
	struct head h;
	struct buf *b;
	size_t at = sizeof h;
	const char *p;
	uint64_t n;

	*r = (struct run_result){0};
	if (in->len < sizeof h)
		return -1;
	memcpy(&h, in->data, sizeof h);
	if (h.r.cls >= VERDICT_CLASSES || !(p = get(in, &at, &n)) || n != h.r.nwindows * sizeof *r->windows)
		return -1;
	*r = h.r;
	r->windows = n ? xmemdup(p, n) : NULL;
	for (const struct result_field *f = result_fields; f->key; f++)
		if ((b = buffer_of(r, f)))
			*b = (struct buf){0};
	for (const struct result_field *f = result_fields; f->key; f++) {
		if (!(b = buffer_of(r, f)))
			continue;
		if (!(p = get(in, &at, &n)))
			return -1;
		buf_add(b, p, n);
	}
	return 0;
}

void result_copy(struct run_result *to, const struct run_result *from)
{
	struct buf packed = {0};

	run_result_clear(to);
	result_pack(&packed, from);
	result_unpack(&packed, to);
	buf_clear(&packed);
}

void run_result_clear(struct run_result *r)
{
	struct buf *b;

	for (const struct result_field *f = result_fields; f->key; f++)
		if ((b = buffer_of(r, f)))
			buf_clear(b);
	free(r->windows);
	*r = (struct run_result){0};
}

json_t *json_seed(uint64_t seed)
{
	char text[32];

	if (seed <= INT64_MAX)
		return json_integer((json_int_t)seed);
	snprintf(text, sizeof text, "%" PRIu64, seed);
	return json_string(text);
}

json_t *json_lines(const struct buf *text)
{
	json_t *list = json_array();

	for (size_t at = 0; at < text->len;) {
		const char *end = memchr(text->data + at, '\n', text->len - at);
		size_t n = end ? (size_t)(end - text->data) - at : text->len - at;
		json_array_append_new(list, json_bytes(text->data + at, n));
		at += n + 1;
	}
	return list;
}

/* A text that is JSON already; absent when it is empty. */
static void set_json(json_t *j, const char *key, const struct buf *text)
{
	json_t *v = text->len ? json_loadb(text->data, text->len, JSON_DECODE_ANY, NULL) : NULL;

	if (v)
		json_object_set_new(j, key, v);
}

json_t *symptom_public(const json_t *symptom)
{
	json_t *copy = json_deep_copy(symptom);

	json_object_del(copy, "former_key");
	return copy;
}

static void set_symptoms(json_t *j, const struct buf *text)
{
	json_t *list;

	set_json(j, "symptoms", text);
	list = json_object_get(j, "symptoms");
	for (size_t i = 0; i < json_array_size(list); i++)
		json_array_set_new(list, i, symptom_public(json_array_get(list, i)));
}

/* One object a line. */
static json_t *json_objects(const struct buf *lines)
{
	json_t *list = json_array();

	for (const char *s = lines->data, *nl; s && (nl = strchr(s, '\n')); s = nl + 1)
		json_array_append_new(list, json_loadb(s, (size_t)(nl - s), 0, NULL));
	return list;
}

static json_t *json_ops(const struct op_counts *n)
{
	json_t *j = json_object();

	json_object_set_new(j, "all", json_integer((json_int_t)n->all));
	json_object_set_new(j, "ok", json_integer((json_int_t)n->ok));
	json_object_set_new(j, "failed", json_integer((json_int_t)n->failed));
	json_object_set_new(j, "unknown", json_integer((json_int_t)(n->all - n->ok - n->failed)));
	return j;
}

static json_t *json_cpu(const struct run_result *r)
{
	json_t *j = json_object();

	json_object_set_new(j, "supervisor", json_integer(r->supervisor_us));
	json_object_set_new(j, "guests", json_integer(r->guests_us));
	json_object_set_new(j, "checker", json_integer(r->checker_us));
	return j;
}

static json_t *json_violation(const struct history_violation *v)
{
	json_t *ops = json_array();

	for (uint32_t i = 0; i < v->nops; i++)
		json_array_append_new(ops, json_integer(v->op[i]));
	return json_pack("{s:o, s:I, s:o}", "message", json_bytes(v->summary, strlen(v->summary)), "at_ns", (json_int_t)v->at_ns,
			 "operations", ops);
}

static void set_gaps(json_t *j, const struct buf *gaps)
{
	struct buf sentences = {0};

	if (!gaps->len)
		return;
	gaps_say(&sentences, gaps);
	json_object_set_new(j, "not_tested", json_lines(&sentences));
	json_object_set_new(j, "gaps", gaps_json(gaps));
	buf_clear(&sentences);
}

/* Adds the facts that decide what the run counts as. */
static void set_verdict_facts(json_t *j, const struct run_result *r)
{
	if (*r->stayed_down)
		json_object_set_new(j, "stayed_down", json_bytes(r->stayed_down, strlen(r->stayed_down)));
	if (r->keeps_exiting)
		json_object_set_new(j, "keeps_exiting", json_true());
	if (r->guessed_exit)
		json_object_set_new(j, "guessed_exit", json_true());
	if (r->requested_exits.len && (r->cls != CLASS_PASS || r->matched_output))
		json_object_set_new(j, "requested_exits", json_lines(&r->requested_exits));
	if (r->guessed_hang)
		json_object_set_new(j, "guessed_hang", json_true());
	if (r->unseen_wait)
		json_object_set_new(j, "unseen_wait", json_true());
	if (r->unnamed_stop)
		json_object_set_new(j, "unnamed_stop", json_true());
	if (r->asserted_stop)
		json_object_set_new(j, "asserted_stop", json_true());
	if (r->missing_retry)
		json_object_set_new(j, "missing_retry", json_true());
	if (r->out_of_retries)
		json_object_set_new(j, "out_of_retries", json_true());
	if (r->cls == CLASS_PASS && *r->no_evidence)
		json_object_set_new(j, "no_evidence", json_string(r->no_evidence));
	set_gaps(j, &r->gaps);
}

json_t *result_json(const struct run_config *cfg, uint64_t seed, const struct run_result *r)
{
	json_t *j = json_object();

	json_object_set_new(j, "seed", json_seed(seed));
	json_object_set_new(j, "verdict", json_string(verdict_name(r->cls)));
	json_object_set_new(j, "class", json_string(verdict_class_name(r->cls)));
	json_object_set_new(j, "message", json_bytes(r->message, strlen(r->message)));
	if (r->details.len)
		json_object_set_new(j, "details", json_lines(&r->details));
	json_object_set_new(j, "virtual_ns", json_integer(r->virtual_ns));
	json_object_set_new(j, "real_ms", json_integer(r->real_ms));
	json_object_set_new(j, "cpu_us", json_cpu(r));
	json_object_set_new(j, "host_calls", json_integer((json_int_t)r->calls));
	json_object_set_new(j, "determinism_hash", json_hash(r->hash));
	json_object_set_new(j, "sched", json_string(sched_policy_name(sched_policy_for(cfg->sched, seed))));
	json_object_set_new(j, "epoch_s", json_integer(cfg->epoch_s));
	json_object_set_new(j, "vary", values_of(cfg));
	json_object_set_new(j, "age", values_of_doses(cfg));
	if (r->cls == CLASS_LIMIT)
		json_object_set_new(j, "limit", json_string(limit_name(r->limit)));
	if (*r->node)
		json_object_set_new(j, "node", json_bytes(r->node, strlen(r->node)));
	if (*r->last_line)
		json_object_set_new(j, "last_line", json_bytes(r->last_line, strlen(r->last_line)));
	if (*r->group)
		json_object_set_new(j, "group", json_bytes(r->group, strlen(r->group)));
	set_symptoms(j, &r->symptoms);
	if (r->cls == CLASS_TIMEOUT)
		json_object_set_new(j, "wall_clock_limit", json_boolean(!r->timed_out_idle));
	json_object_set_new(j, "time_horizon", json_boolean(r->horizon));
	json_object_set_new(j, "inconclusive", json_boolean(r->inconclusive || r->cls == CLASS_INCONCLUSIVE));
	set_verdict_facts(j, r);
	if (r->ops.all)
		json_object_set_new(j, "operations", json_ops(&r->ops));
	set_json(j, "availability", &r->availability);
	if (verdict_is_of_history(r->cls) && r->violation.at_ns)
		json_object_set_new(j, "history_fails_ns", json_integer(r->violation.at_ns));
	if (*r->violation.summary)
		json_object_set_new(j, "violation", json_violation(&r->violation));
	if (*r->recent_faults)
		json_object_set_new(j, "recent_faults",
				    json_lines(&(struct buf){.data = (char *)r->recent_faults, .len = strlen(r->recent_faults)}));
	if (r->edges.len)
		json_object_set_new(j, "edges", edges_seen_json(&r->edges));
	set_json(j, "properties", &r->properties);
	set_json(j, "events", &r->events);
	json_object_set_new(j, "faults", fault_tally_json(&r->faults));
	json_object_set_new(j, "faults_without_effect", json_lines(&r->idle_faults));
	if (r->disks.len)
		json_object_set_new(j, "power_losses", json_objects(&r->disks));
	if (r->links.len)
		json_object_set_new(j, "links", json_objects(&r->links));
	if (r->excused.len)
		json_object_set_new(j, "excused", json_objects(&r->excused));
	set_json(j, "postmortem", &r->postmortem);
	if (r->double_closes.len)
		json_object_set_new(j, "double_closes", json_objects(&r->double_closes));
	if (r->budget_asked >= 0)
		json_object_set_new(j, "budget", json_integer(r->budget_asked));
	json_object_set_new(j, "warnings", json_lines(&r->warnings));
	if (r->hints.len && r->cls != CLASS_PASS)
		json_object_set_new(j, "hints", json_lines(&r->hints));
	if (r->cls != CLASS_PASS)
		gave_up_store(r->gave_up, j);
	if (*r->busiest_node)
		json_object_set_new(j, "busiest_node", json_string(r->busiest_node));
	if (r->waits_since_ns)
		json_object_set_new(j, "waits_since_ns", json_integer(r->waits_since_ns));
	if (r->dependencies.len && r->cls != CLASS_PASS)
		json_object_set_new(j, "dependencies", json_lines(&r->dependencies));
	if (r->auto_nodes.len)
		json_object_set_new(j, "auto_nodes", json_lines(&r->auto_nodes));
	if (cfg->until_output)
		json_object_set_new(j, "matched_output", json_boolean(r->matched_output));
	return j;
}

bool result_verdict_from_json(const json_t *j, struct run_result *r)
{
	const char *verdict = json_string_value(json_object_get(j, "verdict"));
	const char *name = json_string_value(json_object_get(j, "class"));
	const char *no_evidence = json_string_value(json_object_get(j, "no_evidence"));

	for (enum verdict_class cls = 0; verdict && name && cls < VERDICT_CLASSES; cls++) {
		if (strcmp(verdict, verdict_name(cls)) != 0 || strcmp(name, verdict_class_name(cls)) != 0)
			continue;
		r->cls = cls;
		r->gave_up = gave_up_load(j);
		snprintf(r->stayed_down, sizeof r->stayed_down, "%s", json_string_value(json_object_get(j, "stayed_down")) ?: "");
		r->keeps_exiting = json_is_true(json_object_get(j, "keeps_exiting"));
		r->guessed_exit = json_is_true(json_object_get(j, "guessed_exit"));
		r->guessed_hang = json_is_true(json_object_get(j, "guessed_hang"));
		r->unseen_wait = json_is_true(json_object_get(j, "unseen_wait"));
		r->unnamed_stop = json_is_true(json_object_get(j, "unnamed_stop"));
		r->asserted_stop = json_is_true(json_object_get(j, "asserted_stop"));
		r->missing_retry = json_is_true(json_object_get(j, "missing_retry"));
		r->out_of_retries = cls == CLASS_INCONCLUSIVE && json_is_true(json_object_get(j, "out_of_retries"));
		r->inconclusive = cls == CLASS_PASS && json_is_true(json_object_get(j, "inconclusive"));
		r->ended_early = cls == CLASS_PASS && json_is_true(json_object_get(j, "ended_early"));
		snprintf(r->no_evidence, sizeof r->no_evidence, "%s", no_evidence ? no_evidence : "");
		return true;
	}
	return false;
}
