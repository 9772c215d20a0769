/* Finds the shortest stall with which the run fails, to two significant digits, and names it as the cause. */
#include "base/mem.h"
#include "search/explain/shrink/shrinker.h"
#include "engine/threads/result.h"
#include "engine/threads/stall.h"
#include "vclock/clock.h"

struct stall shrinker_stall(const struct shrinker *s)
{
	return stall_of(s->best.cfg.switches, s->best.plan);
}

bool shrinker_needs_stall(const struct shrinker *s)
{
	return shrinker_stall(s).ns > 0;
}

struct candidate shrinker_with_stall(struct shrinker *s, int64_t ns)
{
	const struct stall stall = shrinker_stall(s);
	struct candidate c = shrinker_copy(s);

	ENSURE(stall.ns > 0);
	if (stall.fault) {
		stall_set_fault_length(&c.plan->v[stall.index].spec, ns);
		return c;
	}
	c.cfg.switches = shrinker_hold(s, json_deep_copy(c.cfg.switches));
	json_object_set_new(json_array_get(c.cfg.switches, stall.index), "hold_ns", json_integer(ns));
	return c;
}

static bool try_length(struct shrinker *s, int64_t ns)
{
	const struct candidate c = shrinker_with_stall(s, ns);

	return shrinker_try(s, &c);
}

/*
 * Tries the best run with its stall applied to one thread instead of the whole process, and with length `ns`. Unless
 * `is_stall` is set, the stall becomes an ordinary switch. Returns whether that run fails.
 */
static bool try_one_thread(struct shrinker *s, int64_t ns, bool is_stall)
{
	const struct candidate c = shrinker_with_stall(s, ns);
	json_t *changed = json_array_get(c.cfg.switches, shrinker_stall(s).index);

	json_object_del(changed, "whole_process");
	if (!is_stall)
		json_object_del(changed, "stall");
	return shrinker_try(s, &c);
}

/* Returns a round duration between the two, or `fails_ns` if there is none. */
static int64_t between(int64_t passes_ns, int64_t fails_ns)
{
	const int64_t middle_ns = stall_round_up(passes_ns + (fails_ns - passes_ns) / 2);

	return middle_ns < fails_ns ? middle_ns : MIN(stall_round_up(passes_ns + 1), fails_ns);
}

/*
 * Bisects the length of a stall that delays one event, to within a millisecond or an eighth. A browser's runs are
 * expensive, and its frames are coarser than that.
 */
static void shorten_event(struct shrinker *s)
{
	int64_t passes_ms = 0, fails_ms = shrinker_stall(s).ns / NS_PER_MS;

	while (fails_ms - passes_ms > MAX(fails_ms / 8, (int64_t)1)) {
		const int64_t ms = (passes_ms + fails_ms) / 2;

		if (shrinker_spent(s))
			return;
		*(try_length(s, ms * NS_PER_MS) ? &fails_ms : &passes_ms) = ms;
	}
	s->shortest_stall = !shrinker_is_stopped(s);
}

void pass_stall(struct shrinker *s)
{
	const struct stall stall = shrinker_stall(s);
	int64_t passes_ns = MIN(STALL_LEAST_NS, stall.ns), fails_ns = stall.ns, ns;

	if (stall_names_event(stall)) {
		shorten_event(s);
		return;
	}
	if (!stall.ns || (stall.kind != STALL_DISK && try_one_thread(s, passes_ns, false)))
		return;
	if (stall.kind == STALL_PROCESS)
		try_one_thread(s, fails_ns, true);
	while (passes_ns < fails_ns && (ns = between(passes_ns, fails_ns)) < fails_ns) {
		if (shrinker_spent(s))
			return;
		if (try_length(s, ns))
			fails_ns = ns;
		else
			passes_ns = ns;
	}
	s->shortest_stall = !shrinker_is_stopped(s);
}

/*
 * Returns the thread profile that best identifies the goroutine which the stall delays. By the end of a stall, both
 * that goroutine's timer and the test's timeout have expired, so `threads` may be ambiguous. The function then makes a
 * run with a very short stall, which is the same until then and wakes only the goroutine.
 */
const json_t *shrinker_stall_victim(struct shrinker *s, const json_t *threads, json_t *options)
{
	enum { SHORT_NS = 1000 };
	const struct stall stall = shrinker_stall(s);
	json_t *punctual;
	struct candidate c;
	struct run_result res;

	if (!stall_victim_is_guessed(stall, threads))
		return threads;
	c = shrinker_with_stall(s, SHORT_NS);
	c.cfg.thread_profile = options;
	punctual = shrinker_probe(s, &c, &res) ? threads_result(&res) : NULL;
	run_result_clear(&res);
	if (punctual)
		shrinker_hold(s, punctual);
	return stall_delays_goroutine_of(stall, threads, punctual) ? punctual : threads;
}
