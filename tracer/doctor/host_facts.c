#include "tracer/doctor/host_facts.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <linux/capability.h>

/* What follows the prefix in the first line that starts with it. */
static bool read_line(const char *path, const char *prefix, char *value, size_t size)
{
	FILE *in = fopen(path, "re");
	size_t capacity = 0, skip = strlen(prefix);
	char *line = NULL;
	bool found = false;

	if (!in)
		return false;
	while (!found && getline(&line, &capacity, in) > 0)
		found = !strncmp(line, prefix, skip);
	if (found)
		snprintf(value, size, "%.*s", (int)strcspn(line + skip, "\n"), line + skip);
	free(line);
	fclose(in);
	return found;
}

static bool setting_is(const char *path, const char *expected)
{
	char value[32];

	return read_line(path, "", value, sizeof value) && !strcmp(value, expected);
}

bool host_status_field(const char *name, char *value, size_t size)
{
	char prefix[32];

	snprintf(prefix, sizeof prefix, "%s:\t", name);
	return read_line("/proc/self/status", prefix, value, size);
}

static bool has_capability(unsigned capability)
{
	char mask[32];

	return host_status_field("CapEff", mask, sizeof mask) && (strtoull(mask, NULL, 16) >> capability & 1);
}

bool host_filters_syscalls(void)
{
	char mode[8];

	/* The filter may refuse prctl, and /proc may be missing. */
	return host_status_field("Seccomp", mode, sizeof mode) ? strcmp(mode, "0") != 0 : prctl(PR_GET_SECCOMP) > 0;
}

bool host_traces_us(void)
{
	char pid[16];

	return host_status_field("TracerPid", pid, sizeof pid) && strcmp(pid, "0") != 0;
}

/* A chroot into a mount point is not recognised. */
bool host_is_chroot(void)
{
	struct statx root;

	return statx(AT_FDCWD, "/", 0, 0, &root) == 0 && (root.stx_attributes_mask & STATX_ATTR_MOUNT_ROOT) &&
	       !(root.stx_attributes & STATX_ATTR_MOUNT_ROOT);
}

/* Mounts on directories that are always empty hide nothing (mnt_already_visible() in fs/namespace.c). */
bool host_masks_proc(void)
{
	FILE *in = fopen("/proc/self/mounts", "re");
	char *line = NULL;
	size_t capacity = 0;
	bool masked = false;

	if (!in)
		return false;
	while (!masked && getline(&line, &capacity, in) > 0) {
		const char *below = strstr(line, " /proc/");

		masked = below && !strstr(below, "/sys/fs/binfmt_misc ") && !strstr(below, "/fs/nfsd ");
	}
	free(line);
	fclose(in);
	return masked;
}

bool host_root_lacks_sys_admin(void)
{
	return geteuid() == 0 && !has_capability(CAP_SYS_ADMIN);
}

bool host_disables_user_namespaces(void)
{
	return setting_is("/proc/sys/kernel/unprivileged_userns_clone", "0");
}

bool host_restricts_user_namespaces(void)
{
	return geteuid() != 0 && setting_is("/proc/sys/kernel/apparmor_restrict_unprivileged_userns", "1");
}

bool host_confines_by_apparmor(void)
{
	char label[256];

	return read_line("/proc/self/attr/apparmor/current", "", label, sizeof label) && strstr(label, "(enforce)");
}

bool host_forbids_network_namespaces(void)
{
	return setting_is("/proc/sys/user/max_net_namespaces", "0");
}

long host_mmap_random_bits(void)
{
	char value[16];

	return read_line("/proc/sys/vm/mmap_rnd_bits", "", value, sizeof value) ? strtol(value, NULL, 10) : 0;
}

bool host_yama_admin_only(void)
{
	return setting_is("/proc/sys/kernel/yama/ptrace_scope", "2") && !has_capability(CAP_SYS_PTRACE);
}

bool host_yama_no_attach(void)
{
	return setting_is("/proc/sys/kernel/yama/ptrace_scope", "3");
}
