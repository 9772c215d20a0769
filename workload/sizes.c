#include "workload/sizes.h"

#include "base/mem.h"
#include "base/mix.h"
#include "base/parse/json_get.h"
#include "workload/load.h"

#include <inttypes.h>
#include <stdio.h>

enum {
	LARGE_ONE_IN = 5,    /* the share of the load's writes that are large */
	LOAD_LARGE_MAX = 48, /* a longer or faster load has no more of them, so that its run stays cheap */
	FULL_SIZE_TRIES = 4, /* so many of the first large values have the full size, until one is accepted */
	OCTAVES = 4,         /* the others are spread evenly over so many halvings, which gives LARGE_MEAN_PERCENT */
	CHOICE_STREAM = 2,   /* this and the next keep the choices independent of those in kv.c */
	SIZE_STREAM = 3,
};

/* Returns the label for a large value of the request, with no filler yet. Its `write` is 0 if it can have none. */
static struct kv_label label_for(const struct workload *w, const json_t *request)
{
	struct kv_label label = {.key = json_number_at(request, "key")};

	if (w->kind->has_texts)
		label.write = kv_value_label(json_object_get(request, "value")).write;
	else if (request_is(request, "send") || request_is(request, "enqueue"))
		label.write = json_number_at(request, request_is(request, "send") ? "msg" : "value");
	return label;
}

static const char *member_of(const struct workload *w)
{
	return w->kind->has_texts ? "value" : "payload";
}

static bool awaits_full_size(const struct workload *w)
{
	return !w->large.has_accepted && w->large.sent - w->large.misdirected < FULL_SIZE_TRIES;
}

static bool is_due(const struct workload *w, int64_t write)
{
	if (!w->spec.size || w->outcome.sizes.refuses_size || w->large.in_load >= LOAD_LARGE_MAX)
		return false;
	if (w->phase == PHASE_FILL)
		return w->fill.accepted_bytes < LARGE_FILL_BYTES;
	return awaits_full_size(w) || mix_word(CHOICE_STREAM, (uint64_t)write) % LARGE_ONE_IN == 0;
}

static int64_t size_of_write(const struct workload *w, int64_t write)
{
	const uint64_t bits = mix_word(SIZE_STREAM, (uint64_t)write);
	const int64_t most = w->spec.size >> (bits % OCTAVES);

	return awaits_full_size(w) ? w->spec.size : most - (int64_t)(bits / OCTAVES % (uint64_t)(most / 2 + 1));
}

int64_t sizes_bytes_of(const struct workload *w, const json_t *request)
{
	return (int64_t)json_string_length(json_object_get(request, member_of(w)));
}

json_t *sizes_enlarge(struct workload *w, json_t *request)
{
	struct kv_label label = label_for(w, request);
	int64_t bytes;

	ENSURE(w->phase == PHASE_FILL || w->phase == PHASE_LOAD);
	if (label.write && is_due(w, label.write)) {
		label.filler = size_of_write(w, label.write);
		json_object_set_new(request, member_of(w), kv_value_new(label));
		w->large.sent++;
		w->large.in_load += w->phase == PHASE_LOAD;
	}
	bytes = sizes_bytes_of(w, request);
	w->outcome.sizes.bytes += bytes;
	if (w->phase == PHASE_FILL)
		w->fill.bytes += bytes;
	return request;
}

json_t *sizes_read_back(struct workload *w)
{
	if (w->large.read_back != READ_BACK_DUE)
		return nullptr;
	w->large.read_back = READ_BACK_SENT;
	return json_pack("{s:s, s:I}", "type", "read", "key", (json_int_t)w->large.accepted_key);
}

static bool is_read_back(const struct workload *w, const json_t *request)
{
	return w->large.read_back == READ_BACK_SENT && request_observes(request) &&
	       json_number_at(request, "key") == w->large.accepted_key;
}

