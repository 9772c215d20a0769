/*
 * late MODE MS: a test that allows its worker MS milliseconds.
 *   sleep    sleeps for that long
 *   poll     sleeps for 20 ms at a time
 *   signals  like sleep, but signals the worker meanwhile, as Go's runtime does
 *   join     sleeps, and then waits for the worker; it is correct
 *   racy     like sleep, and the same check also fails if the two threads lose an update
 */
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static volatile int done, count;

static void ignore(int sig)
{
}

static void *work(void *arg)
{
	count = count + 1;
	usleep(1000);
	done = 1; /* mark: work */
	return arg;
}

int main(int argc, char **argv)
{
	const char *mode = argv[1];
	const long ms = strtol(argv[2], NULL, 10);
	pthread_t worker;

	signal(SIGURG, ignore);
	pthread_create(&worker, NULL, work, NULL);
	if (!strcmp(mode, "racy"))
		count = count + 1;
	if (!strcmp(mode, "signals")) {
		usleep(2000);
		pthread_kill(worker, SIGURG);
	}
	if (strcmp(mode, "poll") != 0)
		usleep(ms * 1000);
	for (long waited = 0; !strcmp(mode, "poll") && !done && waited < ms; waited += 20)
		usleep(20000);
	if (!strcmp(mode, "join"))
		pthread_join(worker, NULL);
	if (done && count == 1 + !strcmp(mode, "racy"))
		return 0;
	puts("the worker has not finished");
	return 1;
}
