#include "search/flaky/run_events.h"

#include "base/array.h"
#include "base/parse/json_get.h"
#include "base/parse/prefix.h"
#include "run/result/trace/lines.h"
#include "run/result/turns.h"
#include "search/flaky/stored.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Whether the text is `before`, a number and `after`. */
static bool is_numbered(const char *text, const char *before, const char *after)
{
	const char *number = text_after(text, before);

	return number && !strcmp(number + strspn(number, "0123456789"), after);
}

/* The text is "connection FROM to ADDRESS:PORT: refused", perhaps with a node's name after the port. */
static unsigned refused_port(const char *text)
{
	const char *v4 = strstr(text, " to 127."), *v6 = strstr(text, " to [::1]:");
	const char *mapped = strstr(text, " to [::ffff:127.");
	const char *colon = v4 ? strchr(v4, ':') : v6 || mapped ? strstr(v6 ? v6 : mapped, "]:") : NULL;

	return colon && strstr(colon, ": refused") ? (unsigned)strtoul(colon + strspn(colon, "]:"), NULL, 10) : 0;
}

static void add_event(struct run_events *events, const json_t *j)
{
	const char *text = json_text_at(j, "text");
	const bool starts = is_numbered(text, "thread ", ""), ends = is_numbered(text, "thread ", " exited");
	const int before = events->n ? events->v[events->n - 1].threads : 0;
	const unsigned activity = starts                                           ? ACTIVITY_THREADS
				  : is_numbered(text, "process ", "")              ? ACTIVITY_PROCESSES
				  : !strcmp(json_text_at(j, "type"), "connection") ? ACTIVITY_SOCKETS
										   : 0;
	const struct run_event event = {(int64_t)(uint64_t)json_count_at(j, "t"), MAX(before + starts - ends, 0),
					activity, refused_port(text)};

	if (!strcmp(json_text_at(j, "node"), "driver") && (activity || ends))
		ARRAY_APPEND(events->v, events->n, event);
}

struct run_events run_events_read(int fd)
{
	struct run_events events = {0};
	FILE *trace = fd < 0 || lseek(fd, 0, SEEK_SET) < 0 ? NULL : fdopen(dup(fd), "r");
	char *line = NULL;
	size_t size = 0;

	if (!trace)
		return events;
	while (getline(&line, &size, trace) > 0) {
		json_t *j = strstr(line, "\"type\":\"event\"") || strstr(line, "\"type\":\"connection\"")
				    ? json_loads(line, 0, NULL)
				    : NULL;

		if (j)
			add_event(&events, j);
		json_decref(j);
	}
	free(line);
	fclose(trace);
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
