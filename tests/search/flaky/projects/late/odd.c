/* Tests with runs that a search must treat with care. The argument selects one. */
#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static atomic_int done;
static char work[1 << 24];

static void *finish(void *unused)
{
	done = 1;
	return unused;
}

/* If the other thread is late, this one computes until that is done. */
static void spin(void)
{
	pthread_t thread;

	pthread_create(&thread, NULL, finish, NULL);
	usleep(100000);
	for (int i = 0; !done; i++)
		memset(work, i + getppid(), sizeof work);
	pthread_join(thread, NULL);
}

/* Here it never ends. */
static void livelock(void)
{
	pthread_t thread;
	int seen;

	pthread_create(&thread, NULL, finish, NULL);
	usleep(100000);
	seen = done;
	pthread_join(thread, NULL);
	for (; !seen; seen = !done)
		memset(work, getppid(), sizeof work);
}

static void midnight(void)
{
	const time_t day = time(NULL) / 86400;

	sleep(2);
	assert(time(NULL) / 86400 == day);
}

int main(int argc, char **argv)
{
	assert(argc == 2);
	(!strcmp(argv[1], "spin") ? spin : !strcmp(argv[1], "livelock") ? livelock : midnight)();
}
