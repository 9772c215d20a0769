/*
 * compiler NAME works|calls|yields|polls: wakes a thread with this name, which does some work or never blocks again.
 * Succeeds if the work is done when the main thread continues, or if that thread continues soon beside the endless one.
 */
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

static sem_t request;
static atomic_bool done;
static const char *mode;

static long now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static void *compile(void *name)
{
	prctl(PR_SET_NAME, name);
	sem_wait(&request);
	while (!strcmp(mode, "calls"))
		close(-1);
	while (!strcmp(mode, "yields"))
		sched_yield();
	while (!strcmp(mode, "polls"))
		now_ms();
	for (int phase = 0; phase < 20; phase++) {
		close(-1);
		for (int i = 0; i < 50; i++)
			now_ms();
	}
	done = 1;
	return NULL;
}

int main(int argc, char **argv)
{
	const long began_ms = now_ms();
	pthread_t thread;

	if (argc != 3)
		return 2;
	mode = argv[2];
	sem_init(&request, 0, 0);
	if (pthread_create(&thread, NULL, compile, argv[1]))
		return 2;
	usleep(1000);
	sem_post(&request);
	if (!strcmp(mode, "works"))
		return !done;
	for (int i = 0; i < 100; i++)
		close(-1);
	return now_ms() - began_ms > 20;
}
