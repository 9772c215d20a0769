#include "tracer/watchpoints/memory_copy.h"

#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/maps.h"
#include "tracer/core/sim.h"
#include "tracer/limits/pagemap.h"

#include <stdlib.h>
#include <string.h>

enum { PAGE = PAGE_WORDS * sizeof(uint64_t), READ_PAGES = 32 };

struct comparison {
	const struct task *task;
	struct memory_copy *copy;
	page_changed_fn *changed;
	void *ctx;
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

static void compare_range(const struct comparison *c, struct pagemap *pagemap, uint64_t lo, uint64_t hi)
{
	uint64_t now[READ_PAGES][PAGE_WORDS];

	while (lo < hi) {
		const size_t most = MIN((hi - lo) / PAGE, (uint64_t)READ_PAGES);
		size_t run = 0;

		while (run < most && page_is_present(pagemap_state(pagemap, lo + run * PAGE, hi)))
			run++;
		if (run && !gm_read_raw(c->task->tid, now, lo, run * PAGE))
			for (size_t k = 0; k < run; k++)
				compare_page(c, lo + k * PAGE, now[k]);
		lo += MAX(run, (size_t)1) * PAGE;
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
	struct comparison c = {t, copy, changed, ctx, 0};
	struct pagemap pagemap;
	struct maps it;

	if (!pagemap_open(&pagemap, s->host_proc, t->tid)) {
		sim_warn(s, "cannot read /proc/PID/pagemap, so races in generated code are not searched for");
		return;
	}
	maps_open(&it, s->host_proc, t->tid);
	while (maps_next(&it)) {
		c.mapping = it.m.lo;
		if (!strcmp(it.m.perm, "rw-p") && !it.m.ino && strcmp(it.m.path, "[stack]") != 0)
			compare_range(&c, &pagemap, after_stack(t->thread->proc, &it.m), it.m.hi);
	}
	maps_close(&it);
	pagemap_close(&pagemap);
}

void memory_copy_clear(struct memory_copy *copy)
{
	map_each(&copy->pages, i)
		free(copy->pages.vals[i]);
	map_clear(&copy->pages);
}
