/* The first run of the new thread races with main(). It needs no switch between syscalls, and fails with -sched fifo.
 */
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

static volatile int listening, missed;

static void *announce(void *arg)
{
	missed = !listening; /* mark: announce */
	return arg;
}

int main(void)
{
	pthread_t thread;

	pthread_create(&thread, NULL, announce, NULL);
	for (int i = 0; i < 2; i++)
		if (write(1, "starting\n", 9) < 0)
			return 2;
	listening = 1;
	pthread_join(thread, NULL);
	if (missed)
		puts("the announcement came before the listener");
	return missed;
}
