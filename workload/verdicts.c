/* The ends of a workload whose final phase is complete, or has run out of time in its write or its reads. */
#include "workload/state.h"

#include "workload/catch_up.h"
#include "workload/load.h"

#include <inttypes.h>

void workload_finish(struct workload *w)
{
	static const char group[] = WORKLOAD_TOO_FEW_GROUP;
	const char *type = failing_type(w), *last = w->last_trouble.len ? w->last_trouble.data : "";

	if (w->invented.len)
		workload_end(w, WORKLOAD_INVENTED, UNWRITTEN_VALUE, UNWRITTEN_VALUE ": %s", w->invented.data);
	else if (w->setup_recovers)
		workload_end(w, WORKLOAD_TOO_FEW, group,
			     "too few operations: set-up was complete only after the faults had ended");
	else if (w->load_ok < w->min_ops)
		workload_end(w, WORKLOAD_TOO_FEW, group,
			     "too few operations: %" PRId64 " succeeded before the final phase, and %" PRId64
			     " are needed%s",
			     w->load_ok, w->min_ops, last);
	else if (type)
		workload_end(w, WORKLOAD_TOO_FEW, group,
			     "too few operations: no %s succeeded before the final phase; %s", type,
			     json_string_value(json_object_get(w->troubles, type)));
	else if (w->is_shortened ? !w->load_ok_writes : lacks_reads_or_writes(w)) /* the final phase has read */
		workload_end(w, WORKLOAD_TOO_FEW, group, "too few operations: no %s succeeded before the final phase%s",
			     w->load_ok_writes ? "read" : "write", last);
	else
		workload_end(w, WORKLOAD_DONE, "", "%s", "");
}

void end_with_lost_write(struct workload *w)
{
	w->outcome.fails_final_model = w->host->records_loss && (w->model->flags & MODEL_FINAL_READS);
	workload_end(w, WORKLOAD_LOST_WRITE, WORKLOAD_LOST_WRITE_GROUP, "after the faults ended, %s",
		     w->difference.data);
}

void fail_final_write(struct workload *w, const struct client *client)
{
	struct client *next = &w->client[w->turn % w->targets.n];

	if (next->request && next->deadline_ns == NO_DEADLINE)
		fail_catch_up(w, next);
	if (w->met_conflict && w->kind == &kind_lock)
		workload_end(w, WORKLOAD_NOT_LIVE, WORKLOAD_STUCK_LOCK_GROUP,
			     "lock %" PRId64 " was still held %s after the faults ended, although nobody renewed it",
			     w->generator.final_writes, time_text(w->spec.within_ns).text);
	if (end_if_never_worked(w, client))
		return;
	w->outcome.is_hang = client->met_hang;
	workload_end(w, WORKLOAD_NOT_LIVE, "no target accepts a write",
		     "no target accepted a write within %s after the faults ended; for %s, %s",
		     time_text(w->spec.within_ns).text, client->shown, client_trouble(client));
}

void fail_final_reads(struct workload *w)
{
	const struct time_text within = time_text(w->spec.within_ns);
	const struct client *silent = first_undone(w);

	/* A round that the time limit has merely interrupted says less than the last complete one. */
	for (size_t i = 0; i < w->targets.n; i++)
		if (!w->client[i].done && w->client[i].trouble.len)
			silent = &w->client[i];
	if (!w->difference.len && end_if_never_worked(w, silent))
		return;
	w->outcome.is_hang = silent->met_hang;
	if (!w->difference.len || silent->trouble.len)
		workload_end(w, WORKLOAD_NOT_LIVE, "a target does not answer",
			     "%s did not answer the final reads within %s after the faults ended: %s", silent->shown,
			     within.text, client_trouble(silent));
	else if (w->only_writes_lack)
		end_with_lost_write(w);
	else
		workload_end(w, WORKLOAD_NOT_LIVE, "a target does not catch up",
			     "a target did not catch up within %s after the faults ended: %s", within.text,
			     w->difference.data);
}
