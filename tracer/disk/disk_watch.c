#include "tracer/disk/disk_watch.h"

#include "arch/arch.h"
#include "base/array.h"
#include "base/mem.h"
#include "tracer/sandbox/alias.h"
#include "tracer/core/sim.h"
#include "tracer/disk/wprotect.h"

#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

enum { SPACES_MAX = 128 /* each takes two of our descriptors */ };

struct space {
	struct list link;
	int pid;     /* a process that has it, */
	uint64_t mm; /* as long as this is its mm.id */
	struct wprotect wp;
};

struct watched {
	struct space *space;
	uint64_t lo, hi, off;
};

struct maps_file maps_file_of(const struct mapping *line)
{
	dev_t dev = makedev(line->major, line->minor);
	ino_t ino = line->ino;

	alias_resolve(&dev, &ino);
	return (struct maps_file){dev, ino};
}

bool maps_file_shared_by(struct maps_file f, const struct mapping *line)
{
	return line->perm[3] == 's' && maps_file_of(line).ino == f.ino && maps_file_of(line).dev == f.dev;
}

/* ---- address spaces ---- */

/* Of all files that are watched there. */
static void end_watches_in(struct disk_watches *all, const struct space *sp, uint64_t lo, uint64_t hi)
{
	list_each_safe(w, tmp, &all->active, struct disk_watch, link)
		for (size_t i = 0; i < w->n; i++)
			if (w->v[i].space == sp && w->v[i].lo < hi && lo < w->v[i].hi)
				disk_watch_end(w);
}

static void drop_space(struct disk_watches *all, struct space *sp)
{
	end_watches_in(all, sp, 0, UINT64_MAX);
	wprotect_close(&sp->wp);
	list_del(&sp->link);
	free(sp);
}

/* How many are left. */
static unsigned drop_dead_spaces(struct disk_watches *all)
{
	unsigned left = 0;

	list_each_safe(sp, tmp, &all->spaces, struct space, link) {
		const struct proc *p = proc_find(&all->s->kern, sp->pid);
		if (p && proc_host(p) && p->mm && p->mm->id == sp->mm)
			left++;
		else
			drop_space(all, sp);
	}
	return left;
}

static struct space *space_of(struct disk_watches *all, const struct proc *p)
{
	list_each(sp, &all->spaces, struct space, link)
		if (sp->mm == p->mm->id)
			return sp;
	return NULL;
}

static void add_space(struct disk_watches *all, struct task *t, bool in_call)
{
	const struct proc *p = t->thread->proc;
	struct wprotect wp;
	struct space *sp;

	if (!all->able || drop_dead_spaces(all) >= SPACES_MAX || space_of(all, p) || !wprotect_open(&wp, t, in_call))
		return;
	sp = xnew(struct space);
	*sp = (struct space){.pid = p->pid, .mm = p->mm->id, .wp = wp};
	list_add_tail(&all->spaces, &sp->link);
}

void disk_watches_init(struct disk_watches *all, struct sim *s)
{
	all->s = s;
	all->able = s->cfg->debug_stores != STORES_COMPARE && wprotect_available();
	list_init(&all->spaces);
	list_init(&all->active);
}

void disk_watches_admit(struct disk_watches *all, struct task *t)
{
	add_space(all, t, true);
}

/* The child has the mappings, but not their protection (dup_userfaultfd() in fs/userfaultfd.c). */
void disk_watches_forked(struct disk_watches *all, const struct task *parent, struct task *child)
{
	const struct space *sp = space_of(all, parent->thread->proc);

	if (!sp)
		return;
	end_watches_in(all, sp, 0, UINT64_MAX);
	add_space(all, child, false);
}

void disk_watches_copied(struct disk_watches *all, struct task *t)
{
	struct space *sp = space_of(all, t->thread->proc);

	if (!sp)
		return;
	drop_space(all, sp);
	add_space(all, t, false);
}

/* ---- the mappings of a file ---- */

/* Overlayfs leaves such neighbours apart. To register them would join them, and the guest could see that. */
static bool goes_on_from(const struct mapping *line, const struct space *sp, const struct watched *last)
{
	return last->space == sp && last->hi == line->lo && last->off + (last->hi - last->lo) == line->off;
}

static bool watch_mapping(struct disk_watches *all, struct disk_watch *w, struct space *sp, const struct mapping *line)
{
	/* Of a memfd not every change is told to the model. */
	if (!sp || !strncmp(line->path, "/memfd:", 7) || (w->n && goes_on_from(line, sp, &w->v[w->n - 1])))
		return false;
	/* A file that was unmapped here would take this one's protection for its own. */
	end_watches_in(all, sp, line->lo, line->hi);
	ARRAY_APPEND(w->v, w->n, (struct watched){sp, line->lo, line->hi, line->off});
	return true;
}

