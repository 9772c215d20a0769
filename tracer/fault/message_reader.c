#include "tracer/fault/message_reader.h"

#include "base/mem.h"
#include "run/behaviour.h"
#include "protocol/dialogue.h"
#include "protocol/translation.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/known_secrets.h"

#include <stdlib.h>

enum { BEFORE_TLS_MAX = 8 }; /* TLS must begin within this many writes of the client; STARTTLS is not the first */

/* The decoding state of one connection. */
struct followed {
	struct sim *s;
	struct tls_session *tls; /* NULL: it has not begun */
	struct translator translator;
	struct https_state https;
	struct dialogue dialogue;
	struct {
		int pid; /* the process that last wrote on this side */
		uint32_t node, texts;
		bool had_routine;
	} side[2];
};

struct message_reader {
	struct map connections; /* by their number */
	struct key_cache keys;
	struct map hints; /* for key_search_process(), by node */
	struct translation translation;
	struct message_reading written, forged;
	bool has_stopped;
};

/* ---- which runs need the text ---- */

static bool injects_error_replies(const struct sim *s, const struct fault_kind *kind)
{
	return fault_kind_has(kind, "error") && (kind->flags & KIND_REQUEST) &&
	       run_has(s->cfg, BEHAVIOUR_TLS_ERROR_REPLIES);
}

static bool has_text_trigger(const struct sim *s)
{
	if (s->faults)
		plan_each(entry, &s->faults->cfg->plan)
			if (entry->spec.trigger.reads_text || entry->spec.trigger.request)
				return true;
	return false;
}

/* Returns whether a hunt reads the run's messages. It does so only if the plan is empty, or has a message trigger. */
bool message_log_is_wanted(const struct sim *s)
{
	if (!s->faults || !s->cfg->observe)
		return false;
	plan_each(entry, &s->faults->cfg->plan)
		if (entry->spec.trigger.type == TRIGGER_DATA)
			return true;
	return !s->faults->cfg->plan.n;
}

static bool is_needed(const struct sim *s)
{
	if (s->cfg->conversation || s->cfg->records_control || message_log_is_wanted(s) || has_text_trigger(s))
		return true;
	if (!s->faults)
		return false;
	plan_each(entry, &s->faults->cfg->plan)
		if (injects_error_replies(s, entry->spec.kind))
			return true;
	for (unsigned i = 0; i < s->faults->ngen; i++)
		if (injects_error_replies(s, s->faults->gen[i].kind))
			return true;
	return false;
}

/* ---- keys ---- */

static bool search_side(struct followed *c, unsigned side, const struct key_test *test)
{
	struct message_reader *r = c->s->reader;
	struct proc *p = proc_find(&c->s->kern, c->side[side].pid);
	uint64_t *hint = map_get(&r->hints, c->side[side].node);

	if (!hint)
		map_put(&r->hints, c->side[side].node, hint = xnew(uint64_t));
	if (p)
		list_each(thread, &p->threads, struct thread, in_proc)
			if (!thread_task(thread)->exited)
				return key_search_process(&r->keys, c->s->host_proc, thread_task(thread)->tid, hint,
							  test);
	return false;
}

/*
 * Searches for a TLS key that passes `test`: in the cache, in the sender's memory, and then in the receiver's, because
 * a sender that buffers its output may have freed the key by now. Returns whether it found one.
 */
static bool find_key(void *ctx, unsigned side, const struct key_test *test)
{
	struct followed *c = ctx;

	return key_cache_try(&c->s->reader->keys, test) || search_side(c, side, test) ||
	       (c->side[0].pid != c->side[1].pid && search_side(c, !side, test));
}

/* ---- writes ---- */

static void begin_tls(struct followed *c)
{
	c->tls = xnew(struct tls_session);
	*c->tls = (struct tls_session){find_key, c, .opacity = c->s->cfg->decrypt ? OPAQUE_NOT : OPAQUE_OPTION};
	decoder_begin_tls(&c->translator.decoder);
	c->translator.has_ended = false;
	for (size_t i = 0; i < ARRAY_LEN(c->side); i++)
		c->side[i].texts = c->side[i].had_routine = 0;
}

/*
 * Marks a write as having no text, as for a handshake. It is also marked as routine, unless it is the first such write
 * of its direction: a peer may hang before it answers that one.
 */
static void set_routine(struct followed *c, unsigned side, struct message_view *view)
{
	view->form = FORM_NO_TEXT;
	view->is_routine = c->side[side].had_routine;
	c->side[side].had_routine = true;
}

/* Decodes plaintext that one side has written, and stores its records and text in *out. */
static void set_text(struct followed *c, unsigned side, const char *data, size_t size, struct message_reading *out)
{
	struct message_reader *r = c->s->reader;
	const struct translation *t = &r->translation;
	const struct decoded_write *decoded;

	c->translator.is_narrow = !run_has(c->s->cfg, BEHAVIOUR_TEXT_OF_UPGRADES_AND_BATCHES);
	decoded = translate_write(&c->translator, side, data, size, &r->translation);
	if (t->is_routine) {
		set_routine(c, side, &out->view);
		return;
	}
	out->is_decoded = true;
	out->operation = decoded->operation;
	out->records.n = 0;
	records_append(&out->records, &decoded->records);
	dialogue_follow(&c->dialogue, side, &out->records, &out->operation);
	out->view.text_position = ++c->side[side].texts;
	out->view.lacks_decoder = !translator_has_decoder(&c->translator, side);
	if (!c->tls && !t->is_translated)
		return;
	out->view.form = FORM_TEXT;
	out->view.hides_text = c->tls && out->view.lacks_decoder && !c->s->cfg->tls_text;
	if (out->view.hides_text)
		*out->operation.name = 0;
	out->view.streams = t->streams;
	out->text = t->lines.len ? t->lines.data : data;
	out->view.text_size = (uint32_t)MIN(t->lines.len ? t->lines.len : size, (size_t)MESSAGE_HEAD_MAX);
}

