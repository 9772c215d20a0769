#include "search/flaky/origin.h"

#include "base/array.h"
#include "search/flaky/runners/runner.h"
#include "search/flaky/stored.h"
#include "store/rundir/relative_path.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void set_name(json_t *j, const char *member, const char *name)
{
	json_object_set_new(j, member, json_bytes(name, strlen(name)));
}

static void add_name(json_t *j, const char *list, const char *name)
{
	if (!json_object_get(j, list))
		json_object_set_new(j, list, json_array());
	json_array_append_new(json_object_get(j, list), json_bytes(name, strlen(name)));
}

void origin_begin(struct run_options *run, const char *start)
{
	char *cwd = getcwd(NULL, 0), *way = cwd && start ? relative_path(cwd, start) : xstrdup(".");
	json_t *command = json_array();

	ENSURE(!run->test_origin);
	for (char **word = run->cfg.argv; *word; word++)
		json_array_append_new(command, json_exact(*word));
	run->test_origin = json_pack("{s:o}", "command", command);
	set_name(run->test_origin, "directory", way);
	free(way);
	free(cwd);
}

void origin_set_variables(struct run_options *run, const struct strvec *of_runner)
{
	json_object_del(run->test_origin, "variables");
	for (size_t i = 0; i < of_runner->n; i++) {
		char *name = xstrndup(of_runner->v[i], strcspn(of_runner->v[i], "="));

		if (strchr(of_runner->v[i], '=') && !env_get(run->env_added.v, name))
			add_name(run->test_origin, "variables", name);
		free(name);
	}
}

/*
 * Replaces run->test_origin, which says what tests a run executes, by one that names the unit but no tests yet. Returns
 * the new object.
 */
static json_t *set_unit(struct run_options *run, const struct test_unit *unit, const struct strvec *of_runner)
{
	json_t *old = run->test_origin, *command = json_object_get(old, "command");

	run->test_origin = json_pack("{s:O, s:O}", "command", command, "directory", json_object_get(old, "directory"));
	json_decref(old);
	origin_set_variables(run, of_runner);
	if (unit->runner != &any_runner)
		set_name(run->test_origin, "unit", unit->name);
	return run->test_origin;
}

/*
 * Adds the names of the test and its subtest, if any, to `j`. Without a known runner the test is the command itself,
 * and is not named.
 */
static void set_test(json_t *j, const struct listed_test *test, const char *subtest)
{
	if (test->unit->runner != &any_runner)
		set_name(j, "test", test->id);
	if (subtest)
		set_name(j, "subtest", subtest);
}

static void set_only_test(json_t *j, const struct listed_test *test)
{
	set_test(j, test->parent ?: test, test->parent ? test->id : NULL);
	stored_set_if(j, "only_subtest", test->parent);
}

void origin_set_hunt(struct run_options *run, const struct test_record *test)
{
	json_t *j = set_unit(run, test->is_group ? test->batch->unit : test->listed->unit, &test->listed->env);

	if (!test->is_group)
		set_only_test(j, test->listed);
	for (size_t i = 0; test->is_group && i < test->batch->grouped.n; i++)
		add_name(j, "with", test->batch->grouped.v[i]->id);
	stored_set_if(j, "hunted", true);
}

static const struct test_outcome *victim_of(const struct batch_run *batch, const struct trial *t)
{
	for (size_t i = 0; !batch->victim && i < batch->results.n; i++)
		if (batch->results.v[i].listed && batch_run_blames(batch, t, &batch->results.v[i]))
			return &batch->results.v[i];
	return batch->victim;
}

static int by_order(const void *a, const void *b)
{
	const struct test_outcome *const *x = a, *const *y = b;

	return test_ran_before(*y, *x) - test_ran_before(*x, *y);
}

/*
 * Records the run's tests other than `victim`, which may be NULL: in "after" those that ran before it, in order, and
 * the rest in "with". Tests that overlap go in "with", because the schedule decides their order.
 */
static void add_other_tests(json_t *j, const struct batch_run *batch, const struct listed_test *victim)
{
	const struct pass *pass = batch->pass;
	const struct test_outcome *own = victim ? test_results_find(&batch->results, victim) : NULL, **earlier = NULL;
	size_t n = 0;

	for (size_t i = 0; i < pass->tests.n; i++) {
		const struct listed_test *test = pass->tests.v[i];
		const struct test_outcome *other = test_results_find(&batch->results, test);

		if (test == victim)
			continue;
		if (own && other && other->state >= STATE_PASSED && test_ran_before(other, own) &&
		    (pass->serial || !other->overlapped))
			ARRAY_APPEND(earlier, n, other);
		else
			add_name(j, "with", test->id);
		if (!other || other->state == STATE_SKIPPED)
			add_name(j, "not_run", test->id);
	}
	if (n)
		qsort(earlier, n, sizeof(struct test_outcome *), by_order);
	for (size_t i = 0; i < n; i++)
		add_name(j, "after", earlier[i]->listed->id);
	free(earlier);
}

void origin_set_batch(struct run_options *run, const struct batch_run *batch, const struct trial *t,
		      const struct strvec *of_runner)
{
	const struct pass *pass = batch->pass;
	const struct test_outcome *victim = victim_of(batch, t);
	json_t *j = set_unit(run, pass->batch->unit, of_runner);

	if (victim)
		set_test(j, victim->listed, victim->is_subtest ? victim->id : NULL);
	if (pass->tests.n == 1)
		set_only_test(j, pass->tests.v[0]);
	else
		add_other_tests(j, batch, victim ? victim->listed : NULL);
	stored_set_if(j, "isolated", batch->is_isolated);
	if (pass->shuffle && !(victim && pass->batch->unit->flags & UNIT_ORDERS))
		stored_set_number(j, "shuffle", pass->shuffle);
	stored_set_if(j, "serial", pass->serial);
	stored_set_if(j, "unfiltered", pass->unfiltered);
}
