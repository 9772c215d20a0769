#include "search/hunt/messages/service_tour.h"

#include "base/duration.h"
#include "base/mem.h"
#include "search/hunt/faults/draft.h"
#include "vclock/clock.h"

#include <stdio.h>
#include <string.h>

/* The tour's moves, in the order in which it tries them. */
static const enum move columns[] = {MOVE_LOSE_REPLY, MOVE_LONG_OUTAGE, MOVE_SILENCE_BEYOND, MOVE_CRASH_AT_REPLY,
				    MOVE_LOSE_DATA};

/* Returns the last write of the reply to the request, or NULL if the log has no reply. */
static const struct sent_message *end_of_reply(const struct message_class *cls, const struct sent_message *request)
{
	const struct sent_message *reply = log_linked(&cls->conversation->pairs, request, LINK_REPLY), *rest;

	while (reply && (rest = log_linked(&cls->conversation->pairs, reply, LINK_REST)))
		reply = rest;
	return reply;
}

/* Returns whether the next request that changes data on the connection of `m` is a commit. */
static bool precedes_commit(const struct buf *log, const struct sent_message *m)
{
	for (const struct sent_message *next = m; (next = message_log_next(log, next));)
		if (next->place.connection == m->place.connection && message_operation(next).changes)
			return message_operation(next).transaction == TRANSACTION_COMMITS;
	return false;
}

void tour_find_writes(struct mover *mv)
{
	const struct hunt_context *h = mv->h;
	struct map operations = {}; /* a request with other values may be in another class, but needs no other cells */

	if (!h->profile.dependencies || h->profile.replicas || h->options->faults.preset == LEVEL_MILD)
		return;
	for (struct message_class *cls = mv->classes.v; cls < mv->classes.v + mv->classes.n; cls++) {
		const uint64_t key = mix_word(cls->route, cls->operation.key);

		if (cls->role != MESSAGE_REQUEST || !cls->operation.changes || map_count(&operations, key))
			continue;
		for (size_t i = 0; i < cls->nmessages; i++) {
			const struct sent_message *m = cls->messages[i], *reply = end_of_reply(cls, m);

			if (!reply || log_linked(&cls->conversation->pairs, m, LINK_REST))
				continue;
			/* Any fault before a commit rolls the transaction back, so its last write stands for all. */
			if (message_operation(reply).transaction != TRANSACTION_IS_OPEN)
				cls->takes_effect = cls->takes_effect ?: m;
			if (!cls->last_write && cls->operation.transaction != TRANSACTION_COMMITS &&
			    (cls->takes_effect == m || precedes_commit(&cls->conversation->log, m)))
				cls->last_write = m;
		}
		if (cls->takes_effect || cls->last_write)
			map_increment(&operations, key);
	}
	mv->has_tour = operations.len && !h->focus && !h->has_other_values;
	map_clear(&operations);
}

const struct sent_message *tour_message(const struct message_class *cls, enum move move)
{
	if (move == MOVE_LONG_OUTAGE || move == MOVE_SILENCE_BEYOND)
		return cls->last_write;
	return move == MOVE_LOSE_REPLY || move > MOVE_LONG_OUTAGE ? cls->takes_effect : nullptr;
}

static bool has_lost_data(const struct mover *mv, unsigned node)
{
	for (const struct message_class *cls = mv->classes.v; cls < mv->classes.v + mv->classes.n; cls++)
		if (cls->tries[MOVE_LOSE_DATA] && cls->messages[0]->place.to == node)
			return true;
	return false;
}

bool tour_next_cell(const struct mover *mv, size_t *index, enum move *move)
{
	for (size_t column = 0; mv->has_tour && column < ARRAY_LEN(columns); column++)
		for (*move = columns[column], *index = 0; *index < mv->classes.n; ++*index) {
			const struct message_class *cls = &mv->classes.v[*index];

			/* The tour has one loss for each dependency. Its other writes get theirs later. */
			if (tour_message(cls, *move) && !cls->tries[*move] && move_is_possible(mv, cls, *move) &&
			    (*move != MOVE_LOSE_DATA || !has_lost_data(mv, cls->messages[0]->place.to)))
				return true;
		}
	return false;
}

