/* Which types of requests have worked, and whether they still do. */
#include "workload/state.h"

#include <string.h>

const char *type_or_read(const json_t *request)
{
	return request_only_reads(request) ? "read" : request_type(request);
}

/*
 * Notes whether the last request of the type was ok. A cas that reports another value is retried too, because a broken
 * store may say so of every cas.
 */
static void note_answered(struct workload *w, const json_t *request, const struct answer *answer)
{
	const bool ok = answer->outcome == OUTCOME_OK;

	if (ok || json_object_get(w->answered, request_type(request)))
		json_object_set_new(w->answered, request_type(request), json_boolean(ok));
}

/* A correct store refuses a cas, and a dequeue from an empty queue does not show that one can take an element. */
void note_working(struct workload *w, const json_t *request, const struct answer *answer)
{
	const bool ok = answer->outcome == OUTCOME_OK;

	note_answered(w, request, answer);
	if (request_is(request, "cas") || answer_proves_no_write(request, answer))
		return;
	if (ok || json_object_get(w->working, type_or_read(request)))
		json_object_set_new(w->working, type_or_read(request), json_boolean(ok));
}

bool end_if_never_worked(struct workload *w, const struct client *client)
{
	if (!w->host->doubts_client || !client->trouble.len || json_object_get(w->working, w->awaited) ||
	    w->host->had_faults(w->host))
		return false;
	for (void *at = json_object_iter(w->working); at; at = json_object_iter_next(w->working, at))
		if (json_is_false(json_object_iter_value(at)))
			return false;
	workload_end(w, WORKLOAD_TOO_FEW, WORKLOAD_TOO_FEW_GROUP,
		     "too few operations: no %s succeeded, although no fault occurred; %s",
		     !strcmp(w->awaited, "txn")       ? "write"
		     : !strcmp(w->awaited, "dequeue") ? "dequeue of an element"
						      : w->awaited,
		     client_trouble(client));
	return true;
}

const char *stopped_type(const struct workload *w)
{
	for (const char *const *type = w->kind->retried; type && *type && w->host->checks_every_client; type++)
		if (json_is_false(json_object_get(w->answered, *type)))
			return *type;
	return nullptr;
}

void fail_stopped_type(struct workload *w, const struct client *client)
{
	workload_end(w, WORKLOAD_STOPPED_TYPE, "a type of request no longer works",
		     "no %s succeeded within %s after the faults ended, although it had worked before; for %s, %s",
		     stopped_type(w), time_text(w->spec.within_ns).text, client->shown, client_trouble(client));
}
