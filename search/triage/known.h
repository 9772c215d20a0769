/* The runs that show whether a pin file without a remedy accepts a failure. Private to triage. */
#ifndef HUNT_TRIAGE_KNOWN_H
#define HUNT_TRIAGE_KNOWN_H

#include "search/triage/triage.h"

/* A stored failed run, and the symptom of it that triage is examining. */
struct suspect {
	struct triage *tr;
	struct trial *t;
	const struct failure *failure;
};

enum recurrence { SYMPTOM_STAYS, SYMPTOM_GOES, SYMPTOM_UNCLEAR };

/*
 * Repeats the run without the faults of these families, and returns whether the symptom stays. Unless `from` is
 * HARM_NONE, it also removes the faults that do that much harm or more.
 */
enum recurrence triage_repeat_without(const struct suspect *s, unsigned ingredients, enum harm from);
/*
 * Makes runs to decide whether the pin accepts the failure. It does if the run needs a fault of the pin's families, no
 * foreign fault, and none at another message or file. If it returns false, shrinking may still show the same cause,
 * unless it has set known->refused.
 */
bool triage_accepts(const struct suspect *s, struct find *known);

#endif
