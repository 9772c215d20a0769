/* The records of each protocol, however its bytes are split. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "netsim/gateway/exchange.c" /* NOLINT(bugprone-suspicious-include): for its lists of commands */
#include "protocol/text/sql.h"
#include "protocol/translation.h"
#include "tests/unit/result/connections.h"

#define STARTUP {0, {R("\0\0\0\10\0\3\0\0")}, "?1"}, {1, {G("ZI")}, "=1"}
#define SQL_ERROR(state) G("ESERROR\0C" state "\0\0")
#define CALL(stream, path) F("\1\4", stream, "\203\4" path GRPC)
#define STATUS(stream, code) F("\1\5", stream, "\0\13grpc-status" code)

/*
 * A write's text is its records: ? a request, = a reply, ^ a push, . routine or # opaque, and the exchange. Then > a
 * redirect, c or s an error of the client or the server, a for "try again", w if it writes, and t in a transaction.
 */
static const struct connection samples[] = {
	{"HTTP/1",
	 true,
	 {{0,
	   {R("GET /v2/a/7?b HTTP/1.1\r\n\r\nPOST /b HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n"),
	    R("PUT / HTTP/1.1\r\n\r\n")},
	   "?1 GET /v2/a/{id}|?2w POST /b|?3w PUT /"},
	  {1,
	   {R("HTTP/1.1 307 A\r\nContent-Length: 2\r\n\r\nabHTTP/1.1 100 B\r\n\r\nHTTP/1.1 200 C\r\n\r\n"),
	    R("HTTP/1.1 504 D\r\n\r\n")},
	   "=1>|=2|=3a"},
	  {1, {R("HTTP/1.1 500 E\r\n\r\n")}, "=3s"}}},
	{"h2c",
	 true,
	 {{0, {R("GET /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\nUpgrade: h2c\r\n\r\n")}, "?1 GET /a|?2 GET /b"},
	  {1, {R("HTTP/1.1 200 A\r\nUpgrade: h2c\r\n\r\nHTTP/1.1 101 B\r\nUpgrade: h2c\r\n\r\n")}, "=1|=2"},
	  {0, {PREFACE, F("\1\5", "\3", "\203\204")}, "?4w POST /"},
	  {1, {F("\1\5", "\3", "\210"), F("\1\5", "\1", "\215")}, "=4|=2c"}}},
	{"HTTP/2",
	 true,
	 {{0,
	   {PREFACE, F("\1\4", "\1", "\203\204"), F("\1\5", "\3", "\202\204"), F("\0\1", "\1", "x"),
	    F("\1\5", "\5", "\202\204")},
	   "?1w POST /|?3 GET /|?1w POST /|?5 GET /"},
	  {1,
	   {F("\3\0", "\5", "\0\0\0\7"), F("\1\4", "\1", "\216"), F("\1\4", "\3", "\210"),
	    F("\0\1", "\1", "{\"error\": \"x\"}")},
	   "=5a|=1s|=3|=1c"},
	  {0, {F("\3\0", "\3", "\0\0\0\10")}, "^3"},
	  {1, {F("\7\0", "\0", "\0\0\0\3\0\0\0\0")}, "^0a"}}},
	{"gRPC",
	 true,
	 {{0,
	   {PREFACE, CALL("\1", "\15/a.B/Checkout"), CALL("\3", "\15/a.B/BatchGet"), CALL("\5", "\20/a.B/GetOrCreate"),
	    CALL("\7", "\16/a.B/GetAndSet")},
	   "?1w B/Checkout|?3 B/BatchGet|?5w B/GetOrCreate|?7w B/GetAndSet"},
	  {1,
	   {STATUS("\5", "\00214"), STATUS("\1", "\0010"), STATUS("\3", "\0015"), STATUS("\7", "\00213")},
	   "=5a|=1|=3c|=7s"}}},
	{"RESP",
	 true,
	 {{0,
	   {R("*1\r\n$5\r\nMULTI\r\n*2\r\n$4\r\nINCR\r\n$1\r\na\r\n\r\nEXEC\r\n*2\r\n$3\r\nGET\r\n$3\r\nset\r\n")},
	   "?1 MULTI|?2w INCR|?3w EXEC|?4 GET"},
	  {1,
	   {R("|1\r\n+a\r\n+b\r\n$1\r\nx\r\n>1\r\n+invalidate\r\n-MOVED 1\r\n*2\r\n-OOM\r\n:1\r\n-LOADING\r\n")},
	   "=1|^0|=2>|=3s|=4a"},
	  {0, {R("PING\r\nSUBSCRIBE a\r\n")}, "?5 PING|?0 SUBSCRIBE"},
	  {1, {R("-ERR\r\n*1\r\n+subscribe\r\n")}, "=5c|=0"},
	  {1, {R("*2\r\n$7\r\nmessage\r\n$1\r\na\r\n")}, "^0"}}},
	{"PostgreSQL",
	 true,
	 {STARTUP,
	  {0,
	   {G("QBEGIN\0"), G("Pa\0/* c */ UPDATE t\0\0\0"), G("S"), G("B\0a\0"), G("E\0"), G("S")},
	   "?2 BEGIN|?3 UPDATE t|?4w UPDATE t"},
	  {1, {G("ZT"), G("1"), G("ZT"), G("A"), SQL_ERROR("40001"), G("ZE")}, "=2t|=3t|^0t|=4at"},
	  {0,
	   {G("P\0COPY t FROM STDIN\0\0\0"), G("S"), G("dx"), G("c"), G("S"), G("Qselect a from t\0")},
	   "?5 COPY t|?6 select t"},
	  {1, {G("ZI"), SQL_ERROR("XX000"), G("ZI"), SQL_ERROR("57P01")}, "=5|=6s|^0a"}}},
	{"MySQL",
	 true,
	 {{1, {GREETING("\0\0")}, "^0"},
	  {0, {P("\1", CAPABILITIES("\0\2", "\0\0") "app\0")}, "?1"},
	  {1, {P("\2", OK_PACKET)}, "=1"},
	  {0,
	   {P("\0", "\3REPLACE INTO t"), P("\0", "\31\7\0\0\0"), P("\0", "\26DELETE FROM t"), P("\0", "\3SELECT 1")},
	   "?2w REPLACE t|?3 DELETE t|?4 SELECT"},
	  {1,
	   {P("\1", "\0\0\0\3\0\0\0"), P("\1", "\377\46\4#42000x"), P("\1", "\1"), P("\2", COLUMN("\1a", "\3")),
	    P("\3", EOF_PACKET), P("\4", EOF_PACKET)},
	   "=2t|=3ct|=4"}}},
	{"MongoDB",
	 true,
	 {{0, {B("\0", "\0", "\20hello\0\1\0\0\0")}, ".1 hello"},
	  {0,
	   {B("\7", "\0", "\2find\0\2\0\0\0a\0"), B("\10", "\0", "\2insert\0\2\0\0\0b\0"),
	    B("\11", "\0", "\20getMore\0\1\0\0\0\2collection\0\2\0\0\0c\0")},
	   "?2 find a|?3w insert b|?4 getMore c"},
	  {1,
	   {B("\1", "\11", "\20ok\0\0\0\0\0\20code\0\133\0\0\0"), B("\2", "\0", BSON_OK), B("\3", "\7", BSON_OK),
	    B("\4", "\10", BSON_OK "\4writeErrors\0\5\0\0\0\0")},
	   "=4a|.1|=2|=3c"}}},
	{"TLS", true, {{0, {R("\26\3\1\0\2ab")}, "#0"}}},
	{"unknown",
	 false,
	 {{0, {R("set a 1\n")}, "?0w"},
	  {1, {R("SERVER_ERROR\n")}, "=0s"},
	  {1, {R("{\"errors\":[{}]}")}, "=0c"},
	  {1, {R("{\"error\":null,\"error\":{},\"error\":\"\",\"errors\":[]}")}, "=0"},
	  {0, {R("\0\1\2")}, "#0"}}},
};

