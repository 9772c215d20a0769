/* Signals that are pending together are taken together: the handler of the last runs first, each to its end. */
#include "guest.h"

static char order[32];

static void handler(int sig)
{
	size_t n = strlen(order);

	order[n] = (char)('a' + sig - SIGRTMIN);
	getppid(); /* a call, at which a signal that came later could be taken */
	order[n + 1] = ')';
}

static void send_all(pid_t pid)
{
	for (int i = 0; i < 4; i++)
		OK(kill(pid, SIGRTMIN + i));
}

static void waits(void *ready)
{
	sigset_t all, old;

	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, &old);
	tell(*(int *)ready);
	while (!order[0])
		sigsuspend(&old);
	CHECK_EQ(strcmp(order, "d)c)b)a)"), 0);
}

int main(void)
{
	sigset_t set, old;
	int ready[2], status;

	sigemptyset(&set);
	for (int i = 0; i < 4; i++) {
		signal(SIGRTMIN + i, handler);
		sigaddset(&set, SIGRTMIN + i);
	}
	sigprocmask(SIG_BLOCK, &set, &old);
	send_all(getpid());
	sigprocmask(SIG_SETMASK, &old, NULL);
	CHECK_EQ(strcmp(order, "d)c)b)a)"), 0);

	memset(order, 0, sizeof order);
	OK(pipe(ready));
	pid_t pid = child(waits, &ready[1]);
	await(ready[0]);
	OK(kill(pid, SIGSTOP));
	CHECK_EQ(OK(waitpid(pid, &status, WUNTRACED)), pid);
	send_all(pid);
	OK(kill(pid, SIGCONT));
	CHECK_EQ(wait_status(pid), 0);
	return guest_ok();
}
