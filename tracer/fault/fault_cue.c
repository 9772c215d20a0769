/*
 * The triggers of run/config/plan/fault_trigger.h: lines, SDK events, the start and end of other faults, syscall
 * counts, and lags. A fault that waits here has no timer on the virtual clock, because guests and the scheduler can
 * observe timers.
 */
#include "base/mem.h"
#include "run/config/plan/fault_selector.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/fault_journal.h"
#include "tracer/fault/online/online.h"
#include "tracer/fault/survey.h"

#include <string.h>

void fault_postpone(struct faults *fs, struct fault *f, int64_t until_ns)
{
	f->later_ns = until_ns;
	list_add_tail(&fs->later, &f->in_later);
}

bool fault_is_idle(const struct fault *f)
{
	return f->state == FAULT_WAITING && list_empty(&f->in_due) && list_empty(&f->in_later);
}

bool fault_lags(const struct fault *f)
{
	return f->spec.trigger.lag_ns && !f->armed;
}

void fault_triggered(struct faults *fs, struct fault *f)
{
	if (fault_lags(f))
		fault_postpone(fs, f, vclock_add(fault_now(fs), f->spec.trigger.lag_ns));
	else
		list_add_tail(&fs->due, &f->in_due);
}

/* ---- times and syscall counts ---- */

static bool counts_syscalls(const struct fault *f)
{
	return f->spec.trigger.type == TRIGGER_SYSCALL && !f->cues;
}

int64_t fault_reckon_later(struct faults *fs)
{
	int64_t next = VCLOCK_NEVER;

	fs->next_syscall = UINT64_MAX;
	list_each(f, &fs->later, struct fault, in_later) {
		next = MIN(next, f->later_ns);
		if (counts_syscalls(f))
			fs->next_syscall = MIN(fs->next_syscall, f->spec.trigger.syscall);
	}
	return next;
}

static bool is_due(const struct faults *fs, const struct fault *f)
{
	return counts_syscalls(f) ? fs->s->hash.calls >= f->spec.trigger.syscall : f->later_ns <= fault_now(fs);
}

bool fault_take_later(struct faults *fs)
{
	struct fault *first = NULL;

	list_each(f, &fs->later, struct fault, in_later)
		if (is_due(fs, f) && (!first || f->later_ns < first->later_ns))
			first = f;
	if (!first)
		return false;
	list_del(&first->in_later);
	if (first->state == FAULT_ACTIVE) {
		fault_end(fs, first);
	} else if (counts_syscalls(first)) {
		first->cues++;
		fault_triggered(fs, first);
	} else {
		list_add_tail(&fs->due, &first->in_due);
	}
	return true;
}

/* ---- triggers that recur ---- */

/*
 * Returns whether a line or event from origin `o` counts for the fault's trigger. With on=, only the nodes named there
 * count. Without it, a fault that names its node ignores the other targets.
 */
static enum fault_match match_source(const struct faults *fs, const struct fault *f, const struct fault_origin *o)
{
	const struct fault_spec *spec = &f->written;
	const int node = fault_param_index(spec->kind, "node", 4);
	const char *name = node < 0 ? NULL : spec->val[node].text;
	enum fault_match is_target;

	if (spec->on)
		return o->node ? fault_match_name(fs, f, spec->on, o) : FAULT_MISSES;
	if (!o->node || !name || selector_used(name) || spec->trigger.type == TRIGGER_START_OF ||
	    spec->trigger.type == TRIGGER_END_OF || !strcmp(name, o->node->name) || !o->node->index)
		return FAULT_MATCHES;
	is_target = fault_match_target(fs, f, o);
	if (is_target == FAULT_UNKNOWN)
		return FAULT_UNKNOWN;
	return is_target == FAULT_MATCHES ? FAULT_MISSES : FAULT_MATCHES;
}

enum fault_match fault_match_text(const struct faults *fs, const struct fault *f, const struct fault_origin *o,
				  const char *path, const char *text, bool is_event)
{
	const struct fault_trigger *t = &f->spec.trigger;
	enum fault_match match;

	if (t->type != (is_event ? TRIGGER_EVENT : TRIGGER_OUTPUT))
		return FAULT_MISSES;
	if (is_event ? strcmp(t->text, text) != 0 : t->log && !(path && fault_path_fits(t->log, path)))
		return FAULT_MISSES;
	match = match_source(fs, f, o);
	return match == FAULT_MISSES || is_event || !regexec(&f->regex, text, 0, NULL, 0) ? match : FAULT_MISSES;
}

bool fault_cue(struct faults *fs, struct fault *f, struct node *source)
{
	const char *why = fault_forbidden_for(fs, f);

	if (why) {
		if (!f->cues)
			f->suppressed = why;
		return false;
	}
	if (!f->cues)
		f->suppressed = NULL;
	if (!fault_when_is(&f->spec.when, ++f->cues) || !fault_is_idle(f) || f->armed || f->awaits_node)
		return false;
	if (source && (!fault_takes_part(fs, source, f->spec.kind) ||
		       (!source->index && (f->spec.kind->flags & KIND_NODES_ONLY))))
		source = NULL;
	f->source = source;
	f->caller_tid = source && fs->s->current ? fs->s->current->thread->tid : 0;
	fault_triggered(fs, f);
	fault_reckon(fs);
	return true;
}

static bool awaits_more(const struct fault *f)
{
	return f->cues < f->spec.when.last;
}

static void cue_by_text(struct faults *fs, struct node *n, const char *path, const char *text, bool is_event)
{
	const struct fault_origin origin = {.node = n};

	if (fs->journal)
		fault_journal_text(fs, n, path, text, is_event);
	list_each(f, &fs->cued, struct fault, in_cued)
		if (awaits_more(f) && fault_match_text(fs, f, &origin, path, text, is_event) == FAULT_MATCHES)
			fault_cue(fs, f, n);
}

void fault_line(struct sim *s, struct node *n, const char *path, const char *line)
{
	if (!s->faults)
		return;
	if (s->faults->npatterns)
		fault_note_line(s->faults, n, line);
	if (!path) { /* only some runs see the lines of log files */
		online_line(s->faults, n, line);
		survey_line(s, n, line);
	}
	cue_by_text(s->faults, n, path, line, false);
}

void fault_event(struct sim *s, struct node *n, const char *name)
{
	if (s->faults)
		cue_by_text(s->faults, n, NULL, name, true);
}

void fault_announce(struct faults *fs, const struct fault *of, enum trigger_type type)
{
	const struct fault_origin origin = {.node = of->node};

	list_each(f, &fs->cued, struct fault, in_cued)
		if (f->spec.trigger.type == type && awaits_more(f) && !strcmp(f->spec.trigger.text, of->spec.id) &&
		    match_source(fs, f, &origin) == FAULT_MATCHES)
			fault_cue(fs, f, NULL);
}

void fault_await_trigger(struct faults *fs, struct fault *f)
{
	const struct fault_trigger *t = &f->spec.trigger;

	if (t->type == TRIGGER_SYSCALL) {
		fault_postpone(fs, f, VCLOCK_NEVER);
		return;
	}
	if (fault_trigger_has_regex(t))
		ENSURE(!regcomp(&f->regex, t->text, REG_EXTENDED | REG_NOSUB));
	fs->npatterns += t->type == TRIGGER_OUTPUT;
	list_add_tail(&fs->cued, &f->in_cued);
}
