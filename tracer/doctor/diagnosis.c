#include "tracer/doctor/diagnosis.h"

#include "arch/linux.h"
#include "tracer/doctor/host_facts.h"
#include "tracer/process/spawn.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

/* In place of an errno. */
enum { ANY = -1, DENIED = -2 /* EPERM or EACCES */ };

#define BY_FILTER "is refused by a seccomp filter: allow it there (Docker: --security-opt seccomp=unconfined)"
#define BY_UBUNTU                                                                                                      \
	"is refused because AppArmor restricts user namespaces: "                                                      \
	"sysctl kernel.apparmor_restrict_unprivileged_userns=0, or run simrun as root"
#define IN_CHROOT "fails in a chroot: use a container, or enter the directory with unshare -m and pivot_root"
#define AT_LIMIT(kind) "exceeds the limit on namespaces: sysctl user.max_" kind "_namespaces=10000"

/*
 * The first rule that matches applies. A setting that is enough to refuse the step comes before a seccomp filter or an
 * AppArmor profile, whose contents are unknown.
 */
static const struct rule {
	const char *step; /* a prefix of its name */
	int error;
	bool (*holds)(void); /* NULL: always */
	const char *advice;  /* follows the step's name */
} rules[] = {
	{"unshare(CLONE_NEWUSER)", ENOSPC, NULL, AT_LIMIT("user") ", or run simrun as root"},
	{"unshare(CLONE_NEWNS)", ENOSPC, NULL, AT_LIMIT("mnt")},
	{"unshare(CLONE_NEWPID)", ENOSPC, NULL, AT_LIMIT("pid")},
	{"unshare(CLONE_NEWNET)", ENOSPC, NULL, AT_LIMIT("net")},
	{"unshare(CLONE_NEWIPC)", ENOSPC, NULL, AT_LIMIT("ipc")},
	{"unshare(CLONE_NEWUTS)", ENOSPC, NULL, AT_LIMIT("uts")},
	{"unshare", EINVAL, NULL, "is not supported: use a kernel that is built with this kind of namespace"},
	{"unshare(CLONE_NEWUSER)", EPERM, host_is_chroot, IN_CHROOT},
	{"unshare(CLONE_NEWUSER)", EPERM, host_disables_user_namespaces,
	 "is disabled for ordinary users: sysctl kernel.unprivileged_userns_clone=1, or run simrun as root"},
	{"unshare", EPERM, host_root_lacks_sys_admin,
	 "needs CAP_SYS_ADMIN: grant it (Docker: --cap-add SYS_ADMIN --security-opt seccomp=unconfined "
	 "--security-opt apparmor=unconfined), or run simrun as an ordinary user"},
	{"unshare", DENIED, host_restricts_user_namespaces, BY_UBUNTU},
	{"/proc/self/", DENIED, host_restricts_user_namespaces, BY_UBUNTU},
	{"mount(MS_PRIVATE)", DENIED, host_restricts_user_namespaces, BY_UBUNTU},
	{"mount(MS_PRIVATE)", EINVAL, NULL, IN_CHROOT},
	{"pivot_root", EINVAL, NULL,
	 "fails in a chroot or an initramfs: use a container, or enter the directory with pivot_root or switch_root"},
	{"mount(overlay)", ENODEV, NULL, "needs the kernel's overlayfs: modprobe overlay"},
	{"mount(proc)", EPERM, host_masks_proc,
	 "is refused because other mounts mask parts of /proc: unmount them (Docker: --security-opt "
	 "systempaths=unconfined), or run simrun as root with CAP_SYS_ADMIN"},
	{"/proc/self", ENOENT, NULL, "is missing: mount -t proc proc /proc"},
	{"/proc/self", ESRCH, NULL,
	 "belongs to another PID namespace: mount -t proc proc /proc (unshare: --mount-proc)"},
	{"/proc/PID/mem", EIO, NULL, "cannot write to read-only pages: boot with proc_mem.force_override=ptrace"},
	{"ptrace", EPERM, host_yama_no_attach,
	 "is disabled by kernel.yama.ptrace_scope=3: set it to 2 or less in /etc/sysctl.d and reboot"},
	{"ptrace", EPERM, host_yama_admin_only,
	 "needs CAP_SYS_PTRACE while kernel.yama.ptrace_scope is 2: grant it (Docker: --cap-add SYS_PTRACE), or "
	 "sysctl kernel.yama.ptrace_scope=1"},
	{"ptrace", EPERM, host_traces_us, "fails because a tracer follows simrun's children: run it without strace -f"},
	{"seccomp", EBUSY, NULL, "allows only one listener: run simrun outside the other seccomp supervisor"},
	{"seccomp", EINVAL, NULL, "lacks a feature: use Linux 5.19 or newer with CONFIG_SECCOMP_FILTER"},
	{"prctl(PR_SET_MM_MAP)", ANY, NULL, "is not available: use a kernel with CONFIG_CHECKPOINT_RESTORE"},
	{"clone", EAGAIN, NULL, "exceeds the limit on processes: raise ulimit -u or the cgroup's pids.max"},
	{"", EMFILE, NULL, "exceeds the limit on open files: raise ulimit -n"},
	{"", ENOMEM, NULL, "needs more memory: raise ulimit -v or the cgroup's memory.max"},
	{"", EACCES, host_confines_by_apparmor,
	 "is refused by simrun's AppArmor profile: allow it there (Docker: --security-opt apparmor=unconfined)"},
	{"", DENIED, host_filters_syscalls, BY_FILTER},
	{"", ENOSYS, host_filters_syscalls, BY_FILTER},
	{"", ENOSYS, NULL, "is missing from the kernel: use Linux 5.19 or newer with this syscall built in"},
	{"unshare(CLONE_NEWUSER)", EPERM, NULL,
	 "is refused, as in a chroot or by a security module: leave the chroot, or run simrun as root"},
	{"", DENIED, NULL, "is refused, probably by SELinux or AppArmor: allow what the audit log or dmesg shows"},
	{"", ANY, NULL, "fails for an unknown reason: look at dmesg, and report it with the output of simrun doctor"},
};

static bool matches(const struct rule *r, const struct probe_step *step)
{
	bool denied = step->error == EPERM || step->error == EACCES;

	return !strncmp(step->name, r->step, strlen(r->step)) &&
	       (r->error == ANY || r->error == step->error || (r->error == DENIED && denied)) &&
	       (!r->holds || r->holds());
}

void diagnose_step(const struct probe_step *step, char *advice, size_t size)
{
	bool drops = !strcmp(step->name, "capset") || !strcmp(step->name, "prctl(PR_CAPBSET_DROP)");
	const char *missing = drops && step->error == EPERM ? spawn_missing_capability() : NULL;
	const struct rule *r = rules;

	if (step->signal == SIGSYS) {
		snprintf(advice, size, "%s " BY_FILTER, step->name);
	} else if (missing) {
		snprintf(advice, size, "%s needs CAP_%s: grant it (Docker: --cap-add %s)", step->name, missing,
			 missing);
	} else if (!strcmp(step->name, "prctl(PR_SET_TSC)") && step->error == EINVAL) {
		snprintf(advice, size, "%s is not supported: %s", step->name, arch_linux.counter_advice);
	} else {
		while (!matches(r, step))
			r++;
		snprintf(advice, size, "%s %s", step->name, r->advice);
	}
}
