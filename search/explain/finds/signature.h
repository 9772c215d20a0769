/*
 * Answers the question "is this the same failure?" for every command. signature() reduces a find or a pin to its
 * symptom, its cause and what it needs, and signature_compare() compares two of those. Neither makes a run, and neither
 * knows which command asks. A command only decides how much likeness it requires (docs/design/same-failure.md).
 *
 * The comparison is not plain equality. One race shows as many pairs of lines, and a run that is not fully shrunk has
 * faults that it does not need.
 */
#ifndef SEARCH_EXPLAIN_FINDS_SIGNATURE_H
#define SEARCH_EXPLAIN_FINDS_SIGNATURE_H

#include "search/explain/finds/find.h"

/* Circumstances without which a failure cannot occur. */
enum condition {
	CONDITION_STALL = 1 << 0,
	CONDITION_DISK_ERROR = 1 << 1,
	CONDITION_NO_RETRY = 1 << 2, /* the driver gives up at the first outage */
	CONDITION_DATE = 1 << 3,
	CONDITION_BEYOND_QUIET = 1 << 4, /* a fault has lasts=beyond-quiet */
};

/* It only borrows what it points to. */
struct signature {
	/* What has failed. */
	const struct failure *failure; /* for a pin, the stored one; NULL in the signature of a whole run */
	const json_t *other_keys;      /* of the further symptoms that a pin lists; may be NULL */
	const size_t *groups;          /* the symptoms that a hunt has assigned to the find */
	size_t ngroups;

	/* Why: the remedies, the failed syscalls, the places of a race or a sync, and the values of -vary. */
	const struct causes *causes;

	/* What it needs. */
	unsigned needs, has; /* sets of enum condition; `has` includes those that it may have */
	unsigned families;   /* a set of enum ingredient */
	enum harm harm;
	const struct plan *plan; /* names the messages, files and actions */
	bool is_shrunk;          /* otherwise the members above list all that its run had */
	bool is_minimal;         /* shrinking has finished, so each of its faults is needed */

	/* The caller may set these. */
	const struct run_config *cfg; /* the options of its run, which have the values of -vary */
	const json_t *switches;       /* of a pin or a stored run; they say where in its function a race is */
};

enum likeness {
	LIKENESS_DIFFERENT,
	/* Enough to list two failures as one. It is not enough to accept a failure, because that could hide a bug. */
	LIKENESS_PROBABLE,
	LIKENESS_SAME,
};

/* Returns the signature of a find, or of a pin that -known has read as a find. All faults of a pin count as needed. */
struct signature signature(const struct find *find);
/* Returns the signature of a failed run of a hunt that has not been shrunk. It has no symptom and no cause. */
struct signature signature_of_run(struct trial *t);

/* Returns how certain it is that the later failure is the earlier one. Only the earlier one may be stored. */
enum likeness signature_compare(struct signature earlier, struct signature later);

/* The following functions are the parts of signature_compare(). */

/* Returns whether `failure` has the signature's symptom, or a further one that a pin lists. */
bool signature_has_symptom(struct signature s, const struct failure *failure);
/* Returns whether one remedy has made both runs pass, or both need the same syscalls to fail. */
bool signature_shares_fix(struct signature earlier, struct signature later);
/* Returns whether the signature has a cause that signature_shares_cause() can recognise. */
bool signature_has_cause(struct signature s);
/* Returns whether the two share a fix, a missing sync, or a race, which an edit may have moved. */
bool signature_shares_cause(struct signature earlier, struct signature later);
/* Returns whether `later` lacks an action or a disk error that `earlier` is proved to need. */
bool signature_rules_out(struct signature earlier, struct signature later);
/* Returns whether `s` needs faults that are more severe than the level `harm`. */
bool signature_is_harsher(struct signature s, enum harm harm);
/* Returns whether the run has all that `earlier` needs, so that it can have failed for that cause. */
bool signature_fits(struct signature earlier, struct signature run);
/* Returns whether only further runs can show that a failure which is not shrunk is the earlier one. */
bool signature_needs_proof(struct signature earlier, struct signature run);
/* Returns whether the signature's cause has a place in the program, which only shrinking can show for another run. */
bool signature_is_located(struct signature s);

#endif
