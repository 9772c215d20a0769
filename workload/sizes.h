/*
 * What gives a store real sizes: the fill, large values and idle connections. Private to workload.c and its neighbours.
 *
 * The fill ends a workload's set-up, and ages the store. It makes many writes, and the store may then idle. The
 * snapshot at the end of set-up has the aged state, so a hunt's runs do not repeat that work.
 *
 * With spec.size, some writes of kv get a value of up to that size, and some of log and queue get a payload. Which ones
 * follows from the write's number, so the run has the same operations as one without large values.
 *
 * A store or a client may have a limit. If the first large value meets an error, or a later read does, the workload
 * records a *refusal* and makes no further large values. A hunt then tries half the size (search/hunt/values/aged.h).
 * Timeouts are a refusal only if no value of the full size has been accepted by the end of the load.
 */
#ifndef WORKLOAD_SIZES_H
#define WORKLOAD_SIZES_H

#include "workload/state.h"

/* An answer has room for so many values of the full size, as a poll may need. */
enum { LARGE_VALUES_PER_ANSWER = 64 };

/* fill.c */
/* Begins the fill, or goes on towards the load if there is no fill. */
void begin_fill(struct workload *w);
json_t *next_fill_request(struct workload *w);
void after_fill_request(struct workload *w, const struct client *client, const json_t *request,
			const struct answer *answer);
/* Goes on towards the load if the store has idled for long enough, and otherwise sets the time of the next call. */
void continue_idling(struct workload *w);

/* sizes.c */
/* Gives a request of the fill or the load its large value or payload, if one is due. Returns the request. */
json_t *sizes_enlarge(struct workload *w, json_t *request);
/* Returns a new request that reads the first accepted value of the full size, if that is due; otherwise nullptr. */
json_t *sizes_read_back(struct workload *w);
/* Returns the length of the request's value or payload; 0 if it has only numbers. */
int64_t sizes_bytes_of(const struct workload *w, const json_t *request);
/* Returns whether sizes_enlarge() has made the request large. */
bool sizes_is_large(const struct workload *w, const json_t *request);
/* Counts a request that has ended, and records a refusal if its answer shows one. */
void sizes_note_answer(struct workload *w, const struct client *client, const json_t *request,
		       const struct answer *answer);
/* Records a refusal if the client's malformed output, which `what` describes, may be due to a large value. */
void sizes_note_bad_client(struct workload *w, const char *what);

/* Closes the idle connections, and records a refusal if the values of the full size have only timed out. */
void sizes_end_load(struct workload *w);

/* Begins to open the idle connections, or begins the load if the run has none. */
void begin_idle_connections(struct workload *w);
/* Begins the load if that is complete, and records whether the target has refused a connection. */
void continue_connecting(struct workload *w);

#endif
