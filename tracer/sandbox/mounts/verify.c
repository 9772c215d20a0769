#include "tracer/sandbox/mounts/verify.h"

#include <string.h>

/* What is wrong with a mount, or NULL. */
static const char *flaw(const struct mount_entry *m, const struct map *own)
{
	if (m->shared)
		return "propagates mounts to the host";
	if (map_get(own, m->dev) && (!strcmp(m->type, "tmpfs") || !strcmp(m->type, "overlay")))
		return NULL;
	if (!m->read_only)
		return "is writable";
	return m->no_dev ? NULL : "gives access to devices";
}

int verify_mounts(const struct mount_table *t, const struct map *own, struct err *e)
{
	for (const struct mount_entry *m = t->entry; m < t->entry + t->n; m++)
		if (flaw(m, own))
			return err_set(
				e, 0,
				"the sandbox does not protect the host, so no guest was started: the %s mount at %s %s",
				m->type, m->path, flaw(m, own));
	return 0;
}
