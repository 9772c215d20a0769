#include "tracer/core/host_signals.h"

#include "base/mem.h"
#include "tracer/core/notify.h"

#include <sys/time.h>

struct host_signals host_signals;

enum { TICK_MS = 10 };

static void on_signal(int sig, siginfo_t *info, void *uc)
{
	(void)info;
	if (sig == SIGALRM)
		host_signals.ticks++;
	else if (sig != SIGCHLD)
		host_signals.told_to_stop = 1;
	host_signals.attention = 1;
	notify_fixup(uc);
}

int sim_ticks(void)
{
	return host_signals.ticks;
}

static const int sigs[] = {SIGCHLD, SIGALRM, SIGINT, SIGTERM, SIGHUP};

void sim_hold_signals(bool hold)
{
	sigset_t set;

	sigemptyset(&set);
	for (size_t i = 0; i < ARRAY_LEN(sigs); i++)
		sigaddset(&set, sigs[i]);
	sigprocmask(hold ? SIG_BLOCK : SIG_UNBLOCK, &set, NULL);
}

/* While every stop is waited for, a SIGCHLD for it would only cost time (do_notify_parent_cldstop() in kernel/signal.c). */
void signal_stops(bool on)
{
	struct sigaction sa = {.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO | (on ? 0 : SA_NOCLDSTOP)};

	sigaction(SIGCHLD, &sa, NULL);
}

void take_signals(void)
{
	struct sigaction sa = {.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO};
	struct itimerval it = {.it_value.tv_usec = TICK_MS * 1000, .it_interval.tv_usec = TICK_MS * 1000};

	for (size_t i = 0; i < ARRAY_LEN(sigs); i++)
		sigaction(sigs[i], &sa, NULL);
	setitimer(ITIMER_REAL, &it, NULL);
}
