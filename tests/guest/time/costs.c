/* costs MODE: prints the time that something took, in microseconds. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static int64_t us_of(clockid_t clock)
{
	struct timespec t;

	clock_gettime(clock, &t);
	return t.tv_sec * INT64_C(1000000) + t.tv_nsec / 1000;
}

static void must(int ok)
{
	if (!ok)
		exit(2);
}

static void syscalls(long n)
{
	while (n--)
		getppid();
}

static void cpu_clock_reads(long n)
{
	while (n--)
		clock();
}

static void write_times(int flags, int sync, long n)
{
	const int fd = open("data", O_WRONLY | O_CREAT | flags, 0644);

	while (n--)
		must(write(fd, "x", 1) == 1 && (!sync || !fsync(fd)));
}

static void writes(long n)
{
	write_times(0, 0, n);
}

static void syncs(long n)
{
	write_times(0, 1, n);
}

static void sync_writes(long n)
{
	write_times(O_DSYNC, 0, n);
}

static void ignore(int sig)
{
	(void)sig;
}

static void signalled_syncs(long n)
{
	const struct itimerval often = {{0, 700}, {0, 700}};

	sigaction(SIGALRM, &(struct sigaction){.sa_handler = ignore}, NULL);
	setitimer(ITIMER_REAL, &often, NULL);
	syncs(n);
}

static void *sync_once(void *arg)
{
	syncs(1);
	return arg;
}

static void parallel_syncs(long n)
{
	pthread_t t[8];

	must(n <= 8);
	for (long i = 0; i < n; i++)
		must(!pthread_create(&t[i], NULL, sync_once, NULL));
	for (long i = 0; i < n; i++)
		pthread_join(t[i], NULL);
}

/* Bursts of syscalls, with pauses in which the backlog drains. */
static void bursts(long n)
{
	while (n--) {
		syscalls(1000);
		usleep(10000);
	}
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		void (*run)(long n);
	} modes[] = {
		{"syscalls", syscalls},
		{"cpu-clock-reads", cpu_clock_reads},
		{"writes", writes},
		{"syncs", syncs},
		{"sync-writes", sync_writes},
		{"signalled-syncs", signalled_syncs},
		{"parallel-syncs", parallel_syncs},
		{"bursts", bursts},
	};

	if (getenv("ALARM"))
		alarm(3600);
	for (size_t i = 0; argc == 3 && i < sizeof modes / sizeof *modes; i++) {
		if (strcmp(argv[1], modes[i].name) != 0)
			continue;
		const int64_t began = us_of(CLOCK_MONOTONIC);

		modes[i].run(strtol(argv[2], NULL, 10));
		printf("took %lld\n", (long long)(us_of(CLOCK_MONOTONIC) - began));
		return 0;
	}
	return 2;
}
