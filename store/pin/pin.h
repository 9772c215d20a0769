/* Pin files: a run as one small JSON file that does not depend on the machine (docs/guides/retest.md). */
#ifndef STORE_PIN_PIN_H
#define STORE_PIN_PIN_H

#include "store/pin/subject.h"

/* In any string of a pin file, these stand for the run's working directory and for $HOME. */
#define PIN_DIR "${SIMRUN_DIR}"
#define PIN_HOME "${SIMRUN_HOME}"

/* Why a pin is read. Only a pin that is going to run needs its variables and secrets to be set. */
enum pin_purpose { PIN_TO_RUN, PIN_TO_COMPARE };

struct pin_request {
	const char *directory;          /* the run's working directory, relative to the pin file */
	const char *run_directory;      /* absolute; the secrets of the files that its run read are left out */
	const struct strvec *variables; /* the variables of pin -env, whose values are stored even if they are secret */
	struct strvec *withheld;        /* receives NAME=VALUE for each variable that the pin needs but only names */
	struct buf *warnings;           /* receives the notes about secrets that stay in the pin; NULL: `notes` does */
};

/*
 * Appends the text of the run's pin file to `out`. The current directory must be the run's. Appends a line to `notes`
 * for each thing that the file leaves out, or that ties it to this machine. Returns 0, or -1 with *e.
 */
int pin_write(const struct subject *s, const struct pin_request *request, struct buf *out, struct buf *notes,
	      struct err *e);
/* Reads a pin file into *s, whose options must be initialised. Returns 0, or -1 with *e. */
int pin_read(struct subject *s, const char *path, enum pin_purpose purpose, struct err *e);
/* Checks that pin_read() would accept this text, for a run in the current directory. Returns 0, or -1 with *e. */
int pin_check_text(const struct buf *text, struct err *e);

/* Returns a deep copy of `j` in which each string is replaced by what `change` appends for it. */
json_t *pin_map_strings(const json_t *j, void (*change)(void *ctx, const char *text, struct buf *out), void *ctx);

#endif
