/*
 * Locates a stall in the program. A stall holds a thread before a time slice, mostly as a syscall returns. This file
 * counts how often the thread has made that syscall with the same stack. If that stack has none of the program's code,
 * it finds the next one of the thread that has.
 */
#include "base/mem.h"
#include "run/observed.h"
#include "kernel/abi/syscalls.h"
#include "tracer/switches/explain.h"

#include <string.h>

enum { CALLS_AFTER = 64 };

static uint64_t digest_of(const struct raw_stack *stack)
{
	uint64_t digest = 0;

	for (size_t i = 0; i < stack->n; i++)
		digest = mix_word(digest, stack->v[i].pc);
	for (size_t i = 0; i < stack->managed.n; i++) {
		const struct stack_frame *f = &stack->managed.v[i];

		digest = mix_text(mix_word(digest, (uint64_t)f->line), f->function ? f->function : "");
	}
	return digest;
}

static bool has_own_frame(const struct raw_stack *raw)
{
	struct stack stack = {0};
	bool has;

	raw_stack_symbolise(raw, &stack);
	has = stack_first_own(&stack);
	stack_clear(&stack);
	return has;
}

static void follow(struct sim *s, struct task *t, struct hold *h)
{
	if (!h->calls_left || t->thread->tid != h->thread)
		return;
	h->calls_left--;
	raw_stack_take(s, t, &h->next_stack);
	if (has_own_frame(&h->next_stack))
		h->calls_left = 0;
	else
		raw_stack_clear(&h->next_stack);
}

void explain_call(struct sim *s, struct task *t)
{
	struct explain *x = s->preempt->sync->explain;

	for (struct hold *h = x ? x->holds : NULL; h; h = h->next)
		follow(s, t, h);
	if (x && t->thread->tid == x->passes.thread)
		x->passes.has_called = t->call.nr == x->passes.syscall;
}

void stall_count_pass(struct sim *s, struct task *t, struct stall_passes *p)
{
	struct raw_stack stack;

	if (t->thread->tid != p->thread)
		return;
	p->is_counted = p->has_called && p->n < ARRAY_LEN(p->stacks);
	p->has_called = false;
	if (!p->is_counted)
		return;
	raw_stack_take(s, t, &stack);
	p->stacks[p->n++] = digest_of(&stack);
	if (stack.goroutine) /* it changes threads */
		p->thread = 0;
	raw_stack_clear(&stack);
}

void stall_begins(const struct task *t, struct stall_passes *p, struct hold *h)
{
	if (!h->stack.goroutine && !has_own_frame(&h->stack))
		h->calls_left = CALLS_AFTER;
	if (t->thread->tid != p->thread || !p->is_counted || !t->call.row)
		return;
	h->syscall = t->call.row->name;
	for (size_t i = 0; i < p->n; i++)
		h->syscall_pass += p->stacks[i] == p->stacks[p->n - 1];
	p->thread = 0;
}
