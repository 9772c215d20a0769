#include "search/flaky/run_events.h"

#include "base/array.h"
#include "base/mem.h"
#include "run/result/trace/lines.h"
#include "run/result/turns.h"

#include <string.h>

static void add_event(void *ctx, const struct traced_line *line)
{
	struct run_events *events = ctx;
	const enum happening what = line->event.what;
	const bool starts = what == HAPPENED_THREAD_START, ends = what == HAPPENED_THREAD_END;
	const int before = events->n ? events->v[events->n - 1].threads : 0;
	const unsigned activity = starts                           ? ACTIVITY_THREADS
				  : what == HAPPENED_PROCESS_START ? ACTIVITY_PROCESSES
				  : line->kind == LINE_CONNECTION  ? ACTIVITY_SOCKETS
								   : 0;
	const struct run_event event = {line->time_ns, MAX(before + starts - ends, 0), activity,
					what == HAPPENED_LOCAL_REFUSAL ? (unsigned)line->event.number : 0};

	if (!strcmp(line->node, "driver") && (activity || ends))
		ARRAY_APPEND(events->v, events->n, event);
}

struct run_events run_events_read(int fd)
{
	struct run_events events = {0};

	if (fd >= 0)
		trace_each_line(fd, false, add_event, &events);
	return events;
}

bool run_events_have_threads(const struct run_events *events, int64_t from_ns, int64_t to_ns)
{
	bool has = false;

	for (size_t i = 0; i < events->n && events->v[i].ns <= to_ns; i++)
		has = events->v[i].ns < from_ns
			      ? events->v[i].threads > 0
			      : has || (events->v[i].activity & (ACTIVITY_THREADS | ACTIVITY_PROCESSES));
	return has;
}

unsigned run_events_activities(const struct run_events *events, int64_t from_ns, int64_t to_ns)
{
	unsigned sum = 0;

	for (size_t i = 0; i < events->n && events->v[i].ns <= to_ns; i++)
		if (events->v[i].ns >= from_ns)
			sum |= events->v[i].activity;
	return sum;
}

static size_t turns_until(const struct buf *turns, int64_t ns)
{
	const struct thread_turn *v = (const void *)turns->data;
	size_t low = 0, high = turns->len / sizeof *v;

	while (low < high) {
		const size_t middle = (low + high) / 2;

		if (v[middle].ns <= ns)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

size_t run_leads_between(const struct buf *turns, int64_t from_ns, int64_t to_ns)
{
	const struct thread_turn *v = (const void *)turns->data;
	const size_t first = turns_until(turns, from_ns), end = turns_until(turns, to_ns);

	return end > first ? v[end - 1].leads - (first ? v[first - 1].leads : 0) : 0;
}

size_t run_turns_between(const struct buf *turns, int64_t from_ns, int64_t to_ns)
{
	return turns_until(turns, MAX(from_ns, to_ns)) - turns_until(turns, from_ns) -
	       run_leads_between(turns, from_ns, to_ns);
}
