/*
 * The workload log. Every client is a producer, and a consumer with its own position in each key. A request has one
 * key; protocol.c gives it the form of Maelstrom's workload kafka.
 */
#include "workload/kind.h"

#include "base/mem.h"
#include "base/parse/json_get.h"

#include <inttypes.h>
#include <string.h>

/* Of a consumer's requests, so many in a hundred are of each sort. The others continue at its position. */
enum { RESTART_PERCENT = 10, COMMIT_PERCENT = 30, REWIND_PERCENT = 10 };

/* A consumer that has restarted must first ask for the committed offset. */
enum { POSITION_UNKNOWN = -1 };

static json_t *keyed_request(const char *type, int64_t key, const char *member, int64_t number)
{
	json_t *request = json_pack("{sssI}", "type", type, "key", (json_int_t)key);

	if (member)
		json_object_set_new(request, member, json_integer(number));
	return request;
}

static json_t *log_send(struct generator *g, int64_t key)
{
	return keyed_request("send", key, "msg", ++g->last_value);
}

static json_t *log_poll(const struct generator *g, int64_t key, int64_t offset)
{
	return with_retention(g, keyed_request("poll", key, "offset", offset));
}

static json_t *log_list(int64_t key)
{
	return keyed_request("list_committed_offsets", key, NULL, 0);
}

static json_t *log_probe(struct generator *g)
{
	return log_poll(g, 0, 0);
}

static json_t *log_fill(struct generator *g)
{
	return log_send(g, g->filled % g->keys);
}

static bool has_commits(const struct generator *g)
{
	return generator_offers(g, "commit_offsets") && generator_offers(g, "list_committed_offsets");
}

/* The commits of a key only grow, so it does not matter whether a store keeps the last or the highest. */
static json_t *log_generate(struct generator *g)
{
	const int64_t key = (int64_t)rng_below(&g->rng, (uint64_t)g->keys);
	const int64_t choice = rng_range(&g->rng, 0, 99);
	int64_t *position = &g->client->position[key];

	if (!chooses_read(g))
		return log_send(g, key);
	if (has_commits(g) && (*position == POSITION_UNKNOWN || choice < RESTART_PERCENT))
		return log_list(key);
	*position = MAX(*position, g->key[key].large_fill_end);
	if (has_commits(g) && choice < RESTART_PERCENT + COMMIT_PERCENT && *position > g->key[key].committed_end) {
		g->key[key].committed_end = *position;
		return keyed_request("commit_offsets", key, "offset", *position - 1);
	}
	return log_poll(g, key, choice >= 100 - REWIND_PERCENT ? rng_range(&g->rng, 0, *position) : *position);
}

/* Returns the member that a body has for the request's key, or NULL. */
static const json_t *of_key(const json_t *request, const json_t *body, const char *member)
{
	char name[24];

	snprintf(name, sizeof name, "%" PRId64, json_number_at(request, "key"));
	return json_object_get(json_object_get(body, member), name);
}

/* A misspelt member or key must not pass for an empty log. */
static bool has_only_own_key(const json_t *request, const json_t *body, const char *member)
{
	const json_t *map = json_object_get(body, member);

	return json_is_null(map) ||
	       (json_is_object(map) && json_object_size(map) == (of_key(request, body, member) != NULL));
}

static json_t *log_result(const json_t *request, const json_t *body)
{
	if (request_is(request, "send"))
		return result_position(json_object_get(body, "offset"));
	if (request_is(request, "commit_offsets"))
		return json_null();
	if (!has_only_own_key(request, body, request_is(request, "poll") ? "msgs" : "offsets"))
		return NULL;
	if (request_is(request, "poll"))
		return result_batch(of_key(request, body, "msgs"), 2, "messages",
				    of_key(request, body, "first_offsets"));
	return json_is_null(of_key(request, body, "offsets") ?: json_null())
		       ? json_null()
		       : result_position(of_key(request, body, "offsets"));
}

