/*
 * One check of one history: what to check, and what came out. Used by the command (cli/cmd_check.c) and at the end of a run.
 */
#ifndef CHECKER_CHECK_H
#define CHECKER_CHECK_H

#include "checker/analysis/analysis.h"
#include "checker/linear/linear.h"
#include "checker/registry.h"
#include "checker/txn/txn.h"

struct check_options {
	const char *model;       /* NULL: guessed from the operations */
	const struct model *own; /* a user's model, instead */
	const char *initial;     /* in the history's format; NULL: the model's own */
	unsigned order;          /* enum order; 0: real time and edges, or edges only for a history without times */
	enum level consistency;
	enum keys_are keys;      /* rw-register */
	struct linear_options limits;
	bool all_events;         /* print whole witnesses */
	void (*checked)(void *arg); /* called between the verdict and its explanation; NULL: not */
	void *checked_arg;
	int64_t group;           /* long-fork: keys in a group; 0: by the reads */
	bool negative_balances;  /* bank: allowed */
};

#define CHECK_DEFAULTS                                                                                             \
	((struct check_options){.consistency = LEVEL_SERIALIZABLE,                                                 \
	                        .limits = {.memory = DEFAULT_MEMORY, .jobs = 1, .explain = true}})

struct check {
	const struct check_options *opt;
	struct history *h;
	const struct model *model;
	bool guessed, bad_option; /* check_prepare() failed for what the options say */
	unsigned order;
	val initial;
	enum verdict verdict;  /* NOT_LINEARIZABLE also: not serializable, not valid */
	struct parts parts;    /* linearizability */
	struct linear_result lin;
	struct txn_result txn; /* transactions */
	struct analysis an;    /* models with an analysis of their own */
	struct buf name;       /* the history's, as one printable line */
	struct buf warnings;   /* lines to show before checking */
	char summary[1500];    /* "history of 8 operations is not linearizable (model cas): …" */
};

/* 0, or -1: the history is not one of the model's (e->msg; *line, 0: none). */
int check_prepare(struct check *c, struct history *h, const struct check_options *opt, struct err *e, uint32_t *line);
/* Errors of list-append and the analyses are found here, like check_prepare's. */
int check_run(struct check *c, struct err *e, uint32_t *line);
/* Makes the verdict undecided after check_run(), for a history in which nothing could be checked. */
void check_lacks_evidence(struct check *c);
void check_clear(struct check *c);
/*
 * Of the keys that are not linearizable, the one whose counterexample was complete first; or NULL. Every sentence that
 * names a single violation is about this one.
 */
const struct part_result *check_first_part(const struct check *c);
/* How many keys the operations, or after check_run() the transactions, are about. */
uint32_t check_keys(const struct check *c);

/* guess.c: the model that the operations name, or NULL when there are several. */
const struct model *model_guess(struct history *h);
/* The names of all models that have the operations of the history. */
void model_candidates(struct history *h, struct buf *b);

const char *word_of_verdict(const struct check *c, enum verdict v);
const char *verdict_word(const struct check *c); /* of c->verdict */

#endif
