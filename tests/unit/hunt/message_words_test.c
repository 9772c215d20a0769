/* The words by which a hunt sorts and names messages. */
#include "base/mem.h"
#include "search/hunt/messages/words.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define BYTES(literal) literal, sizeof(literal) - 1

static struct message_words words_of(const char *data, size_t size, uint32_t position, bool from_server)
{
	const struct sent_message m = {.place = {.position = position, .from_server = from_server}, .size = size};
	struct buf log = {0};
	const struct message_words words = message_words(message_log_add(&log, &m, data, NULL));

	buf_clear(&log);
	return words;
}

static void test_names(void **state)
{
	assert_string_equal(words_of(BYTES("*2\r\n$5\r\nblpop\r\n$7\r\njobs:17\r\n"), 1, false).regex, "blpop.*jobs");
	assert_string_equal(words_of(BYTES("GET /orders/7?x=1 HTTP/1.1\r\n"), 1, false).regex, "GET.*orders.*HTTP");
	assert_string_equal(words_of(BYTES("PUT /api/shop/orders/7/items HTTP/1.1\r\n"), 1, false).regex,
			    "PUT.*api.*shop.*orders.*items.*HTTP");
	assert_string_equal(words_of(BYTES("Q\0\0\0BSELECT stock FROM items WHERE id\0"), 3, false).regex,
			    "SELECT.*stock.*FROM.*items");
	assert_string_equal(words_of(BYTES("HTTP/1.1 200 OK\r\n"), 1, true).regex, "HTTP");
}

static void test_classes(void **state)
{
	const uint64_t get = words_of(BYTES("GET job:0f3a99c1-beef-4c11"), 9, false).all;

	assert_int_equal(words_of(BYTES("GET job:77e0aa12-51d2-4b0e"), 9, false).all, get);
	assert_int_not_equal(words_of(BYTES("DEL job:0f3a99c1-beef-4c11"), 9, false).all, get);
	assert_int_equal(words_of(BYTES("\27\3\3\0\23\301xyz\222\340\1\377k\251\7\266"), 9, false).all, 0);
}

static void test_secrets(void **state)
{
	static const struct {
		const char *data;
		size_t size;
		uint32_t position;
		const char *shown;
	} rows[] = {
		{BYTES("*2\r\n$4\r\nAUTH\r\n$6\r\nhunter\r\n"), 9, ""},
		{BYTES("*5\r\n$5\r\nhello\r\n$1\r\n3\r\n$4\r\nauth\r\n$2\r\nme\r\n$6\r\nhunter\r\n"), 1, "hello"},
		{BYTES("p\0\0\0\13HUNTER\0"), 2, ""},
		{BYTES("\20\36\0\4MQTT\4\302\0<\0\1c\0\3bob\0\6hunter"), 1, ""},
		{BYTES("hunter\n"), 1, ""},
		{BYTES("aHVudGVy\r\n"), 9, ""},
		{BYTES("bob hunter\n"), 2, ""},
		{BYTES("GET / HTTP/1.1\r\nAuthorization: hunter\r\n"), 9, "GET.*HTTP"},
		{BYTES("GET /?p=hunter HTTP/1.1\r\n"), 9, "GET.*HTTP"},
		{BYTES("GET ftp://me:hunter@host"), 9, "GET.*ftp"},
		{BYTES("SELECT crypt('hunter')"), 9, "SELECT.*crypt"},
		{BYTES("CHECK eyJhbGc.hunter.hunter"), 9, "CHECK"},
		{BYTES("CONFIG SET requirepass hunter"), 9, "CONFIG.*SET"},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		assert_string_equal(words_of(rows[i].data, rows[i].size, rows[i].position, false).regex, rows[i].shown);
	assert_string_equal(words_of(BYTES("$6\r\nHUNTER\r\n"), 9, true).regex, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_names),
		cmocka_unit_test(test_classes),
		cmocka_unit_test(test_secrets),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
