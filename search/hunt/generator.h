/*
 * A generator adds one sort of disturbance to a run. draw.c has the table of generators, and chooses those of each run.
 * A generator must be a function of the search's random stream and of the results, never of the host's time.
 */
#ifndef HUNT_GENERATOR_H
#define HUNT_GENERATOR_H

#include "base/strvec.h"
#include "report/pass/explored.h"
#include "report/pass/requests.h"
#include "search/hunt/context.h"

/* What a hunt has and has not tested, as short phrases for its summary. Each generator's describe() adds to it. */
struct hunt_scope {
	struct strvec tested, untested;
	struct strvec opaque;           /* the untested links whose messages a find cannot show either */
	const char *note;               /* an untested item that even a short summary shows; or NULL */
	const char *walk;               /* the entry of `tested` that describes the walk; or NULL */
	const char *outage;             /* the entry of `tested` with the longest outage; or NULL */
	struct request_table *requests; /* the table of requests and faults to fill; or NULL */
	size_t classes;                 /* the number of classes of messages and crash states that were tried */
	const char *blocked;            /* the entry of `untested` that shows a flaw of the test itself; or NULL */
	struct explored explored;
	uint64_t switch_runs; /* the number of runs with thread switches */
};

/* What a generator reports about its next choice. The table in draw.c decides how much that is worth. */
enum work {
	WORK_NONE = 0,       /* the options exclude the generator, or it has nothing to hit */
	WORK_STALE = 1 << 0, /* it would repeat or vary what it has tried */
	WORK_NEW = 1 << 1,   /* it has something untried, or chooses at random and never runs out */

	/* Marks that a generator may add to WORK_STALE or WORK_NEW. They state what only that generator knows. */
	WORK_FIRST = 1 << 2,           /* the choice is among the generator's first few */
	WORK_FROM_CORPUS = 1 << 3,     /* faults: -corpus has supplied runs to extend */
	WORK_IN_STOCK_SERVER = 1 << 4, /* storage: all nodes that it could restart are installed programs */
	WORK_AFTER_HARSH = 1 << 5,     /* mild: a run with harsher faults has failed */
	WORK_PROBE = 1 << 6,           /* outage: the choice is a test of availability */
	WORK_IN_DEPENDENCY = 1 << 7,   /* outage: the next node is a dependency */
	WORK_DISK_ERROR = 1 << 8,      /* named: -faults names no kind, so the choice is a failing or full disk */
	WORK_BETWEEN_TIERS = 1 << 9,   /* messages: some go between servers that are not replicas of each other */
	WORK_UNPROFILED = 1 << 10,     /* threads: no run has taken a thread profile yet */
	WORK_IN_SCRIPT = 1 << 11,      /* syscalls: the next class is the driver's, in a test that has other targets */
	WORK_AT_ASSERTION = 1 << 12,   /* walk: a log names the assertion that has failed natively */
	WORK_IN_BROWSER = 1 << 13,     /* replies: a browser makes the requests */
};

/*
 * The operations of a generator. Only `name`, work() and add() are required. Each gets the result of create() as
 * `self`, or the hunt's context if there is no create().
 */
struct hunt_generator {
	const char *name;         /* for logs, and the prefix of its records in a corpus, so it must not change */
	enum dimension dimension; /* what it varies; a retest runs only the generators of its find's dimensions */
	/*
	 * Returns the generator's state. It is called once the run without faults has passed with the result `first`.
	 */
	void *(*create)(struct hunt_context *h, const struct run_result *first);
	/*
	 * Returns flags of enum work for what the generator could add to the run. t->lead is NULL if it would be the
	 * lead. It changes nothing, and makes no guess about the system: those belong in the table of draw.c.
	 */
	unsigned (*work)(void *self, const struct recipe *t);
	/*
	 * Adds the generator's next choice to the recipe, with no effect before t->from_ns. Returns whether it has
	 * added anything. Only the lead may change t->state.
	 */
	bool (*add)(void *self, struct recipe *t);
	/*
	 * Applies the generator's members of t->options to the run's configuration. It is called for every run after
	 * the first, because a recipe from the corpus may have such members too.
	 */
	void (*configure)(void *self, struct recipe *t, struct run_config *cfg);
	/* Learns from the result of every run, including the first. Returns the number of new behaviours. */
	size_t (*learn)(void *self, struct recipe *t, const struct run_result *res);
	/*
	 * Returns the cost, in syscalls, that the generator is charged for a run that it has led. It is called after
	 * learn(). The default is all syscalls after a shared start-up.
	 */
	double (*cost)(void *self, const struct recipe *t, const struct run_result *res);
	/* Learns from the full result of a run that it has led, if learn() saw that run stopped for its cost. */
	void (*learn_end)(void *self, struct recipe *t, const struct run_result *res);
	/* Ends the generator's bookkeeping for a trial, with or without a result. It is called whoever has led it. */
	void (*release)(void *self, struct recipe *t);
	/* Returns the next record to add to the corpus, or NULL. After each run, it is called until it returns NULL. */
	json_t *(*save)(void *self);
	/*
	 * Reads a record that save() made in another hunt with the same options. The record may be stale or damaged.
	 * Returns the number of behaviours that it adds.
	 */
	size_t (*load)(void *self, const json_t *record);
	/* Adds what the generator has and has not tested to the hunt's summary. */
	void (*describe)(void *self, struct hunt_scope *scope);
	void (*destroy)(void *self);
};

extern const struct hunt_generator tour_generator, kept_generator, timed_generator, dense_generator, mild_generator,
	timer_generator, moving_generator, outage_generator, restart_generator, startup_generator, ending_generator,
	named_generator, storage_generator, message_generator, load_generator, jit_generator, thread_generator,
	noise_generator, stall_generator, syscall_generator, walk_generator, reply_generator, tick_generator,
	date_generator, machine_generator;

#endif
