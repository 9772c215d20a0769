/* The order of a hunt's finds, and the lines that only a hunt adds to their text and JSON. */
#include "search/explain/finds/finds.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "run/result.h"
#include "run/result/failed_calls.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static void add_avoidance(const struct find *find, bool verbose, struct find_lines *out)
{
	const struct avoidance *a = &find->avoidance;
	const bool is_remedy = a->remedy && !a->crash_points.n && !a->outages.n && !verbose;

	if (find->avoided_runs)
		find_say_as(out, ROLE_NOTE, "%" PRIu64 " later run%s avoided this bug, to look for others%s%s",
			    find->avoided_runs, find->avoided_runs == 1 ? "" : "s",
			    is_remedy || !find->avoided_by.len ? "" : ": ",
			    is_remedy || !find->avoided_by.len ? "" : find->avoided_by.data);
}

/*
 * Adds a hint with the -faults option that turns off the power losses and disk faults which the find needs. Faults that
 * the user has `given` are left out.
 */
static void offer_exclusion(const struct find *find, const struct plan *given, struct find_lines *out)
{
	struct strvec kinds = {0};
	struct buf option = {0};

	plan_each(entry, &find->record.plan) {
		const char *kind = entry->spec.kind->name;

		if (MIN(harm_of_fault(entry), find->harm) != HARM_DISK || plan_lookup(given, entry->spec.id) ||
		    strvec_has(&kinds, kind))
			continue;
		buf_addf(&option, "%s-%s", kinds.n ? "," : "", kind);
		strvec_add(&kinds, kind);
	}
	if (find->record.shrunk && kinds.n)
		find_say_as(out, ROLE_HINT, "if this system need not survive %s, turn that off with `-faults %s`",
			    kinds.n == 1 && strvec_has(&kinds, "power") ? "a power loss" : "such faults of its disk",
			    option.data);
	strvec_clear(&kinds);
	buf_clear(&option);
}

enum find_status find_status_of(const struct find *find)
{
	return find->pin ? FIND_KNOWN : find->tolerated ? FIND_TOLERATED : find->matched ? FIND_MATCH : FIND_NEW;
}

/*
 * Returns whether the report should say that the find only shows a driver that does not retry a failed request. Unlike
 * triage, it also trusts the evidence of an unshrunk run.
 */
static bool lacks_retry(const struct find *find)
{
	const struct find_record *f = &find->record;

	if (failure_is_of_system(&f->failure))
		return false;
	return f->shrunk || !f->dir ? f->lacks_retry : find->harm > HARM_JITTER && find_lacks_retry(f->dir);
}

static json_t *text_json(const char *text)
{
	return text ? json_bytes(text, strlen(text)) : NULL;
}

json_t *find_public_json(const struct find *find)
{
	const struct find_record *f = &find->record;
	struct buf message = {0}, notes = {0};
	json_t *j;

	find_heading(&f->failure, true, &message);
	find_lines_text(&f->notes, &notes);
	j = json_pack("{s:o*, s:o*, s:o, s:I, s:o*, s:b, s:o*, s:o*, s:o*, s:b, s:b, s:b}", "message",
		      text_json(message.data), "symptom", symptom_public(f->failure.symptom), "causes",
		      causes_json(&f->causes), "runs", (json_int_t)find->count, "known", text_json(find->pin),
		      "matched_output", find->matched, "run_folder", text_json(f->dir), "reproduce",
		      text_json(f->command.data), "explanation", text_json(notes.data), "shrunk", f->shrunk,
		      "lacks_retry", lacks_retry(find), "tolerated", find->tolerated);
	if (find->is_unclear)
		json_object_set_new(j, "unclear", json_true());
	if (find->other_tests.n)
		json_object_set_new(j, "other_tests", find_other_tests_json(find));
	buf_clear(&message);
	buf_clear(&notes);
	return j;
}

/*
 * Appends the find as one line of JSON for -finds. It reads the faults from the run directory, because a merged find
 * has no plan.
 */
static void write_find(const struct find *find, struct buf *out)
{
	json_t *j = find_public_json(find);
	struct plan plan = {0};
	char *line;

	if (find->record.dir && plan_from_dir(&plan, find->record.dir, &(struct err){0}) == 0)
		json_object_set_new(j, "faults", plan_texts_json(&plan));
	line = json_dumps(j, JSON_COMPACT);
	ENSURE(line);
	buf_addf(out, "%s\n", line);
	free(line);
	plan_clear(&plan);
	json_decref(j);
}

void find_mark_unclear(const struct find *find, struct document_find *entry)
{
	if (!find->is_unclear || entry->status != FIND_NEW)
		return;
	entry->is_unclear = true;
	find_lines_add(&entry->body, ROLE_NOTE, RANK_ALWAYS, "unclear: simrun cannot tell whether this is a bug");
}

