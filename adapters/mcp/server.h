/* The event loop of `simrun mcp`. It reads one JSON-RPC message a line, and runs the tool calls one at a time. */
#ifndef ADAPTERS_MCP_SERVER_H
#define ADAPTERS_MCP_SERVER_H

/* Serves until standard input ends. Returns an exit status. */
int mcp_serve(void);

#endif
