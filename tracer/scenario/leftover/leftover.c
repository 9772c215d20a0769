#include "tracer/scenario/leftover/leftover.h"

#include "base/mem.h"
#include "symptom/symptom.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/output.h"
#include "tracer/core/sim.h"
#include "tracer/core/trace.h"
#include "tracer/debug/postmortem.h"
#include "tracer/fault/fault_journal.h"
#include "tracer/scenario/leftover/dead_sockets.h"
#include "tracer/scenario/leftover/finding.h"
#include "tracer/scenario/leftover/spinning.h"
#include "tracer/scenario/phase.h"

#include <stdio.h>

/* After the test, a suspect gets this long to clean up, in a finalizer or after a timeout of its own. */
static const int64_t overtime_ns = 300 * NS_PER_S;
/* The overtime of a busy system ends after so many syscalls, which take a few seconds of wall-clock time. */
static const uint64_t overtime_calls = 500000;
/* A process that ends gets no overtime, so its spin must have lasted this long. */
static const int64_t spin_before_exit_ns = 10 * NS_PER_S;
/* A spin fails the run after this long, although the test has not ended. It may be what keeps the test from ending. */
static const int64_t endless_spin_ns = 3600 * NS_PER_S;

struct leftovers {
	struct sim *sim;
	struct dead_sockets sockets;
	struct spinning spinning;
	bool is_examining;    /* the run has LEFTOVER_EXAMINE */
	bool suspects_leak;   /* in a run that only counts */
	bool spins_by_design; /* a process has spun before the first fault */
	bool has_changed_run; /* it has slowed down a thread, or has gone on after the test */
	bool is_done;         /* nothing that happens from now on counts */
	int64_t test_end_ns;  /* when the overtime began; 0: it has not */
	uint64_t calls_at_test_end;
	struct timer overtime;
	struct symptom symptom;
};

void leftovers_init(struct sim *s)
{
	const struct run_config *cfg = s->cfg;

	if (!run_has(cfg, BEHAVIOUR_LEFTOVERS_FAIL) || cfg->leftover_check == LEFTOVER_CLEARED || cfg->zeroed_exit)
		return;
	s->leftovers = xnew(struct leftovers);
	s->leftovers->sim = s;
	s->leftovers->is_examining = s->leftovers->sockets.takes_stacks = cfg->leftover_check == LEFTOVER_EXAMINE;
}

/* Returns the run's state if what the process does now can count, and otherwise NULL. */
static struct leftovers *watching(const struct sim *s, const struct proc *p)
{
	return s->leftovers && !s->leftovers->is_done && !s->finished && !s->decided && !node_is_dependency(p->node)
		       ? s->leftovers
		       : nullptr;
}

/* Ends the run with the request to make it again with `check`. */
static void end_attempt(struct sim *s, enum leftover_check check)
{
	s->res->next_leftover_check = check;
	s->finished = true;
}

/* ---- the verdict ---- */

/* Gives the symptom the innermost frame of the program's own code, if the stack has one with a name or a line. */
static void locate_symptom(struct symptom *symptom, const struct stack *stack)
{
	const struct stack_frame *frame = stack_outside_node_modules(stack) ?: stack_first_own(stack);
	struct buf name = {};
	char line[16];

	if (!frame)
		return;
	if (frame->function)
		stack_frame_name(frame, &name);
	snprintf(line, sizeof line, "%d", frame->line);
	symptom_set_frame(symptom, name.data ?: "", frame->source ?: "", line);
	buf_clear(&name);
}

/* Adds the stack to the facts, and its lines of the program, which the stored frames do not tell from a library's. */
static void add_stack(json_t *facts, const struct stack *stack)
{
	struct buf lines = {};

	if (stack_first_own(stack) && stack_first_own(stack)->in_node_modules)
		stack_javascript_lines(stack, &lines);
	else
		stack_program_lines(stack, &lines);
	if (lines.len)
		json_object_set_new(facts, "lines", json_string(lines.data));
	json_object_set_new(facts, "stack", stack_to_json(stack));
	buf_clear(&lines);
}

/* Fails the run with what was found in the process, and releases *found. */
static void fail(struct leftovers *l, const struct proc *p, struct finding *found)
{
	struct sim *s = l->sim;
	const struct node *node = sim_node_of(s, p);
	const struct thread *thread = proc_main_thread(p);
	struct buf text = {};

	buf_addf(&text, "%s %s", node->index ? node->name : thread ? thread->comm : p->comm, found->message.data);
	l->symptom = (struct symptom){.source = SYMPTOM_VERDICT, .ended_ns = found->at_ns};
	SYMPTOM_SET(l->symptom.message, text.data);
	locate_symptom(&l->symptom, found->stack);
	if (stack_first_own(found->stack)) {
		buf_adds(&text, found->before_place);
		stack_short(found->stack, 1, &text);
	}
	json_object_set_new(found->facts, "process", json_integer(p->pid));
	json_object_set_new(found->facts, "time_ns", json_integer(sim_elapsed_ns(s)));
	add_stack(found->facts, found->stack);
	if (p->doomed)
		json_object_set_new(found->facts, "ended", json_true());
	postmortem_set_leftover(s, found->facts);
	sim_blame(s, node, found->group);
	sim_verdict(s, found->cls, "%s", text.data);
	buf_clear(&text);
	buf_clear(&found->message);
}

