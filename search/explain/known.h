/* The runs that show whether a pin file without a remedy accepts a failure. Private to triage. */
#ifndef SEARCH_EXPLAIN_KNOWN_H
#define SEARCH_EXPLAIN_KNOWN_H

#include "search/explain/triage.h"

/* A stored failed run, and the symptom of it that triage is examining. */
struct suspect {
	struct triage *tr;
	struct trial *t;
	const struct failure *failure;
};

enum recurrence { SYMPTOM_STAYS, SYMPTOM_GOES, SYMPTOM_UNCLEAR };

/*
 * Repeats the run without the sorts of fault in the set `ingredients`, and returns whether the symptom stays. Unless
 * `from` is HARM_NONE, it also removes the faults that are at least as severe as that level.
 */
enum recurrence triage_repeat_without(const struct suspect *s, unsigned ingredients, enum harm from);
/*
 * Makes runs to decide whether the failure is the known one of the pin `known`. It is if the run needs a sort of fault
 * that the pin needs, no other sort apart from delays, and no fault at another message or file. If the function returns
 * false, shrinking may still show the same cause, unless it has added the run to known->refused.
 */
bool triage_accepts(const struct suspect *s, struct find *known);

#endif
