#include "tracer/debug/places.h"

#include "base/mem.h"
#include "binary/code/code_cache.h"
#include "binary/code/stack.h"
#include "tracer/core/gmem.h"
#include "tracer/core/sim.h"

#include <stdlib.h>
#include <string.h>

enum { RANGES = 32 };

/* A mapping of a process. Addresses come from few of them, and the kernel's list is long. */
struct range {
	int pid;
	unsigned execs;
	uint64_t lo, hi, off;
	struct code_map *file; /* NULL: it maps none */
};

struct places {
	struct range range[RANGES]; /* a ring */
	unsigned nranges;
};

static const struct range *range_of(struct sim *s, const struct task *t, uint64_t at)
{
	const struct proc *proc = t->thread->proc;
	const unsigned execs = proc_host(proc)->execs;
	struct places *p = s->places;
	struct gm_mapping m;
	struct range *r;

	for (r = p->range; r < p->range + MIN(p->nranges, (unsigned)RANGES); r++)
		if (r->pid == proc->pid && r->execs == execs && at >= r->lo && at < r->hi)
			return r;
	if (!gm_mapping_at(s, t->tid, at, &m))
		return NULL;
	r = &p->range[p->nranges++ % RANGES];
	*r = (struct range){proc->pid, execs, m.lo, m.hi, m.off, code_cache_open(&s->code_cache, m.file)};
	return r;
}

struct code_map *place_file(struct sim *s, const struct task *t, uint64_t at, uint64_t *address)
{
	const struct range *r;

	if (!s->places)
		s->places = xnew(struct places);
	r = range_of(s, t, at);
	if (!r || !r->file)
		return NULL;
	*address = symbols_address(&r->file->symbols, at - r->lo + r->off);
	return r->file;
}

static char *describe(struct code_map *m, uint64_t address, bool returns)
{
	struct stack stack = {0};
	struct stack_frame shown;
	struct buf text = {0};

	stack_add(&stack, m, address, 0, returns);
	shown = stack.v[stack.n - 1];
	shown.source = stack_location(&stack)->source;
	shown.line = stack_location(&stack)->line;
	stack_frame_long(&shown, &text);
	stack_clear(&stack);
	return text.data;
}

bool place_describe(struct sim *s, const struct task *t, uint64_t rip, bool returns, struct buf *out)
{
	uint64_t address;
	struct code_map *f = place_file(s, t, rip, &address);
	char *text = f ? map_get(&f->descriptions, 2 * address + returns) : NULL;

	if (!f)
		return false;
	if (!text) {
		text = describe(f, address, returns);
		map_put(&f->descriptions, 2 * address + returns, text);
	}
	buf_adds(out, text);
	return true;
}

void places_clear(struct sim *s)
{
	free(s->places);
	s->places = NULL;
}
