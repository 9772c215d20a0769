/*
 * The generator of faults at single messages between nodes (docs/design/hunt.md). It tries pairs of a class of messages
 * and a move (classes.h). Several pairs may share a run, as a *group*. In the *first pass*, each class gets its mildest
 * move. A service also gets a tour (service_tour.h).
 */
#include "search/hunt/generator.h"

#include "base/mem.h"
#include "engine/snapshots/pool.h"
#include "engine/threads/stall.h"
#include "run/result.h"
#include "search/hunt/messages/moves.h"
#include "search/hunt/messages/recall.h"
#include "search/hunt/messages/requests.h"
#include "search/hunt/messages/service_tour.h"
#include "search/hunt/weighted.h"
#include "trial/tally.h"

#include <float.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

/* The probabilities, in percent, of the following choices. */
enum {
	JOINED_STALL_PERCENT = 50, /* a client stalls at the start or end of another generator's outage */
};

/* The constants for choosing among the pairs. Costs are in syscalls. */
enum {
	RUN_COST = 400,        /* the cost of a run besides its syscalls */
	SILENCE_COST = 100000, /* the syscalls that idle nodes may make during a silence */
	REPEAT_FACTOR = 16,    /* a move is repeated early only if it is this much cheaper than the untried ones */
	ALONE_FACTOR = 4,      /* the same factor for a move's first run alone, after one in a group */
	TIE_FACTOR = 4,        /* the same factor for a tie, whose repetitions give the client other speeds */
	GROUP_MAX = 6,
	LATER_CLASS_PERIOD = 4, /* every so many runs, the first pass includes the classes of RANK_LATER */
	LASTING_PERIOD = 4,     /* lasting moves may get one in so many runs, and that share of the cost */
	SIDE_FACTOR = 4,        /* a move on a side link (moves.h) waits as if it cost this much more */
	JOINED_MAX = 3,
	TOUR_PERIOD = 2, /* one in so many runs of the hunt belongs to the tour, until that is done */
};

static const int64_t least_timeout_ns = 20 * NS_PER_MS;

/* One move at one class of messages, as a run tries it. */
struct attempt {
	size_t cls;
	enum move move;
	const struct sent_message *message;
	char id[sizeof((struct fault_spec){0}).id];
	bool has_stall;
};

/* The group of attempts in one run. It is the recipe.state of a run that this generator leads. */
struct attempts {
	struct attempt v[GROUP_MAX];
	unsigned n;
	bool is_first_pass; /* the group's classes have had no fault before */
};

static bool is_of_client(const struct profile *p, const struct message_place *m)
{
	return !m->from || !m->to || (p->clients & (1ULL << m->from | 1ULL << m->to));
}

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct mover *mv = xnew(struct mover);
	const struct observed *seen = &h->profile.seen;
	const struct startup_end *startup = &seen->run.startup;
	double affordable_ns;

	mv->h = h;
	moves_begin(mv);
	rng_init(&mv->rng, h->profile.seed, "hunt messages");
	mv->usual_cost = (double)(RUN_COST + h->calls - MIN(startup->calls, h->calls));
	affordable_ns = (double)(h->virtual_ns - startup->time_ns) * SILENCE_COST / mv->usual_cost;
	mv->silence_ns = stall_round_up(
		(int64_t)MIN(MAX(affordable_ns, 4.0 * (double)h->profile.longest_ns), (double)LONGEST_SILENCE_NS));
	/* A client's first request may be what ends start-up. */
	classes_add(&mv->classes, seen, seen, &h->options->faults.plan, h->spares_startup ? startup->time_ns - 1 : 0);
	recall_classes(mv);
	tour_find_writes(mv);
	for (const struct message_class *cls = mv->classes.v; cls < mv->classes.v + mv->classes.n; cls++) {
		const struct message_place *m = &cls->messages[0]->place;

		mv->has_tiers |= !is_side_link(&h->profile, m) && !is_of_client(&h->profile, m);
		h->toured_nodes |= (uint64_t)(mv->has_tour && move_is_possible(mv, cls, MOVE_LONG_OUTAGE)) << m->to;
	}
	if (h->focus && h->focus->at_sites)
		focus_pin_classes(h->focus, &h->profile, &mv->classes);
	return mv;
}

/* ---- choosing ---- */

