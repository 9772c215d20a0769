/* The exceptions and the distinct lines of a run's output. */
#include "base/mem.h"
#include "symptom/digest.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define TRACEBACK(line, error)                                                                                         \
	"Traceback (most recent call last):\n  File \"/srv/api.py\", line " line ", in get\n    db.run()\n"            \
	"  File \"/v/site-packages/db.py\", line 9, in run\n    raise e\n" error "\n"
#define OPENS "Traceback (most recent call last):\n"
#define FRAME(line) "  File \"/srv/api.py\", line " line ", in get\n"

static const struct row {
	const char *output, *entries;
} rows[] = {
	{"took 1 ms\n\ntook 25 ms\nError: no frames\npanic: none\n", "2 took 1 ms|1 Error: no frames|1 panic: none|"},
	{TRACEBACK("3", "KeyError: 1") TRACEBACK("3", "KeyError: 2") TRACEBACK("4", "KeyError: 1") "next\n",
	 "2!KeyError: 1 in get (api.py:3)|1!KeyError: 1 in get (api.py:4)|1 next|"},
	{TRACEBACK("3", "OSError") "\nDuring handling of the above exception, another exception occurred:\n\n" TRACEBACK(
		 "5", "db.Gone: closed\n\tIt may have crashed."),
	 "1!db.Gone: closed in get (api.py:5)|"},
	{"Traceback (most recent call last):\n", "1 Traceback (most recent call last):|"},
	{"[ERROR] GET / => " TRACEBACK("3", "db.Busy: 503") "next\n", "1!db.Busy: 503 in get (api.py:3)|1 next|"},
	{"ERROR:root:" TRACEBACK("3", "OSError") "\nDuring handling of the above exception, another exception "
						 "occurred:\n\n" TRACEBACK("5", "db.Gone"),
	 "1!db.Gone in get (api.py:5)|"},
	{"saw " OPENS "next\n", "1 saw Traceback (most recent call last):|1 next|"},
	{OPENS FRAME("2") "-----\nINFO: served\n" FRAME("3") "KeyError: 1\n", "1!KeyError: 1 in get (api.py:3)|"},
	{OPENS FRAME("2") "has started again\n" TRACEBACK("3", "db.EOF"),
	 "1 Traceback (most recent call last):|1   File \"/srv/api.py\", line 2, in get|1 has started again|"
	 "1!db.EOF in get (api.py:3)|"},
	{"SEVERE Error: request\norg.db.DbException: failed\n\tat org.db.Link.run(Link.java:9)\n\tat shop.Api.get(Api.java:3)\n"
	 "Caused by: java.io.EOFException\n\tat org.db.Link.read(Link.java:20)\n\t... 2 more\nnext\n",
	 "1 SEVERE Error: request|1!java.io.EOFException in shop.Api.get (Api.java:3)|1 next|"},
	{"Error: closed\n    at run (/a/node_modules/db/index.js:9:1)\n    at get (/a/api.js:3:7) {\n  code: 5\n}\nnext\n",
	 "1!Error: closed in get (api.js:3)|1 next|"},
	{"error: retrying\nPOST / error: deadlock detected\n    at /a/node_modules/db/index.js:9:1\n"
	 "    at get (/a/api.js:3:7) {\n  code: '40P01'\n}\nnext\n",
	 "1 error: retrying|1!error: deadlock detected in get (api.js:3)|1 next|"},
	{"12:00 http: panic serving a: no row\ngoroutine 7 [running]:\nnet/http.(*conn).serve.func1()\n"
	 "\t/usr/lib/go/src/net/http/server.go:1850 +0xbf\nmain.get({0x1})\n\t/a/api.go:3 +0x27\nnext\n",
	 "1!panic serving a: no row in main.get (api.go:3)|1 next|"},
	{"thread 'worker' panicked at src/api.rs:3:5:\nno row\nnote: run with a backtrace\nnext\n",
	 "1!panic: no row (api.rs:3)|1 next|"},
};

/* Another node prints between any two lines. */
static void expect(const struct row *row, unsigned lines_before)
{
	struct output_digest d = {0};
	struct buf entries = {0};

	for (unsigned i = 0; i < lines_before; i++)
		output_digest_add(&d, &(struct spool_line){0, "api", "", 0, false, false});
	for (const char *at = row->output; *at; at += strcspn(at, "\n") + 1) {
		output_digest_add(&d, &(struct spool_line){7, "api", at, strcspn(at, "\n"), false, false});
		output_digest_add(&d, &(struct spool_line){8, "db", "next", 4, false, false});
	}
	for (unsigned i = 0; i < lines_before; i++)
		output_digest_add(&d, &(struct spool_line){9, "api", "", 0, false, false});
	output_digest_end(&d);
	for (size_t i = 0; i < d.n; i++)
		if (d.v[i]->time_ns == 7)
			buf_addf(&entries, "%d%c%s|", (int)d.v[i]->count, d.v[i]->is_exception ? '!' : ' ',
				 d.v[i]->text);
	assert_string_equal(entries.data, row->entries);
	assert_int_equal(d.v[0]->line, lines_before + 1);
	buf_clear(&entries);
	output_digest_clear(&d);
}

static void each_thing_is_one_entry(void **state)
{
	static const unsigned offsets[] = {0, 510, 1022, 1534};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		for (size_t k = 0; k < ARRAY_LEN(offsets); k++)
			expect(&rows[i], offsets[k]);
}

/* What remains of the outer one counts as ordinary output. */
static void mixed_tracebacks_keep_their_messages(void **state)
{
	expect(&(struct row){OPENS FRAME("2") OPENS FRAME("3") "KeyError: 1\n" OPENS FRAME("4") "db.Gone\nOSError\n",
			     "1!OSError|1!KeyError: 1|1!db.Gone|1 OSError|"},
	       0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(each_thing_is_one_entry),
					   cmocka_unit_test(mixed_tracebacks_keep_their_messages)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
