/* The phase of a workload in which its clients make generated requests. */
#include "workload/load.h"

#include "base/mem.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdio.h>

static const int64_t longest_overtime_ns = 30 * NS_PER_S;

enum { USUAL_MIN_OPS = 10 };

/*
 * A simulated server answers so fast that requests at random times would seldom overlap. So half of the requests start
 * at the next tick, which all clients share. The others start at a random time until the tick after that.
 */
static void schedule(struct workload *w, struct client *client)
{
	const int64_t period = MAX(w->spec.clients * NS_PER_S / w->spec.rate, (int64_t)1);
	const int64_t earliest = w->now_ns + client->backoff_ns;

	client->next_ns = earliest + period - (earliest - w->load_start_ns) % period;
	if (rng_below(&w->timing, 2))
		client->next_ns += (int64_t)rng_below(&w->timing, (uint64_t)period);
}

void begin_load(struct workload *w)
{
	const int64_t longest_ns = w->host->begin_faults(w->host), for_ns = MIN(w->spec.for_ns, longest_ns);
	const int64_t planned = (int64_t)MAX((__int128)w->spec.rate * for_ns / NS_PER_S, 1);

	workload_enter(w, PHASE_LOAD);
	w->load_start_ns = w->now_ns;
	w->phase_end_ns = w->now_ns + for_ns;
	w->ops_left = w->host->budget(w->host, planned);
	w->is_shortened = w->ops_left < planned;
	w->latest_load_end_ns = w->now_ns + MIN(for_ns + (w->is_shortened ? 0 : longest_overtime_ns), longest_ns);
	w->min_ops = w->spec.min_ops ? w->spec.min_ops : MAX(MIN(w->ops_left / 4, (int64_t)USUAL_MIN_OPS), 1);
	for (size_t i = 0; i < w->nclients; i++) {
		struct client *client = &w->client[i];

		client->done = (int64_t)i >= w->spec.clients;
		schedule(w, client);
	}
}

static void note_trouble(struct workload *w, const struct client *client, const json_t *request,
			 enum op_outcome outcome)
{
	const char *type = request_type(request);
	const json_t *earlier = json_object_get(w->troubles, type);

	if (outcome == OUTCOME_OK || (request_is(request, "cas") && !w->generator.with_cas) ||
	    !generator_offers(&w->generator, type) || request_is(request, "compact")) {
		json_object_set_new(w->troubles, type, json_null());
		json_object_update_missing(w->troubles, w->outage);
		json_object_clear(w->outage);
		return;
	}
	buf_reset(&w->last_trouble);
	buf_addf(&w->last_trouble, "; for the last %s that was not ok, %s", type, client_trouble(client));
	if (!json_is_null(earlier))
		json_object_set_new(!earlier && w->host->had_faults(w->host) ? w->outage : w->troubles, type,
				    json_string_nocheck(client_trouble(client)));
}

const char *failing_type(const struct workload *w)
{
	for (void *at = json_object_iter(w->troubles); at && !w->is_shortened;
	     at = json_object_iter_next(w->troubles, at))
		if (json_is_string(json_object_iter_value(at)))
			return json_object_iter_key(at);
	return NULL;
}

/*
 * Counts the request if it is a write that should succeed. A healthy store refuses a cas, aborts transactions, and
 * accepts no write at a replica. A dequeue from an empty queue writes nothing.
 */
static void count_write(struct workload *w, const struct client *client, const json_t *request,
			const struct answer *answer)
{
	if (request_only_reads(request) || request_is(request, "cas") || answer->is_not_leader ||
	    answer_proves_no_write(request, answer) ||
	    (answer->outcome == OUTCOME_FAILED && (request_is(request, "txn") || request_is(request, "transfer"))))
		return;
	w->writes++;
	if (answer->outcome == OUTCOME_OK)
		return;
	w->bad_writes++;
	buf_reset(&w->write_trouble);
	buf_adds(&w->write_trouble, client_trouble(client));
}

