/* The process that performs one tool call, and what it writes. */
#ifndef ADAPTERS_MCP_JOB_H
#define ADAPTERS_MCP_JOB_H

#include "adapters/mcp/mcp_tools.h"

#include <stdint.h>
#include <sys/types.h>

struct mcp_job {
	pid_t pid;
	int pidfd;                               /* readable when the process has ended */
	int printed, output, objects, unreached; /* files in memory */
	off_t objects_read;
	struct buf line; /* the start of an object that is still being written */
	struct mcp_tally tally;
	int64_t kill_at_ms; /* 0 unless the job was stopped */
};

/* The arguments must have passed mcp_tool_check(). Returns 0, or -1 with *e. */
int mcp_job_start(struct mcp_job *job, const struct mcp_tool *tool, const json_t *args, struct err *e);
/* Asks the command to clean up and end. */
void mcp_job_stop(struct mcp_job *job);
/* To be called periodically. Updates the tally, frees what is no longer needed, and kills a job that does not stop. */
void mcp_job_tend(struct mcp_job *job);
/* Waits for the process and releases the job. The caller releases *outcome. */
void mcp_job_finish(struct mcp_job *job, struct mcp_outcome *outcome);
void mcp_outcome_release(struct mcp_outcome *outcome);

#endif
