/*
 * Implements the triggers data= and text=, and the fault kinds that hit one message. If such a fault fires without a
 * message, because it has another trigger or is to hit the reply, it is *armed*: it waits for a suitable message.
 */
#include "base/mem.h"
#include "netsim/gateway/gateway.h"
#include "run/config/plan/fault_selector.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/message_reader.h"

#include <string.h>

enum { LOG_BYTES_MAX = 6 << 20 };

/* ---- the trigger ---- */

static bool is_spared(const struct faults *fs, const struct fault *f, const struct node *n)
{
	return (f->spec.kind->flags & KIND_MESSAGE) && plan_exempts(&fs->cfg->plan, n->name);
}

static bool counts_local(const struct fault *f)
{
	return fault_kind_has(f->spec.kind, "local") && fault_spec_number(&f->spec, "local");
}

static bool wants_reply(const struct fault *f)
{
	return fault_spec_given(&f->spec, "which") > 0;
}

static enum request_fate fate_of(const struct fault *f)
{
	return fault_kind_has(f->spec.kind, "error") ? (enum request_fate)fault_spec_number(&f->spec, "error")
						     : FATE_REPEATED;
}

/*
 * Returns whether the message log includes messages within one node. Only simrun flaky delays those; in other hunts
 * they would just fill the log.
 */
static bool logs_local(const struct faults *fs)
{
	return fs->s->cfg->test;
}

static bool is_trigger(const struct faults *fs, const struct fault *f, const struct sent_message *m)
{
	const struct fault_spec *spec = &f->written;
	const struct node *from = fs->s->nodes[m->place.from], *to = fs->s->nodes[m->place.to];
	const char *target = fault_kind_has(spec->kind, "node") ? fault_spec_text(spec, "node") : NULL;

	if (from == to && !counts_local(f))
		return false;
	if (spec->on ? !fault_names_node(fs, f, spec->on, from) : is_spared(fs, f, from))
		return false;
	if (spec->peer ? strcmp(spec->peer, to->name) != 0 : is_spared(fs, f, to))
		return false;
	if (!spec->on && !spec->peer && target && !selector_used(target) && strcmp(target, from->name) != 0 &&
	    strcmp(target, to->name) != 0)
		return false;
	return message_fits(m, &spec->trigger, &f->regex);
}

bool fault_log_has_all_messages(const struct faults *fs)
{
	return fs->messages.len < LOG_BYTES_MAX;
}

bool fault_count_messages(const struct faults *fs, struct fault *f)
{
	/*
	 * The log cannot give the count if it is incomplete, or if on= has a selector, whose nodes change over time. It
	 * also lacks the periods without faults, in which an entry that is no fault still counts.
	 */
	if (!fault_log_has_all_messages(fs) || selector_used(f->spec.on) || !fault_spec_is_fault(&f->spec))
		return false;
	if (counts_local(f) && !logs_local(fs))
		return false;
	for (const struct sent_message *m = NULL; (m = message_log_next(&fs->messages, m));)
		f->cues += is_trigger(fs, f, m);
	return true;
}

static void cue_by_message(struct faults *fs, struct fault *f, const struct sent_message *m)
{
	if (f->retries)
		lasting_message(fs, f, m, is_trigger(fs, f, m));
	if (f->cues >= f->spec.when.last || fault_forbidden_for(fs, f) || !is_trigger(fs, f, m))
		return;
	if (f->awaits_message && !connection_is_open(fs->s->net, &f->message)) /* its reply will never come */
		f->awaits_message = f->armed = false;
	if (fault_cue(fs, f, fs->s->nodes[m->place.from])) {
		f->message = m->place;
		fault_hit_message(f, HIT_TRIGGER);
		f->message_streams = m->view.streams;
		lasting_begin(fs, f);
	}
}

/*
 * Returns whether the message can be the reply for a text= trigger: it has text, unlike a TLS session ticket, and
 * belongs to the request's stream.
 */
static bool has_reply_text(const struct fault *f, const struct message_view *view)
{
	return view->form != FORM_NO_TEXT && (!f->message_streams || (f->message_streams & view->streams));
}

/* Returns whether message `m` is one that the armed fault is waiting for. */
static bool is_awaited(const struct faults *fs, const struct fault *f, const struct message_place *m,
		       const struct message_view *view)
{
	const struct node *from = fs->s->nodes[m->from], *to = fs->s->nodes[m->to];

	if (from == to && !counts_local(f))
		return false;
	if (f->spec.trigger.type == TRIGGER_DATA)
		return m->connection == f->message.connection && m->from_server != f->message.from_server &&
		       (!f->spec.trigger.reads_text || has_reply_text(f, view));
	if (is_spared(fs, f, from) || is_spared(fs, f, to) || (wants_reply(f) && !m->from_server))
		return false;
	if ((f->spec.kind->flags & KIND_REQUEST) &&
	    (!(m->fates >> fate_of(f) & 1) || (fate_of(f) == FATE_REPEATED && node_is_dependency(to))))
		return false;
	return fault_takes_part(fs, from, f->spec.kind) || fault_takes_part(fs, to, f->spec.kind);
}

