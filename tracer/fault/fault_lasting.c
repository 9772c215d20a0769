/*
 * Implements lasts=retries, with which a message fault also hits the retries of its message. Ids and TLS change the
 * bytes of a retry, so every later message that fits the trigger counts as one. Each retry gets a copy of the fault,
 * because an earlier attempt may still be delayed on another connection.
 *
 * A correct program may give up under such a fault. The driver has *run out of patience* if it fails while the retries
 * go on, and has had no news that could have shown it a wrong state. *News* is a message to the driver whose content it
 * has not received since the fault began, other than a server's error. tracer/scenario/symptoms.c also requires that
 * the driver ends with an error that is typical of an outage.
 */
#include "tracer/fault/fault_engine.h"

#include "base/mem.h"
#include "base/mix.h"
#include "judge/giving_up.h"
#include "netsim/gateway/exchange.h"
#include "tracer/fault/message_reader.h"

#include <string.h>

enum { CONTENTS_MAX = 64, BACKOFF_FACTOR = 3 };

struct retries {
	int64_t count; /* the number of messages that the fault has hit */
	bool has_ended;
	int64_t last_ns, longest_gap_ns;
	struct message_place last;

	/* What the driver has sent and received. */
	int64_t news_at, request_at; /* `count` at its latest news and its latest request */
	bool is_answered;            /* the driver's latest request has a reply */
	uint64_t error_connection;   /* the connection on which the driver is receiving an error; or 0 */
	bool lacked_descriptors;
	uint64_t contents[CONTENTS_MAX]; /* a ring of hashes */
	size_t ncontents;
};

/* ---- the driver's news ---- */

static bool is_http_response(const struct sent_message *m)
{
	return message_head_size(m) > strlen("HTTP/1.1 ") && !memcmp(m->head, "HTTP/1.", strlen("HTTP/1."));
}

/*
 * Returns a hash of the message's sender, size and first bytes. In an HTTP response the headers are left out, because
 * they have dates and ids.
 */
static uint64_t content_of(const struct sent_message *m)
{
	const size_t size = message_head_size(m);
	const unsigned char *body = is_http_response(m) ? memmem(m->head, size, "\r\n\r\n", 4) : NULL;
	uint64_t hash = mix_word(m->place.from, m->size);

	for (size_t i = 0; i < size; i++)
		if (!body || i < strlen("HTTP/1.1 200") || m->head + i >= body)
			hash = mix_word(hash, m->head[i]);
	return hash;
}

static void note_content(struct retries *r, uint64_t content)
{
	for (size_t i = 0; i < MIN(r->ncontents, (size_t)CONTENTS_MAX); i++)
		if (r->contents[i] == content)
			return;
	r->contents[r->ncontents++ % CONTENTS_MAX] = content;
	r->news_at = r->count;
}

/* Returns whether the fault, or one of its copies, keeps the message from reaching its receiver. */
static bool is_withheld(const struct faults *fs, const struct fault *f, const struct sent_message *m)
{
	list_each(hit, &fs->all, struct fault, link)
		if ((hit == f || hit->original == f) && hit->message.connection == m->place.connection &&
		    (hit->armed || hit->state == FAULT_ACTIVE || fault_spec_given(&hit->spec, "error") == FATE_504))
			return true;
	return false;
}

/*
 * Updates what a lasts=retries fault knows about the driver with one message: when the driver sent its latest request,
 * whether that was answered, and whether the driver received content that it had not seen before.
 */
static void follow_driver(const struct faults *fs, const struct fault *f, const struct sent_message *m)
{
	const struct message_reading *reading = m->size ? message_reader_latest(fs->s, false) : NULL;
	const struct decoded_message *record = reading && reading->is_decoded ? records_main(&reading->records) : NULL;
	struct retries *r = f->retries;

	if (!m->size || (m->view.form == FORM_NO_TEXT && !m->view.opacity)) /* unread TLS may say anything */
		return;
	if (!m->place.from) {
		r->request_at = r->count;
		r->is_answered = false;
		r->error_connection = 0;
	}
	if (m->place.to || is_withheld(fs, f, m))
		return;
	if (record && record->status >= REPLY_SERVER_ERROR)
		r->error_connection = m->place.connection;
	if (r->error_connection == m->place.connection)
		return;
	r->is_answered = true;
	note_content(r, content_of(m));
}

