/* stores MODE: spin loops whose general registers do not show their whole state. */
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static volatile struct {
	int flag, neighbour;
} shared __attribute__((aligned(8)));

/* It prints in which of eight states the loop was stopped. */
static void *rotate_byte(void *arg)
{
	static unsigned char byte = 1;

	__asm__ volatile("1: rolb %0; cmpl $0, %1; je 1b" : "+m"(byte) : "m"(shared.flag));
	printf("state %u\n", byte);
	return arg;
}

static void *rotate_vector(void *arg)
{
	int __attribute__((vector_size(16))) v = {1, 2, 3, 4};

	__asm__ volatile("1: pshufd $0x39, %0, %0; cmpl $0, %1; je 1b" : "+x"(v) : "m"(shared.flag));
	printf("state %d\n", v[0]);
	return arg;
}

static void *end_loop(void *arg)
{
	usleep(10);
	shared.flag = 1;
	return arg;
}

static void *write_neighbour(void *second)
{
	while (!shared.flag)
		shared.neighbour = second != NULL;
	return NULL;
}

/* The waiting loop changes its semaphore and restores it. */
static void *alternate(void *second)
{
	static atomic_int semaphore[2] = {1, 0}, rounds;
	const int me = second != NULL;

	for (;;) {
		unsigned char last;

		while (atomic_fetch_sub(&semaphore[me], 1) <= 0)
			semaphore[me]++;
		__asm__ volatile("incl %1; cmpl $50, %1; sete %0" : "=q"(last), "+m"(rounds));
		if (last)
			exit(0);
		semaphore[!me]++;
	}
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		void *(*first)(void *), *(*second)(void *);
	} modes[] = {
		{"byte", rotate_byte, end_loop},
		{"vector", rotate_vector, end_loop},
		{"neighbour", write_neighbour, write_neighbour},
		{"semaphore", alternate, alternate},
	};
	pthread_t t;

	for (size_t i = 0; argc == 2 && i < sizeof modes / sizeof *modes; i++)
		if (!strcmp(argv[1], modes[i].name))
			return pthread_create(&t, NULL, modes[i].second, &t) || modes[i].first(NULL);
	return 2;
}
