/* The simulated processor. */
#include "arch/cpu.h"
#include "arch/regs.h"

/* What every x86-64 processor of the last decade has; programs ask CPUID for the truth. */
static const char cpu_flags[] =
	"fpu vme de pse tsc msr pae mce cx8 apic sep mtrr pge mca cmov pat pse36 clflush mmx fxsr sse sse2 ht syscall nx rdtscp lm "
	"constant_tsc rep_good nopl xtopology cpuid pni pclmulqdq ssse3 fma cx16 sse4_1 sse4_2 movbe popcnt aes xsave avx f16c "
	"hypervisor lahf_lm abm bmi1 avx2 bmi2";

void cpu_simulated_info(unsigned cpus, struct buf *out)
{
	for (unsigned i = 0; i < cpus; i++) {
		buf_addf(out, "processor\t: %u\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\n", i);
		buf_adds(
			out,
			"model name\t: Simulated CPU @ 2.00GHz\nstepping\t: 7\nmicrocode\t: 0x1\ncpu MHz\t\t: 2000.000\n");
		buf_addf(out,
			 "cache size\t: 4096 KB\nphysical id\t: 0\nsiblings\t: %u\ncore id\t\t: %u\ncpu cores\t: %u\n",
			 cpus, i, cpus);
		buf_addf(out, "apicid\t\t: %u\ninitial apicid\t: %u\nfpu\t\t: yes\nfpu_exception\t: yes\n", i, i);
		buf_addf(out, "cpuid level\t: 13\nwp\t\t: yes\nflags\t\t: %s\nbugs\t\t:\nbogomips\t: 4000.00\n",
			 cpu_flags);
		buf_adds(
			out,
			"clflush size\t: 64\ncache_alignment\t: 64\naddress sizes\t: 46 bits physical, 48 bits virtual\n");
		buf_adds(out, "power management:\n\n");
	}
}

/* The simulated TSC runs at 2 GHz from boot; vdso.inc knows it, too. */
enum { TSC_PER_NS = 2 };

/* rdtsc: 0f 31; rdtscp: 0f 01 f9. */
unsigned counter_instruction(const unsigned char code[COUNTER_CODE_MAX])
{
	if (code[0] == 0x0f && code[1] == 0x31)
		return 2;
	return code[0] == 0x0f && code[1] == 0x01 && code[2] == 0xf9 ? 3 : 0;
}

void counter_answer(const unsigned char code[COUNTER_CODE_MAX], struct regs *r, uint64_t boot_ns, unsigned noise,
		    unsigned cpu)
{
	const uint64_t tsc = boot_ns * TSC_PER_NS + noise;

	r->rax = tsc & 0xffffffff;
	r->rdx = tsc >> 32;
	if (counter_instruction(code) == 3)
		r->rcx = cpu; /* IA32_TSC_AUX: as getcpu says */
}
