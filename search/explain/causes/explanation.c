#include "search/explain/causes/explanation.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/prefix.h"
#include "base/text.h"
#include "fsfaults/crash.h"
#include "fsfaults/selector.h"
#include "run/result.h"

#include <stdlib.h>
#include <string.h>

enum { CLASSES_SHOWN = 4 };

bool is_avoided(enum probe_result outcome)
{
	return outcome == PASSES || outcome == RECOVERS || outcome == FAILS_OTHERWISE;
}

static int by_text(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

json_t *remedy_for_classes(json_t *classes)
{
	struct strvec names = {0};
	json_t *rules = json_array();

	for (void *it = json_object_iter(classes); it; it = json_object_iter_next(classes, it))
		strvec_addf(&names, "%s%s",
			    loss_needs_sync_in_recovery(json_object_iter_value(it)) ? DURABLE_AT_RESTART : "",
			    json_object_iter_key(it));
	if (names.n)
		qsort(names.v, names.n, sizeof *names.v, by_text);
	for (size_t i = 0; i < names.n; i++)
		json_array_append_new(rules, json_string(names.v[i]));
	strvec_clear(&names);
	return json_pack("{s:o}", "durable", rules);
}

static bool needs_posix(const json_t *op)
{
	return json_object_get(op, "needs_posix");
}

bool has_several_culprits(const struct shrinker *s)
{
	size_t next = 0;

	power_culprit(s, &next);
	return power_culprit(s, &next) != NULL;
}

void explanation_say_operations(const struct explanation *x, struct cause *cause, bool sync_helps)
{
	const char *class;
	json_t *op;
	size_t shown = 0, untested = 0;

	/* The first few of many are mostly harmless, and a reader would take them for the cause. */
	if (json_object_size(x->culprits) > CLASSES_SHOWN && (x->is_random || !x->s->fewest_losses)) {
		cause_say_as(
			cause, PART_CAUSE,
			"%zu kinds of operation were lost, which " CAUSE_FILE " lists; which matter is not known%s",
			json_object_size(x->culprits), x->s->fewest_losses ? "" : "; shrink the run again to find out");
		return;
	}
	json_object_foreach(x->culprits, class, op) if (shown++ < CLASSES_SHOWN)
		loss_say(cause, shown > 1 ? "and " : "", op, sync_helps && json_object_get(x->needed, class));
	json_object_foreach(x->needed, class, op)
	{
		if (json_object_get(op, "untested"))
			untested++;
		else if (!json_object_get(x->culprits, class) && shown++ < CLASSES_SHOWN)
			loss_say(cause,
				 needs_posix(op) ? "on posix it can also fail because " : "it can also fail because ",
				 op, true);
	}
	if (shown > CLASSES_SHOWN)
		cause_say_as(cause, PART_CAUSE, "and %zu more kinds of operation, which " CAUSE_FILE " lists",
			     shown - CLASSES_SHOWN);
	if (untested) {
		cause_say(cause, "%zu of the rules below may not be needed; shrink the run again to find out",
			  untested);
		cause_show(
			cause, PART_NOTE,
			"simrun also synced %zu other kind%s of operation; shrink the run again to see if that matters",
			untested, untested == 1 ? "" : "s");
	}
	if (!has_several_culprits(x->s))
		return;
	if (!x->s->fewest_losses)
		cause_say_as(cause, PART_NOTE,
			     "not all of these operations may matter; shrink the run again to find the fewest");
	else if (x->is_random)
		cause_say_as(cause, PART_NOTE,
			     "not all of these operations may matter: lose= cannot describe this state of the disk");
}

void explanation_say_proof(const struct explanation *x, struct cause *cause)
{
	const char *syncs = !is_avoided(x->with_remedy)       ? "a sync"
			    : json_object_size(x->needed) > 1 ? "these syncs"
							      : "this sync";
	static const char *const results[] = {
		[NOT_RUN] = "not proved: no run got a verdict with",
		[FAILS_ALIKE] = "no sync is known to help: it also fails with",
		[PASSES] = "passes with",
		[RECOVERS] = "has too few operations for a pass, but does not fail with",
		[FAILS_OTHERWISE] = "fails in another way with",
	};
	json_t *remedy = remedy_for_classes(x->needed);
	const json_t *rules = json_object_get(remedy, "durable");
	struct buf options = {0}, key = {0};

	for (size_t i = 0; i < json_array_size(rules); i++) {
		const char *rule = json_string_value(json_array_get(rules, i));
		const char *class = text_after(rule, DURABLE_AT_RESTART) ?: rule;

		buf_adds(&options, " -durable ");
		shell_quote(&options, rule);
		/* A run on ext4 must get the same key. */
		if (is_avoided(x->with_remedy) && !needs_posix(json_object_get(x->needed, class)))
			strvec_add(&cause->places, class);
	}
	if (cause->places.n)
		qsort(cause->places.v, cause->places.n, sizeof *cause->places.v, by_text);
	for (size_t i = 0; i < cause->places.n; i++)
		buf_addf(&key, "%s %s", i ? "" : "durable", cause->places.v[i]);
	if (x->s->tear_needs_no_sync && x->has_budget && is_avoided(x->with_remedy))
		buf_adds(&options, " (unlike a sync, that also prevents tearing)");
	cause_say(cause, "%s%s",
		  x->has_budget ? results[x->with_remedy] : "not proved: the shrink ended before a run with",
		  options.data);
	cause->proved = x->with_remedy == PASSES;
	cause->is_unverified = cause->proved && !x->s->tear_needs_no_sync && !neighbours_pass(&x->neighbours);
	if (cause->is_unverified)
		neighbours_say_doubt(cause, &x->neighbours, syncs);
	else
		loss_show_proof(cause, x->with_remedy, syncs, x->has_budget, x->s->tear_needs_no_sync);
	if (is_avoided(x->with_remedy)) {
		cause->remedy = json_incref(remedy);
		cause->key = xstrdup(key.data);
	}
	json_decref(remedy);
	buf_clear(&options);
	buf_clear(&key);
}

/*
 * Appends a list such as "ext4, xfs and posix" of the file systems on which the run fails, or with `failing` false, of
 * those on which it does not. Returns their names as a new array.
 */
static json_t *add_file_systems(const struct explanation *x, bool failing, const char *last_word, struct buf *out)
{
	json_t *names = json_array();

	for (enum disk_profile profile = 0; profile < DISK_PROFILES; profile++)
		if (failing ? x->on[profile] == FAILS_ALIKE : is_avoided(x->on[profile]))
			json_array_append_new(names, json_string(disk_profile_name(profile)));
	for (size_t i = 0, n = json_array_size(names); i < n; i++)
		buf_addf(out, "%s%s",
			 !i          ? ""
			 : i + 1 < n ? ", "
				     : last_word,
			 json_string_value(json_array_get(names, i)));
	return names;
}

static bool has_restart_after(const struct shrinker *s, const json_t *op)
{
	const char *node = json_text_at(op, "node");
	const int64_t lost_ns = json_number_at(op, "lost_ns");

	for (size_t i = 0; i < json_array_size(s->rounds); i++) {
		const json_t *round = json_array_get(s->rounds, i);

		if (!strcmp(json_text_at(round, "node"), node) && json_number_at(round, "at_ns") > lost_ns)
			return true;
	}
	plan_each(entry, s->best.plan) {
		const char *target = plan_target(entry);

		if (fault_kind_has(entry->spec.kind, "downtime") && plan_fired_at(entry) > lost_ns &&
		    (!target || !strcmp(target, node)))
			return true;
	}
	return false;
}

/*
 * Returns whether the lost operation may matter only because the node then creates its file again, and a later restart
 * interrupts that. pass_before_sync() cannot always show this: it tries one point, and no fault fires during set-up.
 */
static bool may_only_repeat_creation(const struct explanation *x)
{
	const json_t *op = json_object_iter_value(json_object_iter(x->culprits));

	return x->s->fewest_faults && json_object_size(x->culprits) == 1 &&
	       !strcmp(json_text_at(op, "selector"), "create") && has_restart_after(x->s, op);
}

/* Says which of the real file systems show the failure. The strict model of POSIX is named only if none does. */
static void show_file_systems(const struct explanation *x, struct cause *cause)
{
	struct buf failing = {0}, avoiding = {0}, untried = {0};

	for (enum disk_profile profile = 0; profile < DISK_POSIX; profile++) {
		struct buf *list = x->on[profile] == FAILS_ALIKE ? &failing
				   : is_avoided(x->on[profile])  ? &avoiding
								 : &untried;

		if (list == &untried && profile == DISK_EXT4 && x->s->needs_posix) /* pass_disk() has tried it */
			continue;
		buf_addf(list, "%s%s", list->len ? ", " : "", disk_profile_name(profile));
	}
	cause_show(cause, PART_SCOPE, "reproduced on %s%s%s%s%s%s%s",
		   failing.len ? "simulated " : "a simulated file system that guarantees no more than POSIX",
		   failing.len ? failing.data : "", avoiding.len ? "; this power loss does not cause it on " : "",
		   avoiding.len ? avoiding.data : "", untried.len ? "; simrun has not yet tried its models of " : "",
		   untried.len ? untried.data : "",
		   cause->needs_posix ? "; to ignore such failures, omit -disk posix" : "");
	buf_clear(&failing);
	buf_clear(&avoiding);
	buf_clear(&untried);
}

void explanation_say_file_systems(const struct explanation *x, struct cause *cause)
{
	struct buf failing = {0}, others = {0};
	json_t *possible = add_file_systems(x, true, " and ", &failing);
	json_t *not_seen = add_file_systems(x, false, " or ", &others);

	cause->needs_posix =
		json_array_size(possible) == 1 && is_avoided(x->on[DISK_EXT4]) && !may_only_repeat_creation(x);
	loss_say_scope(cause, failing.data, others.len ? others.data : NULL, json_array_size(possible) < DISK_PROFILES);
	show_file_systems(x, cause);
	if (may_only_repeat_creation(x))
		cause_say_as(
			cause, PART_SCOPE,
			"a restart follows this loss, so a crash during the first creation may be enough, on any file system");
	json_object_set_new(cause->details, "possible_on", possible);
	json_object_set_new(cause->details, "not_seen_on", not_seen);
	buf_clear(&failing);
	buf_clear(&others);
}

struct cause *explanation_add_cause(const struct explanation *x, const char *kind)
{
	struct cause *cause = causes_add(&x->s->causes, kind);
	json_t *ops = json_array(), *all = json_copy(x->needed), *op;
	const char *class;

	json_object_update(all, x->culprits);
	json_object_foreach(all, class, op) json_array_append(ops, op);
	cause->details = json_pack("{s:o}", "operations", ops);
	json_decref(all);
	return cause;
}
