#include "tracer/scenario/phase.h"

#include "run/result/evidence.h"
#include "base/mem.h"
#include "run/behaviour.h"
#include "run/config/scenario.h"
#include "run/result.h"
#include "run/result/setup.h"
#include "tracer/core/trace.h"
#include "tracer/fault/action/action.h"
#include "tracer/fault/fault_journal.h"
#include "tracer/observe/observe.h"
#include "tracer/process/fail_stop.h"
#include "tracer/process/last_words.h"
#include "tracer/process/node.h"
#include "tracer/scenario/horizon.h"
#include "tracer/scenario/leftover/leftover.h"
#include "tracer/scenario/readiness.h"
#include "tracer/scenario/sdk.h"
#include "tracer/core/sim.h"
#include "tracer/disk/disks.h"
#include "tracer/scenario/stage.h"
#include "tracer/scenario/template.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

struct phases {
	struct sim *s;
	enum fault_phase now;
	bool setup_seen;
	bool setup_recovers;     /* the faults have ended because set-up had reached its time limit */
	struct timer end;        /* of the fault phase; then of the time for recovery */
	int64_t recovery_ns;     /* when recovery began */
	int64_t within_ns;       /* the time for recovery; 0: no limit */
};

static const struct scenario none;
/* Without "liveness", a workload that faults have kept beyond the duration gets this long. `simrun init` sets the same. */
static const int64_t default_recovery_ns = 180 * NS_PER_S;

static const struct scenario *scenario(const struct sim *s)
{
	return s->cfg->scenario ? s->cfg->scenario : &none;
}

enum fault_phase phase_now(const struct sim *s)
{
	return s->phases->now;
}

static void enter(struct sim *s, enum fault_phase p)
{
	s->phases->now = p;
	fault_phase(s, p);
}

static void line(struct sim *s, const struct proc *p, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
static void line(struct sim *s, const struct proc *p, const char *fmt, ...)
{
	struct buf b = {0};
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&b, fmt, ap);
	va_end(ap);
	trace_line(s, p, NULL, "phase", b.data);
	buf_clear(&b);
}

/* "5.000s" of virtual time, as the trace has it. */
static void clock_text(const struct sim *s, int64_t at_ns, char *out, size_t n)
{
	int64_t ms = (at_ns - s->boot_ns) / 1000000;

	snprintf(out, n, "%" PRId64 ".%03" PRId64 "s", ms / 1000, ms % 1000);
}

/* ---- the time that there is ---- */

static void on_horizon(struct timer *t)
{
	struct sim *s = container_of(t, struct phases, end)->s;

	if (stage_parting(s) || leftovers_prolong_run(s))
		return;
	s->res->horizon = true;
	line(s, NULL, "the time horizon: the duration of the run is over");
	stage_note_undone(s);
	horizon_check(s);
	sim_verdict(s, CLASS_PASS, "%s", "");
}

static void on_recovery_over(struct timer *t)
{
	struct phases *ph = container_of(t, struct phases, end);
	struct sim *s = ph->s;
	const char *who = stage_waits_for(s);
	/* The time for recovery counts from the end of the last action. */
	const int64_t from_ns = action_is_awaited(s, NULL) ? s->kern.clock.now_ns : action_ended_ns(s);
	char within[32], since[32];

	if (from_ns > ph->recovery_ns) {
		ph->recovery_ns = from_ns;
		timer_arm(&s->kern.clock, &ph->end, vclock_add(from_ns, ph->within_ns), on_recovery_over);
		return;
	}
	if (!who) {
		on_horizon(t);
		return;
	}
	duration_print(ph->within_ns, within, sizeof within);
	clock_text(s, ph->recovery_ns, since, sizeof since);
	if (!s->finished && !s->decided) {
		snprintf(s->res->node, sizeof s->res->node, "%s", who);
		snprintf(s->res->group, sizeof s->res->group, "did not finish after recovery");
	}
	if (!scenario(s)->within_ns)
		sim_hint(s, "without faults, the test ends within its duration; if it may recover more slowly, set \"liveness\"");
	sim_verdict(s, CLASS_LIVENESS, "%s did not finish within %s of the recovery phase starting at %s", who, within, since);
}

