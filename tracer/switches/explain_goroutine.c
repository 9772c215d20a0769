/*
 * Go's threads serve all goroutines in turn. A thread that is held in the runtime has none of the program's frames on
 * its stack, but it delays a goroutine. This file gives the hold that goroutine's stack. It is the one that has called
 * the runtime, or the one that is runnable for longest during the hold, or the first to run after it.
 */
#include "base/mem.h"
#include "tracer/debug/goroutines.h"
#include "tracer/switches/explain.h"

#include <stdlib.h>
#include <string.h>

enum {
	CANDIDATES_MAX = GOROUTINES_SEARCHED,
	SLICES_DURING = 512, /* that are inspected */
	SLICES_AFTER = 32,
	STALL_SHARE = 4, /* a goroutine that waits for less than this part of a stall is not its victim */
};

struct goroutine_search {
	/* During the hold, the runnable goroutines. After it, all that were on no thread at its end. */
	struct candidate {
		struct goroutine goroutine;
		int64_t since_ns;       /* during the hold */
		struct raw_stack stack; /* after it */
	} v[CANDIDATES_MAX];
	size_t n;
	struct goroutine *at_start; /* of a stall: those that were on no thread */
	size_t nat_start;
	uint64_t list_at; /* see goroutines_off_threads() */
	bool hold_has_ended;
	unsigned slices;
	int64_t longest_ns; /* that the hold's goroutine has been runnable, */
	uint64_t digest;    /* and its record then */
};

static bool any_frame(const struct raw_stack *raw, bool (*holds)(const struct stack_frame *f))
{
	struct stack stack = {0};
	bool found = false;

	raw_stack_symbolise(raw, &stack);
	for (size_t i = 0; !found && i < stack.n; i++)
		found = stack.v[i].function && holds(&stack.v[i]);
	stack_clear(&stack);
	return found;
}

/* The runtime's monitor thread is not in this function, and runs no goroutine. */
static bool is_scheduler(const struct stack_frame *f)
{
	return !strcmp(f->function, "runtime.schedule");
}

/* A goroutine that has not started has only the compiler's wrapper, whose line is that of the go statement. */
static bool is_of_program(const struct stack_frame *f)
{
	return f->own || (!f->offset && strncmp(f->function, "runtime.", strlen("runtime.")) != 0);
}

/* Moves the stack to the hold, if it says something about the program. */
static bool adopt(struct hold *h, struct raw_stack *stack, enum hold_subject subject)
{
	if (!any_frame(stack, is_of_program))
		return false;
	raw_stack_clear(&h->stack);
	h->stack = *stack;
	*stack = (struct raw_stack){0};
	h->subject = subject;
	return true;
}

static bool adopt_goroutine(struct sim *s, const struct task *t, struct hold *h, const struct goroutine *g,
			    enum hold_subject subject)
{
	struct raw_stack stack;
	bool adopted;

	raw_stack_of_goroutine(s, t, g, &stack);
	adopted = adopt(h, &stack, subject);
	raw_stack_clear(&stack);
	return adopted;
}

/* The caller frees *out. */
static size_t list_candidates(struct sim *s, const struct task *t, struct goroutine_search *gs, struct goroutine **out)
{
	const size_t n = goroutines_off_threads(s, t, &gs->list_at, out);

	return MIN(n, (size_t)CANDIDATES_MAX);
}

static int64_t runnable_since(const struct goroutine_search *gs, const struct goroutine *g, int64_t now_ns)
{
	for (size_t i = 0; i < gs->n; i++)
		if (gs->v[i].goroutine.digest == g->digest)
			return gs->v[i].since_ns;
	return now_ns;
}

