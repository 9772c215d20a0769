/*
 * A read counts as undone by a power loss only if all of these hold:
 * 1. It changes nothing, and the node that lost power had answered it after a crash.
 * 2. It shows a change that was never acknowledged.
 * 3. The node made a file operation while that change was in progress and before the crash, which the power loss took.
 * 4. It shows no unacknowledged change from after the crash. That would be a dirty read.
 * 5. The history up to the power loss is valid with the read.
 */
#include "run/result/undone.h"

#include "base/mem.h"
#include "base/parse/json_get.h"

#include <stdlib.h>
#include <string.h>

struct operation {
	const json_t *call;
	json_t *end; /* NULL: it was never completed */
	int64_t call_ns, end_ns;
	enum { UNKNOWN, ACKNOWLEDGED, FAILED } outcome;
	bool only_reads;
	bool is_undone;
};

struct recorded {
	json_t *events;
	struct operation *op; /* by id, which is the order of their calls */
	size_t n;
};

/* ---- the history ---- */

static json_t *parse_lines(const struct buf *text)
{
	json_t *all = json_array();

	for (const char *line = text->data, *end; line && (end = strchr(line, '\n')); line = end + 1)
		json_array_append_new(all, json_loadb(line, (size_t)(end - line), JSON_ALLOW_NUL, NULL));
	return all;
}

static bool is_named(const struct operation *op, const char *name)
{
	return !strcmp(json_text_at(op->call, "f"), name);
}

static const json_t *input_of(const struct operation *op)
{
	return json_object_get(op->call, "value");
}

static const json_t *output_of(const struct operation *op)
{
	return json_object_get(op->end, "value");
}

/* A step of a transaction is [name, key, value]. */
static bool is_reading_step(const json_t *step)
{
	return !strcmp(json_string_value(json_array_get(step, 0)) ?: "", "r");
}

static bool only_reads(const struct operation *op)
{
	if (!is_named(op, "txn"))
		return is_named(op, "read") || is_named(op, "get") || is_named(op, "poll") ||
		       is_named(op, "list_committed_offsets");
	for (size_t i = 0; i < json_array_size(input_of(op)); i++)
		if (!is_reading_step(json_array_get(input_of(op), i)))
			return false;
	return true;
}

/* Returns false if jansson cannot represent every event, as with an integer beyond 64 bits. */
static bool read_history(struct recorded *h, const struct undone_search *search)
{
	h->events = parse_lines(search->history);
	h->n = search->ops->n;
	h->op = xnewn(struct operation, h->n + 1);
	if (json_array_size(h->events) != search->ops->index)
		return false;
	for (size_t i = 0; i < json_array_size(h->events); i++) {
		json_t *event = json_array_get(h->events, i);
		const char *type = json_text_at(event, "type");
		const size_t id = (size_t)json_number_at(event, "id");
		struct operation *op = &h->op[id];

		ENSURE(id < h->n);
		if (!strcmp(type, "invoke")) {
			*op = (struct operation){event, .call_ns = json_number_at(event, "time"), .end_ns = INT64_MAX};
			op->only_reads = only_reads(op);
		} else {
			op->end = event;
			op->end_ns = json_number_at(event, "time");
			op->outcome = !strcmp(type, "ok") ? ACKNOWLEDGED : !strcmp(type, "fail") ? FAILED : UNKNOWN;
		}
	}
	return true;
}

/* Replaces *out by the events up to a time. A read that is marked as undone has failed there, so a check ignores it. */
static void write_history(const struct recorded *h, int64_t until_ns, struct buf *out)
{
	buf_reset(out);
	for (size_t i = 0; i < json_array_size(h->events); i++) {
		json_t *event = json_array_get(h->events, i), *copy;
		const struct operation *op = &h->op[json_number_at(event, "id")];
		char *line;

		if (json_number_at(event, "time") > until_ns)
			break;
		copy = json_copy(event);
		if (op->is_undone && event == op->end) {
			json_object_set_new(copy, "type", json_string("fail"));
			json_object_set(copy, "value", json_object_get(op->call, "value"));
		}
		line = json_dumps(copy, JSON_COMPACT);
		ENSURE(line);
		buf_addf(out, "%s\n", line);
		free(line);
		json_decref(copy);
	}
}

/* ---- what a read shows ---- */

