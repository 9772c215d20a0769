/* Pin files: a run as one small JSON file that does not depend on the machine (docs/guides/retest.md). */
#ifndef SEARCH_PIN_PIN_H
#define SEARCH_PIN_PIN_H

#include "search/pin/subject.h"

enum { PIN_FORMAT = 1 };

/* In any string of a pin file, these stand for the run's working directory and for $HOME. */
#define PIN_DIR "${SIMRUN_DIR}"
#define PIN_HOME "${SIMRUN_HOME}"

/* Only a pin that is to run needs its variables. */
enum pin_purpose { PIN_TO_RUN, PIN_TO_COMPARE };

struct pin_request {
	const char *directory;          /* the run's working directory, relative to the pin file */
	const struct strvec *variables; /* those whose recorded values are to be stored in any case */
	struct strvec *withheld;        /* gets NAME=VALUE for what the pin needs but only names */
};

/*
 * Appends the pin file of the run, in whose working directory this process is. Appends lines to `notes` for what the
 * file does not hold, or holds of this machine. Returns 0, or -1 with *e.
 */
int pin_write(const struct subject *s, const struct pin_request *request, struct buf *out, struct buf *notes,
	      struct err *e);
/* Fills in *s, whose options must be initialised. Returns 0, or -1 with *e. */
int pin_read(struct subject *s, const char *path, enum pin_purpose purpose, struct err *e);
/* Whether pin_read() would accept this text, for a run in the current directory. Returns 0, or -1 with *e. */
int pin_check_text(const struct buf *text, struct err *e);

/* A scenario that had only "vary" is empty in a pin. Release 0.6.0 kept it. */
void pin_drop_empty_scenario(json_t *config);
/* A copy of `j` in which each string is replaced by what `change` appends. */
json_t *pin_map_strings(const json_t *j, void (*change)(void *ctx, const char *text, struct buf *out), void *ctx);

#endif
