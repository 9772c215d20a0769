/* The MCP tool simrun_read: a part of a file in a run directory, or the listing of a directory in it. */
#ifndef ADAPTERS_MCP_RUN_FILE_H
#define ADAPTERS_MCP_RUN_FILE_H

#include <jansson.h>

enum { MCP_READ_MAX = 20000 }; /* bytes in one answer */

/*
 * Takes the members "run", "path" and "offset" of `args`. Writes the bytes to standard output, and one JSON object that
 * describes them to `json_fd`. Returns an exit status.
 */
int mcp_read_run_file(const json_t *args, int json_fd);

#endif
