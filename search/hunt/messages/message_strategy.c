/* Faults at single messages between clients and servers (docs/design/hunt.md). */
#include "search/hunt/strategy.h"

#include "base/mem.h"
#include "engine/threads/stall.h"
#include "run/result.h"
#include "search/hunt/messages/moves.h"
#include "search/hunt/weighted.h"

#include <stdlib.h>
#include <string.h>

/* Costs are in syscalls. */
enum {
	RUN_COST = 400,        /* besides its syscalls */
	SILENCE_COST = 100000, /* that idle nodes may spend during a silence */
	REPEAT_FACTOR = 16,    /* a move is repeated early only if it is this much cheaper than the untried ones */
	STALL_PERCENT = 20,    /* of the other strategies' runs with faults */
};

/* About as long as TCP retransmits. A test whose deadline is later does not fail, and no hang is left to guess at. */
static const int64_t longest_silence_ns = 900 * NS_PER_S;
static const int64_t least_timeout_ns = 20 * NS_PER_MS;

/* A class and a move. */
struct attempt {
	size_t cls;
	enum move move;
	const struct sent_message *message;
	char id[sizeof((struct fault_spec){0}).id];
};

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct mover *mv = xnew(struct mover);
	const struct observed *seen = &h->profile.seen;
	const struct startup_end *startup = &seen->run.startup;
	double affordable_ns;

	mv->h = h;
	rng_init(&mv->rng, h->profile.seed, "hunt messages");
	mv->usual_cost = (double)(RUN_COST + h->calls - MIN(startup->calls, h->calls));
	affordable_ns = (double)(h->virtual_ns - startup->time_ns) * SILENCE_COST / mv->usual_cost;
	mv->silence_ns = stall_round_up(
		(int64_t)MIN(MAX(affordable_ns, 4.0 * (double)h->profile.longest_ns), (double)longest_silence_ns));
	/* A client's first request may be what ends start-up. */
	classes_add(&mv->classes, seen, seen, &h->options->faults.plan, h->spares_startup ? startup->time_ns - 1 : 0);
	return mv;
}

/* ---- choosing ---- */

/* The request that ends start-up precedes the snapshot, so a fault there pays for a start-up of its own. */
static double startup_cost(const struct mover *mv, const struct sent_message *m)
{
	const struct startup_end *end = &mv->h->profile.seen.run.startup;

	return mv->h->spares_startup && m->time_ns <= end->time_ns + mv->h->options->cfg.call_cost_ns
		       ? (double)end->calls
		       : 0;
}

static const struct sent_message *first_choice(const struct mover *mv, const struct message_class *cls)
{
	return cls->messages[cls->nmessages > 1 && startup_cost(mv, cls->messages[0]) > 0];
}

/*
 * The moves of each route share the cost evenly, so neither a chatty route nor an expensive restart delays the rest. A
 * move takes its least tried class. Returns false if nothing is possible.
 */
static bool pick(const struct mover *mv, struct attempt *best)
{
	double least = -1;

	for (enum move move = 0; move < MOVES; move++)
		for (size_t i = 0; i < mv->classes.n; i++) {
			const struct message_class *cls = &mv->classes.v[i];
			const unsigned tries = cls->tries[move];
			const double cost =
				mv->classes.routes[cls->route].spent[move] + startup_cost(mv, first_choice(mv, cls));
			const double score = cost * (tries ? REPEAT_FACTOR : 1) + tries;

			if ((least >= 0 && score >= least) || !move_is_possible(mv, cls, move))
				continue;
			least = score;
			*best = (struct attempt){.cls = i, .move = move};
		}
	return least >= 0;
}

struct coverage {
	size_t classes, hit_classes, pairs, hit_pairs, untried_pairs;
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
			c.hit_pairs += cls->hits >> move & 1;
			c.untried_pairs += !cls->tries[move];
		}
		c.classes += c.pairs > earlier_pairs;
		c.hit_classes += cls->hits != 0;
	}
	return c;
}

static void offer(void *self, enum work work[PARTS])
{
	const struct mover *mv = self;
	const struct coverage c = coverage_of(mv);

	work[PART_MESSAGES] = c.untried_pairs ? WORK_NEW : c.pairs ? WORK_STALE : WORK_NONE;
}

static void choose(void *self, struct recipe *t)
{
	struct mover *mv = self;
	struct attempt *a = t->state = xnew(struct attempt);
	struct message_class *cls;

	ENSURE(pick(mv, a));
	cls = &mv->classes.v[a->cls];
	a->message = cls->tries[a->move] ? cls->messages[rng_below(&mv->rng, cls->nmessages)] : first_choice(mv, cls);
	t->first_fault_ns = a->message->time_ns;
	recipe_set_plan(t, &cls->conversation->plan);
	move_add(mv, cls, a->message, a->move, &t->plan);
	memcpy(a->id, t->plan.v[cls->conversation->plan.n].spec.id, sizeof a->id);
	cls->tries[a->move]++;
	mv->classes.routes[cls->route].spent[a->move] += mv->usual_cost; /* until the result is there */
}

