/* The operations by which a hunt sorts requests. */
#include "base/mem.h"
#include "protocol/decoder.h"
#include "protocol/dialogue.h"
#include "protocol/text/sql.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define BYTES(literal) literal, sizeof(literal) - 1
#define RPC(method) "{\"jsonrpc\":\"2.0\",\"method\":\"" method "\"}"
#define POST "POST /api HTTP/1.1\r\nContent-Length: 66\r\n\r\n"
#define QUERY "Q\0\0\0\0"
#define STARTUP "\0\0\0\10\0\3\0\0"

/* Rows with the same number are one operation. */
static const struct row {
	int number;
	enum operation_kind kind;
	bool changes;
	const char *data;
	size_t size;
} rows[] = {
	{1, OPERATION_HTTP, false, BYTES("GET /api/v2/shop/eu/orders/7?x=a HTTP/1.1\r\n")},
	{1, OPERATION_HTTP, false, BYTES("GET /api/v2/shop/eu/orders/0f3a-beef HTTP/1.1\r\nHost: b\r\n\r\n")},
	{2, OPERATION_HTTP, false, BYTES("GET /api/v2/shop/eu/users/7 HTTP/1.1\r\n")},
	{3, OPERATION_HTTP, true, BYTES("DELETE /api/v2/shop/eu/users/7 HTTP/1.1\r\n")},
	{4, OPERATION_HTTP, true, BYTES(POST "{\"query\":\"red shoes\",\"method\":\"card\"}")},
	{5, OPERATION_GRAPHQL, false, BYTES(POST "{\"query\":\"query { products }\"}")},
	{5, OPERATION_GRAPHQL, false, BYTES(POST "{\"query\": \"\\n {products(first: 3)}\"}")},
	{6, OPERATION_GRAPHQL, true, BYTES(POST "{\"query\":\"mutation($n: Int) { charge(n: $n) }\"}")},
	{7, OPERATION_GRAPHQL, true, BYTES(POST "{\"query\":\"mutation Refund { charge }\"}")},
	{8, OPERATION_JSON_RPC, true, BYTES(POST "{\"method\":\"jobs/start\",\"jsonrpc\":\"2.0\"}")},
	{9, OPERATION_JSON_RPC, false, BYTES("{\"jsonrpc\":\"2.0\",\"method\":\"jobs/list\"}")},
	{100, OPERATION_JSON_RPC, true, BYTES(RPC("getOrCreate"))},
	{101, OPERATION_JSON_RPC, true, BYTES(RPC("addToList"))},
	{102, OPERATION_JSON_RPC, true, BYTES(RPC("get_and_set"))},
	{103, OPERATION_JSON_RPC, true, BYTES(RPC("list.add"))},
	{104, OPERATION_JSON_RPC, true, BYTES(RPC("delete_list"))},
	{105, OPERATION_JSON_RPC, true, BYTES(RPC("setBudget"))},
	{106, OPERATION_JSON_RPC, false, BYTES(RPC("getOrder"))},
	{107, OPERATION_JSON_RPC, false, BYTES(RPC("eth_getBalance"))},
	{108, OPERATION_JSON_RPC, false, BYTES(RPC("personal_listAccounts"))},
	{109, OPERATION_JSON_RPC, false, BYTES(RPC("Shop.GetColor"))},
	{10, OPERATION_SQL, false, BYTES(QUERY "SELECT a, b, c, d FROM jobs WHERE e IN ('update', 1)\0")},
	{10, OPERATION_SQL, false,
	 BYTES(QUERY "/* delete */ SELECT a, b, c, d FROM jobs WHERE e IN ('it''s'::text, NULL)\0")},
	{11, OPERATION_SQL, false, BYTES(QUERY "SELECT a, b, c, d FROM feeds WHERE e IN (1)\0")},
	{12, OPERATION_SQL, true, BYTES(QUERY "with old as (delete from jobs) select 1\0")},
	{13, OPERATION_REDIS, false, BYTES("*2\r\n$3\r\nGET\r\n$3\r\nset\r\n")},
	{14, OPERATION_REDIS, true, BYTES("*2\r\n$3\r\nGET\r\n$1\r\na\r\n*2\r\n$4\r\nINCR\r\n$1\r\na\r\n")},
	{15, OPERATION_REDIS, true, BYTES("*2\r\n$7\r\nevalsha\r\n$3\r\n1a2\r\n")},
	{16, OPERATION_REDIS, true, BYTES("*2\r\n$7\r\nevalsha\r\n$3\r\n3b4\r\n")},
	{0, OPERATION_UNKNOWN, true, BYTES("A\0\0\0\3UPDATE jobs")},
	{0, OPERATION_UNKNOWN, false, BYTES("EXISTS update\n")},
};

static struct request_operation feed(struct decoder *d, unsigned side, const char *data, size_t n)
{
	struct buf text = {0};
	const struct request_operation op = decoder_feed(d, side, data, n, &text)->operation;

	buf_clear(&text);
	return op;
}

static struct request_operation read_prefix(const struct row *row, size_t n)
{
	char *copy = memcpy(xmalloc(row->size), row->data, row->size);
	struct decoder d = {0};
	struct request_operation op;