/*
 * Returns the number of start-up's syscalls if a run with a fault at this message must execute them again, and
 * otherwise 0. The request that ends start-up precedes the snapshot, so a run with a fault there cannot use that.
 */
static double startup_cost(const struct mover *mv, const struct sent_message *m)
{
	const struct startup_end *end = &mv->h->profile.seen.run.startup;

	return mv->h->spares_startup && m->time_ns <= end->time_ns + mv->h->options->cfg.call_cost_ns
		       ? (double)end->calls
		       : 0;
}

/*
 * Returns whether a run with a fault at this message may have to execute start-up again, because the fault precedes the
 * snapshot. For a reply the request decides, because the fault that delays a reply has its trigger there.
 */
static bool may_need_startup(const struct mover *mv, const struct message_class *cls, const struct sent_message *m)
{
	return mv->h->spares_startup &&
	       startup_cost(mv, move_holds_reply(cls, MOVE_HOLD) ? class_request_of(cls, m) : m) > 0;
}

/*
 * Returns the message of the class at which each fault is tried first. In a retest, that may be the message that the
 * stored find has hit. Otherwise it is the class's first message, or its second if a fault at the first would keep the
 * run from skipping start-up.
 */
static const struct sent_message *first_choice(const struct mover *mv, const struct message_class *cls)
{
	return cls->pinned ?: cls->messages[cls->nmessages > 1 && may_need_startup(mv, cls, cls->messages[0])];
}

/*
 * Returns whether this class of messages was first seen after a fault that the hunt had added, as a retry is. A run
 * must then have that fault too, to reach such a message.
 */
static bool needs_earlier_fault(const struct mover *mv, const struct message_class *cls)
{
	return cls->conversation->plan.n != mv->h->options->faults.plan.n;
}

static bool is_on_side_link(const struct mover *mv, const struct message_class *cls)
{
	return is_side_link(&mv->h->profile, &cls->messages[0]->place) && !mv->h->focus;
}

static bool may_be_grouped(const struct mover *mv, const struct attempts *g, const struct message_class *cls,
			   enum move move)
{
	return !mv->h->focus && !cls->tries[move] && !((cls->grouped | cls->stays_alone) >> move & 1) &&
	       (g->is_first_pass || !needs_earlier_fault(mv, cls)) &&
	       cls->conversation == mv->classes.v[g->v->cls].conversation;
}

/*
 * Returns a message of the class at which the fault `move` can be added to a run that already has the message faults
 * *g, or NULL. The message keeps a distance in time from those faults, so that the client can recover.
 */
static const struct sent_message *free_message_in_group(const struct mover *mv, const struct attempts *g,
							const struct message_class *cls, enum move move)
{
	const struct observed_summary *run = &mv->h->profile.seen.run;
	/* Holds need no distance, except at writes, whose race a nearby hold can hide, and under -faults mild. */
	const bool is_dense = g->is_first_pass && move == MOVE_HOLD && !cls->operation.changes &&
			      mv->h->options->faults.preset != LEVEL_MILD;
	const int64_t gap_ns = is_dense ? 0 : MIN((run->last_ns - run->first_ns) / (2 * GROUP_MAX), NS_PER_S);

	if (!may_be_grouped(mv, g, cls, move) || !moves_go_together(g->v[0].move, move))
		return NULL;
	for (size_t i = 0; i < cls->nmessages; i++) {
		bool is_free = !may_need_startup(mv, cls, cls->messages[i]);

		for (unsigned k = 0; k < g->n; k++)
			is_free &= llabs(cls->messages[i]->time_ns - g->v[k].message->time_ns) > gap_ns;
		if (is_free)
			return cls->messages[i];
	}
	return NULL;
}

/*
 * Returns how many different faults have been tried at this class of messages. Faults that also hit every retry, or
 * that outlast the end of the faults, do not count.
 */
static unsigned count_tried_moves(const struct message_class *cls)
{
	unsigned depth = 0;

	for (enum move move = 0; move < MOVES; move++)
		depth += !move_lasts(move) && class_has_tried(cls, move);
	return depth;
}

/* The order in which classes get their faults. A lower rank goes first. */
enum rank { RANK_WRITE, RANK_OTHER, RANK_REPLY, RANK_LATER, RANKS };

static enum rank rank_of(const struct mover *mv, const struct message_class *cls)
{
	if (needs_earlier_fault(mv, cls) || startup_cost(mv, first_choice(mv, cls)) > 0 || is_on_side_link(mv, cls))
		return RANK_LATER;
	return cls->operation.changes ? RANK_WRITE : cls->role == MESSAGE_REPLY ? RANK_REPLY : RANK_OTHER;
}

