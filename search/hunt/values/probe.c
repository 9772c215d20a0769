#include "search/hunt/values/probe.h"

#include "base/mem.h"
#include "vclock/clock.h"

#include <stdio.h>

enum {
	SHORT_WRITES = 1300,    /* about 100 MB in the workload kv, which exceeds the usual thresholds of 64 MiB */
	KV_WRITE_BYTES = 75000, /* the mean size of those writes */
	LONG_WRITES = 12000,    /* more than the 10,000 entries after which many logs take a snapshot */
	LEAD_WRITES = 9,        /* the fill ends so many writes before the last new class, which the load then meets */
	LARGE_LEAD_WRITES = 2,  /* the same with large values, of which the load has fewer */
};

/* The idle time ends so long before the last new class. */
static const int64_t lead_ns = NS_PER_S;

static int64_t mean_of_large(int64_t size)
{
	return MAX(size * LARGE_MEAN_PERCENT / 100, (int64_t)1);
}

int64_t probe_writes(const struct workload_record *load, int64_t size, bool is_long)
{
	const int64_t large = size ? MIN(LARGE_FILL_BYTES / mean_of_large(size) + 1, (int64_t)LONG_WRITES) : 0;

	if (load->clients && !load->has_short_fill && (is_long || !size))
		return LONG_WRITES;
	return large ?: SHORT_WRITES;
}

int64_t probe_bytes(const struct workload_record *load, int64_t size, int64_t writes)
{
	if (size)
		return MIN(writes * mean_of_large(size), (int64_t)LARGE_FILL_BYTES);
	return load->has_large_fill ? writes * KV_WRITE_BYTES : 0;
}

/*
 * Returns whether the class has file operations that the usual run does not make after its set-up. Start-up does not
 * count, because it often makes the operations of a rotation, but without a load beside them.
 */
static bool is_new(const struct observed *usual, const struct event_class *cls)
{
	if (cls->kind > EVENT_SYNC)
		return false;
	for (const struct event_class *known = usual->cls; known < usual->cls + usual->run.nclasses; known++)
		if (known->id == cls->id && known->after_startup.count)
			return false;
	return true;
}

static void name_last(struct store_age *age, const struct event_class *cls)
{
	snprintf(age->last, sizeof age->last, "%s%s%s", cls->call, *cls->text ? " of " : "", cls->text);
}

/* Returns whether the class at `index` is new, and no other node with the same program has shown it earlier. */
static bool is_first_of_new(const struct observed *usual, const struct observed *probe, size_t index)
{
	const struct event_class *cls = &probe->cls[index];

	if (!is_new(usual, cls))
		return false;
	for (const struct event_class *other = probe->cls; other < probe->cls + probe->run.nclasses; other++)
		if (other->id == cls->id && other->aged.stage && other->aged.length_ns < cls->aged.length_ns)
			return false;
	return true;
}

struct store_age probe_age_of_workload(const struct observed *usual, const struct observed *probe,
				       enum fill_stage stage, int64_t size)
{
	const struct event_class *last = NULL;
	struct store_age age = {0};

	for (size_t i = 0; i < probe->run.nclasses; i++) {
		const struct event_class *cls = &probe->cls[i];

		if (cls->aged.stage != stage || !is_first_of_new(usual, probe, i))
			continue;
		age.classes++;
		if (!last || cls->aged.length_ns > last->aged.length_ns)
			last = cls;
	}
	if (!last)
		return age;
	name_last(&age, last);
	if (stage == FILL_IDLES) {
		age.age_ns = MAX(last->aged.length_ns - lead_ns, (int64_t)0) / NS_PER_MS * NS_PER_MS;
		age.writes = last->aged.writes; /* the timer's work may need any part of the data */
	} else {
		age.writes = MAX(last->aged.writes - (size ? LARGE_LEAD_WRITES : LEAD_WRITES), (int64_t)1);
	}
	return age;
}

/* Returns how often the nodes with one program made the operations of this class during set-up. */
static uint64_t count_in_setup(const struct observed *run, uint64_t id)
{
	uint64_t most = 0;

	for (const struct event_class *cls = run->cls; cls < run->cls + run->run.nclasses; cls++)
		if (cls->id == id)
			most = MAX(most, cls->setup_count);
	return most;
}

/*
 * The progress of such a client is unknown. But an operation that occurs k more times in the probe's set-up first
 * occurs within about a k-th of the writes.
 */
struct store_age probe_age_of_client(const struct observed *usual, const struct observed *probe, int64_t writes)
{
	struct store_age age = {0};

	if (probe->run.startup.calls < usual->run.startup.calls + (uint64_t)writes)
		return age; /* the test ignores the variable */
	for (const struct event_class *cls = probe->cls; cls < probe->cls + probe->run.nclasses; cls++) {
		const int64_t more = (int64_t)cls->setup_count - (int64_t)count_in_setup(usual, cls->id);

		if (more <= 0 || !is_new(usual, cls))
			continue;
		age.classes++;
		if ((writes + more - 1) / more > age.writes) {
			age.writes = (writes + more - 1) / more;
			name_last(&age, cls);
		}
	}
	return age;
}
