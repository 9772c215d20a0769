/* A library with a race: check() aborts if it runs between the two increments of append(). */
#include <stdlib.h>
#include <unistd.h>

enum { ROUNDS = 10, PAUSE_US = 1000 };

static volatile int values, flags;

void append(void);
void check(void);

void append(void)
{
	for (int i = 0; i < ROUNDS; i++) {
		values++;
		flags++;
		usleep(PAUSE_US);
	}
}

void check(void)
{
	for (int i = 0; i < ROUNDS; i++) {
		if (values != flags)
			abort();
		usleep(PAUSE_US);
	}
}
