/* stores toggle|neighbour: spin loops that store to memory, and whose registers do not show it. */
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static volatile struct {
	int flag, neighbour;
} shared __attribute__((aligned(8)));

/* The byte tells in which of eight states the loop was stopped. */
static void *toggle(void *arg)
{
	static unsigned char byte = 1;

	__asm__ volatile("1: rolb %0; cmpl $0, %1; je 1b" : "+m"(byte) : "m"(shared.flag));
	printf("byte %u\n", byte);
	return arg;
}

static void *write_neighbour(void *arg)
{
	while (!shared.flag)
		shared.neighbour = arg != NULL;
	return arg;
}

int main(int argc, char **argv)
{
	const int toggles = argc > 1 && !strcmp(argv[1], "toggle");
	pthread_t t;

	if (pthread_create(&t, NULL, toggles ? toggle : write_neighbour, &t))
		return 2;
	if (!toggles)
		write_neighbour(NULL);
	usleep(10);
	shared.flag = 1;
	return pthread_join(t, NULL);
}
