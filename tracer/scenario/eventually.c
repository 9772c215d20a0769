#include "tracer/scenario/eventually.h"

#include "base/list.h"
#include "base/mem.h"
#include "run/config/scenario.h"
#include "tracer/scenario/sdk.h"
#include "tracer/scenario/stage.h"
#include "tracer/core/sim.h"

#include <stdlib.h>
#include <string.h>

/* One that somebody waits for. */
struct awaited {
	struct awaited *next;
	struct timer over;
	struct sim *s;
	int pid;
	uint64_t stream;
	char *message, *location;
	int64_t within_ns;
};

static void forget(struct awaited **at)
{
	struct awaited *a = *at;

	*at = a->next;
	timer_cancel(&a->s->kern.clock, &a->over);
	free(a->message);
	free(a->location);
	free(a);
}

/* The one that such a message is about: of the process itself, or, where each line comes from another one, of its node. */
static struct awaited **find(struct sender *from, const char *message)
{
	struct awaited **same_node = NULL;

	for (struct awaited **at = &from->s->sdk->awaited; *at; at = &(*at)->next) {
		if ((*at)->stream != sdk_stream(from->s, from->p) || strcmp((*at)->message, message) != 0)
			continue;
		if ((*at)->pid == from->p->pid)
			return at;
		if (!same_node)
			same_node = at;
	}
	return same_node;
}

static bool held_up(const struct proc *p)
{
	list_each(t, &p->threads, struct thread, in_proc)
		if (thread_may_run(t))
			return false;
	return true;
}

static void on_over(struct timer *t)
{
	struct awaited *a = container_of(t, struct awaited, over), **at = &a->s->sdk->awaited;
	struct sender from = {.s = a->s, .p = proc_find(&a->s->kern, a->pid)};
	struct buf b = {0};
	char within[32], after[32];

	if (from.p && !from.p->doomed && held_up(from.p)) {
		timer_arm(&a->s->kern.clock, t, vclock_add(a->s->kern.clock.now_ns, a->within_ns), on_over);
		return;
	}
	if (from.p && !from.p->doomed) {
		duration_print(a->within_ns, within, sizeof within);
		duration_print(vclock_add(a->within_ns, a->within_ns), after, sizeof after);
		sdk_begin_text(&from, &b);
		buf_addf(&b, "%s: not true within %s: the condition has not returned after %s", a->message, within, after);
		sdk_add_place(&b, a->location);
		sdk_blame(&from, CLASS_LIVENESS, a->message, &b);
	}
	while (*at != a)
		at = &(*at)->next;
	forget(at);
}

/* A property is reached when somebody begins to wait for it. */
static struct property *reached(struct sender *from, const char *message, const char *location, const char *within)
{
	struct property *p = property_note(&from->s->sdk->props, PROP_EVENTUALLY, message, location);
	struct buf b = {0};

	stage_checked(from->s, from->p);
	if (!p->reached) {
		p->reached = true;
		sdk_begin_text(from, &b);
		buf_addf(&b, "eventually \"%s\", within %s", message, within);
		sdk_trace(from, "property", &b);
	}
	return p;
}

void eventually_begins(struct sender *from, const char *message, const char *location, int64_t within_ns)
{
	struct awaited *a = xnew(struct awaited);
	char within[32];

	duration_print(within_ns, within, sizeof within);
	reached(from, message, location, within);
	*a = (struct awaited){.next = from->s->sdk->awaited, .s = from->s, .pid = from->p->pid, .stream = sdk_stream(from->s, from->p),
			      .message = xstrdup(message), .location = location ? xstrdup(location) : NULL, .within_ns = within_ns};
	from->s->sdk->awaited = a;
	within_ns = MAX(within_ns, (int64_t)0);
	timer_arm(&a->s->kern.clock, &a->over, vclock_add(vclock_add(a->s->kern.clock.now_ns, within_ns), within_ns), on_over);
}

void eventually_ends(struct sender *from, const char *message, const char *location, int64_t within_ns, bool condition)
{
	struct awaited **at = find(from, message);
	struct buf b = {0};
	struct property *p;
	char within[32];

	if (at)
		forget(at);
	duration_print(within_ns, within, sizeof within);
	p = reached(from, message, location, within);
	p->was_true |= condition;
	sdk_begin_text(from, &b);
	if (condition) {
		buf_addf(&b, "eventually \"%s\" is true", message);
		sdk_trace(from, "property", &b);
	} else {
		buf_addf(&b, "%s: not true within %s", message, within);
		sdk_add_place(&b, location);
		sdk_blame(from, CLASS_LIVENESS, message, &b);
	}
}