static void follow_https(struct https_state *h, const struct message_place *m, const struct message_reading *w)
{
	const struct decoded_message *record = w->is_decoded ? records_main(&w->records) : NULL;
	const bool takes_part = w->is_decoded && !(record && record->role == DECODED_PUSH);

	if (!m->from_server && takes_part) {
		*h = (struct https_state){.is_asking = true};
	} else if (!m->from_server) {
		h->is_asking = false;
	} else if (takes_part) {
		h->reply_at = h->reply_at ?: m->offset;
		h->status = record && record->status > h->status ? record->status : h->status;
	}
}

/*
 * Decodes one write into reader->written. Returns whether it is decrypted TLS that can get an error reply; *out then
 * has the plaintext.
 */
static bool read_write(struct net *n, const struct message_place *m, const void *data, size_t size,
		       struct plaintext *out)
{
	struct sim *s = n->k->host;
	struct message_reader *r = s->reader;
	struct message_reading *w = &r->written;
	const unsigned side = m->from_server;
	struct followed *c;

	/* While the journal is kept, a branch may still get a plan that needs the text. */
	r->has_stopped = r->has_stopped || !((s->faults && s->faults->journal) || is_needed(s));
	if (r->has_stopped)
		return false;
	if (!(c = map_get(&r->connections, m->connection)))
		map_put(&r->connections, m->connection, c = xnew(struct followed));
	c->s = s;
	c->side[side].node = m->from;
	if (s->current)
		c->side[side].pid = s->current->thread->proc->pid;
	if (!c->tls && !side && m->position <= BEFORE_TLS_MAX && tls_begins(data, size))
		begin_tls(c);
	w->view = (struct message_view){.is_tls = c->tls};
	w->is_decoded = false;
	if (!c->tls) {
		set_text(c, side, data, size, w);
		return false;
	}
	tls_read(c->tls, side, data, size, &w->tls);
	w->view.opacity = c->tls->opacity;
	if (w->tls.plain.len)
		set_text(c, side, w->tls.plain.data, w->tls.plain.len, w);
	else if (c->tls->opacity || w->tls.has_unread)
		w->view.form = FORM_NO_TEXT;
	else
		set_routine(c, side, &w->view);
	follow_https(&c->https, m, w);
	*out = (struct plaintext){w->tls.plain.data, w->tls.plain.len, w->tls.skip};
	return !c->tls->opacity && run_has(s->cfg, BEHAVIOUR_TLS_ERROR_REPLIES);
}

/*
 * Prepares an injected reply. On a TLS connection, replaces *text with its encrypted record. Returns false if that
 * fails.
 */
static bool seal_reply(struct net *n, uint64_t connection, bool replaces_write, struct buf *text)
{
	struct message_reader *r = ((struct sim *)n->k->host)->reader;
	struct followed *c = map_get(&r->connections, connection);
	struct buf record = {0};

	if (!c || !c->tls) {
		struct translation unused = {0};

		if (c && !r->has_stopped) /* later replies are counted from this one */
			translate_write(&c->translator, 1, text->data, text->len, &unused);
		buf_clear(&unused.lines);
		return true;
	}
	if (!tls_seal(c->tls, replaces_write, text->data, text->len, &record))
		return false;
	buf_clear(&r->forged.tls.plain);
	r->forged = (struct message_reading){.view.is_tls = true, .tls.plain = *text};
	c->https.reply_at = 1; /* nothing follows an error */
	*text = record;
	return true;
}

static void forget(struct net *n, uint64_t connection)
{
	struct followed *c = map_del(&((struct sim *)n->k->host)->reader->connections, connection);

	if (!c)
		return;
	if (c->tls)
		tls_clear(c->tls);
	translator_clear(&c->translator);
	free(c->tls);
	free(c);
}

void message_reader_begin(struct sim *s)
{
	static const struct plaintext_ops ops = {read_write, seal_reply, forget};

	if (!is_needed(s) && !(s->faults && s->cfg->family))
		return;
	s->reader = xnew(struct message_reader);
	s->net->plaintext = &ops;
	known_secrets_begin(s->cfg);
}

const struct message_reading *message_reader_latest(const struct sim *s, bool is_forged)
{
	if (!s->reader || s->reader->has_stopped)
		return NULL;
	return is_forged ? &s->reader->forged : &s->reader->written;
}

const struct https_state *message_reader_https(const struct sim *s, uint64_t connection)
{
	const struct followed *c =
		s->reader && !s->reader->has_stopped ? map_get(&s->reader->connections, connection) : NULL;
	const struct protocol *protocol = c ? c->translator.decoder.side[0].protocol : NULL;

	return c && c->tls && !c->tls->opacity && (!protocol || protocol->is_http) ? &c->https : NULL;
}
