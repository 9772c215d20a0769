#include "workload/protocol.h"

#include "base/env.h"
#include "base/parse/json_get.h"
#include "base/mem.h"
#include "vclock/clock.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Maelstrom's error codes. */
enum { CODE_NOT_SUPPORTED = 10, CODE_NOT_LEADER = 11, CODE_NO_SUCH_KEY = 20, CODE_CONFLICT = 22 };
static const int64_t definite_codes[] = {
	1, CODE_NOT_SUPPORTED, CODE_NOT_LEADER, 12, 14, CODE_NO_SUCH_KEY, 21, CODE_CONFLICT, 30};

static int append_text(const char *text, size_t n, void *out)
{
	buf_add(out, text, n);
	return 0;
}

void buf_add_json(struct buf *out, const json_t *value)
{
	ENSURE(!json_dump_callback(value, append_text, out, JSON_COMPACT | JSON_ENCODE_ANY));
}

static const char *type_of(const json_t *request)
{
	return json_string_value(json_object_get(request, "type"));
}

/* ---- requests ---- */

const char *request_type(const json_t *request)
{
	return type_of(request);
}

/* Gives a request of log the form of Maelstrom's, in which keys are strings and most requests can have several. */
static void use_log_form(json_t *body)
{
	char key[24];

	json_object_del(body, "keeps"); /* only the history needs it, also in a watch */
	snprintf(key, sizeof key, "%" PRId64, json_number_at(body, "key"));
	if (request_is(body, "send")) {
		json_object_set_new(body, "key", json_string(key));
		return;
	}
	if (request_is(body, "list_committed_offsets"))
		json_object_set_new(body, "keys", json_pack("[s]", key));
	else if (json_object_get(body, "offset"))
		json_object_set_new(body, "offsets", json_pack("{sO}", key, json_object_get(body, "offset")));
	else
		return;
	json_object_del(body, "key");
	json_object_del(body, "offset");
}

void request_line(const json_t *request, int64_t msg_id, struct buf *line)
{
	json_t *body = json_pack("{sssI}", "type", type_of(request), "msg_id", (json_int_t)msg_id);

	json_object_update_missing(body, (json_t *)request);
	use_log_form(body);
	buf_add_json(line, body);
	buf_adds(line, "\n");
	json_decref(body);
}

void request_add_member(const json_t *request, const char *name, struct buf *out)
{
	if (json_is_string(json_object_get(request, name)))
		buf_adds(out, json_text_at(request, name));
	else
		buf_addf(out, "%" PRId64, json_number_at(request, name));
}

static json_t *without_text(const json_t *request)
{
	const int64_t write = kv_value_label(json_object_get(request, "value")).write;
	json_t *copy = json_copy((json_t *)request);

	json_object_del(copy, "payload");
	if (write)
		json_object_set_new(copy, "value", json_integer(write));
	return copy;
}

void request_describe(const json_t *request, struct buf *out)
{
	json_t *brief = without_text(request);

	use_log_form(brief);
	buf_add_json(out, brief);
	json_decref(brief);
}

void request_variables(const json_t *request, struct strvec *env)
{
	static const struct {
		const char *member, *variable;
	} names[] = {{"key", "KEY"},   {"value", "VALUE"}, {"element", "VALUE"},  {"delta", "VALUE"},
		     {"from", "FROM"}, {"to", "TO"},       {"payload", "PAYLOAD"}};

	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		struct buf assignment = {0};

		if (!json_object_get(request, names[i].member))
			continue;
		buf_addf(&assignment, "%s=", names[i].variable);
		request_add_member(request, names[i].member, &assignment);
		env_put(env, assignment.data);
		buf_clear(&assignment);
	}
}

static size_t count_read_steps(const json_t *request)
{
	const json_t *steps = json_object_get(request, "txn");
	size_t reads = 0;

	for (size_t i = 0; i < json_array_size(steps); i++)
		reads += !strcmp(json_string_value(json_array_get(json_array_get(steps, i), 0)), "r");
	return reads;
}

