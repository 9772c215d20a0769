/* The workloads of single objects: register, set, counter, queue and ids. */
#include "workload/kind.h"

#include "base/parse/json_get.h"
#include "base/mem.h"

#include <inttypes.h>
#include <stdlib.h>

static json_t *plain_request(const char *type)
{
	return json_pack("{ss}", "type", type);
}

/* ---- register ---- */

static json_t *register_read(int64_t key)
{
	return json_pack("{sssI}", "type", "read", "key", (json_int_t)key);
}

static json_t *register_write(struct generator *g, int64_t key)
{
	return json_pack("{sssIsI}", "type", "write", "key", (json_int_t)key, "value", (json_int_t)++g->last_value);
}

static json_t *register_cas(struct generator *g, int64_t key, int64_t from)
{
	return json_pack("{sssIsIsI}", "type", "cas", "key", (json_int_t)key, "from", (json_int_t)from, "to",
			 (json_int_t)++g->last_value);
}

static json_t *register_probe(struct generator *g)
{
	return register_read(0);
}

/* Unique values show which write a read saw. A cas expects the latest value known, or it would hardly ever succeed. */
static json_t *register_generate(struct generator *g)
{
	const int64_t key = (int64_t)rng_below(&g->rng, (uint64_t)g->keys), seen = g->key[key].seen;

	if (chooses_read(g))
		return register_read(key);
	if (!g->with_cas || !seen || rng_below(&g->rng, 2))
		return register_write(g, key);
	/* No write has the value 0. Otherwise only a race would show a store that swaps without comparing. */
	return register_cas(g, key, g->cas_until_wrong && !--g->cas_until_wrong ? 0 : seen);
}

static json_t *register_result(const json_t *request, const json_t *value)
{
	return request_is(request, "read") ? result_number_or_null(value) : json_null();
}

static void register_completed(struct generator *g, const json_t *request, enum op_outcome outcome,
			       const json_t *result)
{
	const int64_t key = json_number_at(request, "key");

	if (outcome == OUTCOME_FAILED && request_is(request, "cas"))
		g->cas_until_wrong = 0;
	if (outcome != OUTCOME_OK && key == g->unused_key && request_is(request, "cas"))
		g->key[key].seen = 0;
	if (outcome != OUTCOME_OK)
		return;
	if (request_is(request, "read"))
		g->key[key].seen = json_integer_value(result);
	else
		g->key[key].seen = json_number_at(request, request_is(request, "cas") ? "to" : "value");
}

/* It has a key of its own, so it hides no lost write, and no late write can hide it. */
static json_t *register_final_write(struct generator *g)
{
	return register_write(g, g->unused_key);
}

static json_t *register_final_read(struct generator *g, const json_t *results)
{
	const int64_t key = (int64_t)json_array_size(results);

	return key <= g->unused_key ? register_read(key) : NULL;
}

static int64_t register_final_key(const struct generator *g, size_t index)
{
	return (int64_t)index;
}

static bool register_lacks(const struct generator *g, const json_t *results, struct buf *what)
{
	if (!json_is_null(json_array_get(results, (size_t)g->unused_key)))
		return false;
	buf_addf(what, "the acknowledged write of key %" PRId64, g->unused_key);
	return true;
}

/* Returns a cas of a key that no other client changes. After one has failed, a write first makes the value known. */
static json_t *register_retry(struct generator *g, const char *type)
{
	const int64_t seen = g->key[g->unused_key].seen;

	return seen ? register_cas(g, g->unused_key, seen) : register_write(g, g->unused_key);
}

static void register_track(struct generator *g, int64_t process, const json_t *request, enum op_outcome outcome,
			   const json_t *result)
{
	const int64_t key = json_number_at(request, "key");

	if (outcome != OUTCOME_OK)
		return;
	if (request_is(request, "read")) {
		overwrites_read(&g->overwrites, process, key, json_integer_value(result));
	} else if (request_is(request, "cas")) {
		overwrites_read(&g->overwrites, process, key, json_number_at(request, "from"));
		overwrites_write(&g->overwrites, process, key, json_number_at(request, "to"));
	} else {
		overwrites_write(&g->overwrites, process, key, json_number_at(request, "value"));
	}
}

static void register_find_loss(const struct generator *g, const json_t *results, struct buf *what)
{
	for (int64_t key = 0; key < g->keys; key++)
		if (overwrites_find(&g->overwrites, key, json_integer_value(json_array_get(results, (size_t)key)),
				    what))
			return;
}

static const struct workload_model register_models[] = {
	{.name = "cas-register", .flags = MODEL_LINEARIZABLE | MODEL_CAS},
	{.name = "register", .flags = MODEL_LINEARIZABLE},
	{.name = "kv", .flags = MODEL_LINEARIZABLE | MODEL_STRINGS | MODEL_PUT_GET},
	{.name = "causal-register", .flags = MODEL_STRINGS},
	{0},
};

