/* The reserved calls: by which the SDK speaks to the simulator (docs/reference/sdk.md), and of instrumented programs. */
#include "sdk/c/simrun_wire.h"
#include "tracer/core/call.h"
#include "tracer/hooks/hooks.h"
#include "tracer/patch/edges.h"
#include "tracer/core/gmem.h"
#include "tracer/core/ptrace.h"
#include "tracer/scenario/sdk.h"
#include "tracer/core/sim.h"
#include "tracer/sys/table.h"
#include "tracer/tool/tool_guest.h"
#include "tracer/tool/tool_image.h"

#include "base/mem.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* Only its beginning is looked at. */
static struct verdict too_long(struct call *c, struct sender *from)
{
	char text[256];

	if (copy_in(c, text, c->arg[1], sizeof text))
		return FAIL(EFAULT);
	return REPLY(sdk_too_long(from, text, sizeof text));
}

struct verdict sys_simrun(struct call *c)
{
	struct sender from = {.s = c->sim, .p = c->proc};
	uint64_t n = c->arg[2];
	char *text;
	int64_t answer;

	if (c->arg[0] == TOOL_WIRE && run_has(c->sim->cfg, BEHAVIOUR_BUILTIN_TOOL))
		return tool_next_syscall(c);
	if (c->arg[0] != SIMRUN_WIRE && c->arg[0] != SIMRUN_WIRE_ANTITHESIS)
		return call_refuse(c, EPROTO, "an SDK message with protocol version %llu", (unsigned long long)c->arg[0]);
	if (n > SIMRUN_MESSAGE_MAX)
		return too_long(c, &from);
	text = xmalloc(n + 1);
	if (copy_in(c, text, c->arg[1], n)) {
		free(text);
		return FAIL(EFAULT);
	}
	text[n] = 0;
	call_note(c, "%.150s", text);
	answer = c->arg[0] == SIMRUN_WIRE ? sdk_take(&from, text, n) : sdk_take_antithesis(&from, text, n);
	free(text);
	if (answer >= 0 && from.has_random && c->arg[4] >= sizeof from.random &&
	    copy_out(c, c->arg[3], &from.random, sizeof from.random))
		return FAIL(EFAULT);
	return REPLY(answer);
}

struct verdict sys_simrun_hooks(struct call *c)
{
	return hooks_request(c);
}

struct verdict sys_simrun_edges(struct call *c)
{
	uint32_t n = (uint32_t)c->arg[0];
	struct gm_mapping m;
	int rc = 0;

	if (c->arg[2])
		rc = copy_in_str(c, m.file, sizeof m.file, c->arg[2]);
	else if (!gm_mapping_at(c->sim, c->task->tid, c->arg[1], &m))
		rc = -EFAULT;
	if (rc < 0)
		return observe_fail(c, rc);
	for (char *nl = m.file; (nl = strchr(nl, '\n'));)
		*nl = '?'; /* the result has a line for each */
	call_note(c, "%u edges of %s", n, m.file);
	return edges_add(c, m.file, n);
}
