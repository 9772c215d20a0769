#include "tracer/scenario/post_start.h"

#include "base/mem.h"
#include "run/config/scenario.h"
#include "tracer/core/nodehost.h"
#include "tracer/process/exit.h"
#include "tracer/process/visit.h"
#include "tracer/scenario/stage.h"

#include <signal.h>

struct post_start {
	struct sim *s;
	struct node *node;
	const struct start_hook *next, *end;
	post_start_done_fn *done;
	struct timer timer; /* processes do not start while the supervisor handles the exit of another */
	int pid;            /* 0: no command runs */
};

static void on_due(struct timer *t);

static void arm(struct post_start *h, int64_t ns)
{
	timer_arm(&h->s->kern.clock, &h->timer, vclock_add(h->s->kern.clock.now_ns, ns), on_due);
}

static void failed(struct post_start *h, const char *how, const char *detail)
{
	if (stage_nodes_provoked(h->s)) {
		arm(h, NS_PER_S);
		return;
	}
	sim_blame(h->s, h->node, "post_start failed");
	sim_verdict(h->s, CLASS_SETUP, "node %s: its post_start command %s%s", h->node->name, how, detail);
}

static void start_next(struct post_start *h)
{
	const struct root_request request = {.node = h->node->name,
					     .argv = h->next->argv.v,
					     .env = h->next->env.v,
					     .user = h->next->user,
					     .cwd = h->next->cwd};
	struct err e = {0};
	const int pid = visit_start(h->s, h->node, request, NULL, &e);

	if (pid > 0)
		h->pid = pid;
	else
		failed(h, "could not start: ", e.msg);
}

static void on_due(struct timer *t)
{
	struct post_start *h = container_of(t, struct post_start, timer);

	if (h->next == h->end) {
		h->done(h->s, h->node);
	} else if (node_host(h->node)->over) {
		sim_warn(h->s, "node %s ended before its post_start commands", h->node->name);
		h->done(h->s, h->node);
	} else if (!h->node->up || !node_host(h->node)->root) {
		arm(h, NS_PER_S);
	} else {
		start_next(h);
	}
}

void post_start_proc_ended(struct post_start *h, const struct proc *p)
{
	if (p->pid != h->pid || h->s->finished)
		return;
	h->pid = 0;
	if (!p->exit_status) {
		h->next++;
		arm(h, 0);
	} else if (p->exit_status == SIGKILL && !node_host(h->node)->root) {
		arm(h, 0); /* it was killed with its node */
	} else {
		failed(h, ending_of(p->exit_status).text, "");
	}
}

struct post_start *post_start_begin(struct sim *s, struct node *n, const struct service *service,
				    post_start_done_fn *done)
{
	struct post_start *h;

	if (!service->nhooks)
		return NULL;
	h = xnew(struct post_start);
	*h = (struct post_start){.s = s,
				 .node = n,
				 .next = service->post_start,
				 .end = service->post_start + service->nhooks,
				 .done = done};
	arm(h, 0);
	return h;
}
