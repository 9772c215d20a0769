/* Secrets in messages that no label marks: known values, keys in URLs, and the logins of mail. */
#include "protocol/text/mask.h"

#include "base/mem.h"
#include "masking/values.h"
#include "protocol/text/mail_login.h"
#include "protocol/text/sql_text.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

enum { WIDTH = 60 };

static void expect(struct mask *m, const char *text, size_t width, const char *shown)
{
	struct buf out = {0};

	mask_add(m ? m : &(struct mask){0}, text, strlen(text), width, &out);
	assert_string_equal(out.len ? out.data : "", shown);
	buf_clear(&out);
}

static void star(void *values, const struct buf *text, char *stars)
{
	secrets_mask_piece(values, text, stars);
}

static void known_values(void **state)
{
	static const char value[] = "made up?~?~~~0123", in_url[] = "m%40de-up";
	static const char sql[] = "INSERT INTO t VALUES ('m@de-up', 7)";
	static const char *const rows[][2] = {
		{"bWFkZSB1cD9+P35+fjAxMjM=", "***M="},
		{"YXBwOm1hZGUgdXA/fj9+fn4wMTIz", "YXBwOm***"},
		{"dTptYWRlIHVwP34/fn5+MDEyMw==", "dTp***w=="},
		{"bWFkZSB1cD9-P35-fjAxMjM=", "***M="},
		{"a=made+up%3f~%3F%7E~~0123&b", "a=***&b"},
		{"%6D%40%64%65%2D%75%70 m@de-up bUBkZS11cA==", "*** *** ***A=="},
		{"first made up?~?~~~", "first ***"},
		{"up?~?~~~0123 last", "*** last"},
		{"made up", "made up"},
	};
	struct secrets s = {0};
	struct buf text = {0};

	secrets_add(&s, "A", value, strlen(value), SECRET_VALUE);
	secrets_add(&s, "B", in_url, strlen(in_url), SECRET_VALUE);
	mask_use_known(star, &s);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		expect(NULL, rows[i][0], WIDTH, rows[i][1]);
	expect(NULL, "cut m@de-up", 7, "cut ***...");
	sql_add_masked(sql, strlen(sql), SQL_MYSQL, WIDTH, &text);
	assert_string_equal(text.data, "INSERT INTO t VALUES ('***', 7)");
	buf_reset(&text);
	buf_addf(&text, "token %09000d\nthen m@de-up", 0);
	expect(NULL, text.data, WIDTH, "token ***\nthen ***");
	assert_non_null(secrets_within(&s, "x: bUBkZS11cA==", strlen("x: bUBkZS11cA==")));
	mask_use_known(NULL, NULL);
	buf_clear(&text);
	secrets_clear(&s);
}

static void keys_in_queries(void **state)
{
	static const char harmless[] = "PUT /kv?key=user7&idempotency_key=order-1234 key=order-1234";

	expect(NULL, "GET /geo?q=a&key=madeupkey&n=1", WIDTH, "GET /geo?q=a&key=***&n=1");
	expect(NULL, "GET /?Subscription-Key=madeup12", WIDTH, "GET /?Subscription-Key=***");
	expect(NULL, harmless, WIDTH, harmless);
}

static void a_label_counts_where_it_is_not_shown(void **state)
{
	static const char *const rows[][2] = {
		{" password=a", "***"},    {"\na\nb\npassword:\n \n\n", "***"}, {"\na\nb\ndb://u:", "***"},
		{" password=a\n", "next"}, {" password=a\nb\nc", "next"},       {"", "next"},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct buf text = {0};
		struct mask m = {0};

		buf_addf(&text, "%020000d%s", 0, rows[i][0]);
		expect(&m, text.data, 2, "00...");
		expect(&m, "next", WIDTH, rows[i][1]);
		buf_clear(&text);
	}
}

/* The server begins, and each | changes the side. */
static void filter(const char *talk, size_t piece, struct buf *out)
{
	struct mail_login login = {0};
	bool from_server = true;

	buf_reset(out);
	for (size_t n; *talk; talk += MAX(n, (size_t)1)) {
		n = MIN(piece, strcspn(talk, "|"));
		mail_login_filter(&login, from_server, talk, n, out);
		from_server ^= !n;
	}
}

static void logins_of_mail(void **state)
{
	static const char *const rows[][2] = {
		{"|AUTH LOGIN\r\n|334 a\r\n|~~\r\n|334 b\r\n|~~\r\n|235\r\n|DATA",
		 "AUTH LOGIN\r\n334 a\r\n***\r\n334 b\r\n***\r\n235\r\nDATA"},
		{"|auth login\n~\n|220 hi\n250 ok\n|~\nDATA", "auth login\n***\n220 hi\n250 ok\n***\nDATA"},
		{"|AUTH PLAIN ~~\n|535 no\n|QUIT", "AUTH PLAIN ***\n535 no\nQUIT"},
		{"|AUTH CRAM-MD5\n|334 a\n|~\nQUIT", "AUTH CRAM-MD5\n334 a\n***\nQUIT"},
		{"* OK\n|a1 login ~ \"~ ~\"\n|a1 OK\n|a2 LIST", "* OK\na1 login ***\na1 OK\na2 LIST"},
		{"|a LOGIN {1}\n|+ go\n|~ {1+}\n~\n", "a LOGIN ***\n+ go\n***\n***\n"},
		{"|a AUTHENTICATE PLAIN\n|* x\n+\r\n|~\n|a OK\n|b", "a AUTHENTICATE ***\n* x\n+\r\n***\na OK\nb"},
		{"|get login\n|334\n|say a login b\n", "get login\n334\nsay a login b\n"},
	};
	struct buf text = {0};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		filter(rows[i][0], SIZE_MAX, &text);
		assert_string_equal(text.data, rows[i][1]);
		for (size_t piece = 1; piece < strlen(rows[i][0]); piece++) {
			filter(rows[i][0], piece, &text);
			assert_null(strchr(text.data, '~'));
		}
	}
	buf_clear(&text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(known_values),
		cmocka_unit_test(keys_in_queries),
		cmocka_unit_test(a_label_counts_where_it_is_not_shown),
		cmocka_unit_test(logins_of_mail),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
