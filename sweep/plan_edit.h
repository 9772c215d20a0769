/*
 * Edits of a plan in the form of plan.json, for shrink and retest. A fault is a JSON object, so settings and triggers
 * that these functions do not know are carried along. An "outcome" is a fault's entry in the plan that a run wrote.
 */
#ifndef SWEEP_PLAN_EDIT_H
#define SWEEP_PLAN_EDIT_H

#include "base/err.h"
#include "config/fault_config.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* Reads and validates DIR/plan.json. Returns a new reference, or NULL with *e. */
json_t *plan_read(const char *dir, struct err *e);
/* Parses `plan` with `faults` in place of its own list. Returns 0, or -1 with *e; *out must be cleared in both cases.
 */
int plan_to_config(const json_t *plan, const json_t *faults, struct fault_config *out, struct err *e);
/* The fault with this id in a list, or NULL. */
json_t *plan_find(const json_t *faults, const char *id);
/*
 * A new list of the faults for which keep[] is true. A fault that refers to a removed one is triggered at the time at
 * which it fired according to `outcomes`, or is removed too if it did not fire.
 */
json_t *plan_subset(const json_t *faults, const bool *keep, const json_t *outcomes);
/* Replaces element `i` by a copy and returns the copy, since lists share their elements. */
json_t *plan_edit(json_t *faults, size_t i);

/* A setting of a fault, or NULL. */
const char *entry_text(const json_t *fault, const char *key);
const struct fault_kind *entry_kind(const json_t *fault);
/* Whether the fault's trigger or target depends on the fault `id`. */
bool entry_refers_to(const json_t *fault, const char *id);
/* False for entries that only steer the run, such as reseed. */
bool entry_is_fault(const json_t *fault);
/* A setting that is a time; -1 if it is absent. */
int64_t entry_time(const json_t *fault, const char *key);
void entry_set_time(json_t *fault, const char *key, int64_t ns);
/* A setting that is a plain number, such as when=3; 0 if it is absent or a range. */
int64_t entry_count(const json_t *fault, const char *key);
void entry_set_count(json_t *fault, const char *key, int64_t n);
/* The setting that says how long the fault lasts, or NULL. */
const char *entry_duration_key(const json_t *fault);
/* Its value or default, which can be VCLOCK_NEVER; 0 for a fault without a duration. */
int64_t entry_duration(const json_t *fault);
/* When the fault first fired; -1 if it did not, or if `outcome` is NULL. */
int64_t entry_fired_at(const json_t *outcome);
bool entry_had_effect(const json_t *outcome);
/* A new fault with the same settings and the target of `outcome`, whose only trigger is the time `at_ns`. */
json_t *entry_at_time(const json_t *fault, const json_t *outcome, int64_t at_ns);
/* Appends the fault as -fault takes it. */
void entry_print(const json_t *fault, struct buf *out);
bool kind_has_setting(const struct fault_kind *kind, const char *name);

#endif
