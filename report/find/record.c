#include "report/find/record.h"

#include "base/parse/json_text.h"
#include "run/result.h"

#include <stdlib.h>

json_t *find_record_json(const struct find_record *f)
{
	struct buf notes = {0};
	json_t *kept = json_array(), *roles = json_array(), *j;
	bool has_roles = false;

	for (const struct find_line *line = f->notes.v; line < f->notes.v + f->notes.n; line++) {
		buf_addf(&notes, "%s%s\n", line->is_deep ? "    " : "  ", line->text);
		json_array_append_new(roles, json_string(line_role_name(line->role)));
		has_roles |= line->role != ROLE_CAUSE;
	}
	j = json_pack("{s:s, s:o, s:o, s:O*, s:o, s:o*, s:b, s:b, s:b, s:o*}", "class",
		      verdict_class_name(f->failure.cls), "node", json_exact(f->failure.node), "text",
		      json_exact(f->failure.text), "symptom", f->failure.symptom, "causes", causes_json(&f->causes),
		      "needs", notes.len ? json_exact(notes.data) : NULL, "shrunk", f->shrunk, "cut_short",
		      f->cut_short, "lacks_retry", f->lacks_retry, "dir", f->dir ? json_exact(f->dir) : NULL);
	if (f->usual_output)
		json_object_set(j, "usual_output", f->usual_output);
	for (size_t i = 0; i < f->notes.n; i++)
		if (f->notes.v[i].is_kept)
			json_array_append_new(kept, json_integer((json_int_t)i));
	if (json_array_size(kept))
		json_object_set(j, "kept_needs", kept);
	if (has_roles)
		json_object_set(j, "roles_of_needs", roles);
	json_decref(roles);
	json_decref(kept);
	buf_clear(&notes);
	return j;
}

static void mark_kept(const struct find_lines *notes, const json_t *indexes)
{
	for (size_t i = 0; i < notes->n; i++)
		for (size_t k = 0; k < json_array_size(indexes); k++)
			notes->v[i].is_kept |= json_integer_value(json_array_get(indexes, k)) == (json_int_t)i;
}

bool find_record_from_json(struct find_record *f, const json_t *j)
{
	const char *class = json_string_value(json_object_get(j, "class"));
	char *notes = json_exact_text(json_object_get(j, "needs"));

	f->failure = (struct failure){.cls = verdict_class_named(class ?: ""),
				      .node = json_exact_text(json_object_get(j, "node")),
				      .text = json_exact_text(json_object_get(j, "text")),
				      .symptom = json_incref(json_object_get(j, "symptom"))};
	causes_from_json(&f->causes, json_object_get(j, "causes"));
	find_say_each(&f->notes, ROLE_CAUSE, notes, 2);
	for (size_t i = 0; i < f->notes.n; i++)
		f->notes.v[i].role = line_role_named(
			json_string_value(json_array_get(json_object_get(j, "roles_of_needs"), i)) ?: "");
	mark_kept(&f->notes, json_object_get(j, "kept_needs"));
	f->shrunk = json_is_true(json_object_get(j, "shrunk"));
	f->cut_short = json_is_true(json_object_get(j, "cut_short"));
	f->lacks_retry = json_is_true(json_object_get(j, "lacks_retry"));
	f->dir = json_exact_text(json_object_get(j, "dir"));
	f->usual_output = json_incref(json_object_get(j, "usual_output"));
	free(notes);
	return class && f->failure.node && f->failure.text;
}

void find_record_clear(struct find_record *f)
{
	failure_clear(&f->failure);
	plan_clear(&f->plan);
	causes_clear(&f->causes);
	find_lines_clear(&f->notes);
	json_decref(f->usual_output);
	free(f->dir);
	buf_clear(&f->command);
	*f = (struct find_record){0};
}
