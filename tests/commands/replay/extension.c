/* Prints whether CPUID shows PREFETCHW, in a thread that blocks every signal. cpuid_faulting.c explains MOCK. */
#include <cpuid.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>

#ifdef MOCK
#define CPUID ".byte 0xf4, 0xa2"
#else
#define CPUID "cpuid"
#endif

static void *ask(void *unused)
{
	unsigned eax = 0x80000001, ebx, ecx = 0, edx;
	sigset_t all;

	sigfillset(&all);
	pthread_sigmask(SIG_BLOCK, &all, NULL);
	__asm__ volatile(CPUID : "+a"(eax), "=b"(ebx), "+c"(ecx), "=d"(edx) : : "memory");
	printf("lahf %d, prefetchw %d\n", (ecx & bit_LAHF_LM) != 0, (ecx & bit_PRFCHW) != 0);
	return unused;
}

int main(void)
{
	pthread_t thread;

	return pthread_create(&thread, NULL, ask, NULL) || pthread_join(thread, NULL);
}