/*
 * Returns the fault that an untried class of messages gets first, or MOVES for none. That is the mildest possible one.
 * A class of replies gets one only if that is a delay, because a restart for each such class would hold up everything
 * else.
 */
static enum move first_move(const struct mover *mv, const struct message_class *cls)
{
	const enum move move = move_mildest(mv, cls);

	return cls->role == MESSAGE_REPLY && move != MOVE_HOLD ? MOVES : move;
}

/* Returns whether the class has had no fault yet. The tour's faults do not take the place of the mildest one. */
static bool awaits_first_move(const struct mover *mv, const struct message_class *cls)
{
	const enum move first = cls->takes_effect || cls->last_write ? first_move(mv, cls) : MOVES;

	return first == MOVES ? !count_tried_moves(cls) : !class_has_tried(cls, first);
}

/*
 * Chooses into *best a class of messages that has had no fault yet, and its mildest fault. Only classes with a
 * rank_of() less than `below` count. Returns false if none fits into the run beside the faults *g that it already has.
 * Requests that change data share runs only with each other.
 */
static bool pick_first(const struct mover *mv, const struct attempts *g, enum rank below, struct attempt *best)
{
	unsigned least = UINT_MAX;

	for (size_t i = 0; i < mv->classes.n && !mv->h->focus; i++) {
		const struct message_class *cls = &mv->classes.v[i];
		const enum rank rank = awaits_first_move(mv, cls) ? rank_of(mv, cls) : RANKS;
		const enum move move = rank >= below ? MOVES : first_move(mv, cls);
		const unsigned order = ((rank == RANK_LATER ? MOVES : 0) + move) * RANKS + rank;

		if (move == MOVES || order >= least ||
		    (g->n && (cls->operation.changes != mv->classes.v[g->v->cls].operation.changes ||
			      !free_message_in_group(mv, g, cls, move))))
			continue;
		least = order;
		*best = (struct attempt){.cls = i, .move = move};
	}
	return least != UINT_MAX;
}

/*
 * Returns the score by which pick() chooses a fault and a class of messages, lowest first. It is what runs with this
 * fault have cost so far between the same sender and receiver, and higher if the class has had this fault already.
 */
static double score_of(const struct mover *mv, const struct message_class *cls, enum move move)
{
	const double spent = mv->classes.routes[cls->route].spent[move] + startup_cost(mv, first_choice(mv, cls));
	const double cost = is_on_side_link(mv, cls) ? spent * SIDE_FACTOR + mv->usual_cost : spent;

	if (cls->tries[move])
		return cost * (move == MOVE_TIE ? TIE_FACTOR : REPEAT_FACTOR) + cls->tries[move];
	/* A hold of a write soon runs alone, because the group's earlier holds change the timing of its race. */
	if (move == MOVE_HOLD && rank_of(mv, cls) == RANK_WRITE)
		return cost / ALONE_FACTOR;
	return cost * (cls->grouped >> move & 1 ? ALONE_FACTOR : 1);
}

static bool goes_before(const struct mover *mv, const struct message_class *a, const struct message_class *b)
{
	return rank_of(mv, a) != rank_of(mv, b) ? rank_of(mv, a) < rank_of(mv, b)
						: count_tried_moves(a) < count_tried_moves(b);
}

/*
 * Chooses into *best the next fault and class of messages to try. Returns false if none fits into the run beside the
 * faults *g that it already has, which may be none. Once each class has had its mildest fault, each fault gets an equal
 * share of the cost for each sender and receiver. So neither a chatty link nor an expensive restart delays the rest.
 * In a service, the reads get no further delay until the writes have had their faults.
 */
static bool pick(const struct mover *mv, const struct attempts *g, struct attempt *best)
{
	const bool prefers_writes = !g->is_first_pass && tour_has_untried_write(mv);
	double least = -1;

	if (g->is_first_pass)
		return pick_first(mv, g, RANKS, best);
	for (enum move move = 0; move < MOVES; move++)
		for (size_t i = 0; i < mv->classes.n; i++) {
			const struct message_class *cls = &mv->classes.v[i];
			const double score = score_of(mv, cls, move);
			const bool is_better = least < 0 || score < least ||
					       (score == least && move == best->move &&
						goes_before(mv, cls, &mv->classes.v[best->cls]));

			if (!is_better || (prefers_writes && move < MOVE_LOSE_REPLY && !cls->operation.changes) ||
			    !move_is_possible(mv, cls, move) || (g->n && !free_message_in_group(mv, g, cls, move)))
				continue;
			least = score;
			*best = (struct attempt){.cls = i, .move = move};
		}
	return least >= 0;
}

