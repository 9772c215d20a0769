#include "tracer/doctor/doctor.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "tracer/filter/outer_filter.h"
#include "tracer/doctor/diagnosis.h"
#include "tracer/doctor/host_facts.h"
#include "tracer/doctor/host_probes.h"
#include "tracer/core/maps.h"
#include "tracer/sandbox/plain/landlock.h"
#include "tracer/sandbox/plain/scratch.h"

#include <elf.h>
#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/utsname.h>
#include <unistd.h>

static void check_kernel(struct finding *f)
{
	struct utsname u = {0};
	long major, minor;
	char *end;

	uname(&u);
	major = strtol(u.release, &end, 10);
	minor = *end == '.' ? strtol(end + 1, NULL, 10) : 0;
	snprintf(f->text, sizeof f->text, "Linux %s on %s", u.release, u.machine);
	snprintf(f->advice, sizeof f->advice,
		 "simrun needs Linux 5.19 or newer on " ARCH_NAME "; 6.6 and newer are faster");
	f->ok = (major > 5 || (major == 5 && minor >= 19)) && !strcmp(u.machine, ARCH_NAME);
}

static void check_cpus(struct finding *f)
{
	cpu_set_t set;
	int n = sched_getaffinity(0, sizeof set, &set) < 0 ? 0 : CPU_COUNT(&set);

	snprintf(f->text, sizeof f->text, "%d CPU%s available: use at most -j %d", n, n == 1 ? "" : "s", MAX(n, 1));
	snprintf(f->advice, sizeof f->advice, "sched_getaffinity reports no usable CPU");
	f->ok = n > 0;
}

/* The guests' vDSO replaces the host's, whose data pages must lie right below it. */
static void check_vdso(struct finding *f)
{
	uint64_t vvar_len, vdso_len;
	const char *state = "as expected", *advice = "";

	if (!getauxval(AT_SYSINFO_EHDR)) {
		state = "none";
		advice = "the kernel maps no vDSO: boot without vdso=0";
	} else if (access("/proc/self/maps", R_OK) < 0) {
		state = "unknown";
		advice = "/proc/self is missing: mount -t proc proc /proc";
	} else if (!maps_vdso(&vvar_len, &vdso_len)) {
		state = "its data pages are at an unexpected address";
		advice = "simrun does not know this layout of [vvar] and [vdso] in /proc/self/maps; please report it";
	}
	snprintf(f->text, sizeof f->text, "vDSO of the kernel: %s", state);
	snprintf(f->advice, sizeof f->advice, "%s", advice);
	f->ok = !*advice;
}

static void check_scratch(struct finding *f)
{
	f->ok = scratch_parent();
	snprintf(f->text, sizeof f->text, "a directory for the runs' files: %.200s", f->ok ? scratch_parent() : "none");
	snprintf(f->advice, sizeof f->advice,
		 "set TMPDIR to a local directory that is writable and not mounted with noexec");
}

static void check_landlock(struct finding *f)
{
	f->ok = true;
	snprintf(f->text, sizeof f->text, "Landlock, a second guard of the host's files: %s",
		 landlock_is_available() ? "in use" : "not available");
}

static void check_sandbox(struct finding *f)
{
	struct probe_step step;

	f->ok = true;
	if (sandbox_in_use() != SANDBOX_PLAIN)
		snprintf(f->text, sizeof f->text, "namespaces");
	else
		snprintf(f->text, sizeof f->text, "plain%s%s%s",
			 sandbox_layout_for(LAYOUT_KERNEL) == LAYOUT_LOWEST ? ", no ThreadSanitizer for C or C++" : "",
			 probe_in_child(probe_memory_copies, &step) ? "" : ", slower without process_vm_readv",
			 sandbox_is_fallback() ? "; doctor -sandbox namespaces says what the host refuses" : "");
}

/* A check has either a function of its own, or a probe and a text. */
static const struct {
	const char *name;
	void (*check)(struct finding *f);
	host_probe *probe;
	const char *text;
} checks[HOST_CHECKS] = {
	[CHECK_KERNEL] = {"kernel", check_kernel, NULL, NULL},
	[CHECK_CPUS] = {"cpus", check_cpus, NULL, NULL},
	[CHECK_SECCOMP] = {"seccomp", NULL, probe_seccomp, "seccomp user notification"},
	[CHECK_PTRACE] = {"ptrace", NULL, probe_ptrace, "ptrace of own children"},
	[CHECK_TSC] = {"tsc", NULL, probe_tsc, "trapping of the time stamp counter"},
	[CHECK_VDSO] = {"vdso", check_vdso, NULL, NULL},
	[CHECK_NAMESPACES] = {"namespaces", NULL, probe_namespaces, "namespaces"},
	[CHECK_OVERLAYFS] = {"overlayfs", NULL, probe_overlayfs, "copy-on-write sandbox (overlayfs on tmpfs)"},
	[CHECK_MOUNTS] = {"mounts", NULL, probe_mounts, "a new root file system"},
	[CHECK_PROC] = {"proc", NULL, probe_proc, "a /proc for the guests"},
	[CHECK_PROCESS] = {"process", NULL, probe_process, "fixed addresses and fewer capabilities for guests"},
	[CHECK_SYSCALLS] = {"syscalls", NULL, probe_syscalls, "other syscalls of the supervisor"},
	[CHECK_SCRATCH] = {"scratch", check_scratch, NULL, NULL},
	[CHECK_LANDLOCK] = {"landlock", check_landlock, NULL, NULL},
	[CHECK_ADDRESSES] = {"addresses", NULL, probe_memory_bounds, "a stack and a heap at fixed addresses"},
	[CHECK_SANDBOX] = {"sandbox", check_sandbox, NULL, NULL},
};