/* Reports a write to the host. A store may refuse a cas, or find a queue empty, whether or not it can write. */
static void report_write(struct workload *w, const struct client *client, const json_t *request,
			 const struct answer *answer)
{
	const bool ok = answer->outcome == OUTCOME_OK;
	const json_t *key = json_object_get(request, "key");

	if (!w->host->write_ended || w->phase != PHASE_LOAD || request_only_reads(request) ||
	    (request_is(request, "cas") && answer->outcome == OUTCOME_FAILED) ||
	    answer_proves_no_write(request, answer))
		return;
	w->host->write_ended(w->host,
			     &(struct ended_write){(size_t)(client - w->client) % w->targets.n, client->shown,
						   w->now_ns - client->sent_ns, ok ? NULL : client_trouble(client),
						   json_is_integer(key), json_integer_value(key)});
}

void note_failed_writes(struct workload *w)
{
	if (w->writes >= 10 && w->bad_writes * 10 >= w->writes * 9 && !w->host->had_faults(w->host))
		snprintf(w->outcome.failed_writes, sizeof w->outcome.failed_writes,
			 "%" PRId64 " of %" PRId64
			 " writes failed without any fault, so the load tested little; for the last, %s",
			 w->bad_writes, w->writes, w->write_trouble.data);
}

void after_load_request(struct workload *w, struct client *client, const json_t *request, const struct answer *answer)
{
	const enum op_outcome outcome = answer->outcome;

	count_write(w, client, request, answer);
	report_write(w, client, request, answer);
	if (w->host->checks_all)
		note_trouble(w, client, request, outcome);
	if (outcome == OUTCOME_OK) {
		w->load_ok++;
		w->load_ok_writes += !request_only_reads(request);
		w->load_ok_reads += request_observes(request);
	}
	/* Requests to a server that is down only add unknown operations, and each costs a new process. */
	if (outcome == OUTCOME_UNKNOWN)
		longer_pause(&client->backoff_ns);
	else
		client->backoff_ns = 0;
	if (w->phase == PHASE_LOAD)
		schedule(w, client);
}

bool lacks_reads_or_writes(const struct workload *w)
{
	return !w->load_ok_writes || (!w->load_ok_reads && w->generator.write_percent < 100);
}

void change_load(struct workload *w)
{
	const struct load_change change = w->host->other_load ? w->host->other_load(w->host) : (struct load_change){0};
	int64_t planned, allowed;

	w->slower = change.slower ?: w->slower;
	if (change.write_percent && !(w->model->flags & MODEL_FINAL_READS))
		w->generator.write_percent = change.write_percent;
	if (change.times <= 1 || w->now_ns >= w->phase_end_ns)
		return;
	w->spec.rate = MIN(w->spec.rate * change.times, (int64_t)WORKLOAD_RATE_MAX);
	planned = w->load_sent + (int64_t)((__int128)w->spec.rate * (w->phase_end_ns - w->now_ns) / NS_PER_S);
	allowed = w->host->budget(w->host, planned);
	w->ops_left = MAX(allowed - w->load_sent, (int64_t)0);
	w->is_shortened |= allowed < planned;
}

bool lengthen_load(struct workload *w)
{
	const int64_t ns = w->host->longer_load ? w->host->longer_load(w->host) : 0;

	if (ns <= 0)
		return false;
	if (w->slower)
		w->spec.rate = MAX(w->spec.rate / w->slower, (int64_t)1);
	w->slower = 0;
	w->phase_end_ns = w->now_ns + ns;
	w->latest_load_end_ns = MAX(w->latest_load_end_ns, w->phase_end_ns);
	if (!w->is_shortened)
		w->ops_left = (int64_t)MAX((__int128)w->spec.rate * ns / NS_PER_S, 1);
	return true;
}

bool extend_load(struct workload *w)
{
	const bool lacks_type = failing_type(w) || json_object_size(w->outage);

	if ((w->load_ok >= w->min_ops && !lacks_reads_or_writes(w) && !lacks_type) ||
	    w->now_ns >= w->latest_load_end_ns)
		return false;
	w->phase_end_ns = MIN(w->now_ns + NS_PER_S, w->latest_load_end_ns);
	w->ops_left = w->spec.rate;
	return true;
}
