#include "tracer/observe/sender.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/line_template.h"
#include "binary/code/debug_frames.h"
#include "netsim/net.h"
#include "run/result/conversation/conversation.h"
#include "symptom/printed.h"
#include "tracer/core/sim.h"
#include "tracer/debug/goroutines.h"
#include "tracer/debug/thread_stack.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

enum { ALIKE_MAX = 100, SINCE_FAULT_MAX = 2000, TOTAL_MAX = 6000, TRIES = 4, GOROUTINES_MAX = 200, HEAD_BYTES = 48 };
enum { CALLERS_SHOWN = 3 };

struct sending_process {
	unsigned stacks;
	bool has_lines;
	uint64_t goroutines_at;
};

/* ---- Go's HTTP client writes in one goroutine, while its caller waits in another ---- */

static bool has_function(const struct stack *stack, const char *name)
{
	for (size_t i = 0; i < stack->n; i++)
		if (stack->v[i].function && !strcmp(stack->v[i].function, name))
			return true;
	return false;
}

struct callers {
	struct buf location;
	bool differ;
};

/* Clears the stack. */
static void add_if_caller(struct callers *c, struct stack *stack)
{
	struct buf location = {0};

	if (has_function(stack, "net/http.(*persistConn).roundTrip")) {
		stack_program_lines(stack, &location);
		c->differ |= !location.len || (c->location.len && strcmp(c->location.data, location.data) != 0);
		buf_clear(&c->location);
		c->location = location;
	}
	stack_clear(stack);
}

static void add_thread(struct sim *s, struct task *t, struct callers *c)
{
	struct stack stack = {0};
	struct raw_stack raw;
	struct goroutine g;

	raw_stack_take(s, t, &raw);
	if (raw.goroutine && goroutine_of_system_stack(t, raw.goroutine, &g))
		goroutine_stack(s, t, &g, &stack);
	else
		raw_stack_symbolise(&raw, &stack);
	raw_stack_clear(&raw);
	add_if_caller(c, &stack);
}

/* Nothing cheap ties a caller to its connection, so all callers must agree. Returns the number of stacks taken. */
static unsigned find_http_caller(struct sim *s, struct task *t, struct sending_process *p, struct buf *out)
{
	struct goroutine *all;
	const size_t n = goroutines_off_threads(s, t, &p->goroutines_at, &all);
	struct callers c = {.differ = n > GOROUTINES_MAX};
	unsigned stacks = 0;

	for (; stacks < n && !c.differ; stacks++) {
		struct stack stack = {0};

		goroutine_stack(s, t, &all[stacks], &stack);
		add_if_caller(&c, &stack);
	}
	map_each(&s->kern.threads, i) {
		struct thread *other = s->kern.threads.vals[i];

		if (other->proc == t->thread->proc && other != t->thread && thread_task(other))
			add_thread(s, thread_task(other), &c);
	}
	if (!c.differ && c.location.len)
		buf_adds(out, c.location.data);
	buf_clear(&c.location);
	free(all);
	return stacks;
}

/* ---- any program ---- */

/* An unknown release has only the frames of Node.js and its libuv, which are not the program's. */
static bool is_of_node_js(const struct stack *stack)
{
	for (size_t i = 0; i < stack->n; i++)
		if (!fnmatch("node::@(LibuvStreamWrap|UDPWrap|SpinEventLoop)*", stack->v[i].function ?: "",
			     FNM_EXTMATCH))
			return true;
	return false;
}

static uint64_t kind_of_write(const struct node *from, const char *data, size_t n)
{
	char head[HEAD_BYTES + 1] = "", shape[sizeof head];

	for (size_t i = 0; data && i < MIN(n, (size_t)HEAD_BYTES); i++)
		head[i] = isalnum((unsigned char)data[i]) ? data[i] : ' ';
	return XXH3_64bits_withSeed(shape, line_template(shape, sizeof shape, head), node_index(from));
}

static struct sending_process *process_of(struct senders *all, const struct proc *proc)
{
	const uint64_t key = (uint64_t)proc->pid << 32 | proc_host(proc)->execs;

	if (!map_get(&all->processes, key))
		map_put(&all->processes, key, xnew(struct sending_process));
	return map_get(&all->processes, key);
}

/* Runners print a test's failure long after it, so only stacks show when the next test began. */
static void note_test(struct sim *s, struct senders *all, const struct node *from, const struct stack *stack)
{
	struct captures name;

	for (size_t i = stack->n; i--;) {
		const struct stack_frame *f = &stack->v[i];

		if (!f->own || !f->function || !strcasestr(f->function, "test") ||
		    !text_matches(f->function, "(^|\\.)([Tt]est[^.]+)(\\.func[0-9.]+)?$", &name))
			continue;
		if (!all->ntests || strcmp(all->tests[all->ntests - 1].function, name.group[2]) != 0)
			ARRAY_APPEND(all->tests, all->ntests,
				     (struct sending_test){sim_elapsed_ns(s), s->nodes[node_index(from)]->name,
							   xstrdup(name.group[2])});
		return;
	}
}

