/*
 * Failing and full disks. Errors at random times would nearly all hit the log's writes, so most are aimed at one class
 * of syscalls, and each class is as likely as the next.
 */
#include "search/hunt/faults/draft_parts.h"

#include "base/mem.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <stdio.h>
#include <string.h>

enum { AIMED_PERCENT = 70, REPEATS_MAX = 3, RECOVERY_NTH_MAX = 4 };

/* The run without faults has no recovery, so the classes of one are not known. */
static const char *const recovery_calls[] = {
	"open+openat",
	"read+pread64+readv+preadv",
	"write+pwrite64+writev+pwritev",
	"rename+renameat+renameat2+ftruncate+truncate+unlink+unlinkat",
};

/* Most programs stop when an open or a rename fails. -faults or a pin may have turned the rule off. */
static bool fails_any_call(const struct draft *d, unsigned kind, unsigned node)
{
	const struct fault_setting *set = &d->options->kind[kind];
	const int then = fault_param_index(&fault_kinds[kind], "then", strlen("then"));

	return kind == kind_named("disk-error") && profile_checks_node(d->profile, node) &&
	       (!set->param[then].set || set->param[then].lo.n);
}

static bool can_fail(const struct draft *d, unsigned kind, const struct event_class *cls)
{
	struct callset own, call;
	bool is_own = false;

	if (cls->kind > EVENT_SYNC || !*cls->text || !cls->sampled)
		return false;
	if (fails_any_call(d, kind, cls->node))
		return cls->kind == EVENT_FILE;
	ENSURE(!callset_parse(fault_kinds[kind].calls, &own, &(struct err){0}));
	ENSURE(!callset_parse(cls->call, &call, &(struct err){0}));
	for (unsigned i = 0; i < FAULT_CALL_WORDS; i++)
		is_own |= (own.bits[i] & call.bits[i]) != 0;
	return is_own;
}

static bool is_free_to_aim(const struct draft *d, unsigned kind)
{
	return !d->options->kind[kind].calls && !d->options->kind[kind].path;
}

static uint64_t sort_of(unsigned kind, const struct event_class *cls)
{
	return mix_word(mix_text(cls->id, "error"), kind);
}

/* A stop after the last phase without faults would go unchecked. */
struct trigger draft_aim_disk_error(const struct draft *d, unsigned kind, unsigned node)
{
	const struct observed *seen = &d->profile->seen;
	const int64_t last_ns = profile_checks_node(d->profile, node) ? seen->node[node].checked_ns : seen->run.last_ns;
	const bool aims = is_free_to_aim(d, kind) && percent_chance(d->rng, AIMED_PERCENT);
	struct trigger t = {.node = -1, .time_ns = rng_range(d->rng, seen->run.first_ns, last_ns)};
	const struct event_class *chosen = NULL;
	double total = 0;

	t.time_ns = MAX(t.time_ns / NS_PER_US * NS_PER_US, seen->run.first_ns);
	for (const struct event_class *cls = seen->cls; aims && cls < seen->cls + seen->run.nclasses; cls++) {
		struct occurrence at;

		if (cls->node != node || !can_fail(d, kind, cls))
			continue;
		at = draft_choose_sample(d, cls);
		if (at.time_ns <= last_ns &&
		    weighted_offer(d->rng, &total, 1 / (double)(1 + map_count(d->tries, sort_of(kind, cls))))) {
			chosen = cls;
			t = trigger_of_event(cls, at);
		}
	}
	if (!chosen)
		return t;
	map_increment(d->tries, sort_of(kind, chosen));
	t.step = 1;
	if (kind == kind_named("disk-full") || percent_chance(d->rng, 30)) /* a short write needs its retry to fail */
		t.last = t.nth + (uint64_t)draw_magnitude(d->rng, 1, REPEATS_MAX);
	return t;
}

void draft_add_recovery_error(struct draft *d, unsigned kind, const struct chosen_fault *restart, const char *id)
{
	const struct trigger at_file = draft_aim_disk_error(d, kind, restart->node);
	struct chosen_fault f = {.kind = kind, .node = restart->node};
	struct fault_spec *spec;

	f.when = (struct trigger){.node = -1, .time_ns = restart->when.time_ns, .at_end = true};
	snprintf(f.when.other, sizeof f.when.other, "%s", id);
	f.duration_ns = d->profile->seen.run.startup.time_ns + draft_brief_ns(d);
	draft_add_fault(d, &f);
	if (!fails_any_call(d, kind, f.node) || !is_free_to_aim(d, kind))
		return;
	spec = &d->trial->plan.v[d->trial->plan.n - 1].spec;
	fault_spec_put_text(spec, "call", recovery_calls[rng_below(d->rng, ARRAY_LEN(recovery_calls))]);
	if (*at_file.text && percent_chance(d->rng, 60)) {
		const uint64_t nth = (uint64_t)draw_magnitude(d->rng, 1, RECOVERY_NTH_MAX);

		fault_spec_drop(spec, "p");
		fault_spec_put_text(spec, "path", at_file.text);
		spec->trigger.has_nth = true;
		spec->trigger.nth = (struct fault_when){nth, nth, 1};
		fault_entry_obey(spec, d->options, d->rng);
	}
}
