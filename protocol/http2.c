/*
 * HTTP/2 (RFC 9113), and gRPC on it. Streams interleave, so a reply names its request. The numbers of streams are left
 * out, because they would make equal requests of two runs differ.
 */
#include "protocol/decoder.h"

#include "protocol/text/hpack.h"
#include "protocol/text/http.h"
#include "protocol/text/span.h"
#include "protocol/translation.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { DATA, HEADERS, PRIORITY, RST_STREAM, SETTINGS, PUSH_PROMISE, PING, GOAWAY, WINDOW_UPDATE, CONTINUATION };
enum { END_STREAM = 1, ACK = 1, END_HEADERS = 4, PADDED = 8, HAS_PRIORITY = 0x20 };
enum { REFUSED_STREAM = 7 };
enum { PREFACE = 24, HEADER = 9, ID_MASK = 0x7fffffff, STREAMS_MAX = 1024, NAME_MAX_BYTES = 100 };

static const char *const frame_names[] = {"DATA",         "HEADERS", "PRIORITY", "RST_STREAM",    "SETTINGS",
					  "PUSH_PROMISE", "PING",    "GOAWAY",   "WINDOW_UPDATE", "CONTINUATION"};

struct stream {
	char request[NAME_MAX_BYTES];       /* masked */
	struct request_operation operation; /* for its later frames */
	bool is_grpc, hides_data;
	bool has_ended[2];
	struct mask mask[2];
};

struct frame {
	unsigned side, type, flags;
	uint32_t stream;
	struct cursor payload;
	bool is_cut;
};

struct http2 {
	struct map streams; /* the open ones, by their id */
	struct {
		struct nghttp2_hd_inflater *hpack; /* NULL: the headers cannot be read */
		struct frame first;                /* of the block, without its payload */
		struct buf block;
	} side[2];
};

/* What is shown of a block of headers. */
struct fields {
	char method[16], path[TOKEN_MAX], status[4], grpc_status[4], grpc_message[3 * DECODED_MAX];
	bool is_grpc;
	struct buf others;
};

static void free_http2(void *own)
{
	struct http2 *h = own;

	map_each(&h->streams, i)
		free(h->streams.vals[i]);
	map_clear(&h->streams);
	for (size_t i = 0; i < ARRAY_LEN(h->side); i++) {
		hpack_free(h->side[i].hpack);
		buf_clear(&h->side[i].block);
	}
	free(h);
}

static struct http2 *state_of(struct decoder *d)
{
	struct http2 *h = d->own;

	if (h)
		return h;
	d->own = h = xnew(struct http2);
	d->free_own = free_http2;
	for (size_t i = 0; i < ARRAY_LEN(h->side); i++)
		h->side[i].hpack = hpack_new();
	if (d->answered < d->asked) { /* the request that has upgraded the connection */
		struct stream *first = xnew(struct stream);

		snprintf(first->request, sizeof first->request, "%s", d->side[0].record.operation.name);
		first->has_ended[0] = true;
		map_put(&h->streams, 1, first);
	}
	return h;
}

static void translate(struct decoder *d, const struct frame *f, const char *line)
{
	translation_add(d->translation, f->stream, line, strlen(line));
}

/* The exchanges before an upgrade keep their numbers. A stream with an even number is the server's own. */
static void begin_frame(struct decoder *d, struct decoder_stream *s, const struct frame *f)
{
	const struct stream *stream = map_get(&state_of(d)->streams, f->stream);

	if (f->stream % 2 == 0 || f->type == PUSH_PROMISE)
		decoder_begin(s, DECODED_PUSH, 0);
	else if (!f->side && f->type == RST_STREAM)
		decoder_begin(s, DECODED_PUSH, d->answered + f->stream);
	else if (!stream && f->type == DATA)
		decoder_begin(s, DECODED_OPAQUE, d->answered + f->stream);
	else
		decoder_begin(s, f->side ? DECODED_REPLY : DECODED_REQUEST, d->answered + f->stream);
	if (stream && s->record.role == DECODED_REQUEST && !s->record.operation.key)
		s->record.operation = stream->operation;
}

