#include "search/hunt/messages/moves.h"

#include "base/mem.h"
#include "engine/threads/stall.h"
#include "netsim/gateway/exchange.h"
#include "run/config/plan/fault_harm.h"
#include "run/config/scenario.h"
#include "search/hunt/faults/draft.h"
#include "search/hunt/messages/service_tour.h"
#include "search/hunt/weighted.h"

#include <stdio.h>
#include <string.h>

/* The probabilities, in percent, of the following choices. */
enum {
	STALL_AT_END_PERCENT = 50, /* a client's stall is at the end of a fault, and not at its start */
	EARLY_CUT_PERCENT = 50,    /* a cut favours the beginning of its message */
	SHORT_GAP_PERCENT = 50,    /* the delay of a request's copy favours short times */
	REPEATED_PERCENT = 30,     /* a later try of a short move hits several messages */
	WITH_STALL_PERCENT = 50,   /* a later try of a move comes with a stall of the client */
};

static const int64_t usual_hold_ns = 1100 * NS_PER_MS, usual_downtime_ns = NS_PER_S;
static const int64_t longest_gap_ns = 3600 * NS_PER_S;

enum { REPEATS_MAX = 8 };

enum {
	SLOW_PERCENT = 50,            /* the share of a client's stalls that slow it down; the others pause it */
	SLOW_AT_TIMEOUT_PERCENT = 75, /* the share of repeated moves past a timeout that also slow the client */
	/* The range of the delay of a slow client's syscalls. A busy event loop takes some milliseconds for a turn. */
	SLOW_LEAST_US = 500,
	SLOW_USUAL_US = 2000,
	SLOW_MOST_US = 3999,
};

static const struct {
	const char *kind;
	const char *like; /* a hunt has this move if it has that fault of a whole link */
	bool at_reply;
	bool needs_dependency;  /* the server must be a dependency, unless -faults names the kind */
	enum request_fate fate; /* what happens to the request, for a kind with KIND_REQUEST */
} moves[MOVES] = {
	[MOVE_HOLD] = {"late-message", "clog", false},
	[MOVE_LATE_REPLY] = {"late-message", "clog", true},
	[MOVE_OVERDUE_REPLY] = {"late-message", "clog", true},
	[MOVE_TIE] = {"late-message", "clog", true},
	[MOVE_OVERTAKE] = {"late-message", "clog", false},
	[MOVE_LOSE_REPLY] = {"lost-message", "reset", true},
	[MOVE_LOSE] = {"lost-message", "reset", false},
	[MOVE_SILENCE] = {"silence", "cut", false},
	[MOVE_CRASH_RECEIVER] = {"crash", NULL, false},
	[MOVE_CRASH_SENDER] = {"crash", NULL, false},
	[MOVE_STALE_REPLY] = {"pause", NULL, false},
	[MOVE_CUT_REPLY] = {"partial-message", "half-close", true, true},
	[MOVE_CUT] = {"partial-message", "half-close", false, true},
	[MOVE_503] = {"error-reply", "reset", false, true, FATE_503},
	[MOVE_504] = {"error-reply", "reset", false, true, FATE_504},
	[MOVE_429] = {"error-reply", "reset", false, true, FATE_429},
	[MOVE_LOADING] = {"error-reply", "reset", false, true, FATE_LOADING},
	[MOVE_READONLY] = {"error-reply", "reset", false, true, FATE_READONLY},
	[MOVE_REPEAT] = {"repeated-request", "repeated-request", .fate = FATE_REPEATED},
	[MOVE_REPEAT_LATER] = {"repeated-request", "repeated-request", .fate = FATE_REPEATED},
};

/* The lasting moves. They have no row in moves[], and use that of the move `once`, which they lengthen. */
static const struct {
	enum lasts lasts;
	enum move once;
} forms[MOVES] = {
	[MOVE_LOSE_REPLY_RETRIES] = {LASTS_RETRIES, MOVE_LOSE_REPLY},
	[MOVE_LATE_REPLY_RETRIES] = {LASTS_RETRIES, MOVE_LATE_REPLY},
	[MOVE_503_RETRIES] = {LASTS_RETRIES, MOVE_503},
	[MOVE_LOSE_RETRIES] = {LASTS_RETRIES, MOVE_LOSE},
	[MOVE_SILENCE_BEYOND] = {LASTS_BEYOND_QUIET, MOVE_SILENCE},
};

