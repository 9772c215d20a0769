/*
 * A place that reads the TSC over and over: it must go on doing just that. Flags, the red zone and all other registers stay; several
 * threads come by, and signal handlers interrupt them there and read it themselves.
 */
#include "guest.h"

#include <sys/time.h>

enum { ROUNDS = 3000 };

static volatile int handled;

/* Carry, overflow and a word below the stack pointer live across the instruction. */
static __attribute__((noinline)) uint64_t tsc_with_flags(bool set)
{
	uint64_t lo, hi, word;
	unsigned char carry, overflow;
	unsigned char a = set ? 0x80 : 0, b = set ? 0x80 : 1;

	__asm__ volatile("movq $12345, -24(%%rsp)\n\t"
			 "addb %[b], %[a]\n\t" /* 0x80 + 0x80: both are set; 0 + 1: none */
			 "rdtsc\n\t"
			 "setc %[c]\n\t"
			 "seto %[o]\n\t"
			 "movq -24(%%rsp), %[w]"
			 : "=&a"(lo), "=&d"(hi), [a] "+&r"(a), [c] "=&r"(carry), [o] "=&r"(overflow), [w] "=&r"(word)
			 : [b] "r"(b)
			 : "cc", "memory");
	CHECK_EQ(carry, set);
	CHECK_EQ(overflow, set);
	CHECK_EQ(word, 12345);
	return hi << 32 | lo;
}

static __attribute__((noinline)) uint64_t tscp(unsigned *cpu)
{
	uint64_t lo, hi, keep = 99;

	__asm__ volatile("rdtscp" : "=a"(lo), "=d"(hi), "=c"(*cpu), "+r"(keep));
	CHECK_EQ(keep, 99);
	return hi << 32 | lo;
}

static void *reader(void *arg)
{
	uint64_t last = 0;
	unsigned cpu;

	for (int i = 0; i < ROUNDS; i++) {
		uint64_t t = tsc_with_flags(i & 1);
		CHECK(t > last);
		last = tscp(&cpu);
		CHECK(last > t);
		CHECK(cpu < 4096);
		if (i % 100 == 0)
			sched_yield();
	}
	return arg;
}

static void on_alarm(int sig)
{
	CHECK(tsc_with_flags(sig & 1) > 0);
	handled++;
}

int main(void)
{
	struct itimerval often = {{0, 20}, {0, 20}}, never = {0};
	pthread_t t[3];

	on_signal(SIGALRM, on_alarm, SA_RESTART);
	OK(setitimer(ITIMER_REAL, &often, NULL));
	for (int i = 0; i < 3; i++)
		t[i] = thread(reader, NULL);
	reader(NULL);
	for (int i = 0; i < 3; i++)
		join(t[i]);
	while (handled < 3)
		reader(NULL);
	OK(setitimer(ITIMER_REAL, &never, NULL));

	/* In a child, too. */
	pid_t p = OK(fork());
	if (!p) {
		reader(NULL);
		_exit(0);
	}
	CHECK_EXIT(p, 0);
	return guest_ok();
}
