/* A signal for the process ends the main thread's wait, however busy others are that could take it, too. */
#include "guest.h"

#include <sys/time.h>

static volatile sig_atomic_t here;

static void handler(int sig)
{
	if (gettid() == getpid())
		here++;
}

static void *busy(void *arg)
{
	while (getppid() >= 0)
		;
	return NULL;
}

static void sends(void *arg)
{
	for (int i = 0; i < 50; i++) {
		OK(kill(getppid(), SIGUSR1));
		nap_ms(2);
	}
}

int main(void)
{
	struct itimerval it = {.it_value.tv_usec = 5000, .it_interval.tv_usec = 5000};
	pid_t pid;

	on_signal(SIGALRM, handler, 0);
	on_signal(SIGUSR1, handler, 0);
	thread(busy, NULL);
	thread(busy, NULL);
	OK(setitimer(ITIMER_REAL, &it, NULL));
	while (here < 30)
		CHECK_ERR(pause(), EINTR);
	it = (struct itimerval){0};
	OK(setitimer(ITIMER_REAL, &it, NULL));

	pid = child(sends, NULL);
	for (int st; waitpid(pid, &st, 0) != pid;)
		CHECK_EQ(errno, EINTR);
	CHECK(here > 30);
	return guest_ok();
}
