#include "search/triage/same_run.h"

#include "base/parse/json_get.h"
#include "store/pin/recorded_failure.h"

#include <stdlib.h>

static bool is_of_test(const struct failure *f)
{
	return *json_text_at(f->symptom, "test");
}

/*
 * Returns whether the find's stored run will stay. A run whose shrinking was cut short, or that still has a long plan
 * that a generator chose, may still be replaced by one that does not fail the other tests.
 */
static bool has_final_run(const struct find *find)
{
	return find->record.shrunk && !find->record.cut_short && !plan_is_chain(&find->record.plan);
}

/*
 * Adds the group's failing test to a find whose shrunk run fails it too. It skips finds that need -disk posix, which
 * must not hide a failure on a real file system.
 */
struct find *triage_join_same_run(struct triage *tr, const struct trial *t, size_t group)
{
	const struct failure *failure = &tr->finds.groups.v[group].failure;

	for (size_t i = 0; is_of_test(failure) && !tr->o->watcher && i < tr->finds.n; i++) {
		struct find *find = tr->finds.v[i];
		char *text;

		if (find->index != t->index || find_is_accepted(find) || !has_final_run(find) ||
		    causes_need_posix(&find->record.causes) || !is_of_test(&find->record.failure) ||
		    !(text = recorded_failure_add_test(find->record.dir, failure_key(failure))))
			continue;
		find_add_test(find, text);
		find_add_group(find, group);
		free(text);
		return find;
	}
	return NULL;
}
