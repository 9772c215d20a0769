#include "search/hunt/noise/noise.h"

#include "base/mem.h"
#include "engine/threads/stall.h"
#include "run/config/fault_value.h"
#include "run/config/switch_spec.h"
#include "search/hunt/generator.h"
#include "search/explain/likely/likelihood.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
	US_PER_MS = 1000,
	PHASE_STEP_US = 618, /* the golden ratio of a millisecond, so that a few runs cover it evenly */
	READS_MAX = 256,
	WAITS_SKIPPED_MAX = 64,
};

struct noise {
	struct hunt_context *h;
	bool is_enabled;
	int64_t phase_us;
	int64_t wait_us; /* in a retest of a find with late wake-ups, the longest of those; otherwise 0 */
	uint64_t runs;
};

/*
 * Returns whether the options allow timing noise: -max-stall is at least 2 ms, and the user has fixed neither the ticks
 * nor the virtual costs of syscalls and the disk.
 */
static bool is_allowed(const struct run_options *o, int64_t max_stall_ns)
{
	return max_stall_ns >= 2 * NS_PER_MS && !(dimensions_given(o) & (DIMENSION_TICKS | DIMENSION_COSTS));
}

/*
 * Appends to `list`, and returns, a switch that delays a thread by `us` microseconds at `count` consecutive events of
 * the sort `at`, such as clock reads. The first is event number `pass`.
 */
static json_t *add_holds(json_t *list, enum switch_at at, int64_t pass, int64_t count, int64_t us)
{
	json_t *spec = json_pack("{s:s,s:I,s:I,s:b}", "at", switch_at_name(at), "pass", (json_int_t)pass, "hold_ns",
				 (json_int_t)us * NS_PER_US, "quiet", true);

	if (count > 1)
		json_object_set_new(spec, "last_pass", json_integer(pass + count - 1));
	json_array_append_new(list, spec);
	return spec;
}

/*
 * Returns an array of lists of switches that make threads wake up late, one list for each pair of a chance and a length
 * of the delay. The long delays begin with the lowest chance, because a failure that needs many of them is unlikely on
 * a real machine.
 */
json_t *noise_for_loop(const struct hunt_options *o)
{
	static const int64_t one_in[] = {32, 8, 2}, most_ns[] = {LIKELY_DELAY_NS, 3000000, 300000};
	const size_t n = ARRAY_LEN(most_ns);
	json_t *all = json_array();

	for (size_t k = 0; k < n * n && is_allowed(&o->run, o->max_stall_ns) && !json_is_array(o->run.cfg.switches);
	     k++) {
		json_t *list = json_array(), *spec = add_holds(list, SWITCH_AT_WAKE, 1, SWITCH_PASS_MAX,
							       MIN(most_ns[k % n], o->max_stall_ns) / NS_PER_US);

		json_object_set_new(spec, "one_in", json_integer(one_in[(k + k / n) % n]));
		json_array_append_new(all, list);
	}
	return all;
}

json_t *noise_for_passing(const struct hunt_options *o, unsigned n)
{
	enum { PASSES = 20000 };
	static const struct {
		int64_t phase_us, hold_us;
		enum switch_at at;
	} tries[] = {{500, 23, SWITCH_AT_CLOCK_READ},
		     {250, 47, SWITCH_AT_STEP},
		     {750, 170, SWITCH_AT_CLOCK_READ},
		     {875, 300, SWITCH_AT_START},
		     {125, 1030, SWITCH_AT_CLOCK_READ}};
	json_t *list;

	if (n >= ARRAY_LEN(tries) || !is_allowed(&o->run, o->max_stall_ns) || o->run.cfg.switches)
		return NULL;
	list = json_array();
	add_holds(list, SWITCH_AT_STEP, 1, 1, tries[n].phase_us);
	add_holds(list, tries[n].at, 1, PASSES, tries[n].hold_us);
	return list;
}

/*
 * Returns whether the find that is being retested has switches like those of timing noise, so that the retest should
 * have noise too. It also sets n->wait_us to the find's longest delay of a wake-up.
 */