enum lasts move_lasts(enum move move)
{
	return forms[move].lasts;
}

static enum move base_move(enum move move)
{
	return move_lasts(move) ? forms[move].once : move;
}

static unsigned client_of(const struct sent_message *m)
{
	return m->place.from_server ? m->place.to : m->place.from;
}

static unsigned node_of(enum move move, const struct sent_message *m)
{
	return move == MOVE_CRASH_RECEIVER ? m->place.to : m->place.from;
}

static int64_t timeout_of(const struct mover *mv, const struct message_class *cls)
{
	return cls->timeout_ns ? cls->timeout_ns : mv->classes.routes[cls->route].timeout_ns;
}

static bool has_reply(const struct message_class *cls)
{
	return cls->role == MESSAGE_REQUEST && cls->is_answered;
}

bool move_holds_reply(const struct message_class *cls, enum move move)
{
	return cls->role == MESSAGE_REPLY && move == MOVE_HOLD;
}

/* Returns the reply to the message, or the message itself if the log has none. */
static const struct sent_message *reply_to(const struct message_class *cls, const struct sent_message *m)
{
	return log_linked(&cls->conversation->pairs, m, LINK_REPLY) ?: m;
}

/* ---- what the options allow ---- */

static bool is_between_replicas(const struct profile *p, const struct message_place *m)
{
	return p->seen.node[m->from].program == p->seen.node[m->to].program &&
	       (profile_replicas(p, m->from) >> m->to & 1);
}

static bool only_carries_test(const struct profile *p, const struct message_place *m)
{
	return (p->other_clients >> m->from & ~p->servers >> m->to & 1) ||
	       (p->other_clients >> m->to & ~p->servers >> m->from & 1);
}

bool is_side_link(const struct profile *p, const struct message_place *m)
{
	return only_carries_test(p, m) || is_between_replicas(p, m);
}

static bool reaches_peer(const struct profile *p, unsigned kind, unsigned node, unsigned peer)
{
	return (p->targets[kind] >> node & 1) &&
	       ((profile_peers(p, kind, node) | profile_other_clients(p, kind, node)) >> peer & 1);
}

static bool reaches_link(const struct profile *p, unsigned kind, const struct message_place *m)
{
	return reaches_peer(p, kind, m->from, m->to) || reaches_peer(p, kind, m->to, m->from);
}

static bool serves_as_dependency(const struct profile *p, const struct message_place *m)
{
	return p->seen.node[m->from_server ? m->from : m->to].is_dependency;
}

static bool allows_setting(const struct fault_config *options, unsigned kind, const char *name, int64_t value)
{
	const int i = fault_param_index(&fault_kinds[kind], name, strlen(name));

	return i < 0 || !options->kind[kind].param[i].set || options->kind[kind].param[i].lo.n == value;
}

/*
 * Returns whether the options allow the request `m` to be delivered twice. The sender does not notice the copy, so its
 * link need not be one that gets faults.
 */
static bool allows_repeat(const struct mover *mv, unsigned kind, const struct message_place *m)
{
	const struct observed_node *from = &mv->h->profile.seen.node[m->from], *to = &mv->h->profile.seen.node[m->to];
	const struct fault_config *options = &mv->h->options->faults;

	return options->kind[kind].on && !to->is_dependency && kind_set_has((m->to ? to : from)->kinds, kind) &&
	       !plan_exempts(&options->plan, from->name) && !plan_exempts(&options->plan, to->name);
}

static bool allows_on_link(const struct mover *mv, enum move move, const struct message_place *m)
{
	const struct fault_config *options = &mv->h->options->faults;
	const unsigned kind = kind_named(moves[move].kind), like = kind_named(moves[move].like);
	const struct fault_setting *set = &options->kind[kind];

	if (move != MOVE_SILENCE && !allows_setting(options, kind, "which", moves[move].at_reply))
		return false;
	if ((fault_kinds[kind].flags & KIND_REQUEST) &&
	    (!(m->fates >> moves[move].fate & 1) || !allows_setting(options, kind, "error", moves[move].fate)))
		return false;
	if (moves[move].fate == FATE_REPEATED)
		return allows_repeat(mv, kind, m);
	if (set->on)
		return reaches_link(&mv->h->profile, kind, m);
	/* A dependency's handling of half a request is not under test. */
	if (moves[move].needs_dependency &&
	    (!serves_as_dependency(&mv->h->profile, m) || (move == MOVE_CUT && !m->from_server)))
		return false;
	/* A kind that -faults names brings no other with it, but +KIND removes none. */
	return !set->off && (!options->kind[like].on || options->kind[like].added) &&
	       reaches_link(&mv->h->profile, like, m);
}

