/* -no-switch: a hold is cancelled if the innermost frame of the program's own code is in one of the listed ranges. */
#include "run/config/source_range.h"
#include "tracer/debug/thread_stack.h"
#include "tracer/hooks/state.h"

static bool is_listed(const struct sim *s, const struct stack *stack)
{
	return stack_first_own(stack) && source_ranges_contain(s->cfg->no_switch, stack_first_own(stack));
}

/* Most points are in the program's own code, and so need no stack. */
static void classify(const struct sim *s, struct point *point)
{
	struct stack frames = {0};

	if (point->site)
		site_add_frame(point->site, &frames);
	else
		stack_add(&frames, point->file->map, point->insn.address, 0, false);
	point->exempt = !stack_first_own(&frames) ? EXEMPT_BY_CALLER : is_listed(s, &frames) ? EXEMPT_YES : EXEMPT_NO;
	stack_clear(&frames);
}

bool exempt_hold(struct sim *s, struct task *t, struct switch_state *due, struct point *point)
{
	struct stack stack = {0};
	bool exempt;

	if (!json_array_size(s->cfg->no_switch))
		return false;
	if (point && point->exempt == EXEMPT_UNKNOWN)
		classify(s, point);
	if (!point || point->exempt == EXEMPT_BY_CALLER)
		thread_stack(s, t, &stack);
	exempt = (point && point->exempt == EXEMPT_YES) || is_listed(s, &stack);
	stack_clear(&stack);
	due->exempted |= exempt;
	return exempt;
}