bool tour_has_untried_write(const struct mover *mv)
{
	for (const struct message_class *cls = mv->classes.v; mv->has_tour && cls < mv->classes.v + mv->classes.n;
	     cls++)
		for (enum move move = MOVE_LOSE_REPLY; cls->takes_effect && move <= MOVE_CRASH_SENDER; move++)
			if (!class_has_tried(cls, move) && !is_side_link(&mv->h->profile, &cls->takes_effect->place) &&
			    move_is_possible(mv, cls, move))
				return true;
	return false;
}

/* Returns the length of a node's first long outage, which is the longest downtime that the options allow. */
static int64_t longest_downtime_ns(const struct hunt_context *h)
{
	const unsigned crash = kind_named("crash");
	const int downtime = fault_param_index(&fault_kinds[crash], "downtime", strlen("downtime"));

	return has_own_length(&h->options->faults, crash) ? h->options->faults.kind[crash].param[downtime].hi.n
							  : longest_allowed_outage_ns(h);
}

/* Returns the node that -faults has named for power losses, or NULL. */
static const char *named_for_power(const struct hunt_context *h)
{
	const unsigned power = kind_named("power");

	return h->options->faults.kind[power]
		.param[fault_param_index(&fault_kinds[power], "node", strlen("node"))]
		.lo.text;
}

/* Returns whether the node is a dependency, and the options allow it a power loss. */
static bool options_allow_loss(const struct hunt_context *h, unsigned node)
{
	const struct fault_config *options = &h->options->faults;
	const struct observed_node *n = &h->profile.seen.node[node];
	const struct fault_setting *set = &options->kind[kind_named("power")];

	if (!n->is_dependency || !hunt_may_use(h, "power") || !profile_options_allow(options, kind_named("power")) ||
	    set->path || set->calls)
		return false;
	if (named_for_power(h))
		return !strcmp(named_for_power(h), n->name);
	return kind_set_has(n->kinds, kind_named("crash")) && (set->on || !options->kind[kind_named("crash")].off);
}

/*
 * Returns whether the dependency may lose power. One that never syncs is probably a mock, and is skipped unless -faults
 * names it.
 */
static bool may_lose_data(const struct mover *mv, unsigned node)
{
	return options_allow_loss(mv->h, node) && !mv->toured[node].has_not_recovered &&
	       (named_for_power(mv->h) || mv->h->profile.seen.node[node].syncs);
}

bool tour_allows(const struct mover *mv, const struct message_class *cls, enum move move)
{
	const struct sent_message *m = tour_message(cls, move);

	if (!m || move == MOVE_LOSE_DATA)
		return m && may_lose_data(mv, m->place.to);
	if (move == MOVE_CRASH_AT_REPLY)
		return move_may_hit_node(mv, "crash", m->place.from);
	return move_may_hit_node(mv, "crash", m->place.to) && longest_downtime_ns(mv->h) > USUAL_OUTAGE_NS &&
	       longest_downtime_ns(mv->h) != VCLOCK_NEVER;
}

struct fault_spec tour_fault(struct mover *mv, const struct message_class *cls, const struct sent_message *m,
			     enum move move)
{
	const struct observed *seen = &mv->h->profile.seen;
	const struct sent_message *reply = end_of_reply(cls, m) ?: m;
	struct fault_spec fault = fault_spec_of(move == MOVE_LOSE_DATA ? "power" : "crash");

	class_set_trigger(cls, move == MOVE_LONG_OUTAGE ? m : reply, seen, &fault);
	fault_spec_put_text(&fault, "node", seen->node[move == MOVE_CRASH_AT_REPLY ? m->place.from : m->place.to].name);
	fault_spec_put(&fault, "downtime", NS_PER_S);
	if (move == MOVE_LOSE_DATA) {
		fault_spec_put_text(&fault, "policy", "all-lost");
		fault.may_exhaust_client = EXHAUSTS_BY_LOSS;
	}
	fault_entry_apply_options(&fault, &mv->h->options->faults, &mv->rng);
	if (move == MOVE_LONG_OUTAGE) {
		fault_spec_put(&fault, "downtime", mv->toured[m->place.to].outage_ns ?: longest_downtime_ns(mv->h));
		fault.restarts_when_quiet = fault.delays_quiet = true;
		fault.may_exhaust_client = fault_spec_duration(&fault) > USUAL_OUTAGE_NS ? EXHAUSTS_IN_TOUR : 0;
	}
	snprintf(fault.id, sizeof fault.id, "%s", exhaustion_name(fault.may_exhaust_client));
	return fault;
}

