/* The runs that show whether a pin file without a remedy accepts a failure. Private to triage. */
#ifndef HUNT_TRIAGE_KNOWN_H
#define HUNT_TRIAGE_KNOWN_H

#include "search/triage/triage.h"

/* A stored run, and the one of its symptoms that is in question. */
struct suspect {
	struct triage *tr;
	struct trial *t;
	const struct failure *failure;
};

enum recurrence { SYMPTOM_STAYS, SYMPTOM_GOES, SYMPTOM_UNCLEAR };

/* Repeats the run without these families. Unless `from` is HARM_NONE, it also lacks the faults that do so much harm. */
enum recurrence triage_repeat_without(const struct suspect *s, unsigned ingredients, enum harm from);
/*
 * Whether the run needs a fault of the known find's families, no foreign one, and none at another message or file.
 * If not, shrinking may still show the same cause, unless this has set known->refused.
 */
bool triage_accepts(const struct suspect *s, struct find *known);

#endif
