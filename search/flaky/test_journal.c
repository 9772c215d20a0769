#include "search/flaky/test_journal.h"

#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "search/flaky/stored.h"
#include "search/flaky/suite_report.h"
#include "store/journal/journal.h"

#include <stdlib.h>
#include <string.h>

static json_t *text_json(const struct buf *text)
{
	return json_exact(text->len ? text->data : "");
}

static json_t *finds_json(const struct finds *finds)
{
	json_t *list = json_array();

	for (size_t i = 0; i < finds->n; i++) {
		json_t *find = find_json(finds->v[i]);

		json_object_set_new(find, "matched", json_boolean(finds->v[i]->matched));
		if (finds->v[i]->reported)
			json_object_set_new(find, "reported", json_integer(finds->v[i]->reported));
		json_array_append_new(list, find);
	}
	return list;
}

static json_t *reproduction_json(const struct reproduction *r)
{
	return r->match ? json_pack("{s:i, s:o}", "match", (int)r->match, "summary", text_json(&r->summary)) : NULL;
}

static enum report_match match_at(const json_t *j, const char *key)
{
	return (enum report_match)MIN(json_count_at(j, key), (int64_t)REPORT_SAME);
}

static bool is_undecided(const struct test_record *test)
{
	return test->result == TEST_FLAKY ? test->likelihood == LIKELIHOOD_UNDECIDED : test->result == TEST_UNDECIDED;
}

void test_journal_add(struct engine *en, const struct test_record *test)
{
	if (!en->journal)
		return;
	journal_add_test(
		en->journal,
		json_pack(
			"{s:o, s:s, s:b, s:o, s:o, s:o, s:I, s:I, s:I, s:I, s:I, s:b, s:b, s:b, s:b, s:b, s:I, s:b, s:b, s:b, s:o*, s:o}",
			"name", json_exact(test->listed->name), "result", test_result_key(test->result), "flaky",
			test->result == TEST_FLAKY, "finds", finds_json(&test->finds), "reason",
			text_json(&test->reason), "notes", text_json(&test->notes), "hunts", (json_int_t)test->hunts,
			"runs", (json_int_t)test->tally.done, "passed", (json_int_t)test->tally.count[OUTCOME_PASSED],
			"failed", (json_int_t)test->tally.count[OUTCOME_FAILED], "ms", (json_int_t)test->ms, "matched",
			test->matched, "has_suite", test->has_suite, "folded", test->folded, "suite_tried",
			test->suite_tried, "lacks_hunt", test->lacks_hunt, "max_stall_ns",
			(json_int_t)test->limits.max_stall_ns, "failed_natively", test->limits.failed_natively,
			"undecided", is_undecided(test), "may_lack_hunt", test->may_lack_hunt, "reproduction",
			reproduction_json(&test->reproduction), "doubts", tally_doubts_json(&test->doubts)),
		&en->tally);
}

static void load_text(struct buf *to, const json_t *value)
{
	char *text = json_exact_text(value);

	if (text && *text)
		buf_adds(to, text);
	free(text);
}

/* Appends the finds of a JSON list to *finds. Returns false at the first invalid one. */
static bool load_finds(struct finds *finds, const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		struct find *find = find_from_json(json_array_get(list, i));

		if (!find)
			return false;
		find->matched = json_flag_at(json_array_get(list, i), "matched");
		find->reported = match_at(json_array_get(list, i), "reported");
		finds_append(finds, find);
	}
	return true;
}

/* Returns the first result whose -json name is `key`, or TEST_RESULTS if there is none. */
static enum test_result result_named(const char *key)
{
	enum test_result result = 0;

	while (result < TEST_RESULTS && (!key || strcmp(key, test_result_key(result)) != 0))
		result++;
	return result;
}

bool test_journal_load(struct test_record *test, struct listing *l, const json_t *j)
{
	const enum test_result result = result_named(json_string_value(json_object_get(j, "result")));
	/* such a test is ranked by its first find */
	const bool is_ranked = result == TEST_FLAKY || result == TEST_SLOW;
	char *name = json_exact_text(json_object_get(j, "name"));

	*test = (struct test_record){.hunts = (uint64_t)json_count_at(j, "hunts"),
				     .tally.done = (uint64_t)json_count_at(j, "runs"),
				     .tally.count[OUTCOME_PASSED] = (uint64_t)json_count_at(j, "passed"),
				     .tally.count[OUTCOME_FAILED] = (uint64_t)json_count_at(j, "failed"),
				     .ms = (int64_t)(uint64_t)json_count_at(j, "ms"),
				     .matched = json_flag_at(j, "matched"),
				     .has_suite = json_flag_at(j, "has_suite"),
				     .folded = json_flag_at(j, "folded"),
				     .lacks_hunt = json_flag_at(j, "lacks_hunt"),
				     .may_lack_hunt = json_flag_at(j, "may_lack_hunt"),
				     .suite_tried = json_flag_at(j, "suite_tried")};
	if (!name || result == TEST_RESULTS || !load_finds(&test->finds, json_object_get(j, "finds")) ||
	    (is_ranked && !test->finds.n)) {
		test_record_clear(test);
		free(name);
		return false;
	}
	test->result = result;
	test->limits = (struct likely_limits){(int64_t)(uint64_t)json_count_at(j, "max_stall_ns"),
					      json_flag_at(j, "failed_natively")};
	test->likelihood = test_record_likeliest(test);
	if (json_flag_at(j, "undecided") || test->likelihood == LIKELIHOODS)
		test->likelihood = LIKELIHOOD_UNDECIDED;
	test->listed = listing_add_name(l, name);
	load_text(&test->reason, json_object_get(j, "reason"));
	load_text(&test->reproduction.summary, json_object_get(json_object_get(j, "reproduction"), "summary"));
	if (test->reproduction.summary.len)
		test->reproduction.match = match_at(json_object_get(j, "reproduction"), "match");
	tally_add_doubts(&test->doubts, json_object_get(j, "doubts"));
	load_text(&test->notes, json_object_get(j, "notes"));
	free(name);
	return true;
}
