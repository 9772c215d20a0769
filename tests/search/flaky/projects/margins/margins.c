/* margins NAME: tests that sleep, and fail if they wake up too late. */
#include <assert.h>
#include <signal.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static long now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static long oversleep_ms(long ms)
{
	const long start = now_ms();

	usleep(ms * 1000);
	return now_ms() - start - ms;
}

static void check(long sleep_ms, long margin_ms)
{
	const long late_ms = oversleep_ms(sleep_ms);

	assert(late_ms < margin_ms);
}

int main(int argc, char **argv)
{
	const char *name = argv[1];

	if (!strcmp(name, "crash"))
		return oversleep_ms(100) < 100 ? 0 : raise(SIGSEGV);
	if (!strcmp(name, "third")) {
		for (int pass = 1; pass <= 4; pass++)
			check(100, pass == 3 ? 20 : 100);
		return 0;
	}
	check(100, strcmp(name, "tight") ? 100 : 20);
	if (!strcmp(name, "short"))
		check(15, 20);
	if (!strcmp(name, "hidden")) {
		const long before = now_ms();

		if (now_ms() != before)
			raise(SIGSEGV);
	}
	return 0;
}
