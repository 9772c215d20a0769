/* What power_cause.c has learnt about the lost operations of a run, and the sentences for that. Private to shrinking.
 */
#ifndef SEARCH_EXPLAIN_CAUSES_EXPLANATION_H
#define SEARCH_EXPLAIN_CAUSES_EXPLANATION_H

#include "search/explain/causes/sync_trials.h"

struct explanation {
	struct shrinker *s;
	/* Maps each class of lost operations that matters to one operation of it, whose "count" is their number. */
	json_t *culprits;
	json_t *needed;          /* the same for the classes that the remedy makes durable */
	bool is_random;          /* a policy chooses what is lost, because lose= did not give the failure */
	enum disk_profile disk;  /* the file system of the runs with the remedy */
	bool has_budget;         /* the budget allowed a run with the remedy */
	bool blames_no_recovery; /* runs have shown that a sync after a restart is not the fix */
	enum probe_result with_remedy;
	struct neighbour_results neighbours;
	enum probe_result on[DISK_PROFILES];
};

/* Returns whether a run with this outcome no longer had the failure. */
bool is_avoided(enum probe_result outcome);
/* Returns whether the failure is blamed on more than one lost operation. */
bool has_several_culprits(const struct shrinker *s);
/*
 * Returns a new remedy with a -durable rule for each key of `classes`. A key names a sort of disk operation and its
 * files, as in "write:log". Each rule makes the sync that loss_say() advises. The rules are sorted, so that their order
 * does not depend on the run.
 */
json_t *remedy_for_classes(json_t *classes);

/* Adds a cause of this kind to the shrinker, with the blamed operations as its details, and returns it. */
struct cause *explanation_add_cause(const struct explanation *x, const char *kind);
/* Adds the lost operations to the cause. With `sync_helps`, it advises a sync for those that the remedy covers. */
void explanation_say_operations(const struct explanation *x, struct cause *cause, bool sync_helps);
/* Says how the run ended with the remedy, and gives the cause that remedy and its key if it helped. */
void explanation_say_proof(const struct explanation *x, struct cause *cause);
/* Adds a line to the cause that names the file systems which show the failure, or says that it needs -disk posix. */
void explanation_say_file_systems(const struct explanation *x, struct cause *cause);

#endif
