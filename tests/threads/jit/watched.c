/* A guest for run.sh. Two threads increment a counter, with enough computation in between to alert the watchdog. */
#include <pthread.h>
#include <stddef.h>

enum { ROUNDS = 8, WORK = 10000000 };

volatile int counter;

static void *work(void *arg)
{
	for (int i = 0; i < ROUNDS; i++) {
		const int seen = counter;

		counter = seen + 1;
		for (int k = 0; k < WORK; k++)
			__asm__ volatile("");
	}
	return arg;
}

int main(void)
{
	pthread_t other;

	pthread_create(&other, NULL, work, NULL);
	pthread_join(other, work(NULL));
	return counter != 2 * ROUNDS;
}
