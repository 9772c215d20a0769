#include "engine/side_job.h"

#include "base/err.h"
#include "base/mem.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <ucontext.h>
#include <unistd.h>

#ifdef SIMRUN_SAN
#include <sanitizer/common_interface_defs.h>
#endif

/* This is the usual limit of a process's main stack. Only the pages that a job touches take memory. */
constexpr size_t STACK_BYTES = 8 << 20;

struct side_stack {
	ucontext_t context; /* where its code continues */
	const void *bottom;
	size_t bytes;
	void (*work)(void *ctx);
	void *ctx;
	bool has_ended;
};

static struct side_stack engine_stack;
static struct side_job *current;

/* Tells AddressSanitizer that execution is about to leave `from`. It stores its own state for that stack in *saved. */
static void announce_leaving(const struct side_stack *from, const struct side_stack *to, void **saved)
{
#ifdef SIMRUN_SAN
	__sanitizer_start_switch_fiber(from->has_ended ? nullptr : saved, to->bottom, to->bytes);
#endif
}

/* Tells AddressSanitizer that the switch is complete. Only the sanitizer knows the bounds of the engine's stack. */
static void announce_arrival(void *saved)
{
#ifdef SIMRUN_SAN
	__sanitizer_finish_switch_fiber(saved, current ? &engine_stack.bottom : nullptr,
					current ? &engine_stack.bytes : nullptr);
#endif
}

/*
 * Continues the code of `to`, and returns when another switch comes back to `from`. It does not use swapcontext(),
 * because AddressSanitizer prints a warning at the first call of that.
 */
static void switch_stacks(struct side_stack *from, const struct side_stack *to)
{
	volatile bool is_back = false;
	void *saved = nullptr;

	ENSURE(getcontext(&from->context) == 0);
	if (!is_back) {
		is_back = true;
		announce_leaving(from, to, &saved);
		ENSURE(setcontext(&to->context) == 0);
	}
	announce_arrival(saved);
}

static void begin(void)
{
	announce_arrival(nullptr);
	current->stack->work(current->stack->ctx);
	current->stack->has_ended = true;
	side_job_suspend();
}

/* Gives the job's code its stack, with a guard page at the bottom. */
static void make_stack(struct side_stack *stack)
{
	void *bottom = mmap(nullptr, STACK_BYTES, PROT_READ | PROT_WRITE,
			    MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK, -1, 0);

	ENSURE(bottom != MAP_FAILED && mprotect(bottom, (size_t)getpagesize(), PROT_NONE) == 0);
	ENSURE(getcontext(&stack->context) == 0);
	stack->bottom = stack->context.uc_stack.ss_sp = bottom;
	stack->bytes = stack->context.uc_stack.ss_size = STACK_BYTES;
	makecontext(&stack->context, begin, 0);
}

struct side_job *side_job_new(void (*work)(void *ctx), void *ctx)
{
	struct side_job *job = xnew(struct side_job);

	job->stack = xnew(struct side_stack);
	job->stack->work = work;
	job->stack->ctx = ctx;
	return job;
}

void side_job_free(struct side_job *job)
{
	ENSURE(job->stack->has_ended || !job->stack->bottom);
	if (job->stack->bottom)
		munmap((void *)job->stack->bottom, job->stack->bytes);
	free(job->stack);
	free(job);
}

struct side_job *side_job_current(void)
{
	return current;
}

void side_job_resume(struct side_job *job)
{
	ENSURE(!current);
	if (!job->stack->bottom)
		make_stack(job->stack);
	current = job;
	switch_stacks(&engine_stack, job->stack);
	if (job->stack->has_ended)
		side_job_free(job);
}

void side_job_suspend(void)
{
	struct side_job *job = current;

	ENSURE(job);
	current = nullptr;
	switch_stacks(job->stack, &engine_stack);
}
