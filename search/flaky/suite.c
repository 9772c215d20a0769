#include "search/flaky/suite.h"

#include "base/array.h"
#include "base/parse/json_get.h"
#include "base/remove_tree.h"
#include "run/result.h"
#include "search/flaky/account.h"
#include "search/flaky/failed/reproduction.h"
#include "search/flaky/runners/runner.h"
#include "search/flaky/runners/unit.h"
#include "search/flaky/suite_report.h"
#include "search/flaky/test_journal.h"
#include "symptom/symptom.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

#define TOGETHER "(parallel tests)"

/* ---- records ---- */

struct test_record *suite_record(const struct suite *s, const struct listed_test *listed)
{
	return map_get(&s->records, (uintptr_t)listed);
}

struct test_record *suite_add(struct suite *s, const struct listed_test *listed)
{
	struct test_record *test = suite_record(s, listed);

	if (test)
		return test;
	test = xnew(struct test_record);
	test->listed = listed;
	test->limits = s->limits;
	test->has_suite = listed->unit && !listed->parent && listed->unit->runner != &any_runner;
	if (listed->problem)
		buf_adds(&test->problem, listed->problem);
	test_record_settle(test);
	map_put(&s->records, (uintptr_t)listed, test);
	ARRAY_APPEND(s->tests, s->n, test);
	return test;
}

void suite_enlist(struct suite *s, const struct listed_test *listed)
{
	struct batch *batch = map_get(&s->batch_of, (uintptr_t)listed->unit);
	struct test_record *test = suite_record(s, listed);

	if (!batch) {
		batch = xnew(struct batch);
		batch->unit = listed->unit;
		map_put(&s->batch_of, (uintptr_t)listed->unit, batch);
		ARRAY_APPEND(s->batches, s->nbatches, batch);
	}
	test_list_add(&batch->tests, listed);
	if (test)
		test->batch = batch;
}

static bool same_words(const struct strvec *a, const struct strvec *b)
{
	for (size_t i = 0; a->n == b->n && i < a->n; i++)
		if (strcmp(a->v[i], b->v[i]) != 0)
			return false;
	return a->n == b->n;
}

struct test_record *suite_subtest(struct suite *s, struct test_record *parent, const char *id)
{
	struct test_record *test = suite_add(s, unit_subtest(parent->listed, id));

	if (test->parent)
		return test;
	test->parent = parent;
	test->batch = parent->batch;
	test->unhuntable = !test->listed->argv.n || same_words(&test->listed->argv, &parent->listed->argv);
	ARRAY_APPEND(parent->subtests, parent->nsubtests, test);
	return test;
}

static char *group_name(const struct batch *batch, const char *what)
{
	return xasprintf("%s%s%s", batch->unit->name, *batch->unit->name ? " " : "", what);
}

/* Adds and returns a record that stands for several tests of the batch. Takes over the command `c`. */
static struct test_record *add_group(struct suite *s, struct batch *batch, const char *what, struct unit_command c)
{
	char *name = group_name(batch, what);
	struct listed_test *listed = listing_add_name(&s->groups, name);
	struct test_record *test = suite_add(s, listed);

	free(listed->dir);
	listed->dir = xstrdup(batch->unit->dir);
	listed->argv = c.argv;
	listed->env = c.env;
	test->batch = batch;
	test->is_group = test->has_threads = true;
	test->unhuntable = !c.argv.n;
	free(name);
	return test;
}

struct test_record *suite_outside(struct suite *s, struct batch *batch)
{
	if (!batch->outside) {
		batch->outside = add_group(s, batch, "(outside its tests)", (struct unit_command){0});
		test_record_count(batch->outside, OUTCOME_PASSED, batch->clean_runs);
		batch->outside->searched = true;
	}
	return batch->outside;
}

static bool is_healthy(const struct test_record *test)
{
	for (size_t i = 0; i < test->nsubtests; i++)
		if (test->subtests[i]->finds.n)
			return false;
	return test->result == TEST_PASSED && !test->leaves_passes;
}

void suite_group_parallel(struct suite *s, struct batch *batch)
{
	struct test_list healthy = {0};

	for (size_t i = 0; !batch->together && i < batch->parallel.n; i++) {
		const struct test_record *test = suite_record(s, batch->parallel.v[i]);

		if (test && is_healthy(test))
			test_list_add(&healthy, test->listed);
	}
	if (healthy.n < 2) {
		free(healthy.v);
		return;
	}
	batch->grouped = healthy;
	batch->together = add_group(s, batch, TOGETHER,
				    unit_command(batch->unit, &(struct selection){.tests = healthy.v, .n = healthy.n}));
}