static void announce_faults_end(struct sim *s)
{
	nodes_reset_restart_delays(s);
	if (!fault_last_chance(s))
		return;
	s->res->latest.faults_end_ns = sim_elapsed_ns(s);
	if (s->observer)
		observe_faults_end(s);
}

static void begin_recovery(struct sim *s, const char *why)
{
	struct phases *ph = s->phases;
	int64_t within = ph->within_ns;
	unsigned restarted = 0;
	char until[64] = "";

	if (ph->now >= PHASE_RECOVERY)
		return;
	ph->recovery_ns = s->kern.clock.now_ns;
	timer_cancel(&s->kern.clock, &ph->end);
	if (within) {
		char at[32];
		clock_text(s, ph->recovery_ns + within, at, sizeof at);
		snprintf(until, sizeof until, ", everything must finish by %s", at);
		timer_arm(&s->kern.clock, &ph->end, ph->recovery_ns + within, on_recovery_over);
	}
	/* The fault engine starts the nodes in the call: counted here for the line. */
	restarted = stage_nodes_down(s);
	line(s, NULL, "recovery: %s; faults stop, partitions, clogs, slowdowns and pauses end, %u crashed node%s restart%s now%s", why,
	     restarted, restarted == 1 ? "" : "s", restarted == 1 ? "s" : "", until);
	enter(s, PHASE_RECOVERY);
}

/*
 * Returns whether the test ends by itself when there are no faults. If that is not known yet, ends the run with a
 * request to the engine, which finds it out and makes the run again.
 */
static bool ends_without_faults(struct sim *s)
{
	if (s->cfg->workload_end == WORKLOAD_END_UNKNOWN && !s->finished && !s->decided)
		s->finished = s->res->needs_workload_end = true;
	return s->cfg->workload_end == WORKLOAD_FINITE;
}

static void on_faults_over(struct timer *t)
{
	struct phases *ph = container_of(t, struct phases, end);
	struct sim *s = ph->s;
	/* A generated workload has a final phase with a time limit of its own. */
	bool recovers = ph->within_ns || s->sdk->workload;

	if (!recovers && stage_workload_runs(s) && fault_any_fired(s) && run_has(s->cfg, BEHAVIOUR_ONE_VERDICT)) {
		recovers = ends_without_faults(s);
		if (s->res->needs_workload_end)
			return;
		ph->within_ns = recovers ? default_recovery_ns : 0;
	}
	if (recovers)
		phase_recovery(s, "the fault period ended");
	if (!stage_faults_over(s) && !recovers)
		on_horizon(t);
}

/* The duration counts from the end of setup, as no fault fires before. */
static void begin_faults(struct sim *s)
{
	int64_t duration = scenario(s)->duration_ns;

	enter(s, PHASE_FAULTS);
	timer_cancel(&s->kern.clock, &s->phases->end);
	if (duration)
		timer_arm(&s->kern.clock, &s->phases->end, s->kern.clock.now_ns + duration, on_faults_over);
}

/* Setup has no bound of its own, so the duration bounds it as well. Health checks may be far apart, and get more. */
static int64_t setup_limit_ns(const struct sim *s)
{
	enum { READY_WITHIN_S = 600 };
	const int64_t duration = scenario(s)->duration_ns;

	return scenario_awaits_nodes(scenario(s)) ? MAX(duration, READY_WITHIN_S * NS_PER_S) : duration;
}

static bool has_fault_hit_setup(const struct sim *s)
{
	return fault_any_fired(s) && run_has(s->cfg, BEHAVIOUR_SETUP_MUST_RECOVER);
}

