/* A periodic timer counts overruns and continues when its blocked signal turns out to be ignored. */
#include "guest.h"

#include <sys/time.h>

static void await_signal(int sig)
{
	sigset_t set = sigset_of(sig);

	CHECK_EQ(sigtimedwait(&set, NULL, &(struct timespec){.tv_sec = 20}), sig);
}

static timer_t blocked_timer(int sig, int64_t period_ms)
{
	struct sigevent ev = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = sig};
	struct timespec period = timespec_of(period_ms * NS_PER_MS);
	timer_t t;

	block_signal(sig);
	OK(timer_create(CLOCK_MONOTONIC, &ev, &t));
	OK(timer_settime(t, 0, &(struct itimerspec){period, period}, NULL));
	return t;
}

int main(void)
{
	timer_t t = blocked_timer(SIGWINCH, 50);

	nap_ms(260);
	unblock_signal(SIGWINCH);
	block_signal(SIGWINCH);
	CHECK(timer_getoverrun(t) >= 4);
	await_signal(SIGWINCH);
	OK(timer_delete(t));

	signal(SIGALRM, SIG_IGN);
	block_signal(SIGALRM);
	OK(setitimer(ITIMER_REAL, &(struct itimerval){{1, 0}, {0, 1000}}, NULL));
	nap_ms(20);
	unblock_signal(SIGALRM);
	block_signal(SIGALRM);
	await_signal(SIGALRM);

	/* Before Linux 6.13, a timer stops when sigaction discards its signal. */
	if (!native()) {
		blocked_timer(SIGUSR1, 10);
		nap_ms(25);
		signal(SIGUSR1, SIG_IGN);
		signal(SIGUSR1, SIG_DFL);
		await_signal(SIGUSR1);
	}
	return guest_ok();
}