/*
 * Chooses into *best one of two long faults that are tried early, without waiting until each class of messages has had
 * its mildest fault. Returns whether there is one. The two are the loss of the reply to a write and to all its retries,
 * and, if the user has asked for it, a silence that outlasts the end of the faults. Each pair of sender and receiver
 * gets one try, dependencies first, and more while that is cheap.
 */
static bool pick_lasting(const struct mover *mv, struct attempt *best)
{
	static const enum move early[] = {MOVE_SILENCE_BEYOND, MOVE_LOSE_REPLY_RETRIES};
	double least = mv->spent_lasting * LASTING_PERIOD < mv->spent ? DBL_MAX : RUN_COST;
	bool found = false;

	for (const enum move *move = early; move < early + ARRAY_LEN(early); move++)
		for (size_t i = 0; i < mv->classes.n; i++) {
			const struct message_class *cls = &mv->classes.v[i];
			const double score = mv->classes.routes[cls->route].spent[*move] +
					     !mv->h->profile.seen.node[cls->messages[0]->place.to].is_dependency;

			if (score >= least || cls->tries[*move] || needs_earlier_fault(mv, cls) ||
			    is_on_side_link(mv, cls) ||
			    !(*move == MOVE_SILENCE_BEYOND ? mv->h->options->faults.has_lasts
							   : cls->operation.changes) ||
			    !move_is_possible(mv, cls, *move))
				continue;
			least = score;
			*best = (struct attempt){.cls = i, .move = *move};
			found = true;
		}
	return found;
}

static bool has_first_pass(const struct mover *mv, enum rank below)
{
	return pick_first(mv, &(struct attempts){0}, below, &(struct attempt){0});
}

struct coverage {
	size_t classes, hit_classes, pairs, hit_pairs, only_grouped_pairs, untried_pairs;
	size_t missed_later_classes;
};

static struct coverage coverage_of(const struct mover *mv)
{
	struct coverage c = {0};

	for (size_t i = 0; i < mv->classes.n; i++) {
		const struct message_class *cls = &mv->classes.v[i];
		const size_t earlier_pairs = c.pairs;

		for (enum move move = 0; move < MOVES; move++) {
			if (!move_is_possible(mv, cls, move))
				continue;
			c.pairs++;
			c.hit_pairs += (cls->hits | cls->group_hits) >> move & 1;
			c.only_grouped_pairs += (cls->group_hits & ~cls->hits) >> move & 1;
			c.untried_pairs += !cls->tries[move];
		}
		c.classes += c.pairs > earlier_pairs;
		c.hit_classes += cls->hits || cls->group_hits;
		c.missed_later_classes +=
			c.pairs > earlier_pairs && !(cls->hits | cls->group_hits) && needs_earlier_fault(mv, cls);
	}
	return c;
}

/*
 * Returns WORK_EARLY while some class of messages has had no fault at all, WORK_NEW while one has an untried fault, and
 * then WORK_STALE. The result is one level higher if a history is checked through different programs under test, such
 * as a proxy and its store. If a retested find has a fault at a message, all untried faults are WORK_URGENT. The
 * runs of the tour are WORK_SCHEDULED.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct mover *mv = self;
	const struct hunt_context *h = mv->h;
	const bool has_proxy = mv->has_tiers && h->has_history && !h->profile.dependencies;
	struct coverage c;

	if (!t->lead && t->number % TOUR_PERIOD == 0 && tour_next_cell(mv, &(size_t){}, &(enum move){}))
		return WORK_SCHEDULED;
	c = coverage_of(mv);
	if (!c.pairs || (!c.untried_pairs && h->focus && h->focus->at_sites))
		return WORK_NONE;
	if (h->focus && focus_is_on_messages(h->focus))
		return c.untried_pairs ? WORK_URGENT : WORK_NEW;
	if (has_first_pass(mv, RANK_LATER))
		return has_proxy ? WORK_URGENT : WORK_EARLY;
	if (c.untried_pairs)
		return has_proxy ? WORK_EARLY : WORK_NEW;
	return has_proxy ? WORK_NEW : WORK_STALE;
}

/*
 * Adds the chosen fault g->v[g->n], aimed at the message `m`, to the run's plan, and increments g->n. Returns the
 * duration of the fault.
 */