const struct workload_kind kind_register = {
	.name = "register",
	.models = register_models,
	.keys = 3,
	.fewest_keys = 1,
	.shell_ops = 1U << SHELL_READ | 1U << SHELL_WRITE | 1U << SHELL_CAS,
	.probe = register_probe,
	.generate = register_generate,
	.result = register_result,
	.completed = register_completed,
	.final_write = register_final_write,
	.final_read = register_final_read,
	.final_key = register_final_key,
	.retried = (const char *const[]){"cas", NULL},
	.retry = register_retry,
	.lacks = register_lacks,
	.track = register_track,
	.find_loss = register_find_loss,
};

/* ---- set ---- */

static json_t *read_whole(struct generator *g)
{
	return plain_request("read");
}

static json_t *read_whole_once(struct generator *g, const json_t *results)
{
	return json_array_size(results) ? NULL : read_whole(g);
}

static json_t *set_add(struct generator *g)
{
	return json_pack("{sssI}", "type", "add", "element", (json_int_t)++g->last_value);
}

static json_t *set_generate(struct generator *g)
{
	return chooses_read(g) ? read_whole(g) : set_add(g);
}

static int by_value(const void *a, const void *b)
{
	const json_int_t x = *(const json_int_t *)a, y = *(const json_int_t *)b;

	return x < y ? -1 : x > y;
}

/* The elements are sorted, so that equal sets have equal results. */
static json_t *set_result(const json_t *request, const json_t *value)
{
	json_t *elements = request_is(request, "read") ? result_numbers(value) : json_null();
	const size_t n = json_array_size(elements);
	json_int_t *sorted = xnewn(json_int_t, n + 1);

	for (size_t i = 0; i < n; i++)
		sorted[i] = json_integer_value(json_array_get(elements, i));
	qsort(sorted, n, sizeof *sorted, by_value);
	for (size_t i = 0; i < n; i++)
		json_integer_set(json_array_get(elements, i), sorted[i]);
	free(sorted);
	return elements;
}

static void set_completed(struct generator *g, const json_t *request, enum op_outcome outcome, const json_t *result)
{
	if (outcome == OUTCOME_OK && request_is(request, "add"))
		writes_add(g->acknowledged, NO_KEY, json_number_at(request, "element"));
}

static bool set_lacks(const struct generator *g, const json_t *results, struct buf *what)
{
	const json_t *elements = json_array_get(results, 0);
	json_t *shown = json_object();
	bool lacks;

	for (size_t i = 0; i < json_array_size(elements); i++)
		writes_add(shown, NO_KEY, json_integer_value(json_array_get(elements, i)));
	lacks = writes_lack(g->acknowledged, shown, what);
	json_decref(shown);
	return lacks;
}

static const json_t *set_invented(const struct generator *g, const json_t *result)
{
	for (size_t i = 0; i < json_array_size(result); i++) {
		const json_t *element = json_array_get(result, i);

		if (json_integer_value(element) < 1 || json_integer_value(element) > g->last_value)
			return element;
	}
	return NULL;
}

static const struct workload_model set_models[] = {
	{.name = "set", .flags = MODEL_LINEARIZABLE | MODEL_STRINGS},
	{.name = "set-full", .flags = MODEL_STRINGS},
	{.name = "set-final", .flags = MODEL_STRINGS | MODEL_FINAL_READS},
	{0},
};

const struct workload_kind kind_set = {
	.name = "set",
	.models = set_models,
	.shell_ops = 1U << SHELL_READ | 1U << SHELL_ADD,
	.reads_words = true,
	.probe = read_whole,
	.generate = set_generate,
	.result = set_result,
	.completed = set_completed,
	.final_write = set_add,
	.final_read = read_whole_once,
	.lacks = set_lacks,
	.invented = set_invented,
};

/* ---- counter ---- */

/* With equal increments, the checker needs no search however many have an unknown outcome. */
static json_t *counter_add(struct generator *g)
{
	g->adds_sent++;
	return json_pack("{sssi}", "type", "add", "delta", 1);
}

static json_t *counter_generate(struct generator *g)
{
	return chooses_read(g) ? read_whole(g) : counter_add(g);
}

static json_t *counter_result(const json_t *request, const json_t *value)
{
	if (!request_is(request, "read"))
		return json_null();
	return !value || json_is_null(value) ? json_integer(0) : result_number(value);
}

static void counter_completed(struct generator *g, const json_t *request, enum op_outcome outcome, const json_t *result)
{
	if (outcome == OUTCOME_OK && request_is(request, "add"))
		writes_add(g->acknowledged, NO_KEY, ++g->last_value);
}

