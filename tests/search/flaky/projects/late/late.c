/* Tests that fail only if a thread is late at one certain place. The argument selects one. */
#include <assert.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { ROUNDS = 600 };

static atomic_int stage, made, taken;

static long now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static void *advance(void *unused)
{
	stage = 1;
	stage = 2; /* between the stages */
	return unused;
}

static void stages(void)
{
	const long start_ms = now_ms();
	pthread_t thread;
	int seen;

	pthread_create(&thread, NULL, advance, NULL);
	usleep(100000);
	seen = stage;
	pthread_join(thread, NULL);
	assert(seen != 1);
	assert(now_ms() - start_ms < 200);
	assert(stage == 2);
}

static void *produce(void *unused)
{
	while (made < ROUNDS) {
		made++;
		while (made - taken >= 50)
			sched_yield();
	}
	return unused;
}

static void loop(void)
{
	pthread_t thread;
	int batches = 0;

	pthread_create(&thread, NULL, produce, NULL);
	while (taken < ROUNDS) {
		batches += made != taken;
		taken = made;
		sched_yield();
	}
	pthread_join(thread, NULL);
	assert(batches < ROUNDS * 3 / 4);
}

static void writes(void)
{
	const int file = open("/tmp/records", O_RDWR | O_CREAT, 0600);

	if (!fork()) {
		for (int i = 0; i < 300; i++)
			access("/module", F_OK);
		_exit(write(file, "a", 1) + write(file, "b", 1) != 2);
	}
	usleep(100000);
	assert(lseek(file, 0, SEEK_END) != 1);
}

int main(int argc, char **argv)
{
	assert(argc == 2);
	(!strcmp(argv[1], "stages") ? stages : !strcmp(argv[1], "loop") ? loop : writes)();
}
