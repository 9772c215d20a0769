/* Which write answers which, in a stored conversation and in a hunt's log. Also the facts of older files. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/result/conversation/compare.h"
#include "run/result/conversation/exchanges.h"
#include "run/result/conversation/records.h"
#include "run/result/gave_up.h"
#include "search/hunt/messages/log_pairs.h"

/*
 * A word is an event: > and < are the writes of the client and of the server, } and { those on another connection, c is
 * the connect, x and X are their closes, and _ is a gap. Each digit is a record with that exchange. After it, w makes
 * it write, e an error, and p a push. The results have a character for each event: the index of another, or - for none.
 */
static const struct row {
	const char *events, *requests, *answers, *rests;
} rows[] = {
	{">1 >2 >3 <3 <1 <2", "---201", "453---", "------"},
	{">1 }1 {1 <1", "--10", "32--", "----"},
	{">1 >2 >1 <1 <2 <1", "---212", "343---", "2--5--"},
	{">1 >2 <12e", "--1", "22-", "---"},
	{">12w <1 <2", "-00", "2--", "---"},
	{">1 <1 >1 <1", "-0-2", "1-3-", "----"},
	{">1 <0p >1p <0p1", "--00", "3---", "----"},
	{"> >1 >2 < <1", "---11", "33---", "1--4-"},
	{">0 >0 <0 <0 >0 <0", "--11-4", "22--5-", "1-3---"},
	{">1 <0", "-0", "1-", "--"},
	{">1 <1 <0", "-00", "1--", "---"},
	{">1 _ <1", "---", "---", "---"},
	{"c <0p >1 >2 <2 x X <1", "-0--3332", "1-64----", "--------"},
};

static struct records records_of(const char *word)
{
	struct records all = {0};

	for (const char *at = word + 1; *at > ' '; at++)
		if (*at <= '9')
			records_add(&all, &(struct decoded_message){
						  at[1] == 'p'          ? DECODED_PUSH
						  : strchr("<{", *word) ? DECODED_REPLY
									: DECODED_REQUEST,
						  (uint32_t)(*at - '0'), at[1] == 'e' ? REPLY_TRY_AGAIN : REPLY_PLAIN,
						  .operation.changes = at[1] == 'w', .text_at = (uint32_t)(at - word),
						  .text_size = at[1] > '9' ? 2 : 1});
	return all;
}

#define each_word(word, text)                                                                                          \
	for (const char *word = (text); *(word); (word) += strcspn(word, " "), (word) += *(word) == ' ')

static json_t *events_of(const char *script)
{
	struct buf lines = {0};
	json_t *events;

	each_word(word, script) {
		const bool of_server = strchr("<{X", *word);
		struct talk_event e = {.kind = *word == 'c'          ? TALK_CONNECT
					       : *word == '_'        ? TALK_OMITTED
					       : strchr("xX", *word) ? TALK_CLOSE
								     : TALK_DATA,
				       .from = of_server ? "db" : "app",
				       .to = of_server ? "app" : "db",
				       .connection = *word == '_'          ? 0
						     : strchr("{}", *word) ? 2
									   : 1,
				       .text = xstrndup(word, strcspn(word, " ")),
				       .records = records_of(word),
				       .from_client = !of_server,
				       .in_excerpt = true};

		conversation_dump(&(struct conversation){&e, 1}, 0, &lines);
		records_clear(&e.records);
		free(e.text);
	}
	events = conversation_parse(&lines, "all");
	buf_clear(&lines);
	return events;
}

static void conversations_are_paired(void **state)
{
	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		json_t *events = events_of(row->events);
		char got[3][16] = {""};
		struct exchanges x;

		exchanges_index(&x, events);
		each_turn(t, &x) {
			const struct turn *to[] = {t->request, t->answer, t->rest};

			for (size_t k = 0; k < ARRAY_LEN(to); k++)
				got[k][t - x.v] = (char)(to[k] ? '0' + (to[k] - x.v) : '-');
			assert_true(!t->rest || t->rest->head == t);
		}
		if (strcmp(got[0], row->requests) != 0 || strcmp(got[1], row->answers) != 0 ||
		    strcmp(got[2], row->rests) != 0)
			fail_msg("%s: %s %s %s", row->events, got[0], got[1], got[2]);
		exchanges_clear(&x);
		json_decref(events);
	}
}

