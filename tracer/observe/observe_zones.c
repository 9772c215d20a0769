/*
 * Notes the time zones that guests use: those in TZ, and those whose files they read from a directory named zoneinfo.
 * That misses a zone from /etc/localtime, and one from the built-in data of Java or Node.js.
 */
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "tracer/core/sim.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/observe/observer.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>

static void add_zone(struct observed_summary *run, const char *name)
{
	name += *name == ':';
	/* glibc reads posixrules for a TZ that is no file. */
	if (!*name || strlen(name) >= OBSERVED_ZONE_BYTES ||
	    word_index("UTC|UTC0|Etc/UTC|posixrules", name, strlen(name)) >= 0)
		return;
	for (unsigned i = 0; i < OBSERVED_ZONES; i++)
		if (!*run->zones[i] || !strcmp(run->zones[i], name)) {
			snprintf(run->zones[i], sizeof run->zones[i], "%s", name);
			return;
		}
	run->lacks_zones = true;
}

/* Python's package of the same name has its code in such a folder. */
static const char *zone_of_path(const char *path)
{
	static const char folder[] = "/zoneinfo/";
	const char *at = strstr(path, folder);

	return at && !strchr(at, '.') ? at + strlen(folder) : NULL;
}

/* Opening is not enough: pytz opens every file to see whether it exists. */
void observer_note_zones(struct call *c)
{
	struct observer *o = c->sim->observer;
	const struct launch *l = proc_host(c->proc)->launch;
	const bool opens = c->row->flags & (SYSF_OPEN_ARG1 | SYSF_OPEN_ARG2);
	const uint64_t thread = (uint64_t)c->thread->tid;
	char path[2 * PATH_MAX], *opened;

	if ((!opens && c->nr != SYS_read && c->nr != SYS_close) || node_is_dependency(c->proc->node))
		return;
	opened = map_del(&o->opened_zones, thread);
	if (opened && c->nr == SYS_read)
		add_zone(&o->run, opened);
	free(opened);
	if (opens && l && launch_env(l, "TZ"))
		add_zone(&o->run, launch_env(l, "TZ"));
	if (opens && fault_call_path(c, path, sizeof path) && zone_of_path(path))
		map_put(&o->opened_zones, thread, xstrdup(zone_of_path(path)));
}
