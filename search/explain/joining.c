#include "search/explain/joining.h"

#include "base/mem.h"
#include "run/result.h"
#include "search/explain/shrink/losses.h"
#include "search/explain/fit.h"
#include "search/explain/runs.h"
#include "search/explain/finds/signature.h"

/* Returns the failure that is being examined. Any further run may move the groups and invalidate the pointer. */
static const struct failure *symptom(const struct exam *x)
{
	return &x->tr->finds.groups.v[x->group].failure;
}

/* ---- by a remedy ---- */

/*
 * Repeats the run with lose= in place of the random choices of its power losses, and returns whether it still has the
 * symptom. With `on_ext4`, the run has no remedies, so any failure counts, because an earlier find may hide the
 * symptom.
 */
static bool fails_with_same_losses(const struct exam *x, bool on_ext4)
{
	struct run_result res;
	bool fails;

	triage_probe(x->tr, (struct probe_request){.dir = x->t->dir, .disks = &x->t->res.disks, .on_ext4 = on_ext4},
		     &res);
	fails = outcome_of(&res) == OUTCOME_FAILED && (on_ext4 || failure_shown_by(symptom(x), &res));
	run_result_clear(&res);
	return fails;
}

/*
 * Repeats the run with the find's remedy, and returns whether it passes. If the find already has this symptom, it is
 * enough that the run fails in another way. `disks` is as in struct probe_request.
 */
static bool remedy_helps(const struct exam *x, const struct find *find, const struct buf *disks)
{
	struct run_result res;
	bool helps;

	triage_probe(x->tr, (struct probe_request){.dir = x->t->dir, .remedy = find->avoidance.remedy, .disks = disks},
		     &res);
	helps = outcome_of(&res) == OUTCOME_PASSED ||
		(find_has_group(find, x->group) && outcome_of(&res) == OUTCOME_FAILED &&
		 !failure_shown_by(symptom(x), &res));
	run_result_clear(&res);
	return helps;
}

/*
 * Returns whether a run may join a find with another symptom just because the find's remedy makes it pass. A remedy
 * changes the timing and the random choices, so a run can pass by luck. That is likely if a switch is involved, so such
 * a run must be shrunk first.
 */
static bool may_join_unshrunk(const struct exam *x, const struct find *find)
{
	return x->may_shrink && !find->pin && find_proved_cause(find) && !failure_names_its_cause(symptom(x)) &&
	       !((find->ingredients | ingredients_of_run(x->t)) & INGREDIENT_SWITCH);
}

/*
 * Makes runs with the find's remedy, and returns whether they show that the failure has the find's cause. A sync
 * changes the choices of a random power loss, so the remedy is tried against the losses that the run had. If lose=
 * cannot describe those, a pass is weak evidence, and suffices only for a symptom that the find already has.
 */
static bool has_cause_of(const struct exam *x, const struct find *find)
{
	const bool same_symptom = find_has_group(find, x->group);

	if (!remedy_helps(x, find, &x->t->res.disks))
		return false;
	if (!x->t->res.disks.len)
		return true;
	if (!fails_with_same_losses(x, false))
		return same_symptom && remedy_helps(x, find, NULL);
	if (same_symptom)
		return true;
	/*
	 * One rule can remove several bugs. A failure on ext4 must not join a find that needs posix, which users skip.
	 * A torn write can occur on ext4 too, and may do no harm there only because the files then have other contents.
	 */
	if (causes_need_posix(&find->record.causes) &&
	    (losses_have_tear(&x->t->res.disks) || fails_with_same_losses(x, true)))
		return false;
	return triage_passes(
		x->tr, (struct probe_request){.dir = x->t->dir, .remedy = find->avoidance.remedy, .all_lost = true});
}

struct find *join_by_remedy(const struct exam *x, size_t from)
{
	const struct finds *f = &x->tr->finds;

	for (int same_symptom = 1; x->t->dir && same_symptom >= 0; same_symptom--)
		for (size_t i = from; i < f->n; i++) {
			struct find *find = f->v[i];

			if (find_has_group(find, x->group) != same_symptom || !find->avoidance.remedy ||
			    !triage_fits(x->t, find))
				continue;
			if ((!same_symptom && !may_join_unshrunk(x, find)) || !has_cause_of(x, find))
				continue;
			if (!same_symptom)
				find_add_also(find, symptom(x)->text);
			find_add_group(find, x->group);
			return find;
		}
	return nullptr;
}

bool join_later_find(void *ctx, int *signal)
{
	struct exam *x = ctx;
	const size_t from = x->compared_finds;

	if (from >= x->tr->finds.n)
		return false;
	x->compared_finds = x->tr->finds.n;
	x->joined = join_by_remedy(x, from);
	*signal = x->tr->en->tally.signal;
	return x->joined;
}

/* ---- by the cause ---- */

void join_finds(const struct triage *tr, struct find *into, struct find *other)
{
	if (avoidance_is_empty(&into->avoidance))
		into->avoided_after = tr->started;
	find_absorb(into, other);
}

/* Returns whether runs like the find's own have passed with the same remedy as `named` has. */
static bool has_verified(const struct find *find, const struct find *named)
{
	const struct cause *earlier = find_proved_cause(find), *own = find_proved_cause(named);

	return earlier && own && !earlier->is_unverified && json_equal(earlier->remedy, own->remedy);
}

/*
 * Compares the cause that a shrink has named with those of the earlier finds, and lets the run join the one that has
 * it. A known or tolerated find never ends a shrink, because only a whole one may accept a failure. Nor does any find
 * of `simrun flaky`, which rates each shrunk run before it compares it.
 */
enum cause_news join_by_cause(void *ctx, struct find_record *named, bool is_final)
{
	struct exam *x = ctx;
	struct find *own = xnew(struct find), *alike;
	enum cause_news news = CAUSE_IS_NEW;

	*own = (struct find){.record = *named, .index = x->t->index, .is_unclear = x->shrinking->is_unclear};
	*named = (struct find_record){};
	find_add_group(own, x->group);
	find_explain(own);
	alike = x->decides || x->tr->o->likely ? nullptr : finds_alike(&x->tr->finds, own, &x->t->cfg);
	if (alike && !find_is_accepted(alike) &&
	    (is_final || signature_shares_cause(signature(alike), signature(own)))) {
		if (!triage_would_replace(x, alike, own)) {
			join_finds(x->tr, alike, own);
			x->joined = alike;
			return CAUSE_HAS_FIND;
		}
		news = has_verified(alike, own) ? CAUSE_IS_VERIFIED : CAUSE_IS_NEW;
	}
	find_free(own);
	return news;
}
