/* Tests that fail if a thread wakes late. The argument selects one. */
#include <assert.h>
#include <poll.h>
#include <pthread.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static int pipes[2][2];

/* Returns the milliseconds that a sleep of 10 has taken. */
static long nap(void)
{
	struct timespec from, to;

	clock_gettime(CLOCK_MONOTONIC, &from);
	usleep(10000);
	clock_gettime(CLOCK_MONOTONIC, &to);
	return ((to.tv_sec - from.tv_sec) * 1000000000 + to.tv_nsec - from.tv_nsec) / 1000000;
}

static void *write_both(void *unused)
{
	for (int i = 0; i < 2; i++) {
		usleep(i ? 1000 : 100000);
		assert(write(pipes[i][1], "x", 1) == 1);
	}
	return unused;
}

static void poll_both(void)
{
	pthread_t writer;
	int ready;

	assert(!pipe(pipes[0]) && !pipe(pipes[1]) && !pthread_create(&writer, NULL, write_both, NULL));
	ready = poll((struct pollfd[]){{pipes[0][0], POLLIN, 0}, {pipes[1][0], POLLIN, 0}}, 2, -1);
	assert(ready == 1);
}

int main(int argc, char **argv)
{
	const char *test = argv[argc - 1];
	long sum = 0;

	if (!strcmp(test, "poll"))
		poll_both();
	for (int i = 0; !strcmp(test, "sleep") && i < 100; i++)
		assert(nap() < 22);
	for (int i = 0; !strcmp(test, "sum") && i < 100; i++)
		sum += nap() - 10;
	assert(sum < 35);
	return 0;
}