/* A write names a request only once. */
static void name_request(struct decoder *d, struct decoder_stream *s, const struct frame *f)
{
	const struct stream *stream = map_get(&state_of(d)->streams, f->stream);

	if (d->text.len && s->left == f->stream)
		return;
	s->left = f->stream;
	if (stream)
		buf_addf(&s->message, " (for %s)", stream->request);
	else
		buf_addf(&s->message, " (stream %u)", f->stream);
}

static void end_direction(struct http2 *h, const struct frame *f)
{
	struct stream *stream = map_get(&h->streams, f->stream);

	if (!stream || !(f->flags & END_STREAM))
		return;
	stream->has_ended[f->side] = true;
	if (stream->has_ended[!f->side])
		free(map_del(&h->streams, f->stream));
}

/* ---- gRPC ---- */

/* "Checkout" and "GetOrCreate" only begin like reads. */
static bool grpc_method_writes(const char *method)
{
	const char *start = method + (strncmp(method, "Batch", strlen("Batch")) ? 0 : strlen("Batch"));
	const size_t n = *start ? 1 + strspn(start + 1, "abcdefghijklmnopqrstuvwxyz") : 0;
	char verb[NAME_SIZE];

	snprintf(verb, sizeof verb, "%.*s", (int)n, start);
	return !is_among(verb, " get list check watch read search query find describe lookup fetch range ping ") ||
	       is_among(method, " checkout checkin ") || strstr(method, "OrCreate") ||
	       starts_with(start + n, strlen(start + n), "And");
}

/* The name leaves out the package, as in "Cart/Add". */
static struct request_operation grpc_operation(const char *path)
{
	const char *dot = strrchr(path, '.'), *end = path + strlen(path);
	struct request_operation op = {OPERATION_GRPC, .key = mix_span(0, (struct span){path, end})};
	struct span s = {dot ? dot + 1 : path, end};
	char service[NAME_SIZE], method[NAME_SIZE] = "";

	take_text(&s, "/");
	take_name(&s, service);
	take_text(&s, "/");
	take_name(&s, method);
	op.changes = grpc_method_writes(method);
	snprintf(op.name, sizeof op.name, "%.30s/%.32s", service, method);
	if (snprintf(op.regex, sizeof op.regex, "%s/%s", service, method) >= (int)sizeof op.regex)
		*op.regex = 0;
	return op;
}

static enum reply_status grpc_status(const char *name)
{
	if (is_among(name, " deadline_exceeded resource_exhausted aborted unavailable "))
		return REPLY_TRY_AGAIN;
	if (is_among(name, " unknown unimplemented internal data_loss ? "))
		return REPLY_SERVER_ERROR;
	return is_among(name, " ok ") ? REPLY_PLAIN : REPLY_CLIENT_ERROR;
}

/* It is percent-encoded. */
static void add_grpc_message(struct decoder_stream *s, const char *text)
{
	char plain[DECODED_MAX];
	size_t n = 0;

	while (*text && n < sizeof plain) {
		const bool is_escape =
			*text == '%' && isxdigit((unsigned char)text[1]) && isxdigit((unsigned char)text[2]);

		plain[n++] = (char)(is_escape ? number_in(text + 1, 2, 16) : (unsigned char)*text);
		text += is_escape ? 3 : 1;
	}
	if (n)
		decoder_value(s, plain, n, DECODED_MAX / 2);
}

/* ---- headers ---- */

static bool is_named(struct cursor c, const char *name)
{
	return c.n == strlen(name) && !memcmp(c.p, name, c.n);
}