static bool have_same_key(const struct operation *a, const struct operation *b)
{
	const json_t *x = json_object_get(a->call, "key"), *y = json_object_get(b->call, "key");

	return x == y || json_equal(x, y);
}

static bool has_element(const json_t *list, const json_t *element)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (json_equal(json_array_get(list, i), element))
			return true;
	return false;
}

/* Returns the value that the change gives to a register, or NULL if it is no such change. */
static const json_t *replacing_value(const struct operation *change)
{
	if (is_named(change, "cas"))
		return json_array_get(input_of(change), 1);
	if (is_named(change, "commit_offsets"))
		return input_of(change);
	return is_named(change, "write") || is_named(change, "put") || is_named(change, "delete") ? input_of(change)
												  : NULL;
}

/* Returns the step of the transaction `read` that has returned what the transaction `change` wrote, or NULL. */
static const json_t *showing_step(const struct operation *read, const struct operation *change)
{
	for (size_t i = 0; i < json_array_size(output_of(read)); i++)
		for (size_t k = 0; k < json_array_size(input_of(change)); k++) {
			const json_t *got = json_array_get(output_of(read), i),
				     *put = json_array_get(input_of(change), k);
			const json_t *result = json_array_get(got, 2), *value = json_array_get(put, 2);

			if (!is_reading_step(put) && json_equal(json_array_get(got, 1), json_array_get(put, 1)) &&
			    (json_equal(result, value) || has_element(result, value)))
				return got;
		}
	return NULL;
}

static bool has_message(const struct operation *poll, const json_t *message)
{
	const json_t *messages = json_object_get(output_of(poll), "messages") ?: output_of(poll);

	for (size_t i = 0; i < json_array_size(messages); i++)
		if (json_equal(json_array_get(json_array_get(messages, i), 1), message))
			return true;
	return false;
}

/* Returns whether the read's result may come from the change. The sum of a counter may include any addition. */
static bool shows(const struct operation *read, const struct operation *change)
{
	if (change->only_reads || change->call_ns > read->end_ns || !have_same_key(read, change))
		return false;
	if (is_named(change, "txn"))
		return showing_step(read, change) != NULL;
	if (is_named(change, "send"))
		return has_message(read, input_of(change));
	if (is_named(change, "add"))
		return json_is_integer(output_of(read)) || has_element(output_of(read), input_of(change));
	return json_equal(output_of(read), replacing_value(change));
}

/* ---- the rule ---- */

/*
 * Returns until when a node may have worked on a change without an outcome. A stalled node can still do so after the
 * client's timeout, but it has caught up once it acknowledges a later change.
 */
static int64_t in_progress_until(const struct recorded *h, const struct operation *change)
{
	for (const struct operation *later = change + 1; later < h->op + h->n; later++)
		if (later->call_ns >= change->end_ns && later->outcome == ACKNOWLEDGED && !later->only_reads)
			return later->end_ns;
	return INT64_MAX;
}

/* Returns whether the power loss lost or tore a file operation that its node had made in this period. */
static bool took_operation(const json_t *loss, int64_t from_ns, int64_t to_ns)
{
	const json_t *ops = json_object_get(loss, "operations");

	for (size_t i = 0; i < json_array_size(ops); i++) {
		const json_t *op = json_array_get(ops, i);
		const int64_t at_ns = json_number_at(op, "at_ns");

		if (at_ns >= from_ns && at_ns <= to_ns && strcmp(json_text_at(op, "fate"), "reordered") != 0)
			return true;
	}
	return false;
}

/*
 * Returns whether the read is of a counter, and its result needs no unacknowledged addition from after the crash. Such
 * an addition is often in progress when the power fails, and does not make the read a dirty one.
 */
static bool is_sum_of_other_additions(const struct recorded *h, const struct operation *read, int64_t crashed_ns)
{
	double sum = 0;

	if (!json_is_integer(output_of(read)))
		return false;
	for (const struct operation *add = h->op; add < h->op + h->n; add++) {
		if (!is_named(add, "add") || add->outcome == FAILED || !have_same_key(read, add))
			continue;
		if (json_number_value(input_of(add)) < 0) /* the sum would be no upper bound */
			return false;
		if (add->call_ns <= (add->outcome == ACKNOWLEDGED ? read->end_ns : crashed_ns))
			sum += json_number_value(input_of(add));
	}
	return json_number_value(output_of(read)) <= sum;
}

/*
 * Returns the change that the read shows and the power loss may have undone, or NULL. The node's last crash before its
 * answer was at `crashed_ns`.
 */
