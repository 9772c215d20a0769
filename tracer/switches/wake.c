/*
 * The switches at=wake stand for a busy machine: a thread that has just woken, or has woken another, may have to wait
 * for a CPU. It stays runnable, but is not in the scheduler's queue. So no signal ends the wait, and the retry of its
 * syscall follows it: a late poll() sees all that has arrived meanwhile.
 */
#include "base/mem.h"
#include "base/mix.h"
#include "run/after_loading.h"
#include "tracer/switches/state.h"

enum { WAITS_LISTED = 64 };

void wake_end_slice(struct sim *s)
{
	const struct task *t = s->current;

	if (t && (t->thread->state == THREAD_BLOCKED || s->kern.sched.len > s->preempt->past.runnable + 1))
		t->preempt->sync.has_cpu = false;
}

static void get_cpu(struct timer *timer)
{
	struct thread *th = container_of(timer, struct sync_task, late)->task->thread;

	if (th->state == THREAD_READY && thread_may_run(th) && !th->proc->doomed)
		sched_add(&th->kern->sched, &th->run);
}

bool wake_end_wait(struct task *t)
{
	struct timer *timer = &t->preempt->sync.late;

	if (!timer_armed(timer))
		return false;
	timer_cancel(&t->sim->kern.clock, timer);
	get_cpu(timer);
	return true;
}

/* 0: the wake-up is no arrival. The choice does not depend on the other threads, nor on earlier waits. */
static int64_t wait_ns(const struct sim *s, const struct task *t, const struct switch_spec *spec)
{
	const uint64_t seed = mix_word(seed_after_loading(s->cfg, s->cfg->seed), (uint64_t)t->thread->tid);
	const int64_t most_us = MAX(spec->hold_ns / NS_PER_US, 1);
	struct rng rng;

	if (!spec->one_in)
		return spec->hold_ns;
	rng_init(&rng, mix_word(seed, (uint64_t)t->preempt->sync.wakes), "late wake-ups");
	if (rng_below(&rng, (uint64_t)spec->one_in))
		return 0;
	/* Stored runs depend on there being two draws. */
	if (rng_range(&rng, 1, most_us) * NS_PER_US >= spec->hold_ns)
		return spec->hold_ns;
	return rng_range(&rng, 1, most_us) * NS_PER_US;
}

static void list_wait(struct switch_state *w, const struct task *t, int64_t ns)
{
	w->waits = w->waits ?: json_array();
	if (json_array_size(w->waits) == WAITS_LISTED)
		json_array_remove(w->waits, 0);
	json_array_append_new(w->waits, json_pack("{s:s,s:i,s:I,s:I,s:b}", "at", switch_at_name(SWITCH_AT_WAKE),
						  "thread", t->thread->tid, "pass", (json_int_t)t->preempt->sync.wakes,
						  "hold_ns", (json_int_t)ns, "quiet", true));
}

bool wake_is_late(struct sim *s, struct task *t)
{
	const struct sync_state *y = s->preempt->sync;
	struct sync_task *own = &t->preempt->sync;
	struct sync_past *past = &s->preempt->past;
	const bool has_woken = !own->has_cpu;
	struct switch_state *due = NULL;
	int64_t longest_ns = 0;

	timer_cancel(&s->kern.clock, &own->late); /* the end of a pause or stop has queued it */
	own->has_cpu = true;
	if (!has_woken || t->thread->run.urgent || (begins_after_loading(s->cfg) && !s->res->test_was_read))
		return false;
	own->wakes++;
	past->wake_ns = sim_elapsed_ns(s) + 1;
	for (size_t i = 0; y && i < y->nswitches; i++) {
		struct switch_state *w = &y->switches[i];
		const int64_t ns =
			w->spec.at == SWITCH_AT_WAKE && switch_counts_for(s, w, t) ? wait_ns(s, t, &w->spec) : 0;

		if (ns && ++w->seen >= w->spec.pass && ns > longest_ns) {
			due = w;
			longest_ns = ns;
		}
	}
	if (!due || exempt_hold(s, t, due, NULL))
		return false;
	own->task = t;
	timer_arm(&s->kern.clock, &own->late, vclock_add(s->kern.clock.now_ns, longest_ns), get_cpu);
	past->late_until_ns = MAX(past->late_until_ns, sim_elapsed_ns(s) + longest_ns);
	if (due->spec.one_in)
		list_wait(due, t, longest_ns);
	switch_begin_hold(s, t, due, longest_ns, "it gets a CPU");
	return true;
}

bool sync_has_late_thread(const struct sim *s)
{
	return s->preempt->past.late_until_ns > sim_elapsed_ns(s);
}