bool request_only_reads(const json_t *request)
{
	if (request_is(request, "txn"))
		return count_read_steps(request) == json_array_size(json_object_get(request, "txn"));
	return request_is(request, "read") || request_is(request, "poll") || request_is(request, "watch") ||
	       request_is(request, "list_committed_offsets");
}

bool request_observes(const json_t *request)
{
	return request_only_reads(request) || request_is(request, "dequeue") || request_is(request, "generate") ||
	       request_is(request, "acquire") || count_read_steps(request);
}

bool answer_proves_no_write(const json_t *request, const struct answer *answer)
{
	if (request_is(request, "acquire") || request_is(request, "renew"))
		return answer->is_conflict;
	return request_is(request, "compact") || (request_is(request, "dequeue") && json_is_null(answer->result));
}

/* ---- answers ---- */

static struct answer malformed(const char *expected)
{
	return (struct answer){.outcome = OUTCOME_UNKNOWN, .malformed = expected};
}

/* The answer reports a success, but its result is none that a write can have stored. */
static struct answer bad_result(const json_t *request, const char *expected)
{
	struct answer answer = malformed(expected);

	answer.corrupt = request_observes(request) && !request_is(request, "generate");
	return answer;
}

static struct answer bad_text(const json_t *request, const json_t *value)
{
	struct answer answer = bad_result(request, "the text that was written, or null if there is none");

	if (json_is_string(value)) /* anything else is more likely a mistake of the client */
		answer.damage = kv_value_damage(value, json_number_at(request, "key"));
	return answer;
}

/*
 * Returns a copy of the value in which each payload is replaced by the number of its write. It adds the length of the
 * payloads to found->text_bytes, and stores the first damage in found->damage.
 */
static json_t *without_payloads(const json_t *value, int64_t key, struct answer *found)
{
	const int64_t write = kv_value_label(value).write;
	json_t *copy, *member;
	const char *name;

	if (write) {
		found->text_bytes += (int64_t)json_string_length(value);
		if (!found->damage.heading)
			found->damage = kv_value_damage(value, key);
		return json_integer(write);
	}
	copy = json_copy((json_t *)value);
	for (size_t i = 0; i < json_array_size(value); i++)
		json_array_set_new(copy, i, without_payloads(json_array_get(value, i), key, found));
	json_object_foreach((json_t *)value, name, member)
	{
		json_object_set_new(copy, name, without_payloads(member, key, found));
	}
	return copy;
}

/* Returns the result of a poll or a dequeue, which may have returned payloads. Otherwise it is as kind->result(). */
static json_t *result_of_payloads(const struct workload_kind *kind, const json_t *request, const json_t *value,
				  struct answer *found)
{
	json_t *numbers = without_payloads(value, json_number_at(request, "key"), found);
	json_t *result = found->damage.heading ? nullptr : kind->result(request, numbers);

	json_decref(numbers);
	return result;
}

struct answer answer_of_value(const struct workload_kind *kind, const json_t *request, const json_t *value)
{
	struct answer answer = {.outcome = OUTCOME_OK};

	if (kind->has_payloads && request_observes(request)) {
		answer.result = result_of_payloads(kind, request, value, &answer);
	} else {
		answer.result = kind->result(request, value);
		answer.text_bytes = kind->has_texts ? (int64_t)json_string_length(value) : 0;
	}
	if (answer.result)
		return answer;
	if (answer.damage.heading) {
		struct answer damaged = bad_result(request, "the payload that was written, or the number of its write");

		damaged.damage = answer.damage;
		return damaged;
	}
	if (kind->answer_form)
		return bad_result(request, kind->answer_form);
	if (kind->has_texts)
		return bad_text(request, value);
	if (request_is(request, "txn"))
		return bad_result(request, "the request's steps, with only the values of its reads filled in");
	return bad_result(request, request_is(request, "generate")
					   ? "an id"
					   : "whole numbers in the form that the workload reads");
}

static struct answer answer_of_error(const struct workload_kind *kind, const json_t *request, const json_t *code)
{
	const int64_t number = json_integer_value(code);

