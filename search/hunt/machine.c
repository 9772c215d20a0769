/* The generator for -syscall-cost, -disk-cost and the file system. Only a run with its own start-up can vary those. */
#include "search/hunt/generator.h"

#include "base/mem.h"
#include "base/text.h"
#include "search/hunt/disks.h"
#include "search/hunt/weighted.h"

#include <inttypes.h>
#include <stdlib.h>

/* The probabilities, in percent, of the following choices. */
enum {
	DISK_TURN_PERCENT = 50, /* a run takes a turn among the file systems */
};

struct cost_search {
	struct hunt_context *h;
	uint64_t varied_runs;
};

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct cost_search *cs = xnew(struct cost_search);

	cs->h = h;
	return cs;
}

/*
 * Returns WORK_NEW if the run may get other virtual costs of syscalls and of the disk, and otherwise WORK_NONE. It must
 * execute its own start-up for that. A run that takes a profile keeps the usual costs, as do those that repeat its
 * seed. So do the runs of `simrun flaky`, whose earlier repetitions of the test have varied its timing already.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct hunt_context *h = ((const struct cost_search *)self)->h;

	return t->start.is_own && !t->granted && !(h->given & DIMENSION_COSTS) && !h->aim ? WORK_NEW : WORK_NONE;
}

/*
 * Chooses random costs of syscalls and of the disk. Such a run shares no snapshot, so half of them also take a turn
 * among the file systems, even without a power loss. Those differ in how a disk fills, for example.
 */
static bool add(void *self, struct recipe *t)
{
	struct hunt_context *h = ((struct cost_search *)self)->h;
	struct candidate c = {0};

	dimensions_vary(DIMENSION_COSTS,
			&(struct variation){.rng = &h->rng, .length_ns = h->virtual_ns, .calls = h->calls}, &c);
	json_object_set_new(t->options, "costs",
			    json_pack("[I,I]", (json_int_t)c.cfg.call_cost_ns, (json_int_t)c.cfg.disk_cost_ns));
	if (percent_chance(&h->rng, DISK_TURN_PERCENT))
		disks_take_turn(h, t);
	return true;
}

/*
 * Reads the virtual time that the recipe gives a syscall and a disk operation. Returns false if it has no such values,
 * or they are out of range.
 */
static bool costs_of(const struct recipe *t, json_int_t *syscall_ns, json_int_t *disk_ns)
{
	json_t *costs = json_object_get(t->options, "costs");

	/* The values are checked, because a recipe from a corpus may be damaged. */
	return costs && !json_unpack(costs, "[I,I]", syscall_ns, disk_ns) && *syscall_ns >= HEALTHY_SYSCALL_MIN_NS &&
	       *syscall_ns <= HEALTHY_SYSCALL_MAX_NS && *disk_ns >= 0 && *disk_ns <= HEALTHY_DISK_MAX_NS;
}

static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	const struct cost_search *cs = self;
	json_int_t syscall_ns, disk_ns;

	if ((cs->h->given & DIMENSION_COSTS) || !costs_of(t, &syscall_ns, &disk_ns))
		return;
	cfg->call_cost_ns = syscall_ns;
	cfg->disk_cost_ns = disk_ns;
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct cost_search *cs = self;
	json_int_t syscall_ns, disk_ns;

	cs->varied_runs += costs_of(t, &syscall_ns, &disk_ns);
	return 0;
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct cost_search *cs = self;

	if (cs->varied_runs)
		strvec_addf(&scope->tested, "other syscall and disk costs in %" PRIu64 " run%s", cs->varied_runs,
			    cs->varied_runs == 1 ? "" : "s");
}

const struct hunt_generator machine_generator = {
	.name = "machine",
	.dimension = DIMENSION_COSTS,
	.create = create,
	.work = work,
	.add = add,
	.configure = configure,
	.learn = learn,
	.describe = describe,
	.destroy = free,
};
