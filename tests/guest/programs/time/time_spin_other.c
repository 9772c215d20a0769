/*
 * Reading the clock in a loop must not hold others up, nor cost much more than it does natively: many reads, and a thread that
 * reads while it waits for one that works. Natively nothing is asserted about the time, which is the machine's.
 */
#include "guest.h"

#include <stdatomic.h>

static atomic_bool done;

static void *work(void *arg)
{
	char c = 'x';
	int p[2];

	OK(pipe(p));
	for (int i = 0; i < 5000; i++) {
		CHECK_EQ(write(p[1], &c, 1), 1);
		CHECK_EQ(read(p[0], &c, 1), 1);
	}
	atomic_store(&done, true);
	return arg;
}

int main(void)
{
	int64_t begin = mono_ns(), last = begin;

	for (int i = 0; i < 100000; i++) {
		int64_t now = mono_ns();
		CHECK(now >= last);
		last = now;
	}
	if (!native())
		CHECK(last - begin < 20 * NS_PER_MS);

	begin = mono_ns();
	pthread_t t = thread(work, NULL);
	while (!atomic_load(&done))
		last = mono_ns();
	if (!native())
		CHECK(last - begin < 2000 * NS_PER_MS); /* 10,000 calls of a microsecond, and as many turns of the loop, of 0.1 ms */
	join(t);
	return guest_ok();
}