bool move_may_hit_node(const struct mover *mv, const char *name, unsigned node)
{
	const unsigned kind = kind_named(name);

	return (mv->h->profile.targets[kind] >> node & 1) && !mv->h->options->faults.kind[kind].path;
}

/*
 * Returns whether the options allow a stall of this kind for a client's node. The client library may live in the
 * driver, which may be stalled if its links get faults.
 */
static bool allows_stall(const struct mover *mv, const char *kind, unsigned node)
{
	const struct fault_config *options = &mv->h->options->faults;

	if (mv->h->max_stall_ns < NS_PER_MS)
		return false;
	if (node)
		return move_may_hit_node(mv, kind, node);
	return kind_set_has(mv->h->profile.allowed, kind_named(kind)) &&
	       ((mv->h->profile.clients & 1) || options->plan.driver);
}

static bool is_possible_once(const struct mover *mv, const struct message_class *cls, enum move move)
{
	const struct sent_message *m = cls->messages[0];

	if (mv->h->focus && ((mv->h->focus->at_sites && !cls->pinned) ||
			     (mv->h->profile.spares_replicas && is_between_replicas(&mv->h->profile, &m->place))))
		return false;
	if (move >= MOVE_LONG_OUTAGE)
		return tour_allows(mv, cls, move);
	if (move_holds_reply(cls, move))
		return allows_on_link(mv, MOVE_LATE_REPLY, &m->place);
	if ((cls->role == MESSAGE_REPLY && move != MOVE_CRASH_SENDER) || (moves[move].at_reply && !has_reply(cls)))
		return false;
	if ((move == MOVE_CUT && m->size < 2) || (move == MOVE_CUT_REPLY && reply_to(cls, m)->size < 2))
		return false;
	if (move == MOVE_STALE_REPLY && !has_reply(cls))
		return false;
	if ((move == MOVE_LATE_REPLY || move == MOVE_TIE) && !timeout_of(mv, cls))
		return false;
	if ((move == MOVE_TIE && !allows_stall(mv, "pause", client_of(m))) || (move == MOVE_OVERTAKE && !cls->retry_ns))
		return false;
	return moves[move].like ? allows_on_link(mv, move, &m->place)
				: move_may_hit_node(mv, moves[move].kind, node_of(move, m));
}

/*
 * Returns whether the options allow `move`, one of the long faults at a message, which also hit every retry or outlast
 * the end of the faults. A user who has named its kind or bounded that kind's length has not asked for those. A retest
 * gets them only if its find has one that lasts in the same way.
 */
static bool allows_form(const struct mover *mv, enum move move)
{
	const struct fault_config *options = &mv->h->options->faults;
	const unsigned kind = kind_named(moves[base_move(move)].kind);
	const struct fault_setting *own = &options->kind[kind];

	if (mv->h->focus)
		return plan_lasting(mv->h->focus->find.plan, move_lasts(move));
	if (options->has_lasts)
		return options->preset != LEVEL_MILD && move_lasts(move) <= options->lasts;
	if (fault_kind_duration(&fault_kinds[kind]) && has_own_length(options, kind))
		return false;
	return options->preset >= LEVEL_DEFAULT && !mv->h->options->cfg.test && (!own->on || own->added);
}

/*
 * Returns whether the scenario's liveness limit leaves too little time to recover from a connection that stays silent
 * after the faults have ended. A correct program could then miss that deadline. It is false in a retest, and if the
 * user has set lasts=.
 */
static bool has_short_recovery(const struct mover *mv)
{
	const struct scenario *sc = mv->h->options->cfg.scenario;

	return sc && sc->within_ns && sc->within_ns < SILENCE_RECOVERY_NS && !mv->h->focus &&
	       !mv->h->options->faults.has_lasts;
}

