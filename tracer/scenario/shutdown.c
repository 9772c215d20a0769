#include "tracer/scenario/shutdown.h"

#include "run/config/scenario.h"
#include "symptom/formats.h"
#include "tracer/fault/fault.h"
#include "tracer/process/last_words.h"
#include "tracer/process/node.h"
#include "tracer/scenario/sdk.h"
#include "tracer/scenario/stage.h"

enum { RACE_DETECTOR_STATUS = 66 };

/* A process may keep a line in its buffer until it is asked to end. */
static bool judges_output(const struct sim *s)
{
	return s->forbid || s->cfg->until_output;
}

static bool has_open_check(const struct sdk *sdk)
{
	for (size_t i = 0; i < sdk->ops.n; i++)
		if (!sdk->ops.op[i].done)
			return true;
	return sdk->awaited;
}

/* A node may not yet have met what a fault has done to it. */
static bool is_recovering(struct sim *s)
{
	const int64_t now_ns = s->kern.clock.now_ns;

	for (unsigned i = 1; i < s->nnodes; i++)
		if (s->nodes[i]->up && s->nodes[i]->incarnation &&
		    now_ns - node_host(s->nodes[i])->up_since_ns < scenario_grace_ns(s->cfg->scenario))
			return true;
	return stage_nodes_down(s) || fault_any_in_effect(s);
}

static bool is_held(const struct proc *p)
{
	list_each(t, &p->threads, struct thread, in_proc)
		if (!thread_may_run(t))
			return true;
	return false;
}

/* A panic or a sanitizer's report counts only when the process exits. */
static bool has_printed_report(const struct proc *p)
{
	const struct buf *stderr_text = &proc_host(p)->stderr_text;
	struct symptom symptom;
	struct printed text;
	bool found;

	printed_split(&text, stderr_text->data, stderr_text->len);
	found = (formats_last_report(&text, text.n, &symptom) && !symptom.handled) ||
		formats_uncaught(&text, RACE_DETECTOR_STATUS, true, &symptom);
	printed_clear(&text);
	return found;
}

/* A wrapper may pass that on when it exits. */
static bool has_crashed_child(const struct node *n)
{
	const struct process_failure *failure = last_words_failure(n);

	return failure && failure->symptom.source == SYMPTOM_CRASH;
}

/* What the driver has left in the background may be watching the nodes. */
static bool may_still_fail(struct sim *s, const struct proc *p, const bool checked[SIM_NODES_MAX])
{
	const struct node *n = sim_node_of(s, p);

	if (!n->index)
		return p != s->driver;
	return n->up && (checked[n->index] || is_held(p) || has_crashed_child(n) || has_printed_report(p));
}

bool shutdown_is_optional(struct sim *s, const bool checked[SIM_NODES_MAX])
{
	if (!s->cfg->ends_at_verdict || judges_output(s) || has_open_check(s->sdk) || is_recovering(s))
		return false;
	list_each(p, &s->kern.proc_list, struct proc, in_kern)
		if (!p->zombie && !p->doomed && proc_host(p) && may_still_fail(s, p, checked))
			return false;
	return true;
}