static void logs_are_paired_alike(void **state)
{
	static const struct request_operation op = {OPERATION_GRPC, true, 7, "name", "regex", 0};

	for (const struct row *row = rows; !strchr(row->events, '_'); row++) {
		const struct sent_message *v[16] = {0};
		struct log_pairs pairs;
		struct buf log = {0};
		size_t n = 0;

		each_word(word, row->events) {
			const struct sent_message m = {
				{.connection = !strchr("{}", *word), .from_server = strchr("<{", *word)}, .size = 1};
			struct records records = records_of(word);
			const struct request_operation back = message_operation(
				message_log_add_records(&log, message_log_add(&log, &m, word, NULL), &records, &op));

			assert_true(back.kind == op.kind && back.changes && back.key == op.key &&
				    !strcmp(back.name, op.name) && !strcmp(back.regex, op.regex));
			records_clear(&records);
		}
		pairs = log_pairs_of(&log);
		for (const struct sent_message *m = NULL; (m = message_log_next(&log, m));)
			v[n++] = m;
		assert_int_equal(n, strlen(row->answers));
		while (n--) {
			assert_ptr_equal(log_linked(&pairs, v[n], LINK_REQUEST),
					 row->requests[n] == '-' ? NULL : v[row->requests[n] - '0']);
			assert_ptr_equal(log_linked(&pairs, v[n], LINK_REPLY),
					 row->answers[n] == '-' ? NULL : v[row->answers[n] - '0']);
			assert_ptr_equal(log_linked(&pairs, v[n], LINK_REST),
					 row->rests[n] == '-' ? NULL : v[row->rests[n] - '0']);
		}
		log_pairs_clear(&pairs);
		buf_clear(&log);
	}
}

static void exchanges_overlap_in_a_log(void **state)
{
	/* The digits mark the writes that share an exchange with the second. */
	static const char *const cases[][2] = {{">1 >2 <1 <2", "0101"},
					       {">1 >1 >2 <2 <1 <1", "110011"},
					       {">1 >2 <1a2b", "011"},
					       {">0 <0 <0 >0 <0", "11100"}};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct sent_message *second, *m = NULL;
		struct log_pairs pairs;
		struct buf log = {0};

		each_word(word, cases[i][0]) {
			const struct sent_message sent = {{.from_server = *word == '<'}, .size = 1};
			struct records records = records_of(word);

			message_log_add_records(&log, message_log_add(&log, &sent, word, NULL), &records,
						&(struct request_operation){0});
			records_clear(&records);
		}
		pairs = log_pairs_of(&log);
		second = message_log_next(&log, message_log_next(&log, NULL));
		for (const char *same = cases[i][1]; (m = message_log_next(&log, m)); same++)
			assert_int_equal(log_same_exchange(&pairs, m, second), *same == '1');
		log_pairs_clear(&pairs);
		buf_clear(&log);
	}
}

static void a_usual_reply_is_that_of_the_same_request(void **state)
{
	static const char *const cases[][3] = {
		{">1 >2 <1a2b", ">1 >2 <1a <2c", "without faults, the reply is 2c"},
		{">1 >2 <1a2b", ">1 >2 <1a <2b", ""},
		{">0a <0a >0b <0b", ">0a <0a >0b <0c", "without faults, the reply is <0c"},
		{">0a >0b <0b", ">0a >0b <0c", ""},
		{">0a >0b <0a >0c <0b", ">0a >0b <0a >0c <0c", ""},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *events = events_of(cases[i][0]), *control = events_of(cases[i][1]);
		const json_t *last = json_array_get(events, json_array_size(events) - 1);

		json_array_append_new(events, json_pack("{s:s}", "kind", "failure"));
		conversation_compare(events, control);
		assert_string_equal(json_text_at(last, "difference"), cases[i][2]);
		json_decref(events);
		json_decref(control);
	}
}

static void stored_records_stay_within_their_text(void **state)
{
	struct decoded_message m = {
		DECODED_ROUTINE, 9, REPLY_REDIRECT, true, {.changes = true, .name = "\""}, .text_at = 2,
		.text_size = 99};
	struct buf line = {0};
	struct records back;
	json_t *event;

	buf_adds(&line, "{\"text\":\"abc\"");
	records_dump(&(struct records){&m, 1}, &line);
	buf_adds(&line, "}");
	back = records_of_event(event = json_loads(line.data, 0, NULL));
	assert_true(back.n == 1 && back.v->role == m.role && back.v->exchange == 9 && back.v->status == m.status);
	assert_true(back.v->in_transaction && back.v->operation.changes && !strcmp(back.v->operation.name, "\""));
	assert_true(back.v->text_at == 2 && back.v->text_size == 1);
	records_clear(&back);
	json_decref(event);
	buf_clear(&line);
}

static void giving_up_survives_json(void **state)
{
	json_t *j = json_object();

	for (enum gave_up how = GAVE_UP_NOT; how <= GAVE_UP_AT_ERROR; how++) {
		gave_up_store(how, j);
		assert_int_equal(gave_up_load(j), how);
	}
	assert_int_equal(json_array_size(json_object_get(j, "hints")), 2);
	json_decref(j);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(conversations_are_paired),
		cmocka_unit_test(logs_are_paired_alike),
		cmocka_unit_test(exchanges_overlap_in_a_log),
		cmocka_unit_test(a_usual_reply_is_that_of_the_same_request),
		cmocka_unit_test(stored_records_stay_within_their_text),
		cmocka_unit_test(giving_up_survives_json),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
