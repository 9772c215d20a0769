/* The plan entry `reseed`: every random stream of the run, or only the scheduler's, continues from another seed. */
#include "kernel/aio/aio.h"
#include "netsim/net.h"
#include "netsim/path.h"
#include "run/after_loading.h"
#include "tracer/core/vtime.h"
#include "tracer/fault/fault.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"

#include <inttypes.h>
#include <stdio.h>

/* Restarts the scheduler's random stream from `seed`, and switches to `policy` unless that is SCHED_POLICY_AUTO. */
static void reseed_scheduler(struct sim *s, enum sched_policy policy, uint64_t seed)
{
	s->schedule_seed = seed;
	s->policy_was_set |= policy != SCHED_POLICY_AUTO;
	if (policy != SCHED_POLICY_AUTO)
		sched_change(&s->kern.sched, policy, seed);
	else
		rng_init(&s->kern.sched.rng, seed, "schedule");
	/* PCT chooses its priorities again. Otherwise they would fix the order of the existing threads. */
	list_each(p, &s->kern.proc_list, struct proc, in_kern)
		list_each(t, &p->threads, struct thread, in_proc)
			t->run.prio = 0;
}

static void reseed_network(struct sim *s)
{
	char stream[64];

	s->net->seed = s->seed;
	rng_init(&s->net->port_rng, s->seed, "network ports");
	map_each(&s->net->links, i) {
		struct link *link = s->net->links.vals[i];

		snprintf(stream, sizeof stream, "network packets %" PRIu64, s->net->links.keys[i]);
		rng_init(&link->rng, s->seed, stream);
	}
}

static void reseed_guests(struct sim *s)
{
	char stream[96];

	rng_init(&s->kern.guest_rng, guest_seed(s->cfg, s->seed), "guest");
	for (unsigned i = 0; i < s->nnodes; i++) {
		snprintf(stream, sizeof stream, "guest:%s", s->nodes[i]->name);
		rng_init(&s->nodes[i]->rng, guest_seed(s->cfg, s->seed), stream);
	}
}

static void reseed_others(struct sim *s, uint64_t seed)
{
	s->seed = seed;
	reseed_network(s);
	reseed_guests(s);
	aio_seed(&s->kern, s->seed);
	if (s->faults) {
		list_each(other, &s->faults->all, struct fault, link)
			rng_init(&other->rng, s->seed, other->spec.id);
		fault_redraw(s->faults);
	}
	s->hooks->reseed(s);
}

bool fault_reseed_start(struct faults *fs, struct fault *f)
{
	struct sim *s = fs->s;
	const uint64_t seed = (uint64_t)fault_spec_number(&f->spec, "seed");

	fault_did(f, EFFECT_RESEEDS, 1);
	reseed_scheduler(s, (enum sched_policy)fault_spec_number(&f->spec, "sched"), seed);
	if (fault_spec_number(&f->spec, "streams"))
		return true;
	reseed_others(s, seed);
	return true;
}

/*
 * Reseeds all random streams when a test runner has finished loading. The new seeds derive from the present ones, so
 * that an earlier reseed entry, or -sched-seed, still has an effect.
 */
void reseed_after_loading(struct sim *s)
{
	const struct run_config *cfg = s->cfg;

	reseed_scheduler(s, s->policy_was_set ? SCHED_POLICY_AUTO : sched_policy_for(cfg->sched, cfg->seed),
			 seed_after_loading(cfg, s->schedule_seed ?: cfg->seed) ^ cfg->sched_seed << 32);
	reseed_others(s, seed_after_loading(cfg, s->seed));
	if (cfg->loading_epoch_s)
		set_run_date(s);
}
