/*
 * The words in which reports show a stored text. Pins, journals and -json keep the texts that earlier releases wrote,
 * because they are compared. Never store or compare the result.
 */
#ifndef RESULT_WORDING_H
#define RESULT_WORDING_H

#include "base/buf.h"

#include <stdio.h>

enum wording {
	WORDING_FAILURE,    /* a verdict's message, or failure.text */
	WORDING_CAUSE,      /* a sentence of a cause, or the reason for a test's result */
	WORDING_NOTE,       /* of an event in a conversation */
	WORDING_DIFFERENCE, /* likewise */
};

/* The caller frees the result, which is not escaped. */
char *wording_of(enum wording kind, const char *stored);
/* Both escape it for a terminal. */
void wording_add(enum wording kind, const char *stored, struct buf *out);
void wording_put(enum wording kind, const char *stored, FILE *out);

#endif
