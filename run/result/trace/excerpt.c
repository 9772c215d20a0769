#include "run/result/trace/excerpt.h"

#include "base/mem.h"

/* Numbers of lines. */
enum {
	BEFORE = 12, /* around the line that completes the violation */
	AFTER = 3,
	MARKED = 16,     /* of the violation's operations, the last ones */
	FAULTS = 12,     /* faults and phases before the violation */
	END_OF_RUN = 12, /* if the run also failed for another reason */
};

enum { IS_MARKED = 1, IS_FAULT = 2, IS_SHOWN = 4 };

/* The trace is read twice, so that only a byte for each line is in memory. */
struct excerpt {
	const struct history_violation *violation;
	struct buf flags;
	size_t next; /* the second pass: the number of the line */
	bool after_fault;
	struct buf *out;
};

bool excerpt_omits(enum line_kind kind)
{
	return kind == LINE_PROCESS || kind == LINE_CONNECTION || kind == LINE_SYSCALL;
}

static bool is_marked(const struct history_violation *v, const struct traced_line *line)
{
	if (line->event.what != HAPPENED_OPERATION || line->time_ns > v->at_ns)
		return false;
	for (uint32_t i = 0; i < v->nops; i++)
		if (v->op[i] == line->event.number)
			return true;
	return false;
}

static void classify(void *ctx, const struct traced_line *line)
{
	struct excerpt *x = ctx;
	bool fault = (line->kind == LINE_FAULT && !*line->node && line->event.what != HAPPENED_SUPPRESSION) ||
		     line->kind == LINE_PHASE;

	if (!excerpt_omits(line->kind))
		buf_addc(&x->flags, is_marked(x->violation, line) ? IS_MARKED : fault ? IS_FAULT : 0);
}

static void show(struct buf *flags, size_t at, size_t before, size_t after)
{
	for (size_t i = at - MIN(at, before); i <= at + after && i < flags->len; i++)
		flags->data[i] |= IS_SHOWN;
}

/* Returns false if no line is marked. */
static bool choose(struct buf *flags, size_t end_of_run)
{
	size_t marked = 0, faults = 0;

	for (size_t i = flags->len; i--;) {
		if (flags->data[i] & IS_MARKED && marked++ < MARKED)
			show(flags, i, marked == 1 ? BEFORE : 1, marked == 1 ? AFTER : 1);
		else if (flags->data[i] & IS_FAULT && marked && faults++ < FAULTS)
			show(flags, i, 0, 0);
	}
	if (marked)
		show(flags, flags->len - 1, end_of_run - 1, 0);
	return marked;
}

static void print(void *ctx, const struct traced_line *line)
{
	struct excerpt *x = ctx;
	size_t i = x->next;

	if (excerpt_omits(line->kind) || i == x->flags.len)
		return;
	x->next++;
	if (!(x->flags.data[i] & IS_SHOWN))
		return;
	/* A list of faults is easier to read without a mark for each gap. */
	if (i && !(x->flags.data[i - 1] & IS_SHOWN) && !(x->after_fault && x->flags.data[i] & IS_FAULT))
		buf_adds(x->out, "           …\n");
	x->after_fault = x->flags.data[i] & IS_FAULT;
	traced_line_format(x->out, line, x->flags.data[i] & IS_MARKED);
	buf_adds(x->out, "\n");
}

bool excerpt_violation(int trace_fd, const struct run_result *res, struct buf *out)
{
	struct excerpt x = {.violation = &res->violation, .out = out};
	bool found = res->violation.nops && trace_each_line(trace_fd, false, classify, &x) >= 0 &&
		     choose(&x.flags, res->judged ? 1 : END_OF_RUN);

	if (found)
		trace_each_line(trace_fd, false, print, &x);
	buf_clear(&x.flags);
	return found;
}