static int64_t add_attempt(struct mover *mv, struct attempts *g, const struct sent_message *m, struct recipe *t)
{
	struct attempt *a = &g->v[g->n++];
	struct message_class *cls = &mv->classes.v[a->cls];
	double *spent = &mv->classes.routes[cls->route].spent[a->move];
	const size_t entry = t->plan.n;

	a->message = m;
	move_add(mv, cls, m, a->move, &t->plan);
	a->has_stall = t->plan.n > entry + 1;
	memcpy(a->id, t->plan.v[entry].spec.id, sizeof a->id);
	t->first_fault_ns = g->n > 1 ? MIN(t->first_fault_ns, m->time_ns) : m->time_ns;
	cls->grouped |= 1U << a->move;
	/* The whole first pass counts as one run. learn() corrects the other charges. */
	*spent = g->is_first_pass ? MAX(*spent, mv->usual_cost) : *spent + mv->usual_cost;
	return fault_spec_duration(&t->plan.v[entry].spec);
}

/* Returns the message of the class at which the fault `move` is tried alone, or as the first of a group. */
static const struct sent_message *choose_message(struct mover *mv, const struct message_class *cls, enum move move)
{
	if (!move_has_fixed_try(cls, move))
		return cls->messages[rng_below(&mv->rng, cls->nmessages)];
	return cls->pinned ?: tour_message(cls, move) ?: first_choice(mv, cls);
}

/*
 * Makes the run repeat the hunt's first run, with the next one or several faults at single messages. It bars other
 * generators from the run in three cases: the classes of these messages get their first fault, a fault is tried alone
 * at its class for the first time, or the run measures a client's timeout.
 */
static void lead(struct mover *mv, struct recipe *t)
{
	struct attempts *g = t->state = xnew(struct attempts);
	int64_t left_ns = mv->h->profile.longest_ns * 2; /* so that the delays do not add up to a test's deadline */
	struct message_class *cls;
	bool takes_more;

	/* Choose the group's first attempt. */
	if (t->is_scheduled) {
		ENSURE(tour_next_cell(mv, &g->v->cls, &g->v->move));
	} else if (++mv->runs % LASTING_PERIOD != LASTING_PERIOD - 1 || !pick_lasting(mv, g->v)) {
		g->is_first_pass = has_first_pass(mv, mv->runs % LATER_CLASS_PERIOD ? RANK_LATER : RANKS);
		ENSURE(pick(mv, g, g->v));
	}
	cls = &mv->classes.v[g->v->cls];
	takes_more = !t->is_scheduled && may_be_grouped(mv, g, cls, g->v->move);
	/* Add it, after the faults under which its class occurs, and then further attempts that fit. */
	recipe_set_plan(t, &cls->conversation->plan);
	left_ns -= add_attempt(mv, g, choose_message(mv, cls, g->v->move), t);
	while (takes_more && left_ns > 0 && g->n < GROUP_MAX && pick(mv, g, &g->v[g->n]))
		left_ns -= add_attempt(
			mv, g, free_message_in_group(mv, g, &mv->classes.v[g->v[g->n].cls], g->v[g->n].move), t);
	t->is_complete = g->is_first_pass || (g->n == 1 && !cls->tries[g->v->move]) ||
			 g->v->move == MOVE_OVERDUE_REPLY || g->v->move >= MOVE_LONG_OUTAGE;
	cls->tries[g->v->move] += g->n == 1;
	recipe_repeat(t, mv->h->profile.seed, t->first_fault_ns);
}

/*
 * Adds a few faults, of random kinds and at random messages, to a run that another generator has chosen. Returns
 * whether it has added any. They do not count as tried, because the run's other faults may shift a trigger to another
 * message.
 */