static bool asks_for_lasting_silence(const struct hunt_context *h)
{
	return h->focus ? plan_lasting(h->focus->find.plan, LASTS_BEYOND_QUIET) != NULL
			: h->options->faults.has_lasts && h->options->faults.lasts == LASTS_BEYOND_QUIET;
}

/*
 * Returns whether, in the run without faults, each message of the class is followed by a phase in which the test allows
 * no faults, so that the system can recover.
 */
static bool precedes_fault_end(const struct hunt_context *h, const struct message_class *cls)
{
	for (size_t i = 0; i < cls->nmessages; i++)
		if (observed_fault_end(&h->profile.seen.run, cls->messages[i]->time_ns) == INT64_MAX)
			return false;
	return true;
}

/*
 * Returns whether the test waits long enough after its faults for servers to notice a silent peer, which they do only
 * by their timeouts. It is also true if the user asks for such silences.
 */
static bool waits_for_peers(const struct hunt_context *h, const struct message_class *cls)
{
	const struct observed_summary *run = &h->profile.seen.run;

	if (asks_for_lasting_silence(h))
		return true;
	if (h->has_generated_load)
		return !run->workload_within_ns || run->workload_within_ns >= SILENCE_RECOVERY_NS;
	return precedes_fault_end(h, cls) &&
	       h->virtual_ns - run->fault_end_ns[OBSERVED_FAULT_ENDS - 1] >= SILENCE_RECOVERY_NS;
}

static bool must_be_brief(const struct mover *mv, const struct message_class *cls)
{
	return is_side_link(&mv->h->profile, &cls->messages[0]->place) && !waits_for_peers(mv->h, cls);
}

void moves_begin(struct mover *mv)
{
	for (enum move move = 0; move < MOVES; move++)
		mv->has_form[move] = !move_lasts(move) || allows_form(mv, move);
	mv->has_form[MOVE_SILENCE_BEYOND] &= !has_short_recovery(mv);
}

bool move_is_possible(const struct mover *mv, const struct message_class *cls, enum move move)
{
	return mv->has_form[move] && (move_lasts(move) != LASTS_RETRIES || cls->role == MESSAGE_REQUEST) &&
	       (move != MOVE_SILENCE_BEYOND || !must_be_brief(mv, cls)) && is_possible_once(mv, cls, base_move(move));
}

bool moves_go_together(enum move a, enum move b)
{
	return a != MOVE_SILENCE && !move_lasts(a) && !move_lasts(b) && MAX(a, b) < MOVE_LONG_OUTAGE &&
	       !strcmp(moves[a].kind, moves[b].kind);
}

/* ---- entries ---- */

static void append(struct mover *mv, struct plan *plan, struct fault_spec *fault)
{
	const struct fault_config *options = &mv->h->options->faults;

	if (options->preset == LEVEL_MILD && !options->kind[fault->kind - fault_kinds].on)
		fault_make_mild(fault, NULL, NULL);
	fault_entry_apply_options(fault, options, &mv->rng);
	plan_name(plan, fault, *fault->id ? fault->id : fault->kind->name);
	plan_insert(plan, plan->n, fault);
}

/*
 * Appends a stall of the node, which begins `lag_ns` after the plan's last fault. Each syscall then takes `each_ns`
 * longer; with 0, the node is paused instead.
 */
static void add_stall(struct mover *mv, int64_t each_ns, unsigned node, int64_t lag_ns, int64_t for_ns,
		      struct plan *plan)
{
	struct fault_spec stall = fault_spec_of(each_ns ? "slow" : "pause");

	stall.trigger = (struct fault_trigger){.type = TRIGGER_START_OF, .text = xstrdup(plan->v[plan->n - 1].spec.id)};
	if (lag_ns > 0)
		fault_spec_put(&stall, "lag", lag_ns);
	fault_spec_put_text(&stall, "node", mv->h->profile.seen.node[node].name);
	if (each_ns) {
		/* The last syscall ends after the fault, and that delay must fit into the stall too. */
		fault_spec_put(&stall, "each", MIN(each_ns, for_ns / 2));
		for_ns -= fault_spec_number(&stall, "each");
	}
	fault_spec_put(&stall, "for", for_ns);
	append(mv, plan, &stall);
}

/*
 * Appends a stall around the time at which the client's timeout for the message expires. After a pause, all timers of
 * that period fall due in one turn of an event loop. In a slow client they fall due in successive turns.
 */
