#include "tracer/observe/long_waits.h"

#include "base/mem.h"
#include "run/config/fault_config.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/sim.h"
#include "tracer/debug/thread_stack.h"

#include <stdio.h>
#include <stdlib.h>

enum { STACKS_OF_NODE = 16, FRAMES = 2 };

/* A wait of a month or more stands for no timeout at all. */
static const int64_t shortest_ns = NS_PER_S, longest_ns = NS_PER_S * 30 * 86400;

struct long_wait {
	unsigned node;
	int64_t length_ns, deadline_ns;
	bool is_open;
	struct raw_stack stack; /* empty if none was taken */
	int64_t stack_length_ns;
};

static bool has_planned_faults(const struct sim *s)
{
	return s->cfg->faults && s->cfg->faults->plan.n;
}

void long_waits_begin(struct long_waits *w, const struct call *c, int64_t ns)
{
	struct sim *s = c->sim;
	const struct node *n = sim_node_of(s, c->proc);
	struct long_wait *wait;

	if (ns < shortest_ns || ns >= longest_ns || !n->index || n->index >= OBSERVED_NODES_MAX ||
	    node_is_dependency(n))
		return;
	wait = map_get(&w->by_thread, (uint64_t)c->thread->tid);
	if (!wait)
		map_put(&w->by_thread, (uint64_t)c->thread->tid, wait = xnew(struct long_wait));
	wait->node = n->index;
	wait->length_ns = ns;
	wait->deadline_ns = sim_elapsed_ns(s) + ns;
	wait->is_open = true;
	/* A stack is costly. A wait of about the same length as the thread's last one is taken to be at the same place.
	 */
	if (llabs(ns - wait->stack_length_ns) < ns / 10)
		return;
	raw_stack_clear(&wait->stack);
	wait->stack_length_ns = ns;
	/* The stack is taken now, because most tests kill their nodes at the end. One run without faults is enough. */
	if (!has_planned_faults(s) && w->stacks[n->index]++ < STACKS_OF_NODE)
		raw_stack_take(s, c->task, &wait->stack);
}

void long_waits_end(struct long_waits *w, const struct call *c, struct observed_node *node)
{
	struct long_wait *wait = map_get(&w->by_thread, (uint64_t)c->thread->tid);

	if (!wait || !wait->is_open)
		return;
	wait->is_open = false;
	if (sim_elapsed_ns(c->sim) >= wait->deadline_ns)
		node->longest_expired_ns = MAX(node->longest_expired_ns, wait->length_ns);
}

void long_waits_conclude(struct long_waits *w, const struct sim *s, struct observed_summary *run)
{
	size_t n = 0;

	map_each(&w->by_thread, i) {
		const struct long_wait *wait = w->by_thread.vals[i];
		const struct stack_frame *own;
		struct stack stack = {0};
		struct buf text = {0};

		if (!wait->is_open || has_planned_faults(s) || n == OBSERVED_OPEN_WAITS)
			continue;
		raw_stack_symbolise(&wait->stack, &stack);
		own = stack_first_own(&stack);
		if (own && own->source) { /* which leaves out `sleep`, and the threads of runtimes */
			struct observed_wait *out = &run->open_waits[n++];

			*out = (struct observed_wait){wait->length_ns, wait->node, .line = own->line};
			stack_short(&stack, FRAMES, &text);
			snprintf(out->file, sizeof out->file, "%s", own->source);
			snprintf(out->stack, sizeof out->stack, "%s", text.data);
		}
		stack_clear(&stack);
		buf_clear(&text);
	}
}
