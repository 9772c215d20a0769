/* shared_site MILLIONS: a loop first computes for so many iterations, and later waits for another thread. */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static volatile int done;
static volatile long rounds;

static void *finish(void *unused)
{
	usleep(20000);
	done = 1;
	return unused;
}

__attribute__((noinline)) static void loop(long left, long step)
{
	for (; left && !done; left -= step)
		rounds++;
}

int main(int argc, char **argv)
{
	pthread_t thread;

	if (argc != 2 || pthread_create(&thread, NULL, finish, NULL))
		return 2;
	loop(strtol(argv[1], NULL, 10) * 1000000, 1);
	usleep(1000);
	loop(1, 0);
	puts("ok");
	return pthread_join(thread, NULL);
}
