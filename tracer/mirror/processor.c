#include "tracer/mirror/processor.h"

#include "arch/syscall.h"
#include "arch/x86_code.h"
#include "base/mem.h"
#include "tracer/core/forced_signal.h"
#include "tracer/core/gmem.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/mirror/stack.h"
#include "tracer/mirror/state.h"

#include <elf.h>
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>

static bool presents_cpuid(const struct sim *s)
{
	return ARCH_X86_CODE && s->mirror && s->mirror->cpuid_faults;
}

const struct cpu_record *processor_shown(const struct sim *s)
{
	return s->mirror ? &s->mirror->cpu : cpu_of_host();
}

static int present_auxv(const struct cpu_record *cpu, const struct task *t, struct hostproc *h)
{
	enum { HWCAP3 = 29, HWCAP4 }; /* a record has none of their features */
	const Elf64_auxv_t shown[] = {{AT_HWCAP, {cpu->hwcap}},
				      {AT_HWCAP2, {cpu->hwcap2}},
				      {AT_MINSIGSTKSZ, {cpu->min_signal_stack}},
				      {HWCAP3, {0}},
				      {HWCAP4, {0}}};
	Elf64_auxv_t *auxv = (Elf64_auxv_t *)h->auxv;
	uint64_t at = 0;

	for (size_t i = 0; i < h->auxv_len / sizeof *auxv; i++) {
		for (size_t k = 0; k < ARRAY_LEN(shown); k++) {
			if (auxv[i].a_type != shown[k].a_type || auxv[i].a_un.a_val == shown[k].a_un.a_val)
				continue;
			at = at ? at : stack_find_auxv(t);
			auxv[i] = shown[k];
			if (!at || gm_write(t->tid, at + i * sizeof *auxv, &auxv[i], sizeof *auxv))
				return -EFAULT;
		}
	}
	return 0;
}

int processor_exec(struct sim *s, struct task *t)
{
	const uint64_t disable[6] = {X86_SET_CPUID, 0};
	int rc = arch_after_exec(t->tid);

	if (!rc && ARCH_EXEC_RESETS_COUNTER)
		rc = (int)pt_remote_notified(s, t, SYS_prctl, (uint64_t[6]){PR_SET_TSC, PR_TSC_SIGSEGV});
	if (rc)
		return rc;
	if (!s->mirror)
		return ARCH_HIDES_HWCAPS ? present_auxv(cpu_of_host(), t, proc_host(t->thread->proc)) : 0;
	rc = stack_present_layout(s, t);
	if (!rc)
		rc = present_auxv(&s->mirror->cpu, t, proc_host(t->thread->proc));
	/* Threads and children inherit the setting, and an exec resets it. */
	return !rc && presents_cpuid(s) ? (int)pt_remote_notified(s, t, SYS_arch_prctl, disable) : rc;
}

void processor_cpuid(const struct sim *s, uint32_t leaf, uint32_t subleaf, uint32_t reg[4])
{
	if (!presents_cpuid(s) || !x86_recorded_cpuid(&s->mirror->cpu, leaf, subleaf, reg))
		x86_cpuid(leaf, subleaf, reg);
}

bool processor_trap(struct sim *s, struct task *t)
{
	struct regs r;
	unsigned char code[2];
	uint32_t reg[4];
	siginfo_t si;

	if (!presents_cpuid(s) || ptrace(PTRACE_GETSIGINFO, t->tid, 0, &si) < 0 || si.si_code != SI_KERNEL)
		return false;
	pt_getregs(t->tid, &r);
	if (gm_read(t->tid, code, r.pc, sizeof code) || code[0] != 0x0f || code[1] != 0xa2)
		return false;
	processor_cpuid(s, (uint32_t)X86_REG(&r, rax), (uint32_t)X86_REG(&r, rcx), reg);
	X86_REG(&r, rax) = reg[0];
	X86_REG(&r, rbx) = reg[1];
	X86_REG(&r, rcx) = reg[2];
	X86_REG(&r, rdx) = reg[3];
	r.pc += sizeof code;
	pt_setregs(t->tid, &r);
	restore_forced(s, t, SIGSEGV);
	t->park = PARK_RUNNING;
	pt_cont(t->tid, 0);
	return true;
}