static void take_field(void *ctx, struct cursor name, struct cursor value)
{
	static const char grpc[] = "application/grpc";
	struct fields *f = ctx;
	const struct {
		const char *name;
		char *text;
		size_t size;
	} kept[] = {{":method", f->method, sizeof f->method},
		    {":path", f->path, sizeof f->path},
		    {":status", f->status, sizeof f->status},
		    {"grpc-status", f->grpc_status, sizeof f->grpc_status},
		    {"grpc-message", f->grpc_message, sizeof f->grpc_message}};
	char line[2 * VALUE_WIDTH];

	for (size_t i = 0; i < ARRAY_LEN(kept); i++)
		if (is_named(name, kept[i].name))
			snprintf(kept[i].text, kept[i].size, "%.*s", (int)value.n, value.p);
	f->is_grpc |= is_named(name, "content-type") && value.n >= strlen(grpc) && !memcmp(value.p, grpc, strlen(grpc));
	snprintf(line, sizeof line, "%.*s: %.*s", (int)name.n, name.p, (int)value.n, value.p);
	http_add_header(line, strlen(line), &f->others);
}

/* Streams that the server has ended make room, because a client need not end its side. */
static struct stream *open_stream(struct http2 *h, uint32_t id)
{
	struct stream *stream;

	free(map_del(&h->streams, id));
	for (size_t i = 0; i < h->streams.cap && h->streams.len == STREAMS_MAX; i++)
		if ((stream = h->streams.vals[i]) && stream->has_ended[1])
			free(map_del(&h->streams, h->streams.keys[i]));
	if (h->streams.len == STREAMS_MAX)
		return NULL;
	map_put(&h->streams, id, stream = xnew(struct stream));
	return stream;
}

static void show_request(struct decoder *d, struct decoder_stream *s, const struct frame *f, const struct fields *all)
{
	struct stream *stream = open_stream(state_of(d), f->stream);
	char line[sizeof all->method + sizeof all->path + sizeof " HTTP/2 gRPC"];
	const int n = snprintf(line, sizeof line, "%s %s", all->method, all->path);
	const struct request_operation op = all->is_grpc ? grpc_operation(all->path) : http_operation(line, (size_t)n);

	decoder_operation(d, &op);
	decoder_value(s, line, (size_t)n, DECODED_MAX / 2);
	snprintf(line + n, sizeof line - (size_t)n, " HTTP/2%s", all->is_grpc ? " gRPC" : "");
	translate(d, f, line);
	if (stream) {
		snprintf(stream->request, sizeof stream->request, "%.*s", (int)s->message.len, s->message.data);
		stream->operation = s->record.operation;
		stream->operation.kind = OPERATION_UNKNOWN;
		*stream->operation.regex = 0;
		stream->is_grpc = all->is_grpc;
		/* Protocol Buffers have no labels, so only the name of the call can warn of a secret. */
		stream->hides_data = all->is_grpc && secret_may_follow(all->path);
	}
	s->left = f->stream;
	buf_adds(&s->message, all->is_grpc ? " (gRPC)" : "");
}

static void show_reply(struct decoder *d, struct decoder_stream *s, const struct frame *f, const struct fields *all)
{
	static const char *const codes[] = {
		"OK",        "CANCELLED",      "UNKNOWN",           "INVALID_ARGUMENT",   "DEADLINE_EXCEEDED",
		"NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION",
		"ABORTED",   "OUT_OF_RANGE",   "UNIMPLEMENTED",     "INTERNAL",           "UNAVAILABLE",
		"DATA_LOSS", "UNAUTHENTICATED"};
	const size_t code = strtoul(all->grpc_status, NULL, 10);
	const char *name = code < ARRAY_LEN(codes) ? codes[code] : "?";

	s->record.status =
		*all->grpc_status ? grpc_status(name) : http_status(number_in(all->status, strlen(all->status), 10));
	if (*all->grpc_status)
		buf_addf(&s->message, "grpc-status %zu %s", code, name);
	else if (*all->status)
		buf_addf(&s->message, "HTTP/2 %s", all->status);
	else
		buf_adds(&s->message, "trailers");
	translate(d, f, s->message.data);
	name_request(d, s, f);
	add_grpc_message(s, all->grpc_message);
}

