#include "report/summary/shard_part.h"

#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "store/rundir/rundir.h"

#include <inttypes.h>
#include <stdlib.h>

static void set_scope(const struct reporter *r, json_t *part)
{
	const struct document *d = &r->document;
	struct buf scope = {0};

	console_plain(&d->part[PART_LISTS], &scope);
	console_plain(&d->part[PART_NOTES], &scope);
	for (size_t i = 0; i < r->nwarnings; i++)
		if (!r->warnings[i].seeds) /* a merge gets the other warnings from the runs */
			buf_addf(&scope, "warning: %s\n", r->warnings[i].text);
	if (scope.len)
		json_object_set_new(part, "scope", json_exact(scope.data));
	json_object_set_new(part, "tested", strings_json((const char *const *)d->tested.v));
	json_object_set_new(part, "untested", strings_json((const char *const *)d->untested.v));
	buf_clear(&scope);
}

json_t *shard_part_json(struct reporter *r, const struct tally *tally)
{
	json_t *part = json_object();

	if (r->o->shard.of == SHARD_OF_TESTS && r->excused.n) /* other journals have them in their runs */
		json_object_set_new(part, "excused",
				    json_pack("{s:I, s:I, s:o}", "stopped", (json_int_t)tally->stopped, "warned",
					      (json_int_t)tally->warned, "failures",
					      unnoticed_excused_json(&r->excused)));
	reach_end(&r->reach);
	if (r->reach.takes_lines)
		json_object_set_new(part, "lines", line_table_json(&r->reach.table));
	if (r->style == REPORT_HUNT)
		set_scope(r, part);
	return part;
}

void shard_part_join(struct reporter *r, struct tally *tally, const json_t *part)
{
	const json_t *excused = json_object_get(part, "excused");

	tally->stopped += (uint64_t)json_count_at(excused, "stopped");
	tally->warned += (uint64_t)json_count_at(excused, "warned");
	unnoticed_import_excused(&r->excused, json_object_get(excused, "failures"));
	line_table_add_json(&r->reach.table, json_object_get(part, "lines"));
}

static void add_phrases(struct strvec *to, const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		char *phrase = json_exact_text(json_array_get(list, i));

		if (phrase)
			strvec_add(to, phrase);
		free(phrase);
	}
}

void shard_part_join_scope(struct document *d, const json_t *part, uint64_t shard, size_t runs)
{
	char *scope = json_exact_text(json_object_get(part, "scope"));

	if (scope)
		console_say(&d->part[PART_NOTES], "from shard %" PRIu64 ", which made %zu of the runs:\n%s", shard,
			    runs, scope);
	if (json_object_get(part, "tested"))
		strvec_addf(&d->tested, "these lists are those of shard %" PRIu64 ", which made %zu of the runs", shard,
			    runs);
	add_phrases(&d->tested, json_object_get(part, "tested"));
	add_phrases(&d->untested, json_object_get(part, "untested"));
	free(scope);
}