static void add_stall_at_timeout(struct mover *mv, int64_t each_ns, const struct sent_message *m, int64_t timeout_ns,
				 struct plan *plan)
{
	const int64_t stall_ns = MIN(mv->h->max_stall_ns, timeout_ns);

	add_stall(mv, each_ns, client_of(m), timeout_ns - stall_ns / 2, stall_ns, plan);
}

static int64_t random_slowness(struct mover *mv)
{
	return draw_magnitude(&mv->rng, SLOW_LEAST_US, SLOW_MOST_US) * NS_PER_US;
}

bool move_has_fixed_try(const struct message_class *cls, enum move move)
{
	return cls->tries[move] <= (move == MOVE_TIE);
}

/*
 * Appends a short pause or slowdown of the client of `m`. It comes when the plan's last fault starts or ends, which is
 * when the client learns of that fault. Its timers of the next moments then fall due together with that I/O.
 */
void move_add_stall(struct mover *mv, const struct sent_message *m, struct plan *plan)
{
	const int64_t fault_ns = fault_spec_duration(&plan->v[plan->n - 1].spec), stall_ns = mv->h->max_stall_ns;
	const bool is_slow = allows_stall(mv, "slow", client_of(m)) && percent_chance(&mv->rng, SLOW_PERCENT);

	if (is_slow || allows_stall(mv, "pause", client_of(m)))
		add_stall(mv, is_slow ? random_slowness(mv) : 0, client_of(m),
			  fault_ns != VCLOCK_NEVER && percent_chance(&mv->rng, STALL_AT_END_PERCENT)
				  ? fault_ns - stall_ns / 2
				  : 0,
			  stall_ns, plan);
}

/*
 * Returns the duration for the fault `move` at this class of messages. Its first try there has a fixed duration, and
 * most later ones a random one.
 */
static int64_t duration_of(struct mover *mv, const struct message_class *cls, enum move move)
{
	const int64_t timeout_ns = timeout_of(mv, cls), longest_ns = mv->h->profile.longest_ns;

	if (move == MOVE_SILENCE)
		return must_be_brief(mv, cls) && !precedes_fault_end(mv->h, cls) ? longest_ns : mv->silence_ns;
	if (move == MOVE_TIE)
		return timeout_ns;
	if (move == MOVE_LATE_REPLY || move == MOVE_OVERTAKE) {
		const int64_t past_ns = move == MOVE_OVERTAKE ? cls->retry_ns : timeout_ns;

		return stall_round_up(past_ns + past_ns / (cls->tries[move] ? rng_range(&mv->rng, 1, 20) : 10));
	}
	if (cls->tries[move])
		return stall_round_up(profile_duration(&mv->h->profile, &mv->rng, longest_ns));
	if (move == MOVE_OVERDUE_REPLY)
		return stall_round_up(longest_ns + longest_ns / 10);
	if (move == MOVE_STALE_REPLY)
		return stall_round_up(longest_ns);
	if (move == MOVE_HOLD)
		return timeout_ns ? MIN(usual_hold_ns, stall_round_up(timeout_ns / 2)) : usual_hold_ns;
	return usual_downtime_ns;
}

/*
 * Makes the fault fire at several further messages. A leak shows only when a connection pool is empty, and a retry can
 * meet the same fault.
 */
static void repeat_at_later_messages(struct mover *mv, struct fault_spec *fault)
{
	fault->when.step = (uint64_t)rng_range(&mv->rng, 1, 2);
	fault->when.last += fault->when.step * (uint64_t)rng_range(&mv->rng, 1, REPEATS_MAX);
}

/*
 * Returns a random number of bytes after which the message is cut. Headers are short, so half of the cuts favour the
 * beginning.
 */
static int64_t random_cut(struct mover *mv, const struct sent_message *m)
{
	const int64_t most = MAX((int64_t)m->size - 1, 1);

	return percent_chance(&mv->rng, EARLY_CUT_PERCENT) ? draw_magnitude(&mv->rng, 1, most)
							   : rng_range(&mv->rng, 1, most);
}

/*
 * Returns the delay between the request `m` and its duplicate. The duplicate must be sent while the test still allows
 * faults.
 */