static bool join(struct mover *mv, struct recipe *t)
{
	const size_t before = t->plan.n;
	int64_t left = rng_range(&mv->rng, 1, JOINED_MAX);

	if (before > mv->h->options->faults.plan.n && (t->plan.v[before - 1].spec.kind->flags & KIND_DOWN) &&
	    recipe_room_for_stall(t, mv->h->max_stall_ns) == mv->h->max_stall_ns &&
	    percent_chance(&mv->rng, JOINED_STALL_PERCENT))
		move_add_stall(mv, mv->classes.v[rng_below(&mv->rng, mv->classes.n)].messages[0], &t->plan);
	for (unsigned draws = 0; left && draws < 8 * MOVES; draws++) {
		const struct message_class *cls = &mv->classes.v[rng_below(&mv->rng, mv->classes.n)];
		const struct sent_message *m = cls->messages[rng_below(&mv->rng, cls->nmessages)];
		const enum move move = (enum move)rng_below(&mv->rng, MOVES);

		if (m->time_ns < t->from_ns || may_need_startup(mv, cls, m) || !moves_go_together(move, move) ||
		    !move_is_possible(mv, cls, move))
			continue;
		move_add(mv, cls, m, move, &t->plan);
		t->first_fault_ns = MIN(t->first_fault_ns ?: INT64_MAX, m->time_ns);
		left--;
	}
	return t->plan.n > before;
}

static bool add(void *self, struct recipe *t)
{
	if (t->lead != &message_generator)
		return join(self, t);
	lead(self, t);
	return true;
}

/*
 * Asks for a snapshot just before the earliest message of any class. Other snapshots are spaced by virtual time, of
 * which a client that loads after the set-up takes almost none.
 */
static void snapshot_before_first_message(const struct mover *mv, struct recipe *t)
{
	int64_t first_ns = INT64_MAX;

	for (const struct message_class *cls = mv->classes.v; cls < mv->classes.v + mv->classes.n; cls++)
		if (!needs_earlier_fault(mv, cls))
			first_ns = MIN(first_ns, cls->messages[0]->time_ns);
	if (first_ns != INT64_MAX)
		snapshot_points_add(&t->start.points, first_ns - 2 * mv->h->options->cfg.call_cost_ns);
}

static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	if (t->lead == &message_generator)
		snapshot_before_first_message(self, t);
	cfg->observe |= t->lead == &message_generator;
}

/* ---- learning ---- */

/*
 * Measures the client's timeout for the class, from a run in which the reply was held back. A client that has given up
 * closes the connection, or sends something else on it. The syscalls do not show that timeout, because runtimes keep
 * their timers in user space.
 */
static void learn_timeout(struct mover *mv, const struct attempt *a, const struct plan_entry *fault,
			  const struct buf *log)
{
	const int64_t from_ns = plan_fired_at(fault);
	struct message_class *cls = &mv->classes.v[a->cls];
	struct route *route = &mv->classes.routes[cls->route];

	for (const struct sent_message *m = NULL; !cls->timeout_ns && (m = message_log_next(log, m));) {
		const int64_t waited_ns = m->time_ns - from_ns;

		if (m->place.connection != a->message->place.connection || m->place.from_server ||
		    waited_ns < least_timeout_ns || waited_ns >= fault_spec_duration(&fault->spec))
			continue;
		cls->timeout_ns = (waited_ns + NS_PER_MS / 2) / NS_PER_MS * NS_PER_MS;
		/* retry what used the route's */
		if (llabs(cls->timeout_ns - route->timeout_ns) > cls->timeout_ns / 20) {
			cls->tries[MOVE_LATE_REPLY] = cls->tries[MOVE_TIE] = 0;
			cls->grouped &= ~(1U << MOVE_LATE_REPLY | 1U << MOVE_TIE);
		}
		route->timeout_ns = cls->timeout_ns;
	}
}

/*
 * Measures when the client sends the request again on another connection. A retry is recognised by its size, because
 * TLS and request ids change its bytes.
 */
static void learn_retry(struct message_class *cls, const struct sent_message *request, const struct buf *log)
{
	for (const struct sent_message *m = NULL; cls->timeout_ns && !cls->retry_ns && (m = message_log_next(log, m));)
		if (m->place.from == request->place.from && m->place.to == request->place.to &&
		    m->place.connection != request->place.connection && m->size == request->size &&
		    m->time_ns - request->time_ns >= cls->timeout_ns - NS_PER_MS)
			cls->retry_ns = m->time_ns - request->time_ns;
}

/*
 * Returns the message of a finished run's log that the fault `a` has hit at `fired_ns`, or NULL if that is not of the
 * intended class. After an earlier fault, the trigger may have counted up to another message.
 */
