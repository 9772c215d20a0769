/* A reader must come between the two stores of the first of ten like writers. */
#include <pthread.h>
#include <stdlib.h>

enum { WRITERS = 10 };
static volatile int configured, port;

static void *configure(void *arg)
{
	configured = 1;
	port = 8080;
	return arg;
}

static void *client(void *arg)
{
	if (configured && !port)
		abort();
	return arg;
}

int main(void)
{
	pthread_t t[WRITERS + 1];

	for (int i = 0; i <= WRITERS; i++)
		pthread_create(t + i, NULL, i < WRITERS ? configure : client, NULL);
	for (int i = 0; i <= WRITERS; i++)
		pthread_join(t[i], NULL);
	return 0;
}
