/* ring [drains]: takes jobs from a ring buffer until it is empty or another thread says so. */
#include <pthread.h>
#include <stdint.h>
#include <unistd.h>

#ifndef COUNTER
#define COUNTER uint64_t
#endif

enum { JOBS = 40000000 }; /* more than a proof takes, and far less than the work of a busy loop */

static volatile COUNTER head, tail = 1, put_back = 1;
static volatile int ring[8], stop;

static void *stop_later(void *unused)
{
	usleep(100);
	stop = 1;
	return unused;
}

int main(int argc, char **argv)
{
	pthread_t other;

	if (argc > 1) {
		tail = JOBS;
		put_back = 0;
	}
	pthread_create(&other, NULL, stop_later, NULL);
	while (!stop && head != tail) {
		ring[tail % 8] = ring[head++ % 8];
		tail += put_back;
	}
	return put_back ? head >= JOBS : head != JOBS;
}
