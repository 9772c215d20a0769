#include "workload/sizes.h"

#include "base/mem.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdio.h>

/* The fill takes some time, because many stores check their size on a timer. */
static const int64_t large_write_interval_ns = 20 * NS_PER_MS, small_write_interval_ns = 2 * NS_PER_MS;
static const int64_t longest_cheap_age_ns = 24 * 3600 * NS_PER_S;

enum {
	TRIES_PER_TARGET = 4,  /* the fill ends after so many failed writes in a row at each target */
	IDLE_STEP_DIVISOR = 8, /* the idle time then grows by this fraction between two looks at its cost */
};

/* Reports the progress to the host. */
static void set_stage(struct workload *w, enum fill_stage stage)
{
	w->fill.stage = stage;
	w->fill.length_ns = w->now_ns - w->fill_start_ns;
	if (stage == FILL_WRITES)
		w->fill.writing_ns = w->fill.length_ns;
	if (w->host->fill_progressed)
		w->host->fill_progressed(w->host, &w->fill);
}

static void enter(struct workload *w, enum workload_phase phase)
{
	workload_enter(w, phase);
	w->phase_start_calls = w->host->calls ? w->host->calls(w->host) : 0;
}

/* Returns whether the present phase may cost only `most_calls` syscalls, and has done so. */
static bool is_too_costly(const struct workload *w, uint64_t most_calls)
{
	return w->spec.age_ns == AGE_WHILE_CHEAP && w->host->calls(w->host) - w->phase_start_calls >= most_calls;
}

static void end_fill(struct workload *w, enum fill_stage stage)
{
	w->generator.is_filling = false;
	set_stage(w, stage);
	begin_idle_connections(w);
}

void begin_fill(struct workload *w)
{
	if (w->spec.fill <= 0) {
		begin_idle_connections(w);
		return;
	}
	ENSURE(w->kind->fill && (w->spec.age_ns != AGE_WHILE_CHEAP || w->host->calls));
	enter(w, PHASE_FILL);
	w->generator.is_filling = true;
	w->fill_start_ns = w->now_ns;
	set_stage(w, FILL_WRITES);
}

json_t *next_fill_request(struct workload *w)
{
	w->fill.writes = w->generator.filled + 1;
	set_stage(w, FILL_WRITES);
	return sizes_enlarge(w, w->kind->fill(&w->generator));
}

/* Gives the next target a try, or ends the fill if all have failed often enough. The run then goes on to the load. */
static void after_failed_write(struct workload *w, const struct client *client)
{
	const size_t next = ++w->turn % w->targets.n;

	w->client[next].next_ns = w->now_ns + longer_pause(&w->pause_ns);
	if (++w->fill_failures < TRIES_PER_TARGET * w->targets.n)
		return;
	if (!w->host->had_faults(w->host))
		snprintf(w->outcome.failed_writes, sizeof w->outcome.failed_writes,
			 "the fill ended after %" PRId64 " of %" PRId64 " writes, because the next one failed: %s",
			 w->generator.filled, w->spec.fill, client_trouble(client));
	end_fill(w, FILL_REFUSED);
}

/* One write is open at a time, so the store gets them in the same order under every seed. */
void after_fill_request(struct workload *w, const struct client *client, const json_t *request,
			const struct answer *answer)
{
	const bool is_large = w->kind->has_texts || sizes_is_large(w, request);

	if (answer->outcome != OUTCOME_OK) {
		after_failed_write(w, client);
		return;
	}
	w->fill.accepted_bytes += sizes_bytes_of(w, request);
	w->fill_failures = 0;
	w->pause_ns = 0;
	w->client[w->turn % w->targets.n].next_ns =
		client->sent_ns + (is_large ? large_write_interval_ns : small_write_interval_ns);
	if (++w->generator.filled < w->spec.fill && !is_too_costly(w, CHEAP_FILL_CALLS))
		return;
	enter(w, PHASE_IDLE);
	continue_idling(w);
}

void continue_idling(struct workload *w)
{
	const bool is_open_ended = w->spec.age_ns == AGE_WHILE_CHEAP;
	const int64_t age_ns = w->now_ns - w->fill_start_ns;
	const int64_t left_ns = (is_open_ended ? longest_cheap_age_ns : w->spec.age_ns) - age_ns;

	if (left_ns <= 0 || is_too_costly(w, CHEAP_IDLE_CALLS)) {
		end_fill(w, FILL_DONE);
		return;
	}
	w->phase_end_ns = w->now_ns + (is_open_ended ? MIN(left_ns, NS_PER_S + age_ns / IDLE_STEP_DIVISOR) : left_ns);
	set_stage(w, FILL_IDLES);
}
