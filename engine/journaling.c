#include "engine/journaling.h"

#include "base/parse/json_text.h"
#include "base/text.h"
#include "report/find/describe.h"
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

/* Returns the members of the journal's end line that come from the reporter. */
static json_t *report_members(struct engine *en)
{
	const struct tally *tally = &en->tally;
	struct reporter *r = &en->reporter;
	json_t *line = json_object();
	struct buf scope = {0};

	if (en->o->shard.of == SHARD_OF_TESTS && r->summary.excused.n) /* other journals have them in their runs */
		json_object_set_new(line, "excused",
				    json_pack("{s:I, s:I, s:o}", "stopped", (json_int_t)tally->stopped, "warned",
					      (json_int_t)tally->warned, "failures",
					      unnoticed_excused_json(&r->summary.excused)));
	buf_add(&scope, r->hunt_scope.data, r->hunt_scope.len);
	for (size_t i = 0; i < r->nwarnings; i++)
		if (!r->warnings[i].seeds) /* a merge gets the other warnings from the runs */
			buf_addf(&scope, "warning: %s\n", r->warnings[i].text);
	if (scope.len)
		json_object_set_new(line, "scope", json_exact(scope.data));
	buf_clear(&scope);
	reach_end(&r->reach);
	if (r->reach.takes_lines)
		json_object_set_new(line, "lines", line_table_json(&r->reach.table));
	if (r->hunt) {
		json_object_set_new(line, "tested", strings_json((const char *const *)r->summary.tested.v));
		json_object_set_new(line, "untested", strings_json((const char *const *)r->summary.untested.v));
	}
	return line;
}

void journaling_end(struct engine *en)
{
	struct err e = {0};

	if (journal_end(en->journal, report_members(en), &en->tally, en->e.msg, &e) < 0)
		reporter_message(&en->reporter, "%s", e.msg);
}
