/* The tests of a runner's command line, and what adapters need to build and list them natively. */
#ifndef FLAKY_RUNNERS_LISTING_H
#define FLAKY_RUNNERS_LISTING_H

#include "base/buf.h"
#include "base/err.h"
#include "base/strvec.h"

#include <stdbool.h>

/* Beside the tests, for what a replay needs and the runner would delete. Guests cannot see RUNDIR_PARENT. */
#define KEPT_DIR ".simrun-tests"

enum unit_flags {
	UNIT_SHUFFLES = 1,    /* it takes a seed for the order of its tests */
	UNIT_ORDERS = 2,      /* it takes an explicit order */
	UNIT_PARALLEL = 4,    /* its tests may run at the same time */
	UNIT_OPAQUE = 8,      /* it is listed as one test, and always runs whole */
	UNIT_ANY_ORDER = 256, /* the user's own command varies the order of its tests */
};

/*
 * The tests that one process of the runner would run: a Go package, a session of pytest, a Maven module, a file of
 * Jest. unit.h has its commands.
 */
struct test_unit {
	char *name; /* unique in the listing */
	char *dir;  /* as that of a test */
	unsigned flags;
	struct listed_test **tests; /* in the runner's order; at least one, and none with a problem */
	size_t n;

	/* For its adapter. */
	const struct runner *runner;
	struct strvec argv, env; /* from which the commands of runs are made */
	struct strvec native;    /* the same for a native command; empty: that is the command of a run */
	struct strvec all; /* arguments that select all tests; with UNIT_OPAQUE, a command that runs it among others */
	bool is_filtered;  /* `argv` would run more tests than the user has selected */
	struct strvec inherited; /* arguments of -env, for the caller's and the wrappers' variables */
	struct strvec assigned;  /* those of them that the user's command spells out */
	struct listed_test **subtests;
	size_t nsubtests;
};

struct listed_test {
	struct test_unit *unit;           /* NULL only with a problem */
	const struct listed_test *parent; /* of a subtest; else NULL */
	char *id;                         /* the runner's name for it, within the unit */
	struct strvec groups;             /* its file, class and so on, which a shuffle keeps together */
	struct strvec spellings;          /* what the runner's pattern must match to select it; empty: its id */
	char *subtest_filter;             /* the user's pattern for its subtests; may be NULL */
	char *name;                       /* unique in the listing */
	char *dir;            /* its working directory, relative to the command's if it is below; "" for that one */
	struct strvec argv;   /* runs this test alone */
	struct strvec env;    /* arguments of -env */
	bool may_be_left_out; /* the runner may skip it by running no test at all */
	char *loads;   /* `argv` loads all tests of this file, and then asks which to run; NULL: it names the test */
	char *problem; /* why it cannot be run; NULL: it can */
};

struct test_list {
	const struct listed_test **v;
	size_t n;
};

void test_list_add(struct test_list *list, const struct listed_test *test);
bool test_list_has(const struct test_list *list, const struct listed_test *test);

struct listing {
	char *const *command; /* the user's; for an adapter, without its wrappers */
	const struct runner *runner;
	const char *scratch; /* an absolute directory that lasts as long as the command */
	struct listed_test **v;
	size_t n;
	struct test_unit **units; /* sorted by name */
	size_t nunits;
	struct buf output;      /* of the native commands that failed */
	struct strvec left_out; /* what the command would run, but simrun does not */
};

/* Begins a unit. `dir` is absolute, or NULL for the working directory. */
struct test_unit *listing_add_unit(struct listing *l, const char *dir, const char *name, unsigned flags);
/* Appends a test to the last unit. Its name is its id, after `prefix` unless that is NULL. */
struct listed_test *listing_add(struct listing *l, const char *prefix, const char *id);
/* Appends an opaque unit with its one test. The caller gives the unit its command. */
struct listed_test *listing_add_opaque(struct listing *l, const char *dir, const char *name);
/* Appends a test without a unit, for a report. */
struct listed_test *listing_add_name(struct listing *l, const char *name);
/* Appends an entry for tests that could not be built or listed. */
void listing_add_problem(struct listing *l, const char *name, const char *problem);
/* Sorts the tests by name, and numbers repeated names. */
void listing_finish(struct listing *l);
void listing_clear(struct listing *l);

/* `dir` without the working directory at its start. It points into `dir`. */
const char *listing_relative(const char *dir);
/* Writes an executable file into the scratch directory. Returns its path on the heap, or NULL with *e. */
char *listing_write(const struct listing *l, const char *name, const char *text, struct err *e);

/* The same, for a caller that needs no path. */
bool listing_put(const struct listing *l, const char *name, const char *text, struct err *e);
/* Writes a file that runs need, unless it has this text already. Returns false with *e. */
bool keep_file(const char *dir, const char *name, const char *text, struct err *e);

struct native_command {
	const struct strvec *argv;
	const char *dir;          /* NULL: the working directory */
	const struct strvec *env; /* NAME=VALUE, in addition to the caller's; may be NULL */
	struct buf *out;          /* gets standard output; may be NULL */
};

/*
 * Runs a command outside the simulation, with the scratch directory in SIMRUN_LISTING. Returns whether it exited with
 * 0. If not, what it printed is added to l->output.
 */
bool listing_run(struct listing *l, struct native_command command);
/*
 * Adds the tests that a script has written to the file "tests" of the scratch directory. Each line is a JSON object
 * with the members of struct listed_test. A line with the member "unit" begins a unit, and has its members.
 */
void listing_read(struct listing *l);

/* Appends the words up to a NULL. `words` may be NULL. */
void words_add(struct strvec *to, char *const *words);
void words_addf(struct strvec *to, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Appends the words as a shell command. */
void words_quote(struct buf *out, char *const *words);
/* Whether a list with spaces between its words has this one, which may be NULL. */
bool word_in(const char *word, const char *list);
/* If the words begin with an option of such a list and its value: 1 for NAME=VALUE, or 2. Else 0. */
size_t option_length(char *const *words, const char *list);
bool starts_with(const char *text, const char *prefix);
/* An extended regular expression: `before`, then `text` with its special characters quoted, then `after`. Heap. */
char *regex_around(const char *before, const char *text, const char *after);

#endif
