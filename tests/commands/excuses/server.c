/* A server with a race and an overflow. With an argument it then exits with 0. */
#include <limits.h>
#include <pthread.h>
#include <unistd.h>

static int total = INT_MAX;

static void *work(void *arg)
{
	total++;
	return arg;
}

int main(int argc, char **argv)
{
	pthread_t a, b;

	pthread_create(&a, NULL, work, NULL);
	pthread_create(&b, NULL, work, NULL);
	pthread_join(a, NULL);
	pthread_join(b, NULL);
	return argc > 1 ? 0 : pause();
}
