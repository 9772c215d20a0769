#include "workload/catch_up.h"

bool awaits_stream(const struct workload *w, const json_t *request)
{
	/* A built-in client has no other way than the timeout to notice that its connection is dead. */
	return w->host->checks_every_client && w->spec.client &&
	       (request_is(request, "watch") || request_is(request, "poll")) &&
	       (w->phase == PHASE_LOAD || w->phase == PHASE_CATCH_UP);
}

json_t *next_catch_up_request(struct workload *w, struct client *client)
{
	w->generator.client = &client->state;
	return client->had_load && client->has_worked ? w->kind->catch_up(&w->generator, nullptr) : nullptr;
}

void after_catch_up_request(struct workload *w, struct client *client, const json_t *request)
{
	json_t *next = next_catch_up_request(w, client);

	if (!next || (!json_equal(next, request) && generator_takes_step(&w->generator))) {
		client->backoff_ns = 0;
		note_progress(w);
	} else {
		client->next_ns = w->now_ns + longer_pause(&client->backoff_ns);
	}
	json_decref(next);
}

void fail_catch_up(struct workload *w, struct client *client)
{
	const bool is_blocked = client->request && w->now_ns - client->sent_ns >= w->spec.within_ns / 2;
	const char *why = client->trouble.len ? client->trouble.data : "it gets nothing new";
	struct buf what = {};

	w->generator.client = &client->state;
	json_decref(w->kind->catch_up(&w->generator, &what));
	workload_end(w, WORKLOAD_LOST_WRITE, WORKLOAD_LOST_WRITE_GROUP,
		     "%s after the faults ended, a client of %s still lacks %s: %s", time_text(w->spec.within_ns).text,
		     client->shown, what.len ? what.data : "an answer",
		     is_blocked ? "its request is still open (if its stream has died, a client must reopen it or exit)"
				: why);
	buf_clear(&what);
}

void note_progress(struct workload *w)
{
	w->progress_lasts_until_ns = w->now_ns + w->spec.within_ns / 2;
	w->pause_ns = 0;
}

bool allow_for_progress(struct workload *w)
{
	if (w->now_ns >= w->progress_lasts_until_ns)
		return false;
	if (w->host->limits_final_phase)
		workload_end(w, WORKLOAD_TOO_FEW, WORKLOAD_TOO_FEW_GROUP,
			     "too few operations: the final phase was still making progress at its time limit; raise "
			     "\"liveness\" in simrun.json");
	else
		w->phase_end_ns = w->now_ns + w->spec.within_ns / 2;
	return true;
}