bool phase_recover_setup(struct sim *s)
{
	if (!has_fault_hit_setup(s) || !ends_without_faults(s))
		return false;
	phase_recovery(s, "set-up has reached its time limit");
	return true;
}

static int64_t setup_recovery_ns(const struct sim *s)
{
	return s->phases->within_ns ?: default_recovery_ns;
}

static void on_setup_stuck(struct timer *t)
{
	struct sim *s = container_of(t, struct phases, end)->s;
	const char *who = stage_waits_for(s);
	const struct node *blamed = who ? node_find(s, who) : NULL;
	char within[32];

	duration_print(setup_recovery_ns(s), within, sizeof within);
	sim_blame(s, blamed ?: s->nodes[0], "set-up did not complete after recovery");
	sim_verdict(s, CLASS_LIVENESS, "set-up did not complete within %s after the faults ended, although it does without them",
		    within);
}

bool phase_extend_setup(struct sim *s)
{
	struct phases *ph = s->phases;

	if (!phase_recover_setup(s))
		return false;
	ph->setup_recovers = true;
	timer_arm(&s->kern.clock, &ph->end, vclock_add(s->kern.clock.now_ns, setup_recovery_ns(s)), on_setup_stuck);
	return true;
}

static void on_setup_over(struct timer *t)
{
	struct phases *ph = container_of(t, struct phases, end);
	const struct program *unready = stage_readiness(ph->s) ? readiness_waits_for(stage_readiness(ph->s)) : NULL;
	char duration[32];

	if (phase_extend_setup(ph->s))
		return;
	duration_print(setup_limit_ns(ph->s), duration, sizeof duration);
	if (unready)
		sim_verdict(ph->s, CLASS_SETUP, "setup was not complete after %s: node %s is not ready", duration, unready->name);
	else
		sim_verdict(ph->s, CLASS_SETUP, "setup was not complete after %s", duration);
}

void phases_init(struct sim *s)
{
	s->phases = xnew(struct phases);
	s->phases->s = s;
	s->phases->within_ns = scenario(s)->within_ns;
	if (s->templates) {
		enter(s, PHASE_SETUP);
		return;
	}
	if (!scenario(s)->faults_after_setup) {
		begin_faults(s);
		return;
	}
	enter(s, PHASE_SETUP);
	if (scenario(s)->duration_ns || scenario(s)->setup_when_healthy)
		timer_arm(&s->kern.clock, &s->phases->end, s->kern.clock.now_ns + setup_limit_ns(s), on_setup_over);
}

/* ---- what guests and their ends bring about ---- */

static void setup_ends(struct sim *s)
{
	if (s->phases->setup_recovers)
		sim_verdict(s, CLASS_INCONCLUSIVE, "set-up was complete only after the faults had ended");
	if (s->res->setup == SETUP_OPEN)
		s->res->setup = fault_any_fired(s) ? SETUP_FAULTED : SETUP_CLEAN;
	if (s->observer)
		observe_setup_end(s);
	if (s->disks)
		disks_setup_ends(s);
}

void phase_setup_complete(struct sim *s, const struct proc *p)
{
	struct phases *ph = s->phases;
	char name[96], why[sizeof name + 8] = "all nodes are ready";

	if (ph->setup_seen)
		return;
	ph->setup_seen = true;
	if (p)
		snprintf(why, sizeof why, "says %s", instance_name(s, p, name, sizeof name));
	if (s->templates) {
		line(s, p, "setup is complete, %s", why);
		templates_begin(s);
		return;
	}
	setup_ends(s);
	line(s, p, "setup is complete, %s%s", why, ph->now == PHASE_SETUP ? "; faults begin" : "");
	if (ph->now == PHASE_SETUP)
		begin_faults(s);
	else if (run_has(s->cfg, BEHAVIOUR_SETUP_EVENT_ALWAYS))
		fault_setup_ends(s);
}

