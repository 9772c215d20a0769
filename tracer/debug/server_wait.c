#include "tracer/debug/server_wait.h"

#include "netsim/serving.h"
#include "run/config/scenario.h"
#include "tracer/core/sim.h"
#include "tracer/debug/wait_graph.h"

#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

#define ADVICE                                                                                                         \
	"the script only waits for its servers, which go on running; replace its wait by a client or simrun workload"

enum { SECOND_NS = 1000000000, VIRTUAL_S = 10, TERMINAL_MS = 1500, LOG_MS = 30000 };

/* The wait of dash is sigsuspend(). */
static bool only_waits(const struct proc *p)
{
	list_each(th, &p->threads, struct thread, in_proc)
		if (th->state != THREAD_BLOCKED ||
		    (thread_wait_kind(th) != WAIT_CHILD &&
		     (thread_wait_kind(th) != WAIT_SIGNAL || thread_task(th)->call.nr != SYS_rt_sigsuspend)))
			return false;
	return true;
}

static bool has_server(struct sim *s, const struct node *n)
{
	map_each(&s->kern.procs, i) {
		const struct proc *p = s->kern.procs.vals[i];

		if (p->node == n && proc_has_socket(p, sock_serves))
			return true;
	}
	return false;
}

/* Every process is a shell or a wrapper that waits for its children, or belongs to a node that listens. */
static bool waits_for_servers(struct sim *s)
{
	bool any_server = false;

	if (!s->driver || s->driver->zombie || !only_waits(s->driver) ||
	    (s->cfg->scenario && s->cfg->scenario->duration_ns))
		return false;
	map_each(&s->kern.procs, i) {
		const struct proc *p = s->kern.procs.vals[i];

		if (p->zombie || only_waits(p))
			continue;
		if (!sim_node_of(s, p)->index || !has_server(s, p->node))
			return false;
		any_server = true;
	}
	return any_server;
}

void server_wait_notice(struct sim *s)
{
	static int64_t next_s = VIRTUAL_S, began_ms = -1; /* a supervisor executes one run */
	const int fd = s->cfg->shows_early_deaths ? STDERR_FILENO : s->cfg->guest_err;

	if (fd < 0 || sim_elapsed_ns(s) / SECOND_NS < next_s)
		return;
	next_s = sim_elapsed_ns(s) / SECOND_NS + 1;
	if (!waits_for_servers(s)) {
		began_ms = -1;
		return;
	}
	began_ms = began_ms < 0 ? real_ms() : began_ms;
	if (real_ms() - began_ms < (isatty(fd) ? TERMINAL_MS : LOG_MS))
		return;
	next_s = INT64_MAX;
	/* A hunt's status line has no newline. */
	dprintf(fd, "%ssimrun: " ADVICE "\n", s->cfg->shows_early_deaths && isatty(fd) ? "\n" : "");
}

void server_wait_hint(struct sim *s)
{
	if (waits_for_servers(s))
		sim_hint(s, ADVICE);
}
