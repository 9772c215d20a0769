/*
 * Finds conflicting accesses and the lock order in what the profile observes. A lock is any word that an atomic
 * instruction changes from zero, so the order needs no knowledge of a library, but lacks read locks and semaphores.
 */
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/switches/profile.h"

#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

enum {
	RECENT_MAX = 12, /* distinct accesses that a location remembers */
	CONFLICTS_MAX = 4096,
	LOCK_EDGES_MAX = 1024,
	CYCLE_MAX = 12,
	CYCLE_STEPS = 1 << 20,
};

struct location {
	unsigned n;
	struct access recent[];
};

/* True if the key is new. */
static bool first_time(struct map *seen, uint64_t a, uint64_t b, uint64_t c)
{
	const uint64_t words[] = {a, b, c}, key = XXH3_64bits(words, sizeof words);

	if (map_get(seen, key))
		return false;
	map_put(seen, key, seen);
	return true;
}

/*
 * Whether no schedule can reverse the two: the later actor was started after the access, or has outlived a thread that
 * it started, and so has probably joined it. Locks order nothing here, because their order is what a search varies.
 */
static bool is_ordered(const struct access *earlier, const struct access *later)
{
	if (earlier->actor->ended && earlier->actor->parent == later->actor)
		return true;
	return profile_started_after(later->actor, earlier->actor, earlier->event);
}

static void mark(const struct access *a, enum sharing sharing)
{
	a->site->sharing = MAX(a->site->sharing, sharing);
	a->cause.site->sharing = MAX(a->cause.site->sharing, sharing);
}

static void compare(struct profile *p, const struct access *earlier, const struct access *later)
{
	const enum sharing sharing = is_ordered(earlier, later) ? SHARING_ORDERED : SHARING_CONFLICT;

	mark(earlier, sharing);
	mark(later, sharing);
	if (sharing != SHARING_CONFLICT || p->nconflicts == CONFLICTS_MAX || !earlier->cause.site->own ||
	    !later->cause.site->own ||
	    !first_time(&p->conflict_keys, earlier->cause.site->id, later->cause.site->id, 0))
		return;
	if (!p->conflicts)
		p->conflicts = xnewn(struct conflict, CONFLICTS_MAX);
	p->conflicts[p->nconflicts++] =
		(struct conflict){earlier->cause, later->cause, later->time_ns - earlier->time_ns};
}

void profile_access(struct profile *p, const struct access *a)
{
	struct location *l = map_get(&p->locations, a->location);
	const unsigned n = l ? l->n : 0;
	unsigned same = n, oldest = 0;

	for (unsigned i = 0; i < n; i++) {
		const struct access *earlier = &l->recent[i];
		if (earlier->actor != a->actor && (earlier->writes || a->writes) &&
		    !(earlier->holds_gil && a->holds_gil))
			compare(p, earlier, a);
		if (earlier->actor == a->actor && earlier->site == a->site && earlier->cause.site == a->cause.site)
			same = i;
		if (earlier->event < l->recent[oldest].event)
			oldest = i;
	}
	if (same == n && n < RECENT_MAX) {
		l = xrealloc(l, sizeof *l + (n + 1) * sizeof *l->recent);
		l->n = n + 1;
		map_put(&p->locations, a->location, l);
	}
	l->recent[same < RECENT_MAX ? same : oldest] = *a;
}

/* ---- the lock order ---- */

static void drop_lock(struct actor *actor, unsigned i)
{
	memmove(actor->held + i, actor->held + i + 1, (--actor->nheld - i) * sizeof *actor->held);
}

bool profile_holds(const struct actor *actor, uint64_t location)
{
	for (unsigned i = 0; i < actor->nheld; i++)
		if (actor->held[i].location == location)
			return true;
	return false;
}

void profile_release(const struct access *a)
{
	for (unsigned i = a->actor->nheld; i-- > 0;)
		if (a->actor->held[i].location == a->location)
			drop_lock(a->actor, i);
}

void profile_acquire(struct profile *p, const struct access *a, pid_t tid, uint64_t address)
{
	struct actor *actor = a->actor;

	for (unsigned i = actor->nheld; i-- > 0;) { /* the profile misses releases at sites that rest */
		uint32_t word = 0;
		if (actor->held[i].address && (gm_read(tid, &word, actor->held[i].address, sizeof word) || !word))
			drop_lock(actor, i);
	}
	for (unsigned i = 0; i < actor->nheld && p->nedges < LOCK_EDGES_MAX; i++) {
		if (!first_time(&p->edge_keys, actor->held[i].location, a->location, (uintptr_t)actor))
			continue;
		if (!p->edges)
			p->edges = xnewn(struct lock_edge, LOCK_EDGES_MAX);
		p->edges[p->nedges++] = (struct lock_edge){actor->held[i].location, a->location, actor, a->cause};
	}
	if (actor->nheld == LOCKS_HELD_MAX) /* most likely a flag that is set once */
		drop_lock(actor, 0);
	actor->held[actor->nheld++] = (struct held_lock){a->location, address};
}

static bool extends(const struct lock_edge *const *path, size_t n, const struct lock_edge *e)
{
	for (size_t i = 0; i < n; i++)
		if (path[i]->actor == e->actor || path[i]->inner == e->inner)
			return false;
	return e->outer == path[n - 1]->inner;
}

/* A depth-first search from each edge, over later edges only, so that a cycle is found once. */
void profile_find_cycles(const struct profile *p, void (*found)(void *ctx, const struct lock_edge *const *, size_t n),
			 void *ctx)
{
	const struct lock_edge *path[CYCLE_MAX], *end = p->nedges ? p->edges + p->nedges : NULL;
	unsigned steps = 0;

	for (size_t first = 0; first < p->nedges; first++) {
		const struct lock_edge *e = &p->edges[first] + 1;
		size_t n = 1;
		path[0] = &p->edges[first];
		while (n && steps++ < CYCLE_STEPS) {
			if (e == end) {
				e = path[--n] + 1;
			} else if (e->inner == path[0]->outer && extends(path, n, e)) {
				path[n] = e++;
				found(ctx, path, n + 1);
			} else if (n + 1 < CYCLE_MAX && extends(path, n, e)) {
				path[n++] = e;
				e = path[0] + 1;
			} else {
				e++;
			}
		}
	}
}

void profile_races_clear(struct profile *p)
{
	map_each(&p->locations, i)
		free(p->locations.vals[i]);
	map_clear(&p->locations);
	map_clear(&p->conflict_keys);
	map_clear(&p->edge_keys);
	free(p->conflicts);
	free(p->edges);
}