/*
 * Moves the cell of a power loss that has found nothing unsynced to the next write of its class. A dependency that
 * syncs periodically may just have done so, as Redis does at the first write after a pause.
 */
static void repeat_empty_loss(struct toured_node *node, struct message_class *cls)
{
	constexpr unsigned REPEATS_MAX = 2;

	for (size_t i = 1; i < cls->nmessages && node->empty_losses < REPEATS_MAX; i++)
		if (cls->messages[i - 1] == cls->takes_effect && end_of_reply(cls, cls->messages[i])) {
			node->empty_losses++;
			cls->takes_effect = cls->messages[i];
			cls->tries[MOVE_LOSE_DATA] = 0;
			return;
		}
}

void tour_learn(struct mover *mv, struct message_class *cls, const struct plan_entry *fault,
		const struct run_result *res)
{
	struct toured_node *node = &mv->toured[cls->messages[0]->place.to];
	const int64_t endured_ns = res->virtual_ns - plan_fired_at(fault);

	if (plan_fired_at(fault) < 0)
		return;
	if (res->cls == CLASS_PASS && fault->spec.may_exhaust_client == EXHAUSTS_BY_LOSS &&
	    !fault->outcome.effect[EFFECT_OPERATIONS_LOST])
		repeat_empty_loss(node, cls);
	if (res->cls != CLASS_INCONCLUSIVE || res->too_costly)
		return;
	node->has_not_recovered |= fault->spec.may_exhaust_client == EXHAUSTS_BY_LOSS;
	if (fault->spec.may_exhaust_client != EXHAUSTS_IN_TOUR || !res->out_of_retries)
		return;
	/* Repeat the cell with half of the outage that the test has endured. The node's later cells keep that length.
	 */
	node->outage_ns =
		MAX(MIN(endured_ns, fault_spec_duration(&fault->spec)) / 2 / NS_PER_S * NS_PER_S, USUAL_OUTAGE_NS);
	node->endured_ns = endured_ns;
	cls->tries[MOVE_LONG_OUTAGE] = 0;
}

/* Returns why the tour gives no power loss to a dependency that may have been sent data to store, or else NULL. */
static const char *why_loss_is_skipped(const struct mover *mv, unsigned node)
{
	const struct hunt_context *h = mv->h;
	bool has_write = false, has_unknown_request = false;

	if (h->focus || h->profile.replicas || named_for_power(h) || !options_allow_loss(h, node))
		return nullptr;
	for (const struct message_class *cls = mv->classes.v; cls < mv->classes.v + mv->classes.n; cls++) {
		const struct sent_message *m = cls->messages[0];

		if (cls->role != MESSAGE_REQUEST || m->place.to != node)
			continue;
		has_write |= cls->takes_effect != nullptr;
		has_unknown_request |= m->view.lacks_decoder || m->view.opacity;
	}
	if (!h->profile.seen.node[node].syncs)
		return has_write || has_unknown_request ? "it did not sync in the run without faults" : nullptr;
	return !has_write && has_unknown_request ? "simrun cannot recognise its writes" : nullptr;
}

void tour_describe(const struct mover *mv, struct hunt_scope *scope)
{
	for (size_t i = 0; i < mv->h->profile.seen.run.nnodes; i++) {
		const char *name = mv->h->profile.seen.node[i].name;
		const size_t known = scope->untested.n;
		const char *why_skipped = why_loss_is_skipped(mv, (unsigned)i);
		char endured[32];

		if (why_skipped)
			strvec_addf(
				&scope->untested,
				"the loss of unsynced data in `%s` (%s; if it stores data, add -faults +power:node=%s)",
				name, why_skipped, name);
		duration_print(mv->toured[i].endured_ns / NS_PER_S * NS_PER_S, endured, sizeof endured);
		if (mv->toured[i].endured_ns)
			strvec_addf(&scope->untested, "longer outages of `%s` (the test gave up after %s)", name,
				    endured);
		if (mv->toured[i].has_not_recovered)
			strvec_addf(&scope->untested, "a power loss of `%s` (it did not recover; try -durable setup)",
				    name);
		if (scope->untested.n > known)
			scope->note = scope->note ?: scope->untested.v[known];
	}
}
