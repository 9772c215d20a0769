#include "tracer/preempt/sampling/recurrence.h"

#include "arch/thread.h"
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/host_signals.h"
#include "tracer/core/maps.h"
#include "tracer/core/proc_file.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/debug/report.h"
#include "tracer/preempt/state.h"
#include "tracer/preempt/wait_site.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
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

/* It skips untouched pages: reading them would change the resident size, and runtimes reserve gigabytes. */
static bool digest_mapping(const struct task *t, int pagemap, const struct mapping *m, uint64_t *digest)
{
	const uint64_t present_or_swapped = UINT64_C(3) << 62, size = ARCH_PAGE;
	static unsigned char page[ARCH_PAGE_MAX];
	uint64_t entries[1024];

	for (uint64_t at = m->lo; at < m->hi;) {
		const size_t n = MIN((m->hi - at) / size, ARRAY_LEN(entries)), bytes = n * sizeof *entries;

		if (pread(pagemap, entries, bytes, (off_t)(at / size * sizeof *entries)) != (ssize_t)bytes)
			return false;
		for (size_t i = 0; i < n; i++, at += size) {
			if (!(entries[i] & present_or_swapped))
				continue;
			if (gm_read_raw(t->tid, page, at, size) < 0)
				return false;
			*digest = XXH3_64bits_withSeed(page, size, *digest ^ at);
		}
	}
	return true;
}

/* 0: some of it cannot be read. */
static uint64_t digest_memory(const struct sim *s, const struct task *t)
{
	uint64_t digest = 0;
	bool whole = true;
	struct maps it;
	char path[32];
	int pagemap;

	snprintf(path, sizeof path, "%d/pagemap", t->tid);
	pagemap = proc_file_open(s->host_proc, path, O_RDONLY | O_CLOEXEC);
	if (pagemap < 0)
		return 0;
	maps_open(&it, s->host_proc, t->tid);
	while (whole && maps_next(&it))
		whole = it.m.perm[1] != 'w' || digest_mapping(t, pagemap, &it.m, &digest);
	maps_close(&it);
	close(pagemap);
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
