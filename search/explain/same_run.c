#include "search/explain/same_run.h"

#include "base/parse/json_get.h"
#include "store/pin/recorded_failure.h"

#include <stdlib.h>

/*
 * Adds the group's symptom to a find whose shrunk run has it too. It skips finds whose run may still be replaced, and
 * those that need -disk posix, which must not hide a failure on a real file system.
 */
struct find *triage_join_same_run(struct triage *tr, const struct trial *t, size_t group)
{
	const struct failure *failure = &tr->finds.groups.v[group].failure;

	for (size_t i = 0; !tr->o->watcher && i < tr->finds.n; i++) {
		struct find *find = tr->finds.v[i];
		char *text;

		if (find->index != t->index || find_is_accepted(find) || !find_is_minimal(find) ||
		    causes_need_posix(&find->record.causes) || !failure_can_accompany(&find->record.failure, failure) ||
		    !(text = recorded_failure_add_test(find->record.dir, failure_key(failure))))
			continue;
		if (*json_text_at(failure->symptom, "test"))
			find_add_test(find, text);
		else
			find_say_as(&find->record.notes, ROLE_ALSO, "the same run also fails with: %s", text);
		find_add_group(find, group);
		free(text);
		return find;
	}
	return NULL;
}
