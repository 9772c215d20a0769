/* Counts ever further until that has taken a millisecond, as benchmarks do and runtimes that want to know their machine. */
#include <stdio.h>
#include <time.h>

static long now_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000000l + t.tv_nsec;
}

int main(void)
{
	volatile unsigned long n = 0;
	unsigned long rounds = 3ul << 28; /* from one on it would take twice as long */
	long began, took;

	do {
		rounds *= 2;
		began = now_ns();
		for (unsigned long i = 0; i < rounds; i++)
			n++;
		took = now_ns() - began;
	} while (took < 1000000);
	printf("ok: %lu rounds in %ld ns\n", rounds, took);
	return 0;
}
