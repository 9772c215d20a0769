#include "protocol/operation.h"

#include "base/mem.h"
#include "base/mix.h"
#include "protocol/decoder.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { NAME_SIZE = 64, SHORT_SEGMENT = 3 /* such as v2 */ };

static const char sql_writes[] = " insert update delete merge commit call truncate create drop alter notify ";
static const char http_writes[] = " post put patch delete ";
/* Of Redis, memcached and simple queues. */
static const char command_writes[] =
	" set setex psetex setnx mset msetnx getset getdel append incr incrby incrbyfloat decr decrby del unlink rename"
	" expire pexpire expireat pexpireat persist hset hsetnx hmset hdel hincrby hincrbyfloat lpush rpush lpop rpop"
	" blpop brpop lmove blmove rpoplpush brpoplpush lrem lset ltrim sadd srem spop smove zadd zrem zincrby zpopmin"
	" zpopmax bzpopmin bzpopmax zremrangebyscore xadd xack xdel xclaim xautoclaim xreadgroup exec eval evalsha"
	" fcall publish pub add replace cas ack ";
/* How the name of a gRPC method that only reads begins. */
static const char *const grpc_reads[] = {"Get",  "List",     "Check",  "Watch", "Read",  "Search",   "Query",
					 "Find", "Describe", "Lookup", "Fetch", "Range", "BatchGet", "Ping"};

struct span {
	const char *at, *end;
};

/* The state of one write. */
struct reading {
	struct operation_reader *reader;
	struct request_operation op;
	struct map keys;
	bool in_command, awaits_script;
};

/* ---- words ---- */

static bool is_in_name(char c)
{
	return isalnum((unsigned char)c) || c == '_';
}

/* Takes the name at the beginning, which may be empty. A long one is cut. */
static void take_name(struct span *s, char name[NAME_SIZE])
{
	size_t n = 0;

	for (; s->at < s->end && is_in_name(*s->at); s->at++)
		if (n < NAME_SIZE - 1)
			name[n++] = *s->at;
	name[n] = 0;
}

static bool is_among(const char *name, const char *list)
{
	char word[NAME_SIZE + 2];

	snprintf(word, sizeof word, " %s ", name);
	return strcasestr(list, word);
}

static bool take_text(struct span *s, const char *text)
{
	const size_t n = strlen(text);
	const bool is_there = (size_t)(s->end - s->at) >= n && !memcmp(s->at, text, n);

	s->at += is_there ? n : 0;
	return is_there;
}

static bool skip_past(struct span *s, const char *text)
{
	const char *found = memmem(s->at, (size_t)(s->end - s->at), text, strlen(text));

	s->at = found ? found + strlen(text) : s->end;
	return found;
}

/* Takes the bytes before the first of `stops` or a zero byte, and skips that. */
static struct span take_until(struct span *s, const char *stops)
{
	struct span part = {s->at, s->at};

	while (part.end < s->end && !strchr(stops, *part.end))
		part.end++;
	s->at = part.end + (part.end < s->end);
	return part;
}

static uint64_t mix_span(uint64_t hash, struct span s)
{
	for (; s.at < s.end; s.at++)
		hash = mix_word(hash, (unsigned char)*s.at);
	return hash;
}

/* A batch is the set of its operations, so its length does not matter. */
static void add(struct reading *r, enum operation_kind kind, uint64_t key, bool changes)
{
	if (map_increment(&r->keys, key) == 1)
		r->op.key += mix_word(kind, key);
	r->op.kind = kind;
	r->op.changes |= changes;
}

/* ---- SQL ---- */

static struct request_operation statement_of(struct span s, bool is_cut)
{
	struct request_operation op = {0};
	char name[NAME_SIZE];

	while (s.at < s.end) {
		if (take_text(&s, "'")) {
			skip_past(&s, "'");
		} else if (take_text(&s, "/*")) {
			skip_past(&s, "*/");
		} else if (take_text(&s, "--")) {
			skip_past(&s, "\n");
		} else if (take_text(&s, "::")) { /* each value of a list may have a cast */
			take_name(&s, name);
		} else if (!is_in_name(*s.at)) {
			s.at++;
		} else {
			take_name(&s, name);
			op.changes |= is_among(name, sql_writes);
			if (!strpbrk(name, "0123456789") && !is_among(name, " null true false default e ") &&
			    !(is_cut && s.at == s.end))
				op.key = mix_text(op.key, name);
		}
	}
	return op;
}

