#include "symptom/example.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "checker/report/report.h"
#include "run/result/conversation/exchanges.h"

#include <string.h>

enum { VALUE_BYTES = 40, REASON_BYTES = 600 };

static void set_value(json_t *j, const char *name, const struct history *h, val x)
{
	struct buf text = {0};

	if (x == VAL_NONE)
		return;
	if (val_is_name(h->v, x))
		val_print_name(h->v, x, &text);
	if (!text.len || text.len > VALUE_BYTES) {
		buf_reset(&text);
		val_print(h->v, x, &text, VALUE_BYTES);
	}
	json_object_set_new(j, name, json_bytes(text.data, text.len));
	buf_clear(&text);
}

static json_t *operation_json(const struct history *h, const struct op *o)
{
	const bool has_ended = o->status == OP_OK;
	json_t *j = json_pack("{s:I, s:I}", "id", (json_int_t)o->id, "call_ns", (json_int_t)o->call_time);

	set_value(j, "name", h, o->f == VAL_NULL ? VAL_NONE : o->f);
	set_value(j, "key", h, o->key == VAL_NULL ? VAL_NONE : o->key);
	set_value(j, "input", h, o->in == VAL_NULL ? VAL_NONE : o->in);
	if (has_ended)
		json_object_set_new(j, "return_ns", json_integer(o->ret_time));
	if (has_ended && (o->reads || (o->out != VAL_NULL && o->out != o->in)))
		set_value(j, "output", h, o->out);
	return j;
}

json_t *example_of_reason(const char *reason)
{
	return json_pack("{s:o*}", "reason", reason ? json_bytes(reason, strnlen(reason, REASON_BYTES)) : NULL);
}

struct pair {
	uint32_t first, last;
};

/* The two operations that contradict each other most directly. enum why says what each of a reason's is. */
static struct pair contradiction(const struct part_result *p)
{
	const bool is_named = p->why.why != WHY_SEARCH && p->why.nop;
	const uint32_t *ops = is_named ? p->why.op : p->core, n = is_named ? p->why.nop : p->ncore;

	if (n == 3 && (p->why.why == WHY_LOST || p->why.why == WHY_LIFO))
		return (struct pair){ops[1], ops[0]};
	if (n == 3 && p->why.why == WHY_ORDER) /* the first element never came out */
		return (struct pair){ops[0], ops[2]};
	return (struct pair){ops[n - MIN(n, 2U)], ops[n - 1]};
}

static void insert_by_call(json_t *list, const struct part *p, uint32_t index, bool is_context)
{
	const struct op *o = op_of_lop(p, index);
	struct buf text = {0};
	size_t at = 0;
	json_t *j;

	hist_describe(p->h, o, &text);
	j = json_pack("{s:o, s:I, s:b}", "text", json_bytes(text.data, text.len), "call_ns", (json_int_t)o->call_time,
		      "is_context", is_context);
	if (o->status == OP_OK)
		json_object_set_new(j, "return_ns", json_integer(o->ret_time));
	while (at < json_array_size(list) && json_count_at(json_array_get(list, at), "call_ns") <= o->call_time)
		at++;
	json_array_insert_new(list, at, j);
	buf_clear(&text);
}

/* Adds the counterexample unless it is long, with the other operations that the reason names as its context. */
static void set_counterexample(json_t *example, const struct part_result *p)
{
	enum { OPERATIONS_MAX = 8 };
	json_t *list;

	if (p->ncore > OPERATIONS_MAX)
		return;
	list = json_array();
	for (uint32_t i = 0; i < p->ncore; i++)
		insert_by_call(list, p->part, p->core[i], false);
	for (uint32_t i = 0; p->why.why != WHY_SEARCH && i < p->why.nop; i++) {
		bool is_in_core = false;

		for (uint32_t k = 0; k < p->ncore; k++)
			is_in_core |= p->core[k] == p->why.op[i];
		if (!is_in_core)
			insert_by_call(list, p->part, p->why.op[i], true);
	}
	json_object_set_new(example, "counterexample", list);
	json_object_set_new(example, "is_minimal", json_boolean(!p->core_unsure));
	json_object_set_new(example, "is_realtime", json_boolean(p->part->realtime));
}

/* The operations are in the order of their calls. */
json_t *example_of_part(const struct part_result *p)
{
	const struct pair ops = contradiction(p);
	const struct op *first = op_of_lop(p->part, ops.first), *last = op_of_lop(p->part, ops.last);
	const bool speaks_for_itself = p->why.why == WHY_STALE && last->reads && p->part->ops[ops.last].code == C_READ;
	json_t *example = example_of_reason(speaks_for_itself ? NULL : p->words.data), *list = json_array();

	json_array_append_new(list, operation_json(p->part->h, first));
	if (last != first)
		json_array_insert_new(list, last->call > first->call, operation_json(p->part->h, last));
	json_object_set_new(example, "meaning", json_string(report_meaning(p->words.data)));
	json_object_set_new(example, "operations", list);
	set_counterexample(example, p);
	return example;
}

json_t *example_of_finding(const struct check *c, const struct finding *f)
{
	json_t *example = example_of_reason(f->text), *list;
	const struct op *first, *last;

	if (!c->an.pairs || !f->nop)
		return example;
	first = &c->h->ops[f->op[0]];
	last = &c->h->ops[f->op[f->nop - 1]];
	list = json_pack("[o]", operation_json(c->h, first));
	if (last != first)
		json_array_insert_new(list, last->call > first->call, operation_json(c->h, last));
	json_object_set_new(example, "meaning", json_string(report_meaning(f->kind)));
	json_object_set_new(example, "operations", list);
	return example;
}

static void add_operation(const struct exchanges *x, const json_t *op, bool with_key, struct buf *out)
{
	const struct turn *request = exchange_of_operation(x, op);
	const char *input = json_text_at(op, "input");

	buf_adds(out, *json_text_at(op, "name") ? json_text_at(op, "name") : "a transaction");
	if (*input)
		buf_addf(out, *json_text_at(op, "name") ? " of %s" : " %s", input);
	if (with_key && *json_text_at(op, "key"))
		buf_addf(out, " on key %s", json_text_at(op, "key"));
	if (request)
		buf_addf(out, " at %s", request->to);
	if (json_object_get(op, "output"))
		buf_addf(out, " returned %s", json_text_at(op, "output"));
	else
		buf_adds(out, json_object_get(op, "return_ns") ? " was acknowledged" : " got no answer");
}

bool example_heading(const json_t *symptom, const json_t *events, struct buf *out)
{
	const json_t *example = json_object_get(symptom, "example"), *ops = json_object_get(example, "operations");
	const json_t *first = json_array_get(ops, 0), *second = json_array_get(ops, 1);
	const char *key = json_text_at(first, "key");
	const bool has_one_key = !second || !strcmp(key, json_text_at(second, "key"));
	const int64_t ended_ns = json_count_at(first, "return_ns");
	struct exchanges x;

	if (!first)
		return false;
	exchanges_index(&x, events);
	buf_addf(out, "%s: ", json_text_at(example, "meaning"));
	if (*key && has_one_key)
		buf_addf(out, "key %s: ", key);
	add_operation(&x, first, !has_one_key, out);
	if (second) {
		buf_adds(out, ended_ns && ended_ns <= json_count_at(second, "call_ns") ? ", then " : ", and ");
		add_operation(&x, second, !has_one_key, out);
	}
	exchanges_clear(&x);
	return true;
}
