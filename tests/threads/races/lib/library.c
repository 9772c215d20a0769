/* The shared library of library.c: sells one ticket twice, far from any system call. */
#include <stdatomic.h>

#ifdef FIXED
static atomic_int left = 1;
#else
static volatile int left = 1;
#endif
static _Thread_local volatile unsigned mixed;

static void price(unsigned rounds)
{
	for (unsigned i = 0; i < rounds; i++)
		mixed = mixed * 31 + i;
}

int buy(void)
{
	price(1000);
#ifdef FIXED
	int seen = 1;
	return atomic_compare_exchange_strong(&left, &seen, 0);
#else
	if (left != 1)
		return 0;
	price(500);
	left = 0;
	return 1;
#endif
}
