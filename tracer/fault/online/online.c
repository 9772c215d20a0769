#include "tracer/fault/online/online.h"

#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "run/behaviour.h"
#include "tracer/fault/fault_engine.h"

#include <stdio.h>

enum { LEAST_ODDS = 4 }; /* a syscall is chosen with a probability of at most one in this number */

void online_begin(struct online *o, struct fault *entry, const char *calls)
{
	struct online **last = &entry->fs->online;

	o->entry = entry;
	o->history.from_ns = sim_elapsed_ns(entry->fs->s);
	ENSURE(callset_parse(calls, &o->calls, &(struct err){0}) == 0);
	while (*last)
		last = &(*last)->next;
	*last = o;
}

int64_t online_setting(const struct online *o, const char *name)
{
	return fault_spec_number(&o->entry->spec, name);
}

bool online_choose_by_setting(struct online *o, const char *chance)
{
	return (int64_t)rng_below(&o->entry->rng, 1000000) < online_setting(o, chance);
}

bool online_choose_by_class(struct online_classes *all, uint64_t cls, int64_t mean, struct rng *r)
{
	const uint64_t count = map_increment(&all->counts, cls);
	const uint64_t odds = (uint64_t)mean * all->counts.len * count / ++all->total;

	return !rng_below(r, MAX(odds, (uint64_t)LEAST_ODDS));
}

static bool is_spent(const struct online *o)
{
	return o->made >= online_setting(o, "count");
}

void online_call(struct faults *fs, struct call *c)
{
	for (struct online *o = fs->online; o && sim_node_of(fs->s, c->proc)->index; o = o->next) {
		struct call_place place;

		if (!callset_has(&o->calls, c->nr) || is_spent(o))
			continue;
		call_place_note(&o->history, c, &place);
		/* The requests of one io_submit can have the same time, and since= selects only the first of those. */
		if (!c->aio || (place.is_first_now && run_has(fs->s->cfg, BEHAVIOUR_GENERATORS_SEE_AIO)))
			o->call(o, c, &place);
	}
}

void online_line(struct faults *fs, const struct node *n, const char *line)
{
	for (struct online *o = fs->online; o && n; o = o->next)
		if (o->line)
			o->line(o, n, line);
}

bool online_may_hit(const struct online *o, const struct node *n, const struct fault_kind *k)
{
	return n && n->index && n->up && fault_takes_part(o->entry->fs, n, k) && !dependency_is_starting(n);
}

/*
 * Returns whether an outage of kind `k` would take more nodes down than max_down allows. Every outage is treated like a
 * pause of `n`, because the groups of a partition are settled only when it starts.
 */
static bool exceeds_max_down(const struct faults *fs, struct node *n, const struct fault_kind *k)
{
	return (k->flags & KIND_DOWN) && fault_exceeds_max_down(fs, n);
}

struct fault *online_add(struct online *o, struct fault_spec *spec, struct call *c, const struct call_place *place)
{
	struct faults *fs = o->entry->fs;
	struct node *n = sim_node_of(fs->s, c->proc);
	struct fault *f = NULL;

	if (!is_spent(o) && !exceeds_max_down(fs, n, spec->kind)) {
		snprintf(spec->id, sizeof spec->id, "%.50s.%u", o->entry->spec.id, ++o->made);
		fault_spec_put_text(spec, "call", c->row->name);
		if (*place->pattern)
			fault_spec_put_text(spec, "path", place->pattern);
		if (place->peer)
			fault_spec_put_text(spec, "peer", place->peer);
		if (!fault_kind_has(spec->kind, "node"))
			fault_spec_put_text(spec, "on", n->name);
		fault_spec_put(spec, "since", place->since_ns);
		spec->restarts_when_quiet = o->entry->spec.restarts_when_quiet && fault_kind_restarts_nodes(spec->kind);
		ENSURE(fault_spec_check(spec, &(struct err){0}) == 0);
		f = fault_add_spec(fs, spec);
		rng_init(&f->rng, fs->s->seed, f->spec.id); /* use the present seed, as after a reseed */
		fault_did(o->entry, EFFECT_FAULTS_CHOSEN, 1);
	}
	fault_spec_clear(spec);
	return f;
}

void online_end_within(struct fault *f, int64_t ns)
{
	if (!f || f->state != FAULT_ACTIVE || f->ends_ns - fault_now(f->fs) <= ns)
		return;
	fault_spec_put(&f->spec, "for", fault_now(f->fs) + ns - f->first_ns);
	timer_cancel(&f->fs->s->kern.clock, &f->timer);
	fault_ends_in(f->fs, f, ns);
}