	if (code && !json_is_integer(code))
		return malformed("a whole number as \"code\"");
	if (number == CODE_NO_SUCH_KEY && (request_is(request, "read") || request_is(request, "delete")))
		return answer_of_value(kind, request, NULL);
	if ((number == CODE_NO_SUCH_KEY || number == CODE_CONFLICT) && request_is(request, "release"))
		return answer_of_value(kind, request, NULL);
	for (size_t i = 0; i < ARRAY_LEN(definite_codes); i++)
		if (definite_codes[i] == number)
			return (struct answer){.outcome = OUTCOME_FAILED,
					       .unsupported = number == CODE_NOT_SUPPORTED,
					       .is_not_leader = number == CODE_NOT_LEADER,
					       .is_conflict = number == CODE_CONFLICT || number == CODE_NO_SUCH_KEY};
	return (struct answer){.outcome = OUTCOME_UNKNOWN};
}

static struct answer answer_of_body(const struct workload_kind *kind, const json_t *request, int64_t msg_id,
				    const json_t *body)
{
	const char *type = type_of(body), *asked = type_of(request);
	const json_t *in_reply_to = json_object_get(body, "in_reply_to"), *value;
	const size_t n = strlen(asked);

	if (!type)
		return malformed("one JSON object with a \"type\"");
	if (in_reply_to && json_integer_value(in_reply_to) != msg_id)
		return malformed("the request's \"msg_id\" as \"in_reply_to\"");
	if (!strcmp(type, "error"))
		return answer_of_error(kind, request, json_object_get(body, "code"));
	if (strncmp(type, asked, n) != 0 || strcmp(type + n, "_ok") != 0)
		return malformed("the request's type with \"_ok\" appended, or the type \"error\"");
	if (kind->answer_form)
		return answer_of_value(kind, request, body);
	if (request_is(request, "txn") || request_is(request, "generate")) {
		value = json_object_get(body, request_is(request, "txn") ? "txn" : "id");
		return answer_of_value(kind, request, value);
	}
	/* A misspelt member must not pass for an empty store. */
	value = json_object_get(body, "value");
	if (!value && request_observes(request))
		return malformed("a \"value\", which is null if there is none");
	return answer_of_value(kind, request, value);
}

/* Damaged data, such as zero bytes, can make a line invalid JSON. A line that a crash has cut lacks its last brace. */
static bool is_whole_success(const json_t *request, const char *line, size_t len)
{
	char type[32];
	int64_t depth = 0;

	snprintf(type, sizeof type, "\"%s_ok\"", type_of(request));
	for (size_t i = 0; i < len; i++)
		depth += (line[i] == '{') - (line[i] == '}');
	return memmem(line, len, type, strlen(type)) && *line == '{' && depth <= 0;
}

struct answer answer_of_line(const struct workload_kind *kind, const json_t *request, int64_t msg_id, const char *line,
			     size_t len)
{
	json_t *body = json_loadb(line, len, JSON_REJECT_DUPLICATES | (kind->has_texts ? JSON_ALLOW_NUL : 0), NULL);
	struct answer answer = answer_of_body(kind, request, msg_id, body);

	if (!body && is_whole_success(request, line, len))
		return bad_result(request, answer.malformed);
	answer.renewed = !answer.malformed && json_flag_at(body, "renewed");
	json_decref(body);
	return answer;
}

/* NULL: a word is not UTF-8. */
static json_t *words_of(const char *text, size_t len)
{
	json_t *words = json_array();

	for (size_t at = 0, end; at < len; at = end + 1) {
		for (end = at; end < len && !isspace((unsigned char)text[end]);)
			end++;
		if (end > at && json_array_append_new(words, json_stringn(text + at, end - at)) < 0) {
			json_decref(words);
			return NULL;
		}
	}
	return words;
}

static struct answer answer_of_words(const struct workload_kind *kind, const json_t *request, const json_t *words)
{
	const char *word = json_array_size(words) == 1 ? json_string_value(json_array_get(words, 0)) : "";

