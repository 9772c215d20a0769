/*
 * known_sites long|short: a busy-wait loop with a counter. Its site gets a trampoline (long) or a breakpoint (short).
 * known_sites: five plain spin loops, more than there are breakpoints. None of them contains a site.
 * known_sites pass: the same, but before each spin loop the thread passes both sites until their counters nearly
 * expire.
 */
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static volatile int flag;
static const int set = 1;
static long rounds;
static int passes;

__attribute__((noinline)) static void count_long(const volatile int *until)
{
	__asm__ volatile("1: addq $1, %0; cmpl $0, (%1); jz 1b" : "+m"(rounds) : "d"(until) : "cc");
}

__attribute__((noinline)) static void count_short(const volatile int *until)
{
	__asm__ volatile("1: incq %%rcx; cmpl $0, (%0); jz 1b" : : "d"(until) : "rcx", "cc");
}

static void *waits_long(void *arg)
{
	count_long(&flag);
	return arg;
}

static void *waits_short(void *arg)
{
	count_short(&flag);
	return arg;
}

/* A counter first expires at pass 65 of a trampoline, and at pass 256 of a breakpoint. */
static void pass_sites(void)
{
	for (int i = 0; i < passes; i++)
		count_long(&set);
	for (int i = 0; i < 4 * passes - 1; i++)
		count_short(&set);
}

/* No instruction is long enough for a trampoline. */
#define SPIN(name)                                                                                                     \
	static void *name(void *arg)                                                                                   \
	{                                                                                                              \
		pass_sites();                                                                                          \
		__asm__ volatile("1: movl (%0), %%ecx; testl %%ecx, %%ecx; jz 1b" : : "d"(&flag) : "rcx", "cc");       \
		return arg;                                                                                            \
	}
SPIN(spin0)
SPIN(spin1)
SPIN(spin2)
SPIN(spin3)
SPIN(spin4)

static void run(void *(*loop)(void *))
{
	struct timespec now;
	pthread_t t;

	flag = 0;
	pthread_create(&t, NULL, loop, NULL);
	usleep(20);
	flag = 1;
	pthread_join(t, NULL);
	clock_gettime(CLOCK_MONOTONIC, &now);
	printf("%ld %09ld\n", (long)now.tv_sec, now.tv_nsec);
}

int main(int argc, char **argv)
{
	void *(*const spins[])(void *) = {spin0, spin1, spin2, spin3, spin4};
	const int counts[] = {1, 40, 63, 64, 65};
	const char *mode = argc > 1 ? argv[1] : "";
	char size[128];
	FILE *statm;

	if (!strcmp(mode, "long") || !strcmp(mode, "short")) {
		run(!strcmp(mode, "long") ? waits_long : waits_short);
	} else {
		for (int i = 0; i < 5; i++) {
			passes = !strcmp(mode, "pass") ? counts[i] : 0;
			run(spins[i]);
		}
	}
	/* The size must not include a page of trampolines. */
	statm = fopen("/proc/self/statm", "r");
	if (!statm)
		return 1;
	if (fgets(size, sizeof size, statm))
		printf("%sok\n", size);
	return fclose(statm);
}