/* Joins the parts of each message, and leaves out what is only routine. */
static void add_parts(struct records *all, const struct records *more)
{
	for (size_t i = 0; i < more->n; i++) {
		struct decoded_message m = more->v[i];
		const struct decoded_message *last = all->n ? &all->v[all->n - 1] : NULL;

		if (m.role == DECODED_ROUTINE && !m.exchange)
			continue;
		if (last && last->exchange == m.exchange) {
			m.status = MAX(m.status, last->status);
			all->n--;
		}
		records_add(all, &m);
	}
}

static void expect_write(struct translator *t, bool translates, const struct write *w, size_t split)
{
	static const char *const statuses[] = {"", ">", "c", "s", "a"};
	struct buf data = write_bytes(w), text = {0};
	struct translation lines = {0};
	struct records all = {0};

	for (size_t at = 0, n = MIN(split, data.len); n; at += n, n = data.len - at)
		add_parts(&all, &(translates ? translate_write(t, w->side, data.data + at, n, &lines)
					     : decoder_feed(&t->decoder, w->side, data.data + at, n, &text))
					 ->records);
	buf_reset(&text);
	for (const struct decoded_message *m = all.v; m < all.v + all.n; m++)
		buf_addf(&text, "%s%c%u%s%s%s%s%s", text.len ? "|" : "", "#?=^."[m->role], m->exchange,
			 statuses[m->status], m->operation.changes ? "w" : "", m->in_transaction ? "t" : "",
			 *m->operation.name ? " " : "", m->operation.name);
	if (!text.len || strcmp(text.data, w->text) != 0)
		fail_msg("split at %zu: %s instead of %s", split, text.data, w->text);
	records_clear(&all);
	buf_clear(&lines.lines);
	buf_clear(&data);
	buf_clear(&text);
}