bool sizes_is_large(const struct workload *w, const json_t *request)
{
	const int64_t filler = kv_value_label(json_object_get(request, member_of(w))).filler;

	return w->spec.size && filler > (w->kind->has_texts ? KV_FILLER_USUAL : 0);
}

/* Sets *flag, which is one of the two kinds of refusal, unless the run has had a fault. A refused size stays the
 * reason. */
static void refuse(struct workload *w, bool *flag, const char *what)
{
	struct size_record *record = &w->outcome.sizes;

	if (*flag || record->refuses_size || w->host->had_faults(w->host))
		return;
	*flag = true;
	snprintf(record->refusal, sizeof record->refusal, "%s", what);
}

/*
 * Returns whether a request that has ended with an error may have met a limit of size. A write has not, if the store
 * has accepted a value of the full size. A read that the store has rejected counts only in the final phase or if it
 * reads that value back, because a busy store rejects some reads of the load.
 */
static bool may_exceed_limit(const struct workload *w, const json_t *request, const struct answer *answer)
{
	if (request_observes(request))
		return w->large.sent &&
		       (answer->outcome == OUTCOME_UNKNOWN || w->phase > PHASE_LOAD || is_read_back(w, request));
	return sizes_is_large(w, request) && !w->large.has_accepted;
}

/* Records that the store has accepted the first value of the full size, or has returned it. */
static void note_success(struct workload *w, const json_t *request)
{
	if (is_read_back(w, request))
		w->large.read_back = READ_BACK_NONE;
	if (w->large.has_accepted || !w->spec.size ||
	    kv_value_label(json_object_get(request, member_of(w))).filler != w->spec.size)
		return;
	w->large.has_accepted = true;
	w->large.accepted_key = json_number_at(request, "key");
	w->large.read_back = w->kind->has_texts && w->phase == PHASE_LOAD ? READ_BACK_DUE : READ_BACK_NONE;
}

void sizes_note_answer(struct workload *w, const struct client *client, const json_t *request,
		       const struct answer *answer)
{
	struct size_record *record = &w->outcome.sizes;

	record->requests++;
	record->bytes += answer->text_bytes;
	if (answer->outcome == OUTCOME_OK) {
		note_success(w, request);
		return;
	}
	w->large.misdirected += answer->is_not_leader && sizes_is_large(w, request);
	w->large.has_timed_out |= client->was_late && sizes_is_large(w, request);
	if (answer->is_not_leader || answer->unsupported || answer->damage.heading)
		return;
	if (w->idle.opened && w->phase == PHASE_LOAD && answer->outcome == OUTCOME_UNKNOWN)
		refuse(w, &record->refuses_connections, client_trouble(client));
	else if (!client->was_late && may_exceed_limit(w, request, answer))
		refuse(w, &record->refuses_size, client_trouble(client));
}

void sizes_note_bad_client(struct workload *w, const char *what)
{
	if (w->large.sent)
		refuse(w, &w->outcome.sizes.refuses_size, what);
}

void sizes_end_load(struct workload *w)
{
	idle_close(&w->idle);
	if (w->large.has_timed_out && !w->large.has_accepted)
		refuse(w, &w->outcome.sizes.refuses_size, "no write of the full size was answered in time");
}

void begin_idle_connections(struct workload *w)
{
	const union socket_address *address = w->client->session ? session_own_address(w->client->session) : nullptr;

	if (!w->spec.connections || !address) {
		begin_load(w);
		return;
	}
	workload_enter(w, PHASE_CONNECT);
	w->phase_end_ns = w->now_ns;
	idle_open(&w->idle, w->host, address, (size_t)w->spec.connections);
}

void continue_connecting(struct workload *w)
{
	if (w->idle.step != IDLE_RESTS)
		return;
	w->outcome.sizes.connections = (int64_t)w->idle.opened;
	if (*w->idle.refusal) {
		refuse(w, &w->outcome.sizes.refuses_connections, w->idle.refusal);
		idle_close(&w->idle);
	}
	begin_load(w);
}
