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
#ifndef SEARCH_PIN_TEST_ORIGIN_H
#define SEARCH_PIN_TEST_ORIGIN_H

#include "engine/trial/settings.h"

/* It points into the JSON object. Lists are arrays of strings. Only `directory` is never NULL. */
struct test_origin {
	json_t *command, *variables;
	const char *directory;           /* of the command, relative to that of the run */
	const char *unit;                /* NULL: the command has no known runner */
	const char *test, *subtest;      /* that failed */
	json_t *after;                   /* the tests that ran before it, in that order */
	json_t *with;                    /* the other tests of the run */
	json_t *not_run;                 /* those of both lists that were skipped or not reached */
	int isolated;                    /* the failure needs each of those tests */
	int hunted;                      /* the run has the command of a hunt, and not that of a pass */
	int only_subtest;                /* it selects the subtest, and not the whole test */
	int shuffle, serial, unfiltered; /* as in struct selection */
};

/* Returns 0, or -1 with *e. */
int test_origin_parse(struct test_origin *out, json_t *j, struct err *e);
/*
 * Completes the options that were loaded from a run directory with an origin. Afterwards o->env_added and
 * o->env_options have only the user's variables, as with a pin file. Returns 0, or -1 with *e.
 */
int test_origin_load(struct run_options *o, const char *dir, struct err *e);
/* Sets "runner" and "argv", unless `origin` is NULL. */
void test_origin_add_to_pin(json_t *pin, json_t *origin);
/* Whether the list, which may be NULL, has this string. */
bool test_origin_lists(const json_t *list, const char *text);

#endif
