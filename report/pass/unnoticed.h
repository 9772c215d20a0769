/*
 * Lists of the errors that have not failed a command: the exceptions and failed nodes of a hunt's passing runs, and the
 * excused failures of any command. For the first run of each, only run.json is kept: such a run may have skipped its
 * shutdown, so no replay would have its hash, and a whole directory would slow the hunt.
 */
#ifndef REPORT_PASS_UNNOTICED_H
#define REPORT_PASS_UNNOTICED_H

#include "report/lines/rare_output.h"
#include "report/pass/requests.h"
#include "symptom/failure.h"
#include "trial/tally.h"

struct unnoticed_error {
	uint64_t key, runs;
	uint64_t last_run;  /* 1 + the index of the last trial that had it */
	enum excuse excuse; /* EXCUSE_NONE in the list of exceptions */
	/* Of its first run: */
	uint64_t run;
	bool without_faults;
	int64_t time_ns;
	json_t *header;
	struct buf text;    /* "api | KeyError: 7 in get (api.py:12)", masked and printable */
	struct buf command; /* empty if the run could not be stored */
};

/* A list of distinct errors that have not failed the command. All zero is empty. */
struct unnoticed {
	struct unnoticed_error *v;
	size_t n;
	bool has_more;
};

/*
 * Adds the exceptions and failed nodes of a hunt's run to the list, if the run passed. Exceptions of dependencies are
 * skipped, because those are not under test. For any run, it also excludes the lines of stack traces from `rare`.
 */
void unnoticed_add(struct unnoticed *u, const struct trial *t, const struct outages *dependencies,
		   struct rare_output *rare);
/*
 * Adds the run's excused failures to the list `u`. Returns whether one of them still lacks a command that replays it.
 */
bool unnoticed_add_excused(struct unnoticed *u, const struct trial *t);
/*
 * Sets `command` as the replay command of those of the run's excused failures that lack one. Call it after
 * unnoticed_add_excused().
 */
void unnoticed_set_command(struct unnoticed *u, const struct trial *t, const char *command);
/* Stores the run.json of a run with an excused failure, and appends its replay command. Returns 0, or -1 with *e. */
int unnoticed_store_excused(const struct trial *t, struct buf *command, struct err *e);
/*
 * Returns the run's excused failures as an array for unnoticed_import_excused() in another process. If one of them has
 * no replay command in `u` yet, it also stores the run's run.json. The caller releases the array.
 */
json_t *unnoticed_export_excused(struct unnoticed *u, const struct trial *t);
/*
 * Returns the whole list as a JSON array for unnoticed_import_excused(). The list must have only failures that are
 * excused by EXCUSE_STOP or EXCUSE_WARNING, as that of `simrun flaky` has.
 */
json_t *unnoticed_excused_json(const struct unnoticed *u);
/* Adds the excused failures of an exported JSON array, with their counts of runs, to the list. */
void unnoticed_import_excused(struct unnoticed *u, const json_t *failures);
/* Removes an accepted failure from the list of excused ones, because it has turned out to fail the command. */
void unnoticed_remove_accepted(struct unnoticed *u, const struct failure *failure);
/* Sorts the errors with the rarest first, and stores the run.json of each one's first run. Returns 0, or -1 with *e. */
int unnoticed_end(struct unnoticed *u, uint64_t hunt_seed, struct err *e);
/* Appends two indented lines for the error: its text, and its number of runs with its replay command. */
void unnoticed_text(const struct unnoticed_error *error, struct buf *out);
/* Appends the list as a section of the page with this id and title, or nothing if it is empty. */
void unnoticed_html(const struct unnoticed *u, const char *id, const char *title, struct buf *out);
void unnoticed_clear(struct unnoticed *u);

#endif
