/*
 * A generator adds one sort of disturbance to a run. draw.c has the table of generators, and chooses those of each run.
 * A generator must be a function of the search's random stream and of the results, never of the host's time.
 */
#ifndef HUNT_GENERATOR_H
#define HUNT_GENERATOR_H

#include "base/strvec.h"
#include "engine/report/pass/explored.h"
#include "engine/report/pass/requests.h"
#include "search/hunt/context.h"

/* What the summary says, as short phrases. */
struct hunt_scope {
	struct strvec tested, untested;
	struct strvec opaque;           /* those untested things that also keep a find from showing its messages */
	const char *note;               /* an untested thing that even a short summary must show; or NULL */
	const char *walk;               /* the one of `tested` that describes the walk; or NULL */
	struct request_table *requests; /* to fill; or NULL */
	size_t classes;                 /* of messages and crash states, that were tried */
	const char *blocked;            /* the one of `untested` that shows a flaw of the test itself; or NULL */
	struct explored explored;
	uint64_t switch_runs;
};

/* Ratings of a generator's work, which multiply its weight. A guess about the system may only choose among these. */
#define WORK_STALE 0.25 /* it has tried it, or it is unlikely to matter */
#define WORK_NEW 1.0
#define WORK_PROMISING 4.0
#define WORK_URGENT 32.0 /* it takes nearly every run */

/* Only `name`, work() and add() are required. Without create(), `self` is the hunt's context. */
struct hunt_generator {
	const char *name; /* also the prefix of its records in a corpus */
	enum dimension dimension;
	/* After the run without faults, whose result this is. */
	void *(*create)(struct hunt_context *h, const struct run_result *first);
	/*
	 * Rates what it could add to the run; t->lead is NULL if it would be the lead. 0 means that the options exclude
	 * it, or that it has nothing to hit.
	 */
	double (*work)(void *self, const struct recipe *t);
	/* Adds its choice, from t->from_ns on, and returns whether it had one. Only the lead may change t->state. */
	bool (*add)(void *self, struct recipe *t);
	/* Applies its members of t->options to the run's configuration, whoever has added them. */
	void (*configure)(void *self, struct recipe *t, struct run_config *cfg);
	/* Sees the result of every run, also of the first. Returns the number of new behaviours. */
	size_t (*learn)(void *self, struct recipe *t, const struct run_result *res);
	/* After learn(): the syscalls for which it pays as the lead. Without this, all after a shared start-up. */
	double (*cost)(void *self, const struct recipe *t, const struct run_result *res);
	/* A run that it leads, and that was too costly when learn() saw it, has been finished. */
	void (*learn_end)(void *self, struct recipe *t, const struct run_result *res);
	/* Any trial is over, with or without a result. */
	void (*release)(void *self, struct recipe *t);
	/* The next record to add to the corpus, or NULL. Called after each run. */
	json_t *(*save)(void *self);
	/* A record of an earlier hunt with the same options, after the first run. It may be stale or damaged. Returns
	 * the number of behaviours that it adds. */
	size_t (*load)(void *self, const json_t *record);
	void (*describe)(void *self, struct hunt_scope *scope);
	void (*destroy)(void *self);
};

extern const struct hunt_generator tour_generator, kept_generator, timed_generator, dense_generator, mild_generator,
	timer_generator, moving_generator, outage_generator, restart_generator, startup_generator, ending_generator,
	named_generator, storage_generator, message_generator, load_generator, jit_generator, thread_generator,
	noise_generator, stall_generator, syscall_generator, walk_generator, reply_generator, tick_generator,
	date_generator, machine_generator;

#endif
