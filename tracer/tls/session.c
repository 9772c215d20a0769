/*
 * TLS 1.3 makes its handshake look like data, and a search for a key is expensive. So a record that is probably of the
 * handshake is only held. When a later one has led to a key, the held ones get that key too.
 */
#include "tracer/tls/session.h"

#include "base/err.h"
#include "protocol/cursor.h"

#include <string.h>

enum { CHANGE_CIPHER = 20, ALERT, HANDSHAKE, DATA };
enum { CLIENT_HELLO = 1, SERVER_HELLO, NEW_SESSION_TICKET = 4 };
enum { HEADER = 5, EXPLICIT_NONCE = 8, TEXT_MAX = 1 << 14, RECORD_MAX = TEXT_MAX + 2048, HELD_MAX = 1 << 16 };
enum { FUTILE_MAX = 3 }; /* a client's certificate, its proof and its Finished may be three writes */

bool tls_begins(const uint8_t *data, size_t n)
{
	return n > HEADER && data[0] == HANDSHAKE && data[1] == 3 && data[2] <= 4 && data[HEADER] == CLIENT_HELLO;
}

static size_t record_size(const uint8_t *record)
{
	return HEADER + big_endian((const char *)record + 3, 2);
}

/* The numbers are those of IANA's registry "TLS Cipher Suites". In each range, AES-128 and AES-256 alternate. */
static void read_server_hello(struct tls_session *t, struct cursor c)
{
	enum { BEFORE_SESSION = 37, OF_1_3 = 0x1301 };
	static const struct {
		uint32_t first, last;
	} ranges[] = {{OF_1_3, 0x1302}, {0x9c, 0xad}, {0xc02b, 0xc032}};
	uint32_t suite;

	if (take_number(&c, 1) != SERVER_HELLO)
		return;
	take(&c, BEFORE_SESSION);
	take(&c, take_number(&c, 1));
	suite = take_number(&c, 2);
	t->is_1_3 = suite >> 8 == OF_1_3 >> 8;
	for (size_t i = 0; i < ARRAY_LEN(ranges); i++)
		if (suite >= ranges[i].first && suite <= ranges[i].last)
			t->key_size = (suite - ranges[i].first) % 2 ? 32 : 16;
	if (!t->key_size && !t->opacity)
		t->opacity = OPAQUE_CIPHER;
}

/* ---- one record ---- */

/* The header that TLS 1.2 authenticates. */
struct old_header {
	uint8_t number[8], type, version[2], size[2];
};

static struct old_header old_header_of(uint64_t number, const uint8_t *record, size_t size)
{
	struct old_header h = {.type = record[0], {record[1], record[2]}, {(uint8_t)(size >> 8), (uint8_t)size}};

	for (size_t i = 0; i < sizeof h.number; i++)
		h.number[i] = (uint8_t)(number >> 8 * (sizeof h.number - 1 - i));
	return h;
}

struct opening {
	const struct tls_session *t;
	const uint8_t *record;
	struct tls_sealing sealing; /* TLS 1.2 needs its number beforehand */
	uint8_t plain[RECORD_MAX];
	size_t size;
};

static bool opens(void *ctx, const struct aes_key *key)
{
	struct opening *o = ctx;
	const size_t before = HEADER + (o->t->is_1_3 ? 0 : EXPLICIT_NONCE);
	struct gcm_message m = {.header = o->record, .header_size = HEADER, .text = o->record + before};
	struct old_header old;

	if (!key->size || record_size(o->record) < before + GCM_TAG)
		return false;
	o->size = m.text_size = record_size(o->record) - before - GCM_TAG;
	if (!o->t->is_1_3) {
		old = old_header_of(o->sealing.number, o->record, m.text_size);
		m.header = (const uint8_t *)&old;
		m.header_size = sizeof old;
	}
	if (!gcm_open(key, &m, o->sealing.nonce, o->plain))
		return false;
	o->sealing.key = *key;
	return true;
}