static void offer_to_armed(struct faults *fs, const struct message_place *m, const struct message_view *view)
{
	fs->awaits_message = false;
	list_each(f, &fs->all, struct fault, link) {
		if (f->awaits_message && is_awaited(fs, f, m, view)) {
			f->awaits_message = false;
			f->message = *m;
			if (fault_is_idle(f))
				fault_triggered(fs, f);
			fault_reckon(fs);
		}
		fs->awaits_message |= f->awaits_message;
	}
}

void fault_message(struct net *n, const struct message_place *place, const void *data, size_t size)
{
	struct sim *s = n->k->host;
	struct faults *fs = s->faults;
	const bool keeps = (fs->journal || s->observer) && !fault_forbidden(fs) && fault_log_has_all_messages(fs) &&
			   (place->from != place->to || logs_local(fs));
	const size_t log_size = fs->messages.len;
	const struct message_reading *reading = size ? message_reader_latest(s, false) : NULL;
	const struct message_view view = reading ? reading->view : (struct message_view){0};
	const struct sent_message *m;

	if (size && (!place->from || !place->to))
		fs->driver_awaits_reply = place->to;
	fault_note_exchange(fs, place, data, size);
	if (size && fs->awaits_message)
		offer_to_armed(fs, place, &view);
	if (!keeps && list_empty(&fs->cued))
		return;
	m = message_log_add(&fs->messages, &(struct sent_message){*place, sim_elapsed_ns(s), size, view}, data,
			    reading ? reading->text : NULL);
	if (reading && reading->is_decoded)
		m = message_log_add_records(&fs->messages, m, &reading->records, &reading->operation);
	list_each(f, &fs->cued, struct fault, in_cued)
		if (f->spec.trigger.type == TRIGGER_DATA)
			cue_by_message(fs, f, m);
	if (!keeps)
		fs->messages.len = log_size;
}

/* ---- the kinds ---- */

bool fault_has_message(const struct fault *f)
{
	if (f->armed)
		return !f->awaits_message;
	return f->state == FAULT_ACTIVE || (f->spec.trigger.type == TRIGGER_DATA && !wants_reply(f));
}

/*
 * If the fault has no message to hit yet, makes it wait for the next suitable one, and returns true. Otherwise records
 * the hit, and returns false.
 */
static bool arm_unless_has_message(struct faults *fs, struct fault *f)
{
	f->awaits_message = f->armed = !fault_has_message(f);
	fs->awaits_message |= f->armed;
	if (!f->armed)
		fault_hit_message(f, HIT_MESSAGE);
	return f->armed;
}

bool fault_late_message_start(struct faults *fs, struct fault *f)
{
	return arm_unless_has_message(fs, f) ||
	       connection_hold_from(fs->s->net, &f->message, &f->effect[EFFECT_PACKETS_HELD]);
}

void fault_late_message_stop(struct faults *fs, struct fault *f)
{
	connection_release(fs->s->net, &f->message);
}

bool fault_lost_message_start(struct faults *fs, struct fault *f)
{
	if (arm_unless_has_message(fs, f))
		return true;
	if (!connection_reset(fs->s->net, &f->message))
		return false;
	fault_did(f, EFFECT_CONNECTIONS_RESET, 1);
	return true;
}

bool fault_silence_start(struct faults *fs, struct fault *f)
{
	return arm_unless_has_message(fs, f) ||
	       connection_silence(fs->s->net, &f->message, &f->effect[EFFECT_PACKETS_DROPPED]);
}

/*
 * Ends a silence by resetting the connection. Otherwise an end whose peer has given up in the meantime would wait
 * forever.
 */
void fault_silence_stop(struct faults *fs, struct fault *f)
{
	fault_did(f, EFFECT_CONNECTIONS_RESET, connection_reset(fs->s->net, &f->message));
}

bool fault_partial_message_start(struct faults *fs, struct fault *f)
{
	return arm_unless_has_message(fs, f) ||
	       connection_cut(fs->s->net, &f->message, (uint64_t)fault_spec_number(&f->spec, "bytes"),
			      &f->effect[EFFECT_CONNECTIONS_ENDED]);
}

static bool allows_faults(const struct net *n)
{
	const struct sim *s = n->k->host;

	return !fault_forbidden(s->faults);
}

bool fault_request_start(struct faults *fs, struct fault *f)
{
	const struct gateway_order order = {.fate = fate_of(f),
					    .count = &f->effect[f->spec.kind->effects[0]],
					    .delay_ns = MAX(fault_spec_given(&f->spec, "gap"), 0),
					    .may_repeat = allows_faults};

	return arm_unless_has_message(fs, f) || gateway_take(fs->s->net, &f->message, &order);
}
