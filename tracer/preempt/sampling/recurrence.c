#include "tracer/preempt/sampling/recurrence.h"

#include "arch/thread.h"
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/host_signals.h"
#include "tracer/core/maps.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/debug/report.h"
#include "tracer/limits/pagemap.h"
#include "tracer/preempt/state.h"
#include "tracer/preempt/wait_site.h"

#include <stdio.h>
#include <string.h>
#include <xxhash.h>

enum {
	FIRST_TICKS = 20, /* without a syscall, before the first sample */
	SHARE = 8,        /* the thread runs so many times as long as its last sample took */
	/* Two equal samples prove nothing unless the thread ran between them. One page fault can take long. */
	APART_MS = 200,
	APART_SAMPLES = 4,
	STATES = 1024,
};

/* Indexed by the digest of the registers. Only one thread runs, and a process makes only one run. */
static struct state {
	uint64_t registers;
	uint64_t memory; /* 0: not read, because the registers have not recurred yet */
	int64_t cpu_ms;
	unsigned sample;
} states[STATES];

static uint64_t digest_registers(const struct task *t)
{
	struct fp_regs fp = {0};
	struct regs r = {0};

	pt_getregs(t->tid, &r);
	arch_get_fp_regs(t->tid, &fp);
	return XXH3_64bits_withSeed(&r, sizeof r, XXH3_64bits(&fp, sizeof fp));
}

static bool digest_mapping(const struct task *t, struct pagemap *pagemap, const struct mapping *m, uint64_t *digest)
{
	static unsigned char page[ARCH_PAGE_MAX];

	for (uint64_t at = m->lo; at < m->hi; at += ARCH_PAGE) {
		const enum page_state state = pagemap_state(pagemap, at, m->hi);

		if (state == PAGE_ABSENT)
			continue;
		if (state == PAGE_UNKNOWN || gm_read_raw(t->tid, page, at, ARCH_PAGE) < 0)
			return false;
		*digest = XXH3_64bits_withSeed(page, ARCH_PAGE, *digest ^ at);
	}
	return true;
}

/* 0: some of it cannot be read. */
static uint64_t digest_memory(const struct sim *s, const struct task *t)
{
	uint64_t digest = 0;
	bool whole = true;
	struct pagemap pagemap;
	struct maps it;

	if (!pagemap_open(&pagemap, s->host_proc, t->tid))
		return 0;
	maps_open(&it, s->host_proc, t->tid);
	while (whole && maps_next(&it))
		whole = it.m.perm[1] != 'w' || digest_mapping(t, &pagemap, &it.m, &digest);
	maps_close(&it);
	pagemap_close(&pagemap);
	return whole ? digest : 0;
}

static bool recurs(const struct sim *s, const struct task *t, unsigned sample)
{
	struct state now = {.registers = digest_registers(t), .cpu_ms = task_cpu_ms(t), .sample = sample};
	struct state *before = &states[now.registers % STATES];

	if (before->registers == now.registers) {
		if (now.cpu_ms - before->cpu_ms < APART_MS || sample - before->sample < APART_SAMPLES)
			return false;
		now.memory = digest_memory(s, t);
		if (now.memory && now.memory == before->memory)
			return true;
	}
	*before = now;
	return false;
}

bool recurrence_is_due(struct sim *s)
{
	const struct watch *w = &s->preempt->watch;

	return sim_ticks() - w->since > (w->looks ? 0 : FIRST_TICKS);
}

bool recurrence_sample(struct sim *s, struct task *t)
{
	struct watch *w = &s->preempt->watch;
	const int began = sim_ticks();

	if (!w->looks++)
		memset(states, 0, sizeof states);
	if (!recurs(s, t, w->looks)) {
		w->since = sim_ticks() + SHARE * (sim_ticks() - began);
		pt_cont(t->tid, 0);
		return false;
	}
	t->park = PARK_STOP;
	sim_blame(s, sim_node_of(s, t->thread->proc), "a busy wait");
	sim_verdict(s, CLASS_UNKNOWN,
		    "thread %d of process %d (%s) is in a busy wait, which simrun cannot preempt on " ARCH_NAME
		    "; make the loop sleep or call sched_yield()",
		    t->thread->tid, t->thread->proc->pid, t->thread->comm);
	report_backtrace(s, t, &s->res->details);
	return true;
}

bool recurrence_hint_timeout(struct sim *s)
{
	if (!s->current || s->preempt->watch.looks < APART_SAMPLES || !count_matters(s, s->current))
		return false;
	sim_hint(s,
		 "thread %d runs without a syscall, and simrun cannot preempt it on " ARCH_NAME
		 "; if it waits, make it sleep or call sched_yield(); if it computes, raise -timeout",
		 s->current->thread->tid);
	return true;
}
