/* Which messages a find shows, and the servers in the heading of a violation. */
#include "base/buf.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/result/conversation/excerpt.h"
#include "run/result/conversation/exchanges.h"
#include "store/migrate/migrate.h"
#include "symptom/example.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

enum { MS = 1000000, HEARTBEATS = 9 };

/*
 * A line is "FROM>TO CONNECTION TEXT", with < for a reply, or "fault" or "failure". A leading * marks a candidate, and
 * ! a late one. The text "hit" is hit by a fault, and one with "test_" begins that test. Line N is sent at 10*N ms.
 * Every conversation begins with the heartbeats of a to b and c.
 */
static void add_event(json_t *events, const char *line, json_int_t ns)
{
	const bool is_late = *line == '!', is_marked = is_late || *line == '*';
	const char *from = line + is_marked, *to = strpbrk(from, "<>");
	json_t *e = json_pack("{s:I, s:b, s:s*, s:s}", "time_ns", ns, "excerpt", is_marked || !to, "note",
			      is_late ? "never read" : NULL, "kind", to ? "data" : from);
	char *text = NULL;

	json_array_append_new(events, e);
	if (!to)
		return;
	json_object_set_new(e, "from", json_stringn(from, (size_t)(to - from)));
	json_object_set_new(e, "to", json_stringn(to + 1, strcspn(to + 1, " ")));
	json_object_set_new(e, "reply", json_boolean(*to == '<'));
	json_object_set_new(e, "connection", json_integer(strtol(to + strcspn(to, " "), &text, 10)));
	json_object_set_new(e, "text", json_string(text + 1));
	if (strstr(text, "hit"))
		json_object_update_new(e,
				       json_pack("{s:s, s:I}", "hit_by", "f", "arrived_ns", ns + 35 * (json_int_t)MS));
	if (strstr(text, "test_"))
		json_object_set_new(e, "test", json_string(text + 1));
	if (!strcmp(text + 1, "close") || !strcmp(text + 1, "connect"))
		json_object_set_new(e, "kind", json_string(text + 1));
	migrate(STORED_EVENT, e, &(struct err){0}); /* this guesses its records from its text */
}

static json_t *conversation_of(const char *lines)
{
	char *copy = xstrdup(lines), *rest = copy;
	json_t *events = json_array();
	json_int_t ns = 0;

	add_event(events, "driver>a 99 hello", 0);
	for (int i = 0; i < HEARTBEATS; i++) {
		add_event(events, "*a>b 97 beat", 0);
		add_event(events, "*a>c 98 beat", 0);
	}
	for (const char *line; (line = strsep(&rest, "|"));)
		add_event(events, line, ns += 10 * (json_int_t)MS);
	free(copy);
	return events;
}

