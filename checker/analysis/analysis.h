/* Models that an analysis of their own decides, in one pass: bank, long-fork, log, watch, ids. */
#ifndef CHECKER_ANALYSIS_H
#define CHECKER_ANALYSIS_H

#include "checker/linear/linear.h"

struct finding {
	const char *kind;  /* "lost", "duplicate", … */
	char *text;        /* one line */
	uint32_t *op, nop; /* operations of the history */
	uint64_t count;    /* how many of this kind; the first is shown */
	bool allowed;      /* it is no violation */
};

struct analysis {
	enum verdict verdict;
	struct finding *finding;
	uint32_t n;
	struct buf note; /* what was assumed, one line or empty */
	struct buf undecided; /* why the verdict is unknown, one line or empty */
	bool examples;   /* the operations of a finding are a counterexample */
	bool pairs;      /* a finding has at most two operations, which a heading can name */
	uint32_t nkeys;
	struct { const char *name; int64_t value; } statistic[8];
	uint32_t nstatistics;
};

enum { MAX_GROUP = 256 }; /* keys that long-fork reads at once */

struct analysis_options {
	val initial;
	int64_t group; /* 0: any */
	bool negative_balances;
	const struct linear_options *limits; /* watch: for its gets */
};

/* Fails (e->msg, *line) when an operation is not one of the model's. */
int analyse(const struct model *m, struct history *h, const struct analysis_options *opt, struct analysis *a, struct err *e,
            uint32_t *line);
void analysis_clear(struct analysis *a);

/* For the analyses: note a finding; the first of a kind keeps its text. */
void found_wrong(struct analysis *a, const char *kind, uint32_t nop, const uint32_t *op, const char *fmt, ...)
	__attribute__((format(printf, 5, 6)));
#define WRONG(a, kind, ops, ...) found_wrong((a), (kind), sizeof(ops) / sizeof((ops)[0]), (ops), __VA_ARGS__)

struct analyst {
	struct history *h;
	const struct model *m;
	const struct analysis_options *opt;
	struct analysis *a;
	struct err *e;
	uint32_t *line;
	struct order_graph order;
};

/* Did a end before b began? By real time, and by "after" together with it. */
static inline bool was_before(const struct analyst *x, uint32_t a, uint32_t b)
{
	return x->order.ret[a] < x->order.call[b];
}

/* How far an operation got, among those of its group. */
struct reached {
	uint64_t group;
	uint32_t op;
	int64_t place;
};
/* By "after" alone: for each operation that others of its group come before, the furthest of these. Sorts m, in which an
 * operation may have several places. */
void furthest_before(struct analyst *x, struct reached *m, size_t n,
                     void (*pair)(void *arg, const struct reached *before, const struct reached *after), void *arg);

/* What is known of a bank after some of its reads. */
struct bank {
	__int128 total;
	bool known;
	uint32_t first; /* the read that showed it */
	uint64_t reads;
};
int bank_reads(struct analyst *x, struct bank *bank); /* judges the reads that completed */

int analyse_bank(struct analyst *x);
int analyse_long_fork(struct analyst *x);
int analyse_log(struct analyst *x);
int analyse_watch(struct analyst *x);

/* A value as text, for one sentence. */
struct shown {
	char text[96];
};
struct shown show(const struct history *h, val x);
/* Makes the verdict unknown, unless there is a violation. The first reason is kept. */
void cannot_decide(struct analyst *x, val key, const char *fmt, ...) __attribute__((format(printf, 3, 4)));

/* A bad operation: fills the error in the wording of the models and returns -1. */
int analyst_bad(struct analyst *x, const struct op *o, val v, const char *what, const char *expected);
/* Checks names, reads inputs and outputs; -1 on failure. */
int analyst_read(struct analyst *x);

extern const struct model model_ids, model_log, model_log_at_least_once, model_watch, model_bank, model_long_fork;
/* Like model_check_initial(), for these models. */
int analysis_check_initial(const struct model *m, const struct history *h, val initial, struct err *e);

#endif
