#include "tracer/observe/expense_watch.h"

#include "arch/syscall.h"
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "run/observed.h"
#include "tracer/core/sim.h"
#include "tracer/fault/fault_engine.h"

#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

enum { MANY_STARTS = 8 };

static const char *const cache_folders[CACHE_KINDS] = {
	[CACHE_PYTHON] = "/__pycache__/",
	[CACHE_JEST] = "/jest-transform-cache-",
};

struct process_time {
	int64_t ns;
	int64_t lookup_ns; /* `ns` when it last used a cache */
	bool has_lookup;
};

struct program_time {
	uint64_t starts;
	int64_t ns, longest_ns;
};

static void *entry_of(struct map *m, uint64_t key, size_t size)
{
	void *entry = map_get(m, key);

	if (!entry)
		map_put(m, key, entry = xnewn(char, size));
	return entry;
}

static void free_entries(struct map *m)
{
	map_each(m, i)
		free(m->vals[i]);
	map_clear(m);
}

/* The longest process does not count: it may be the script that starts the others, with the same interpreter. */
static void note_exit(struct expense_watch *w, const struct call *c, int64_t ns)
{
	const uint64_t key = mix_text(sim_node_of(c->sim, c->proc)->index, c->thread->comm);
	struct program_time *p = entry_of(&w->programs, key, sizeof *p);

	p->starts++;
	p->ns += ns;
	p->longest_ns = MAX(p->longest_ns, ns);
	if (p->starts < MANY_STARTS || p->ns - p->longest_ns < w->sum.program.ns)
		return;
	w->sum.program = (struct expense){.count = p->starts, .ns = p->ns - p->longest_ns};
	snprintf(w->sum.program.name, sizeof w->sum.program.name, "%s", c->thread->comm);
}

/* A miss lasts from the lookup of an entry until its file is created. */
static void note_path(struct expense_watch *w, struct call *c, struct process_time *p, bool creates)
{
	char path[2 * PATH_MAX];

	if (!fault_call_path(c, path, sizeof path))
		return;
	for (enum code_cache_kind kind = 0; kind < CACHE_KINDS; kind++) {
		const char *folder = strstr(path, cache_folders[kind]);
		const int64_t ns = p->ns - p->lookup_ns;
		struct expense *cache = &w->sum.cache[kind];

		if (!folder)
			continue;
		w->calm_calls = 0;
		if (creates && p->has_lookup) {
			cache->count++;
			cache->ns += ns;
			if (ns >= w->longest_miss_ns[kind])
				snprintf(cache->name, sizeof cache->name, "%.*s", (int)(folder - path), path);
			w->longest_miss_ns[kind] = MAX(w->longest_miss_ns[kind], ns);
		}
		p->lookup_ns = p->ns;
		p->has_lookup = !creates;
	}
}

/* Reading the clock is a syscall here. While nothing of interest happens, a sample of the syscalls gets all the time.
 */
static int64_t take_time(struct expense_watch *w)
{
	enum { CALM_CALLS = 1000, SAMPLE_EVERY = 31 };
	const int64_t before = w->last_ns;

	if (++w->calm_calls > CALM_CALLS && w->calm_calls % SAMPLE_EVERY)
		return 0;
	w->last_ns = real_ms() * NS_PER_MS;
	return before ? w->last_ns - before : 0;
}

void expense_watch_call(struct expense_watch *w, struct call *c)
{
	const uint64_t pid = (uint64_t)c->proc->pid, from_syscall = c->sim->res->branch.from_syscall;
	struct process_time *p;
	int64_t ns;

	if (w->from_syscall != from_syscall) {
		free_entries(&w->processes);
		free_entries(&w->programs);
		*w = (struct expense_watch){.from_syscall = from_syscall};
	}
	p = entry_of(&w->processes, pid, sizeof *p);
	if (c->nr == SYS_execve || c->nr == SYS_exit_group)
		w->calm_calls = 0;
	ns = take_time(w);
	p->ns += ns;
	w->sum.total_ns += ns;
	if (c->row->flags & (SYSF_OPEN_ARG1 | SYSF_OPEN_ARG2)) {
		note_path(w, c, p, c->arg[c->row->flags & SYSF_OPEN_ARG1 ? 1 : 2] & O_CREAT);
	} else if (c->nr == SYS_access || c->nr == SYS_faccessat) {
		note_path(w, c, p, false);
	} else if (c->nr == SYS_exit_group) {
		if (c->proc->exec_done)
			note_exit(w, c, p->ns);
		free(map_del(&w->processes, pid));
	}
}
