#include "tracer/scenario/failed_start.h"

#include "base/mem.h"
#include "run/behaviour.h"
#include "run/config/scenario.h"
#include "tracer/core/sim.h"
#include "tracer/fault/fault_journal.h"
#include "tracer/process/exit.h"
#include "tracer/process/last_words.h"
#include "tracer/process/node.h"
#include "tracer/scenario/sdk.h"
#include "tracer/scenario/stage.h"

/* A test that has begun fewer waits since the node's end may only be letting time pass. */
enum { LEAST_POLLS = 10 };

/* The script gets this long to start the node again, if no other node runs and no client has ever reached this one. */
static const int64_t short_wait_ns = 5 * NS_PER_S;
/*
 * It gets this long if another node runs or a client has reached this one. The test may then be past a set-up whose
 * end it does not report, and may need no restart.
 */
static const int64_t long_wait_ns = 180 * NS_PER_S;

/* Returns when a thread of the driver or of a scenario's workload last began to wait. */
static int64_t last_wait_ns(struct sim *s)
{
	int64_t last_ns = 0;

	map_each(&s->kern.threads, i) {
		const struct thread *th = s->kern.threads.vals[i];

		if (th->state == THREAD_BLOCKED && thread_task(th) && stage_awaits_end(s, sim_node_of(s, th->proc)))
			last_ns = MAX(last_ns, thread_task(th)->waits_since_ns);
	}
	return last_ns;
}

static bool is_any_node_left(const struct sim *s)
{
	for (unsigned i = 1; i < s->nnodes; i++)
		if (!node_host(s->nodes[i])->over)
			return true;
	return false;
}

/* Counts the test's polls, and returns whether it has polled for long enough since the node's death. */
static bool is_polled_in_vain(struct sim *s, const struct node *n, const struct process_failure *death)
{
	struct nodehost *h = node_host(n);
	const bool has_others = is_any_node_left(s);
	int64_t wait_began_ns;

	if (has_others && h->was_reached)
		return false;
	if (h->poll_ns < death->at_ns) {
		h->poll_ns = death->at_ns;
		h->polls = 0;
	}
	if (h->polls < LEAST_POLLS && (wait_began_ns = last_wait_ns(s)) > h->poll_ns) {
		h->poll_ns = wait_began_ns;
		h->polls++;
	}
	return h->polls >= LEAST_POLLS &&
	       s->kern.clock.now_ns - death->at_ns >= (has_others || h->was_reached ? long_wait_ns : short_wait_ns);
}

/* Returns whether the run is in a set-up without a time limit. `simrun workload` and a scenario's duration set one. */
static bool is_in_unlimited_setup(const struct sim *s)
{
	return s->res->setup == SETUP_OPEN && !s->sdk->workload && !stage_parting(s) &&
	       !(s->cfg->scenario && s->cfg->scenario->duration_ns);
}

bool failed_start_check(struct sim *s)
{
	if (!*s->lost_node || !is_in_unlimited_setup(s) || !run_has(s->cfg, BEHAVIOUR_REPORTS_FAILED_START) ||
	    !fault_any_fired(s))
		return false;
	for (unsigned i = 1; i < s->nnodes; i++) {
		const struct node *n = s->nodes[i];
		const struct process_failure *death = node_host(n)->over ? last_words_death(s, n) : NULL;

		if (!death || !is_polled_in_vain(s, n, death))
			continue;
		sim_hint(s,
			 "node %s stayed down after a fault during set-up, and the test went on waiting; "
			 "if the test can do without it, call simrun setup-complete earlier",
			 n->name);
		sim_blame(s, n, ending_of(death->status).text);
		s->res->exit_status = death->status;
		sim_verdict(s, CLASS_EXIT, "%s %s", n->name, ending_of(death->status).text);
		return true;
	}
	return false;
}
