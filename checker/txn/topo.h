/*
 * A directed acyclic graph with a topological order that is repaired as edges are added (Pearce and Kelly, 2006).
 * Fixed edges are known from the history. Added edges come from chosen orders of writes and form a stack.
 */
#ifndef CHECKER_TXN_TOPO_H
#define CHECKER_TXN_TOPO_H

#include "checker/txn/accesses.h"

struct added_edge {
	struct gedge edge;
	uint32_t choice; /* increases along the stack */
	uint32_t next_out, next_in;
};

struct topo_node {
	uint32_t first_out, first_in; /* added edges */
	uint32_t visit;
	uint32_t parent, via; /* after topo_reaches(): the previous node, and the added edge from it or NIL */
};

struct topo {
	uint32_t n;
	uint32_t *out_at, *out, *out_key, *in_at, *in; /* fixed edges in CSR form */
	uint8_t *out_kind;
	uint32_t *pos; /* by node */
	struct topo_node *node;
	ARRAY_OF(struct added_edge) added;
	numbers moved; /* the nodes that the last topo_add() may have moved */
	numbers queue, postponed;
	ARRAY_OF(uint64_t) sorted;
	uint32_t visit;
	uint64_t steps; /* work so far */
};

void topo_init(struct topo *g, uint32_t nodes, const struct gedge *edges, uint32_t nedges);
/* Call once before the functions below, when pos is a topological order or all zero. */
void topo_prepare(struct topo *g);
void topo_clear(struct topo *g);
/* Is there a path over fixed edges and those of choices below `limit`? It is left in parent and via. */
bool topo_reaches(struct topo *g, uint32_t from, uint32_t to, uint32_t limit);
/* Returns false if the edge would close a cycle. The rest of the cycle is then left as by topo_reaches(). */
bool topo_add(struct topo *g, struct gedge edge, uint32_t choice);
/* Removes the edges of this choice and of later ones. The order stays valid. */
void topo_undo(struct topo *g, uint32_t choice);
/* The edge that leads to v on the path that was found. */
struct gedge topo_path_edge(const struct topo *g, uint32_t v);

#endif
