/* Two threads read the clock and update a shared counter. The output shows where they were preempted. */
#include <pthread.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

static volatile long counter;

static void *work(void *arg)
{
	struct timespec now;

	for (int round = 0; round < 40; round++) {
		usleep(10);
		for (int i = 0; i < 20; i++) {
			const long seen = counter;
			clock_gettime(CLOCK_MONOTONIC, &now);
			counter = seen + 1;
		}
	}
	return arg;
}

int main(void)
{
	pthread_t other;

	if (pthread_create(&other, NULL, work, NULL))
		return 1;
	work(NULL);
	pthread_join(other, NULL);
	printf("counter %ld\n", counter);
	return 0;
}