static const struct sent_message *message_hit(const struct message_class *cls, const struct attempt *a,
					      int64_t fired_ns, const struct buf *log)
{
	const bool is_reply = move_holds_reply(cls, a->move);
	const struct message_place *ends = is_reply ? &class_request_of(cls, a->message)->place : &a->message->place;
	const struct sent_message *hit = NULL;

	for (const struct sent_message *m = NULL; (m = message_log_next(log, m)) && m->time_ns <= fired_ns;)
		if (m->size && m->place.from == ends->from && m->place.to == ends->to)
			hit = m;
	if (hit && is_reply) {
		struct log_pairs pairs = log_pairs_of(log);

		hit = log_linked(&pairs, hit, LINK_REPLY);
		log_pairs_clear(&pairs);
	}
	return hit && class_message_is_like(cls, a->message, hit) ? hit : NULL;
}

/*
 * Returns the earliest time after `after_ns` at which one of this generator's faults fired in the finished run, or
 * VCLOCK_NEVER.
 */
static int64_t next_fault_ns(const struct recipe *t, int64_t after_ns)
{
	const struct attempts *g = t->state;
	int64_t next_ns = VCLOCK_NEVER;

	for (unsigned i = 0; i < g->n; i++) {
		const int64_t ns = plan_fired_at(plan_lookup(t->applied, g->v[i].id));

		if (ns > after_ns)
			next_ns = MIN(next_ns, ns);
	}
	return next_ns;
}

/*
 * Adds the new classes among the messages that followed a fault. Reconnects and retries have messages of their own,
 * which then get a second fault.
 */
static void learn_classes(struct mover *mv, const struct recipe *t, const struct plan_entry *fault, struct observed run)
{
	const int64_t until_ns = next_fault_ns(t, plan_fired_at(fault));
	const struct sent_message *m = NULL;
	struct plan alone = {0};

	/* Until a group's second fault, the run equals one that has only the first. */
	while ((m = message_log_next(&run.messages, m)) && m->time_ns <= until_ns)
		;
	if (m)
		run.messages.len = (size_t)((const char *)m - run.messages.data);
	plan_copy(&alone, &mv->h->options->faults.plan);
	plan_append_copy(&alone, plan_lookup(&t->plan, fault->spec.id));
	classes_add(&mv->classes, &mv->h->profile.seen, &run, &alone, plan_fired_at(fault) + 1);
	plan_clear(&alone);
}

/*
 * Evaluates `a`, one of a finished run's faults at single messages: measures the client's timeout from it, and adds the
 * classes of messages that were new after it. Returns whether the fault counts as tested at its class of messages.
 */
static bool learn_attempt(struct mover *mv, const struct recipe *t, struct attempt a, const struct run_result *res)
{
	const bool is_alone = ((const struct attempts *)t->state)->n == 1 && !recipe_is_mixed(t);
	const struct plan_entry *fault = plan_lookup(t->applied, a.id);
	struct message_class *cls = &mv->classes.v[a.cls];
	struct observed run;

	if (plan_fired_at(fault) < 0 || !plan_had_effect(fault) || res->too_costly ||
	    (!is_alone && res->cls != CLASS_PASS))
		return false;
	observed_view(&res->observed, &run);
	if (!is_alone)
		a.message = message_hit(cls, &a, plan_fired_at(fault), &run.messages);
	if (!a.message || recipe_is_mixed(t))
		return a.message;
	if (cls->role == MESSAGE_REQUEST && (a.move == MOVE_OVERDUE_REPLY || a.move == MOVE_SILENCE)) {
		learn_timeout(mv, &a, fault, &run.messages);
		learn_retry(cls, a.message, &run.messages);
	}
	if (res->cls == CLASS_PASS && a.move != MOVE_SILENCE && !move_lasts(a.move) && !a.has_stall &&
	    !needs_earlier_fault(mv, cls) && next_fault_ns(t, -1) == plan_fired_at(fault))
		learn_classes(mv, t, fault, run);
	mv->classes.v[a.cls].reveals |= (unsigned)(mv->recalled < mv->classes.n) << a.move;
	recall_classes(mv);
	return true;
}

/*
 * Returns whether the fault `a`, which should hit every retry of a request, may have missed some. That is so if its
 * trigger selects messages by their position in the connection, since a retry on a new connection has another.
 */
