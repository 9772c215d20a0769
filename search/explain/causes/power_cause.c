/* Explains the power losses of the smallest run: names the missing sync, proves it, and tries the file systems. */
#include "base/parse/json_get.h"
#include "base/mem.h"
#include "fsfaults/crash.h"
#include "fsfaults/selector.h"
#include "run/result.h"
#include "search/explain/causes/explanation.h"

#include <stdlib.h>
#include <string.h>

/*
 * Returns whether `op` is more likely to have caused the failure than `shown`, an older operation of the same sort on
 * the same files.
 */
static bool is_likelier(const struct shrinker *s, const json_t *op, const json_t *shown)
{
	const char *failed = s->failure.node;
	const bool on_failed = !strcmp(json_text_at(op, "node"), failed),
		   is_directory = json_object_get(op, "directory");

	if (on_failed != !strcmp(json_text_at(shown, "node"), failed))
		return on_failed;
	/* A directory takes its files along, and a temporary file beside it has the same class. */
	if (is_directory != (json_object_get(shown, "directory") != NULL))
		return is_directory;
	/* The program got past the earlier power loss. */
	return json_number_at(op, "lost_ns") > json_number_at(shown, "lost_ns");
}

static void add_to_class(const struct explanation *x, json_t *classes, const json_t *op)
{
	const struct shrinker *s = x->s;
	json_t *shown = json_object_get(classes, json_text_at(op, "class"));
	const int64_t count = json_number_at(shown, "count") + 1;

	if (!shown || is_likelier(s, op, shown)) {
		shown = json_deep_copy(op);
		/* Among needless faults, the crash may not matter. */
		if (x->blames_no_recovery || (!s->fewest_faults && !loss_follows_crash_at_sync(op, s->best.plan)))
			json_object_del(shown, "before_crash");
		json_object_set_new(classes, json_text_at(op, "class"), shown);
	}
	json_object_set_new(shown, "count", json_integer(count));
}

/* ---- the remedy ---- */

/*
 * Returns a copy of the best run with -durable rules that sync the disk operations in x->needed. With `all_lost`, each
 * power loss discards all that it can.
 */
static struct candidate remedied(const struct explanation *x, bool all_lost)
{
	struct candidate c = shrinker_copy(x->s);

	c.cfg.disk = x->disk;
	shrinker_add_remedy(x->s, shrinker_hold(x->s, remedy_for_classes(x->needed)), &c);
	plan_each(entry, c.plan)
		if (all_lost && is_plain_power_loss(&entry->spec))
			set_plain_state(&entry->spec, EVERYTHING_LOST);
	return c;
}

static enum probe_result with_remedy(const struct explanation *x, bool all_lost, json_t **losses)
{
	const struct candidate c = remedied(x, all_lost);

	return probe_candidate(x->s, &c, losses);
}

/*
 * Adds -durable rules to x->needed, because the run still fails with the present ones and loses the operations in
 * `losses`. It adds rules for all of those, and then removes each that is not needed. Returns the result of the run
 * with the rules that remain. If the run fails even with all of them, it adds none.
 */
static enum probe_result widen_remedy(struct explanation *x, bool all_lost, const json_t *losses)
{
	const size_t before = json_object_size(x->needed);
	json_t *added = json_object(), *op;
	enum probe_result outcome = FAILS_ALIKE;
	const char *class;

	for (size_t i = 0; i < json_array_size(losses); i++) {
		op = json_array_get(losses, i);
		if (*json_text_at(op, "class") && !json_object_get(x->needed, json_text_at(op, "class")))
			add_to_class(x, added, op);
	}
	json_object_update(x->needed, added);
	if (json_object_size(added))
		outcome = with_remedy(x, all_lost, NULL);
	json_object_foreach(added, class, op)
	{
		enum probe_result without;

		json_object_del(x->needed, class);
		if (!is_avoided(outcome))
			continue;
		without = json_object_size(x->needed) > before ? with_remedy(x, all_lost, NULL) : FAILS_ALIKE;
		if (is_avoided(without))
			outcome = without;
		else
			json_object_set(x->needed, class, op);
		if (without == NOT_RUN)
			json_object_set_new(op, "untested", json_true());
	}
	json_decref(added);
	return outcome;
}