static const struct operation *undone_change(const struct recorded *h, const struct operation *read, const json_t *loss,
					     int64_t crashed_ns)
{
	const struct operation *undone = NULL;

	for (const struct operation *change = h->op; change < h->op + h->n; change++) {
		const bool follows_crash = change->call_ns > crashed_ns;

		/* A read that misses an acknowledged overwrite is stale, also if an earlier delete was unsynced. */
		if (follows_crash && change->outcome == ACKNOWLEDGED && change->end_ns < read->call_ns &&
		    replacing_value(change) && !is_named(read, "poll") && have_same_key(read, change) &&
		    !shows(read, change))
			return NULL;
		if (change->outcome != UNKNOWN || !shows(read, change))
			continue;
		if (follows_crash && is_named(change, "add") && is_sum_of_other_additions(h, read, crashed_ns))
			continue;
		if (follows_crash)
			return NULL;
		if (took_operation(loss, change->call_ns, MIN(in_progress_until(h, change), crashed_ns)))
			undone = change;
	}
	return undone;
}

static void add_value(struct buf *out, const json_t *value)
{
	enum { SHOWN_MAX = 40 };
	char *text = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY | JSON_ENSURE_ASCII);
	const char *shown = json_string_length(value) && !strchr(text, '\\') ? json_string_value(value) : text;

	if (json_is_null(value))
		shown = "nil";
	buf_addf(out, "%.*s%s", SHOWN_MAX, shown, strlen(shown) > SHOWN_MAX ? "..." : "");
	free(text);
}

static void describe(const struct operation *read, const struct operation *change, struct buf *out)
{
	const json_t *step = is_named(change, "txn") ? showing_step(read, change) : NULL;
	const json_t *key = step ? json_array_get(step, 1) : json_object_get(read->call, "key");
	const json_t *result = step ? json_array_get(step, 2) : output_of(read);

	buf_reset(out);
	buf_adds(out, key ? "key " : "a read");
	if (key)
		add_value(out, key);
	if (json_is_array(result) || is_named(change, "add")) {
		buf_adds(out, json_is_array(result) ? " returned an element" : " counted an addition");
	} else {
		buf_adds(out, " returned ");
		add_value(out, result);
	}
}

/* Marks the reads that this power loss may have undone, and describes the last one. */
static void mark_reads(struct recorded *h, const struct undone_search *search, const json_t *loss,
		       struct buf *description)
{
	const int64_t lost_ns = json_number_at(loss, "at_ns");
	bool has_checked = false;

	for (size_t id = 0; id < h->n && h->op[id].call_ns <= lost_ns; id++) {
		const struct logged_op *logged = &search->ops->op[id];
		struct operation *read = &h->op[id];
		const struct operation *change;

		if (!read->only_reads || read->outcome != ACKNOWLEDGED || read->is_undone || !logged->server ||
		    strcmp(logged->server, json_text_at(loss, "node")) != 0 ||
		    !(change = undone_change(h, read, loss, logged->server_crashed_ns)))
			continue;
		if (!has_checked) {
			struct buf before = {0};

			write_history(h, lost_ns, &before);
			has_checked = search->is_valid(search->ctx, &before);
			buf_clear(&before);
		}
		if (!has_checked)
			return;
		read->is_undone = true;
		describe(read, change, description);
	}
}

bool undone_reads_possible(const struct undone_search *search)
{
	for (size_t id = 0; search->disks->len && id < search->ops->n; id++)
		if (search->ops->op[id].server)
			return true;
	return false;
}

bool undone_reads_find(const struct undone_search *search, struct undone_reads *found)
{
	struct recorded h = {0};
	json_t *losses;

	*found = (struct undone_reads){0};
	losses = read_history(&h, search) ? parse_lines(search->disks) : NULL;
	for (size_t i = 0; i < json_array_size(losses); i++) {
		const json_t *loss = json_array_get(losses, i);

		if (!json_object_get(loss, "set_back_ns")) /* that also takes operations that were synced */
			mark_reads(&h, search, loss, &found->description);
	}
	if (found->description.len)
		write_history(&h, INT64_MAX, &found->rest);
	json_decref(losses);
	json_decref(h.events);
	free(h.op);
	return found->description.len;
}

void undone_reads_clear(struct undone_reads *found)
{
	buf_clear(&found->rest);
	buf_clear(&found->description);
}
