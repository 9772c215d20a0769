/* compute MILLIONS: a computation without a call while another thread could run; not a wait, however long it takes. */
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static unsigned long long table[1024];

static void *other(void *arg)
{
	for (int i = 0; i < 20; i++)
		usleep(300);
	return arg;
}

int main(int argc, char **argv)
{
	unsigned long rounds = (argc > 1 ? strtoul(argv[1], NULL, 0) : 1) * 1000000;
	unsigned long long x = 88172645463325252ull;
	pthread_t t;

	pthread_create(&t, NULL, other, NULL);
	for (int k = 0; k < 3; k++) {
		for (unsigned long i = 0; i < (k ? 20000000 : rounds); i++) {
			x ^= x << 13;
			x ^= x >> 7;
			x ^= x << 17;
			table[x & 1023] += x;
		}
		usleep(1);
	}
	pthread_join(t, NULL);
	x = 0;
	for (int i = 0; i < 1024; i++)
		x = x * 31 + table[i];
	printf("ok %llx\n", x);
	return 0;
}
