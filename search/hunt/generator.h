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
	uint64_t aged_runs;   /* the number of runs with an aged store */
};

/* How pressing a generator's next choice is. draw.c multiplies the generator's weight by a factor for each level. */
enum work {
	WORK_NONE,      /* the options exclude the generator, or it has nothing to hit */
	WORK_STALE,     /* it would repeat or vary what it has tried, or has little to aim at */
	WORK_NEW,       /* it has something untried, or chooses at random and never runs out */
	WORK_EARLY,     /* the choice is from a short list, or an earlier result or an option points to it */
	WORK_URGENT,    /* even the shortest hunt should try the choice, as when the user or a retested find names it */
	WORK_SCHEDULED, /* the run belongs to a fixed schedule of the generator, which leads it without using its share
			 */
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
	 * Returns the level of enum work for what the generator could add to the run, and changes nothing. t->lead is
	 * NULL if the generator would be the lead.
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
	timer_generator, moving_generator, outage_generator, restart_generator, ending_generator, named_generator,
	storage_generator, error_generator, message_generator, load_generator, jit_generator, thread_generator,
	noise_generator, stall_generator, syscall_generator, walk_generator, reply_generator, tick_generator,
	date_generator, machine_generator;

#endif