/* Takes the content of a record that has been opened. */
static void accept_record(struct tls_direction *d, struct opening *o, struct tls_write *out)
{
	unsigned type = o->record[0];

	if (o->t->is_1_3) { /* the type follows the text, and zeros may follow that */
		for (type = 0; !type && o->size;)
			type = o->plain[--o->size];
		o->sealing.number = memcmp(&d->last.key, &o->sealing.key, sizeof d->last.key) ? 0 : d->last.number + 1;
	}
	d->last = o->sealing;
	d->has_data |= type == DATA;
	/* After any other message of TLS 1.3's handshake, the key may change. */
	d->is_past_handshake = !o->t->is_1_3 || type != HANDSHAKE || (o->size && *o->plain == NEW_SESSION_TICKET);
	if (type == DATA)
		buf_add(&out->plain, o->plain, o->size);
	else
		out->others = type == ALERT ? "alert" : "handshake";
}

static void open_held(const struct tls_session *t, struct tls_direction *d, const struct aes_key *key, uint64_t number,
		      struct tls_write *out)
{
	const uint8_t *held = (const uint8_t *)d->held.data;
	struct opening o;

	o.t = t;
	for (size_t at = 0; at < d->held.len; at += record_size(held + at))
		number--;
	for (size_t at = 0; at < d->held.len; at += record_size(held + at)) {
		o.record = held + at;
		o.sealing.number = number++;
		if (opens(&o, key))
			accept_record(d, &o, out);
	}
	buf_clear(&d->held);
}

static bool open_record(struct tls_session *t, unsigned side, const uint8_t *record, bool may_search,
			struct tls_write *out)
{
	struct tls_direction *d = &t->side[side];
	struct opening o;

	o.t = t;
	o.record = record;
	o.sealing.number = d->records;
	if (!opens(&o, &d->last.key) &&
	    !(may_search && t->find_key(t->ctx, side, &(struct key_test){t->key_size, opens, &o})))
		return false;
	open_held(t, d, &o.sealing.key, d->records, out);
	accept_record(d, &o, out);
	return true;
}

/* ---- the stream ---- */

/* A client's first encrypted record is of the handshake, and so is nearly all that a server sends before that. */
static bool may_be_data(const struct tls_session *t, unsigned side, const uint8_t *record)
{
	return t->is_1_3 ? t->side[0].records > 0 : record[0] == DATA || (side && t->side[0].has_data);
}

static void read_encrypted(struct tls_session *t, unsigned side, const uint8_t *record, struct tls_write *out)
{
	struct tls_direction *d = &t->side[side];
	const bool may_search = may_be_data(t, side, record);
	const bool may_be_handshake = t->is_1_3 && !side && !d->has_data && !t->side[1].is_past_handshake;

	if (!t->opacity && open_record(t, side, record, may_search, out))
		return;
	if (!may_search || record[0] != DATA)
		out->others = record[0] == ALERT ? "alert" : "handshake";
	else
		out->has_unread = true;
	if (t->opacity)
		return;
	/* Text after a gap would mislead the decoders. */
	if (may_search && record[0] == DATA && (!may_be_handshake || ++d->futile_searches > FUTILE_MAX))
		t->opacity = OPAQUE_KEY;
	if (d->held.len > HELD_MAX)
		buf_reset(&d->held);
	buf_add(&d->held, record, record_size(record));
}

static void read_record(struct tls_session *t, unsigned side, const uint8_t *record, struct tls_write *out)
{
	struct tls_direction *d = &t->side[side];

	if (record[0] == CHANGE_CIPHER) {
		out->others = "handshake";
		d->is_encrypted = !t->is_1_3;
		d->records = t->is_1_3 ? d->records : 0;
	} else if (record[0] == DATA || (d->is_encrypted && t->key_size && !t->is_1_3)) {
		if (!t->key_size && !t->opacity)
			t->opacity = OPAQUE_EARLY_DATA;
		read_encrypted(t, side, record, out);
		d->records++;
	} else {
		out->others = record[0] == ALERT ? "alert" : "handshake";
		if (side && record[0] == HANDSHAKE && !t->key_size && !d->is_encrypted)
			read_server_hello(t,
					  (struct cursor){(const char *)record + HEADER, record_size(record) - HEADER});
	}
}

