/* The progress notifications of one tool call. */
#ifndef ADAPTERS_MCP_PROGRESS_H
#define ADAPTERS_MCP_PROGRESS_H

#include "adapters/mcp/protocol.h"
#include "adapters/mcp/tally.h"

#include <stdint.h>

struct mcp_progress {
	json_t *token;   /* belongs to the request; NULL if the client wants no notifications */
	uint64_t total;  /* the expected number of runs; 0 if it is unknown */
	json_int_t runs; /* at the last notification */
	uint64_t stalls; /* notifications since `runs` has changed */
	int64_t start_ms, next_ms;
};

void mcp_progress_init(struct mcp_progress *p, const struct mcp_request *request);
/* Sends a notification if one is due. `tally` is NULL while the call waits. */
void mcp_progress_report(struct mcp_progress *p, const struct mcp_tally *tally);

#endif
