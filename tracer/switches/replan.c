/*
 * Gives a branch other switches than its snapshot had. Counting passes does not change a run, so a switch can be
 * removed until it parks a thread. It can be added if it would not have counted a pass yet. A thread
 * profile can be added, removed or replaced before the time at which it begins.
 */
#include "base/mem.h"
#include "tracer/core/maps.h"
#include "tracer/hooks/state.h"
#include "tracer/sandbox/files.h"
#include "tracer/switches/profile.h"

#include <fcntl.h>
#include <unistd.h>

static bool same_json(const json_t *a, const json_t *b)
{
	return a == b || json_equal(a, b);
}

static bool same_switches(const struct run_config *a, const struct run_config *b)
{
	return (!json_array_size(a->switches) && !json_array_size(b->switches)) || same_json(a->switches, b->switches);
}

static bool same_plan(const struct run_config *a, const struct run_config *b)
{
	return same_switches(a, b) && same_json(a->thread_profile, b->thread_profile);
}

/* Whether a run with this thread profile, which may be NULL, has so far been one without. */
static bool has_profiled_nothing(const struct sim *s, const json_t *options)
{
	const struct sync_past *past = &s->preempt->past;
	const enum profile_purpose purpose = thread_profile_purpose(options);

	return !options ||
	       ((purpose == PROFILE_SEARCH || purpose == PROFILE_CALM) && patches_cooperate(s) &&
		json_integer_value(json_object_get(options, "from_ns")) >= MAX(past->slice_ns, past->race_ns));
}

/* The index of an equal switch in the list, or its size. */
static size_t index_in(const json_t *list, const json_t *wanted)
{
	size_t i = 0;

	while (i < json_array_size(list) && !json_equal(json_array_get(list, i), wanted))
		i++;
	return i;
}

static bool patches_code(const struct switch_spec *spec)
{
	return spec->at == SWITCH_AT_CODE && !switch_place_is_hooked(&spec->place);
}

/* A thread that was preempted in a busy loop might be elsewhere with another patch in that loop. */
static bool may_move_preemption(const struct sim *s, const struct switch_spec *spec)
{
	return patches_code(spec) && s->preempt->sites_needed;
}

static bool has_counted_nothing(const struct sim *s, const struct switch_spec *spec)
{
	const struct sync_past *past = &s->preempt->past;

	switch (spec->at) {
	case SWITCH_AT_START:
		return spec->from_ns >= past->start_ns;
	case SWITCH_AT_STEP:
	case SWITCH_AT_CLOCK_READ:
		return spec->from_ns >= past->slice_ns;
	case SWITCH_AT_WAKE:
		return spec->from_ns >= past->wake_ns;
	case SWITCH_AT_EXIT: /* it counts after the time slice, and the snapshot comes at least one step later */
		return !past->race_ns || spec->from_ns >= past->slice_ns;
	case SWITCH_AT_CODE:
		if (switch_place_is_hooked(&spec->place))
			return spec->from_ns >= past->race_ns || !sites_were_passed(s, &spec->place);
		if (may_move_preemption(s, spec))
			return false;
		/* The points of -preempt avoid the bytes that a switch has patched. */
		return s->cfg->preempt == PREEMPT_OFF ? spec->from_ns >= past->race_ns : !past->race_ns;
	case SWITCH_AT_ACCESS:
		break;
	}
	return spec->from_ns >= past->race_ns;
}

/* The passes since the counters were loaded are not in `seen`, but none of them was due. */
static bool can_remove(const struct sim *s, const struct switch_state *w)
{
	return w->seen < w->spec.pass && !w->asked && !may_move_preemption(s, &w->spec) &&
	       (!patches_code(&w->spec) || s->cfg->preempt == PREEMPT_OFF || !s->preempt->past.race_ns);
}

/* A thread that is parked at a point refers to it by its number. */
static bool threads_are_free(const struct sim *s)
{
	list_each(p, &s->kern.proc_list, struct proc, in_kern)
		list_each(t, &p->threads, struct thread, in_proc)
			if (thread_task(t)->preempt->sync.repass)
				return false;
	return true;
}

/* A jump that a meter has taken over cannot be removed. In older runs, any switch turns meters off. */
static bool meters_need_switches(const struct sim *s)
{
	list_each(p, &s->kern.proc_list, struct proc, in_kern) {
		const struct preempt_proc *own = proc_host(p) ? proc_host(p)->preempt : NULL;

		for (unsigned m = 0; own && m < own->meters.n; m++) {
			if (!patches_cooperate(s))
				return true;
			for (unsigned i = 0; own->sync && i < own->sync->npatches; i++)
				if (own->sync->patch[i].window && own->sync->patch[i].at == own->meters.v[m].at)
					return true;
		}
	}
	return false;
}

