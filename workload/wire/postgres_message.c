#include "workload/wire/postgres_message.h"

#include "workload/wire/password.h"

#include <arpa/inet.h>
#include <string.h>

enum { VERSION_3_0 = 3 << 16, LENGTH_SIZE = 4, MESSAGE_MAX = 1 << 24 };
enum { AUTH_OK = 0, AUTH_CLEARTEXT = 3, AUTH_MD5 = 5, AUTH_SASL = 10, AUTH_SASL_CONTINUE = 11, AUTH_SASL_FINAL = 12 };
enum login_state { SENT_STARTUP, SENT_PASSWORD, SENT_SCRAM_FIRST, SENT_SCRAM_FINAL, SENT_SHOW };

/* A fault can hide that the client has closed a connection. Its transaction would then keep its locks for hours. */
#define IDLE_TIMEOUT "idle_in_transaction_session_timeout"

/* ---- sending ---- */

static void add_int32(struct buf *out, size_t number)
{
	const uint32_t bytes = htonl((uint32_t)number);

	buf_add(out, &bytes, sizeof bytes);
}

static void add_string(struct buf *out, const char *text)
{
	buf_add(out, text, strlen(text) + 1);
}

/* Clears the body. */
static enum wire_step send_message(struct attempt *a, const char *type, struct buf *body)
{
	buf_adds(&a->message, type);
	add_int32(&a->message, LENGTH_SIZE + body->len);
	buf_add(&a->message, body->data, body->len);
	buf_clear(body);
	return WIRE_SEND_HARMLESS;
}

void postgres_query(struct attempt *a, const char *format, ...)
{
	struct buf body = {0};
	va_list arguments;

	va_start(arguments, format);
	buf_vaddf(&body, format, arguments);
	va_end(arguments);
	add_string(&body, "");
	send_message(a, "Q", &body);
}

/* ---- receiving ---- */

static enum reply_state take_message(struct cursor *rest, char *type, struct cursor *body)
{
	uint32_t length;

	if (rest->n < 1 + LENGTH_SIZE)
		return REPLY_PARTIAL;
	*type = (char)take_number(rest, 1);
	length = take_number(rest, LENGTH_SIZE);
	if (length < LENGTH_SIZE || length > MESSAGE_MAX || !*type || !strchr("ACDEIKNRSTZv", *type))
		return REPLY_INVALID;
	*body = take(rest, length - LENGTH_SIZE);
	return body->n == length - LENGTH_SIZE ? REPLY_COMPLETE : REPLY_PARTIAL;
}

/* A field of an error or a notice. */
static struct cursor field_of(struct cursor body, const char *code)
{
	while (body.n && !wire_take_prefix(&body, code))
		wire_take_until(&body, 0);
	return wire_take_until(&body, 0);
}

static bool has_severity(struct cursor body, const char *severity)
{
	return wire_equals(field_of(body, "V"), severity) || wire_equals(field_of(body, "S"), severity);
}

static bool ends_reply(char type, struct cursor body)
{
	const uint32_t request = type == 'R' ? take_number(&body, 4) : AUTH_OK;

	if (type == 'E')
		return has_severity(body, "FATAL") || has_severity(body, "PANIC");
	return type == 'Z' || (request != AUTH_OK && request != AUTH_SASL_FINAL);
}

enum reply_state postgres_frame(struct reply_reader *r, const struct buf *input, bool at_eof)
{
	struct cursor rest = {input->data + r->length, input->len - r->length}, body;
	enum reply_state state;
	char type;

	while ((state = take_message(&rest, &type, &body)) == REPLY_COMPLETE) {
		r->length = input->len - rest.n;
		if (ends_reply(type, body))
			break;
	}
	return state == REPLY_PARTIAL && at_eof && *input->data == 'E' && r->length ? REPLY_COMPLETE : state;
}

static void take_problem(struct attempt *a, struct postgres_reply *r, char type, struct cursor body)
{
	const struct cursor text = field_of(body, "M");

	if (r->has_error || (type == 'N' && !has_severity(body, "WARNING")))
		return;
	r->has_error = type == 'E';
	r->has_warning |= type == 'N';
	r->sqlstate = field_of(body, "C");
	wire_end(a, WIRE_UNCLEAR, "%.*s (SQLSTATE %.*s)", (int)text.n, text.p, (int)r->sqlstate.n, r->sqlstate.p);
}

struct postgres_reply postgres_reply(struct attempt *a)
{
	struct postgres_reply r = {.tag = {"", 0}, .value = {"", 0}};
	struct cursor rest = a->reply, body;
	char type;

