#include "run/result/failed_calls.h"

#include "base/parse/json_get.h"
#include "binary/code/stack.h"
#include "run/result/fault_sentence.h"

#include <string.h>

static const char kind[] = "failed-syscall";

static void add_frames(const json_t *call, const char *before, struct buf *out)
{
	struct stack stack = {0};

	stack_from_json(&stack, json_object_get(call, "stack"));
	if (stack.n) {
		buf_adds(out, before);
		stack_innermost(&stack, out);
	}
	stack_clear(&stack);
}

static bool is_short(const json_t *call)
{
	return json_number_at(call, "free") > 0;
}

/* A new object with the first syscall of each site. With `by_result`, a short write and a failed one are two sites. */
static json_t *by_site(const json_t *calls, bool by_stack, bool by_result)
{
	json_t *sites = json_object(), *call;
	struct buf site = {0};

	for (size_t i = 0; (call = json_array_get(calls, i)); i++) {
		buf_reset(&site);
		buf_addf(&site, "%s %s %d", json_text_at(call, "call"), json_text_at(call, "path"),
			 by_result && is_short(call));
		if (by_stack)
			add_frames(call, " ", &site);
		if (!json_object_get(sites, site.data))
			json_object_set(sites, site.data, call);
	}
	buf_clear(&site);
	return sites;
}

void failed_calls_add_cause(struct causes *causes, const json_t *calls)
{
	enum { SHOWN = 3 };
	struct cause *cause = causes_add(causes, kind);
	json_t *sites = by_site(calls, true, true), *firsts = json_array(), *call;
	size_t shown = 0;

	for (void *it = json_object_iter(sites); it; it = json_object_iter_next(sites, it))
		json_array_append(firsts, json_object_iter_value(it));
	for (; shown < SHOWN && (call = json_array_get(firsts, shown)); shown++) {
		const char *name = json_text_at(call, "call"), *file = json_text_at(call, "file");
		const int64_t when = json_count_at(call, "when");
		struct buf nth = {0}, frames = {0};

		sentence_add_ordinal(&nth, (uint64_t)json_count_at(call, "nth"));
		cause_say(cause, "%s: the %s %s %s %s %s", json_text_at(call, "node"), nth.data, name,
			  strstr(name, "write") ? "to" : "of", *file ? file : "a file", json_text_at(call, "result"));
		add_frames(call, "  called at ", &frames);
		if (frames.len)
			cause_say(cause, "%s", frames.data);
		if (when > 0 && when < json_count_at(call, "nth")) {
			buf_reset(&nth);
			sentence_add_ordinal(&nth, (uint64_t)when);
			cause_say(cause, "  for a fault it is the %s, because faults skip set-up and quiet periods",
				  nth.data);
		}
		buf_clear(&nth);
		buf_clear(&frames);
	}
	if (json_array_size(calls) > shown)
		cause_say(cause, "later syscalls fail too");
	cause->details = json_pack("{s:o}", "syscalls", firsts);
	json_decref(sites);
}

const json_t *failed_calls_of(const struct causes *causes)
{
	for (size_t i = 0; i < causes->n; i++)
		if (!strcmp(causes->v[i].kind, kind))
			return json_object_get(causes->v[i].details, "syscalls");
	return NULL;
}

/* A short write leaves another state than a failed one. The failures that follow it at its site add nothing. */
static bool is_among(const struct causes *a, const struct causes *b, bool by_stack)
{
	json_t *own = by_site(failed_calls_of(a), by_stack, false);
	json_t *others = by_site(failed_calls_of(b), by_stack, false);
	bool is = json_object_size(own);

	for (void *it = json_object_iter(own); it; it = json_object_iter_next(own, it)) {
		const json_t *call = json_object_iter_value(it),
			     *other = json_object_get(others, json_object_iter_key(it));

		is &= other && is_short(call) == is_short(other) &&
		      (!by_stack || json_array_size(json_object_get(call, "stack")));
	}
	for (size_t i = 0; i < a->n; i++)
		is &= !a->v[i].key;
	json_decref(own);
	json_decref(others);
	return is;
}

bool failed_calls_alike(const struct causes *a, const struct causes *b, bool by_stack)
{
	return is_among(a, b, by_stack) && is_among(b, a, by_stack);
}
