#include "store/journal/record.h"

#include "base/mem.h"
#include "base/text.h"
#include "run/result.h"
#include "run/result_fields.h"
#include "run/spool.h"
#include "trial/tally.h"

#include <stdlib.h>
#include <string.h>

/* The members of a trial, besides its result, that report/ reads. One that is zero or empty is not stored. */
static const struct result_field outcome_fields[] = {
	{FIELD_OF(struct trial, "", behaviours, true)}, {FIELD_OF(struct trial, "", checked, true)},
	{FIELD_OF(struct trial, "", known, true)},      {FIELD_OF(struct trial, "", cfg.epoch_s, true)},
	{FIELD_OF(struct trial, "", switched, true)},   {0},
};

static json_t *text_json(const char *text, size_t n)
{
	char *copy = xstrndup(text, n);
	json_t *j = json_exact(copy);

	free(copy);
	return j;
}

static json_t *field_json(const struct result_field *f, const void *o)
{
	const void *at = (const char *)o + f->offset;
	const struct buf *b = at;

	switch (f->type) {
	case FIELD_BOOL:
		return *(const bool *)at ? json_true() : NULL;
	case FIELD_INT64:
		return *(const int64_t *)at ? json_integer(*(const int64_t *)at) : NULL;
	case FIELD_CHARS:
		return *(const char *)at ? json_exact(at) : NULL;
	default:
		return b->len ? text_json(b->data, b->len) : NULL;
	}
}

static void field_load(const struct result_field *f, const json_t *value, void *o)
{
	void *at = (char *)o + f->offset;
	char *text = json_exact_text(value);

	if (f->type == FIELD_BOOL)
		*(bool *)at = json_is_true(value);
	else if (f->type == FIELD_INT64)
		*(int64_t *)at = json_integer_value(value);
	else if (text && f->type == FIELD_CHARS)
		snprintf(at, f->size, "%s", text);
	else if (text)
		buf_adds(at, text);
	free(text);
}

static void fields_store(json_t *record, const struct result_field *f, const void *from)
{
	for (; f->key; f++)
		if (f->in_journal)
			json_object_set_new(record, f->key, field_json(f, from));
}

static void fields_load(const json_t *record, const struct result_field *f, void *to)
{
	for (; f->key; f++)
		if (f->in_journal && json_object_get(record, f->key))
			field_load(f, json_object_get(record, f->key), to);
}

void record_add_output(json_t *output, const struct spool_line *line)
{
	json_array_append_new(output,
			      json_pack("[I, o, b, o]", (json_int_t)line->time_ns, text_json(line->text, line->len),
					line->continues, json_bytes(line->node, strlen(line->node))));
}

void record_store(json_t *record, const struct trial *o, json_t *output, bool with_edges)
{
	struct trial kept = *o;
	const enum limit_kind limit = o->res.limit;

	if (!with_edges)
		kept.res.edges.len = 0;
	if (o->res.cls == CLASS_PASS && !o->res.inconclusive)
		kept.res.tail.len = kept.res.hints.len = 0;
	json_object_set_new(record, "result", result_json(&o->cfg, o->cfg.seed, &o->res));
	json_object_update(json_object_get(record, "result"), o->members);
	fields_store(record, outcome_fields, &kept);
	fields_store(record, result_fields, &kept.res);
	if (o->command.len && !outcome_is_bad(&o->res)) /* a failed run gets the command of its find */
		json_object_set_new(record, "replay", json_exact(o->command.data));
	if (o->res.history.len)
		json_object_set_new(record, "history", json_true());
	if (o->res.timeline.len)
		json_object_set_new(record, "timeline", json_true());
	if (o->res.cls == CLASS_LIMIT)
		json_object_set_new(record, "limit",
				    json_pack("[i, I, b]", (int)limit, (json_int_t)o->cfg.limits.max[limit],
					      o->cfg.limits.given[limit]));
	if (output)
		json_object_set_new(record, "output", output);
}

static bool load_seed(const json_t *j, uint64_t *seed)
{
	struct err e = {0};

	*seed = (uint64_t)json_integer_value(j);
	return json_is_integer(j) || (json_is_string(j) && parse_u64(json_string_value(j), seed, &e) == 0);
}

static bool load_limit(json_t *j, struct trial *o)
{
	json_int_t max;
	int limit, given;

	if (json_unpack(j, "[i, I, b]", &limit, &max, &given) < 0 || limit < 0 || limit >= LIMIT_KINDS)
		return false;
	o->res.limit = limit;
	o->cfg.limits.max[limit] = (uint64_t)max;
	o->cfg.limits.given[limit] = given;
	return true;
}

static void load_gaps(struct buf *gaps)
{
	struct buf stored = *gaps;

	*gaps = (struct buf){0};
	gaps_load(gaps, stored.data ?: "");
	buf_clear(&stored);
}

bool record_load(const json_t *record, struct trial *o)
{
	const json_t *result = json_object_get(record, "result");
	char *properties, *replay;

	*o = (struct trial){.cfg.output_fd = -1, .res.budget_asked = -1};
	if (!result_verdict_from_json(result, &o->res) || !load_seed(json_object_get(result, "seed"), &o->cfg.seed))
		return false;
	fields_load(record, outcome_fields, o);
	fields_load(record, result_fields, &o->res);
	load_gaps(&o->res.gaps);
	o->known &= verdict_status(o->res.cls) == STATUS_FAIL;
	properties = json_dumps(json_object_get(result, "properties"), JSON_COMPACT);
	if (properties)
		buf_adds(&o->res.properties, properties);
	free(properties);
	replay = json_exact_text(json_object_get(record, "replay"));
	if (replay)
		buf_adds(&o->command, replay);
	free(replay);
	/* Reports only ask whether the run directory has these files. */
	if (json_object_get(record, "history"))
		buf_addc(&o->res.history, '\n');
	if (json_object_get(record, "timeline"))
		buf_addc(&o->res.timeline, '\n');
	return o->res.cls != CLASS_LIMIT || load_limit(json_object_get(record, "limit"), o);
}

void record_load_output(const json_t *record, int spool)
{
	const json_t *lines = json_object_get(record, "output");
	struct spool_writer writer = {.fd = spool};

	for (size_t i = 0; i < json_array_size(lines); i++) {
		const json_t *line = json_array_get(lines, i);
		const char *node = json_string_value(json_array_get(line, 3));
		char *text = json_exact_text(json_array_get(line, 1));

		if (text && node)
			spool_add(&writer, &(struct spool_line){.time_ns = json_integer_value(json_array_get(line, 0)),
								.node = node,
								.text = text,
								.len = strlen(text),
								.continues = json_is_true(json_array_get(line, 2))});
		free(text);
	}
	spool_flush(&writer);
	buf_clear(&writer.pending);
}
