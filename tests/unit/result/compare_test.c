/* What differs between the conversations of a find and of its control. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <string.h>

#include "base/parse/json_get.h"
#include "run/result/conversation/compare.h"
#include "store/migrate/migrate.h"

/* One event a second, separated by commas: a request, <a reply, ! the fault, ? omitted events, or . for none. @ begins
 * a source. A request with & has been regrouped by TCP. */
static json_t *events_of(const char *script, bool fails)
{
	json_t *events = json_array();
	json_int_t ns = 0;

	for (size_t n; (n = strcspn(script, ",")); script += n + (script[n] != 0)) {
		const bool reply = *script == '<';
		const char *kind = *script == '!' ? "fault" : *script == '?' ? "omitted" : "data";
		const size_t text = strcspn(script, ",@"), source = text + (text < n);

		ns += 1000000000;
		if (*script != '.')
			json_array_append_new(events,
					      json_pack("{s:i, s:I, s:I, s:I, s:s, s:s, s:s, s:b, s:s%, s:s%}",
							"connection", 1, "index", ns, "time_ns", ns, "read_ns", ns,
							"kind", kind, "from", reply ? "db" : "app", "to",
							reply ? "app" : "db", "reply", reply, "text", script + reply,
							text - reply, "source", script + source, n - source));
		if (memchr(script, '&', n))
			json_object_set_new(json_array_get(events, json_array_size(events) - 1), "regrouped",
					    json_true());
	}
	for (size_t i = 0; i < json_array_size(events); i++) /* this guesses their records from their texts */
		migrate(STORED_EVENT, json_array_get(events, i), &(struct err){0});
	if (fails)
		json_array_append_new(events, json_pack("{s:I, s:s}", "time_ns", ns + 1, "kind", "failure"));
	return events;
}

static void expect(const char *found, const char *without_faults, const char *differences)
{
	json_t *first = events_of(found, true), *again = events_of(found, true), *e;
	json_t *control = events_of(without_faults, false);
	struct buf text = {0};

	conversation_compare(first, control);
	for (size_t i = 0; (e = json_array_get(first, i)); i++)
		if (json_object_get(e, "excerpt"))
			buf_addf(&text, "%s [%s] ", json_text_at(e, "text"), json_text_at(e, "difference"));
	assert_string_equal(text.len ? text.data : "", differences);
	/* A longer recording can number the events differently. */
	for (size_t i = 0; (e = json_array_get(again, i)); i++)
		json_object_del(e, "index");
	assert_true(conversation_keep_comparison(again, first));
	for (size_t i = 0; (e = json_array_get(first, i)); i++)
		json_object_del(e, "index");
	assert_true(json_equal(again, first));
	buf_clear(&text);
	json_decref(first);
	json_decref(again);
	json_decref(control);
}

static void differences_are_shown(void **state)
{
	expect("!,GET a,UNDO,<ok", ".,GET a", "UNDO [the run without faults does not send this] ok [] ");
	expect("!,GET a,GET b", ".,SET a,GET a,GET b", "SET a [not sent in this run] ");
	expect("!,A&B,GET b", ".,A&B,SET a,GET b", "SET a [not sent in this run] ");
	expect("!,GET a,.,.,.,.", ".,GET a,SET a", "SET a [not sent in this run] ");
	expect("POST 1,!,POST 1", "POST 1,.,.,POST 2", "POST 1 [] POST 1 [sent 2 times; without faults, once] ");
	expect("PUB a {x},!,PUB b {x},.,.,.,.", "PUB a {x},PUB a {x},PUB a {x},PUB a {x},PUB b {x}",
	       "PUB a {x} [never sent again; without faults, every 1s] ");
	expect("POP,POP,!,.,.,.,.", "POP,POP,POP,POP,POP", "POP [never sent again; without faults, every 1s] ");
	expect("!,A,<-ERR x,B,<-ERR x", ".,A,<-ERR x,B,<+OK", "B [] -ERR x [without faults, the reply is +OK] ");
	expect("!,A,<-ERR x,B,<-ERR y", ".,A,<-ERR x,B,<+OK", "B [] -ERR y [this error occurs only with faults] ");
	expect("!,A,<HTTP/1.1 500", ".,A,<HTTP/1.1 404", "A [] HTTP/1.1 500 [this error occurs only with faults] ");
}

static void noise_is_not_shown(void **state)
{
	expect("!,SET t 1700", ".,SET t 1500", "");
	expect("PING,!,PING,PING,PING,PING,PING", "PING,PING,PING,PING", "");
	expect("!,A,A,A,A,.,.,.,.,.,.", ".,A,A,A,A", "");
	expect("!,A@" TALK_SOURCE_OMITTED ",!,A@1", ".,A@1,.,A@1", "");
	expect("POP,POP,!,.,.,!,.", "POP,POP,POP,POP,POP", "");
	expect("!,GET a,.,.", ".,GET a,SET a", "");
	expect("!,GET a@2,GET a@1", ".,GET a@1,GET a@2", "");
	expect("!,SET b,SET a", ".,SET a,SET b", "");
	expect("BEAT ***,!,BEAT ***=,BEAT ***==,BEAT ***=,.,.", "BEAT ***,BEAT ***,BEAT ***,BEAT ***", "");
	expect("BEAT {idle},!,.,.,.,.,BEAT {busy}", "BEAT {idle},BEAT {idle},BEAT {idle},BEAT {idle},BEAT {busy}", "");
	expect("!,SET a&SET b,GET b", ".,SET a,SET b,GET b", "");
	expect("!,SET a,SET b,GET b", ".,SET a&SET b,GET b", "");
	expect("!,?,B", ".,A,B", "");
	expect("!,TLS data,TLS data", ".,TLS data", "");
}

static void usual_errors_may_share_a_write(void **state)
{
	json_t *found = events_of("!,A,A,<-ERR x; -ERR x", true), *control = events_of(".,A,<-ERR x,A,<-ERR x", false);
	json_t *reply = json_array_get(found, 3), *records = json_array();

	for (int at = 0; at <= 8; at += 8)
		json_array_append_new(records, json_pack("{s:s, s:s, s:i, s:i}", "role", "reply", "status",
							 "client_error", "text_at", at, "text_size", 6));
	json_object_set_new(reply, "records", records);
	conversation_compare(found, control);
	assert_string_equal(json_text_at(reply, "difference"), "");
	json_object_set_new(reply, "text", json_string("-ERR x; -ERR y"));
	conversation_compare(found, control);
	assert_string_equal(json_text_at(reply, "difference"), "this error occurs only with faults");
	json_decref(found);
	json_decref(control);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(differences_are_shown),
		cmocka_unit_test(usual_errors_may_share_a_write),
		cmocka_unit_test(noise_is_not_shown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
