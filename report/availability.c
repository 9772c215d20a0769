#include "report/availability.h"

#include "base/duration.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "vclock/clock.h"
#include "workload/record.h"

#include <inttypes.h>

static double seconds_at(const json_t *j, const char *key)
{
	return (double)json_count_at(j, key) / NS_PER_S;
}

static const char *name_at(const json_t *names, size_t i)
{
	return json_string_value(json_array_get(names, i)) ?: "";
}

/* Appends the names as in "n1, n2 and n3". */
static void add_names(const json_t *names, struct buf *out)
{
	for (size_t i = 0, n = json_array_size(names); i < n; i++)
		buf_addf(out, "%s%s", !i ? "" : i + 1 < n ? ", " : " and ", name_at(names, i));
}

/* ---- passes ---- */

static void add_once(struct strvec *names, const char *name)
{
	if (!strvec_has(names, name))
		strvec_add(names, name);
}

void availability_add_pass(struct availability_totals *t, const struct buf *availability)
{
	json_t *j = availability->len ? json_loadb(availability->data, availability->len, 0, NULL) : NULL;
	json_t *gap = json_object_get(j, "longest_gap");
	const json_t *nodes = json_object_get(gap, "nodes"), *survived = json_object_get(j, "survived");
	const int64_t gap_ns = json_count_at(gap, "ns");

	t->promise_ns = MAX(t->promise_ns, json_count_at(j, "promise_ns"));
	t->tested += json_flag_at(j, "tested");
	for (size_t i = 0; i < json_array_size(survived); i++)
		add_once(&t->spare, name_at(survived, i));
	if (gap_ns > json_count_at(t->longest, "ns")) {
		json_decref(t->longest);
		t->longest = json_incref(gap);
	}
	if (gap_ns >= USUAL_AVAILABLE_NS && json_array_size(nodes) == 1) {
		t->mild_gaps = t->mild_gaps ?: json_object();
		if (json_flag_at(gap, "node_is_down"))
			add_once(&t->vital, name_at(nodes, 0));
		else if (gap_ns > json_count_at(json_object_get(t->mild_gaps, name_at(nodes, 0)), "ns"))
			json_object_set(t->mild_gaps, name_at(nodes, 0), gap);
	}
	json_decref(j);
}

/*
 * Suggests -available if writes went on while a node was down, but stopped under a milder fault of that node. Such a
 * cluster is meant to fail over, so the milder fault should not stop it either.
 */
static void add_note(const struct availability_totals *t, struct console_text *out)
{
	for (size_t i = 0; i < t->spare.n; i++) {
		const json_t *gap = json_object_get(t->mild_gaps, t->spare.v[i]);

		if (!gap || strvec_has(&t->vital, t->spare.v[i]))
			continue;
		console_add(out, FORM("note:", .fit = CONSOLE_WRAP),
			    "writes went on while %s was down or paused, but stopped for %.0fs under its %s; "
			    "to fail such runs, give simrun workload -available 30s",
			    t->spare.v[i], seconds_at(gap, "ns"), json_text_at(gap, "kind"));
		return;
	}
}

void availability_text(const struct availability_totals *t, struct console_text *out)
{
	struct buf text = {0};
	char promise[32];

	duration_print(t->promise_ns, promise, sizeof promise);
	if (t->tested)
		buf_addf(&text, "-available %s held in %" PRIu64 " run%s", promise, t->tested,
			 t->tested == 1 ? "" : "s");
	if (json_count_at(t->longest, "ns") >= NS_PER_S) {
		buf_addf(&text, "%sthe longest time without a write under one fault was %.1fs (%s of ",
			 text.len ? "; " : "", seconds_at(t->longest, "ns"), json_text_at(t->longest, "kind"));
		add_names(json_object_get(t->longest, "nodes"), &text);
		buf_addc(&text, ')');
	}
	if (text.len)
		console_add(out, FORM("writes:", .column = sizeof "survived:", .fit = CONSOLE_WRAP), "%s", text.data);
	if (!t->promise_ns)
		add_note(t, out);
	buf_clear(&text);
}

void availability_clear(struct availability_totals *t)
{
	json_decref(t->longest);
	json_decref(t->mild_gaps);
	strvec_clear(&t->spare);
	strvec_clear(&t->vital);
}

/* ---- finds ---- */

static void say_chart(const json_t *failure, struct find_lines *out)
{
	const json_t *writes = json_object_get(failure, "writes");
	struct buf chart = {0};
	json_int_t most = 0;

	for (size_t i = 0; i < json_array_size(writes); i++)
		most = MAX(most, json_integer_value(json_array_get(writes, i)));
	for (size_t i = 0; i < json_array_size(writes); i++) {
		const json_int_t n = json_integer_value(json_array_get(writes, i));

		buf_adds(&chart, n <= 0 ? "." : n > most / 3 ? "#" : "+");
	}
	find_say_as(out, ROLE_WRITES, "%s", chart.len ? chart.data : "");
	find_say_as(out, ROLE_WRITES, "from %.1fs on, %.0fs each: # many succeed, + few, . none",
		    seconds_at(failure, "from_ns"), seconds_at(failure, "step_ns"));
	buf_clear(&chart);
}

void availability_say_failure(const json_t *result, struct find_lines *out)
{
	const json_t *j = json_object_get(result, "availability"), *failure = json_object_get(j, "failure");
	json_t *refusals = json_object_get(failure, "refusals");
	struct buf healthy = {0};
	char promise[32];

	if (!failure)
		return;
	duration_print(json_count_at(j, "promise_ns"), promise, sizeof promise);
	add_names(json_object_get(failure, "healthy"), &healthy);
	find_say_as(out, ROLE_WRITES, "must resume within %s under one fault, and go on; healthy: %s", promise,
		    healthy.len ? healthy.data : "no other node");
	say_chart(failure, out);
	for (void *at = json_object_iter(refusals); at; at = json_object_iter_next(refusals, at)) {
		find_say_as(out, ROLE_WRITES, "the client of %s: %s", json_object_iter_key(at),
			    json_string_value(json_object_iter_value(at)) ?: "");
		out->v[out->n - 1].rank = RANK_MORE_CAUSE;
		out->v[out->n - 1].is_quotation = true;
	}
	buf_clear(&healthy);
}