void lasting_note_exhaustion(struct faults *fs)
{
	list_each(f, &fs->all, struct fault, link)
		if (f->retries)
			f->retries->lacked_descriptors = true;
}

/*
 * Returns whether the driver has failed while a fault was still hitting the retries of a message, and without having
 * just received new content that could have shown it a wrong state.
 */
static bool has_outlasted_driver(const struct faults *fs, const struct retries *r)
{
	if (r->count < 2 || r->has_ended || r->lacked_descriptors)
		return false;
	if (fs->s->res->gave_up == GAVE_UP_UNANSWERED || fs->s->res->gave_up == GAVE_UP_AT_ERROR)
		return true;
	if (fault_now(fs) - r->last_ns > BACKOFF_FACTOR * r->longest_gap_ns + NS_PER_S)
		return false;
	if (!r->last.from)
		return r->news_at < r->count;
	/* Another node can retry between the driver's news and its failure. */
	return r->news_at < r->count - 1 && (r->request_at >= r->count - 1 || !r->is_answered);
}

void fault_note_patience(struct sim *s)
{
	s->res->latest.retransmit_ns = MAX(s->net->retransmit_ns - s->boot_ns, (int64_t)0);
	for (unsigned i = 0; i < s->nnodes; i++)
		if (!i || is_workload(s->cfg, s->nodes[i]->name))
			s->res->latest.request_ns =
				MAX(s->res->latest.request_ns, node_host(s->nodes[i])->last_request_ns);
	if (!s->faults || s->res->cls != CLASS_EXIT || strcmp(s->res->node, s->nodes[0]->name) != 0 || *s->lost_node)
		return;
	list_each(f, &s->faults->all, struct fault, link)
		s->res->out_of_patience |= f->retries && has_outlasted_driver(s->faults, f->retries);
}

/* ---- the copies ---- */

void lasting_begin(struct faults *fs, struct fault *f)
{
	if (fault_lasts(&f->spec) != LASTS_RETRIES)
		return;
	f->retries = arena_new_of(fs->s->kern.arena, struct retries);
	*f->retries = (struct retries){
		.count = 1, .last_ns = fault_now(fs), .last = f->message, .is_answered = !fs->driver_awaits_reply};
}

static void hit_retry(struct faults *fs, struct fault *f, const struct sent_message *m)
{
	struct fault *copy = fault_new(fs, &f->written);
	struct retries *r = f->retries;

	r->count++;
	r->longest_gap_ns = MAX(r->longest_gap_ns, fault_now(fs) - r->last_ns);
	r->last_ns = fault_now(fs);
	r->last = copy->message = m->place;
	copy->message_streams = m->view.streams;
	copy->original = f;
	copy->cues = f->cues; /* the copy must not wait for another trigger */
	fault_triggered(fs, copy);
	fault_reckon(fs);
}

void lasting_message(struct faults *fs, struct fault *f, const struct sent_message *m, bool fits)
{
	struct retries *r = f->retries;

	r->has_ended |= fits && r->count == fault_spec_number(&f->spec, "times");
	if (r->has_ended)
		return;
	if (fits)
		hit_retry(fs, f, m);
	follow_driver(fs, f, m);
}

void lasting_end(struct faults *fs)
{
	list_each(f, &fs->all, struct fault, link)
		if (f->retries)
			f->retries->has_ended = true;
}

struct fault lasting_total(const struct fault *f)
{
	struct fault total = *f;

	if (!f->retries)
		return total;
	list_each(copy, &f->fs->all, struct fault, link) {
		if (copy->original != f || !copy->applied)
			continue;
		total.applied += copy->applied;
		total.first_ns = total.first_ns < 0 ? copy->first_ns : total.first_ns;
		total.suppressed = NULL;
		for (int e = 0; e < EFFECTS; e++)
			total.effect[e] += copy->effect[e];
	}
	return total;
}
