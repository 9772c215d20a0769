/* Tests that depend on the clock, and healthy ones. The argument names one. */
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#ifndef EXPIRES
#define EXPIRES 0
#endif

static long now_ms(clockid_t clock)
{
	struct timespec t;

	clock_gettime(clock, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static bool millisecond(void)
{
	const long created = now_ms(CLOCK_REALTIME);

	return now_ms(CLOCK_REALTIME) == created; /* the later read */
}

static bool monotonic(void)
{
	const long created = now_ms(CLOCK_MONOTONIC);

	return now_ms(CLOCK_MONOTONIC) == created;
}

static bool second(void)
{
	const time_t created = time(NULL);

	return time(NULL) == created;
}

static void *open_file(void *done)
{
	close(open("/dev/null", O_RDONLY));
	atomic_store((atomic_bool *)done, true);
	return NULL;
}

static bool io(void)
{
	static atomic_bool done;
	pthread_t thread;

	pthread_create(&thread, NULL, open_file, &done);
	usleep(1000);
	return atomic_load(&done);
}

/* Healthy: it has a wide margin. */
static bool loop(void)
{
	const long start = now_ms(CLOCK_REALTIME);

	for (int i = 0; i < 100000; i++)
		now_ms(CLOCK_REALTIME);
	return now_ms(CLOCK_REALTIME) - start < 50;
}

/* Healthy too, but each line looks like a new test. */
static bool logs(void)
{
	const long start = now_ms(CLOCK_REALTIME);

	for (int i = 0; i < 300; i++)
		dprintf(STDOUT_FILENO, "%ld\n", now_ms(CLOCK_REALTIME));
	return now_ms(CLOCK_REALTIME) - start < 50;
}

static bool suite(void)
{
	for (int i = 0; i < 300; i++)
		dprintf(STDOUT_FILENO, "%s %d\n", millisecond() ? "same" : "turned", i);
	return true;
}

static struct tm today(void)
{
	return *gmtime(&(time_t){time(NULL)});
}

static bool hour(void)
{
	return today().tm_hour != 23;
}

static bool leap(void)
{
	const struct tm tm = today();

	return tm.tm_mon != 1 || tm.tm_mday != 29;
}

static bool midnight(void)
{
	return (time(NULL) + 1) % 86400 > 1;
}

static bool expiry(void)
{
	return time(NULL) < EXPIRES;
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		bool (*passes)(void);
	} tests[] = {{"millisecond", millisecond},
		     {"monotonic", monotonic},
		     {"second", second},
		     {"io", io},
		     {"loop", loop},
		     {"logs", logs},
		     {"suite", suite},
		     {"hour", hour},
		     {"leap", leap},
		     {"midnight", midnight},
		     {"expiry", expiry}};

	for (size_t i = 0; argc == 2 && i < sizeof tests / sizeof *tests; i++)
		if (!strcmp(argv[1], tests[i].name) && tests[i].passes())
			return 0;
	puts("the test has failed");
	return 1;
}
