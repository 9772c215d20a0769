/*
 * Proves or refutes the isolation levels that the known dependencies leave open.
 *
 * A level holds if the writes of each key have an order whose dependency graph has no cycle that the level forbids.
 * The reads of a history fix only a part of that order, so the absence of a known cycle proves nothing.
 */
#ifndef CHECKER_TXN_PROVE_H
#define CHECKER_TXN_PROVE_H

#include "checker/txn/txn_int.h"

struct prover;

/* Call after the analysis of the known dependencies. */
struct prover *prover_new(struct txns *t, const struct txn_options *opt);
/* Tries strict serializability alone. If it holds, every level holds. */
bool prove_strongest(struct prover *p);
/* Tries all open levels, completes t->r (anomalies, ruled_out, undecided) and frees p. */
void prove_remaining(struct prover *p);

#endif
