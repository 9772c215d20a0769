/*
 * The built-in client for postgres://. All workloads use one table of keys and values; a list is a text with commas.
 * A plain read is one SELECT. Any other request is a transaction whose statements are sent one by one, so that
 * transactions interleave.
 */
#include "workload/wire/postgres_message.h"

#include "base/parse/json_get.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum state { SENT_READ, SENT_BEGIN, SENT_STATEMENT, SENT_COMMIT, SENT_ROLLBACK, SENT_CREATE };

/* The default comes first. */
static const struct isolation {
	const char *name, *sql, *promise;
	bool loses_updates;
} isolations[] = {
	{"serializable", "SERIALIZABLE", "serializable", false},
	{"repeatable-read", "REPEATABLE READ", "snapshot-isolation", false},
	{"read-committed", "READ COMMITTED", "read-committed", true},
};

static const struct isolation *isolation_of(const struct workload_spec *spec)
{
	for (const struct isolation *level = isolations; level < isolations + ARRAY_LEN(isolations); level++)
		if (!spec->isolation || !strcmp(spec->isolation, level->name) ||
		    !strcasecmp(spec->isolation, level->sql))
			return level;
	return NULL;
}

static bool has_kind(const struct attempt *a, const struct workload_kind *kind)
{
	return workload_kind_find(a->spec->name) == kind;
}

static int64_t member(const struct attempt *a, const char *name)
{
	return json_number_at(a->request, name);
}

/* ---- statements ---- */

static void select_key(struct attempt *a, int64_t key, bool locks)
{
	postgres_query(a, "SELECT v FROM %s WHERE k = %" PRId64 "%s", a->name, key, locks ? " FOR UPDATE" : "");
}

static void upsert_text(struct attempt *a, int64_t key, const char *value)
{
	postgres_query(a,
		       "INSERT INTO %s AS t VALUES (%" PRId64 ", '%s') ON CONFLICT (k) DO UPDATE SET v = %sexcluded.v",
		       a->name, key, value, has_kind(a, &kind_list_append) ? "t.v || ',' || " : "");
}

static void upsert(struct attempt *a, int64_t key, int64_t value)
{
	char text[24];

	snprintf(text, sizeof text, "%" PRId64, value);
	upsert_text(a, key, text);
}

/* What a SELECT has read. A key with several rows is corrupt. */
static json_t *value_of(struct attempt *a, const struct postgres_reply *r, bool is_list)
{
	struct cursor rest = r->value;
	json_t *list;

	if (!r->rows)
		return json_null();
	buf_addf(&a->why, "%s'%.*s' ", r->rows > 1 ? "several rows, the last with " : "", (int)rest.n, rest.p);
	if (r->rows > 1)
		return json_false();
	if (!is_list)
		return wire_value(a, rest);
	for (list = json_array(); rest.n;)
		json_array_append_new(list, wire_number(wire_take_until(&rest, ',')));
	return list;
}

/*
 * The next three get the number of statements that are done, and the reply to the last. They send the next statement,
 * if there is one. They return why the transaction is to be rolled back, or NULL.
 */
static const char *continue_txn(struct attempt *a, size_t done, const struct postgres_reply *r)
{
	struct txn_step step;

	if (done)
		wire_complete_step(a, value_of(a, r, has_kind(a, &kind_list_append)));
	if (done == wire_count_steps(a))
		return NULL;
	step = wire_txn_step(a, done);
	if (step.reads)
		select_key(a, step.key, false);
	else
		upsert(a, step.key, step.value);
	return NULL;
}

/* It reads both balances and then writes both, so it relies on the isolation. The lower account comes first. */
static const char *continue_transfer(struct attempt *a, size_t done, const struct postgres_reply *r)
{
	const int64_t from = member(a, "from"), to = member(a, "to"), amount = member(a, "amount");
	const int64_t account = done % 2 ? MAX(from, to) : MIN(from, to);
	const json_t *balance;

	if (!done)
		a->value = json_array();
	else if (done <= 2)
		json_array_append_new(a->value, value_of(a, r, false));
	if (done < 2)
		select_key(a, account, isolation_of(a->spec)->loses_updates);
	if (done < 2 || done == 4)
		return NULL;
	balance = json_array_get(a->value, done % 2);
	if (!json_is_integer(balance))
		return "an account has no balance";
	if (account == from && json_integer_value(balance) < amount)
		return "the balance is too low";
	postgres_query(a, "UPDATE %s SET v = %lld %c %" PRId64 " WHERE k = %" PRId64, a->name,
		       (long long)json_integer_value(balance), account == from ? '-' : '+', amount, account);
	return NULL;
}

static const char *continue_request(struct attempt *a, size_t done, const struct postgres_reply *r)
{
	if (request_is(a->request, "txn"))
		return continue_txn(a, done, r);
	if (request_is(a->request, "transfer"))
		return continue_transfer(a, done, r);
	if (done)
		return request_is(a->request, "cas") && !wire_equals(r->tag, "UPDATE 1") ? "the key has another value"
											 : NULL;
	if (request_is(a->request, "delete"))
		postgres_query(a, "DELETE FROM %s WHERE k = %" PRId64, a->name, member(a, "key"));
	else if (wire_has_texts(a))
		upsert_text(a, member(a, "key"), json_text_at(a->request, "value"));
	else if (request_is(a->request, "write"))
		upsert(a, member(a, "key"), member(a, "value"));
	else if (request_is(a->request, "cas"))
		postgres_query(a, "UPDATE %s SET v = %" PRId64 " WHERE k = %" PRId64 " AND v = %" PRId64, a->name,
			       member(a, "to"), member(a, "key"), member(a, "from"));
	else
		postgres_query(a, "INSERT INTO %s SELECT generate_series(0, %zu), %" PRId64 " ON CONFLICT DO NOTHING",
			       a->name, json_array_size(json_object_get(a->request, "accounts")) - 1,
			       member(a, "balance"));
	return NULL;
}

