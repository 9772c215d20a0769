/* What run/sandbox.h has to know of the host. */
#include "tracer/doctor/doctor.h"

#include "tracer/core/layout.h"
#include "tracer/core/maps.h"
#include "tracer/doctor/host_facts.h"
#include "tracer/doctor/host_probes.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

/* A passing shortage must not change the sandbox, and with it the hashes. */
static bool refuses_namespaces(void)
{
	struct probe_step step;

	return !probe_in_child(probe_namespace_sandbox, &step) && step.signal != SIGALRM && step.error != EAGAIN &&
	       step.error != ENOMEM && step.error != EMFILE && step.error != ENFILE;
}

/* Where the kernel's random base lies in a new program, which is stopped before its first instruction. 0: unknown. */
static uint64_t sample_base(int proc)
{
	const pid_t pid = fork();
	uint64_t base = 0;
	struct maps it;
	int status;

	if (!pid) {
		if (!ptrace(PTRACE_TRACEME, 0, 0, 0))
			execl("/proc/self/exe", "simrun", "version", (char *)NULL);
		_exit(1);
	}
	if (pid < 0 || waitpid(pid, &status, 0) != pid || !WIFSTOPPED(status))
		return 0;
	maps_open(&it, proc, pid);
	while (maps_next(&it))
		base = it.m.ino ? it.m.hi : base;
	maps_close(&it);
	kill(pid, SIGKILL);
	waitpid(pid, NULL, 0);
	return base;
}

/* Only root may read vm.mmap_rnd_bits. With one bit too many, about every other sample is too low. */
static bool samples_fit_lower_layout(void)
{
	enum { SAMPLES = 20 };
	const int proc = open("/proc", O_PATH | O_DIRECTORY | O_CLOEXEC);
	struct rlimit stack;
	bool fit = !getrlimit(RLIMIT_STACK, &stack);

	for (unsigned i = 0; fit && i < SAMPLES; i++)
		fit = sample_base(proc) > layout_base(stack.rlim_cur) - layout_filler_size(LAYOUT_LOWER);
	close(proc);
	return fit;
}

static enum address_layout best_layout(void)
{
	const long bits = host_mmap_random_bits(), usual_bits = LAYOUT_LOWER_BITS - __builtin_ctz(ARCH_PAGE);
	struct probe_step step;

	if (probe_in_child(probe_personality, &step))
		return LAYOUT_KERNEL;
	return (bits ? bits <= usual_bits : samples_fit_lower_layout()) ? LAYOUT_LOWER : LAYOUT_LOWEST;
}

const struct sandbox_probes doctor_sandbox_probes = {refuses_namespaces, best_layout};
