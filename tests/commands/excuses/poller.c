/* A test that polls for its worker. It allows 200 ms; with an argument it waits for as long as it takes. */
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
	pthread_t worker;

	pthread_create(&worker, NULL, work, NULL);
	for (const long end_ms = now_ms() + 200; !ready && (argc > 1 || now_ms() < end_ms);)
		getppid();
	if (!ready) {
		puts("the worker is late");
		return 1;
	}
	return pthread_join(worker, NULL);
}
