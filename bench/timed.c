/*
 * timed RUNS COMMAND...: runs the command that often and prints the fastest run's nanoseconds and the largest memory of
 * one of its processes, in kB. The fastest: other load only ever makes a run slower.
 * With CPU_TIME=1 in the environment, the time is the CPU time of the command and of all processes that it waits for.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static int64_t now(void)
{
	struct timespec ts;
	struct rusage ru;

	if (getenv("CPU_TIME")) {
		getrusage(RUSAGE_CHILDREN, &ru);
		return (ru.ru_utime.tv_sec + ru.ru_stime.tv_sec) * INT64_C(1000000000) +
		       (ru.ru_utime.tv_usec + ru.ru_stime.tv_usec) * 1000;
	}
	clock_gettime(CLOCK_MONOTONIC, &ts);
	return ts.tv_sec * INT64_C(1000000000) + ts.tv_nsec;
}

int main(int argc, char **argv)
{
	int runs = argc > 2 ? atoi(argv[1]) : 0, status;
	int64_t best = INT64_MAX, took;
	struct rusage ru;

	if (runs <= 0)
		return 2;
	while (runs--) {
		int64_t start = now();
		pid_t pid = fork();
		if (pid == 0) {
			int null = open("/dev/null", O_RDWR);
			dup2(null, 0);
			dup2(null, 1);
			execvp(argv[2], argv + 2);
			_exit(127);
		}
		if (waitpid(pid, &status, 0) != pid || status != 0) {
			fprintf(stderr, "timed: %s ended with status 0x%x\n", argv[2], status);
			return 1;
		}
		took = now() - start;
		if (took < best)
			best = took;
	}
	getrusage(RUSAGE_CHILDREN, &ru);
	printf("%lld %ld\n", (long long)best, ru.ru_maxrss);
	return 0;
}
