#include "netsim/gateway/exchange.h"

#include <string.h>

enum { PIPELINE_MAX = 64 };

/* Redis refuses these while it loads its data, and the first list also as a replica. Other commands get no error. */
static const char redis_writes[] =
	" SET SETNX SETEX PSETEX MSET MSETNX GETSET GETDEL GETEX APPEND SETRANGE SETBIT INCR INCRBY INCRBYFLOAT DECR"
	" DECRBY DEL UNLINK EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST RENAME RENAMENX LPUSH RPUSH LPUSHX RPUSHX LPOP"
	" RPOP BLPOP BRPOP RPOPLPUSH BRPOPLPUSH LMOVE BLMOVE LREM LSET LTRIM LINSERT HSET HSETNX HMSET HDEL HINCRBY"
	" HINCRBYFLOAT SADD SREM SPOP SMOVE ZADD ZREM ZINCRBY ZPOPMIN ZPOPMAX BZPOPMIN BZPOPMAX ZREMRANGEBYSCORE"
	" ZREMRANGEBYRANK XADD XACK XDEL XTRIM XCLAIM XAUTOCLAIM XREADGROUP PFADD ";
static const char redis_others[] =
	" GET MGET STRLEN GETRANGE GETBIT EXISTS TYPE TTL PTTL KEYS SCAN LLEN LRANGE LINDEX LPOS HGET HMGET HGETALL HLEN"
	" HKEYS HVALS HEXISTS HSCAN SCARD SMEMBERS SISMEMBER SSCAN ZCARD ZCOUNT ZSCORE ZRANK ZRANGE ZREVRANGE"
	" ZRANGEBYSCORE ZREVRANGEBYSCORE ZSCAN XLEN XRANGE XREVRANGE XREAD XPENDING EVAL EVALSHA ";

/* ---- following ---- */

static void note_command(struct exchange *x)
{
	const struct framing *f = &x->request;

	/* After these, commands and replies no longer pair up. */
	x->is_lost |= framing_is_one_of(f, " SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE"
					   " MONITOR SYNC PSYNC QUIT ") ||
		      (framing_is_one_of(f, " CLIENT ") && !strcmp(f->word[1], "REPLY"));
	if (framing_is_one_of(f, x->in_multi ? " EXEC DISCARD RESET " : " UNWATCH RESET "))
		x->in_multi = x->watches = false;
	x->in_multi |= framing_is_one_of(f, " MULTI ");
	x->watches |= framing_is_one_of(f, " WATCH ");
}

static void note_request(struct exchange *x)
{
	const uint64_t bit = 1ULL << x->requests++ % PIPELINE_MAX;

	if (x->request.is_resp) {
		note_command(x);
		return;
	}
	x->heads = framing_is_one_of(&x->request, " HEAD ") ? x->heads | bit : x->heads & ~bit;
	x->is_lost |= x->requests - x->replies >= PIPELINE_MAX;
}

void exchange_feed(struct exchange *x, bool from_server, const char *data, size_t size)
{
	struct framing *f = from_server ? &x->reply : &x->request;

	if (size && !x->has_begun) {
		x->has_begun = x->reply.is_reply = true;
		x->request.is_resp = x->reply.is_resp = *data == '*';
		x->is_lost = from_server;
	}
	for (size_t at = 0; at < size && !x->is_lost;) {
		x->reply.answers_head = x->heads >> x->replies % PIPELINE_MAX & 1;
		at += framing_feed(f, data + at, size - at);
		if (f->has_ended && !from_server)
			note_request(x);
		x->replies += f->has_ended && from_server;
		x->is_lost |= f->state == FRAMING_LOST || x->replies > x->requests;
	}
}

/* ---- errors ---- */

struct batch {
	enum request_fate error;
	bool watches, in_multi, is_aborted;
};

/* NULL if the server would have to see the command. An aborted transaction would end a WATCH there. */
static const char *redis_reply(struct batch *b, const struct framing *f)
{
	if (framing_is_one_of(f, " MULTI ") && !b->in_multi && !b->watches) {
		b->in_multi = true;
		b->is_aborted = false;
		return "+OK";
	}
	if (framing_is_one_of(f, " EXEC ") && b->in_multi && b->is_aborted) {
		b->in_multi = false;
		return "-EXECABORT Transaction discarded because of previous errors.";
	}
	if (!framing_is_one_of(f, redis_writes)) {
		if (!framing_is_one_of(f, redis_others))
			return NULL;
		if (b->error == FATE_READONLY)
			return b->in_multi ? "+QUEUED" : NULL;
	}
	b->is_aborted = true;
	return b->error == FATE_LOADING ? "-LOADING Redis is loading the dataset in memory"
					: "-READONLY You can't write against a read only replica.";
}

/* Returns the number of commands, of which the last may be incomplete, or 0 unless all can be refused. */
static unsigned refuse_commands(struct batch b, const char *data, size_t size, struct buf *out)
{
	struct framing f = {.is_resp = true};
	unsigned n = 0;

	for (size_t at = 0; at < size; n++) {
		const char *reply;

		at += framing_feed(&f, data + at, size - at);
		reply = f.state == FRAMING_LOST ? NULL : redis_reply(&b, &f);
		if (!reply)
			return 0;
		if (out)
			buf_addf(out, "%s\r\n", reply);
	}
	return b.in_multi ? 0 : n;
}

unsigned exchange_fates(const struct exchange *x, const char *data, size_t size)
{
	const bool is_idle = x->requests == x->replies && framing_is_between_messages(&x->reply);
	struct framing f = {0};
	unsigned fates = 0;

	if (!size || x->is_lost || !framing_is_between_messages(&x->request))
		return 0;
	if (x->has_begun ? x->request.is_resp : *data == '*') {
		for (enum request_fate e = FATE_LOADING; is_idle && !x->in_multi && e <= FATE_READONLY; e++)
			if (refuse_commands((struct batch){.error = e, .watches = x->watches}, data, size, NULL))
				fates |= 1U << e;
		return fates;
	}
	framing_feed(&f, data, size);
	if (!f.nwords || f.state == FRAMING_LOST)
		return 0;
	return 1U << FATE_REPEATED | (is_idle ? 1U << FATE_503 | 1U << FATE_429 | 1U << FATE_504 : 0);
}

unsigned exchange_error_reply(enum request_fate error, const char *data, size_t size, struct buf *out)
{
	static const char *const statuses[] = {[FATE_503] = "503 Service Unavailable",
					       [FATE_429] = "429 Too Many Requests",
					       [FATE_504] = "504 Gateway Timeout"};
	struct framing f = {0};

	if (error >= FATE_LOADING)
		return refuse_commands((struct batch){.error = error}, data, size, out);
	framing_feed(&f, data, size);
	buf_addf(out, "HTTP/1.1 %s\r\n%sContent-Type: text/plain\r\nContent-Length: %zu\r\nConnection: close\r\n\r\n",
		 statuses[error], error == FATE_429 ? "Retry-After: 1\r\n" : "", strlen(statuses[error]) + 1);
	if (!framing_is_one_of(&f, " HEAD "))
		buf_addf(out, "%s\n", statuses[error]);
	return 1;
}
