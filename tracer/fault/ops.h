/* The functions that start and end each kind of fault. */
#ifndef TRACER_FAULT_OPS_H
#define TRACER_FAULT_OPS_H

#include "run/config/fault_kind.h"

#include <stdbool.h>

struct call;
struct fault;
struct faults;
struct rng;

struct fault_ops {
	const char *name; /* of the kind */
	/* Chooses what a fault left open: nodes, groups. False: there is nothing to do it to now. NULL: nothing to choose. */
	bool (*choose)(struct faults *fs, struct fault *f, struct rng *r);
	/* False: not possible now. */
	bool (*start)(struct faults *fs, struct fault *f);
	void (*stop)(struct faults *fs, struct fault *f);
	/* Which of the calls the kind is about, where their numbers do not say it: no others are counted. NULL: all. */
	bool (*concerns)(struct call *c);
	/* A call that matches is about to be performed. Sets what the call is to suffer, see fault_call.c. */
	void (*act)(struct faults *fs, struct fault *f, struct call *c);
};

const struct fault_ops *fault_ops_of(const struct fault_kind *k);
/* Whether the table has the rows of fault_kinds[], in the same order. */
bool fault_ops_complete(void);

#endif