bool batch_is_lone(const struct suite *s, const struct batch *batch)
{
	const struct test_record *first = suite_record(s, batch->tests.v[0]);

	return batch->tests.n == 1 && batch->unit->runner != &any_runner && !(first && first->nsubtests);
}

void suite_update(struct suite *s, struct test_record *test)
{
	const enum test_result before = test->result;
	const enum likelihood likelihood = test->likelihood;

	test_record_settle(test);
	reproduction_announce_find(&s->en->reporter, test);
	if ((test->result == before && test->likelihood == likelihood) || test->is_group)
		return;
	test_journal_add(s->en, test);
	if (!test->suspicion)
		suite_report_news(&s->en->reporter, test);
}

/* ---- finds ---- */

static void apply_pins_of(const struct suite *s, const char *name, struct find *find)
{
	struct finds pins = {0};
	const struct find *pin;

	finds_read_known(&pins, s->o->known, name, &(struct err){0}); /* the command has checked them */
	if (!find->pin && (pin = finds_accepting_pin(&pins, find, &s->o->run.cfg)))
		find->pin = xstrdup(pin->pin);
	finds_clear(&pins);
}

/*
 * Sets find->pin if -known accepts the failure. A pin file is named after what was hunted, so the pins of the test's
 * parent and of its group of parallel tests are tried too.
 */
void suite_apply_known(const struct suite *s, const struct test_record *test, struct find *find)
{
	char *together;

	if (!s->o->known || !find->record.failure.symptom || verdict_status(find->record.failure.cls) != STATUS_FAIL)
		return;
	together = group_name(test->batch, TOGETHER);
	apply_pins_of(s, test->listed->name, find);
	if (test->parent)
		apply_pins_of(s, test->parent->listed->name, find);
	apply_pins_of(s, together, find);
	free(together);
}

struct find *suite_read_find(struct suite *s, const char *cwd, const json_t *j)
{
	struct find *find = find_from_json(j);

	if (!find)
		return NULL;
	find->matched = account_flag(j, ACCOUNT_MATCHED);
	if (find->record.dir) {
		char *dir = xasprintf("%s%s%s", cwd, *cwd ? "/" : "", find->record.dir);

		find_set_dir(find, dir);
		if (!strvec_has(&s->dirs, dir))
			strvec_add(&s->dirs, dir);
		free(dir);
	}
	return find;
}

/*
 * Returns the record that a symptom calls `name`, if that is `test` or one of its subtests, and otherwise NULL. Creates
 * the record of a new subtest.
 */
static struct test_record *named_within(struct suite *s, struct test_record *test, const char *name)
{
	const char *id = test ? test->listed->id : NULL;

	if (!id)
		return NULL;
	for (size_t i = 0; i < test->nsubtests; i++)
		if (!strcmp(test->subtests[i]->listed->id, name))
			return test->subtests[i];
	if (starts_with(name, id) && name[strlen(id)] == '/')
		return suite_subtest(s, test, name);
	return strcmp(id, name) ? NULL : test;
}

static struct test_record *owner_of(struct suite *s, struct test_record *hunted, const json_t *find)
{
	const char *name = json_text_at(json_object_get(find, "symptom"), "test");
	struct test_record *owner = NULL;

	if (*name && !hunted->is_group)
		owner = named_within(s, hunted->parent ? hunted->parent : hunted, name);
	for (size_t i = 0; *name && hunted->is_group && !owner && i < hunted->batch->parallel.n; i++)
		owner = named_within(s, suite_record(s, hunted->batch->parallel.v[i]), name);
	return owner ? owner : hunted;
}

static void add_hunts_find(struct suite *s, struct test_record *hunted, const json_t *j)
{
	struct test_record *owner = owner_of(s, hunted, j);
	struct find *find = suite_read_find(s, hunted->listed->dir, j);

	if (!find)
		return;
	if (owner != hunted || owner->parent) /* the hunt had only the pin files with its own name */
		suite_apply_known(s, owner, find);
	if (owner == hunted) {
		test_record_add_find(owner, find);
		return;
	}
	if (hunted->is_group)
		find_say_as(&find->record.notes, ROLE_SCOPE, "found while it ran in parallel with other tests");
	/* Stop hunting the parent or group, because each further hunt would shrink that failure again. */
	hunted->unhuntable |= find_fails_command(find) && !reproduction_report(hunted) &&
			      rate_find(find, owner->limits).likelihood != LIKELIHOOD_POSSIBLE;
	test_record_count(owner, OUTCOME_FAILED, find->count);
	if (owner->result > TEST_DEPENDS || owner->unisolated || test_record_wants_failure(owner, find, false))
		test_record_add_find(owner, find);
	else
		find_free(find);
	suite_update(s, owner);
}

