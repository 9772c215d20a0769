/* A start-up of syscalls, then two threads whose order shows in the output. */
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

static volatile unsigned long order;

__attribute__((noinline)) void add(unsigned long digit)
{
	order = order * 10 + digit;
}

static void *work(void *digit)
{
	for (int i = 0; i < 4; i++)
		add((unsigned long)digit);
	return NULL;
}

int main(void)
{
	pthread_t other;

	for (int i = 0; i < 200; i++)
		usleep(10);
	pthread_create(&other, NULL, work, (void *)1);
	work((void *)2);
	pthread_join(other, NULL);
	printf("%lu\n", order);
	return 0;
}
