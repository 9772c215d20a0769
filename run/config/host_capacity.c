/* How much memory and how many tasks this process can have: the machine's, within its control groups (cgroups(7)). */
#include "base/mem.h"
#include "run/config/limits.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

/* Lowers *value to the number in a file. A missing file or "max" changes nothing. */
static void lower_to_file(uint64_t *value, const char *path)
{
	char text[32] = "";
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	uint64_t n;

	if (fd < 0)
		return;
	n = read(fd, text, sizeof text - 1) > 0 ? strtoull(text, NULL, 10) : 0;
	close(fd);
	if (n)
		*value = MIN(*value, n);
}

/* A limit applies to a group and to all groups below it. In a container only the top of the path exists. */
static void lower_to_cgroup(uint64_t *value, const char *hierarchy, const char *group, const char *file)
{
	for (size_t n = strcmp(group, "/") != 0 ? strlen(group) : 0;;) {
		char *path = xasprintf("/sys/fs/cgroup%s%.*s/%s", hierarchy, (int)n, group, file);
		const char *slash = memrchr(group, '/', n);

		lower_to_file(value, path);
		free(path);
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
		if (!strncmp(controllers, "::", 2)) {
			lower_to_cgroup(&host->memory, "", group + 1, "memory.max");
			lower_to_cgroup(&host->tasks, "", group + 1, "pids.max");
		} else if (!strncmp(controllers, ":memory:", 8)) {
			lower_to_cgroup(&host->memory, "/memory", group + 1, "memory.limit_in_bytes");
		} else if (!strncmp(controllers, ":pids:", 6)) {
			lower_to_cgroup(&host->tasks, "/pids", group + 1, "pids.max");
		}
	}
	fclose(f);
}

struct host_capacity host_capacity(void)
{
	struct host_capacity host = {.memory = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE),
				     .tasks = UINT64_MAX};
	struct rlimit processes;

	lower_to_file(&host.tasks, "/proc/sys/kernel/pid_max");
	lower_to_file(&host.tasks, "/proc/sys/kernel/threads-max");
	if (geteuid() != 0 && getrlimit(RLIMIT_NPROC, &processes) == 0)
		host.tasks = MIN(host.tasks, (uint64_t)processes.rlim_cur);
	lower_to_cgroups(&host);
	return host;
}