void suite_add_hunt(struct suite *s, struct test_record *test, const json_t *account)
{
	const json_t *finds = account_get(account, ACCOUNT_FINDS);

	for (size_t i = 0; i < json_array_size(finds); i++)
		owner_of(s, test, json_array_get(finds, i)); /* creates new subtests before runs are counted */
	test_record_add_hunt(test, account);
	for (size_t i = 0; i < json_array_size(finds); i++)
		add_hunts_find(s, test, json_array_get(finds, i));
}

/* ---- the end ---- */

static void free_pass(struct pass *pass)
{
	free(pass->tests.v);
	free(pass->started.v);
	free(pass);
}

void suite_release_pass(struct suite *s, struct pass *pass)
{
	if (pass->is_evidence)
		ARRAY_APPEND(s->evidence, s->nevidence, pass);
	else
		free_pass(pass);
}

/* Gives a test that passed the result of its worst subtest, and copies of its subtests' finds. */
static void fold_subtests(struct test_record *test)
{
	if (!test->nsubtests || test->finds.n || test->result != TEST_PASSED)
		return;
	test->folded = true;
	for (size_t i = 0; i < test->nsubtests; i++) {
		const struct test_record *subtest = test->subtests[i];

		if (subtest->result == TEST_FLAKY)
			test->likelihood = MIN(test->likelihood, subtest->likelihood);
		if (subtest->result != TEST_SKIPPED)
			test->result = MIN(test->result, subtest->result);
		for (size_t k = 0; k < subtest->finds.n; k++) {
			json_t *j = find_json(subtest->finds.v[k]);
			struct find *copy = finds_append(&test->finds, find_from_json(j));

			copy->reported = subtest->finds.v[k]->reported;
			if (copy->record.dir)
				find_set_dir(copy, copy->record.dir);
			json_decref(j);
		}
	}
}

/*
 * Returns whether a record that stands for several tests has a failure that none of those tests has. A crash among
 * parallel tests may since have been traced to one of them.
 */
static bool has_own_failure(const struct suite *s, const struct test_record *group)
{
	for (size_t i = 0; i < s->n; i++)
		if (!s->tests[i]->is_group && s->tests[i]->batch == group->batch &&
		    test_record_covers(s->tests[i], group))
			return false;
	return group->finds.n || group->abandoned_ms;
}

static bool is_used(const char *dir, const struct test_record *tests, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (strvec_has(&tests[i].reproduction.announced_dirs, dir))
			return true;
	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; k < tests[i].finds.n; k++)
			if (tests[i].finds.v[k]->record.dir && !strcmp(tests[i].finds.v[k]->record.dir, dir))
				return true;
	return false;
}

void suite_conclude(struct suite *s)
{
	struct test_record *shown = xnewn(struct test_record, s->n + 1); /* shallow copies */
	size_t n = 0;

	for (size_t i = 0; i < s->n; i++) {
		reproduction_conclude(s->tests[i]);
		test_record_settle(s->tests[i]);
	}
	for (size_t i = 0; i < s->n; i++) {
		struct test_record *test = s->tests[i];

		if (test->is_group && !has_own_failure(s, test))
			continue;
		if (test->unisolated && (test->suspicion || test->isolation_cut))
			find_say_as(&test->unisolated->record.notes, ROLE_NOTE,
				    "%s ended before this test was isolated",
				    s->o->run.for_s ? "its share of -for" : "the search");
		fold_subtests(test);
		test_journal_add(s->en, test);
		suite_report_judge(&s->en->tally, s->fail_on, test);
		shown[n++] = *test;
	}
	for (size_t i = 0; !s->o->run.keep && i < s->dirs.n; i++)
		if (!is_used(s->dirs.v[i], shown, n))
			remove_tree_at(AT_FDCWD, s->dirs.v[i]);
	suite_report(&s->en->reporter, &s->en->tally, s->fail_on, shown, n);
	free(shown);
}

void suite_clear(struct suite *s)
{
	for (size_t i = 0; i < s->n; i++) {
		test_record_clear(s->tests[i]);
		free(s->tests[i]);
	}
	for (size_t i = 0; i < s->nbatches; i++) {
		free(s->batches[i]->tests.v);
		free(s->batches[i]->parallel.v);
		free(s->batches[i]->grouped.v);
		free(s->batches[i]);
	}
	for (size_t i = 0; i < s->nevidence; i++)
		free_pass(s->evidence[i]);
	free(s->tests);
	free(s->batches);
	free(s->evidence);
	map_clear(&s->records);
	map_clear(&s->batch_of);
	listing_clear(&s->groups);
	strvec_clear(&s->dirs);
}
