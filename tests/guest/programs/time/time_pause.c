/*
 * Programs learn by the clock how long something takes, doing it ever more often: with PAUSEs, which take time, and with what only
 * computes, until a microsecond has passed. And waiting with PAUSEs between two looks ends.
 */
#include "guest.h"

#include <sys/time.h>
#include <x86intrin.h>

static volatile int flag;
static volatile sig_atomic_t rung;

static void handler(int sig)
{
	rung = 1;
}

static __attribute__((noinline)) void delay(unsigned n)
{
	while (n--)
		_mm_pause();
}

/* Several in one pass are followed at once as well: one trap for each would take minutes here. */
static __attribute__((noinline)) unsigned unrolled(unsigned n)
{
	unsigned i;

	for (i = 0; i < n; i++) {
		_mm_pause();
		_mm_pause();
		_mm_pause();
	}
	return i;
}

/* As .NET does at its start: as many more as are missing, judged by those so far. */
static double ns_of_a_pause(int64_t measured_ns)
{
	const int64_t start = mono_ns();
	int64_t n = 0, took = 0, more = 5;

	while (took < measured_ns) {
		delay((unsigned)more);
		n += more;
		took = mono_ns() - start;
		more = took > 0 ? n * (measured_ns - took) / took + 1 : 5;
		if (more < 5)
			more = 5;
	}
	return (double)took / (double)n;
}

/* How often it was done, in the end. */
static int calibrate(void)
{
	volatile int sum = 0;
	int64_t took;
	int n = 8;

	do {
		n *= 2;
		took = mono_ns();
		for (int i = 0; i < n; i++)
			sum += i;
		took = mono_ns() - took;
	} while (took <= 1000);
	return n;
}

static void *is_busy(void *arg)
{
	while (!flag)
		getppid();
	return NULL;
}

static void *sets_late(void *arg)
{
	nap_ms(20);
	flag = 1;
	return NULL;
}

int main(void)
{
	int64_t start, once, tenfold;
	pthread_t t;

	for (int i = 0; i < 8; i++)
		CHECK(ns_of_a_pause(1000 << i) > 0.5);

	for (int i = 0; i < 20; i++)
		CHECK(calibrate() <= 1 << 16);
	t = thread(is_busy, NULL); /* the same while others could run */
	for (int i = 0; i < 20; i++)
		CHECK(calibrate() <= 1 << 16);
	flag = 1;
	join(t);
	flag = 0;

	/* Natively one measurement may include a preemption, so the shortest of several counts. */
	once = INT64_MAX;
	for (int i = 0; i < (native() ? 20 : 1); i++) {
		int64_t took;

		start = mono_ns();
		delay(10000);
		took = mono_ns() - start;
		once = took < once ? took : once;
	}
	start = mono_ns();
	delay(100000);
	tenfold = mono_ns() - start;
	CHECK(once > 5000 && tenfold > 3 * once);
	start = mono_ns();
	CHECK(unrolled(300000) == 300000);
	CHECK(mono_ns() - start > (native() ? 3 * once : 6 * NS_PER_MS)); /* some CPUs pause for only ten cycles */

	/* It ends though it changes something in each round, and never looks at the clock. */
	on_signal(SIGALRM, handler, 0);
	OK(setitimer(ITIMER_REAL, &(struct itimerval){.it_value.tv_usec = 1000}, NULL));
	for (volatile int n = 0; !rung; n++)
		delay(100);

	start = mono_ns();
	t = thread(sets_late, NULL);
	while (!flag)
		delay(30);
	CHECK(mono_ns() - start > 10 * NS_PER_MS);
	join(t);
	return guest_ok();
}