static void read_postgres(struct reading *r, char type, struct span body)
{
	const struct span first = take_until(&body, ""), second = take_until(&body, "");
	const uint64_t name = mix_span(0, type == 'P' ? first : second);
	struct request_operation *prepared = map_get(&r->reader->statements, name), op;

	if (type == 'Q')
		op = statement_of(first, first.end == body.end);
	else if (type == 'P')
		op = statement_of(second, second.end == body.end);
	else if (type == 'B' && (prepared || second.at < second.end))
		op = prepared ? *prepared : (struct request_operation){.key = name};
	else
		return;
	if (type == 'P') {
		prepared = prepared ? prepared : xnew(struct request_operation);
		*prepared = op;
		map_put(&r->reader->statements, name, prepared);
	}
	add(r, OPERATION_SQL, mix_word(op.key, (uint64_t)type), op.changes);
}

/* ---- HTTP and Redis ---- */

static bool is_id(struct span s)
{
	if (s.end - s.at <= SHORT_SEGMENT && take_text(&s, "v"))
		return false;
	while (s.at < s.end && !isdigit((unsigned char)*s.at))
		s.at++;
	return s.at < s.end;
}

static void read_request_line(struct reading *r, struct span line)
{
	char method[NAME_SIZE];
	uint64_t key;

	take_name(&line, method);
	take_text(&line, " ");
	key = mix_text(0, method);
	for (struct span path = take_until(&line, " ?"); path.at < path.end;) {
		const struct span segment = take_until(&path, "/");

		key = mix_word(key, is_id(segment) ? 1 : mix_span(0, segment));
	}
	add(r, OPERATION_HTTP, key, is_among(method, http_writes));
}

static void read_argument(struct reading *r, struct span value)
{
	char command[NAME_SIZE] = "";

	if (!r->in_command) {
		take_name(&value, command);
		add(r, OPERATION_REDIS, mix_text(0, command), is_among(command, command_writes));
	} else if (r->awaits_script) {
		add(r, OPERATION_REDIS, mix_span(0, value), false);
	}
	r->in_command = true;
	r->awaits_script = is_among(command, " eval evalsha fcall ");
}

static void read_token(void *ctx, enum decoder_token token, const char *p, size_t n)
{
	enum { PG_HEADER = 5 };
	struct reading *r = ctx;

	if (token == TOKEN_HTTP_START)
		read_request_line(r, (struct span){p, p + n});
	else if (token == TOKEN_RESP_LIST)
		r->in_command = false;
	else if (token == TOKEN_RESP_STRING)
		read_argument(r, (struct span){p, p + n});
	else if (token == TOKEN_POSTGRES && n > PG_HEADER)
		read_postgres(r, *p, (struct span){p + PG_HEADER, p + n});
}

static void decode(struct reading *r, const char *data, size_t n)
{
	static const char pg_startup[] = {0, 0, 0, 8, 0, 3, 0, 0};
	struct decoder d = {.on_token = read_token, .ctx = r};
	struct buf text = {0};

	/* PostgreSQL's type, and the first byte of a length. */
	if (n > 1 && *data && strchr("QPBCD", *data) && !data[1])
		decoder_feed(&d, 0, pg_startup, sizeof pg_startup, &text);
	decoder_feed(&d, 0, data, n, &text);
	decoder_clear(&d);
	buf_clear(&text);
}

/* ---- the lines of translation.h ---- */

static bool grpc_changes(struct span path)
{
	struct span method = path;

	while (path.at < path.end)
		method = take_until(&path, "/");
	for (size_t i = 0; i < ARRAY_LEN(grpc_reads); i++)
		if (take_text(&method, grpc_reads[i]))
			return false;
	return true;
}

/* The expression leaves out the package, as in "Cart/Add". */
static void read_grpc(struct reading *r, struct span path)
{
	const char *dot = memrchr(path.at, '.', (size_t)(path.end - path.at));
	struct span s = {dot ? dot + 1 : path.at, path.end};
	char service[NAME_SIZE], method[NAME_SIZE];

	take_text(&s, "/");
	take_name(&s, service);
	*method = 0;
	if (take_text(&s, "/"))
		take_name(&s, method);
	if (!r->op.kind && *method && strlen(service) < NAME_SIZE - 1 && /* a cut name would not match */
	    snprintf(r->op.regex, sizeof r->op.regex, "%s/%s", service, method) >= (int)sizeof r->op.regex)
		*r->op.regex = 0;
	add(r, OPERATION_GRPC, mix_span(0, path), grpc_changes(path));
}

static void read_translation(struct reading *r, struct span s, bool is_cut)
{
	const char *start = s.at;

	if (take_text(&s, "QUERY ") || take_text(&s, "EXECUTE ") || take_text(&s, "PREPARE ")) {
		const struct request_operation op = statement_of(s, is_cut);

		add(r, OPERATION_SQL, mix_word(op.key, (uint64_t)*start), op.changes && *start != 'P');
		return;
	}
	while (s.at < s.end) {
		const struct span line = take_until(&s, "\n");
		struct span rest = line, path;

		take_until(&rest, " ");
		path = take_until(&rest, " ");
		if (!take_text(&rest, "HTTP/2"))
			continue;
		if (take_text(&rest, " gRPC"))
			read_grpc(r, path);
		else
			read_request_line(r, line);
	}
}

