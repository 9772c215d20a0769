/* naps HOW WAIT_NS SPAN_MS [SLACK_NS]: counts the waits that fit into the span. */
#define _GNU_SOURCE
#include <poll.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>

static const long second_ns = 1000000000;

static long now_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	return t.tv_sec * second_ns + t.tv_nsec;
}

int main(int argc, char **argv)
{
	const long wait_ns = strtol(argv[2], NULL, 10), end_ns = now_ns() + strtol(argv[3], NULL, 10) * 1000000;
	long rounds = 0;
	sem_t never;

	sem_init(&never, 0, 0);
	if (argc > 4)
		prctl(PR_SET_TIMERSLACK, strtol(argv[4], NULL, 10));
	for (long at_ns; (at_ns = now_ns() + wait_ns) < end_ns; rounds++) {
		const struct timespec span = {0, wait_ns}, at = {at_ns / second_ns, at_ns % second_ns};

		if (!strcmp(argv[1], "sleep"))
			nanosleep(&span, NULL);
		else if (!strcmp(argv[1], "absolute"))
			clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &at, NULL);
		else if (!strcmp(argv[1], "poll"))
			ppoll(NULL, 0, &span, NULL);
		else if (!strcmp(argv[1], "ready")) /* it never waits or is empty, so -throttle leaves it alone */
			ppoll(&(struct pollfd){.fd = 1, .events = POLLOUT}, 1, &span, NULL);
		else
			sem_timedwait(&never, &at);
	}
	printf("rounds %ld\n", rounds);
	return 0;
}
