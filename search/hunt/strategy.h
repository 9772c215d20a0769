/*
 * A strategy searches for one family of bugs. search/hunt/search.c has the table of strategies, and budget.h shares the
 * runs among them. A strategy must be a function of the search's random stream and of the results, never of the host's
 * time.
 */
#ifndef HUNT_STRATEGY_H
#define HUNT_STRATEGY_H

#include "base/strvec.h"
#include "engine/report/pass/requests.h"
#include "search/hunt/context.h"

/* What the summary says, as short phrases. */
struct hunt_scope {
	struct strvec tested, untested;
	struct strvec opaque;           /* those untested things that also keep a find from showing its messages */
	const char *walk;               /* the one of `tested` that describes the walk; or NULL */
	struct request_table *requests; /* to fill; or NULL */
};

/* Functions other than create() and destroy() may be NULL; choose() only if it gets no run. */
struct strategy {
	const char *name; /* the prefix of its records in a corpus */
	enum dimension dimension;
	bool is_exact; /* its runs get the first one's seed and start-up, and no other strategy amends them */
	/* After the run without faults, whose result this is. */
	void *(*create)(struct hunt_context *h, const struct run_result *first);
	/* Sets the members for its own parts, which are WORK_NONE before. */
	void (*work)(void *self, enum work work[PARTS]);
	/* If it has work for PART_SCHEDULES: its weight against the other strategies there, at least 1. */
	unsigned (*weight)(void *self);
	/* The run is this strategy's. The trial has the command's options and faults, and a seed. */
	void (*choose)(void *self, struct recipe *t);
	/* Another strategy has chosen the run, and this one may add to it. */
	void (*amend)(void *self, struct recipe *t);
	/* Applies its part of any trial to the run's configuration. */
	void (*configure)(void *self, struct recipe *t, struct run_config *cfg);
	/* Sees the result of every run, also of the first. Returns the number of new behaviours. */
	size_t (*learn)(void *self, struct recipe *t, const struct run_result *res);
	/* After learn(): the syscalls for which its own run is charged. Without this, all after a shared start-up. */
	double (*cost)(void *self, const struct recipe *t, const struct run_result *res);
	/* Its own run, which was too costly when learn() saw it, has been finished. */
	void (*learn_end)(void *self, struct recipe *t, const struct run_result *res);
	/* Its own trial is over, with or without a result. */
	void (*release)(void *self, struct recipe *t);
	/* The next record to add to the corpus, or NULL. Called after each run. */
	json_t *(*save)(void *self);
	/* A record of an earlier hunt with the same options, after the first run. It may be stale or damaged. Returns
	 * the number of behaviours that it adds. */
	size_t (*load)(void *self, const json_t *record);
	void (*describe)(void *self, struct hunt_scope *scope);
	void (*destroy)(void *self);
};

extern const struct strategy fault_strategy, storage_strategy, message_strategy, reply_strategy;
extern const struct strategy thread_strategy, jit_strategy, stall_strategy, tick_strategy, cost_strategy;

#endif
