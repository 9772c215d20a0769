/*
 * A lone thread loops until a signal says that it has used so much CPU time.
 * Arguments: spin|count|ignore|block prof|process|once|thread|worker|exited|pending|limit MILLISECONDS
 */
#define _GNU_SOURCE
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/times.h>
#include <time.h>
#include <unistd.h>

static volatile sig_atomic_t done;

static void on_signal(int sig)
{
	done = sig;
}

static int start_timer(clockid_t clock, struct sigevent *event, long ms, bool repeats)
{
	const struct timespec period = {ms / 1000, ms % 1000 * 1000000};
	timer_t timer;

	return timer_create(clock, event, &timer) ||
	       timer_settime(timer, 0, &(struct itimerspec){repeats ? period : (struct timespec){0}, period}, NULL);
}

static long worker_ms;

/* The main thread would ignore this signal. */
static void *await_timer(void *kind)
{
	struct sigevent event = {.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGURG, ._sigev_un._tid = gettid()};
	sigset_t all;

	sigfillset(&all);
	pthread_sigmask(SIG_BLOCK, &all, NULL);
	if (start_timer(CLOCK_PROCESS_CPUTIME_ID, &event, worker_ms, true))
		exit(2);
	if (!strcmp(kind, "pending") && !raise(SIGURG))
		pause();
	if (!strcmp(kind, "worker"))
		done = sigwaitinfo(&all, NULL);
	return NULL;
}

static int arm(char *kind, long ms)
{
	const struct timeval period = {ms / 1000, ms % 1000 * 1000};
	struct sigevent event = {.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGPROF, ._sigev_un._tid = gettid()};
	pthread_t worker;

	worker_ms = ms;
	if (!strcmp(kind, "worker") || !strcmp(kind, "exited") || !strcmp(kind, "pending"))
		return pthread_create(&worker, NULL, await_timer, kind);
	if (!strcmp(kind, "prof"))
		return setitimer(ITIMER_PROF, &(struct itimerval){period, period}, NULL);
	if (!strcmp(kind, "limit"))
		return setrlimit(RLIMIT_CPU, &(struct rlimit){ms / 1000, ms / 1000 + 1});
	if (!strcmp(kind, "thread"))
		return start_timer(CLOCK_THREAD_CPUTIME_ID, &event, ms, true);
	event.sigev_notify = SIGEV_SIGNAL;
	return start_timer(CLOCK_PROCESS_CPUTIME_ID, &event, ms, !strcmp(kind, "process"));
}

int main(int argc, char **argv)
{
	const clock_t began = times(NULL);
	unsigned long rounds = 0;
	sigset_t all;

	signal(SIGPROF, on_signal);
	signal(SIGXCPU, on_signal);
	if (argc != 4 || arm(argv[2], strtol(argv[3], NULL, 10)))
		return 2;
	sigfillset(&all);
	if (!strcmp(argv[1], "block"))
		sigprocmask(SIG_BLOCK, &all, NULL);
	if (!strcmp(argv[1], "ignore"))
		signal(SIGPROF, SIG_IGN);
	if (!strcmp(argv[1], "count"))
		while (!done)
			rounds++;
	while (!done)
		continue;
	printf("ok after %ld ms of CPU time, %ld ticks and %lu rounds\n", clock() / (CLOCKS_PER_SEC / 1000),
	       times(NULL) - began, rounds);
	return 0;
}