	if (row->kind == OPERATION_SQL) {
		feed(&d, 0, BYTES(STARTUP));
		copy[4] = (char)(row->size - 1);
	}
	op = feed(&d, 0, copy, n);
	decoder_clear(&d);
	free(copy);
	return op;
}

static void test_single_writes(void **state)
{
	for (const struct row *a = rows; a < rows + ARRAY_LEN(rows); a++) {
		const struct request_operation op = read_prefix(a, a->size);

		assert_int_equal(op.kind, a->kind);
		assert_int_equal(op.changes, a->changes);
		for (const struct row *b = rows; b < a; b++)
			assert_int_equal(read_prefix(b, b->size).key == op.key, a->number == b->number);
		for (size_t n = 1; n < a->size; n++)
			assert_true(read_prefix(a, n).kind <= a->kind);
	}
}

static void test_prepared_statements(void **state)
{
	struct decoder r = {0};
	struct request_operation first;

	feed(&r, 0, BYTES(STARTUP "P\0\0\0\20\0UPDATE a\0\0\0P\0\0\0\21s\0SELECT a\0\0\0"));
	first = feed(&r, 0, BYTES("B\0\0\0\6\0\0"));
	assert_true(first.changes);
	feed(&r, 0, BYTES("S\0\0\0\4"));
	assert_false(feed(&r, 0, BYTES("B\0\0\0\7\0s\0")).changes);
	assert_false(feed(&r, 0, BYTES("P\0\0\0\20\0UPDATE b\0\0\0")).changes);
	assert_int_not_equal(feed(&r, 0, BYTES("B\0\0\0\6\0\0")).key, first.key);
	decoder_clear(&r);
}

/* Returns the operation of a statement, after the server has answered it and said whether a transaction is open. */
static struct request_operation execute(struct dialogue *d, const char *sql, bool stays_open)
{
	struct decoded_message record = {.role = DECODED_REPLY, .in_transaction = stays_open};
	struct request_operation op = sql_operation(sql, strlen(sql), SQL_POSTGRES), reply = {};

	dialogue_follow(d, false, &(struct records){}, &op);
	dialogue_follow(d, true, &(struct records){&record, 1}, &reply);
	assert_string_equal(reply.name, op.name);
	assert_int_equal(reply.transaction == TRANSACTION_IS_OPEN, stays_open);
	return op;
}

static void test_commit_is_named_by_its_writes(void **state)
{
	struct dialogue d = {};
	struct request_operation first;

	execute(&d, "DELETE FROM jobs", false);
	execute(&d, "SELECT a FROM jobs", true);
	assert_false(execute(&d, "COMMIT", false).changes);
	execute(&d, "UPDATE orders SET a = 1", true);
	first = execute(&d, "commit", false);
	assert_string_equal(first.name, "COMMIT of UPDATE orders");
	execute(&d, "UPDATE orders SET a = 1", true);
	execute(&d, "INSERT INTO outbox VALUES (1)", true);
	assert_int_not_equal(execute(&d, "commit", false).key, first.key);
}

/* Passes one write through a decoder and a dialogue, and returns its operation. */
static struct request_operation converse(struct decoder *r, struct dialogue *d, unsigned side, const char *text)
{
	struct buf shown = {};
	const struct decoded_write *w = decoder_feed(r, side, text, strlen(text), &shown);
	struct request_operation op = w->operation;

	dialogue_follow(d, side, &w->records, &op);
	buf_clear(&shown);
	return op;
}

static void test_pipelined_reply_is_named_by_its_own_request(void **state)
{
	static const char set[] = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n", get[] = "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n";
	struct decoder r = {};
	struct dialogue d = {};

	converse(&r, &d, 0, set);
	converse(&r, &d, 0, get);
	assert_string_equal(converse(&r, &d, 1, "+OK\r\n").name, "SET");
	assert_string_equal(converse(&r, &d, 1, "$1\r\nv\r\n").name, "GET");
	converse(&r, &d, 0, set);
	converse(&r, &d, 0, get);
	assert_string_equal(converse(&r, &d, 1, "+OK\r\n$1\r\nv\r\n").name, "SET");
	decoder_clear(&r);
}

static void test_body_in_its_own_write(void **state)
{
	struct decoder r = {0};

	feed(&r, 0, BYTES(POST));
	assert_true(feed(&r, 0, BYTES("n=1")).changes);
	assert_string_equal(feed(&r, 0, BYTES("{\"query\":\"mutation{pay(pin:1)}\"}")).regex, "mutation.*pay");
	assert_string_equal(feed(&r, 0, BYTES("{\"jsonrpc\":\"2.0\",\"method\":\"a(b\"}")).regex, "method.*a.b");
	feed(&r, 1, BYTES("HTTP/1.1 101 Switching Protocols\r\n\r\n"));
	assert_false(feed(&r, 0, BYTES("n=1")).changes);
	decoder_clear(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_single_writes),
		cmocka_unit_test(test_prepared_statements),
		cmocka_unit_test(test_commit_is_named_by_its_writes),
		cmocka_unit_test(test_pipelined_reply_is_named_by_its_own_request),
		cmocka_unit_test(test_body_in_its_own_write),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