static void show_block(struct decoder *d, struct decoder_stream *s, unsigned side)
{
	struct http2 *h = state_of(d);
	const struct frame *f = &h->side[side].first;
	const struct cursor block = {buf_reserve(&h->side[side].block, 1) - h->side[side].block.len,
				     h->side[side].block.len};
	struct fields all = {0};

	if (h->side[side].hpack && !hpack_read(h->side[side].hpack, block, take_field, &all)) {
		hpack_free(h->side[side].hpack);
		h->side[side].hpack = NULL;
	}
	begin_frame(d, s, f);
	if (!h->side[side].hpack || f->type != HEADERS) {
		s->record.role = f->type == HEADERS ? DECODED_OPAQUE : DECODED_PUSH;
		buf_addf(&s->message, "%s stream %u", frame_names[f->type], f->stream);
	} else {
		(!side && *all.method ? show_request : show_reply)(d, s, f, &all);
		if (all.others.len)
			buf_add(&s->message, all.others.data, all.others.len);
		end_direction(h, f);
	}
	buf_clear(&all.others);
	buf_clear(&h->side[side].block);
}

/* False if the block is too long. */
static bool read_headers(struct decoder *d, struct decoder_stream *s, struct frame f)
{
	struct http2 *h = state_of(d);

	if (f.type != CONTINUATION) {
		take(&f.payload, f.type == PUSH_PROMISE ? 4 : f.flags & HAS_PRIORITY ? 5 : 0);
		h->side[f.side].first =
			(struct frame){.side = f.side, .type = f.type, .flags = f.flags, .stream = f.stream};
	}
	if (f.is_cut || h->side[f.side].block.len > PENDING_MAX)
		return false;
	buf_add(&h->side[f.side].block, f.payload.p, f.payload.n);
	if (f.flags & END_HEADERS)
		show_block(d, s, f.side);
	return true;
}

/* ---- other frames ---- */

/* Without its request, it is not known whether the data may be secret. */
static void show_data(struct decoder *d, struct decoder_stream *s, struct frame f)
{
	struct stream *stream = map_get(&state_of(d)->streams, f.stream);
	const bool is_shown = stream && !stream->hides_data;
	struct buf line = {0};

	begin_frame(d, s, &f);
	if (is_shown && stream->is_grpc && !s->skips_values)
		decoder_strings(&stream->mask[f.side], f.payload.p, f.payload.n, &s->message);
	else if (is_shown && !stream->is_grpc)
		decoder_body(d, s, &stream->mask[f.side], f.payload.p, f.payload.n);
	if (!f.payload.n && !d->translation) /* for text=, it is a message */
		decoder_routine(d, "end of stream");
	else if (!s->message.len && (!d->text.len || s->left != f.stream))
		buf_addf(&s->message, "DATA, %zu bytes", f.payload.n);
	if (s->message.len)
		name_request(d, s, &f);
	buf_adds(&line, "DATA ");
	buf_add(&line, f.payload.p, is_shown && !stream->is_grpc ? MIN(f.payload.n, (size_t)TOKEN_MAX) : 0);
	translation_add(d->translation, f.stream, line.data, line.len);
	buf_clear(&line);
	if (stream)
		stream->hides_data |= f.is_cut;
	end_direction(state_of(d), &f);
}

static void add_error(struct decoder *d, struct decoder_stream *s, const struct frame *f, uint32_t code)
{
	static const char *const codes[] = {"NO_ERROR",
					    "PROTOCOL_ERROR",
					    "INTERNAL_ERROR",
					    "FLOW_CONTROL_ERROR",
					    "SETTINGS_TIMEOUT",
					    "STREAM_CLOSED",
					    "FRAME_SIZE_ERROR",
					    "REFUSED_STREAM",
					    "CANCEL",
					    "COMPRESSION_ERROR",
					    "CONNECT_ERROR",
					    "ENHANCE_YOUR_CALM",
					    "INADEQUATE_SECURITY",
					    "HTTP_1_1_REQUIRED"};

	begin_frame(d, s, f);
	if (f->side)
		s->record.status = f->type == GOAWAY || code == REFUSED_STREAM ? REPLY_TRY_AGAIN : REPLY_SERVER_ERROR;
	if (code < ARRAY_LEN(codes))
		buf_addf(&s->message, "%s %s", frame_names[f->type], codes[code]);
	else
		buf_addf(&s->message, "%s %u", frame_names[f->type], code);
}

