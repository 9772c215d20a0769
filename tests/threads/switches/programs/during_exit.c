/* A detached thread runs between the teardown and the exit of the process. */
#include <pthread.h>
#include <stdlib.h>
static volatile int torn_down;
static void *flusher(void *a)
{
	if (torn_down)
		abort();
	return a;
}
int main(void)
{
	pthread_t t;
	pthread_create(&t, 0, flusher, 0);
	pthread_detach(t);
	torn_down = 1; /* the thread may still run between here and the end of the process */
	return 0;
}
