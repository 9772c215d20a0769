/* Rewrites the sentences that releases up to 0.8.0 stored in the words that simrun writes today. */
#ifndef STORE_MIGRATE_SENTENCES_H
#define STORE_MIGRATE_SENTENCES_H

#include <jansson.h>

enum sentence_kind {
	SENTENCE_FORBIDDEN,  /* the message of a failure of the class output */
	SENTENCE_CHECKER,    /* any text of a history's checker */
	SENTENCE_CAUSE,      /* a sentence of a cause, or the reason for a test's result */
	SENTENCE_WARNING,    /* a run's warnings */
	SENTENCE_NOTE,       /* the note of an event in a conversation */
	SENTENCE_DIFFERENCE, /* how such an event differs from the run without faults */
};

/*
 * Rewords the member of `object`, which may be a text of one or more lines or a list of texts. Anything else stays as
 * it is, and so does a text that has today's words.
 */
void reword(const json_t *object, const char *member, enum sentence_kind kind);

#endif
