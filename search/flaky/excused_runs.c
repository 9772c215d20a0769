#include "search/flaky/excused_runs.h"

#include "search/flaky/account.h"

void excused_runs_note(struct engine *en, const struct trial *t, json_t *account)
{
	const enum excuse excuse = excuse_of(t);

	if (excuse != EXCUSE_STOP && excuse != EXCUSE_WARNING)
		return;
	if (!account_get(account, ACCOUNT_EXCUSED_RUNS))
		account_set(account, ACCOUNT_EXCUSED_RUNS, json_array());
	json_array_append_new(account_get(account, ACCOUNT_EXCUSED_RUNS),
			      json_pack("{s:b, s:o}", "stopped", excuse == EXCUSE_STOP, "failures",
					unnoticed_export_excused(&en->reporter.excused, t)));
}

void excused_runs_count(struct engine *en, const json_t *account)
{
	const json_t *runs = account_get(account, ACCOUNT_EXCUSED_RUNS);

	for (size_t i = 0; i < json_array_size(runs); i++) {
		const json_t *run = json_array_get(runs, i);

		en->tally.stopped += json_flag_at(run, "stopped");
		en->tally.warned += !json_flag_at(run, "stopped");
		unnoticed_import_excused(&en->reporter.excused, json_object_get(run, "failures"));
	}
}