	while (take_message(&rest, &type, &body) == REPLY_COMPLETE)
		if (type == 'E' || type == 'N') {
			take_problem(a, &r, type, body);
		} else if (type == 'C') {
			r.tag = wire_take_until(&body, 0);
		} else if (type == 'D') {
			take(&body, 2); /* the number of columns */
			r.value = take(&body, take_number(&body, LENGTH_SIZE));
			r.rows++;
		} else if (type == 'R') {
			r.authentication = take_number(&body, 4);
			*(r.authentication == AUTH_SASL_FINAL ? &r.signature : &r.challenge) = body;
		} else if (type == 'Z') {
			r.is_ready = true;
			r.in_transaction = !wire_equals(body, "I");
		}
	return r;
}

/* ---- the login ---- */

bool postgres_database(const struct url *url, char name[URL_PART_MAX])
{
	const char *path = url->path + (*url->path == '/');

	return url_decode(name, path, strcspn(path, "?"));
}

static const char *user_of(const struct url *url)
{
	return *url->user ? url->user : "postgres";
}

static enum wire_step send_startup(struct attempt *a)
{
	char database[URL_PART_MAX];
	struct buf body = {0};

	ENSURE(postgres_database(a->url, database));
	add_int32(&body, VERSION_3_0);
	add_string(&body, "user");
	add_string(&body, user_of(a->url));
	add_string(&body, "database");
	add_string(&body, *database ? database : user_of(a->url));
	add_string(&body, "");
	return send_message(a, "", &body);
}

static enum wire_step send_password(struct attempt *a, const struct postgres_reply *r)
{
	struct buf body = {0}, first = {0};

	if (r->authentication != AUTH_CLEARTEXT && r->authentication != AUTH_MD5 && r->authentication != AUTH_SASL)
		return wire_end(a, WIRE_DENIED, "its authentication method %u needs a client program",
				r->authentication);
	if (!*a->url->password)
		return wire_end(a, WIRE_DENIED, "it asks for a password");
	a->state = r->authentication == AUTH_SASL ? SENT_SCRAM_FIRST : SENT_PASSWORD;
	if (r->authentication == AUTH_SASL) {
		scram_first(a->credentials, a->nonces, &first);
		add_string(&body, "SCRAM-SHA-256");
		add_int32(&body, first.len);
		buf_add(&body, first.data, first.len);
		buf_clear(&first);
	} else if (r->authentication == AUTH_MD5) {
		password_md5(user_of(a->url), a->url->password, r->challenge, &body);
		add_string(&body, "");
	} else {
		add_string(&body, a->url->password);
	}
	return send_message(a, "p", &body);
}

/* PgBouncer gives all its errors the code 08P01, also temporary ones, so only the text tells them apart. */
static bool is_denial(struct cursor sqlstate, const char *text)
{
	return wire_take_prefix(&sqlstate, "28") ||
	       (wire_equals(sqlstate, "08P01") && strstr(text, "authentication failed"));
}

/* The setting is local, because a pool gives the server's session to other clients after each transaction. */
static enum wire_step end_login(struct attempt *a, bool has_idle_timeout)
{
	buf_reset(a->credentials);
	if (has_idle_timeout)
		buf_adds(a->credentials, "SET LOCAL " IDLE_TIMEOUT " = '10s'; ");
	return WIRE_DONE;
}

const char *postgres_settings(const struct attempt *a)
{
	return a->credentials->len ? a->credentials->data : "";
}

enum wire_step postgres_login(struct attempt *a)
{
	struct postgres_reply r = postgres_reply(a);
	struct buf body = {0};

	if (!a->sent)
		return send_startup(a);
	if (a->state == SENT_SHOW && r.is_ready)
		return end_login(a, !r.has_error);
	if (r.has_error)
		return is_denial(r.sqlstate, a->why.data) ? WIRE_DENIED : WIRE_UNCLEAR;
	if (a->state == SENT_STARTUP && !r.is_ready)
		return send_password(a, &r);
	if (a->state == SENT_SCRAM_FIRST && r.authentication == AUTH_SASL_CONTINUE &&
	    scram_final(a->credentials, a->url->password, r.challenge, &body)) {
		a->state = SENT_SCRAM_FINAL;
		return send_message(a, "p", &body);
	}
	if (!r.is_ready || a->state == SENT_SCRAM_FIRST ||
	    (a->state == SENT_SCRAM_FINAL && !wire_equals(r.signature, a->credentials->data)))
		return wire_end(a, WIRE_UNCLEAR, "invalid reply during authentication");
	a->state = SENT_SHOW;
	postgres_query(a, "SHOW " IDLE_TIMEOUT);
	return WIRE_SEND_HARMLESS;
}
