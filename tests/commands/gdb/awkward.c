/* Code that simrun patches, single-steps or interrupts, and that gdb must pass without changing the run. */
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

enum { THREADS = 3, ROUNDS = 40 };

static volatile long counter, flag;
static char block[1 << 16];
static sigjmp_buf recovery;

/* Padding after it lets simrun patch the instruction. */
__attribute__((aligned(64))) static unsigned long read_tsc(void)
{
	return __builtin_ia32_rdtsc();
}

__attribute__((aligned(64))) static void on_fault(int sig)
{
	siglongjmp(recovery, 1);
}

static void *set_flag(void *unused)
{
	usleep(200);
	flag = 1;
	return NULL;
}

static void tour(void)
{
	struct timespec now;
	unsigned long tsc;
	pthread_t thread;
	char *to = block;
	size_t n = sizeof block;

	tsc = read_tsc(); /* tour: first */
	clock_gettime(CLOCK_REALTIME, &now);
	munmap(mmap(NULL, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), 4096);
	__asm__ volatile("rep stosb" : "+D"(to), "+c"(n) : "a"(7) : "memory"); /* tour: fill */
	pthread_create(&thread, NULL, set_flag, NULL);
	while (!flag) /* tour: spin */
		;
	pthread_join(thread, NULL); /* tour: joined */
	if (!sigsetjmp(recovery, 1))
		*(volatile int *)to = *(volatile int *)n;
	printf("%lu %ld\n", read_tsc() - tsc, now.tv_nsec);
}

static void increment(void)
{
	long value = counter;

	counter = value + 1; /* increment: store */
}

static void *race(void *unused)
{
	sigset_t all;

	sigfillset(&all); /* a trap makes the kernel reset a blocked signal's handler */
	pthread_sigmask(SIG_BLOCK, &all, NULL);
	for (int i = 0; i < ROUNDS; i++) {
		increment();
		if (i % 8 == 0)
			sched_yield();
	}
	return NULL;
}

static void on_trap(int sig)
{
	flag++;
}

static void races(void)
{
	pthread_t threads[THREADS];

	signal(SIGTRAP, on_trap);
	for (int i = 0; i < THREADS; i++)
		pthread_create(&threads[i], NULL, race, NULL);
	for (int i = 0; i < THREADS; i++)
		pthread_join(threads[i], NULL);
	raise(SIGTRAP);
	printf("counter %ld, %ld trap\n", counter, flag);
}

int main(int argc, char **argv)
{
	if (!strcmp(argv[1], "races")) {
		races();
	} else if (!strcmp(argv[1], "tour")) {
		signal(SIGSEGV, on_fault);
		for (int i = 0; i < 64; i++)
			read_tsc();
		tour();
	} else {
		usleep(1000);
		while (strcmp(argv[1], "sleep") != 0 || !usleep(1000)) /* main: forever */
			if (++counter == 1)
				fputs("the loop runs\n", stderr);
	}
	return 0;
}
