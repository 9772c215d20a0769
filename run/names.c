/* The names of option values, on the command line and in run.json. */
#include "run/run.h"
#include "base/mem.h"

#include <string.h>

static const char *const trace_levels[] = {[TRACE_OFF] = "off", [TRACE_EVENTS] = "events", [TRACE_CALLS] = "calls",
					   [TRACE_BYTES] = "bytes"};

const char *trace_level_name(enum trace_level l)
{
	return trace_levels[l];
}

bool trace_level_parse(const char *name, enum trace_level *out)
{
	for (size_t i = 0; i < ARRAY_LEN(trace_levels); i++)
		if (!strcmp(name, trace_levels[i])) {
			*out = (enum trace_level)i;
			return true;
		}
	return false;
}

static const char *const auto_nodes_rules[] = {[AUTO_NODES_LISTENERS] = "listeners", [AUTO_NODES_RESTARTABLE] = "restartable"};

const char *auto_nodes_name(enum auto_nodes rule)
{
	return auto_nodes_rules[rule];
}

bool auto_nodes_parse(const char *name, enum auto_nodes *out)
{
	for (size_t i = 0; i < ARRAY_LEN(auto_nodes_rules); i++)
		if (!strcmp(name, auto_nodes_rules[i])) {
			*out = (enum auto_nodes)i;
			return true;
		}
	return false;
}
