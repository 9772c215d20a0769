#include "tracer/mirror/processor.h"

#include "base/mem.h"
#include "tracer/core/forced_signal.h"
#include "tracer/core/gmem.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/mirror/stack.h"
#include "tracer/mirror/state.h"

#include <asm/prctl.h>
#include <cpuid.h>
#include <elf.h>
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>

static bool presents_cpuid(const struct sim *s)
{
	return s->mirror && s->mirror->cpuid_faults;
}

static int present_auxv(const struct cpu_record *cpu, const struct task *t, struct hostproc *h)
{
	const Elf64_auxv_t shown[] = {
		{AT_HWCAP, {cpu->hwcap}}, {AT_HWCAP2, {cpu->hwcap2}}, {AT_MINSIGSTKSZ, {cpu->min_signal_stack}}};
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
	const uint64_t disable[6] = {ARCH_SET_CPUID, 0};
	int rc;

	if (!s->mirror)
		return 0;
	rc = stack_present_layout(s, t);
	if (!rc)
		rc = present_auxv(&s->mirror->cpu, t, proc_host(t->thread->proc));
	/* Threads and children inherit the setting, and an exec resets it. */
	return !rc && presents_cpuid(s) ? (int)pt_remote_notified(s, t, SYS_arch_prctl, disable) : rc;
}

/* Every new program asks for leaf 1, and in a virtual machine CPUID exits to the hypervisor. */
static void host_leaf_1(uint32_t reg[4])
{
	static uint32_t known[4];

	if (!known[0])
		__cpuid(1, known[0], known[1], known[2], known[3]);
	memcpy(reg, known, sizeof known);
}

void processor_cpuid(const struct sim *s, uint32_t leaf, uint32_t subleaf, uint32_t reg[4])
{
	if (presents_cpuid(s) && cpu_records_leaf(leaf))
		cpu_query(&s->mirror->cpu, leaf, subleaf, reg);
	else if (leaf == 1)
		host_leaf_1(reg);
	else
		__cpuid_count(leaf, subleaf, reg[0], reg[1], reg[2], reg[3]);
}

bool processor_trap(struct sim *s, struct task *t)
{
	struct user_regs_struct r;
	unsigned char code[2];
	uint32_t reg[4];
	siginfo_t si;

	if (!presents_cpuid(s) || ptrace(PTRACE_GETSIGINFO, t->tid, 0, &si) < 0 || si.si_code != SI_KERNEL)
		return false;
	pt_getregs(t->tid, &r);
	if (gm_read(t->tid, code, r.rip, sizeof code) || code[0] != 0x0f || code[1] != 0xa2)
		return false;
	processor_cpuid(s, (uint32_t)r.rax, (uint32_t)r.rcx, reg);
	r.rax = reg[0];
	r.rbx = reg[1];
	r.rcx = reg[2];
	r.rdx = reg[3];
	r.rip += sizeof code;
	pt_setregs(t->tid, &r);
	restore_forced(s, t, SIGSEGV);
	t->park = PARK_RUNNING;
	pt_cont(t->tid, 0);
	return true;
}
