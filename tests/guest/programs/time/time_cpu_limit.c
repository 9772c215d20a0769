/* RLIMIT_CPU: SIGXCPU at the soft limit, death at the hard one. */
#include "guest.h"

#include <sys/resource.h>

static volatile sig_atomic_t told;

static void on_limit(int sig)
{
	told += sig == SIGXCPU;
}

int main(void)
{
	struct rlimit r = {1, 2};
	struct timespec t;
	int status;

	if (fork() == 0) {
		signal(SIGXCPU, on_limit);
		OK(setrlimit(RLIMIT_CPU, &r));
		while (!told)
			clock_gettime(CLOCK_MONOTONIC, &t);
		OK(getrlimit(RLIMIT_CPU, &r));
		CHECK_EQ(r.rlim_cur, 2); /* for the next signal */
		for (;;)
			clock_gettime(CLOCK_MONOTONIC, &t);
	}
	OK(wait(&status));
	CHECK(WIFSIGNALED(status));
	CHECK_EQ(WTERMSIG(status), SIGKILL);
	return guest_ok();
}