static bool is_in_focus(struct noise *n, const struct run_config *find)
{
	struct switch_spec spec = {0};

	for (size_t i = json_array_size(find->switches); i--;)
		if (!switch_spec_read(json_array_get(find->switches, i), &spec, &(struct err){0}) &&
		    spec.at == SWITCH_AT_WAKE)
			n->wait_us = MAX(n->wait_us, MIN(spec.hold_ns, (int64_t)LIKELY_DELAY_NS) / NS_PER_US);
	return n->h->options->cfg.test && !spec.stall &&
	       (spec.at == SWITCH_AT_STEP || spec.at == SWITCH_AT_CLOCK_READ || n->wait_us);
}

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct noise *n = xnew(struct noise);

	n->h = h;
	n->is_enabled = h->focus ? is_in_focus(n, &h->focus->find.cfg) : is_allowed(h->options, h->max_stall_ns);
	n->phase_us = (int64_t)(h->profile.seed % US_PER_MS);
	return n;
}

/*
 * Returns WORK_NONE if the run cannot get timing noise: if it repeats an earlier run, because noise changes a run from
 * its start, or if it has a stall, to which the delays would add. Otherwise returns WORK_URGENT in a retest, whose find
 * then has noise, WORK_EARLY in a flaky test for which no thread profile can aim a switch, and else WORK_NEW.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct noise *n = self;

	if (!n->is_enabled || t->repeats || !recipe_room_for_stall(t, INT64_MAX / 2))
		return WORK_NONE;
	if (n->h->focus)
		return WORK_URGENT;
	return n->h->aim && n->h->shows_no_sharing ? WORK_EARLY : WORK_NEW;
}

/*
 * Appends a switch that delays some consecutive clock reads, as if the code between them took time. The delays last at
 * most `left_us` in all.
 */
static void slow_down_reads(struct rng *r, json_t *list, int64_t left_us)
{
	const int64_t us = draw_magnitude(r, 8, MIN(left_us, (int64_t)US_PER_MS));
	const int64_t first = rng_below(r, 3) ? 1 : draw_magnitude(r, 2, READS_MAX);
	const int64_t most = MIN(left_us / us, (int64_t)READS_MAX);

	add_holds(list, SWITCH_AT_CLOCK_READ, first, rng_below(r, 2) ? most : rng_range(r, 1, most), us);
}

/*
 * Appends a switch that makes threads wake up late at random, by up to twice as much as in the find that is being
 * retested. The delays last at most LIKELY_DELAY_NS in all.
 */
static void add_waits(struct noise *n, json_t *list)
{
	struct rng *r = &n->h->rng;
	const int64_t us = MIN(2 * n->wait_us, LIKELY_DELAY_NS / NS_PER_US);
	const int64_t first = rng_below(r, 2) ? 1 : draw_magnitude(r, 2, WAITS_SKIPPED_MAX);
	json_t *spec = add_holds(list, SWITCH_AT_WAKE, first, LIKELY_DELAY_NS / NS_PER_US / us, us);

	json_object_set_new(spec, "one_in", json_integer(draw_magnitude(r, 2, 32)));
}

/*
 * Adds timing noise to the run: one delay that shifts the clock by a fraction of a millisecond, and delays at clock
 * reads. Together they last no longer than one preemption on a healthy machine. If the run retests a find in which
 * threads woke up late, it gets late wake-ups instead.
 */
static bool add(void *self, struct recipe *t)
{
	struct noise *n = self;
	const int64_t most_us = (n->h->focus ? STALL_LEAST_NS : MIN(n->h->max_stall_ns, STALL_LEAST_NS)) / NS_PER_US;
	json_t *list = json_array();

	n->phase_us = (n->phase_us + PHASE_STEP_US) % (US_PER_MS - 1);
	n->runs++;
	if (n->wait_us) {
		add_waits(n, list);
	} else {
		add_holds(list, SWITCH_AT_STEP, 1, 1, 1 + n->phase_us);
		slow_down_reads(&n->h->rng, list, most_us - US_PER_MS);
	}
	json_object_set_new(t->options, "noise", list);
	return true;
}

bool recipe_has_noise(const struct recipe *t)
{
	return json_object_get(t->options, "noise") != NULL;
}

static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	if (json_object_get(t->options, "noise"))
		recipe_add_switches(t, json_object_get(t->options, "noise"), cfg);
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct noise *n = self;

	if (n->runs)
		strvec_addf(&scope->tested, "timing noise in %" PRIu64 " run%s", n->runs, n->runs == 1 ? "" : "s");
}

const struct hunt_generator noise_generator = {
	.name = "noise",
	.dimension = DIMENSION_SWITCHES,
	.create = create,
	.work = work,
	.add = add,
	.configure = configure,
	.describe = describe,
	.destroy = free,
};
