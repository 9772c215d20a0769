#include "search/hunt/storage/rare_steps.h"

#include "base/mem.h"
#include "search/hunt/faults/profile.h"

#include <string.h>

/* A step is rare if another step of its node is at least this many times as frequent. */
enum { RARE_FACTOR = 4 };
/* The many writes to a rarely created file get so many runs with an error in each round, and any other step gets one.
 */
enum { BULK_AIMS = 3 };

static constexpr uint64_t ROUND = UINT64_C(1) << 40;
static constexpr uint64_t NO_RANK = UINT64_MAX;

static bool is_step(const struct event_class *cls)
{
	return cls->kind <= EVENT_SYNC && *cls->text && cls->sampled;
}

static bool is_rare(const struct observed *seen, const struct event_class *cls)
{
	for (const struct event_class *other = seen->cls; other < seen->cls + seen->run.nclasses; other++)
		if (other->node == cls->node && is_step(other) && other->sampled >= RARE_FACTOR * cls->sampled)
			return true;
	return false;
}

/* Writes the times of the step's samples that lie within the load to `times_ns`, and returns their number. */
static unsigned times_in_load(const struct profile *p, const struct event_class *cls,
			      int64_t times_ns[OBSERVED_SAMPLES])
{
	const int64_t end_ns =
		profile_checks_node(p, cls->node) ? p->seen.node[cls->node].checked_ns : p->seen.run.last_ns;
	unsigned n = 0;

	for (uint64_t i = 0; i < MIN(cls->sampled, (uint64_t)OBSERVED_SAMPLES); i++)
		if (cls->sample[i].time_ns > profile_load_start_ns(p) && cls->sample[i].time_ns < end_ns)
			times_ns[n++] = cls->sample[i].time_ns;
	return n;
}

static uint64_t aims_key(const struct event_class *cls, bool for_errors)
{
	return mix_word(mix_text(cls->id, "aims"), for_errors);
}

/*
 * Returns the rare step that creates or renames the file of this class of writes, or nullptr. The writes of a
 * compaction can outnumber all others, but are as hard to reach as that step.
 */
static const struct event_class *rare_step_of_file(const struct observed *seen, const struct event_class *writes)
{
	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++)
		if (cls->node == writes->node && cls->kind == EVENT_FILE && is_step(cls) &&
		    !strcmp(cls->text, writes->text) && (strstr(cls->call, "open") || strstr(cls->call, "rename")) &&
		    is_rare(seen, cls))
			return cls;
	return nullptr;
}

/*
 * Returns the step's rank, which is lower if it should be aimed at sooner, or NO_RANK if it is not rare. The rank is
 * below ROUND while the step has not had its first runs. Within a round, the rarer steps and the changes of a directory
 * come first. A restart is first tried at a rename, where a replacement of files is nearly complete.
 */
static uint64_t rank_of(const struct hunt_context *h, const struct event_class *cls, bool for_errors)
{
	const struct observed *seen = &hunt_workload(h)->seen;
	const uint64_t aims = map_count(&h->usual->tries, aims_key(cls, for_errors));
	const bool writes = strstr(cls->call, "write");
	const struct event_class *file = for_errors && writes ? rare_step_of_file(seen, cls) : nullptr;

	if (file && cls->sampled >= RARE_FACTOR * file->sampled)
		return aims / BULK_AIMS * ROUND + 3 * file->sampled;
	if (!is_rare(seen, cls))
		return NO_RANK;
	if (cls->kind == EVENT_SYNC || writes)
		return aims * ROUND + 8 * cls->sampled;
	return aims * ROUND + (!for_errors && strstr(cls->call, "rename") ? 1 : 2) * cls->sampled;
}

static int64_t earliest_ns(const int64_t *times_ns, unsigned n)
{
	int64_t ns = INT64_MAX;

	while (n--)
		ns = MIN(ns, times_ns[n]);
	return ns;
}

/*
 * Returns the rare step of these nodes at which to aim next, or nullptr if they have none. The steps of one compaction
 * are equally rare, and are taken in the order in which the load has them.
 */
static const struct event_class *next_step(const struct hunt_context *h, uint64_t nodes, bool for_errors)
{
	const struct profile *p = hunt_workload(h);
	const struct event_class *best = nullptr;
	uint64_t least = NO_RANK;
	int64_t best_ns = INT64_MAX;

	for (const struct event_class *cls = p->seen.cls; cls < p->seen.cls + p->seen.run.nclasses; cls++) {
		int64_t times_ns[OBSERVED_SAMPLES];
		int64_t first_ns;
		uint64_t rank;

		if (!(nodes >> cls->node & 1) || !is_step(cls))
			continue;
		rank = rank_of(h, cls, for_errors);
		first_ns = earliest_ns(times_ns, times_in_load(p, cls, times_ns));
		if (rank != NO_RANK && first_ns < INT64_MAX &&
		    (rank < least || (rank == least && first_ns < best_ns))) {
			least = rank;
			best_ns = first_ns;
			best = cls;
		}
	}
	return best;
}

bool rare_steps_are_left(const struct hunt_context *h, uint64_t nodes, bool for_errors)
{
	const struct event_class *step = next_step(h, nodes, for_errors);

	return step && rank_of(h, step, for_errors) < ROUND;
}

bool rare_steps_aim(struct hunt_context *h, struct recipe *t, uint64_t nodes, bool for_errors)
{
	const struct event_class *step = next_step(h, nodes, for_errors);
	int64_t times_ns[OBSERVED_SAMPLES], at_ns;

	if (!step)
		return false;
	at_ns = times_ns[rng_below(&h->rng, times_in_load(hunt_workload(h), step, times_ns))];
	map_increment(&h->usual->tries, aims_key(step, for_errors));
	/* A syscall's time includes its cost, and an entry of the plan can begin only between two syscalls. */
	recipe_repeat(t, h->profile.seed, at_ns - h->options->cfg.call_cost_ns);
	return true;
}
