/*
 * Races between processes: one syscall is late, by -max-stall. The classes are the syscalls of a forked child before
 * its exec, and the file changes of nodes that fork. Such a delay is a stall (engine/threads/stall.h), and its trigger
 * is the explanation.
 */
#include "search/hunt/generator.h"

#include "base/array.h"
#include "base/mem.h"
#include "engine/threads/stall.h"

#include <stdlib.h>
#include <string.h>

struct late_class {
	const struct event_class *cls;
	int64_t at_ns[OBSERVED_SAMPLES]; /* the times of some of the class's syscalls after start-up */
	unsigned n, tries;
	bool was_late;
};

struct syscall_search {
	struct hunt_context *h;
	struct late_class *v;
	size_t n;
};

/*
 * Returns the class with the times of its sampled syscalls after start-up. Earlier ones are left out, because scripts
 * sleep while their servers start.
 */
static struct late_class late_class_of(const struct observed *seen, const struct event_class *cls)
{
	const bool has_later = cls->after_startup.count;
	const struct occurrence *sample = has_later ? cls->after_startup.sample : cls->sample;
	struct late_class late = {.cls = cls};

	for (uint64_t i = 0; i < MIN(has_later ? cls->after_startup.count : cls->sampled, (uint64_t)OBSERVED_SAMPLES);
	     i++)
		if (sample[i].time_ns > seen->run.startup.time_ns)
			late.at_ns[late.n++] = sample[i].time_ns;
	return late;
}

static bool may_be_late(const struct hunt_context *h, unsigned node)
{
	const struct observed_node *n = &h->profile.seen.node[node];

	return node ? kind_set_has(n->kinds, kind_named("delay")) : !plan_exempts(&h->options->faults.plan, n->name);
}

static bool is_wanted(const struct hunt_context *h)
{
	if (h->focus)
		return stall_of(NULL, h->focus->find.plan).kind == STALL_SYSCALL;
	return hunt_allows_delay(h, "delay") && !plan_lookup(&h->options->faults.plan, STALL_SYSCALL_ID);
}

static void *create(struct hunt_context *h, const struct run_result *first)
{
	const struct observed *seen = &h->profile.seen;
	struct syscall_search *ss = xnew(struct syscall_search);
	uint64_t forks = 0;

	ss->h = h;
	for (const struct event_class *cls = seen->cls; is_wanted(h) && cls < seen->cls + seen->run.nclasses; cls++)
		if (cls->kind == EVENT_CHILD && may_be_late(h, cls->node) && late_class_of(seen, cls).n)
			forks |= 1ULL << cls->node;
	for (const struct event_class *cls = seen->cls; cls < seen->cls + seen->run.nclasses; cls++) {
		const bool is_file = (cls->kind <= EVENT_SYNC || cls->kind == EVENT_DRIVER_FILE) && *cls->text;
		const struct late_class late = late_class_of(seen, cls);

		if ((forks >> cls->node & 1) && (is_file || cls->kind == EVENT_CHILD) && late.n)
			ARRAY_APPEND(ss->v, ss->n, late);
	}
	return ss;
}

/*
 * Returns a number that orders the classes of syscalls to delay, lowest first. The least tried class is first. Among
 * equals, the syscalls of a server's forked children precede file changes, and those of the driver's children are last,
 * because most of them are only a shell's.
 */
static unsigned rank_of(const struct late_class *late)
{
	return 3 * late->tries + (late->cls->kind != EVENT_CHILD ? 1 : late->cls->node ? 0 : 2);
}

/* Returns the least tried class that has a syscall at or after `from_ns`, or NULL. */
static struct late_class *next_class(const struct syscall_search *ss, int64_t from_ns)
{
	struct late_class *best = NULL;

	for (struct late_class *late = ss->v; late < ss->v + ss->n; late++)
		for (unsigned i = 0; i < late->n; i++)
			if (late->at_ns[i] >= from_ns && (!best || rank_of(late) < rank_of(best)))
				best = late;
	return best;
}

/*
 * Returns WORK_NONE if the run cannot get a delay of one syscall at or after t->from_ns. Otherwise returns WORK_NEW if
 * a class of such syscalls is untried, and WORK_STALE if all are tried. In a retest, whose find then has such a delay,
 * it returns WORK_URGENT.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct syscall_search *ss = self;
	const struct late_class *next = next_class(ss, t->from_ns);

	if (!next || !recipe_room_for_stall(t, ss->h->max_stall_ns))
		return WORK_NONE;
	if (ss->h->focus)
		return WORK_URGENT;
	return next->tries ? WORK_STALE : WORK_NEW;
}

/*
 * Adds a fault that delays one syscall of the least tried class. The fault begins just after the previous syscall, so
 * that it cannot hit an earlier one.
 */
static bool add(void *self, struct recipe *t)
{
	struct syscall_search *ss = self;
	struct late_class *late = next_class(ss, t->from_ns);
	struct fault_spec fault = fault_spec_of("delay");
	const bool leads = t->lead == &syscall_generator;
	unsigned i = leads ? late->tries++ : (unsigned)rng_below(&ss->h->rng, late->n);

	while (late->at_ns[i % late->n] < t->from_ns)
		i++;
	memcpy(fault.id, STALL_SYSCALL_ID, sizeof STALL_SYSCALL_ID);
	fault_spec_put_text(&fault, "node", ss->h->profile.seen.node[late->cls->node].name);
	fault_spec_put_text(&fault, "call", late->cls->call);
	if (*late->cls->text)
		fault_spec_put_text(&fault, "path", late->cls->text);
	fault_spec_put(&fault, "at", late->at_ns[i % late->n] - MAX(ss->h->options->cfg.call_cost_ns, (int64_t)1));
	fault_spec_put(&fault, "when", 1);
	stall_set_fault_length(&fault, recipe_room_for_stall(t, ss->h->max_stall_ns));
	if (leads) {
		recipe_repeat(t, ss->h->profile.seed, fault.at_ns);
		t->first_fault_ns = fault.at_ns;
		*(size_t *)(t->state = xnew(size_t)) = (size_t)(late - ss->v);
	}
	plan_insert(&t->plan, t->plan.n, &fault);
	return true;
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	if (t->lead == &syscall_generator && plan_had_effect(plan_lookup(t->applied, STALL_SYSCALL_ID)))
		((struct syscall_search *)self)->v[*(const size_t *)t->state].was_late = true;
	return 0;
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct syscall_search *ss = self;
	size_t late = 0;

	for (size_t i = 0; i < ss->n; i++)
		late += ss->v[i].was_late;
	if (late)
		strvec_addf(&scope->tested, "a late syscall of a forked process or at a file: %zu of %zu classes", late,
			    ss->n);
}

static void destroy(void *self)
{
	free(((struct syscall_search *)self)->v);
	free(self);
}

const struct hunt_generator syscall_generator = {
	.name = "syscalls",
	.dimension = DIMENSION_STALLS,
	.create = create,
	.work = work,
	.add = add,
	.learn = learn,
	.describe = describe,
	.destroy = destroy,
};
