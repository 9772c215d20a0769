/* Shortens a structured result, so that it fits into an assistant's context. */
#ifndef ADAPTERS_MCP_BOUND_H
#define ADAPTERS_MCP_BOUND_H

#include <jansson.h>

/*
 * Consumes the object `result`, and returns one of at most 32 KiB as compact JSON. Long strings and arrays keep their
 * beginnings; the added member "truncated" names them.
 */
json_t *mcp_bound(json_t *result);

#endif
