#include "run/result_fields.h"

#include "run/run.h"

#define REPORTED(member) FIELD_OF(struct run_result, "res.", member, true)
#define BUFFER(member) FIELD_OF(struct run_result, "res.", member, false)

/* Every struct buf has a row. Another member needs one only if the report of many runs reads it. */
/* clang-format off */
const struct result_field result_fields[] = {
	{REPORTED(message)},
	{REPORTED(node)},
	{REPORTED(group)},
	{REPORTED(last_line)},
	{REPORTED(recent_faults)},
	{REPORTED(violation.summary)},
	{REPORTED(virtual_ns)},
	{REPORTED(real_ms)},
	{REPORTED(calls)},
	{REPORTED(hash)},
	{REPORTED(ops.all)},
	{REPORTED(ops.ok)},
	{REPORTED(ops.failed)},
	{REPORTED(horizon)},
	{REPORTED(judged)},
	{REPORTED(inconclusive)},
	{REPORTED(gaps)},
	{REPORTED(exited_ok)},
	{REPORTED(exited_failed)},
	{REPORTED(details)},
	{REPORTED(warnings)},
	{REPORTED(symptoms)},
	{REPORTED(hints)},
	{REPORTED(auto_nodes)},
	{REPORTED(faults)},
	{REPORTED(tail)},
	{REPORTED(edges)},
	{BUFFER(observed)},
	{BUFFER(plan)},
	{BUFFER(recorded)},
	{BUFFER(digests)},
	{BUFFER(properties)},
	{BUFFER(events)},
	{BUFFER(history)},
	{BUFFER(timeline)},
	{BUFFER(idle_faults)},
	{BUFFER(disks)},
	{BUFFER(survey)},
	{BUFFER(links)},
	{BUFFER(conversation)},
	{BUFFER(host_changes)},
	{BUFFER(stores)},
	{BUFFER(lost)},
	{BUFFER(accesses)},
	{BUFFER(inputs)},
	{BUFFER(threads)},
	{BUFFER(ticks)},
	{BUFFER(tick_location)},
	{BUFFER(missing_debug_files)},
	{BUFFER(turns)},
	{BUFFER(hook_code)},
	{0},
};
/* clang-format on */
