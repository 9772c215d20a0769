/* Gives some runs of a hunt other values of -syscall-cost and -disk-cost. It chooses no runs of its own. */
#include "search/hunt/strategy.h"

#include "base/mem.h"
#include "base/text.h"
#include "run/config/fault_value.h"
#include "search/hunt/weighted.h"

#include <inttypes.h>
#include <stdlib.h>

/* The costs stay within those of a healthy machine, so a correct system has to cope with them. */
enum {
	VARIED_PERCENT = 12,
	SYSCALL_MIN_NS = 250,
	SYSCALL_MAX_NS = 5000,
	DISK_MIN_NS = 20000,
	DISK_MAX_NS = 1000000,
	/* They also add little to the first run's duration, on which a test's own deadlines may rely. */
	ADDED_SHARE = 8,
	ADDED_MIN_NS = 20000000,
	CALLS_PER_SYNC = 16, /* an estimate: syncs are not counted */
};

struct cost_search {
	const struct hunt_context *h;
	int64_t added_ns; /* what may be added to each syscall */
	uint64_t varied_runs;
};

static bool costs_given(const struct run_options *o)
{
	return INPUT_GIVEN(o, call_cost_ns) || INPUT_GIVEN(o, disk_cost_ns);
}

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct cost_search *cs = xnew(struct cost_search);

	cs->h = h;
	cs->added_ns = 1 + MAX(h->virtual_ns / ADDED_SHARE, (int64_t)ADDED_MIN_NS) / (int64_t)(h->calls + 1);
	return cs;
}

/* The seed decides, so a run that extends an earlier one has that run's costs and repeats its beginning. */
static void amend(void *self, struct recipe *t)
{
	const struct cost_search *cs = self;
	const int64_t usual_ns = cs->h->options->cfg.call_cost_ns;
	const int64_t disk_max_ns = MIN(cs->added_ns * CALLS_PER_SYNC, (int64_t)DISK_MAX_NS);
	int64_t syscall_ns, disk_ns;
	struct rng r;

	rng_init(&r, t->seed, "costs");
	if (costs_given(cs->h->options) || t->seed == cs->h->profile.seed || !percent_chance(&r, VARIED_PERCENT))
		return;
	syscall_ns = draw_magnitude(&r, SYSCALL_MIN_NS, MIN(usual_ns + cs->added_ns, (int64_t)SYSCALL_MAX_NS));
	disk_ns = disk_max_ns >= DISK_MIN_NS ? draw_magnitude(&r, DISK_MIN_NS, disk_max_ns) : 0;
	json_object_set_new(t->options, "costs", json_pack("[I,I]", (json_int_t)syscall_ns, (json_int_t)disk_ns));
}

static bool costs_of(const struct recipe *t, json_int_t *syscall_ns, json_int_t *disk_ns)
{
	json_t *costs = json_object_get(t->options, "costs");

	/* A trial from a corpus may be damaged. */
	return costs && !json_unpack(costs, "[I,I]", syscall_ns, disk_ns) && *syscall_ns >= SYSCALL_MIN_NS &&
	       *syscall_ns <= SYSCALL_MAX_NS && *disk_ns >= 0 && *disk_ns <= DISK_MAX_NS;
}

static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	const struct cost_search *cs = self;
	json_int_t syscall_ns, disk_ns;

	if (costs_given(cs->h->options) || !costs_of(t, &syscall_ns, &disk_ns))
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

const struct strategy cost_strategy = {
	.name = "costs",
	.create = create,
	.amend = amend,
	.configure = configure,
	.learn = learn,
	.describe = describe,
	.destroy = free,
};