bool doctor_check_applies(enum host_check check)
{
	if (sandbox_in_use() == SANDBOX_PLAIN)
		return check < CHECK_NAMESPACES || check > CHECK_PROCESS;
	return check < CHECK_SCRATCH || check > CHECK_ADDRESSES;
}

static const char *step_failure(const struct probe_step *step)
{
	return step->signal ? strsignal(step->signal) : strerror(step->error);
}

static void check_by_probe(enum host_check check, struct finding *f)
{
	const char *user = check == CHECK_NAMESPACES && geteuid() != 0 ? "user " : "";
	struct probe_step step;

	f->ok = probe_in_child(checks[check].probe, &step);
	snprintf(f->text, sizeof f->text, "%s%s%s%s", user, checks[check].text, f->ok ? "" : ": ",
		 f->ok ? "" : step_failure(&step));
	if (!f->ok)
		diagnose_step(&step, f->advice, sizeof f->advice);
}

const struct finding *doctor_check(enum host_check check)
{
	static struct finding findings[HOST_CHECKS];
	struct finding *f = &findings[check];

	if (f->name)
		return f;
	f->name = checks[check].name;
	if (checks[check].check)
		checks[check].check(f);
	else
		check_by_probe(check, f);
	return f;
}

static bool probe_preflight(struct probe_step *step)
{
	return probe_own_proc(step) && probe_syscalls(step);
}

static int prepare_plain_sandbox(struct err *e)
{
	return host_filters_syscalls() && outer_filter_probe(e) < 0 ? -1 : scratch_begin(e);
}

int doctor_preflight_apart(char *advice, size_t size, struct err *e)
{
	struct probe_step step = {0};

	*advice = 0;
	/* A filter may kill the caller. */
	if (!(host_filters_syscalls() ? probe_in_child(probe_preflight, &step) : probe_preflight(&step))) {
		diagnose_step(&step, advice, size);
		err_set(e, 0, "cannot start a run: %s: %s", step.name, step_failure(&step));
	} else if (sandbox_in_use() != SANDBOX_PLAIN || prepare_plain_sandbox(e) == 0) {
		return 0;
	}
	if (!*advice)
		snprintf(advice, size, "%s", doctor_advice_for(e->msg) ?: "");
	return -1;
}

/* Appends the advice to the message, and shortens the message if both do not fit. */
static void append_advice(char *message, size_t size, const char *advice)
{
	const size_t needed = sizeof DOCTOR_ADVICE + strlen(advice);
	const size_t at = MIN(strlen(message), size > needed ? size - needed : 0);

	snprintf(message + at, size - at, DOCTOR_ADVICE "%s", advice);
}

int doctor_preflight(struct err *e)
{
	char advice[sizeof((struct finding *)NULL)->advice];
	const int rc = doctor_preflight_apart(advice, sizeof advice, e);

	if (*advice)
		append_advice(e->msg, sizeof e->msg, advice);
	return rc;
}

/* The advice of the first check that fails, or NULL. */
static const char *first_advice(void)
{
	/* The order in which a run needs them. */
	static const enum host_check order[] = {
		CHECK_SYSCALLS, CHECK_VDSO, CHECK_NAMESPACES, CHECK_OVERLAYFS, CHECK_MOUNTS,    CHECK_PROC,
		CHECK_PTRACE,   CHECK_TSC,  CHECK_PROCESS,    CHECK_SECCOMP,   CHECK_ADDRESSES,
	};

	for (size_t i = 0; i < ARRAY_LEN(order); i++)
		if (doctor_check_applies(order[i]) && !doctor_check(order[i])->ok)
			return doctor_check(order[i])->advice;
	return NULL;
}

/* For a failure that no check meets. */
static const char *advice_by_error(const char *message)
{
	bool refused = strstr(message, strerror(EPERM)) || strstr(message, strerror(ENOSYS)) ||
		       strstr(message, strsignal(SIGSYS));

	if (strstr(message, strerror(EMFILE)))
		return "raise the limit on open files with ulimit -n";
	if (!refused || !host_filters_syscalls())
		return NULL;
	return "simrun runs under a seccomp filter: try without it (Docker: --security-opt seccomp=unconfined)";
}

const char *doctor_advice_for(const char *message)
{
	return first_advice() ?: advice_by_error(message);
}

void doctor_explain(char *message, size_t size)
{
	const char *advice = doctor_advice_for(message);

	if (advice)
		append_advice(message, size, advice);
}