/* Returns whether the hold has got another stack. */
static bool follow_runnable(struct sim *s, const struct task *t, struct hold *h)
{
	struct goroutine_search *gs = h->search;
	struct goroutine *all;
	const size_t n = list_candidates(s, t, gs, &all);
	const int64_t now_ns = sim_elapsed_ns(s);
	int64_t since_ns[CANDIDATES_MAX];
	bool changed = false;

	if (!n) /* the thread may be in C code */
		return false;
	for (size_t i = 0; i < n; i++)
		since_ns[i] = runnable_since(gs, &all[i], now_ns);
	gs->n = 0;
	for (size_t i = 0; i < n; i++) {
		const bool is_new = all[i].digest != gs->digest;

		if (!all[i].is_runnable)
			continue;
		gs->v[gs->n++] = (struct candidate){.goroutine = all[i], .since_ns = since_ns[i]};
		if (now_ns - since_ns[i] <= gs->longest_ns ||
		    (is_new && !adopt_goroutine(s, t, h, &all[i], HOLD_NEXT_GOROUTINE)))
			continue;
		changed |= is_new;
		gs->longest_ns = now_ns - since_ns[i];
		gs->digest = all[i].digest;
	}
	free(all);
	return changed;
}

void hold_find_goroutine(struct sim *s, const struct task *t, struct hold *h)
{
	const struct switch_spec *spec = &h->by->spec;
	struct goroutine caller;

	raw_stack_leave_vdso(s, t, &h->stack);
	if (!h->stack.goroutine || h->stack.goroutine_id)
		return;
	if (goroutine_of_system_stack(t, h->stack.goroutine, &caller)) {
		adopt_goroutine(s, t, h, &caller, HOLD_CALLING_GOROUTINE);
	} else if (spec->at == SWITCH_AT_START || any_frame(&h->stack, is_scheduler)) {
		h->search = xnew(struct goroutine_search);
		h->search->longest_ns = spec->stall ? spec->hold_ns / STALL_SHARE : -1;
		if (spec->stall)
			h->search->nat_start = list_candidates(s, t, h->search, &h->search->at_start);
		follow_runnable(s, t, h);
	}
}

void hold_end_search(struct hold *h)
{
	for (size_t i = 0; h->search && i < h->search->n; i++)
		raw_stack_clear(&h->search->v[i].stack);
	if (h->search)
		free(h->search->at_start);
	free(h->search);
	h->search = NULL;
}

static void take_stacks(struct sim *s, const struct task *t, struct hold *h)
{
	struct goroutine_search *gs = h->search;
	struct goroutine *all;

	for (size_t i = 0; i < gs->nat_start; i++)
		if (!goroutine_has_run(t, &gs->at_start[i]))
			h->waiting[h->nwaiting++] = gs->at_start[i].id;
	gs->n = list_candidates(s, t, gs, &all);
	for (size_t i = 0; i < gs->n; i++) {
		gs->v[i].goroutine = all[i];
		raw_stack_of_goroutine(s, t, &all[i], &gs->v[i].stack);
	}
	gs->hold_has_ended = true;
	gs->slices = 0;
	free(all);
}

/* A timer or the network has woken the thread, so its goroutine was not runnable yet. */
static void adopt_first_to_run(const struct task *t, struct hold *h)
{
	struct goroutine_search *gs = h->search;
	bool adopted = false;

	for (size_t i = 0; !adopted && i < gs->n; i++)
		adopted = goroutine_has_run(t, &gs->v[i].goroutine) && adopt(h, &gs->v[i].stack, HOLD_NEXT_GOROUTINE);
	if (adopted || ++gs->slices == SLICES_AFTER)
		hold_end_search(h);
}

bool hold_search_goroutine(struct sim *s, const struct task *t, struct hold *h)
{
	struct goroutine_search *gs = h->search;

	if (!gs || t->thread->proc->pid != h->process)
		return false;
	if (gs->hold_has_ended)
		adopt_first_to_run(t, h);
	else if (t->thread->tid != h->thread)
		return gs->slices++ < SLICES_DURING && follow_runnable(s, t, h);
	else if (h->subject == HOLD_THREAD)
		take_stacks(s, t, h);
	else
		hold_end_search(h);
	return false;
}