/* ---- operations in JSON, which may be cut off and so cannot be parsed ---- */

static void skip_blanks(struct span *s)
{
	while (take_text(s, " ") || take_text(s, "\\n") || take_text(s, "\\r") || take_text(s, "\\t"))
		;
}

/* Advances into the next string that is the value of this member. */
static bool find_member(struct span *s, const char *quoted_name)
{
	while (skip_past(s, quoted_name)) {
		skip_blanks(s);
		if (!take_text(s, ":"))
			continue;
		skip_blanks(s);
		if (take_text(s, "\""))
			return true;
	}
	return false;
}

/* Adds an operation whose text has these two names, in this order. */
static void add_named(struct reading *r, enum operation_kind kind, const char *type, const char *name, bool changes)
{
	if (r->op.kind != kind) {
		r->op.changes = false; /* POST says nothing here */
		snprintf(r->op.regex, sizeof r->op.regex, "%.16s.*%s", type, name);
	}
	add(r, kind, mix_text(mix_text(0, type), name), changes);
}

/* An operation without a name goes by its first field. */
static void read_graphql(struct reading *r, struct span s)
{
	char type[NAME_SIZE], name[NAME_SIZE];

	skip_blanks(&s);
	take_name(&s, type);
	if (*type ? !is_among(type, " query mutation subscription ") : s.at == s.end || *s.at != '{')
		return;
	skip_blanks(&s);
	take_name(&s, name);
	if (!skip_past(&s, "{"))
		return;
	skip_blanks(&s);
	if (!*name)
		take_name(&s, name);
	if (*name)
		add_named(r, OPERATION_GRAPHQL, *type ? type : "query", name, !strcmp(type, "mutation"));
}

static void read_method(struct reading *r, struct span s)
{
	const struct span method = take_until(&s, "\"");
	char name[NAME_SIZE] = "";

	for (size_t i = 0; i < MIN((size_t)(method.end - method.at), sizeof name - 1); i++) {
		if (!isgraph((unsigned char)method.at[i]))
			break;
		name[i] = is_in_name(method.at[i]) ? method.at[i] : '.';
	}
	add_named(r, OPERATION_JSON_RPC, "method", name, !strcasestr(name, "get") && !strcasestr(name, "list"));
}

static void read_json(struct reading *r, struct span all)
{
	struct span s = all;
	const bool is_rpc = find_member(&s, "\"jsonrpc\"");

	for (s = all; find_member(&s, is_rpc ? "\"method\"" : "\"query\"");)
		(is_rpc ? read_method : read_graphql)(r, s);
}

/* ---- any write ---- */

/* A few bytes of framing may come first, as in MySQL's protocol. */
static bool begins_with_write(struct span s)
{
	char verb[NAME_SIZE] = "";

	while (s.at < s.end && strlen(verb) < strlen("set")) {
		s.at += !is_in_name(*s.at);
		take_name(&s, verb);
	}
	return is_among(verb, sql_writes) || is_among(verb, http_writes) || is_among(verb, command_writes);
}

struct request_operation operation_read(struct operation_reader *r, bool from_server, const char *data, size_t n)
{
	const struct span all = {data, data + n};
	struct reading reading = {.reader = r};
	struct request_operation *op = &reading.op;

	if (from_server)
		return r->head = *op;
	decode(&reading, data, n);
	if (!op->kind)
		read_translation(&reading, all, n >= TOKEN_MAX);
	if (op->kind == OPERATION_HTTP || op->kind == OPERATION_GRPC) {
		r->head = *op;
	} else if (!op->kind) {
		op->key = r->head.key;
		op->changes = r->head.kind ? r->head.changes : begins_with_write(all);
	}
	if (!op->kind || op->kind == OPERATION_HTTP)
		read_json(&reading, all);
	map_clear(&reading.keys);
	return *op;
}

bool operation_text_changes(const char *text)
{
	struct span s = {text, text + strlen(text)};
	const char *grpc = strstr(text, " (gRPC)");

	if (grpc)
		return grpc_changes((struct span){text, grpc});
	if (!skip_past(&s, "Bind ("))
		s.at = text;
	if (!take_text(&s, "Query ") && !take_text(&s, "Execute "))
		take_text(&s, "Parse ");
	return begins_with_write(s);
}

void operation_reader_clear(struct operation_reader *r)
{
	map_each(&r->statements, i)
		free(r->statements.vals[i]);
	map_clear(&r->statements);
	*r = (struct operation_reader){0};
}
