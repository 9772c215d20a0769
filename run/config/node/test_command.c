#include "run/config/node/test_command.h"

#include "base/mem.h"

#include <string.h>

static const struct {
	const char *prefix;
	enum command_kind kind;
} prefixes[] = {
	{"first_", COMMAND_FIRST},          {"parallel_driver_", COMMAND_PARALLEL},
	{"serial_driver_", COMMAND_SERIAL}, {"singleton_driver_", COMMAND_SINGLETON},
	{"anytime_", COMMAND_ANYTIME},      {"eventually_", COMMAND_EVENTUALLY},
	{"finally_", COMMAND_FINALLY},
};

static bool has_prefix(const char *name, const char *prefix)
{
	return !strncmp(name, prefix, strlen(prefix));
}

enum command_kind command_kind_of(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(prefixes); i++)
		if (has_prefix(name, prefixes[i].prefix))
			return prefixes[i].kind;
	return 0;
}

bool command_name_is_skipped(const char *name)
{
	return *name == '.' || has_prefix(name, "helper_");
}
