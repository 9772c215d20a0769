/*
 * Any other protocol. Text is shown as it is, and binary data by its readable strings. A binary login has its password
 * without a label, so a connection's first messages are shown only up to their first string. No rule finds every
 * secret of an unknown protocol, so what TLS has hidden stays hidden unless the user asks for it.
 */
#include "protocol/decoder.h"

#include "base/mem.h"
#include "base/parse/utf8.h"
#include "protocol/text/guess.h"

#include <ctype.h>
#include <string.h>
#include <xxhash.h>

enum {
	STRING_MIN = 4,
	HEADER_MAX = 8,    /* a write of at most this size is only the beginning of a message */
	SEGMENT_MIN = 1024 /* and one of at least this size may have been cut */
};

/* The length of the printable text at the beginning. */
static size_t string_length(const char *p, size_t n)
{
	size_t at = 0;

	for (size_t length; at < n; at += length) {
		length = utf8_decode(p + at, n - at, NULL);
		if (!length || iscntrl((unsigned char)p[at]))
			break;
	}
	return at;
}

/* Numbers and compressed data are often printable by chance. */
static bool is_readable(const char *p, size_t n)
{
	size_t usual = 0;

	for (size_t i = 0; i < n; i++)
		usual += isalnum((unsigned char)p[i]) || strchr(" ._-/:\"", p[i]) || (p[i] & 0x80);
	return n >= STRING_MIN && usual * 4 > n * 3;
}

static bool ends_with_label(const char *p, size_t n)
{
	const size_t word = MIN(n, (size_t)VALUE_WIDTH);

	return mask_finds_label(p + n - word, word);
}

bool decoder_strings(struct mask *m, const char *p, size_t n, struct buf *out)
{
	const size_t before = out->len;

	for (size_t at = 0, length; at < n; at += MAX(length, (size_t)1)) {
		bool is_shown;

		if (out->len > DECODED_MAX && n - at > MASK_LOOK_BACK)
			at = n - MASK_LOOK_BACK;
		length = string_length(p + at, n - at);
		is_shown = is_readable(p + at, length) && out->len <= DECODED_MAX;
		if (!length)
			continue;
		mask_add(m, " ", 1, is_shown && out->len, out);
		mask_add(m, p + at, length, is_shown ? DECODED_MAX : 0, out);
		/* The type or the length of a value may look like a letter of the label before it. */
		if (!m->hiding && ends_with_label(p + at, length - 1)) {
			m->hiding = true;
			buf_adds(out, is_shown ? " ***" : "");
		}
	}
	return out->len > before;
}

/* After one of these mechanisms of SASL, a login follows, however old the connection is. */
static bool names_mechanism(const char *p, size_t n)
{
	static const char *const names[] = {"PLAIN", "LOGIN", "SCRAM-", "OAUTHBEARER"};

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (memmem(p, n, names[i], strlen(names[i])))
			return true;
	return false;
}

/* Returns whether the bytes begin a message. */
static bool follow_login(struct decoder_login *l, unsigned side, const char *p, size_t n)
{
	const bool begins =
		side != l->last_side || !l->last_size || (l->last_size > HEADER_MAX && l->last_size < SEGMENT_MIN);

	l->messages += begins && !side && l->messages <= LOGIN_MESSAGES;
	if (!side && names_mechanism(p, n))
		l->messages = MIN(l->messages, LOGIN_MESSAGES - 2U);
	l->last_side = side;
	l->last_size = n;
	return begins;
}

/* Text may have a terminal's escape sequences. */
static bool has_control_byte(const char *p, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (iscntrl((unsigned char)p[i]) && !isspace((unsigned char)p[i]) && p[i] != '\033')
			return true;
	return false;
}

/* The bytes before the first two in a row that may be text. */
static size_t framing_length(const char *p, size_t n)
{
	size_t at = 0;

	while (at < MIN(n, (size_t)BINARY_WIDTH) &&
	       ((unsigned char)p[at] < ' ' || (at + 1 < n && (unsigned char)p[at + 1] < ' ')))
		at++;
	return at;
}

static void add_text(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	struct buf text = {0};

	mail_login_filter(&d->login.mail, s != d->side, p, n, &text);
	mask_add(&s->mask, text.data, text.len, DECODED_MAX, &s->message);
	buf_clear(&text);
}

static void add_binary(struct mask *m, const char *p, size_t n, struct buf *out)
{
	struct mask before = *m;

	if (!decoder_strings(m, p, n, out))
		mask_add(&before, p, n, BINARY_WIDTH, out);
}

/* A retry is often among the first messages of a new connection, whose strings are hidden. */
static uint64_t key_of_hidden(struct mask m, const char *p, size_t n)
{
	struct buf text = {0};
	uint64_t key;

	add_binary(&m, p, n, &text);
	key = XXH3_64bits(text.data, text.len);
	buf_clear(&text);
	return key;
}

static int64_t show_size(struct decoder *d, struct decoder_stream *s, size_t n)
{
	decoder_begin(s, DECODED_OPAQUE, 0);
	buf_addf(&s->message, "TLS data, %zu bytes (see -tls-text)", n);
	decoder_flush(d, s);
	return (int64_t)n;
}

static int64_t step_unknown(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	struct decoder_login *l = &d->login;
	const bool begins = follow_login(l, s != d->side, p, n);
	const bool is_binary = has_control_byte(p, MIN(n, (size_t)DECODED_MAX));
	/* If only the server sends, there is no login. */
	const bool in_login = l->messages <= LOGIN_MESSAGES && (l->messages || s->left++ < LOGIN_MESSAGES);
	uint64_t key = 0;

	if (d->hides_unknown)
		return show_size(d, s, n);
	l->is_binary |= is_binary;
	if (begins && is_binary)
		s->mask = (struct mask){0};
	if (s->skips_values) {
		buf_add(&s->message, p, framing_length(p, n));
	} else if (in_login && l->is_binary) {
		const size_t shown = framing_length(p, n);

		buf_add(&s->message, p, shown);
		buf_adds(&s->message, !shown ? "***" : shown < n ? "..." : "");
		key = key_of_hidden(s->mask, p, n);
	} else if (!is_binary) {
		add_text(d, s, p, n);
	} else {
		add_binary(&s->mask, p, n, &s->message);
		key = XXH3_64bits(s->message.data, s->message.len);
	}
	guess_record(d, s, p, n);
	s->record.strings_key = key;
	s->record.hides_strings = key && in_login;
	decoder_flush(d, s);
	return (int64_t)n;
}

const struct protocol protocol_unknown = {.step = step_unknown};
