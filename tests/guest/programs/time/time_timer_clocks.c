/* Absolute and relative timers and sleeps on every clock, and the clocks that have none. */
#include "guest.h"
#include "privilege.h"

#include <sys/resource.h>
#include <sys/timerfd.h>

static void check_timer(clockid_t clock, int flags)
{
	struct sigevent ev = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGUSR1};
	int64_t due = clock_ns(clock) + 30 * NS_PER_MS;
	struct itimerspec spec = {.it_value = timespec_of(flags ? due : 30 * NS_PER_MS)};
	sigset_t set = sigset_of(SIGUSR1);
	timer_t t;

	OK(timer_create(clock, &ev, &t));
	OK(timer_settime(t, flags, &spec, NULL));
	OK(timer_gettime(t, &spec));
	CHECK(spec.it_value.tv_sec == 0 && spec.it_value.tv_nsec <= 30 * NS_PER_MS);
	CHECK_EQ(sigtimedwait(&set, NULL, &(struct timespec){.tv_sec = 20}), SIGUSR1);
	CHECK(clock_ns(clock) >= due);
	OK(timer_delete(t));

	due = clock_ns(clock) + 10 * NS_PER_MS;
	spec.it_value = timespec_of(flags ? due : 10 * NS_PER_MS);
	PT(clock_nanosleep(clock, flags, &spec.it_value, NULL));
	CHECK(clock_ns(clock) >= due && clock_ns(clock) < due + 20 * NS_PER_S);
}

static void check_alarm_clock(clockid_t clock)
{
	struct itimerspec spec = {.it_value.tv_nsec = NS_PER_MS};
	struct timespec now;
	uint64_t count;
	timer_t t;

	if (clock_gettime(clock, &now) < 0) { /* the machine has no real-time clock */
		CHECK_ERR(timer_create(clock, NULL, &t), EOPNOTSUPP);
		PT_ERR(clock_nanosleep(clock, 0, &spec.it_value, NULL), EOPNOTSUPP);
	}
	if (!has_cap(CAP_WAKE_ALARM)) {
		CHECK_ERR(timerfd_create(clock, 0), EPERM);
		return;
	}
	int fd = OK(timerfd_create(clock, 0));
	OK(timerfd_settime(fd, 0, &spec, NULL));
	CHECK_EQ(read(fd, &count, sizeof count), sizeof count);
}

int main(void)
{
	const clockid_t clocks[] = {CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_BOOTTIME, CLOCK_TAI};
	timer_t t;

	block_signal(SIGUSR1);
	for (size_t i = 0; i < sizeof clocks / sizeof *clocks; i++) {
		check_timer(clocks[i], TIMER_ABSTIME);
		check_timer(clocks[i], 0);
	}
	check_alarm_clock(CLOCK_REALTIME_ALARM);
	check_alarm_clock(CLOCK_BOOTTIME_ALARM);
	CHECK_ERR(timer_create(CLOCK_MONOTONIC_RAW, NULL, &t), EOPNOTSUPP);
	CHECK_ERR(timerfd_create(CLOCK_TAI, 0), EINVAL);
	OK(setrlimit(RLIMIT_SIGPENDING, &(struct rlimit){0, 0}));
	CHECK_ERR(timer_create(CLOCK_MONOTONIC, NULL, &t), EAGAIN);
	return guest_ok();
}
