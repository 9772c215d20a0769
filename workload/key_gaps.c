#include "workload/key_gaps.h"

#include "base/array.h"
#include "base/mem.h"

#include <stdlib.h>

/* Fewer failures of one key in a row can be chance. */
enum { FAILURES_MIN = 5 };

static struct stuck_key *find_stuck(const struct key_gaps *g, int64_t key)
{
	for (size_t i = 0; i < g->n; i++)
		if (g->v[i].key == key)
			return &g->v[i];
	return NULL;
}

/* Removes a key that has accepted a write from the stuck ones. */
static void recover(struct key_gaps *g, struct stuck_key *stuck)
{
	for (size_t i = 0; i < g->ntargets; i++)
		g->recovered_ns[i] = MAX(g->recovered_ns[i], stuck->failed_ns[i]);
	free(stuck->failed_ns);
	*stuck = g->v[--g->n];
}

void key_gaps_add(struct key_gaps *g, int64_t key, size_t target, int64_t sent_ns, int64_t now_ns, bool ok)
{
	struct stuck_key *stuck = find_stuck(g, key);

	ENSURE(target < g->ntargets && sent_ns > 0 && sent_ns <= now_ns);
	if (ok) {
		g->acknowledged_ns = now_ns;
		if (stuck)
			recover(g, stuck);
		return;
	}
	if (!stuck) {
		/* The gap begins only now, because another write of the key may have succeeded during this one. */
		const struct stuck_key added = {
			.key = key, .since_ns = now_ns, .failed_ns = xnewn(int64_t, g->ntargets)};

		ARRAY_APPEND(g->v, g->n, added);
		stuck = &g->v[g->n - 1];
	}
	stuck->failures++;
	stuck->failed_ns[target] = MAX(stuck->failed_ns[target], sent_ns);
}

int64_t key_gaps_outage_ns(const struct key_gaps *g, int64_t key, int64_t from_ns, int64_t now_ns)
{
	const struct stuck_key *stuck = find_stuck(g, key);
	int64_t start_ns, middle_ns;
	bool is_random = true;

	if (!stuck || stuck->failures < FAILURES_MIN)
		return 0;
	start_ns = MAX(stuck->since_ns, from_ns);
	middle_ns = start_ns + (now_ns - start_ns) / 2;
	for (size_t i = 0; i < g->ntargets; i++) {
		if (stuck->failed_ns[i] - start_ns <= g->bound_ns)
			return 0;
		/* A target that fails at random also fails on keys that recover. The first half may hold a failover. */
		is_random &= g->recovered_ns[i] > middle_ns;
	}
	return is_random || g->acknowledged_ns <= middle_ns ? 0 : now_ns - start_ns;
}

bool key_gaps_are_suspect(const struct key_gaps *g, int64_t from_ns, int64_t now_ns)
{
	for (size_t target = 0; target < g->ntargets; target++) {
		bool has_failed = false;

		for (size_t i = 0; i < g->n && !has_failed; i++)
			has_failed =
				g->v[i].failed_ns[target] > from_ns && now_ns - g->v[i].since_ns >= g->bound_ns / 2;
		if (!has_failed)
			return false;
	}
	return true;
}

bool key_gaps_go_on(const struct key_gaps *g, int64_t from_ns, int64_t now_ns)
{
	for (size_t i = 0; i < g->n; i++)
		for (size_t target = 0; target < g->ntargets && g->v[i].since_ns <= from_ns; target++)
			if (g->v[i].failed_ns[target] > MAX(now_ns - g->bound_ns, (int64_t)0))
				return true;
	return false;
}

void key_gaps_clear(struct key_gaps *g)
{
	while (g->n)
		free(g->v[--g->n].failed_ns);
	free(g->v);
	g->v = NULL;
}
