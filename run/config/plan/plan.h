/*
 * A plan: a list of faults, each with what became of it in some run, and the nodes that they may hit. -fault, -plan,
 * plan.json, pin files and every search use this type. Only plan_json.c knows its form in files and pipes.
 */
#ifndef CONFIG_PLAN_PLAN_H
#define CONFIG_PLAN_PLAN_H

#include "run/config/fault_spec.h"

/* What became of a fault. All zero if no run is known. */
struct fault_outcome {
	bool fired;
	int64_t first_ns; /* if it fired: when it first did, since the start of the run */
	unsigned applied; /* how often it started, or acted on a syscall */
	bool has_seen;
	uint64_t seen; /* occurrences of its trigger */
	uint64_t effect[EFFECTS];
	bool without_effect;
	char *suppressed; /* why it did not start; or NULL */
	char *caller;     /* the node that it hit because that node made the syscall; or NULL */
	bool has_resolved;
	char *resolved[FAULT_PARAMS_MAX]; /* by setting: the nodes that the run chose at its last start; or NULL */
};

struct plan_entry {
	struct fault_spec spec; /* always has an id */
	bool has_default_id;
	struct fault_outcome outcome;
};

/* All zero is an empty plan. It owns its memory. */
struct plan {
	struct plan_entry *v;
	size_t n;
	bool driver;           /* the driver is a target */
	char **exempt;         /* nodes that are no targets; NULL-terminated, or NULL */
	unsigned max_down;     /* the most nodes that may be down or cut off at once; 0: no limit */
	struct callset notify; /* of a plan of 0.1.0: native syscalls that count as intercepted ones */
	bool has_seed;
	uint64_t seed; /* of the run that wrote it */
};

#define plan_each(e, plan) for (struct plan_entry *e = (plan)->v; e && e < (plan)->v + (plan)->n; e++)

/* ---- the list ---- */

/* Overwrites *to, which must own nothing. */
void plan_copy(struct plan *to, const struct plan *from);
/* The same without the faults. */
void plan_copy_scope(struct plan *to, const struct plan *from);
void plan_clear(struct plan *p);
/* The values of exempt= ("n1+n2", which adds to the list) and max_down=. They return 0, or -1 with *e. */
int plan_set_exempt(struct plan *p, const char *names, struct err *e);
int plan_set_max_down(struct plan *p, const char *number, struct err *e);
bool plan_exempts(const struct plan *p, const char *node);

/* The fault with this id, or NULL. */
struct plan_entry *plan_lookup(const struct plan *p, const char *id);
/* Takes over *spec, and puts it before entry `index`. Without an id it gets KIND.N, as the Nth of its kind. */
struct plan_entry *plan_insert(struct plan *p, size_t index, struct fault_spec *spec);
/* Appends a fault that a user wrote, and takes it over. Returns 0, or -1 with *e if the user gave its id twice. */
int plan_add(struct plan *p, struct fault_spec *spec, struct err *e);
/* The same for the text of -fault. */
int plan_add_text(struct plan *p, const char *text, struct err *e);
void plan_append_copy(struct plan *p, const struct plan_entry *entry);
/* Gives a fault that a search made the first id PREFIX-N that the plan does not have. */
void plan_name(const struct plan *p, struct fault_spec *spec, const char *prefix);
/* Inserts an entry from whose time on the run is random again, with an id as by plan_name(). */
struct plan_entry *plan_insert_reseed(struct plan *p, size_t index, const char *prefix, uint64_t seed, int64_t at_ns);
void plan_remove(struct plan *p, size_t index);
/* Removes the faults from entry `n` on. */
void plan_truncate(struct plan *p, size_t n);
/* Whether the entry would get its id again if it were written without one. */
bool plan_id_is_implied(const struct plan *p, const struct plan_entry *entry);
/* Compares the faults, and neither outcomes nor scope. */
bool plan_same_faults(const struct plan *a, const struct plan *b);
/* Must follow edits of the faults, before the plan is run: fault_spec_check() for each. Returns 0, or -1 with *e. */
int plan_check(struct plan *p, struct err *e);

/* ---- outcomes ---- */

/* When the fault first fired; -1 if it did not, or if `entry` is NULL. */
int64_t plan_fired_at(const struct plan_entry *entry);
/* False if `entry` is NULL. True if no run is known. */
bool plan_had_effect(const struct plan_entry *entry);
/* Whether the entry is a fault, and had an effect. */
bool plan_mattered(const struct plan_entry *entry);
/* Returns whether a sync has failed in the run, and its pages were never evicted. Few stores survive that. */
bool plan_keeps_failed_pages(const struct plan *p);
/* Whether some entry is a fault, unlike a reseed. */
bool plan_has_fault(const struct plan *p);
/* The faults that fired by this time and had an effect. */
size_t plan_count_faults(const struct plan *p, int64_t until_ns);
/* Whether it has more than a few faults, and several of them were chosen at a syscall of a run (since=). */
bool plan_is_chain(const struct plan *p);
/* The nodes that setting `index` stood for in the run, or else its text. NULL if it has neither. */
const char *plan_nodes(const struct plan_entry *entry, int index);
/* The same for `node=`, or else the node whose syscall fired the fault. NULL if there is neither. */
const char *plan_target(const struct plan_entry *entry);
/* Gives each fault the outcome of the one with its id in `applied`, the plan that a run reported. */
void plan_take_outcomes(struct plan *p, const struct plan *applied);
void fault_outcome_clear(struct fault_outcome *o);

/* ---- edits that use the outcomes ---- */

/* Replaces the trigger by a time, and the target by the one that the fault had in the run. */
void plan_fix_at(struct plan_entry *entry, int64_t at_ns);
/*
 * Removes the faults for which keep[] is false. A fault that refers to a removed one is fixed at the time at which it
 * fired, or is removed too if it did not fire.
 */
void plan_keep(struct plan *p, const bool *keep);

/* ---- files and pipes: plan_json.c ---- */

/* The functions that read a plan add to *p, which must have no faults. They return 0, or -1 with *e. */
int plan_from_json(struct plan *p, const json_t *j, struct err *e);
/* The two halves of that: the list "faults", and the other members of the object. */
int plan_faults_from_json(struct plan *p, const json_t *list, struct err *e);
int plan_members_from_json(struct plan *p, const json_t *j, struct err *e);
int plan_from_file(struct plan *p, const char *path, struct err *e);
/* The plan.json of a run directory. */
int plan_from_dir(struct plan *p, const char *dir, struct err *e);
/* Overwrites *p with the plan that a supervisor reported (run_result.plan). It is empty if `text` is. */
void plan_from_result(struct plan *p, const struct buf *text);
/* One of the members that say who is a target. Returns 0, -1 with *e, or 1 if `name` is none of them. */
int plan_scope_from_json(struct plan *p, const char *name, const json_t *value, struct err *e);
/* Adds those members to an object. */
void plan_scope_json(const struct plan *p, json_t *to);
json_t *plan_notify_json(const struct plan *p);
/* The counts of an outcome as an object. NULL if `o` is. */
json_t *fault_effects_json(const struct fault_outcome *o);
/* The list of faults, as plan.json has it. */
json_t *plan_faults_json(const struct plan *p, bool with_outcomes);
/* The list of faults, each as the text of -fault. */
json_t *plan_texts_json(const struct plan *p);

#endif
