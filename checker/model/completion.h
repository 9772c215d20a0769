/* Does the completion of an operation say the same of it as its invocation? */
#ifndef CHECKER_COMPLETION_H
#define CHECKER_COMPLETION_H

#include "checker/history/history.h"

/* What operations complete with. */
enum completes {
	WITH_NOTHING, /* or what was written, again */
	WITH_SUCCESS, /* true, false, nothing; or the arguments again */
	WITH_LOCK,    /* the same, or a fence (a number) of which the model knows nothing */
	WITH_FENCE,   /* the same, of a model that does: clients may be numbers, too */
	WITH_VALUE,   /* what was read or taken: Jepsen's are invoked with nil */
	WITH_RESULT,  /* anything */
	WITH_READS    /* micro-operations, with the values of the reads filled in */
};

/* -1: it does not; e->msg is in the wording of the models, and h->bad_line says where. Reads the input, and the output
 * unless both are the same text. */
int completion_check(struct history *h, const char *model, struct op *o, enum completes with, struct err *e);
/* Is it what a read is invoked with: nothing, or a key and nothing? */
bool takes_nothing(const struct history *h, val in);
/* Do lists of micro-operations differ in nothing but the values of reads, which the first one need not have? */
bool mops_fit(const struct values *v, val in, val out);
/* They do not: the same error. */
int completion_wrong(struct history *h, const char *model, const struct op *o, enum completes with, struct err *e);

#endif
