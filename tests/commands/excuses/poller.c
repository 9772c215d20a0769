/* A test that polls for its worker. It allows 200 ms. With an argument, a long delay only makes it expensive. */
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

static atomic_int ready;

static long now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static void *work(void *arg)
{
	usleep(1000);
	ready = 1;
	return arg;
}

int main(int argc, char **argv)
{
	const long start_ms = now_ms();
	pthread_t worker;

	pthread_create(&worker, NULL, work, NULL);
	if (argc > 1) {
		pthread_join(worker, NULL);
		for (int n = now_ms() - start_ms > 20 ? 210000 : 0; n; n--)
			getppid();
		return 0;
	}
	while (!ready && now_ms() < start_ms + 200)
		getppid();
	if (!ready) {
		puts("the worker is late");
		return 1;
	}
	return pthread_join(worker, NULL);
}
