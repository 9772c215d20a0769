#include "tracer/watchpoints/memory_copy.h"

#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/maps.h"
#include "tracer/core/proc_file.h"
#include "tracer/core/sim.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PAGE = PAGE_WORDS * sizeof(uint64_t), READ_PAGES = 32, PAGEMAP_ENTRIES = 4096 };
#define PAGEMAP_IN_USE (UINT64_C(3) << 62) /* present or swapped: proc_pid_pagemap(5) */

struct comparison {
	const struct task *task;
	struct memory_copy *copy;
	page_changed_fn *changed;
	void *ctx;
	int pagemap;
	uint64_t mapping;
};

/* The host may populate pages that nothing has touched, as part of a huge page. So a page of zeros has no cost. */
static void compare_page(const struct comparison *c, uint64_t address, const uint64_t *now)
{
	static const uint64_t zeros[PAGE_WORDS];
	struct page_copy *before = map_get(&c->copy->pages, address);

	if (!before && !memcmp(now, zeros, PAGE))
		return;
	if (!before) {
		before = xnew(struct page_copy);
		map_put(&c->copy->pages, address, before);
	}
	c->copy->compared++;
	if (!memcmp(now, before->word, PAGE))
		return;
	c->changed(c->ctx, c->mapping, address, before, now);
	memcpy(before->word, now, PAGE);
}

static void compare_pages(const struct comparison *c, uint64_t lo, const uint64_t *entries, size_t n)
{
	uint64_t now[READ_PAGES][PAGE_WORDS];

	for (size_t i = 0; i < n;) {
		size_t run = 0;

		while (run < READ_PAGES && i + run < n && (entries[i + run] & PAGEMAP_IN_USE))
			run++;
		if (run && !gm_read_raw(c->task->tid, now, lo + i * PAGE, run * PAGE))
			for (size_t k = 0; k < run; k++)
				compare_page(c, lo + (i + k) * PAGE, now[k]);
		i += MAX(run, (size_t)1);
	}
}

static void compare_range(const struct comparison *c, uint64_t lo, uint64_t hi)
{
	uint64_t entries[PAGEMAP_ENTRIES];

	while (lo < hi) {
		const size_t wanted = MIN((hi - lo) / PAGE, (uint64_t)PAGEMAP_ENTRIES);
		const ssize_t got =
			pread(c->pagemap, entries, wanted * sizeof *entries, (off_t)(lo / PAGE * sizeof *entries));

		if (got <= 0)
			return;
		compare_pages(c, lo, entries, (size_t)got / sizeof *entries);
		lo += (size_t)got / sizeof *entries * PAGE;
	}
}

/* A thread's stack begins a mapping, after its guard, and ends with the word that the kernel clears at its exit. */
static uint64_t after_stack(const struct proc *p, const struct mapping *m)
{
	uint64_t lo = m->lo;

	list_each(th, &p->threads, struct thread, in_proc)
		if (th->tid != p->pid && th->clear_tid_addr >= lo && th->clear_tid_addr < m->hi)
			lo = (th->clear_tid_addr | (PAGE - 1)) + 1;
	return lo;
}

void memory_copy_update(struct sim *s, const struct task *t, struct memory_copy *copy, page_changed_fn *changed,
			void *ctx)
{
	struct comparison c = {t, copy, changed, ctx, -1, 0};
	struct maps it;
	char path[32];

	snprintf(path, sizeof path, "%d/pagemap", t->tid);
	c.pagemap = proc_file_open(s->host_proc, path, O_RDONLY | O_CLOEXEC);
	if (c.pagemap < 0) {
		sim_warn(s, "cannot read /proc/PID/pagemap, so races in generated code are not searched for");
		return;
	}
	maps_open(&it, s->host_proc, t->tid);
	while (maps_next(&it)) {
		c.mapping = it.m.lo;
		if (!strcmp(it.m.perm, "rw-p") && !it.m.ino && strcmp(it.m.path, "[stack]") != 0)
			compare_range(&c, after_stack(t->thread->proc, &it.m), it.m.hi);
	}
	maps_close(&it);
	close(c.pagemap);
}

void memory_copy_clear(struct memory_copy *copy)
{
	map_each(&copy->pages, i)
		free(copy->pages.vals[i]);
	map_clear(&copy->pages);
}
