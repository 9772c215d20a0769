/* Redis's protocol, RESP 2 and 3. `left` counts the elements that the message still lacks. */
#include "protocol/decoder.h"

#include "protocol/cursor.h"
#include "protocol/text/span.h"

#include <stdio.h>

/* What the message's next value is. */
enum { FIRST_VALUE, FIRST_OF_PUSH, SCRIPT, AFTER_CLIENT, OTHER_VALUE };

static bool command_writes(const char *name)
{
	return is_among(
		name,
		" set setex psetex setnx mset msetnx getset getdel getex append setrange setbit bitop bitfield"
		" incr incrby incrbyfloat decr decrby del unlink rename renamenx copy move restore flushdb flushall"
		" expire pexpire expireat pexpireat persist hset hsetnx hmset hdel hincrby hincrbyfloat hexpire"
		" lpush rpush lpushx rpushx lpop rpop blpop brpop lmpop blmpop lmove blmove rpoplpush brpoplpush"
		" lrem lset ltrim linsert sadd srem spop smove sdiffstore sinterstore sunionstore zadd zrem zincrby"
		" zpopmin zpopmax bzpopmin bzpopmax zmpop bzmpop zremrangebyscore zremrangebyrank zremrangebylex"
		" zdiffstore zinterstore zunionstore zrangestore xadd xack xdel xtrim xgroup xclaim xautoclaim"
		" xreadgroup pfadd pfmerge geoadd exec eval evalsha fcall publish spublish ");
}

static void describe_argument(struct decoder *d, struct decoder_stream *s, struct span value)
{
	struct request_operation op = {.kind = OPERATION_REDIS};
	const int state = s->state;
	char word[NAME_SIZE];

	take_name(&(struct span){value.at, value.end}, word);
	s->state = OTHER_VALUE;
	if (state == FIRST_VALUE) {
		op.key = mix_text(0, word);
		op.changes = command_writes(word);
		snprintf(op.name, sizeof op.name, "%s", strpbrk(word, "0123456789") ? "" : word);
		decoder_operation(d, &op);
		if (is_among(word, " eval evalsha fcall client "))
			s->state = is_among(word, " client ") ? AFTER_CLIENT : SCRIPT;
	} else if (state == SCRIPT) {
		op = s->record.operation;
		op.kind = OPERATION_REDIS;
		op.key = mix_span(0, value);
		decoder_operation(d, &op);
	}
	/* From here on, a command may have any number of replies. */
	if (!d->is_unpaired &&
	    (state == AFTER_CLIENT ? is_among(word, " reply ")
				   : state == FIRST_VALUE &&
					     is_among(word, " subscribe psubscribe ssubscribe unsubscribe punsubscribe"
							    " sunsubscribe monitor sync psync "))) {
		d->is_unpaired = true;
		d->asked--;
		s->record.exchange = 0;
	}
}

static enum reply_status status_of(const char *error)
{
	if (is_among(error, " moved ask redirect "))
		return REPLY_REDIRECT;
	if (is_among(error, " loading busy tryagain clusterdown masterdown readonly noreplicas "))
		return REPLY_TRY_AGAIN;
	return is_among(error, " oom misconf ") ? REPLY_SERVER_ERROR : REPLY_CLIENT_ERROR;
}

static void describe_value(struct decoder *d, struct decoder_stream *s, char type, struct span value)
{
	const bool is_error = type == '-' || type == '!';
	char word[NAME_SIZE];

	if (s->state == OTHER_VALUE && !is_error)
		return;
	if (s == d->side) {
		describe_argument(d, s, value);
		return;
	}
	take_text(&value, "-");
	take_name(&value, word);
	if (is_error)
		s->record.status = status_of(word);
	else if (s->state == FIRST_OF_PUSH && strstr(word, "subscribe"))
		decoder_begin(s, DECODED_REPLY, 0);
	else if (!s->record.exchange && s->left && is_among(word, " message pmessage smessage "))
		decoder_begin(s, DECODED_PUSH, 0);
	s->state = OTHER_VALUE;
}

static void begin_message(struct decoder *d, struct decoder_stream *s, char type)
{
	s->state = type == '>' ? FIRST_OF_PUSH : FIRST_VALUE;
	if (type == '>')
		decoder_begin(s, DECODED_PUSH, 0);
	else
		decoder_begin_in_order(d, s);
}

static int64_t step_resp(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	size_t text, length = line_length(p, n, &text);
	const size_t count = text ? number_in(p + 1, text - 1, 10) : 0, head = MIN(count, (size_t)TOKEN_MAX);
	const bool is_bulk = *p && strchr("$=!", *p), is_list = *p && strchr("*%~>|", *p);

	if (!length || (is_bulk && isdigit((unsigned char)p[1]) && n < length + head))
		return STEP_MORE;
	if (!s->left && !text) /* an empty line gets no reply */
		return (int64_t)length;
	if (!s->left)
		begin_message(d, s, *p);
	s->has_part = true;
	if (*p == '_' || ((is_bulk || is_list) && p[1] == '-')) {
		decoder_value(s, "(nil)", strlen("(nil)"), VALUE_WIDTH);
	} else if ((is_bulk || is_list) && !isdigit((unsigned char)p[1])) {
		return STEP_OTHER;
	} else if (is_bulk) {
		describe_value(d, s, *p, (struct span){p + length, p + length + head});
		decoder_value(s, count ? p + length : "\"\"", count ? head : 2,
			      decoder_width(p + length, head, VALUE_WIDTH));
		length += count + strlen("\r\n");
	} else if (is_list) {
		s->left = MAX(s->left, 1) + (*p == '%' || *p == '|' ? 2 * count : count);
		s->left += *p == '|'; /* attributes precede their value */
		if (!count)
			decoder_value(s, "(empty)", strlen("(empty)"), VALUE_WIDTH);
	} else {
		describe_value(d, s, *p, (struct span){p, p + text});
		decoder_value(s, p, text, DECODED_MAX / 2);
	}
	if (s->left && --s->left)
		return (int64_t)length;
	if (s != d->side)
		decoder_end_reply(d);
	decoder_end_message(d, s);
	return (int64_t)length;
}

const struct protocol protocol_resp = {"*9|PING\r", step_resp, &protocol_opaque, .verb_writes = command_writes};