/*
 * Replaces the lost operations that are blamed for the failure (x->culprits) by those that the remedy had to sync
 * (x->needed), after testing whether the first of these is still needed. That the remedy had to be extended shows that
 * the blamed operations were not the fewest.
 */
static void correct_culprits(struct explanation *x)
{
	json_t *first = json_incref(json_object_iter_value(json_object_iter(x->needed)));
	enum probe_result without;

	json_object_del(x->needed, json_text_at(first, "class"));
	without = with_remedy(x, false, NULL);
	if (is_avoided(without))
		x->with_remedy = without;
	else
		json_object_set(x->needed, json_text_at(first, "class"), first);
	json_decref(first);
	if (without == NOT_RUN) /* the budget has ended, so the remedy is not known to be better */
		return;
	json_decref(x->culprits);
	x->culprits = json_copy(x->needed);
}

/*
 * Returns the iterator of the first culprit that the program was not about to sync, or else of the first one. If a
 * failure needs several losses, a sync of any of them prevents it, but the program may have all the others already.
 */
static void *likeliest_culprit(const struct explanation *x)
{
	for (void *it = json_object_iter(x->culprits); it; it = json_object_iter_next(x->culprits, it))
		if (!loss_is_at_own_sync(json_object_iter_value(it), x->s->best.plan))
			return it;
	return json_object_iter(x->culprits);
}

/*
 * Finds the -durable rules that remove the failure, and stores the result of the run with them in x->with_remedy. The
 * failure needs all the lost operations that shrinking has left, so it starts with the rule for one of them. If a
 * random policy chooses the losses, it takes the rules for all, because any sync changes the policy's choices, and a
 * pass with only some would prove nothing.
 */
static void prove_remedy(struct explanation *x)
{
	void *first = likeliest_culprit(x);
	json_t *losses;

	if (x->is_random) {
		json_object_update(x->needed, x->culprits);
		x->with_remedy = with_remedy(x, false, NULL);
		return;
	}
	json_object_set(x->needed, json_object_iter_key(first), json_object_iter_value(first));
	x->with_remedy = with_remedy(x, false, &losses);
	if (x->with_remedy == FAILS_ALIKE) {
		x->with_remedy = widen_remedy(x, false, losses);
		if (is_avoided(x->with_remedy))
			correct_culprits(x);
	}
	json_decref(losses);
}

/* Removes the mark by which the culprits would get the advice to sync after a restart. */
static void stop_blaming_recovery(struct explanation *x)
{
	x->blames_no_recovery = true;
	for (void *it = json_object_iter(x->culprits); it; it = json_object_iter_next(x->culprits, it))
		json_object_del(json_object_iter_value(it), "before_crash");
}

/*
 * Calls prove_remedy() with a sync after the restart if a crash came before the lost operation's sync. It falls back on
 * a sync after the operation if that does not help, or if the failure does not need the recovery to see the operation.
 */
static void choose_and_prove_remedy(struct explanation *x)
{
	bool blames_recovery = false, needs_recovery = true;

	for (void *it = json_object_iter(x->culprits); it; it = json_object_iter_next(x->culprits, it)) {
		const json_t *op = json_object_iter_value(it);

		if (!loss_needs_sync_in_recovery(op))
			continue;
		blames_recovery = true;
		needs_recovery =
			needs_recovery && !x->s->tear_needs_no_sync &&
			!fails_without_recovery(x->s, op, shrinker_hold(x->s, remedy_for_classes(x->culprits)));
	}
	if (!needs_recovery)
		stop_blaming_recovery(x);
	prove_remedy(x);
	if (blames_recovery && needs_recovery && x->with_remedy == FAILS_ALIKE && !shrinker_spent(x->s)) {
		stop_blaming_recovery(x);
		json_object_clear(x->needed);
		prove_remedy(x);
	}
}

/*
 * Tries the remedy with power losses that discard all unsynced operations, and adds -durable rules to it if the run
 * still fails. The smallest loss hides other operations whose loss has the same effect, such as the directory entry of
 * an unsynced file.
 */
