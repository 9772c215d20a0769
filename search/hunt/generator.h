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

/* Only `name`, work() and add() are required. Without create(), `self` is the hunt's context. */
struct hunt_generator {
	const char *name; /* also the prefix of its records in a corpus */
	enum dimension dimension;
	/* After the run without faults, whose result this is. */
	void *(*create)(struct hunt_context *h, const struct run_result *first);
	/*
	 * Returns flags of enum work for what the generator could add to the run. t->lead is NULL if it would be the
	 * lead. It changes nothing, and makes no guess about the system: those belong in the table of draw.c.
	 */
	unsigned (*work)(void *self, const struct recipe *t);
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