/* A run that extends another must keep its beginning. */
static void amend(void *self, struct recipe *t)
{
	struct mover *mv = self;

	if (!mv->classes.n || (mv->h->profile.seen.run.has_replicas && !mv->h->traits.has_dependency) || t->shared_ns ||
	    t->plan.n <= mv->h->options->faults.plan.n || !(t->plan.v[t->plan.n - 1].spec.kind->flags & KIND_DOWN))
		return;
	if (percent_chance(&mv->rng, STALL_PERCENT))
		move_add_stall(mv, mv->classes.v[rng_below(&mv->rng, mv->classes.n)].messages[0], &t->plan);
}

static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	cfg->observe |= t->chosen_by == &message_strategy;
}

/* ---- learning ---- */

/*
 * Runtimes keep their timeouts in user space, so the syscalls do not say which is a request's. A client that has given
 * up closes the connection, or sends something else on it.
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
		if (llabs(cls->timeout_ns - route->timeout_ns) > cls->timeout_ns / 20) /* those used the route's */
			cls->tries[MOVE_LATE_REPLY] = cls->tries[MOVE_TIE] = 0;
		route->timeout_ns = cls->timeout_ns;
	}
}

/* A retry is known by its size, because TLS and request ids change its bytes. */
static void learn_retry(struct message_class *cls, const struct sent_message *request, const struct buf *log)
{
	for (const struct sent_message *m = NULL; cls->timeout_ns && !cls->retry_ns && (m = message_log_next(log, m));)
		if (m->place.from == request->place.from && m->place.to == request->place.to &&
		    m->place.connection != request->place.connection && m->size == request->size &&
		    m->time_ns - request->time_ns >= cls->timeout_ns - NS_PER_MS)
			cls->retry_ns = m->time_ns - request->time_ns;
}

static void learn_attempt(struct mover *mv, const struct recipe *t, const struct run_result *res, double cost)
{
	const struct attempt *a = t->state;
	const struct plan_entry *fault = plan_lookup(t->applied, a->id);
	struct message_class *cls = &mv->classes.v[a->cls];
	double *spent = &mv->classes.routes[cls->route].spent[a->move];
	struct observed run;

	/* The move's other classes are likely to show the same failure. */
	*spent += res->cls == CLASS_PASS ? cost - mv->usual_cost : cost + 2 * mv->usual_cost;
	if (plan_fired_at(fault) < 0 || !plan_had_effect(fault))
		return;
	cls->hits |= 1U << a->move;
	observed_view(&res->observed, &run);
	if (cls->role == MESSAGE_REQUEST && (a->move == MOVE_OVERDUE_REPLY || a->move == MOVE_SILENCE)) {
		learn_timeout(mv, a, fault, &run.messages);
		learn_retry(cls, a->message, &run.messages);
	}
	/* Reconnects and retries have messages of their own, which get a second fault. */
	if (res->cls == CLASS_PASS && a->move != MOVE_SILENCE && t->plan.n == mv->h->options->faults.plan.n + 1)
		classes_add(&mv->classes, &mv->h->profile.seen, &run, &t->plan, plan_fired_at(fault) + 1);
}

static double cost_of_run(void *self, const struct recipe *t, const struct run_result *res)
{
	const struct mover *mv = self;
	const struct attempt *a = t->state;

	return (double)recipe_own_calls(t, res) + startup_cost(mv, a->message);
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	if (t->chosen_by == &message_strategy)
		learn_attempt(self, t, res, RUN_COST + cost_of_run(self, t, res));
	return 0;
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct mover *mv = self;
	const struct coverage c = coverage_of(mv);

	if (!c.classes)
		return;
	strvec_addf(c.hit_classes ? &scope->tested : &scope->untested,
		    "single messages: %zu of %zu classes, and %zu of %zu pairs of a class and a fault", c.hit_classes,
		    c.classes, c.hit_pairs, c.pairs);
	if (mv->h->profile.seen.run.has_replicas)
		strvec_add(&scope->untested, "single messages between servers that have the same command");
	if (mv->h->profile.seen.run.lacks_messages || mv->classes.is_full)
		strvec_add(&scope->untested, "further classes of messages (the runs have more than a hunt keeps)");
}

static void destroy(void *self)
{
	struct mover *mv = self;

	classes_clear(&mv->classes);
	free(mv);
}

const struct strategy message_strategy = {
	.name = "messages",
	.dimension = DIMENSION_FAULTS,
	.create = create,
	.is_exact = true,
	.work = offer,
	.choose = choose,
	.amend = amend,
	.configure = configure,
	.learn = learn,
	.cost = cost_of_run,
	.describe = describe,
	.destroy = destroy,
};