static void show_reset(struct decoder *d, struct decoder_stream *s, struct frame f)
{
	struct stream *stream = map_get(&state_of(d)->streams, f.stream);
	const uint32_t code = take_number(&f.payload, 4);

	if (code) {
		add_error(d, s, &f, code);
		translate(d, &f, s->message.data);
		name_request(d, s, &f);
	} else { /* it follows a complete reply */
		decoder_routine(d, "RST_STREAM NO_ERROR");
	}
	if (stream) /* it keeps its name for a reply that is on its way */
		stream->has_ended[1] = true;
}

static void show_goaway(struct decoder *d, struct decoder_stream *s, struct frame f)
{
	const struct map *streams = &state_of(d)->streams;
	const uint32_t last = take_number(&f.payload, 4) & ID_MASK;
	unsigned refused = 0;

	add_error(d, s, &f, take_number(&f.payload, 4));
	translate(d, &f, s->message.data);
	if (last != ID_MASK)
		buf_addf(&s->message, " after stream %u", last);
	map_each(streams, i)
		refused += f.side && streams->keys[i] > last && !((struct stream *)streams->vals[i])->has_ended[1];
	if (refused)
		buf_addf(&s->message, ", which refuses %u request%s", refused, refused == 1 ? "" : "s");
	if (f.payload.n)
		decoder_value(s, f.payload.p, f.payload.n, decoder_width(f.payload.p, f.payload.n, VALUE_WIDTH));
}

static int64_t step_http2(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	struct cursor c = {p, n};
	const size_t length = take_number(&c, 3), head = MIN(length, (size_t)PENDING_MAX - HEADER);
	struct frame f = {.side = s != d->side, .is_cut = head < length};

	if (s == d->side && !s->state) {
		s->state = 1;
		state_of(d);
		s->record = (struct decoded_message){.role = DECODED_ROUTINE};
		decoder_routine(d, "HTTP/2");
		return PREFACE;
	}
	if (n < HEADER + head)
		return STEP_MORE;
	f.type = take_number(&c, 1);
	f.flags = take_number(&c, 1);
	f.stream = take_number(&c, 4) & ID_MASK;
	f.payload = take(&c, head);
	if (f.flags & PADDED && (f.type == DATA || f.type == HEADERS || f.type == PUSH_PROMISE)) {
		const size_t padding = take_number(&f.payload, 1);

		if (padding > f.payload.n)
			return STEP_OTHER;
		f.payload.n -= padding;
	}
	if (f.type == DATA) {
		show_data(d, s, f);
	} else if (f.type == HEADERS || f.type == PUSH_PROMISE || f.type == CONTINUATION) {
		if (!read_headers(d, s, f))
			return STEP_OTHER;
	} else if (f.type == RST_STREAM) {
		show_reset(d, s, f);
	} else if (f.type == GOAWAY) {
		show_goaway(d, s, f);
	} else if (f.type == PING && f.flags & ACK) {
		decoder_routine(d, "PING ack");
	} else {
		decoder_routine(d, f.type < ARRAY_LEN(frame_names) ? frame_names[f.type] : "frame");
	}
	decoder_end_message(d, s);
	return (int64_t)(HEADER + length);
}

/* A server may send its SETTINGS before it has read anything. */
const struct protocol protocol_http2 = {"PRI * HTTP/2",
					step_http2,
					&protocol_opaque,
					"00.\x04"
					"00000",
					.is_translated = true,
					.is_http = true};