static void report_find(const struct find *find, struct reporter *r)
{
	struct document_find *entry = summary_add_find(&r->document, find_status_of(find), &find->record);

	entry->count = find->count;
	entry->run = find->run;
	entry->lacks_retry = lacks_retry(find);
	find_mark_unclear(find, entry);
	find_lines_copy(&entry->body, &find->record.notes);
	if (entry->status == FIND_KNOWN) {
		entry->pin = xstrdup(find->pin);
		add_avoidance(find, r->o->cfg.verbose, &entry->remark);
	} else if (entry->status == FIND_TOLERATED) {
		entry->label = find->stall_ns ? "beyond -max-stall" : "only at a later date";
	} else {
		for (size_t i = 0; i < find->other_tests.n; i++)
			find_say_as(&entry->body, ROLE_ALSO, "another test fails: %s", find->other_tests.v[i]);
		for (size_t i = 0; i < find->also.n; i++) {
			const char *text = find->also.v[i];

			if (find_is_unnamed_stop(find))
				find_say_as(&entry->body, ROLE_ALSO, "another disk error causes: %s", text);
			else if (failed_calls_of(&find->record.causes) && !find_proved_cause(find))
				find_say_as(&entry->body, ROLE_ALSO, "the same error causes: %s", text);
			else
				find_say_as(&entry->body, ROLE_ALSO, "the same fix removes: %s", text);
		}
		if (find->unexplained_runs)
			find_say_as(&entry->body, ROLE_NOTE,
				    "this cause does not explain %" PRIu64 " of these runs; hunt again after the fix",
				    find->unexplained_runs);
		add_avoidance(find, r->o->cfg.verbose, &entry->body);
		offer_exclusion(find, &r->o->faults.plan, &entry->body);
	}
	find_record_lines(&find->record, r->o->cfg.verbose, &entry->body);
	if (entry->status == FIND_NEW && !entry->lacks_retry)
		find_say_keep(&find->record, &entry->body);
	if (r->finds.file)
		write_find(find, &r->document.finds_json);
}

/*
 * Returns how poorly the find is explained: 2 if it is not shrunk, 1 if its shrinking was cut short or left many
 * faults, and otherwise 0.
 */
static unsigned unexplained_rank(const struct find *find)
{
	return !find->record.shrunk ? 2 : find->record.cut_short || find->is_diffuse;
}

/*
 * Returns whether the report lists `a` before `b`. Well-explained finds come first, and among them the mildest. Then
 * come the finds that need -disk posix, which common file systems do not show; those that need a stall, the shortest
 * first; those with lasts=beyond-quiet; the unclear ones; those that are only a missing retry; and last an undone read.
 */
static bool goes_before(const struct find *a, const struct find *b)
{
	if (find_symptom_is_cause(a) != find_symptom_is_cause(b))
		return find_symptom_is_cause(b);
	if (lacks_retry(a) != lacks_retry(b))
		return lacks_retry(b);
	if (a->is_unclear != b->is_unclear)
		return b->is_unclear;
	if (find_is_beyond_quiet(a) != find_is_beyond_quiet(b))
		return find_is_beyond_quiet(b);
	if (a->stall_ns != b->stall_ns)
		return a->stall_ns < b->stall_ns;
	if (causes_need_posix(&a->record.causes) != causes_need_posix(&b->record.causes))
		return causes_need_posix(&b->record.causes);
	if (unexplained_rank(a) != unexplained_rank(b))
		return unexplained_rank(a) < unexplained_rank(b);
	/* A later find may have been explained first. */
	return a->harm != b->harm ? a->harm < b->harm : !a->pin && !b->pin && a->run < b->run;
}

/*
 * Returns a new array of the finds in the order of the report. Finds of equal rank keep their order. The caller frees
 * the array.
 */
static const struct find **ranked(const struct finds *f)
{
	const struct find **v = xnewn(const struct find *, f->n + 1);

	for (size_t i = 0; i < f->n; i++) {
		size_t at = i;

		for (; at && goes_before(f->v[i], v[at - 1]); at--)
			v[at] = v[at - 1];
		v[at] = f->v[i];
	}
	return v;
}

void finds_set_usual_output(const struct finds *f, json_t *usual)
{
	for (size_t i = 0; i < f->n; i++)
		if (!f->v[i]->record.usual_output)
			f->v[i]->record.usual_output = json_incref(usual);
}

void finds_report(const struct finds *f, struct reporter *r)
{
	const struct find **v = ranked(f);

	for (size_t i = 0; i < f->n; i++)
		if (!v[i]->pin)
			report_find(v[i], r);
	for (size_t i = 0; i < f->n; i++)
		if (f->v[i]->pin)
			report_find(f->v[i], r);
	free(v);
}