static bool is_sender(const struct task *t, const struct node *from)
{
	return t && t->in_call && (!t->call.aio || t->call.aio->in_submission) && !t->thread->proc->doomed &&
	       node_index(t->thread->proc->node) == node_index(from);
}

static bool may_take_stack(struct senders *all, uint64_t kind)
{
	return all->since_fault < SINCE_FAULT_MAX && all->total < TOTAL_MAX &&
	       map_increment(&all->alike, kind) <= ALIKE_MAX;
}

char *sender_location(struct sim *s, struct senders *all, const struct node *from, const char *data, size_t n)
{
	struct task *t = s->current;
	struct sending_process *p;
	struct stack stack = {0};
	struct buf location = {0};
	unsigned stacks = 1;
	bool is_javascript;

	if (!is_sender(t, from))
		return NULL;
	p = process_of(all, t->thread->proc);
	if (p->stacks >= TRIES && !p->has_lines)
		return NULL;
	if (!may_take_stack(all, kind_of_write(from, data, n)))
		return xstrdup(TALK_SOURCE_OMITTED);
	is_javascript = thread_javascript_stack(s, t, &stack);
	if (!is_javascript)
		thread_stack(s, t, &stack);
	stack_use_debug_files(&stack);
	if (is_javascript)
		stack_javascript_lines(&stack, &location);
	else if (has_function(&stack, "net/http.(*persistConn).writeLoop"))
		stacks += find_http_caller(s, t, p, &location);
	else if (!is_of_node_js(&stack))
		stack_program_lines(&stack, &location);
	p->stacks++;
	p->has_lines |= is_javascript || location.len || stack.goroutine || (stack.n && stack.v[stack.n - 1].managed);
	all->since_fault += stacks;
	all->total += stacks;
	note_test(s, all, from, &stack);
	stack_clear(&stack);
	return location.data;
}

const char *sender_callers(struct sim *s, struct senders *all, const struct node *from, const char *data, size_t n)
{
	struct stack stack = {0};
	struct buf names = {0};

	if (!is_sender(s->current, from) || !may_take_stack(all, kind_of_write(from, data, n) + n))
		return "";
	all->since_fault++;
	all->total++;
	if (!thread_javascript_stack(s, s->current, &stack))
		thread_stack(s, s->current, &stack);
	stack_use_debug_files(&stack);
	for (size_t i = 0; i < stack.n; i++)
		if (stack.v[i].own) {
			(stack.v[i].function ? stack_frame_name : stack_frame_short)(&stack.v[i], &names);
			buf_addc(&names, '\n');
		}
	stack_clear(&stack);
	return names.data ?: "";
}

/* The length of the lines with which all callers of the node's messages begin; 0 if those never differ. */
static size_t wrappers_of(const struct conversation *c, const char *node)
{
	const char *first = NULL;
	size_t shared = SIZE_MAX;

	for (const struct talk_event *e = c->v; e < c->v + c->n; e++) {
		size_t n = 0;

		if (e->from != node || !e->callers || !*e->callers || !strcmp(first = first ?: e->callers, e->callers))
			continue;
		for (size_t i = 0; first[i] == e->callers[i] && first[i + 1] && e->callers[i + 1]; i++)
			n = first[i] == '\n' ? i + 1 : n;
		shared = MIN(shared, n);
	}
	return shared == SIZE_MAX ? 0 : shared;
}

void senders_drop_wrappers(struct sim *s, const struct conversation *c)
{
	for (unsigned i = 0; i < s->nnodes; i++) {
		const size_t wrappers = wrappers_of(c, s->nodes[i]->name);

		for (struct talk_event *e = c->v; e < c->v + c->n; e++) {
			const char *at =
				e->from == s->nodes[i]->name && e->callers && *e->callers ? e->callers + wrappers : "";
			struct buf text = {0};

			for (unsigned n = 0; *at && n < CALLERS_SHOWN; at += strcspn(at, "\n") + 1)
				buf_addf(&text, "%s%.*s", n++ ? " < " : "", (int)strcspn(at, "\n"), at);
			e->callers = text.data ?: e->callers;
		}
	}
}

void senders_renew(struct senders *all)
{
	map_clear(&all->alike);
	all->since_fault = 0;
}

void senders_clear(struct senders *all)
{
	map_each(&all->processes, i)
		free(all->processes.vals[i]);
	for (size_t i = 0; i < all->ntests; i++)
		free((char *)(uintptr_t)all->tests[i].function);
	free(all->tests);
	map_clear(&all->processes);
	map_clear(&all->alike);
	*all = (struct senders){};
}