/* Returns whether the process leaks, or is in a spin that has lasted for `spin_ns`. If so, fills *out if given. */
static bool is_suspect(struct leftovers *l, const struct proc *p, int64_t spin_ns, struct finding *out)
{
	struct sim *s = l->sim;

	return spinning_lasts(&l->spinning, s, p, spin_ns, out) ||
	       dead_sockets_leak(&l->sockets, s, p, l->test_end_ns ?: s->kern.clock.now_ns, out);
}

/* Returns the first living process that leaks or spins, or NULL. It fills *out for that process, if given. */
static const struct proc *first_suspect(struct leftovers *l, struct finding *out)
{
	list_each(p, &l->sim->kern.proc_list, struct proc, in_kern)
		if (!p->zombie && !p->doomed && p->fds && !node_is_dependency(p->node) && is_suspect(l, p, 0, out))
			return p;
	return nullptr;
}

const struct symptom *leftovers_symptom(const struct sim *s)
{
	ENSURE(s->res->cls == CLASS_LEAK || s->res->cls == CLASS_SPIN);
	return &s->leftovers->symptom;
}

/* ---- during the test ---- */

/* Reacts to a process that has spun for long. */
static void on_spin(struct leftovers *l, struct call *c)
{
	struct sim *s = l->sim;

	if (s->cfg->leftover_check == LEFTOVER_CONTROL) {
		end_attempt(s, LEFTOVER_CLEARED);
		return;
	}
	l->spins_by_design |= !fault_any_fired(s);
	if (l->spins_by_design || l->test_end_ns)
		return;
	if (!l->is_examining) {
		end_attempt(s, LEFTOVER_CONTROL);
		return;
	}
	spinning_slow_down(&l->spinning, c);
	l->has_changed_run = true;
}

void leftovers_after_call(struct call *c, int64_t result)
{
	struct leftovers *l = watching(c->sim, c->proc);
	struct finding found;

	if (!l || c->proc->doomed || c->thread->state != THREAD_RUNNING)
		return;
	if (!l->test_end_ns)
		dead_sockets_after_call(&l->sockets, c, result);
	if (spinning_after_call(&l->spinning, c, result))
		on_spin(l, c);
	else if (l->has_changed_run && spinning_lasts(&l->spinning, c->sim, c->proc, endless_spin_ns, &found))
		fail(l, c->proc, &found);
}

void leftovers_proc_ending(struct sim *s, const struct proc *p)
{
	struct leftovers *l = watching(s, p);
	struct finding found = {};

	if (!l)
		return;
	/* A process that a fault kills has not had its chance to clean up. */
	if (!node_host(sim_node_of(s, p))->crashing &&
	    is_suspect(l, p, spin_before_exit_ns, l->is_examining ? &found : nullptr)) {
		if (l->is_examining)
			fail(l, p, &found);
		l->suspects_leak = true;
	}
	dead_sockets_forget(&l->sockets, p);
	spinning_forget(&l->spinning, p);
}

/* ---- after the test ---- */

/* Looks at the suspects once a second. It ends the run when none is left, or when their time is over. */
static void on_overtime(struct timer *t)
{
	struct leftovers *l = container_of(t, struct leftovers, overtime);
	struct sim *s = l->sim;
	const bool is_over = s->kern.clock.now_ns - l->test_end_ns >= overtime_ns ||
			     s->hash.calls - l->calls_at_test_end >= overtime_calls;
	struct finding found = {};
	const struct proc *p;

	if (s->finished || s->decided || l->is_done)
		return;
	if (!(p = first_suspect(l, is_over ? &found : nullptr)))
		end_attempt(s, LEFTOVER_CLEARED);
	else if (is_over)
		fail(l, p, &found);
	else
		timer_arm(&s->kern.clock, t, s->kern.clock.now_ns + NS_PER_S, on_overtime);
}

bool leftovers_prolong_run(struct sim *s)
{
	struct leftovers *l = s->leftovers;
	bool has_suspect;

	if (!l || l->is_done || s->finished || s->decided)
		return false;
	if (l->test_end_ns)
		return true;
	has_suspect = first_suspect(l, nullptr);
	if (!has_suspect || !l->is_examining) {
		l->suspects_leak |= has_suspect;
		l->is_done = true;
		return false;
	}
	l->has_changed_run = true;
	l->test_end_ns = s->kern.clock.now_ns;
	l->calls_at_test_end = s->hash.calls;
	sim_event(s, nullptr, "the test has ended; the run goes on, to see whether a leak or a spin ends by itself");
	phase_shutdown(s);
	phase_hold(s);
	output_mute(s);
	timer_arm(&s->kern.clock, &l->overtime, s->kern.clock.now_ns + NS_PER_S, on_overtime);
	return true;
}

void leftovers_end(struct sim *s)
{
	struct leftovers *l = s->leftovers;
	struct run_result *res = s->res;

	if (!l)
		return;
	l->is_done = true;
	if (!l->has_changed_run || res->cls == CLASS_LEAK || res->cls == CLASS_SPIN || res->cls == CLASS_HARNESS)
		return;
	/* A repetition would reach the wall-clock limit again, unless the overtime was to blame. */
	if (!res->stopped && !run_wants_restart(res) && (res->cls != CLASS_TIMEOUT || l->test_end_ns))
		res->next_leftover_check = LEFTOVER_CLEARED;
}

void leftovers_result(struct sim *s)
{
	const struct leftovers *l = s->leftovers;
	struct run_result *res = s->res;

	if (l && l->suspects_leak && s->cfg->leftover_check == LEFTOVER_WATCH && res->cls == CLASS_PASS &&
	    !res->stopped && !res->matched_output && !s->cfg->unjudged && !run_wants_restart(res))
		res->next_leftover_check = LEFTOVER_EXAMINE;
}
