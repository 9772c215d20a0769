/*
 * One bug for each dimension of a search that needs no node: bugs DIMENSION. -DEDITED adds output, work and time that
 * leave the bug in, and -DFIXED removes it.
 */
#include <fcntl.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#ifndef EDITED
#define EDITED 0
#endif
#ifndef FIXED
#define FIXED 0
#endif

static long now_ms(clockid_t clock)
{
	struct timespec t;

	clock_gettime(clock, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static volatile int total;

static void *add(void *arg)
{
	if (FIXED)
		__atomic_fetch_add(&total, 1, __ATOMIC_SEQ_CST);
	else
		total = total + 1;
	return arg;
}

static bool switches(void)
{
	pthread_t a, b;

	pthread_create(&a, NULL, add, NULL);
	pthread_create(&b, NULL, add, NULL);
	pthread_join(a, NULL);
	pthread_join(b, NULL);
	return total == 2;
}

static bool stalls(void)
{
	const long start = now_ms(CLOCK_MONOTONIC);
	const int wait_ms = EDITED ? 180 : 20;

	usleep(wait_ms * 1000);
	return FIXED || now_ms(CLOCK_MONOTONIC) - start < 2L * wait_ms;
}

static bool ticks(void)
{
	const long created = now_ms(CLOCK_REALTIME) / 1000;

	return FIXED || now_ms(CLOCK_REALTIME) / 1000 == created;
}

static bool dates(void)
{
	const time_t now = time(NULL);
	const struct tm *day = gmtime(&now);

	return FIXED || day->tm_mon != 1 || day->tm_mday != 29 || day->tm_hour != 12;
}

static bool costs(void)
{
	const int fd = open("log", O_WRONLY | O_CREAT, 0600);
	const long start = now_ms(CLOCK_MONOTONIC);

	for (int i = 0; i < 100; i++)
		if (write(fd, "x", 1) != 1 || (!FIXED && fsync(fd)))
			return false;
	return now_ms(CLOCK_MONOTONIC) - start < 5;
}

static bool cpus(void)
{
	return FIXED || sysconf(_SC_NPROCESSORS_ONLN) < 4;
}

static bool policy(void)
{
	unsigned char id[2] = {0};

	return getrandom(id, sizeof id, 0) == sizeof id && (FIXED || id[EDITED] >= 40);
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		bool (*passes)(void);
	} bugs[] = {{"switches", switches}, {"stalls", stalls}, {"ticks", ticks},  {"dates", dates},
		    {"costs", costs},       {"cpus", cpus},     {"policy", policy}};

	fputs("starting\n", stderr);
	for (int i = 0; i < 3 * EDITED; i++) {
		fprintf(stderr, "%ld: loading\n", now_ms(CLOCK_REALTIME));
		usleep(700000);
	}
	for (size_t i = 0; argc == 2 && i < sizeof bugs / sizeof *bugs; i++)
		if (!strcmp(argv[1], bugs[i].name))
			return bugs[i].passes() ? 0 : (puts("the check has failed"), 1);
	return 2;
}