static bool counter_lacks(const struct generator *g, const json_t *results, struct buf *what)
{
	const int64_t count = json_integer_value(json_array_get(results, 0));
	const int64_t acknowledged = (int64_t)json_object_size(g->acknowledged);

	if (count < acknowledged)
		buf_addf(what, "acknowledged adds: it counts %" PRId64 " of %" PRId64, count, acknowledged);
	return count < acknowledged;
}

static const json_t *counter_invented(const struct generator *g, const json_t *result)
{
	return json_integer_value(result) < 0 || json_integer_value(result) > g->adds_sent ? result : NULL;
}

static const struct workload_model counter_models[] = {
	{.name = "counter", .flags = MODEL_LINEARIZABLE},
	{.name = "counter-bounds"},
	{.name = "counter-final", .flags = MODEL_FINAL_READS, .checked_as = "counter-bounds"},
	{0},
};

const struct workload_kind kind_counter = {
	.name = "counter",
	.models = counter_models,
	.shell_ops = 1U << SHELL_READ | 1U << SHELL_ADD,
	.probe = read_whole,
	.generate = counter_generate,
	.result = counter_result,
	.completed = counter_completed,
	.final_write = counter_add,
	.final_read = read_whole_once,
	.lacks = counter_lacks,
	.invented = counter_invented,
};

/* ---- queue ---- */

static json_t *queue_enqueue(struct generator *g)
{
	return json_pack("{sssI}", "type", "enqueue", "value", (json_int_t)++g->last_value);
}

static json_t *queue_generate(struct generator *g)
{
	return chooses_read(g) ? plain_request("dequeue") : queue_enqueue(g);
}

static json_t *queue_result(const json_t *request, const json_t *value)
{
	return request_is(request, "dequeue") ? result_number_or_null(value) : json_null();
}

static void queue_completed(struct generator *g, const json_t *request, enum op_outcome outcome, const json_t *result)
{
	/* A dequeue may return an element before its enqueue is acknowledged, and it is then no longer due. */
	if (request_is(request, "enqueue")) {
		const int64_t value = json_number_at(request, "value");

		if (outcome == OUTCOME_OK && !writes_have(g->delivered, NO_KEY, value))
			writes_add(g->acknowledged, NO_KEY, value);
	} else if (json_is_integer(result)) {
		writes_add(g->delivered, NO_KEY, json_integer_value(result));
		writes_remove(g->acknowledged, NO_KEY, json_integer_value(result));
	} else {
		g->unknown_dequeues += outcome == OUTCOME_UNKNOWN;
	}
}

/* Dequeues until the queue is empty. One that never is, because it delivers again and again, ends too. */
static json_t *queue_final_read(struct generator *g, const json_t *results)
{
	const size_t n = json_array_size(results);

	if ((n && json_is_null(json_array_get(results, n - 1))) || (int64_t)n > 2 * g->last_value)
		return NULL;
	return plain_request("dequeue");
}

/* Returns whether a final dequeue has got further through a fill, which may take longer to drain than -within. */
static bool queue_take_final_read(struct generator *g, const json_t *result)
{
	return g->filled && json_is_integer(result) && generator_takes_step(g);
}

static bool queue_lacks(const struct generator *g, const json_t *results, struct buf *what)
{
	return (int64_t)json_object_size(g->acknowledged) > g->unknown_dequeues &&
	       writes_lack(g->acknowledged, NULL, what);
}

static const struct workload_model queue_models[] = {
	{.name = "queue", .flags = MODEL_LINEARIZABLE | MODEL_STRINGS},
	{.name = "total-queue", .flags = MODEL_STRINGS},
	{0},
};

const struct workload_kind kind_queue = {
	.name = "queue",
	.models = queue_models,
	.shell_ops = 1U << SHELL_ENQUEUE | 1U << SHELL_DEQUEUE,
	.has_payloads = true,
	.probe = queue_enqueue, /* each dequeue with an unknown outcome would excuse a lost element */
	.fill = queue_enqueue,
	.generate = queue_generate,
	.result = queue_result,
	.completed = queue_completed,
	.final_write = queue_enqueue,
	.final_read = queue_final_read,
	.take_final_read = queue_take_final_read,
	.lacks = queue_lacks,
	.reads_differ = true,
};

/* ---- ids ---- */

static json_t *ids_generate(struct generator *g)
{
	return plain_request("generate");
}

static json_t *ids_result(const json_t *request, const json_t *value)
{
	return json_is_null(value) ? NULL : json_deep_copy(value);
}

static json_t *ids_final_read(struct generator *g, const json_t *results)
{
	return json_array_size(results) ? NULL : ids_generate(g);
}

static const struct workload_model ids_models[] = {{.name = "ids"}, {0}};

const struct workload_kind kind_ids = {
	.name = "ids",
	.models = ids_models,
	.shell_ops = 1U << SHELL_GENERATE,
	.probe = ids_generate,
	.generate = ids_generate,
	.result = ids_result,
	.final_write = ids_generate,
	.final_read = ids_final_read,
	.reads_differ = true,
};
