/* A summary of the JSON objects that a tool's command writes. Its size does not grow with the number of runs. */
#ifndef ADAPTERS_MCP_TALLY_H
#define ADAPTERS_MCP_TALLY_H

#include "report/coverage.h"
#include "trial/tally.h"

#include <jansson.h>

struct mcp_tally {
	json_int_t objects;
	struct tally runs;
	json_t *first, *last; /* NULL without objects */
	json_t *failures;     /* the first runs that neither passed nor were inconclusive */
	json_t *finds;        /* the first of those that have a run directory */
	struct coverage properties;
	json_t *unreached; /* what -unreached of a hunt has written; or NULL */
	/* The objects of simrun flaky are tests, and count only here. */
	json_t *test_counts; /* by result */
	json_t *tests;       /* the first that neither passed nor were skipped; the command writes the worst first */
};

void mcp_tally_init(struct mcp_tally *t);
/* Ignores a line that is not JSON. */
void mcp_tally_add(struct mcp_tally *t, const char *line, size_t length);
void mcp_tally_release(struct mcp_tally *t);

#endif
