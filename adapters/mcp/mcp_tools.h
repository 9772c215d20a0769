/* The tools of `simrun mcp`: what they are told, the command that each stands for, and what is told of its end. */
#ifndef TRACER_MCP_TOOLS_H
#define TRACER_MCP_TOOLS_H

#include "base/buf.h"
#include "base/err.h"
#include "adapters/mcp/tally.h"
#include "run/config/guestenv.h"

#include <jansson.h>
#include <stdbool.h>

struct mcp_tool;

/* What a tool's command left. */
struct mcp_outcome {
	int status;
	json_t *printed; /* standard error, and standard output unless the tool keeps it apart; shortened */
	json_t *output;  /* standard output, if the tool keeps it apart; shortened */
	struct mcp_tally tally;
};

/* Does a tool's work in place of a command of simrun. Returns an exit status. */
typedef int mcp_builtin(const json_t *args, int json_fd);

/* All of them, as tools/list gives them. The caller releases it. */
json_t *mcp_tools_list(void);
/* NULL: no such tool. */
const struct mcp_tool *mcp_tool_find(const char *name);
/* Returns 0, or -1 with *e if the arguments do not match the tool's schema. */
int mcp_tool_check(const struct mcp_tool *t, const json_t *args, struct err *e);
/*
 * The words of the command, "run", "-seeds", "1-20", …, with its objects going to json_path, and a hunt's -unreached to
 * unreached_path. The arguments are checked.
 */
void mcp_tool_words(const struct mcp_tool *t, const json_t *args, const char *json_path, const char *unreached_path,
		    struct strvec *words);
/* NULL if the tool is a command of simrun. */
mcp_builtin *mcp_tool_builtin(const struct mcp_tool *t);
/* Whether the standard output and the exit status are those of a command that the caller gave. */
bool mcp_tool_executes(const struct mcp_tool *t);
/* The result of tools/call. The caller releases it. */
json_t *mcp_tool_result(const struct mcp_tool *t, const json_t *args, const struct mcp_outcome *o);
/* The result of a call with bad arguments. The caller releases it. */
json_t *mcp_usage_result(const char *message);

#endif
