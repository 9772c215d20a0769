/* The operations that the power losses of a run affected, as run_result.disks lists them. */
#ifndef SEARCH_EXPLAIN_SHRINK_LOSSES_H
#define SEARCH_EXPLAIN_SHRINK_LOSSES_H

#include "base/buf.h"
#include "run/config/plan/plan.h"
#include "run/result/cause.h"

#include <jansson.h>

/*
 * Parses lines of JSON into a new array. For run_result.disks, that has one record for each time that a node lost
 * power: its "fault", "node", "at_ns" and "operations", and the time "changed_ns" of the node's last operation.
 */
json_t *rounds_parse(const struct buf *disks);
/*
 * Returns a new array of the operations that were lost or torn, oldest first. Each also has the "fault", the "node" and
 * the time "lost_ns" of its power loss, and the "round" (see struct disk_selector) if its fault had several.
 */
json_t *losses_parse(const struct buf *disks);
/* Returns whether the operation was torn, so that a part of it survived. */
bool loss_is_partial(const json_t *op);
/* Returns whether any power loss of the run tore an operation. */
bool losses_have_tear(const struct buf *disks);
/*
 * Returns whether the fault's lose= names the operation. Other operations are lost only because they depend on one that
 * it names.
 */
bool loss_is_chosen(const json_t *op, const struct fault_spec *fault);
/* Returns whether the operation's node crashed at a later sync of its file. The program then has that sync already. */
bool loss_follows_crash_at_sync(const json_t *op, const struct plan *plan);
/*
 * Returns whether the operation's node lost power at a later sync of the operation's file. The program then already
 * makes that sync, so a find must not advise it.
 */
bool loss_is_at_own_sync(const json_t *op, const struct plan *plan);
/* Returns whether the fault is a power loss that discards only what is not durable, without back= or disk=. */
bool is_plain_power_loss(const struct fault_spec *fault);
/* Returns whether a random policy chooses what the power loss takes, rather than lose=, all-lost or none-lost. */
bool loses_at_random(const struct fault_spec *fault);

/*
 * The two disk states that expose most missing syncs: nothing unsynced survives, or directory entries survive without
 * their data.
 */
enum plain_state { EVERYTHING_LOST, DATA_LOST, PLAIN_STATES };
void set_plain_state(struct fault_spec *fault, enum plain_state state);
/*
 * Makes the selectors of lose= apply to each firing of a repeated power loss, because an edit of the program may
 * renumber the firings. It ignores other faults.
 */
void lose_in_each_round(struct fault_spec *fault);
/*
 * Replaces the fault's policy by the lose= that comes closest to what the fault took in `losses`. It is defined in
 * pass_power.c.
 */
void lose_as_before(struct fault_spec *fault, const json_t *losses);
/*
 * Makes the fault lose only a portion, such as "tail-data", of each write that it took in `losses`. It leaves a fault
 * unchanged that took no write.
 */
void lose_of_writes(struct fault_spec *fault, const json_t *losses, const char *portion);

/* ---- sentences: loss_words.c ---- */

/* Returns whether loss_say() advises a sync after the node's restart, and not after the operation. */
bool loss_needs_sync_in_recovery(const json_t *op);
/*
 * Adds sentences to the cause on what happened to `op` and where the program issued it. With `with_sync`, it also names
 * the sync that prevents the loss. The member "count" of `op` is the number of similar operations.
 */
void loss_say(struct cause *cause, const char *prefix, const json_t *op, bool with_sync);

/*
 * The result of a run with a remedy or on another file system. RECOVERS means that the final phase has succeeded, but
 * shrinking has left too few operations for a pass.
 */
enum probe_result { NOT_RUN, FAILS_ALIKE, PASSES, RECOVERS, FAILS_OTHERWISE };

/*
 * Adds a line to the cause that says whether a run with the remedy has verified the fix. `syncs` names what that run
 * added, as in "this sync".
 */
void loss_show_proof(struct cause *cause, enum probe_result with_remedy, const char *syncs, bool has_budget,
		     bool is_torn);
/*
 * Adds the stored sentence that names the file systems on which the loss causes the failure. `others` lists those on
 * which it does not, or is NULL.
 */
void loss_say_scope(struct cause *cause, const char *failing, const char *others, bool has_untried);

#endif