static bool may_miss_retries(const struct recipe *t, const struct attempt *a)
{
	return move_lasts(a->move) == LASTS_RETRIES && plan_lookup(t->applied, a->id)->spec.trigger.position > 1;
}

static void learn_attempts(void *self, struct recipe *t, const struct run_result *res)
{
	struct mover *mv = self;
	const struct attempts *g = t->state;

	mv->results++;
	for (const struct attempt *a = g->v; a < g->v + g->n; a++) {
		const bool is_tested = learn_attempt(mv, t, *a, res);
		struct message_class *cls = &mv->classes.v[a->cls];
		const unsigned bit = 1U << a->move;

		tour_learn(mv, cls, plan_lookup(t->applied, a->id), res);
		if (is_tested) {
			if (!may_miss_retries(t, a))
				requests_count(mv, cls, a->move, outcome_of(res) == OUTCOME_PASSED);
			*(g->n == 1 && !recipe_is_mixed(t) ? &cls->hits : &cls->group_hits) |= bit;
			continue;
		}
		cls->grouped &= ~bit;
		if (a == g->v || res->cls != CLASS_PASS) /* otherwise the same group would be chosen again */
			cls->stays_alone |= bit;
	}
	for (const struct attempt *a = g->v; a < g->v + g->n; a++)
		recall_note(mv, &mv->classes.v[a->cls], a->move);
}

static double cost_of_run(void *self, const struct recipe *t, const struct run_result *res)
{
	const struct mover *mv = self;
	const struct attempts *g = t->state;

	return (double)recipe_own_calls(t, res) + startup_cost(mv, g->v->message);
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct mover *mv = self;
	const struct attempts *g = t->state;
	double cost;

	if (t->lead != &message_generator)
		return 0;
	/*
	 * A run that does not pass costs extra, because the move's other classes are likely to show the same failure.
	 */
	cost = RUN_COST + cost_of_run(mv, t, res) + (res->cls == CLASS_PASS ? 0 : 3 * mv->usual_cost);
	mv->spent += cost;
	mv->spent_lasting += move_lasts(g->v->move) ? cost : 0;
	for (const struct attempt *a = g->v; a < g->v + g->n && !g->is_first_pass; a++)
		mv->classes.routes[mv->classes.v[a->cls].route].spent[a->move] += cost / g->n - mv->usual_cost;
	learn_attempts(mv, t, res);
	return 0;
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct mover *mv = self;
	const struct coverage c = coverage_of(mv);
	struct buf criteria = {0};

	scope->classes += c.hit_classes;
	scope->explored.row[EXPLORED_REQUESTS] = (struct explored_count){c.hit_pairs, c.pairs};
	moves_describe_unused(mv, scope);
	tour_describe(mv, scope);
	if (scope->requests)
		requests_describe(mv, scope->requests);
	if (!c.classes)
		return;
	if (mv->h->focus && mv->h->focus->at_sites) {
		strvec_addf(&scope->tested, "other faults at the pinned message: %zu of %zu", c.hit_pairs, c.pairs);
		return;
	}
	requests_add_criteria(mv, &criteria);
	strvec_addf(c.hit_classes ? &scope->tested : &scope->untested,
		    "single messages: %zu of %zu classes, and %zu of %zu pairs of a class and a fault; "
		    "messages are grouped by %s",
		    c.hit_classes, c.classes, c.hit_pairs, c.pairs, criteria.data);
	buf_clear(&criteria);
	if (c.missed_later_classes)
		strvec_addf(&scope->untested, "%zu of the classes of messages that occur only after a fault",
			    c.missed_later_classes);
	if (c.only_grouped_pairs)
		strvec_addf(
			&scope->untested,
			"%zu message faults on their own (they ran only with others, and one fault can hide another)",
			c.only_grouped_pairs);
	if (mv->h->profile.seen.run.lacks_messages || mv->classes.is_full)
		strvec_add(&scope->untested, "further classes of messages (the runs have more than a hunt keeps)");
}

static void destroy(void *self)
{
	struct mover *mv = self;

	classes_clear(&mv->classes);
	free(mv->requests.v);
	free(mv);
}

const struct hunt_generator message_generator = {
	.name = "messages",
	.dimension = DIMENSION_FAULTS,
	.create = create,
	.work = work,
	.add = add,
	.configure = configure,
	.learn = learn,
	.learn_end = learn_attempts,
	.cost = cost_of_run,
	.describe = describe,
	.destroy = destroy,
};
