/* The memory, tasks and CPUs that this process can have: the machine's, within its control groups (cgroups(7)). */
#include "base/mem.h"
#include "run/config/limits.h"

#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

/* The first or the second number of a file. 0 for a missing file, "max" or -1. */
static uint64_t number_in(const char *dir, const char *file, bool second)
{
	char text[64] = "", *path = xasprintf("%s/%s", dir, file);
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	long long n = 0;

	free(path);
	if (fd < 0)
		return 0;
	if (read(fd, text, sizeof text - 1) > 0)
		n = strtoll(text + (second ? strcspn(text, " ") : 0), NULL, 10);
	close(fd);
	return (uint64_t)MAX(n, 0LL);
}

static void lower(uint64_t *value, uint64_t limit)
{
	if (limit)
		*value = MIN(*value, limit);
}

static uint64_t cpus_of_quota(uint64_t quota, uint64_t period)
{
	return period ? (quota + period - 1) / period : 0;
}

/* Each version of cgroups, and each hierarchy of the first, has only some of these files. */
static void lower_to_group(struct host_capacity *host, const char *dir)
{
	lower(&host->memory, number_in(dir, "memory.max", false));
	lower(&host->memory, number_in(dir, "memory.limit_in_bytes", false));
	lower(&host->tasks, number_in(dir, "pids.max", false));
	lower(&host->cpus, cpus_of_quota(number_in(dir, "cpu.max", false), number_in(dir, "cpu.max", true)));
	lower(&host->cpus,
	      cpus_of_quota(number_in(dir, "cpu.cfs_quota_us", false), number_in(dir, "cpu.cfs_period_us", false)));
}

/* A limit applies to a group and to all groups below it. In a container only the top of the path exists. */
static void lower_to_cgroup(struct host_capacity *host, const char *hierarchy, const char *group)
{
	for (size_t n = strcmp(group, "/") != 0 ? strlen(group) : 0;;) {
		char *dir = xasprintf("/sys/fs/cgroup%s%.*s", hierarchy, (int)n, group);
		const char *slash = memrchr(group, '/', n);

		lower_to_group(host, dir);
		free(dir);
		if (!slash)
			return;
		n = (size_t)(slash - group);
	}
}

static void lower_to_cgroups(struct host_capacity *host)
{
	FILE *f = fopen("/proc/self/cgroup", "re");
	char line[1024];

	if (!f)
		return;
	while (fgets(line, sizeof line, f)) {
		const char *controllers = strchr(line, ':');
		const char *group = controllers ? strchr(controllers + 1, ':') : NULL;

		if (!group)
			continue;
		line[strcspn(line, "\n")] = 0;
		if (!strncmp(controllers, "::", 2))
			lower_to_cgroup(host, "", group + 1);
		else if (!strncmp(controllers, ":memory:", 8))
			lower_to_cgroup(host, "/memory", group + 1);
		else if (!strncmp(controllers, ":pids:", 6))
			lower_to_cgroup(host, "/pids", group + 1);
		else if (!strncmp(controllers, ":cpu:", 5) || !strncmp(controllers, ":cpu,", 5))
			lower_to_cgroup(host, "/cpu", group + 1);
	}
	fclose(f);
}

struct host_capacity host_capacity(void)
{
	struct host_capacity host = {.memory = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE),
				     .tasks = UINT64_MAX,
				     .cpus = 1};
	cpu_set_t allowed;
	struct rlimit processes;

	if (sched_getaffinity(0, sizeof allowed, &allowed) == 0)
		host.cpus = (uint64_t)CPU_COUNT(&allowed);
	lower(&host.tasks, number_in("/proc/sys/kernel", "pid_max", false));
	lower(&host.tasks, number_in("/proc/sys/kernel", "threads-max", false));
	if (geteuid() != 0 && getrlimit(RLIMIT_NPROC, &processes) == 0)
		host.tasks = MIN(host.tasks, (uint64_t)processes.rlim_cur);
	lower_to_cgroups(&host);
	return host;
}
