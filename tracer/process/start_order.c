#include "tracer/process/start_order.h"

#include "base/mem.h"
#include "run/behaviour.h"
#include "run/observed.h"
#include "tracer/core/sim.h"
#include "tracer/process/node.h"

#include <string.h>

/* listen() looks again after the time of WAIT_CALLS syscalls, at most WAITS times: for 10 ms by default. */
enum { WAIT_CALLS = 100, WAITS = 100 };

struct position {
	int job, pid;
};

/* A process that has executed a program. Its forks share it. */
struct start {
	struct start *next;
	struct position position;
	uint64_t *job_programs; /* a set, with program_bit() */
	uint64_t program;       /* 0 unless it was seen as the root of a tree */
	int alive_before;       /* it was alive when the lower pids were given out */
	bool is_node;
};

struct start_order {
	struct start *starts;
	struct map job_programs; /* by the job's pid */
};

static struct start_order *order_of(const struct sim *s)
{
	struct nodehost *driver = node_host(s->nodes[0]);

	if (!driver->start_order)
		driver->start_order = arena_new_of(s->kern.arena, struct start_order);
	return driver->start_order;
}

static const struct launch *launch_of(const struct proc *p)
{
	return proc_host(p) ? proc_host(p)->launch : NULL;
}

/* NULL for the driver and its forks, and in a stored run without the behaviour. */
static struct start *start_of(const struct proc *p)
{
	return p && launch_of(p) ? launch_of(p)->start : NULL;
}

static uint64_t program_of(const struct proc *p)
{
	return mix_text(1, launch_program(launch_of(p)));
}

/* Programs that share a bit only make listen() wait without need. */
static uint64_t program_bit(const struct proc *p)
{
	return UINT64_C(1) << program_of(p) % 64;
}

static struct position position_of(const struct sim *s, const struct proc *p)
{
	const struct proc *top = p;

	if (start_of(p))
		return (struct position){start_of(p)->position.job, p->pid};
	while (top->parent && top->parent != s->driver && top->parent != s->kern.reaper)
		top = top->parent;
	return (struct position){top->pid, p->pid};
}

static bool is_before(struct position a, struct position b)
{
	return a.job != b.job ? a.job < b.job : a.pid < b.pid;
}

static bool is_unnamed(struct sim *s, const struct proc *p)
{
	return !p->zombie && p != s->driver && launch_of(p) && !sim_node_of(s, p)->index;
}

/* ---- recording ---- */

static struct start *start_new(struct sim *s, struct position position)
{
	struct start_order *order = order_of(s);
	struct start *start = arena_new_of(s->kern.arena, struct start);

	start->position = position;
	start->job_programs = map_get(&order->job_programs, (uint64_t)position.job);
	if (!start->job_programs) {
		start->job_programs = arena_new_of(s->kern.arena, uint64_t);
		map_put(&order->job_programs, (uint64_t)position.job, start->job_programs);
	}
	start->next = order->starts;
	order->starts = start;
	return start;
}

void start_order_exec(struct sim *s, struct proc *p, const struct launch *before)
{
	struct start *start = before ? before->start : NULL;

	if (!run_has(s->cfg, BEHAVIOUR_NAMES_FOLLOW_STARTS) || !is_unnamed(s, p))
		return;
	if (!start)
		start = start_new(s, position_of(s, p));
	else if (start->position.pid != p->pid)
		start = start_new(s, (struct position){start->position.job, p->pid});
	start->program = 0;
	proc_host(p)->launch->start = start;
	*start->job_programs |= program_bit(p);
}

static void note_alive(struct sim *s, struct proc *p)
{
	struct start *start = start_of(p);

	if (!start || !is_unnamed(s, p) || node_root_of(s, p) != p)
		return;
	start->program = program_of(p);
	start->alive_before = s->next_pid;
}

void start_order_ended(struct sim *s, struct proc *p)
{
	note_alive(s, p);
}

/* ---- numbering ---- */

unsigned start_order_take_number(struct sim *s, struct proc *root)
{
	struct start *own = start_of(root);
	unsigned number = 1;

	if (!own)
		return number;
	map_each(&s->kern.procs, i)
		note_alive(s, s->kern.procs.vals[i]);
	for (const struct start *other = order_of(s)->starts; other; other = other->next)
		number += other->program == own->program && is_before(other->position, own->position) &&
			  (other->is_node || other->alive_before > own->position.pid);
	own->is_node = true;
	return number;
}

/* ---- waiting ---- */

static bool runs_before(const struct proc *p, int64_t time_ns)
{
	list_each(t, &p->threads, struct thread, in_proc)
		if (thread_may_run(t) &&
		    (t->state == THREAD_READY || (timer_armed(&t->deadline) && t->deadline.at_ns <= time_ns)))
			return true;
	return false;
}

static bool is_ancestor(const struct proc *candidate, const struct proc *p)
{
	while (p && p != candidate)
		p = p->parent;
	return p != NULL;
}

/* Whether p, or a child of it, may still execute the program of `root` and come before it. */
static bool is_on_its_way(struct sim *s, struct proc *p, const struct proc *root)
{
	const struct proc *its_root;

	if (!is_unnamed(s, p) || !is_before(position_of(s, p), start_of(root)->position) || is_ancestor(p, root))
		return false;
	its_root = node_root_of(s, p);
	if (!its_root)
		return launch_of(p)->driver;
	return program_of(its_root) != program_of(root) && (*start_of(root)->job_programs & program_bit(p));
}

bool start_order_waits(struct call *c)
{
	struct sim *s = c->sim;
	const struct proc *root = is_unnamed(s, c->proc) ? node_root_of(s, c->proc) : NULL;
	const int64_t now_ns = s->kern.clock.now_ns, wait_ns = WAIT_CALLS * s->cfg->call_cost_ns;

	if (!start_of(root) || c->tries >= WAITS)
		return false;
	map_each(&s->kern.procs, i) {
		struct proc *p = s->kern.procs.vals[i];

		if (is_on_its_way(s, p, root) && runs_before(p, vclock_add(now_ns, (WAITS - c->tries) * wait_ns))) {
			c->thread->wait_what = "an earlier process to execute its program";
			thread_wait_until(&s->kern, c->thread, vclock_add(now_ns, wait_ns));
			return true;
		}
	}
	return false;
}
