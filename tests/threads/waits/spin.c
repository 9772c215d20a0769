/*
 * spin [count]: waits for a store in a loop that changes nothing; or in one that counts, by way of the same function. The
 * loop that changes nothing is told by its state, whether or not places in it are counted.
 */
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

static atomic_int flag;

__attribute__((noinline)) static int set(void)
{
#ifdef SLOW /* as on a slower machine */
	__asm__ volatile("mfence; mfence; mfence; mfence; mfence; mfence");
#endif
	return flag;
}

static void *later(void *arg)
{
	for (int i = 1; i <= 5; i++) {
		usleep(300);
		flag = i;
		while (flag)
			usleep(50);
	}
	return arg;
}

int main(int argc, char **argv)
{
	volatile unsigned long n = 0;
	struct timespec now;
	pthread_t t;

	pthread_create(&t, NULL, later, NULL);
	for (int i = 0; i < 5; i++) {
		while (!set())
			if (argc > 1)
				n++;
		clock_gettime(CLOCK_MONOTONIC, &now);
		printf("%ld %09ld\n", (long)now.tv_sec, now.tv_nsec);
		flag = 0;
	}
	pthread_join(t, NULL);
	puts("ok");
	return 0;
}
