/*
 * The origin of a run of `simrun flaky`: the user's command, and the names of the tests that the run executes. The
 * run's own command has private copies of programs and a shuffle seed, which mean nothing after an edit.
 *
 * It is the member "runner" of run.json and of pin files (docs/guides/retest.md), and run_options.test_origin. Only
 * run.json has these two members in it:
 *
 *	command     the user's; a pin file has it as "argv"
 *	variables   the names of those that the adapter has set; a pin file leaves them out of "env"
 */
#ifndef STORE_PIN_TEST_ORIGIN_H
#define STORE_PIN_TEST_ORIGIN_H

#include "trial/settings.h"

/*
 * A parsed origin, which points into its JSON object. Lists are arrays of strings. Every pointer but `directory` may be
 * NULL.
 */
struct test_origin {
	json_t *command, *variables;
	const char *directory;           /* the command's directory, relative to that of the run */
	const char *unit;                /* NULL: the command has no known runner */
	const char *test, *subtest;      /* the test that failed, and its subtest */
	json_t *after;                   /* the tests that ran before it, in that order */
	json_t *with;                    /* the other tests of the run */
	json_t *not_run;                 /* those of both lists that were skipped or not reached */
	int isolated;                    /* the failure needs each of those tests */
	int hunted;                      /* the run has the command of a hunt, and not that of a pass */
	int only_subtest;                /* the run selects only the subtest, and not the whole test */
	int shuffle, serial, unfiltered; /* as in struct selection */
};

/*
 * Parses and checks a test origin, the JSON object with the user's test command and the names of the tests that a run
 * of `simrun flaky` executes. Returns 0 and fills *out, or returns -1 with *e.
 */
int test_origin_parse(struct test_origin *out, json_t *j, struct err *e);
/*
 * Completes the options that were loaded from the directory of a run of `simrun flaky`: if a hunt made the run, it adds
 * the failed test to their record of its tests. It also takes out the names of the variables that the test runner's
 * adapter has set. o->env_added and o->env_options then have only the user's variables, as with a pin file. Returns 0,
 * or -1 with *e.
 */
int test_origin_load(struct run_options *o, const char *dir, struct err *e);
/*
 * Stores `origin`, the user's test command and the names of the run's tests, in the pin: the command as "argv", and the
 * rest as "runner". It does nothing if `origin` is NULL.
 */
void test_origin_add_to_pin(json_t *pin, json_t *origin);
/* Returns whether the JSON array, which may be NULL, contains this string. */
bool test_origin_lists(const json_t *list, const char *text);

#endif
