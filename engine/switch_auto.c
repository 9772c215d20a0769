#include "engine/switch_auto.h"

#include "arch/arch.h"
#include "engine/threads/pick.h"
#include "engine/threads/result.h"

enum { PROFILES = 2 };

struct profiling {
	struct engine *en;
	json_t *options;
	uint64_t done;
	bool busy; /* a loop has run for seconds, and would do so in each profile */
};

/*
 * Supplies the next profiling run. The runs are made one at a time, because the merged result depends on their order.
 */
static enum source_answer next(void *ctx, uint64_t n, struct trial *t)
{
	const struct profiling *p = ctx;

	if (n > p->done)
		return SOURCE_WAIT;
	if (p->busy)
		return SOURCE_END;
	t->cfg.seed = n + 1;
	t->cfg.switches = NULL;
	t->cfg.thread_profile = p->options;
	t->cfg.preempt = PREEMPT_OFF;
	t->cfg.faults = NULL;
	t->cfg.pcap = t->cfg.until_output = NULL;
	t->cfg.unjudged = true;
	return SOURCE_TRIAL;
}

static void result(void *ctx, struct trial *t)
{
	struct profiling *p = ctx;
	json_t *threads = threads_result(&t->res);

	knowledge_add(&p->en->known, json_object_get(threads, "profile"), (struct sighting){t->cfg.seed, t->cfg.cpus});
	p->busy = t->res.busy_loop;
	json_decref(threads);
	p->done++;
}

void switch_auto_profile(struct engine *en)
{
	struct profiling p = {.en = en};

	if (en->profiled)
		return;
	en->profiled = true;
	if (!ARCH_X86_CODE)
		reporter_message(&en->reporter, "-switch auto makes no switches in native code on " ARCH_NAME);
	p.options = json_object();
	engine_run(en, &(struct source){.ctx = &p, .count = PROFILES, .next = next, .result = result, .aside = true});
	if (p.busy)
		reporter_message(&en->reporter, "a thread loops for seconds without a syscall, so runs are slow and "
						"-switch auto takes no further profile (docs/limits.md)");
	en->reporter.said_why_slow |= p.busy;
	json_decref(p.options);
}

json_t *switch_auto_choose(struct engine *en, uint64_t seed, unsigned cpus)
{
	json_t *switches = json_array();
	struct rng rng;

	rng_init(&rng, seed, "switches");
	pick_switches(&(struct pick){.known = &en->known, .rng = &rng, .cpus = cpus, .switches = switches});
	return switches;
}