/* ---- transactions ---- */

static enum wire_step begin(struct attempt *a)
{
	a->state = request_is(a->request, "read") ? SENT_READ : SENT_BEGIN;
	if (a->state == SENT_BEGIN)
		postgres_query(a, "BEGIN ISOLATION LEVEL %s; %sSHOW transaction_read_only", isolation_of(a->spec)->sql,
			       postgres_settings(a));
	else if (has_kind(a, &kind_bank))
		postgres_query(a, "SELECT string_agg(v::text, ',' ORDER BY k) FROM %s", a->name);
	else
		select_key(a, member(a, "key"), false);
	return WIRE_SEND_HARMLESS;
}

static enum wire_step roll_back(struct attempt *a)
{
	a->state = SENT_ROLLBACK;
	postgres_query(a, "ROLLBACK");
	return WIRE_SEND_HARMLESS;
}

/* Only set-up creates the table, so that its later loss is noticed. The request fails, and set-up repeats it. */
static enum wire_step create_table(struct attempt *a, const struct postgres_reply *r)
{
	a->state = SENT_CREATE;
	postgres_query(a, "%sCREATE TABLE IF NOT EXISTS %s (k bigint PRIMARY KEY, v %s NOT NULL)",
		       r->in_transaction ? "ROLLBACK; " : "", a->name,
		       has_kind(a, &kind_list_append) || wire_has_texts(a) ? "text" : "bigint");
	return WIRE_SEND_HARMLESS;
}

/* The rest of class 40 proves nothing: 40003 is "statement completion unknown". */
static enum wire_step after_error(struct attempt *a, const struct postgres_reply *r)
{
	const bool is_conflict = wire_equals(r->sqlstate, "40001") || wire_equals(r->sqlstate, "40P01");

	if (!r->is_ready || a->state == SENT_ROLLBACK)
		return WIRE_UNCLEAR;
	if (is_conflict)
		return r->in_transaction ? roll_back(a) : WIRE_FAILED;
	if (a->state == SENT_COMMIT)
		return WIRE_UNCLEAR;
	if (wire_equals(r->sqlstate, "42P01") && a->in_setup && a->state != SENT_CREATE) /* undefined table */
		return create_table(a, r);
	/* A standby rejects BEGIN ISOLATION LEVEL SERIALIZABLE as "feature not supported". */
	a->is_read_only =
		wire_equals(r->sqlstate, "25006") || (a->state == SENT_BEGIN && wire_equals(r->sqlstate, "0A000"));
	return wire_equals(r->sqlstate, "42501") ? WIRE_DENIED : WIRE_REFUSED; /* insufficient privilege */
}

static enum wire_step after_statement(struct attempt *a, const struct postgres_reply *r)
{
	const char *obstacle;

	if (!r->in_transaction)
		return wire_end(a, WIRE_UNCLEAR, "the server has no open transaction");
	a->is_read_only = a->state == SENT_BEGIN && wire_equals(r->value, "on");
	if (a->is_read_only)
		return wire_end(a, WIRE_REFUSED, "the server is read-only");
	obstacle = continue_request(a, a->sent - 1, r);
	if (obstacle)
		return wire_end(a, roll_back(a), "%s", obstacle);
	a->state = a->message.len ? SENT_STATEMENT : SENT_COMMIT;
	if (a->state == SENT_STATEMENT)
		return WIRE_SEND_HARMLESS;
	postgres_query(a, "COMMIT");
	return WIRE_SEND;
}

static enum wire_step perform(struct attempt *a)
{
	const struct postgres_reply r = postgres_reply(a);

	if (!a->sent)
		return begin(a);
	a->closes = r.in_transaction;
	if (r.has_error)
		return after_error(a, &r);
	if (!r.is_ready || !r.tag.n)
		return wire_end(a, WIRE_UNCLEAR, "the reply completes no command");
	switch (a->state) {
	case SENT_READ:
		a->value = value_of(a, &r, has_kind(a, &kind_bank));
		return WIRE_DONE;
	case SENT_BEGIN:
	case SENT_STATEMENT:
		return after_statement(a, &r);
	case SENT_COMMIT:
		if (wire_equals(r.tag, "ROLLBACK"))
			return wire_end(a, WIRE_FAILED, "COMMIT has rolled back");
		/* A warning may say that the commit was not replicated. */
		return wire_equals(r.tag, "COMMIT") && !r.has_warning ? WIRE_DONE : WIRE_UNCLEAR;
	default:
		return WIRE_FAILED;
	}
}

/* ---- the spec ---- */

static int check(const struct workload_spec *spec, const struct url *url, struct err *e)
{
	char database[URL_PART_MAX];

	if (!postgres_database(url, database))
		return err_set(e, 0, "invalid name of a database; expected at most 255 bytes, with %%25 for '%%'");
	if (!isolation_of(spec))
		return err_set(e, 0,
			       "invalid -isolation '%s'; expected serializable, repeatable-read or read-committed",
			       spec->isolation);
	return 0;
}

static const char *consistency(const struct workload_spec *spec)
{
	return isolation_of(spec)->promise;
}

const struct wire_protocol wire_postgres = {
	.scheme = "postgres",
	.alias = "postgresql",
	.port = 5432,
	.password_variable = "PGPASSWORD",
	.workloads = (const struct workload_kind *const[]){&kind_register, &kind_list_append, &kind_rw_register,
							   &kind_bank, &kind_kv, NULL},
	.has_cas = true,
	.check = check,
	.consistency = consistency,
	.frame = postgres_frame,
	.login = postgres_login,
	.perform = perform,
};