void phase_unbound_setup(struct sim *s)
{
	if (s->phases->now == PHASE_SETUP)
		timer_cancel(&s->kern.clock, &s->phases->end);
}

void phase_faults(struct sim *s)
{
	s->phases->setup_seen = true;
	setup_ends(s);
	enter(s, PHASE_FAULTS);
}

int64_t phase_faults_left_ns(const struct sim *s)
{
	const struct phases *ph = s->phases;

	if (ph->now > PHASE_FAULTS)
		return 0;
	return timer_armed(&ph->end) ? ph->end.at_ns - s->kern.clock.now_ns : INT64_MAX;
}

void phase_quiet(struct sim *s, const struct proc *p, int64_t for_ns)
{
	char name[96], time[32];

	duration_print(for_ns, time, sizeof time);
	line(s, p, "quiet for %s, asked by %s: no faults; partitions, clogs and slowdowns end", time,
	     instance_name(s, p, name, sizeof name));
	announce_faults_end(s);
	fault_quiet(s, for_ns);
	fail_stop_checks_begin(s, for_ns, s->phases->now > PHASE_FAULTS && s->sdk->workload);
}

void phase_recovery(struct sim *s, const char *why)
{
	announce_faults_end(s);
	begin_recovery(s, why);
	fail_stop_checks_begin(s, VCLOCK_NEVER, s->sdk->workload);
}

void phase_shutdown(struct sim *s)
{
	begin_recovery(s, "the run is over");
}

/* The duration bounds it anew, as it does setup: with only what the workload has left, the slowest seeds would go unchecked. */
void phase_finally(struct sim *s)
{
	enter(s, PHASE_FINALLY);
	if (!s->phases->within_ns && scenario(s)->duration_ns)
		timer_arm(&s->kern.clock, &s->phases->end, vclock_add(s->kern.clock.now_ns, scenario(s)->duration_ns), on_horizon);
}

void phase_hold(struct sim *s)
{
	if (s->templates)
		templates_stop(s);
	timer_cancel(&s->kern.clock, &s->phases->end);
	s->phases->now = PHASE_FINALLY;
	fault_phase(s, PHASE_SETUP); /* the only phase that neither injects nor heals */
}

/* Whether the blamed script only passes on the fatal signal of its program. */
static bool follows_crash(struct sim *s)
{
	const struct node *blamed = s->res->cls == CLASS_EXIT ? node_find(s, s->res->node) : NULL;
	const struct process_failure *last = blamed ? last_words_failure(blamed) : NULL;

	return last && last->symptom.source == SYMPTOM_CRASH && WIFSIGNALED(last->status) &&
	       run_has(s->cfg, BEHAVIOUR_CRASHES_IN_SETUP);
}

void phase_result(struct sim *s)
{
	struct run_result *r = s->res;
	char was[sizeof r->message];

	if (!scenario(s)->faults_after_setup || s->phases->setup_seen)
		return;
	if (r->cls == CLASS_PASS) {
		buf_adds(&r->warnings, "faults_after_setup: no program reported setup-complete, so no faults were injected\n");
		gap_add(&r->gaps, GAP_NO_SETUP, "");
		return;
	}
	/* What went wrong before there was anything to test says nothing about it. */
	if (!setup_may_excuse(r->cls) || follows_crash(s))
		return;
	/* But a set-up that hangs only after a fault has failed. */
	if (r->cls != CLASS_EXIT && has_fault_hit_setup(s) && s->cfg->workload_end != WORKLOAD_ENDLESS) {
		r->needs_workload_end = s->cfg->workload_end == WORKLOAD_END_UNKNOWN;
		return;
	}
	r->cls = CLASS_SETUP;
	memcpy(was, r->message, sizeof was);
	snprintf(r->message, sizeof r->message, "setup was not complete: %.*s", (int)(sizeof r->message - 32), was);
}
