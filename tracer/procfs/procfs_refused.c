/* Files of /proc and /sys that accept writes on Linux, and that are read-only or missing here. */
#include "tracer/procfs/procfs.h"

#include "base/mem.h"
#include "tracer/core/sim.h"

#include <errno.h>
#include <fnmatch.h>
#include <string.h>

/* Below /proc/PID and /proc/PID/task/TID. */
static const char *const of_processes[] = {"attr/*", "clear_refs", "gid_map",        "projid_map",
					   "sched",  "setgroups",  "timens_offsets", "uid_map"};

static bool of_machine(const char *path, int rc)
{
	if (!fnmatch("/sys/*", path, 0) || !strcmp(path, "/proc/sysrq-trigger"))
		return true;
	return rc == -ENOENT ? !fnmatch("/proc/sys/*", path, 0) : !strcmp(path, "/proc/sys/kernel/hostname");
}

void procfs_write_refused(struct call *c, const char *path, int rc)
{
	if (rc != -ENOENT && rc != -EACCES)
		return;
	if (of_machine(path, rc)) {
		if (!c->proc->euid) /* Linux refuses other users too */
			sim_warn(c->sim, "refused a write to %s", path);
		return;
	}
	if (strncmp(path, "/proc/", strlen("/proc/")) != 0)
		return;
	for (const char *slash = strchr(path + strlen("/proc/"), '/'); slash; slash = strchr(slash + 1, '/'))
		for (size_t i = 0; i < ARRAY_LEN(of_processes); i++)
			if (!fnmatch(of_processes[i], slash + 1, FNM_PATHNAME))
				sim_warn(c->sim, "refused a write to /proc/PID%s", slash);
}
