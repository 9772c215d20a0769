/* Registers and append-only lists: the tree of their versions. Private to zones.c and versions.c. */
#ifndef CHECKER_ZONES_H
#define CHECKER_ZONES_H

#include "checker/monitor/monitor.h"

#include "base/map.h"

enum { NIL = UINT32_MAX };

struct node {
	uint32_t parent, child, sibling;
	uint32_t writer; /* NIL: the initial state, or not assigned yet */
	uint32_t reads;  /* first reader, chained by next_read */
	val label;
	bool head; /* starts an epoch */
};

struct block {
	uint32_t lo, hi, lo_op, hi_op; /* positions + 1, so that the initial state can finish at 0 */
	uint32_t node;                 /* first node, or NIL: the single operation lo_op */
	uint32_t at;                   /* where it is placed */
};

struct zones {
	const struct part *p;
	struct found *f;
	struct reason *r;
	struct node *nodes;
	uint32_t nnodes, nodes_cap;
	uint32_t *next_read, *next_writer, *node_of_writer;
	struct map writers; /* token: first writer + 1 */
	struct map heads;   /* token: node + 1 of an epoch, or of a register's value */
	bool guess;         /* a choice was made that is not forced: only LINEARIZABLE is exact */
	bool list;          /* values are lists (or strings) that grow, not single values */
	uint32_t put_done;  /* the earliest finish of a put: reads that start later are not in the initial epoch */
	bool put_first;     /* a token that was both put and appended heads a list: taken as put */
	struct block *blocks;
	uint32_t nblocks;
};

/* versions.c */
uint32_t version_new(struct zones *z, uint32_t parent, val label);
uint32_t version_first_writer(const struct zones *z, val token); /* the others follow in z->next_writer */
bool version_is_put(const struct zones *z, uint32_t w);
void versions_of_writers(struct zones *z);
/* The nodes that the reads of registers, or lists and strings, tell of. False: a verdict was reached or must be. */
bool versions_of_registers(struct zones *z);
bool versions_of_lists(struct zones *z);

#endif
