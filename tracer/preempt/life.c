#include "tracer/preempt/life.h"

#include "base/mem.h"
#include "tracer/preempt/state.h"

#include <stdlib.h>

void preempt_reseed(struct sim *s)
{
	rng_init(&s->preempt->preempt_rng, s->seed, "preempt");
}

void preempt_task_new(struct sim *s, struct task *t)
{
	t->preempt = xnew(struct preempt_task);
	count_reset(s, t);
}

void preempt_task_free(struct sim *s, struct task *t)
{
	if (t->preempt->spinning)
		s->preempt->nspinning--;
	free(t->preempt);
	t->preempt = NULL;
}

struct preempt_proc *preempt_proc_new(const struct preempt_proc *parent)
{
	return parent ? xmemdup(parent, sizeof *parent) : xnew(struct preempt_proc);
}

void preempt_thread_stopped(struct sim *s, struct task *t, bool read_clock)
{
	count_save(s, t);
	if (read_clock)
		t->preempt->counted.read_clock = true;
}

void preempt_call_begins(struct sim *s, struct task *t)
{
	t->preempt->spins = 0;
	count_reset(s, t);
}
