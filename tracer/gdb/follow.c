/*
 * Which process gdb sees. The session starts with one process, the anchor. Before it exists and after it has ended,
 * gdb sees another process of the node that runs the same program, so that a restarted node has one history.
 * The choice depends only on the run, so every replay of a session makes the same one.
 */
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/nodehost.h"
#include "tracer/gdb/state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

static bool is_live(const struct proc *p)
{
	return p && !p->zombie && p->nthreads && proc_host(p) && proc_host(p)->exe;
}

static bool in_node(const struct gdb *g, const struct proc *p)
{
	const char *name = sim_node_of(g->sim, p)->name;
	size_t n = strcspn(g->cfg.gdb, ":");

	return strlen(name) == n && !memcmp(name, g->cfg.gdb, n);
}

static long named_pid(const struct gdb *g)
{
	const char *colon = strchr(g->cfg.gdb, ':');

	return colon ? strtol(colon + 1, NULL, 10) : 0;
}

void follow_note_end(struct gdb *g, const struct proc *p)
{
	bool root = p == g->sim->driver || p == node_host(sim_node_of(g->sim, p))->root;

	if (!is_live(p) || !in_node(g, p) || (named_pid(g) ? p->pid != named_pid(g) : !root))
		return;
	g->stop.ended_moment = g->moment;
	g->stop.ended_pid = p->pid;
	snprintf(g->followed.exe, sizeof g->followed.exe, "%s", proc_host(p)->exe);
}

/* The process that -gdb names. By default the one that ran last, if it is in the node, else the node's first. */
struct proc *follow_choose(struct gdb *g)
{
	long pid = named_pid(g);
	struct proc *last = g->sim->current ? g->sim->current->thread->proc : NULL, *first = NULL;

	if (!pid && is_live(last) && in_node(g, last))
		return last;
	list_each(p, &g->sim->kern.proc_list, struct proc, in_kern)
		if (is_live(p) && in_node(g, p) && (pid ? p->pid == pid : !first || p->pid < first->pid))
			first = p;
	return first;
}

void follow_drop(struct gdb *g)
{
	if (g->followed.proc && g->followed.mem >= 0)
		close(g->followed.mem);
	g->followed.proc = NULL;
	g->followed.mem = -1;
	g->followed.first_pid = g->sim->next_pid;
}

void follow_adopt(struct gdb *g, struct proc *p)
{
	struct followed *f = &g->followed;
	const char *exe = proc_host(p)->exe;
	uint64_t program = XXH3_64bits(exe, strlen(exe));

	follow_drop(g);
	f->proc = p;
	f->execs = proc_host(p)->execs;
	f->mem = gm_poke_open(follow_task(g, 0)->tid, g->sim->host_proc);
	snprintf(f->exe, sizeof f->exe, "%s", exe);
	if (program != f->program) {
		g->stop.begin = g->moment;
		g->stop.hit.moment = 0;
	}
	f->program = program;
	traps_mappings_changed(g);
	for (uint32_t i = 0; i < g->plan.npoints; i++)
		g->points[i].readable = false; /* new memory is no change of the old */
}

static bool runs_program(const struct gdb *g, const struct proc *p)
{
	return is_live(p) && !strcmp(proc_host(p)->exe, g->followed.exe);
}

bool follow_update(struct gdb *g, struct proc *running)
{
	struct followed *f = &g->followed;
	struct proc *anchor = f->anchored ? NULL : map_get(&g->sim->kern.procs, (uint64_t)g->cfg.debug->pid);
	uint64_t program = f->program;

	if (runs_program(g, anchor)) {
		follow_adopt(g, anchor);
		f->anchored = true;
	} else if (f->proc && f->execs != proc_host(f->proc)->execs) {
		if (f->anchored || runs_program(g, f->proc))
			follow_adopt(g, f->proc);
		else
			follow_drop(g);
	} else if (!f->proc && runs_program(g, running) && running->exec_done && running->pid >= f->first_pid &&
		   in_node(g, running)) {
		follow_adopt(g, running);
	}
	return program && program != f->program;
}

struct task *follow_task(const struct gdb *g, int tid)
{
	if (!g->followed.proc)
		return NULL;
	list_each(th, &g->followed.proc->threads, struct thread, in_proc)
		if ((!tid || th->tid == tid) && thread_task(th) && !thread_task(th)->exited)
			return thread_task(th);
	return NULL;
}

/* "driver:4 (bash), n1:7 (probe)" */
void follow_list_processes(const struct gdb *g, struct buf *out)
{
	list_each(p, &g->sim->kern.proc_list, struct proc, in_kern)
		if (is_live(p))
			buf_addf(out, "%s%s:%d (%s)", out->len ? ", " : "", sim_node_of(g->sim, p)->name, p->pid,
				 list_entry(p->threads.next, struct thread, in_proc)->comm);
}

struct thread_record *follow_record(struct gdb *g, const struct task *t)
{
	struct thread_record *r = map_get(&g->threads, (uint64_t)t->thread->tid);
	unsigned execs = proc_host(t->thread->proc)->execs;

	if (!r) {
		r = xnew(struct thread_record);
		map_put(&g->threads, (uint64_t)t->thread->tid, r);
	}
	if (r->execs != execs)
		*r = (struct thread_record){.execs = execs};
	return r;
}