static void complete_remedy(struct explanation *x)
{
	json_t *losses;

	if (with_remedy(x, true, &losses) == FAILS_ALIKE)
		widen_remedy(x, true, losses);
	json_decref(losses);
}

/*
 * Adds -durable rules to the remedy until it also prevents the failure on -disk posix, and marks the rules that only
 * posix needs. The run had failed there before it was moved to ext4, where one sync also makes other operations
 * durable.
 */
static void complete_remedy_on_posix(struct explanation *x)
{
	json_t *before = json_copy(x->needed), *op;
	const char *class;

	x->disk = DISK_POSIX;
	complete_remedy(x);
	json_object_foreach(x->needed, class, op)
	{
		if (!json_object_get(before, class))
			json_object_set_new(op, "needs_posix", json_true());
	}
	json_decref(before);
}

/* ---- file systems and stacks ---- */

/*
 * Returns a copy of the best run on another file system. With `only_own_syncs`, it lacks the -durable rules. `portion`
 * is as for lose_of_writes(), or NULL for the losses of the best run.
 */
static struct candidate with_file_system(struct shrinker *s, enum disk_profile profile, bool only_own_syncs,
					 const char *portion)
{
	struct candidate c = shrinker_copy(s);

	c.cfg.disk = profile;
	if (only_own_syncs)
		shrinker_keep_own_syncs(s, &c);
	plan_each(entry, c.plan) {
		if (!is_plain_power_loss(&entry->spec))
			continue;
		/* A policy would choose an unrelated state here, and those of posix one that is impossible. */
		if (loses_at_random(&entry->spec) && !s->inexact_losses)
			lose_as_before(&entry->spec, s->losses);
		else if (fault_spec_number(&entry->spec, "policy") > 1 + DISK_PREFIX)
			fault_spec_drop(&entry->spec, "policy|state");
		if (portion)
			lose_of_writes(&entry->spec, s->losses, portion);
	}
	return c;
}

static enum probe_result on_file_system(struct shrinker *s, enum disk_profile profile, bool only_own_syncs,
					const char *portion)
{
	const struct candidate c = with_file_system(s, profile, only_own_syncs, portion);

	return probe_candidate(s, &c, NULL);
}

/*
 * Tests on each simulated file system whether losing the same operations causes the failure, and stores the results in
 * x->on. posix needs no run, because it allows every state of the others. The runs lack the remedies of earlier finds,
 * whose syncs would also save the lost operation. A hunt stops once the run fails on ext4.
 */
static void try_file_systems(struct explanation *x)
{
	x->on[DISK_POSIX] = x->on[x->s->best.cfg.disk] = FAILS_ALIKE;
	for (enum disk_profile profile = 0; profile < DISK_PROFILES; profile++)
		if (x->on[profile] == NOT_RUN && !(x->s->guide && x->on[DISK_EXT4] == FAILS_ALIKE))
			x->on[profile] = on_file_system(x->s, profile, true, NULL);
}

/*
 * Repeats, with the remedies of earlier finds, each file system on which the run failed in another way. Without those
 * remedies, an earlier find may have ended the run first.
 */
static void retry_file_systems(struct explanation *x)
{
	for (enum disk_profile profile = 0; profile < DISK_PROFILES; profile++)
		if (x->on[profile] == FAILS_OTHERWISE && json_array_size(x->s->o->cfg.durable))
			x->on[profile] = on_file_system(x->s, profile, false, NULL);
}

static bool may_leave_zeros(const struct explanation *x)
{
	for (void *it = json_object_iter(x->culprits); it; it = json_object_iter_next(x->culprits, it))
		if (!strncmp(json_object_iter_key(it), "write:", 6))
			return run_has(&x->s->o->cfg, BEHAVIOUR_EXT4_ZEROS);
	return false;
}

/*
 * If the failure has not shown on ext4, tries the states in which a lost write leaves zeros, while the file keeps its
 * name and size. One state does not rule those out, so nothing is claimed of ext4 unless all of them have run.
 */
