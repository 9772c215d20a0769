/* Edges of instrumented programs (edges.h) over one run or many: how many there are, and how many were passed. */
#ifndef TRACER_EDGES_SEEN_H
#define TRACER_EDGES_SEEN_H

#include "base/buf.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

struct edges_seen {
	struct edges_of {
		char *file;
		uint32_t n;
		char *passed; /* hexadecimal, four edges a digit */
	} *v;
	size_t n;
};

/* run_result.edges of one run more: "N HEX FILE" lines. */
void edges_seen_add(struct edges_seen *e, const struct buf *run);
void edges_seen_count(const struct edges_seen *e, uint64_t *passed, uint64_t *known);
void edges_seen_clear(struct edges_seen *e);
/* "edges: 37 of 52 seen"; nothing when there are none. */
void edges_seen_text(const struct edges_seen *e, struct buf *out);
/* {"seen": 37, "known": 52} of one run. */
json_t *edges_seen_json(const struct buf *run);

#endif