	if (request_is(request, "cas")) {
		if (!strcmp(word, "0") || !strcmp(word, "false"))
			return (struct answer){.outcome = OUTCOME_FAILED};
		if (strcmp(word, "1") != 0 && strcmp(word, "true") != 0)
			return malformed("1 or true if it swapped, and 0 or false if not");
	}
	if (!request_observes(request))
		return answer_of_value(kind, request, NULL);
	if (!words || (json_array_size(words) > 1 && !kind->reads_words))
		return bad_result(request, kind->reads_words ? "whole numbers" : "one word at most");
	return answer_of_value(kind, request, kind->reads_words ? words : json_array_get(words, 0));
}

json_t *value_of_output(const char *output, size_t len)
{
	while (len && isspace((unsigned char)output[len - 1]))
		len--;
	return len ? json_stringn_nocheck(output, len) : json_null();
}

struct answer answer_of_output(const struct workload_kind *kind, const json_t *request, const char *output, size_t len)
{
	json_t *value = kind->has_texts ? value_of_output(output, len) : words_of(output, len);
	const struct answer answer =
		kind->has_texts ? answer_of_value(kind, request, value) : answer_of_words(kind, request, value);

	json_decref(value);
	return answer;
}

/* ---- the history ---- */

static json_t *element_as_string(const json_t *value)
{
	return json_is_null(value) ? json_string("") : json_sprintf("%" JSON_INTEGER_FORMAT, json_integer_value(value));
}

static json_t *history_value(const json_t *value, unsigned flags)
{
	json_t *strings;

	if (!(flags & MODEL_STRINGS))
		return json_deep_copy(value);
	if (!json_is_array(value))
		return element_as_string(value);
	strings = json_array();
	for (size_t i = 0; i < json_array_size(value); i++)
		json_array_append_new(strings, element_as_string(json_array_get(value, i)));
	return strings;
}

static json_t *history_input(const json_t *request, unsigned flags)
{
	static const char *const members[] = {"value", "element", "delta", "txn", "msg", "offset", "revision"};
	json_t *from = json_object_get(request, "from"), *to = json_object_get(request, "to");
	const int64_t ttl_ms = json_number_at(request, "ttl_ms");

	if (request_is(request, "cas"))
		return json_pack("[OO]", from, to);
	if (request_is(request, "transfer"))
		return json_pack("{sOsOsO}", "from", from, "to", to, "amount", json_object_get(request, "amount"));
	if (json_object_get(request, "keeps"))
		return json_pack("{sOsO}", "from",
				 json_object_get(request, "offset") ?: json_object_get(request, "revision"), "keeps",
				 json_object_get(request, "keeps"));
	if (json_object_get(request, "owner"))
		return json_pack("{sOso*}", "client", json_object_get(request, "owner"), "ttl",
				 ttl_ms ? json_integer(ttl_ms * NS_PER_MS) : NULL);
	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		if (json_object_get(request, members[i]))
			return history_value(json_object_get(request, members[i]), flags);
	return request_is(request, "delete") ? history_value(json_null(), flags) : json_null();
}

static char *text_of(json_t *message)
{
	struct buf text = {0};

	buf_add_json(&text, message);
	json_decref(message);
	return text.data;
}

char *invocation_message(const json_t *request, unsigned flags, int64_t process)
{
	const json_t *key = json_object_get(request, "key");
	const char *function = type_of(request);
	json_t *brief = without_text(request), *input = history_input(brief, flags);

	json_decref(brief);
	if (flags & MODEL_PUT_GET)
		function = request_is(request, "read") ? "get" : "put";
	return text_of(json_pack("{sssIsssoso}", "type", "invoke", "process", (json_int_t)process, "f", function, "key",
				 key ? element_as_string(key) : json_null(), "value", input));
}

char *completion_message(const json_t *request, unsigned flags, int64_t id, const struct answer *answer)
{
	static const char *const types[] = {[OUTCOME_OK] = "ok", [OUTCOME_FAILED] = "fail", [OUTCOME_UNKNOWN] = "info"};
	json_t *message = json_pack("{sssI}", "type", types[answer->outcome], "id", (json_int_t)id);

	if (answer->result && (request_observes(request) || request_is(request, "txn") || flags & MODEL_RESULTS))
		json_object_set_new(message, "value", history_value(answer->result, flags));
	return text_of(message);
}
