#include "engine/journaling.h"

#include "base/parse/json_text.h"
#include "base/text.h"
#include "report/find/describe.h"
#include "report/summary/shard_part.h"
#include "run/result.h"
#include "store/journal/journal.h"
#include "store/journal/record.h"
#include "store/rundir/rundir.h"

#include <inttypes.h>

void journaling_begin(struct engine *en)
{
	const struct coverage *known = &en->reporter.coverage;
	struct properties catalog = {0};
	struct buf dir = {0};

	for (const struct covered *c = known->v; c < known->v + known->n; c++)
		property_note(&catalog, c->p.kind, c->p.message, c->p.location);
	journal_begin(en->journal, &catalog);
	properties_clear(&catalog);
	shell_quote(&dir, journal_directory(en->journal));
	reporter_message(&en->reporter, "shard %" PRIu64 " of %" PRIu64 "; the report of all shards: simrun merge %s",
			 en->o->shard.number, en->o->shard.count, dir.data);
	buf_clear(&dir);
}

static void keep_line(void *output, const struct spool_line *line, enum output_reason reason)
{
	record_add_output(output, line);
}

void journaling_add(struct engine *en, const struct trial *t)
{
	json_t *output = NULL;

	if (verdict_status(t->res.cls) == STATUS_FAIL) {
		output = json_array();
		find_each_output(&t->res, t->cfg.output_fd, keep_line, output);
	}
	journal_add(en->journal, t, output, &en->tally);
}

void journaling_end(struct engine *en)
{
	struct err e = {0};

	if (journal_end(en->journal, shard_part_json(&en->reporter, &en->tally), &en->tally, en->e.msg, &e) < 0)
		reporter_message(&en->reporter, "%s", e.msg);
}
