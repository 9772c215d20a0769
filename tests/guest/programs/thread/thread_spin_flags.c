/* A thread that saves and restores its flags while it waits for a store: the flag by which somebody steps through it is no part of
 * them. */
#include "guest.h"

static volatile int turn;

static uint64_t keep_flags(uint64_t other)
{
	uint64_t flags;

	__asm__ volatile("sub $128, %%rsp\n cmp %1, %1\n pushfq\n mov (%%rsp), %0\n test %1, %1\n popfq\n pushfq\n cmp %0, (%%rsp)\n"
			 "je 1f\n ud2\n 1: pop %0\n add $128, %%rsp"
			 : "=&r"(flags)
			 : "r"(other)
			 : "cc", "memory");
	return flags;
}

static void turn_is(int n)
{
	while (turn != n)
		CHECK(!(keep_flags(1) & 0x100));
	for (int i = 0; i < 1000; i++)
		CHECK(keep_flags(1) & 0x40); /* of the comparison */
}

static void *other(void *arg)
{
	for (int i = 1; i < 6; i += 2) {
		turn_is(i);
		turn++;
	}
	return NULL;
}

int main(void)
{
	pthread_t t;

	PT(pthread_create(&t, NULL, other, NULL));
	for (int i = 0; i < 6; i += 2) {
		turn_is(i);
		turn++;
	}
	PT(pthread_join(t, NULL));
	return guest_ok();
}
