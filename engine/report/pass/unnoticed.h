/*
 * Lists of the errors that have not failed a command: the exceptions and failed nodes of a hunt's passing runs, and the
 * excused failures of any command. For the first run of each, only run.json is kept: such a run may have skipped its
 * shutdown, so no replay would have its hash, and a whole directory would slow the hunt.
 */
#ifndef REPORT_PASS_UNNOTICED_H
#define REPORT_PASS_UNNOTICED_H

#include "engine/report/lines/rare_output.h"
#include "engine/report/pass/requests.h"
#include "engine/trial/tally.h"
#include "run/result/symptom/failure.h"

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

/* All zero is empty. */
struct unnoticed {
	struct unnoticed_error *v;
	size_t n;
	bool has_more;
};

/* Takes any run of a hunt, and hides the lines of its stack traces in `rare`. Dependencies are not under test. */
void unnoticed_add(struct unnoticed *u, const struct trial *t, const struct outages *dependencies,
		   struct rare_output *rare);
/* Counts the run's excused failures in a list of those. Returns whether one of them still lacks a command. */
bool unnoticed_add_excused(struct unnoticed *u, const struct trial *t);
/* Gives the command to the failures of the last such call that lack one. */
void unnoticed_set_command(struct unnoticed *u, const struct trial *t, const char *command);
/* Stores the run.json of a run with an excused failure, and appends its replay command. Returns 0, or -1 with *e. */
int unnoticed_store_excused(const struct trial *t, struct buf *command, struct err *e);
/*
 * Returns the run's excused failures as an array for unnoticed_import_excused() in another process. It stores the run
 * only if `u` lacks one of them. The caller releases the array.
 */
json_t *unnoticed_export_excused(struct unnoticed *u, const struct trial *t);
/* Returns the whole list as such an array. It must have only stops and warnings, as that of `simrun flaky` has. */
json_t *unnoticed_excused_json(const struct unnoticed *u);
/* Adds the failures of such an array, with their counts of runs, to the list. */
void unnoticed_import_excused(struct unnoticed *u, const json_t *failures);
/* Removes an accepted failure from that list, because it has turned out to fail the command. */
void unnoticed_remove_accepted(struct unnoticed *u, const struct failure *failure);
/* Puts the rarest first, and stores their runs. Returns 0, or -1 with *e. */
int unnoticed_end(struct unnoticed *u, uint64_t hunt_seed, struct err *e);
/* Appends its indented lines. */
void unnoticed_text(const struct unnoticed_error *error, struct buf *out);
/* Appends a section of the page, or nothing. */
void unnoticed_html(const struct unnoticed *u, const char *id, const char *title, struct buf *out);
void unnoticed_clear(struct unnoticed *u);

#endif
