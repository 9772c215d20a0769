/*
 * What could make hits of debug registers depend on when the watchdog comes: spins that store, string instructions, fresh pages,
 * PUSHF and POPF, stores of the kernel, a blocked SIGTRAP with a handler. Prints what the threads saw of each other.
 */
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

enum { THREADS = 3, SIZE = 16384 };

static volatile unsigned char block[SIZE] __attribute__((aligned(4096)));
static atomic_int lock;
static volatile unsigned long seen;

static void fill(int with, unsigned long n)
{
	volatile void *to = block;

	__asm__ volatile("sub $128, %%rsp; pushf; rep stosb; popf; add $128, %%rsp" : "+D"(to), "+c"(n) : "a"(with) : "memory", "cc");
}

static void *work(void *arg)
{
	sigset_t trap;

	sigemptyset(&trap);
	sigaddset(&trap, SIGTRAP);
	for (int i = 0; i < 400; i++) {
		if (i % 100 == 0)
			pthread_sigmask(i % 200 ? SIG_BLOCK : SIG_UNBLOCK, &trap, (sigset_t *)(block + 4088));
		block[40]++;
		block[4090]++;
		while (atomic_exchange(&lock, 1))
			;
		seen = seen * 31 + block[4200] + block[SIZE - 1] + (unsigned long)arg;
		lock = 0;
		if (i % 16 == 1)
			madvise((void *)block, SIZE, MADV_DONTNEED);
		fill(i, i % 2 ? SIZE : 48);
	}
	return arg;
}

static void on_trap(int sig)
{
	_exit(sig);
}

int main(void)
{
	pthread_t t[THREADS];

	signal(SIGTRAP, on_trap);
	for (long i = 0; i < THREADS; i++)
		pthread_create(&t[i], NULL, work, (void *)i);
	for (int i = 0; i < THREADS; i++)
		pthread_join(t[i], NULL);
	printf("ok %lx\n", seen);
	return 0;
}