static const struct row {
	const char *name, *symptom, *events, *shown;
} rows[] = {
	{"a request has its reply, and the last exchange is shown", "",
	 "*driver>a 1 one|fault|driver>b 2 two|b<driver 2 2|a<driver 1 1|driver>b 3 three|b<driver 3 3|failure",
	 "one|1|three|3"},
	{"a reply has its request", "", "driver>a 1 GET|*a<driver 1 head|driver>a 2 last|failure", "GET|head|last"},
	{"the symptom names a key", "k6 is '', expected v6",
	 "driver>a 1 PUT /k6|a<driver 1 OK|driver>a 2 PUT /k66|driver>a 3 PUT /k7|driver>a 4 PUT /k8|driver>a 5 end|failure",
	 "PUT /k6|OK|end"},
	{"a redirect is not the exchange", "k6 is lost",
	 "driver>a 1 PUT /k6|a<driver 1 HTTP/1.1 307 Moved|driver>b 2 PUT /k6|b<driver 2 OK|driver>a 3 end|failure",
	 "PUT /k6|OK|end"},
	{"a common word names nothing", "PUT failed", "driver>a 1 PUT 1|driver>a 2 PUT 2|driver>a 3 PUT 3|failure",
	 "PUT 3"},
	{"one late heartbeat is enough", "", "fault|!a>b 97 beat|!a>c 98 beat|driver>a 1 end|failure", "beat|end"},
	{"a rare message of a peer is no routine", "", "fault|*b>a 1 vote|a<b 1 no|driver>a 2 end|failure",
	 "vote|no|end"},
	{"closes at the end say nothing", "", "driver>a 1 get|a<driver 1 1|*a<driver 1 close|*a>b 97 close|failure",
	 "get|1"},
	{"a close may be the answer", "", "driver>a 1 get|fault|a<driver 1 close|failure", "get|close"},
	{"each hit is shown", "", "w>d 1 hit1|w>d 2 hit2|w>d 3 hit3|driver>a 5 end|failure", "hit1|hit2|hit3|end"},
	{"of many, the first and the last", "", "w>d 1 hit1|w>d 2 hit2|w>d 3 hit3|w>d 4 hit4|driver>a 5 end|failure",
	 "hit1|hit4|end"},
	{"a request that overtakes a late write", "",
	 "w>d 1 PUT hit|w>d 2 GET|d<w 2 none|w>d 3 GET|d<w 3 one|driver>a 5 end|failure", "PUT hit|GET|none|end"},
	{"a test's last write and check", "a.py::test_ab[1]",
	 "driver>a 1 test_a|driver>a 2 test_ab|fault|driver>a 3 PUT 1|driver>a 4 PUT 2|w>d 5 PUT 3|driver>a 6 check|a<driver 6 no|*w>d 7 bye|!driver>a 8 connect|*driver>a 8 test_c|driver>a 9 test_d|failure",
	 "PUT 2|check|no"},
	{"tests that overlap have no end", "a.py::test_a",
	 "fault|driver>a 1 test_a|driver>a 2 test_b|driver>a 3 test_a|driver>a 4 end|failure", "end"},
	{"nor has a test that seems to precede the fault", "a.py::test_a",
	 "driver>a 1 test_a|driver>a 2 test_b|fault|driver>a 4 end|failure", "end"},
	{"a second close says nothing", "",
	 "driver>a 1 get|*driver>a 1 close|fault|*a<driver 1 close|driver>a 2 end|failure", "end"},
	{"the end of a word is none", "lost k6", "driver>a 1 stock6|driver>a 2 b|driver>a 3 end|failure", "end"},
	{"a word ends before a last dash", "lost k6-", "driver>a 1 k6|driver>a 2 b|driver>a 3 end|failure", "k6|end"},
	{"one fault has room for ten, and a write comes first", "",
	 "fault|*w>d 1 PUT|*w>d 2 a|*w>d 3 b|*w>d 4 c|*w>d 5 d|*w>d 6 e|*w>d 7 f|*w>d 8 g|*w>d 9 h|*w>d 10 i|driver>a 11 end|failure",
	 "PUT|b|c|d|e|f|g|h|i|end"},
	{"a request that was open beside the named one comes before later ones", "aborted",
	 "*w>d 1 cancel|*w>d 2 query|d<w 2 aborted|d<w 1 close|*w>d 3 b|*w>d 4 c|*w>d 5 d|*w>d 6 e|*w>d 7 f|*w>d 8 g|*w>d 9 h|driver>a 11 end|failure",
	 "cancel|query|aborted|close|c|d|e|f|g|h|end"},
	{"a run without a failure has no excerpt", "", "*driver>a 1 get", ""},
};

static void messages_are_chosen(void **state)
{
	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		json_t *symptom = json_pack("{s:s}", strstr(row->symptom, "::") ? "test" : "text", row->symptom);
		json_t *shown = excerpt_events(conversation_of(row->events), symptom);
		struct buf texts = {0};

		buf_addf(&texts, "%s", "");
		for (size_t i = 0; i < json_array_size(shown); i++)
			if (*json_text_at(json_array_get(shown, i), "to"))
				buf_addf(&texts, "%s%s", texts.len ? "|" : "",
					 json_text_at(json_array_get(shown, i), "text"));
		if (strcmp(texts.data, row->shown) != 0)
			fail_msg("%s: %s", row->name, texts.data);
		buf_clear(&texts);
		json_decref(shown);
		json_decref(symptom);
	}
}

static void a_reply_follows_an_earlier_close(void **state)
{
	json_t *events = conversation_of("w>d 1 get|!w>d 1 close|d<w 1 late|driver>a 2 end|failure");
	const struct excerpt x = excerpt_choose(events, NULL);

	assert_int_equal(x.n, 5);
	assert_true(x.v[1].follows == 1 && x.v[2].follows == 1);
	free(x.v);
	json_decref(events);
}

static void expect_heading(const char *lines, const char *expected)
{
	json_t *events = conversation_of(lines);
	json_t *symptom = json_pack("{s:{s:s, s:[{s:s, s:s, s:s, s:i, s:i}, {s:s, s:s, s:s, s:i, s:i}]}}", "example",
				    "meaning", "stale", "operations", "name", "write", "key", "k", "input", "3",
				    "call_ns", 5 * MS, "return_ns", 45 * MS, "name", "read", "key", "k", "output", "2",
				    "call_ns", 46 * MS, "return_ns", 85 * MS);
	struct buf heading = {0};

	assert_true(example_heading(symptom, events, &heading));
	assert_string_equal(heading.data, expected);
	buf_clear(&heading);
	json_decref(symptom);
	json_decref(events);
}

