/* RDTSCP and RDPID name the CPU that getcpu does (IA32_TSC_AUX; the node is in its upper bits); CPUID names another for each. */
#include "guest.h"

#include <cpuid.h>
#include <sched.h>

static unsigned by_rdtscp(void)
{
	unsigned lo, hi, aux;

	__asm__ volatile("rdtscp" : "=a"(lo), "=d"(hi), "=c"(aux));
	return aux & 0xfff;
}

static unsigned by_rdpid(void)
{
	uint64_t low, high;

	__asm__ volatile("rdpid %%rsi" : "=S"(low));
	__asm__ volatile("mov $-1, %%r9\n rdpid %%r9\n mov %%r9, %0" : "=r"(high) : : "r9");
	CHECK_EQ(low, high); /* registers of both kinds, all of their 64 bits */
	return low & 0xfff;
}

static unsigned by_cpuid(void)
{
	unsigned a, b, c, d;

	__cpuid(1, a, b, c, d);
	CHECK(d & bit_SSE2);
	return b >> 24; /* the initial APIC ID */
}

int main(void)
{
	unsigned a, b, c, d, before = 0x100;
	cpu_set_t had, one;

	OK(sched_getaffinity(0, sizeof had, &had));
	for (int cpu = 0; cpu < CPU_SETSIZE; cpu++) {
		if (!CPU_ISSET(cpu, &had))
			continue;
		CPU_ZERO(&one);
		CPU_SET(cpu, &one);
		OK(sched_setaffinity(0, sizeof one, &one));
		CHECK_EQ(sched_getcpu(), cpu);
		CHECK_EQ(by_rdtscp(), cpu);
		if (__get_cpuid_count(7, 0, &a, &b, &c, &d) && c & 1u << 22)
			CHECK_EQ(by_rdpid(), cpu);
		a = by_cpuid();
		CHECK(a != before);
		before = a;
		if (!native())
			CHECK_EQ(a, cpu);
	}
	return guest_ok();
}