void tls_read(struct tls_session *t, unsigned side, const uint8_t *data, size_t n, struct tls_write *out)
{
	struct tls_direction *d = &t->side[side];
	const size_t earlier = d->pending.len;
	size_t at = 0;

	buf_reset(&out->plain);
	*out = (struct tls_write){.plain = out->plain, .skip = SIZE_MAX};
	if (side)
		t->replaced.key.size = 0;
	buf_add(&d->pending, data, n);
	while (t->opacity != OPAQUE_DAMAGE && d->pending.len - at >= HEADER) {
		const uint8_t *record = (const uint8_t *)d->pending.data + at;
		const bool is_first_text = !out->plain.len;

		if (record[0] < CHANGE_CIPHER || record[0] > DATA || record_size(record) > RECORD_MAX) {
			t->opacity = OPAQUE_DAMAGE;
			break;
		}
		if (d->pending.len - at < record_size(record))
			break;
		read_record(t, side, record, out);
		if (side && !at && !earlier && !d->held.len && d->is_past_handshake &&
		    (record[0] == DATA || record[0] == ALERT))
			t->replaced = d->last;
		if (is_first_text && out->plain.len && at >= earlier)
			out->skip = at - earlier;
		at += record_size(record);
	}
	out->has_unread |= t->opacity == OPAQUE_DAMAGE;
	buf_drop(&d->pending, t->opacity == OPAQUE_DAMAGE ? d->pending.len : at);
}

/* ---- an answer in the server's name ---- */

/* The server's latest record may be a ticket or a Finished that was only held. */
static void open_last_held(struct tls_session *t)
{
	struct tls_direction *d = &t->side[1];
	uint8_t record[RECORD_MAX];
	struct tls_write ignored = {0};
	size_t at = 0;

	while (at + record_size((const uint8_t *)d->held.data + at) < d->held.len)
		at += record_size((const uint8_t *)d->held.data + at);
	memcpy(record, d->held.data + at, d->held.len - at);
	d->held.len = at;
	d->records--;
	if (!open_record(t, 1, record, true, &ignored))
		buf_add(&d->held, record, record_size(record));
	d->records++;
	buf_clear(&ignored.plain);
}

/* TLS 1.3 adds the number to a fixed nonce. TLS 1.2 sends the nonce's end, and accepts any. */
static struct tls_sealing next_sealing(struct tls_sealing s)
{
	const uint64_t change = s.number ^ (s.number + 1);

	for (size_t i = 0; i < sizeof change; i++)
		s.nonce[GCM_NONCE - 1 - i] ^= (uint8_t)(change >> 8 * i);
	s.number++;
	return s;
}

bool tls_seal(struct tls_session *t, bool replaces_write, const void *text, size_t n, struct buf *out)
{
	const struct tls_direction *d = &t->side[1];
	const size_t size = n + (t->is_1_3 ? 1 : EXPLICIT_NONCE) + GCM_TAG;
	const uint8_t header[HEADER] = {DATA, 3, 3, (uint8_t)(size >> 8), (uint8_t)size};
	uint8_t plain[TEXT_MAX + 1];
	struct gcm_message m = {header, plain, HEADER, n + t->is_1_3};
	struct tls_sealing s;
	struct old_header old;

	ENSURE(n <= TEXT_MAX);
	if (!replaces_write && !t->opacity && d->held.len)
		open_last_held(t);
	s = replaces_write ? t->replaced : next_sealing(d->last);
	if (t->opacity || !s.key.size || (!replaces_write && (d->held.len || d->pending.len || !d->is_past_handshake)))
		return false;
	memcpy(plain, text, n);
	plain[n] = DATA;
	buf_add(out, header, HEADER);
	if (!t->is_1_3) {
		old = old_header_of(s.number, header, n);
		m.header = (const uint8_t *)&old;
		m.header_size = sizeof old;
		buf_add(out, s.nonce + GCM_NONCE - EXPLICIT_NONCE, EXPLICIT_NONCE);
	}
	gcm_seal(&s.key, &m, s.nonce, (uint8_t *)buf_reserve(out, m.text_size + GCM_TAG));
	out->len += m.text_size + GCM_TAG;
	return true;
}

void tls_clear(struct tls_session *t)
{
	for (size_t i = 0; i < ARRAY_LEN(t->side); i++) {
		buf_clear(&t->side[i].pending);
		buf_clear(&t->side[i].held);
	}
}
