/* Resumes the shrinking of finds that was cut short in favour of another find or of the search. */
#include "search/triage/runs.h"

#include "base/mem.h"
#include "search/triage/likely/triage_likely.h"

#include <stdlib.h>

/*
 * Returns whether the find's shrinking was cut short and may be resumed now. A find with a stall is never resumed,
 * because the length of its stall has already decided the verdicts of runs.
 */
static bool may_resume(const struct triage *tr, const struct find *find)
{
	if (!find->record.cut_short || find->stall_ns || tr->en->tally.signal ||
	    (plan_is_chain(&find->record.plan) && triage_postpones_chains(tr)) ||
	    !budget_may_resume(triage_left_ms(tr), tr->usual_ms))
		return false;
	return find->is_postponed ||
	       (!find->resumed && (!causes_need_posix(&find->record.causes) || triage_is_beside_search(tr)));
}

static void resume(struct triage *tr, struct find *find)
{
	const enum harm harm = find->harm;
	const bool was_avoided = !avoidance_is_empty(&find->avoidance);
	char *dir = xstrdup(find->record.dir);

	find->resumed = true;
	find->is_postponed = false;
	if (triage_shrink(
		    tr, find, find->groups[0], dir,
		    (struct explaining){.is_first = true, .needs_posix = causes_need_posix(&find->record.causes)}))
		find_suggest_dependency(find, &tr->stock);
	find->harm = MIN(find->harm, harm);
	triage_rate(tr, find);
	if (!was_avoided)
		find->avoided_after = tr->started;
	avoidance_merge(&tr->avoidance, &find->avoidance);
	free(dir);
}

bool triage_resume(struct triage *tr)
{
	for (size_t i = 0; i < tr->finds.n; i++)
		if (may_resume(tr, tr->finds.v[i])) {
			resume(tr, tr->finds.v[i]);
			return true;
		}
	return false;
}