/* A greeting, and MongoDB's first header, must come in one piece. */
static void each_split_has_the_same_records(void **state)
{
	for (const struct connection *c = samples; c < samples + ARRAY_LEN(samples); c++)
		for (size_t i = 500; i >= 2; i--) {
			struct translator t = {0};

			for (const struct write *w = c->writes; w->text; w++)
				expect_write(&t, i % 2, w,
					     !c->is_framed || (w == c->writes && (w->side || w->parts->kind == BSON))
						     ? SIZE_MAX
						     : i / 2);
			translator_clear(&t);
		}
}

static struct request_operation operation_of_command(const char *name, size_t n)
{
	struct decoder d = {0};
	struct buf data = {0}, text = {0};
	struct request_operation op;

	buf_addf(&data, "*1\r\n$%zu\r\n%.*s\r\n", n, (int)n, name);
	op = decoder_feed(&d, 0, data.data, data.len, &text)->operation;
	decoder_clear(&d);
	buf_clear(&data);
	buf_clear(&text);
	return op;
}

static void the_gateways_writes_are_writes(void **state)
{
	for (const char *at = redis_writes + 1; *at; at += strcspn(at, " ") + 1)
		assert_true(operation_of_command(at, strcspn(at, " ")).changes);
	for (const char *at = redis_others + 1; *at; at += strcspn(at, " ") + 1)
		assert_int_equal(operation_of_command(at, strcspn(at, " ")).changes, !strncmp(at, "EVAL", 4));
}

static void statements_have_names(void **state)
{
	static const struct {
		const char *sql, *name;
		bool changes;
	} rows[] = {
		{"select replace(a, 'update', '') from t for update", "select t", false},
		{"BEGIN; DROP TABLE t", "DROP t", true},
		{"with a as (delete from t) select 1", "delete t", true},
		{"insert into t(a) values (1) on conflict do update set a = 2", "insert t", true},
		{"select 'from me', $$ update you $$ from public.\"T\"", "select public.T", false},
		{"CREATE TABLE IF NOT EXISTS t (a int)", "CREATE t", true},
		{"select extract(epoch from now()) from t", "select t", false},
		{"COMMIT;", "COMMIT", true},
		{"", "", false},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const struct request_operation op = sql_operation(rows[i].sql, strlen(rows[i].sql), SQL_POSTGRES);

		assert_string_equal(op.name, rows[i].name);
		assert_int_equal(op.changes, rows[i].changes);
	}
}

static void records_point_at_their_escaped_text(void **state)
{
	struct decoder d = {0};
	struct buf data = {0}, text = {0};
	const struct decoded_write *w;

	for (int i = 1; i <= 2 * RECORDS_MAX; i++)
		buf_adds(&data, i == 100 ? "DEL\r\n" : "*1\r\n$2\r\nA\1\r\n");
	buf_adds(&text, ">");
	w = decoder_feed(&d, 0, data.data, data.len, &text);
	assert_int_equal(w->records.v[1].text_at, strlen(">A\\x01; "));
	assert_int_equal(w->records.v[1].text_size, strlen("A\\x01"));
	/* A long batch keeps its write. */
	assert_int_equal(w->records.n, RECORDS_MAX);
	assert_int_equal(records_main(&w->records)->exchange, 100);
	assert_int_equal(records_main(&w->records)->text_size, 0);
	assert_string_equal(w->operation.name, "DEL");
	decoder_clear(&d);
	buf_clear(&data);
	buf_clear(&text);
}

/* Their plans count the messages that text= matches. */
static void older_runs_translate_no_upgrade_or_batch(void **state)
{
	unsigned lost = 0;

	for (const struct connection *c = connections; c < connections + ARRAY_LEN(connections); c++) {
		struct translator narrow = {.is_narrow = true};
		struct translation t = {0};

		for (const struct write *w = c->writes; w->text; w++) {
			struct buf data = write_bytes(w);

			translate_write(&narrow, w->side, data.data, data.len, &t);
			lost += w->translation && *w->translation && !t.lines.len;
			buf_clear(&data);
		}
		buf_clear(&t.lines);
		translator_clear(&narrow);
	}
	assert_int_equal(lost, 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_split_has_the_same_records),
		cmocka_unit_test(the_gateways_writes_are_writes),
		cmocka_unit_test(statements_have_names),
		cmocka_unit_test(records_point_at_their_escaped_text),
		cmocka_unit_test(older_runs_translate_no_upgrade_or_batch),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