static void try_ext4_zeros(struct explanation *x)
{
	static const char *const portions[] = {"tail-data", "data", "head"};
	enum probe_result *on_ext4 = &x->on[DISK_EXT4];

	for (size_t i = 0; i < ARRAY_LEN(portions) && is_avoided(*on_ext4) && may_leave_zeros(x); i++)
		*on_ext4 = on_file_system(x->s, DISK_EXT4, true, portions[i]);
}

static void take_stacks(struct explanation *x)
{
	struct candidate c = shrinker_copy(x->s);
	json_t *losses, *op;
	const char *class;

	c.cfg.disk_stacks = shrinker_hold(x->s, json_array());
	json_object_foreach(x->culprits, class, op)
	{
		json_array_append(c.cfg.disk_stacks, json_object_get(op, "number"));
		c.cfg.until_ns = MAX(c.cfg.until_ns, json_number_at(op, "lost_ns") + 1);
	}
	probe_candidate(x->s, &c, &losses);
	for (size_t i = 0; i < json_array_size(losses); i++) {
		const json_t *again = json_array_get(losses, i);

		op = json_object_get(x->culprits, json_text_at(again, "class"));
		if (op && json_object_get(again, "stack"))
			json_object_set(op, "stack", json_object_get(again, "stack"));
	}
	json_decref(losses);
}

/* ---- the pass ---- */

static bool has_fault(const struct shrinker *s, const char *kind)
{
	plan_each(entry, s->best.plan)
		if (!strcmp(entry->spec.kind->name, kind) && plan_had_effect(entry))
			return true;
	return false;
}

/* Returns whether the sync of a blamed operation has failed. A chain can also have lost such writes without harm. */
static bool has_failed_sync(struct shrinker *s)
{
	const json_t *op;

	for (size_t next = 0; (op = power_culprit(s, &next));)
		if (json_object_get(op, "fsync_failed"))
			return true;
	return false;
}

/*
 * Adds the cause for operations that were lost after a failed or lying fsync. It tries no remedy, because -durable
 * would bypass the broken sync, and so recommend a sync that the program already has.
 */
static void explain_broken_sync(struct explanation *x)
{
	struct cause *cause;

	take_stacks(x);
	cause = explanation_add_cause(x, "broken-sync");
	explanation_say_operations(x, cause, false);
	cause_say_as(cause, PART_FIX,
		     has_fault(x->s, "fsync-lie")
			     ? "no sync helps while fsync-lie makes syncs do nothing"
			     : "another sync does not help: after a failed fsync, the data must be written again");
}

/*
 * Compares the sync that has made the run pass with those of the earlier finds, and returns the answer of
 * shrinker_compare(). A sync for lost operations that were not reduced is no name of a cause yet.
 */
static enum cause_news compare_sync(const struct explanation *x)
{
	struct shrinker *s = x->s;
	const struct causes others = s->causes;
	struct explanation named = *x;
	enum cause_news news;

	if (!s->guide || s->tear_needs_no_sync || x->with_remedy != PASSES || !s->fewest_losses)
		return CAUSE_IS_NEW;
	s->causes = (struct causes){};
	named.neighbours.passed_before = true;
	explanation_say_proof(&named, explanation_add_cause(x, "missing-sync"));
	news = shrinker_compare(s, false);
	causes_clear(&s->causes);
	s->causes = others;
	return news;
}