static int64_t gap_of(struct mover *mv, const struct message_class *cls, const struct sent_message *m)
{
	const int64_t left_ns = MIN(MAX(mv->h->profile.seen.run.last_ns - m->time_ns, NS_PER_MS), longest_gap_ns);

	if (!cls->tries[MOVE_REPEAT_LATER])
		return stall_round_up(MIN(left_ns / 2, usual_hold_ns));
	return stall_round_up(percent_chance(&mv->rng, SHORT_GAP_PERCENT) ? draw_magnitude(&mv->rng, NS_PER_MS, left_ns)
									  : rng_range(&mv->rng, NS_PER_MS, left_ns));
}

/* Appends any move but the tour's restarts, as move_add() describes. */
static void add_ordinary(struct mover *mv, const struct message_class *cls, const struct sent_message *m,
			 enum move form, struct plan *plan)
{
	const enum move move = base_move(form);
	struct fault_spec fault = fault_spec_of(moves[move].kind);
	const char *duration = fault_kind_duration(fault.kind);
	const bool varies = form == move && cls->tries[move] && move != MOVE_SILENCE && move != MOVE_TIE;
	bool reaches_timeout;

	/* Set the trigger and the target. */
	if (move_lasts(form) == LASTS_RETRIES && !(fault.kind->flags & KIND_REQUEST))
		m = class_named_write(cls, m); /* a retry may have another position in its connection */
	class_set_trigger(cls, move_holds_reply(cls, move) ? class_request_of(cls, m) : m, &mv->h->profile.seen,
			  &fault);
	if (moves[move].at_reply || move_holds_reply(cls, move) || (move == MOVE_SILENCE && has_reply(cls)))
		fault_spec_put_text(&fault, "which", "reply");
	if (!moves[move].like)
		fault_spec_put_text(&fault, "node", mv->h->profile.seen.node[node_of(move, m)].name);
	/* Set the length and the other settings. */
	if (duration)
		fault_spec_put(&fault, duration,
			       form == MOVE_SILENCE_BEYOND ? LONGEST_SILENCE_NS : duration_of(mv, cls, move));
	if (move_lasts(form))
		fault_spec_put(&fault, "lasts", move_lasts(form));
	if (fault_kind_has(fault.kind, "error"))
		fault_spec_put(&fault, "error", moves[move].fate);
	if (varies && fault_kind_has(fault.kind, "bytes"))
		fault_spec_put(&fault, "bytes", random_cut(mv, moves[move].at_reply ? reply_to(cls, m) : m));
	if (move == MOVE_REPEAT_LATER)
		fault_spec_put(&fault, "gap", gap_of(mv, cls, m));
	if (varies && fault_spec_duration(&fault) <= mv->h->profile.longest_ns / REPEATS_MAX &&
	    percent_chance(&mv->rng, REPEATED_PERCENT))
		repeat_at_later_messages(mv, &fault);
	if (only_carries_test(&mv->h->profile, &m->place) && moves[move].like) {
		fault.may_exhaust_client = EXHAUSTS_AT_LINK;
		snprintf(fault.id, sizeof fault.id, "%s", exhaustion_name(EXHAUSTS_AT_LINK));
	}
	/* Append the fault, and perhaps a stall of the client. */
	reaches_timeout = timeout_of(mv, cls) && fault_spec_duration(&fault) >= timeout_of(mv, cls);
	append(mv, plan, &fault);
	if (reaches_timeout && cls->tries[move] && allows_stall(mv, "slow", client_of(m)) &&
	    (move_has_fixed_try(cls, move) || percent_chance(&mv->rng, SLOW_AT_TIMEOUT_PERCENT)))
		add_stall_at_timeout(mv,
				     move_has_fixed_try(cls, move) ? SLOW_USUAL_US * NS_PER_US : random_slowness(mv), m,
				     timeout_of(mv, cls), plan);
	else if (move == MOVE_TIE)
		add_stall_at_timeout(mv, 0, m, timeout_of(mv, cls), plan);
	else if (varies && percent_chance(&mv->rng, WITH_STALL_PERCENT))
		move_add_stall(mv, m, plan);
}

void move_add(struct mover *mv, const struct message_class *cls, const struct sent_message *m, enum move move,
	      struct plan *plan)
{
	if (move < MOVE_LONG_OUTAGE) {
		add_ordinary(mv, cls, m, move, plan);
		return;
	}
	struct fault_spec fault = tour_fault(mv, cls, m, move);

