/* Looks up the names of fault_kinds[] and of their settings. */
#include "run/config/fault_kind.h"

#include "base/mem.h"
#include "base/text.h"

#include <string.h>

const struct fault_kind *fault_kind_find(const char *name, size_t len)
{
	for (size_t i = 0; i < fault_nkinds(); i++)
		if (strlen(fault_kinds[i].name) == len && !strncmp(fault_kinds[i].name, name, len))
			return &fault_kinds[i];
	return NULL;
}

int fault_param_index(const struct fault_kind *k, const char *name, size_t len)
{
	for (int i = 0; k->params[i].name; i++)
		if (strlen(k->params[i].name) == len && !strncmp(k->params[i].name, name, len))
			return i;
	return -1;
}

int fault_kind_unknown(const char *name, size_t len, const char *noun, const char *advice, struct err *e)
{
	struct nearest near = {.word = name, .length = len};

	for (size_t i = 0; i < fault_nkinds(); i++)
		nearest_offer(&near, fault_kinds[i].name);
	if (near.name)
		return err_set(e, 0, "unknown %s '%.*s'; did you mean '%s'?", noun, (int)len, name, near.name);
	return err_set(e, 0, "unknown %s '%.*s'; %s", noun, (int)MIN(len, (size_t)64), name, advice);
}