enum branch_answer sync_replan_check(struct sim *s, const struct run_config *cfg)
{
	const struct sync_state *y = s->preempt->sync;
	const json_t *present = s->cfg->switches;
	const size_t n = json_array_size(cfg->switches);
	bool usable;

	if (same_plan(cfg, s->cfg))
		return BRANCH_STARTS;
	/* A profile observes the switches' points, so it does not survive a change of them either. */
	if (!has_profiled_nothing(s, cfg->thread_profile) || !has_profiled_nothing(s, s->cfg->thread_profile))
		return BRANCH_TOO_LATE;
	usable = !cfg->draws && threads_are_free(s) && !meters_need_switches(s);
	for (size_t i = 0; usable && i < json_array_size(present); i++)
		usable = index_in(cfg->switches, json_array_get(present, i)) < n || can_remove(s, &y->switches[i]);
	for (size_t i = 0; usable && i < n; i++) {
		const json_t *wanted = json_array_get(cfg->switches, i);
		const bool kept = index_in(present, wanted) < json_array_size(present);
		struct switch_spec spec;

		usable = !switch_spec_read(wanted, &spec, &(struct err){0}) &&
			 ((kept && index_in(cfg->switches, wanted) == i) || has_counted_nothing(s, &spec));
		/* The branch would set a breakpoint in place of a jump, and the profile would see the sites behind it.
		 */
		usable = usable && !(cfg->thread_profile && patches_code(&spec) && s->parked_in_code);
	}
	return usable ? BRANCH_STARTS : BRANCH_TOO_LATE;
}

static void keep_counts(struct sync_state *y, const json_t *list, const struct sync_state *old, const json_t *old_list)
{
	for (size_t i = 0; i < y->nswitches; i++) {
		const size_t k = index_in(old_list, json_array_get(list, i));

		if (k == old->nswitches)
			continue;
		y->switches[i] = old->switches[k];
		y->switches[i].points = 0;
		y->switches[i].counting = false;
	}
}

/* The old state is not freed: it is shared with the snapshot, and freeing would copy its pages. */
void sync_replan(struct sim *s, const struct run_config *before)
{
	struct sync_state *old = s->preempt->sync, *y;

	if (old)
		old->replanned = false;
	if (same_plan(before, s->cfg))
		return;
	y = json_array_size(s->cfg->switches) || s->cfg->thread_profile ? sync_state_new(s) : NULL;
	if (y && y->profile)
		profile_adopt_threads(y->profile, s);
	if (old) {
		switch_settle(s);
		list_each(p, &s->kern.proc_list, struct proc, in_kern)
			if (p->nthreads)
				switch_unpatch(thread_task(proc_main_thread(p)));
	}
	if (old && y) {
		keep_counts(y, s->cfg->switches, old, before->switches);
		y->files = old->files;
		for (struct sync_file *file = y->files; file; file = file->next)
			file->located = false;
	}
	/* Threads that have watchpoints lose them in jit_slice(), which needs the state. */
	s->preempt->sync = y || !s->preempt->watches ? y : sync_state_new(s);
	for (size_t i = 0; y && i < y->nswitches; i++) {
		s->preempt->watches |= y->switches[i].spec.at == SWITCH_AT_ACCESS;
		y->replanned |=
			y->switches[i].spec.at == SWITCH_AT_CODE && !switch_place_is_hooked(&y->switches[i].spec.place);
	}
}

bool sync_patch_again(struct sim *s, struct task *t)
{
	struct sync_state *y = s->preempt->sync;
	struct maps it;

	if (!y || !y->replanned || !proc_host(t->thread->proc)->vdso)
		return false;
	y->int3_only = s->parked_in_code;
	maps_open(&it, s->host_proc, t->tid);
	while (maps_next(&it)) {
		const bool is_code = it.m.perm[2] == 'x' && it.m.perm[3] == 'p' && it.m.path[0] == '/';
		const int fd = is_code ? view_open(it.m.path, O_PATH | O_CLOEXEC) : -1;

		if (fd < 0)
			continue;
		sync_mapped(s, t, fd, it.m.off, it.m.hi - it.m.lo, it.m.lo);
		close(fd);
	}
	maps_close(&it);
	y->int3_only = false;
	return true;
}