	plan_name(plan, &fault, *fault.id ? fault.id : fault.kind->name);
	plan_insert(plan, plan->n, &fault);
}

/* Returns a phrase for the faults that the protocol of the message's link rules out, and sets *why; or returns NULL. */
static const char *ruled_out_by_protocol(const struct mover *mv, const struct sent_message *m, const char **why)
{
	static const char *const reasons[] = {[OPAQUE_OPTION] = "-decrypt is off",
					      [OPAQUE_CIPHER] = "its cipher is not AES-GCM",
					      [OPAQUE_EARLY_DATA] = "it has early data",
					      [OPAQUE_KEY] = "its key was not found",
					      [OPAQUE_DAMAGE] = "its records are damaged"};
	const struct fault_setting *kinds = mv->h->options->faults.kind;
	struct message_place any = m->place;
	bool gets_errors;

	any.fates = UINT8_MAX;
	gets_errors = allows_on_link(mv, MOVE_503, &any) || allows_on_link(mv, MOVE_LOADING, &any);
	if (m->view.opacity) {
		*why = reasons[m->view.opacity];
		return "error replies and faults at named requests on the opaque TLS link";
	}
	if (m->place.from_server || m->view.form != FORM_TEXT)
		return NULL;
	*why = "they exist only without TLS";
	if (gets_errors && m->view.is_tls && message_position(m) == 1 && *m->head == '*')
		return "Redis's error replies on the link";
	if (kinds[kind_named(moves[MOVE_REPEAT].kind)].on && m->view.is_tls && m->place.fates)
		return "repeated requests on the link";
	*why = "they exist only for HTTP/1";
	return gets_errors && m->view.streams ? "error replies on the HTTP/2 link" : NULL;
}

static void describe_links(const struct mover *mv, struct hunt_scope *scope)
{
	const struct observed *seen = &mv->h->profile.seen;
	struct map known = {0};

	for (const struct sent_message *m = NULL; (m = message_log_next(&seen->messages, m));) {
		const unsigned client = client_of(m), server = m->place.from + m->place.to - client;
		const char *why, *what = client == server ? NULL : ruled_out_by_protocol(mv, m, &why);

		if (!what || map_increment(&known, mix_text(mix_word(client, server), what)) > 1)
			continue;
		strvec_addf(&scope->untested, "%s from %s to %s (%s)", what, seen->node[client].name,
			    seen->node[server].name, why);
		if (m->view.opacity)
			strvec_add(&scope->opaque, scope->untested.v[scope->untested.n - 1]);
	}
	map_clear(&known);
}

/* Adds the first link that can get only brief silences to what is not tested. Other links may have had long ones. */
static void describe_silence(const struct mover *mv, struct hunt_scope *scope)
{
	const struct observed_node *nodes = mv->h->profile.seen.node;

	if (!allows_form(mv, MOVE_SILENCE_BEYOND))
		return;
	for (const struct message_class *cls = mv->classes.v; cls < mv->classes.v + mv->classes.n; cls++)
		if (move_is_possible(mv, cls, MOVE_SILENCE) && !move_is_possible(mv, cls, MOVE_SILENCE_BEYOND)) {
			strvec_addf(&scope->untested,
				    "some connections that stay silent during the recovery, such as from %s to %s "
				    "(-faults lasts=beyond-quiet)",
				    nodes[cls->messages[0]->place.from].name, nodes[cls->messages[0]->place.to].name);
			return;
		}
}

void moves_describe_unused(const struct mover *mv, struct hunt_scope *scope)
{
	const struct fault_setting *set = &mv->h->options->faults.kind[kind_named(moves[MOVE_REPEAT].kind)];

	if (!mv->h->focus)
		describe_links(mv, scope);
	describe_silence(mv, scope);
	for (size_t i = 0; i < mv->classes.n && !set->on && !set->off && !mv->h->focus; i++) {
		const struct message_place *m = &mv->classes.v[i].messages[0]->place;

		if ((m->fates >> FATE_REPEATED & 1) && !serves_as_dependency(&mv->h->profile, m)) {
			strvec_add(&scope->untested, "HTTP requests that arrive twice (-faults +repeated-request)");
			return;
		}
	}
}

enum move move_mildest(const struct mover *mv, const struct message_class *cls)
{
	enum move move = 0;

	while (move < MOVES && !move_is_possible(mv, cls, move))
		move++;
	return move;
}