static void log_completed(struct generator *g, const json_t *request, enum op_outcome outcome, const json_t *result)
{
	const int64_t key = json_number_at(request, "key");
	int64_t *position = g->client->position;

	for (int64_t i = 0; i < g->keys && outcome == OUTCOME_UNKNOWN; i++) /* simrun may replace that client */
		position[i] = POSITION_UNKNOWN;
	if (outcome != OUTCOME_OK)
		return;
	g->key[key].was_written |= request_is(request, "send");
	/* The clients skip such a fill, because reading it once, in the final phase, is costly enough. */
	if (g->is_filling && g->has_large_values)
		g->key[key].large_fill_end = json_integer_value(result) + 1;
	if (request_is(request, "send"))
		g->key[key].seen = json_integer_value(result);
	else if (request_is(request, "poll"))
		position[key] = batch_end(result, "messages", json_number_at(request, "offset"));
	else if (request_is(request, "list_committed_offsets"))
		position[key] = json_is_null(result) ? 0 : json_integer_value(result) + 1;
}

/* A last message in each key makes the polls pass any that are lost before it, which proves the loss. */
static json_t *log_final_write(struct generator *g)
{
	return log_send(g, g->final_writes);
}

/* Returns the first key whose last message lies beyond these positions, or NO_KEY. It appends that message to `what`.
 */
static int64_t key_behind(const struct generator *g, const int64_t *position, struct buf *what)
{
	for (int64_t key = 0; key < g->keys; key++) {
		if (position[key] > g->key[key].seen || !g->key[key].was_written)
			continue;
		if (what)
			buf_addf(what, "the acknowledged message at offset %" PRId64 " of key %" PRId64,
				 g->key[key].seen, key);
		return key;
	}
	return NO_KEY;
}

/* Returns the poll that brings the client nearer to the end of a key. If it has lost its position, that is of the last
 * message. */
static json_t *log_catch_up(const struct generator *g, struct buf *lacking)
{
	const int64_t *position = g->client->position;
	const int64_t key = key_behind(g, position, lacking);

	if (key == NO_KEY)
		return nullptr;
	if (position[key] == POSITION_UNKNOWN)
		return log_poll(g, key, g->key[key].seen);
	return log_poll(g, key, MAX(position[key], g->key[key].large_fill_end));
}

static json_t *log_final_read(struct generator *g, const json_t *results)
{
	const struct final_cursor *cursor = &g->client->final;

	if (cursor->key < g->keys)
		return log_poll(g, cursor->key, cursor->position[cursor->key]);
	return cursor->lists < g->keys && has_commits(g) ? log_list(cursor->lists) : NULL;
}

/* An empty poll ends its key only for this round. */
static bool log_take_final_read(struct generator *g, const json_t *result)
{
	struct final_cursor *cursor = &g->client->final;
	const int64_t from = cursor->position[cursor->key];
	bool is_further;

	if (cursor->key == g->keys) {
		cursor->lists++;
		return false;
	}
	cursor->position[cursor->key] = batch_end(result, "messages", from);
	is_further = cursor->position[cursor->key] > from && generator_takes_step(g);
	cursor->key += !is_further;
	return is_further;
}

static bool log_lacks(const struct generator *g, const json_t *results, struct buf *what)
{
	return key_behind(g, g->client->final.position, what) != NO_KEY;
}

static json_t *log_retry(struct generator *g, const char *type)
{
	return keyed_request(type, 0, strcmp(type, "commit_offsets") ? NULL : "offset", g->key[0].seen);
}

static const char *const commit_types[] = {"commit_offsets", "list_committed_offsets", NULL};

static const struct workload_model log_models[] = {
	{.name = "log", .flags = MODEL_RESULTS},
	{.name = "log-at-least-once", .flags = MODEL_RESULTS},
	{0},
};

const struct workload_kind kind_log = {
	.name = "log",
	.models = log_models,
	.keys = 3,
	.fewest_keys = 1,
	.answer_form = "\"offset\":N to a send, \"msgs\":{\"KEY\":[[OFFSET,MSG],...]} to a poll, or "
		       "\"offsets\":{\"KEY\":N} to a list, with whole numbers from 0",
	.has_payloads = true,
	.optional = commit_types,
	.probe = log_probe,
	.fill = log_fill,
	.generate = log_generate,
	.result = log_result,
	.completed = log_completed,
	.final_write = log_final_write,
	.writes_every_key = true,
	.catch_up = log_catch_up,
	.final_read = log_final_read,
	.take_final_read = log_take_final_read,
	.lacks = log_lacks,
	.reads_differ = true,
	.retried = commit_types,
	.retry = log_retry,
};