static bool watch_process(struct disk_watches *all, struct disk_watch *w, struct maps_file f, struct proc *p)
{
	/* Not by its leader, which may have ended. */
	const struct task *t = list_empty(&p->threads) ? NULL : thread_task(list_first(&p->threads, struct thread, in_proc));
	bool can = true, read = false;
	struct maps it;

	if (!t)
		return false;
	maps_open(&it, all->s->host_proc, t->tid);
	while (can && maps_next(&it)) {
		read = true;
		if (maps_file_shared_by(f, &it.m) && it.m.perm[1] == 'w')
			can = watch_mapping(all, w, space_of(all, p), &it.m);
	}
	maps_close(&it);
	return can && read;
}

bool disk_watch_begin(struct disk_watches *all, struct disk_watch *w, struct maps_file f)
{
	bool can = all->able && f.ino;

	disk_watch_end(w);
	drop_dead_spaces(all);
	list_each(p, &all->s->kern.proc_list, struct proc, in_kern)
		if (can && proc_host(p) && p->mm && p->mm->has_shared)
			can = watch_process(all, w, f, p);
	for (size_t i = 0; can && i < w->n; i++)
		can = wprotect_register(&w->v[i].space->wp, w->v[i].lo, w->v[i].hi);
	w->active = can;
	if (can)
		list_add_tail(&all->active, &w->link);
	else
		disk_watch_end(w);
	return can;
}

void disk_watch_end(struct disk_watch *w)
{
	if (w->active)
		list_del(&w->link);
	free(w->v);
	*w = (struct disk_watch){0};
}

void disk_watch_release(struct disk_watches *all, struct disk_watch *w, struct maps_file f, const struct task *t)
{
	const struct space *sp = space_of(all, t->thread->proc);
	struct maps it;

	disk_watch_end(w);
	if (!sp)
		return;
	maps_open(&it, all->s->host_proc, t->tid);
	while (maps_next(&it))
		if (maps_file_shared_by(f, &it.m))
			wprotect_unregister(&sp->wp, it.m.lo, it.m.hi);
	maps_close(&it);
}

/* ---- pages ---- */

void stretches_add(struct stretches *s, uint64_t from, uint64_t to)
{
	ARRAY_RESERVE(s->v, s->cap, s->n + 1);
	s->v[s->n++] = (struct stretch){from, to};
}

static int by_beginning(const void *a, const void *b)
{
	const struct stretch *x = a, *y = b;

	return (x->from > y->from) - (x->from < y->from);
}

static void join(struct stretches *s)
{
	size_t last = 0;

	if (!s->n)
		return;
	qsort(s->v, s->n, sizeof *s->v, by_beginning);
	for (size_t i = 1; i < s->n; i++)
		if (s->v[i].from <= s->v[last].to)
			s->v[last].to = MAX(s->v[last].to, s->v[i].to);
		else
			s->v[++last] = s->v[i];
	s->n = last + 1;
}

/* Where the mapping has this offset of the file, or the end of it that is nearest. */
static uint64_t address_of(const struct watched *m, uint64_t off)
{
	return off < m->off ? m->lo : m->lo + MIN(off - m->off, m->hi - m->lo);
}

void disk_watch_compared(struct disk_watch *w, uint64_t from, uint64_t to)
{
	for (size_t i = 0; i < w->n; i++) {
		uint64_t lo = address_of(&w->v[i], from), hi = address_of(&w->v[i], arch_page_up(to));
		if (lo < hi && !wprotect_set(&w->v[i].space->wp, lo, hi))
			disk_watch_end(w); /* it has been unmapped */
	}
}

struct suspects {
	const struct watched *in;
	struct stretches *out;
};

static void suspect(void *ctx, uint64_t lo, uint64_t hi)
{
	const struct suspects *s = ctx;

	stretches_add(s->out, s->in->off + (lo - s->in->lo), s->in->off + (hi - s->in->lo));
}

bool disk_watch_suspects(struct disk_watches *all, struct disk_watch *w, uint64_t size, struct stretches *out)
{
	if (w->active)
		drop_dead_spaces(all);
	for (size_t i = 0; i < w->n; i++) {
		struct suspects s = {&w->v[i], out};
		wprotect_each_lost(&s.in->space->wp, s.in->lo, address_of(s.in, arch_page_up(size)), suspect, &s);
	}
	join(out);
	return w->active;
}
