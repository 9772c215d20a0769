/* What simrun knows of a test runner: how to build and list its tests, and how to run some of them. */
#ifndef FLAKY_RUNNERS_RUNNER_H
#define FLAKY_RUNNERS_RUNNER_H

#include "search/flaky/runners/unit.h"

/* How a run reports its tests; see results/progress.h. */
enum progress_format { PROGRESS_EVENTS, PROGRESS_GO, PROGRESS_LIBTEST, PROGRESS_GOOGLETEST, PROGRESS_CTEST };

/* A selection, as an adapter gets it. */
struct choice {
	const struct test_unit *unit;
	const struct listed_test **tests; /* with UNIT_ORDERS, they are already shuffled */
	size_t n;
	bool all; /* the command need not name them */
	uint32_t shuffle;
	bool serial, unfiltered;
	bool native; /* the command begins with unit->native, and not with unit->argv */
};

struct runner {
	const char *name;
	bool builds;           /* listing also builds the tests */
	const char *variables; /* that tests get from the caller if they are set, with spaces between them */
	bool (*recognizes)(char *const *command);
	/* Returns 0, or -1 with *e for a command line that it cannot use. A failed build is in l->output. */
	int (*list)(struct listing *l, struct err *e);
	/* Completes the command of a unit that is not opaque. */
	void (*select)(const struct choice *c, struct unit_command *command);
	bool selects_subtests; /* else a choice has their parents */
	bool hunts_first;      /* its tests mostly fail by late replies, which only a hunt has */
	bool asks;             /* its script can ask for the order after loading */
	enum progress_format progress;
	const char *left_out; /* what the runner would do, but the adapter does not; may be NULL */
};

extern const struct runner go_runner, cargo_runner, pytest_runner, unittest_runner, django_runner, maven_runner,
	node_runner, jest_runner, vitest_runner, mocha_runner, playwright_runner, ctest_runner, googletest_runner;
/* For every other command. It executes nothing natively, and lists the command as one opaque unit. */
extern const struct runner any_runner;

/* The adapter for a command line, which may begin with wrappers. */
const struct runner *runner_for(char *const *command);
/*
 * Fills a listing that has its `command` and `scratch`, with the adapter of that command. Tests and units get the
 * caller's variables that they need. listing_finish() comes next. Returns 0, or -1 with *e.
 */
int runner_list(const struct runner *runner, struct listing *l, struct err *e);

/* ---- for adapters ---- */

/* Whether the last component of the path is `name`, perhaps with a version after it, as in python3.11. */
bool program_is(const char *path, const char *name);
/* The index of the first word of the command that equals `word`; 0 if there is none. */
size_t word_position(char *const *command, const char *word);
/* Whether a regular file has one of the texts, which '|' separates. */
bool file_mentions(const char *path, const char *texts);

/* Adds SIMRUN_TESTS_0, SIMRUN_TESTS_1 and so on, which are JSON arrays of ids, and perhaps SIMRUN_UNFILTERED. */
void choice_add_list(const struct choice *c, struct strvec *env);
void choice_add_ids(const struct choice *c, struct strvec *argv);
/* Gives a test without `argv` and `env` those of its unit, with only this test selected. */
void unit_set_command_of(struct listed_test *test);

/* The files of scripts/; see scripts.embed.S. */
extern const char loading_py[], no_retries_py[];
extern const char intercept_sh[], list_tests_py[], one_pytest_py[], one_unittest_py[], many_tests_py[], events_js[],
	node_test_js[], jest_js[], vitest_js[], mocha_js[], playwright_js[], launcher_java[], junit4_java[],
	extension_java[];

#endif
