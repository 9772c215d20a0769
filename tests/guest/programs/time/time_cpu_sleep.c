/* clock_nanosleep on CPU clocks: of the own process, of another thread, of another process; and of who uses none any more. */
#include "guest.h"

static void handler(int sig)
{
}

static void *works(void *arg)
{
	while (getppid() >= 0)
		;
	return NULL;
}

static void works_alone(void *arg)
{
	works(NULL);
}

static void sleeps_on(clockid_t id)
{
	struct timespec t = timespec_of(30 * NS_PER_MS);
	int64_t start = clock_ns(id);

	PT(clock_nanosleep(id, 0, &t, NULL));
	CHECK(clock_ns(id) - start >= 30 * NS_PER_MS);
	t = timespec_of(clock_ns(id) + 20 * NS_PER_MS);
	PT(clock_nanosleep(id, TIMER_ABSTIME, &t, NULL));
	CHECK(clock_ns(id) >= t.tv_sec * NS_PER_S + t.tv_nsec);
}

/* Nobody uses CPU time, so only a signal ends it. */
static void never_ends(clockid_t id)
{
	struct timespec t = timespec_of(10 * NS_PER_S), left = {0};

	on_signal(SIGALRM, handler, SA_RESTART);
	alarm(1);
	PT_ERR(clock_nanosleep(id, 0, &t, &left), EINTR);
	CHECK(left.tv_sec >= 8 && left.tv_sec <= 10);
}

int main(void)
{
	struct timespec t = timespec_of(NS_PER_MS);
	clockid_t id;
	pid_t pid;

	PT_ERR(clock_nanosleep(CLOCK_THREAD_CPUTIME_ID, 0, &t, NULL), EINVAL);
	PT(pthread_getcpuclockid(pthread_self(), &id));
	PT_ERR(clock_nanosleep(id, 0, &t, NULL), EINVAL);
	never_ends(CLOCK_PROCESS_CPUTIME_ID);

	pid = child(works_alone, NULL);
	PT(clock_getcpuclockid(pid, &id));
	sleeps_on(id);
	OK(kill(pid, SIGKILL));
	OK(waitid(P_PID, (id_t)pid, &(siginfo_t){0}, WEXITED | WNOWAIT));
	never_ends(id);
	CHECK_KILLED(pid, SIGKILL);
	PT_ERR(clock_nanosleep(id, 0, &t, NULL), EINVAL);

	PT(pthread_getcpuclockid(thread(works, NULL), &id));
	sleeps_on(id);
	sleeps_on(CLOCK_PROCESS_CPUTIME_ID);
	return guest_ok();
}
