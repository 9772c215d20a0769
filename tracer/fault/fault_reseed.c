/* The plan entry `reseed`: every random stream of the run, or only the scheduler's, continues from another seed. */
#include "kernel/aio/aio.h"
#include "netsim/net.h"
#include "netsim/path.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"

#include <inttypes.h>
#include <stdio.h>

static void reseed_scheduler(struct sim *s, const struct fault_spec *spec, uint64_t seed)
{
	const int64_t policy = fault_spec_number(spec, "sched");

	if (policy)
		sched_change(&s->kern.sched, (enum sched_policy)policy, seed);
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

bool fault_reseed_start(struct faults *fs, struct fault *f)
{
	struct sim *s = fs->s;
	const uint64_t seed = (uint64_t)fault_spec_number(&f->spec, "seed");

	fault_did(f, EFFECT_RESEEDS, 1);
	reseed_scheduler(s, &f->spec, seed);
	if (fault_spec_number(&f->spec, "streams"))
		return true;
	s->seed = seed;
	reseed_network(s);
	reseed_guests(s);
	aio_seed(&s->kern, s->seed);
	list_each(other, &fs->all, struct fault, link)
		rng_init(&other->rng, s->seed, other->spec.id);
	fault_redraw(fs);
	s->hooks->reseed(s);
	return true;
}