static void servers_are_named_only_if_certain(void **state)
{
	expect_heading("driver>b 1 SET k 3|driver>c 2 SET k 4|b<driver 1 OK|c<driver 2 OK|"
		       "driver>c 3 GET k|driver>b 4 GET k|c<driver 3 2|b<driver 4 4",
		       "stale: key k: write of 3 at b was acknowledged, then read at c returned 2");
	expect_heading("driver>b 1 SET k 3|b<driver 1 -MOVED 1 c|driver>c 2 SET k 3|c<driver 2 OK|"
		       "driver>c 3 GET k|driver>b 4 GET k|c<driver 3 2|b<driver 4 2",
		       "stale: key k: write of 3 at c was acknowledged, then read returned 2");
}

/* Checks which requests of the excerpt are not asides. `symptom` is JSON. */
static void expect_brief(const char *symptom, const char *lines, const char *expected)
{
	json_t *events = conversation_of(lines), *j = json_loads(symptom, 0, NULL);
	const struct excerpt x = excerpt_choose(events, j);
	struct buf shown = {0};

	assert_non_null(j);
	for (const struct excerpt_line *l = x.v; l < x.v + x.n; l++)
		if (!l->is_aside && !strcmp(json_text_at(l->event, "from"), "driver"))
			buf_addf(&shown, "%s|", json_text_at(l->event, "text"));
	assert_string_equal(shown.data, expected);
	buf_clear(&shown);
	free(x.v);
	json_decref(j);
	json_decref(events);
}

static void a_brief_excerpt_follows_the_key(void **state)
{
	static const char lines[] = "*driver>b 1 SET pear 3|*b<driver 1 OK|*driver>b 2 SET plum 4|*b<driver 2 OK|fault|"
				    "!driver>b 3 SET fig 5|*b<driver 3 OK|*driver>b 4 GET pear|*b<driver 4 2|"
				    "*driver>b 5 GET plum|*b<driver 5 4|failure";

	expect_brief("{}", lines, "SET pear 3|SET plum 4|SET fig 5|GET pear|GET plum|");
	/* The last request stays, because it may have caused the failure. */
	expect_brief("{\"text\":\"pear is lost\"}", lines, "SET pear 3|SET fig 5|GET pear|GET plum|");
	expect_brief("{\"example\":{\"operations\":[{\"key\":\"pear\",\"call_ns\":80000000,\"return_ns\":90000000},"
		     "{\"key\":\"pear\",\"call_ns\":10000000,\"return_ns\":20000000}]}}",
		     lines, "SET pear 3|SET fig 5|GET pear|");
}

static bool is_noise(const char *text, int bytes)
{
	json_t *event = json_pack("{s:b, s:s, s:i}", "binary", true, "text", text, "bytes", bytes);
	const bool is = event_has_only_noise(event);

	json_decref(event);
	return is;
}

static void ciphertext_names_no_message(void **state)
{
	assert_true(is_noise("IkrEp fAJt z7qa J3do'", 417));
	assert_true(is_noise("abcde", 4096));
	assert_false(is_noise("alice", 31));
	assert_false(is_noise("x9Qz orders/eu-7", 4096));
	assert_false(is_noise("PUBLISH", 400));
}

static bool has_answered(const char *lines)
{
	json_t *events = conversation_of(lines);
	struct exchanges x;
	bool has;

	exchanges_index(&x, events);
	has = exchanges_all_answered(&x, "db", INT64_MAX);
	exchanges_clear(&x);
	json_decref(events);
	return has;
}

static void a_server_is_idle_once_it_has_answered(void **state)
{
	assert_true(has_answered("driver>db 1 one|db<driver 1 1"));
	assert_true(has_answered("driver>db 1 one|driver>db 1 close|driver>db 2 one|db<driver 2 1"));
	assert_false(has_answered("driver>db 1 one|driver>db 1 close"));
	assert_false(has_answered("driver>db 1 stuck|driver>db 2 health|db<driver 2 ok"));
	assert_false(has_answered("db>driver 1 one"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(messages_are_chosen),
		cmocka_unit_test(a_reply_follows_an_earlier_close),
		cmocka_unit_test(a_brief_excerpt_follows_the_key),
		cmocka_unit_test(ciphertext_names_no_message),
		cmocka_unit_test(a_server_is_idle_once_it_has_answered),
		cmocka_unit_test(servers_are_named_only_if_certain),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
