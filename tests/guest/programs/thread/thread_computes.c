/*
 * Computations that look like waiting are not preempted: a loop whose registers recur while its counter is on the stack,
 * and copies that store what was there.
 */
#include "guest.h"

static volatile int done, turns;
static char from[8 << 20], to[8 << 20];

static void *other(void *arg)
{
	for (; !done; turns++)
		sched_yield();
	return NULL;
}

/* for (long i = 0; i < 40000000; i++); as -O0 has it. */
static void count(void)
{
#ifdef __x86_64__
	long i = 0;

	__asm__ volatile("1: addq $1, %0; cmpq $40000000, %0; jl 1b" : "+m"(i) : : "cc");
#else
	for (volatile long i = 0; i < 40000000; i++)
		;
#endif
}

static void copy(void)
{
	void *(*volatile fn)(void *, const void *, size_t) = memcpy;

	for (int i = 0; i < 60; i++)
		fn(to, from, sizeof to);
}

int main(void)
{
	pthread_t t = thread(other, NULL);
	int before = turns;

	count();
	CHECK(native() || turns == before);
	sched_yield();
	before = turns;
	copy();
	CHECK(native() || turns == before);
	done = 1;
	join(t);
	return guest_ok();
}
