/* A correct program that fails if anything patches its code after it has started a thread. */
#include <pthread.h>
#include <string.h>

static volatile int counter;

static __attribute__((noinline)) int add(int n)
{
	counter += n;
	return counter;
}

static void *idle(void *arg)
{
	return arg;
}

int main(void)
{
	unsigned char before[16];
	pthread_t thread;

	memcpy(before, (void *)add, sizeof before);
	pthread_create(&thread, NULL, idle, NULL);
	pthread_join(thread, NULL);
	return memcmp(before, (void *)add, sizeof before) ? 1 : add(0);
}