static void explain_missing_sync(struct explanation *x)
{
	const bool torn = x->s->tear_needs_no_sync;
	struct cause *cause;

	/* Make the runs, the most important first, because the budget may end at any time. */
	x->has_budget = !shrinker_spent(x->s);
	choose_and_prove_remedy(x);
	x->s->has_untried_remedy |= !x->s->fewest_losses && json_object_size(x->needed) > 1;
	compare_sync(x);
	try_file_systems(x);
	x->s->needs_posix &= x->on[DISK_EXT4] == NOT_RUN; /* otherwise the cause says it */
	take_stacks(x);
	if (!torn && is_avoided(x->with_remedy))
		complete_remedy(x);
	if (!torn && is_avoided(x->with_remedy) && x->s->o->cfg.disk == DISK_POSIX && x->disk != DISK_POSIX)
		complete_remedy_on_posix(x);
	retry_file_systems(x);
	try_ext4_zeros(x);
	x->neighbours.passed_before = compare_sync(x) != CAUSE_IS_NEW; /* the remedy may have grown */
	if (!torn && x->with_remedy == PASSES && !x->neighbours.passed_before)
		x->neighbours = try_neighbours(x->s, shrinker_hold(x->s, remedy_for_classes(x->needed)));
	/* Write the cause. */
	cause = explanation_add_cause(x, torn                         ? "torn-operation"
					 : is_avoided(x->with_remedy) ? "missing-sync"
								      : "lost-operation");
	explanation_say_operations(x, cause, !torn && is_avoided(x->with_remedy));
	if (torn)
		cause_say_as(cause, PART_FIX,
			     "no sync helps: the power can fail before the sync, so recovery must expect this state");
	if (torn && x->is_random && has_several_culprits(x->s))
		cause_say_as(cause, PART_FIX,
			     "that is shown only for the torn operation; a sync of another lost one may help");
	explanation_say_proof(x, cause);
	explanation_say_file_systems(x, cause);
}

static void explain_crash(struct shrinker *s)
{
	unsigned faults = 0;
	struct cause *cause;

	plan_each(entry, s->best.plan) {
		if (!strcmp(entry->spec.kind->name, "power") && !is_plain_power_loss(&entry->spec))
			return;
		if (plan_mattered(entry))
			faults += MAX(entry->outcome.applied, 1U);
	}
	if (!has_fault(s, "crash") && !has_fault(s, "power"))
		return;
	cause = causes_add(&s->causes, "crash");
	cause_say(cause, "needs %sno lost operation, so no sync helps", faults == 1 ? "only the crash and " : "");
	cause_show(cause, PART_SCOPE,
		   "an fsync would not fix it: the test also fails when simrun keeps every write to a file");
}

/*
 * Removes a file's resize from `culprits`, the lost operations that are blamed for the failure, if a later write to
 * that file is among them too. Such a file needs one sync, after the write. A sync after the truncation would only make
 * the empty file durable.
 */
static void drop_resizes_before_writes(json_t *culprits)
{
	const char *class;
	json_t *op;
	void *next;

	json_object_foreach_safe(culprits, next, class, op)
	{
		char *writes = xasprintf("write%s", strchr(class, ':'));
		const json_t *write = json_object_get(culprits, writes);

		if (!strncmp(class, "resize:", 7) && write &&
		    json_number_at(write, "number") > json_number_at(op, "number"))
			json_object_del(culprits, class);
		free(writes);
	}
}

/* Returns a new explanation of the best run, with the lost operations that are blamed for its failure. */
static struct explanation blame_losses(struct shrinker *s)
{
	struct explanation x = {.s = s, .disk = s->best.cfg.disk, .culprits = json_object(), .needed = json_object()};
	const json_t *op;

	for (size_t next = 0; (op = power_culprit(s, &next));) {
		add_to_class(&x, x.culprits, op);
		x.is_random |= loses_at_random(&plan_lookup(s->best.plan, json_text_at(op, "fault"))->spec);
	}
	drop_resizes_before_writes(x.culprits);
	return x;
}

static bool has_broken_sync(struct shrinker *s)
{
	return has_fault(s, "fsync-lie") || has_failed_sync(s);
}

void power_compare_sync(struct shrinker *s)
{
	struct explanation x = blame_losses(s);

	if (json_object_size(x.culprits) && !has_broken_sync(s)) {
		x.has_budget = true;
		choose_and_prove_remedy(&x);
		compare_sync(&x);
	}
	json_decref(x.culprits);
	json_decref(x.needed);
}

void pass_power_cause(struct shrinker *s)
{
	struct explanation x = blame_losses(s);

	s->needs_posix &= !may_leave_zeros(&x); /* pass_disk() has tried no state with zeros */
	if (!json_object_size(x.culprits)) {
		if (s->had_power_loss && !json_array_size(s->losses))
			explain_crash(s);
	} else if (has_broken_sync(s)) {
		explain_broken_sync(&x);
	} else {
		explain_missing_sync(&x);
	}
	json_decref(x.culprits);
	json_decref(x.needed);
}
