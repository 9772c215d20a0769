/* The tools of `simrun mcp`: what they are told, the command that each stands for, and what is told of its end. */
#ifndef TRACER_MCP_TOOLS_H
#define TRACER_MCP_TOOLS_H

#include "base/buf.h"
#include "base/err.h"
#include "config/guestenv.h"

#include <jansson.h>

struct mcp_tool;

/* All of them, as tools/list gives them. The caller releases it. */
json_t *mcp_tools_list(void);
/* NULL: no such tool. */
const struct mcp_tool *mcp_tool_find(const char *name);
/*
 * The words of the command, "run", "-seeds", "1-20", …, with its objects going to json_path. 0, or -1 with *e when the
 * arguments are not the tool's.
 */
int mcp_tool_words(const struct mcp_tool *t, const json_t *args, const char *json_path, struct strvec *words, struct err *e);
/*
 * The result of tools/call, from the command's exit status, what it printed, and the JSON lines that it wrote. The caller
 * releases it.
 */
json_t *mcp_tool_result(const struct mcp_tool *t, const json_t *args, int status, const struct buf *printed, const struct buf *objects);

#endif
