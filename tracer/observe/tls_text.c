#include "tracer/observe/tls_text.h"

#include "base/array.h"
#include "base/mem.h"
#include "tracer/core/sim.h"
#include "tracer/fault/message_reader.h"

#include <string.h>

void tls_text_note_write(const struct sim *s, struct tls_text *text, const struct capture_traffic *t)
{
	struct unsent_records *u = &text->side[t->side];
	const bool is_forged = t->stage == TRAFFIC_FORGED;
	const struct message_reading *reading = message_reader_latest(s, is_forged);
	struct unsent_write w = {.upto = t->upto};

	if (!reading || !(is_forged ? u->is_tls : reading->view.is_tls))
		return;
	if (!u->is_tls)
		u->from = t->upto - t->len;
	u->is_tls = true;
	text->shows_unknown = s->cfg->tls_text;
	w.records = (struct tls_write){.others = reading->tls.others, .has_unread = reading->tls.has_unread};
	if (reading->tls.plain.len)
		buf_add(&w.records.plain, reading->tls.plain.data, reading->tls.plain.len);
	ARRAY_APPEND(u->v, u->n, w);
}

/* The writes that end within the segment, as one. */
static struct tls_write take_sent(struct unsent_records *u, uint64_t upto)
{
	struct tls_write all = {0};
	size_t n = 0;

	for (; n < u->n && u->v[n].upto <= upto; n++) {
		struct tls_write *w = &u->v[n].records;

		if (w->plain.len)
			buf_add(&all.plain, w->plain.data, w->plain.len);
		buf_clear(&w->plain);
		all.others = w->others ? w->others : all.others;
		all.has_unread |= w->has_unread;
	}
	if (n)
		memmove(u->v, u->v + n, (u->n -= n) * sizeof *u->v);
	return all;
}

static bool keep(const struct decoded_write *w, struct records *records)
{
	records_append(records, &w->records);
	return w->is_routine;
}

bool tls_text_decode(struct tls_text *text, struct decoder *d, const struct capture_traffic *t, struct buf *out,
		     struct records *records)
{
	struct unsent_records *u = &text->side[t->side];
	const uint64_t first = t->upto - t->len;
	struct tls_write sent;
	bool is_routine = false;

	if (!u->is_tls || t->upto <= u->from)
		return keep(decoder_feed(d, t->side, t->data, t->len, out), records);
	if (first < u->from)
		keep(decoder_feed(d, t->side, t->data, u->from - first, out), records);
	if (!text->has_begun)
		decoder_begin_tls(d);
	text->has_begun = true;
	d->hides_unknown = !text->shows_unknown;
	sent = take_sent(u, t->upto);
	if (sent.plain.len)
		is_routine = keep(decoder_feed(d, t->side, sent.plain.data, sent.plain.len, out), records);
	else if (sent.has_unread)
		buf_addf(out, "TLS data, %zu bytes", t->len);
	else if ((is_routine = sent.others && !out->len))
		buf_addf(out, "(TLS %s)", sent.others);
	if (!sent.plain.len && (sent.has_unread || is_routine))
		records_add(records, &(struct decoded_message){.role = is_routine ? DECODED_ROUTINE : DECODED_OPAQUE});
	buf_clear(&sent.plain);
	return is_routine;
}
