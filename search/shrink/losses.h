/* The operations that the power losses of a run affected, as run_result.disks lists them. Private to shrinking. */
#ifndef SEARCH_SHRINK_LOSSES_H
#define SEARCH_SHRINK_LOSSES_H

#include "base/buf.h"
#include "run/config/plan/plan.h"
#include "run/result/cause.h"

#include <jansson.h>

/*
 * A new array with one record for each time that a node lost power: its "fault", "node", "at_ns" and "operations", and
 * the time "changed_ns" of the node's last operation. It also reads other lines of JSON.
 */
json_t *rounds_parse(const struct buf *disks);
/*
 * A new array of the operations that were lost or torn, oldest first. Each also has the "fault", the "node" and the
 * time "lost_ns" of its power loss, and the "round" (see struct disk_selector) if its fault had several.
 */
json_t *losses_parse(const struct buf *disks);
/* Whether a part of the operation survived. */
bool loss_is_partial(const json_t *op);
/* Whether the fault's lose= names the operation. Others are lost only because they need one that it names. */
bool loss_is_chosen(const json_t *op, const struct fault_spec *fault);
/* Returns whether the operation's node crashed at a later sync of its file. The program then has that sync already. */
bool loss_follows_crash_at_sync(const json_t *op, const struct plan *plan);
/* Whether the fault is a power loss that only discards what is not durable. */
bool is_plain_power_loss(const struct fault_spec *fault);
/* Whether a policy chooses what the power loss takes. */
bool loses_at_random(const struct fault_spec *fault);

/* The states of a disk that show most missing syncs: nothing survives, or the names survive without the data. */
enum plain_state { EVERYTHING_LOST, DATA_LOST, PLAIN_STATES };
void set_plain_state(struct fault_spec *fault, enum plain_state state);
/* Makes the selectors of lose= apply to each round, for an edit that renumbers the rounds. Ignores other faults. */
void lose_in_each_round(struct fault_spec *fault);
/* Replaces the fault's policy by the nearest lose= for what it took in `losses`. In pass_power.c. */
void lose_as_before(struct fault_spec *fault, const json_t *losses);
/* Makes it lose only a portion, such as "tail-data", of the writes that it took. Leaves a fault that took none. */
void lose_of_writes(struct fault_spec *fault, const json_t *losses, const char *portion);

/* ---- sentences: loss_words.c ---- */

/* Says what happened to `op` and where, and with `with_sync` which sync prevents that. Its "count" has those like it.
 */
void loss_say(struct cause *cause, const char *prefix, const json_t *op, bool with_sync);

/* RECOVERS: the final phase has succeeded, but shrinking has left too few operations for a pass. */
enum probe_result { NOT_RUN, FAILS_ALIKE, PASSES, RECOVERS, FAILS_OTHERWISE };

/* Shows whether a run with the remedy has verified the fix. `syncs` names what that run added, as in "this sync". */
void loss_show_proof(struct cause *cause, enum probe_result with_remedy, const char *syncs, bool has_budget,
		     bool is_torn);
/* Says on which file systems the loss causes the failure. `others` lists those on which it does not, or is NULL. */
void loss_say_scope(struct cause *cause, const char *failing, const char *others, bool has_untried);

#endif
