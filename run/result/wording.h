/*
 * The words in which reports show a stored text. Pins, journals and -json keep the texts that earlier releases wrote,
 * because they are compared. Never store or compare the result.
 */
#ifndef RESULT_WORDING_H
#define RESULT_WORDING_H

#include "base/buf.h"

#include <stdio.h>

/* Their writers and wording.c share these formats, which cannot change. Store a new text as reports show it. */
#define STORED_FORBIDDEN "%s printed what \"%s\" forbids: %s"
#define STORED_STALL "  the stall follows call %lld of %s there"
#define STORED_ONE_RUN "it passed a plain run, and got no other"
#define STORED_REPEATS "as on #%llu"
#define STORED_SENT "sent %u times, %u without faults"
#define STORED_LAST "the last one; every %s without faults"
#define STORED_USUAL_REPLY "without faults: %s"

enum wording {
	WORDING_FAILURE,    /* a verdict's message, or failure.text */
	WORDING_CAUSE,      /* a sentence of a cause, or the reason for a test's result */
	WORDING_WARNING,    /* one line of a run's warnings */
	WORDING_CHECKER,    /* any text of a history's checker, of one or more lines */
	WORDING_NOTE,       /* of an event in a conversation */
	WORDING_DIFFERENCE, /* likewise */
};

/* The caller frees the result, which is not escaped. */
char *wording_of(enum wording kind, const char *stored);
/* Both escape it for a terminal. */
void wording_add(enum wording kind, const char *stored, struct buf *out);
void wording_put(enum wording kind, const char *stored, FILE *out);

#endif
