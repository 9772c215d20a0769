/* The profile's actors and counts. */
#include "tracer/switches/profile.h"

#include "arch/regs.h"
#include "base/array.h"
#include "base/mem.h"

#include <stdlib.h>

enum { COUNTS_MAX = 64, GOROUTINES_MAX = 1 << 16 };

struct profile *profile_new(const json_t *options)
{
	struct profile *p = xnew(struct profile);

	p->from_ns = json_integer_value(json_object_get(options, "from_ns"));
	p->max_traps = (uint64_t)json_integer_value(json_object_get(options, "max_traps")) ?: UINT64_MAX;
	p->deep = json_is_true(json_object_get(options, "deep"));
	p->sources = json_object_get(options, "sources");
	p->explains = thread_profile_purpose(options) == PROFILE_EXPLAIN;
	return p;
}

void profile_free(struct profile *p)
{
	if (!p)
		return;
	for (size_t i = 0; i < p->nsites; i++) {
		free(p->sites[i]->counts);
		free(p->sites[i]);
	}
	while (p->actors) {
		struct actor *a = p->actors;
		p->actors = a->next;
		free(a->recent);
		free(a);
	}
	profile_races_clear(p);
	map_clear(&p->goroutines);
	free(p->sites);
	free(p);
}

static struct actor *actor_new(struct profile *p, int thread, struct actor *parent, uint64_t born)
{
	struct actor *a = xnew(struct actor);

	*a = (struct actor){.next = p->actors, .thread = thread, .parent = parent, .born = born};
	p->actors = a;
	return a;
}

struct actor *profile_thread_starts(struct profile *p, const struct task *t)
{
	const struct thread *creator = t->sim->kern.current;
	const struct task *parent = creator ? thread_task(creator) : NULL;
	struct actor *starter = parent && parent->preempt ? parent->preempt->sync.actor : NULL;

	if (starter)
		starter->start.site = NULL;
	return actor_new(p, t->thread->tid, starter, ++p->events);
}

void profile_adopt_threads(struct profile *p, struct sim *s)
{
	struct map actors = {0}; /* by thread */

	list_each(proc, &s->kern.proc_list, struct proc, in_kern)
		list_each(t, &proc->threads, struct thread, in_proc) {
			struct sync_task *own = &thread_task(t)->preempt->sync;

			own->actor = actor_new(p, t->tid, map_get(&actors, (uint64_t)own->creator), ++p->events);
			map_put(&actors, (uint64_t)t->tid, own->actor);
		}
	map_clear(&actors);
}

/* A goroutine's parent is a guess: the actor that last executed a go statement. */
struct actor *profile_goroutine(struct profile *p, const struct task *t, uint64_t goroutine)
{
	const uint64_t key = goroutine ^ (uint64_t)t->thread->proc->pid << 48;
	struct actor *a = goroutine ? map_get(&p->goroutines, key) : NULL;

	if (!a && goroutine && p->goroutines.len < GOROUTINES_MAX) {
		a = actor_new(p, 0, p->spawner, p->spawned);
		a->goroutine = goroutine;
		map_put(&p->goroutines, key, a);
	}
	return a ? a : t->preempt->sync.actor;
}

/* Go keeps the running goroutine in R14. */
struct actor *profile_actor(struct profile *p, const struct task *t, const struct profile_site *site,
			    const struct regs *r)
{
	return profile_goroutine(p, t, site->is_go ? regs_dwarf(r, ARCH_DWARF_GOROUTINE) : 0);
}

bool profile_started_after(const struct actor *later, const struct actor *earlier, uint64_t event)
{
	for (const struct actor *a = later; a; a = a->parent)
		if (a->parent == earlier && event < a->born)
			return true;
	return false;
}

void profile_arrive(struct sim *s, enum switch_at at)
{
	struct profile *p = s->preempt->sync->profile;

	p->arrivals[at] += sim_elapsed_ns(s) >= p->from_ns;
}

void profile_follow(struct actor *actor, const struct site_pass *pass)
{
	if (actor->last.site && !actor->last.site->successor)
		actor->last.site->successor = pass->site;
	actor->last = *pass;
	if (pass->site->spawns)
		actor->start.site = NULL;
	else if (!actor->start.site)
		actor->start = *pass;
}

static struct site_count *count_of(const struct profile_site *site, const struct actor *actor)
{
	for (unsigned i = 0; i < site->ncounts; i++)
		if (site->counts[i].actor == actor)
			return &site->counts[i];
	return NULL;
}

unsigned profile_hits_of(const struct profile_site *site, const struct actor *actor)
{
	const struct site_count *count = count_of(site, actor);

	return count ? count->hits : 0;
}

unsigned profile_count(struct profile_site *site, struct actor *actor, bool racing, struct site_pass *out)
{
	struct site_count *count = count_of(site, actor);

	if (!count && site->ncounts < COUNTS_MAX) {
		site->counts = array_grow(site->counts, site->ncounts + 1, sizeof *site->counts);
		count = &site->counts[site->ncounts++];
		*count = (struct site_count){.actor = actor};
	}
	site->hits++;
	site->passes += racing;
	*out = (struct site_pass){.site = site, .pass = site->passes};
	if (!count)
		return 1;
	count->passes += racing;
	if (actor->thread) {
		out->thread = actor->thread;
		out->pass = count->passes;
	}
	return ++count->hits;
}
