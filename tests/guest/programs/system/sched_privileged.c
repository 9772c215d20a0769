/* Negative nice values and real-time policies need CAP_SYS_NICE. They are kept, inherited and shown in /proc. */
#include "guest.h"
#include "privilege.h"

#include <sched.h>
#include <sys/resource.h>

struct attr {
	uint32_t size, policy;
	uint64_t flags;
	int32_t nice;
	uint32_t priority;
	uint64_t runtime, deadline, period;
};

enum { PRIORITY = 18, NICE = 19, RT_PRIORITY = 40, POLICY = 41 }; /* fields of proc_pid_stat(5) */
enum { IOPRIO_REALTIME = 1 << 13 };

static long stat_field(int n)
{
	char text[1024], *at;

	slurp("/proc/self/stat", text, sizeof text);
	at = strrchr(text, ')');
	for (int i = 2; i < n && at; i++)
		at = strchr(at + 1, ' ');
	CHECK(at);
	return at ? strtol(at, NULL, 10) : 0;
}

static int set_policy(int policy, int priority)
{
	return sched_setscheduler(0, policy, &(struct sched_param){priority});
}

static void has_policy(void *policy)
{
	CHECK_EQ(sched_getscheduler(0), *(int *)policy);
}

static void unprivileged(void *arg)
{
	OK(setrlimit(RLIMIT_NICE, &(struct rlimit){0, 0}));
	OK(setrlimit(RLIMIT_RTPRIO, &(struct rlimit){0, 0}));
	drop_root();
	CHECK_ERR(setpriority(PRIO_PROCESS, 0, -20), EACCES);
	CHECK_ERR(set_policy(SCHED_FIFO, 1), EPERM);
	CHECK_ERR(syscall(SYS_ioprio_set, 1, 0, IOPRIO_REALTIME), EPERM);
	OK(set_policy(SCHED_IDLE | SCHED_RESET_ON_FORK, 0));
	CHECK_EXIT(child(has_policy, &(int){SCHED_IDLE}), 0); /* only real-time policies are reset */
	CHECK_EQ(stat_field(POLICY), SCHED_IDLE);
	CHECK_ERR(set_policy(SCHED_OTHER | SCHED_RESET_ON_FORK, 0), EPERM);
}

static void realtime(void *arg)
{
	/* A cgroup without real-time bandwidth refuses it to root too. */
	if (set_policy(SCHED_FIFO, 7) < 0 && errno == EPERM && native())
		return;
	CHECK_EQ(stat_field(POLICY), SCHED_FIFO);
	CHECK_EQ(stat_field(RT_PRIORITY), 7);
	CHECK_EQ(stat_field(PRIORITY), -8);
	CHECK_EXIT(child(has_policy, &(int){SCHED_FIFO}), 0);
	OK(set_policy(SCHED_RR | SCHED_RESET_ON_FORK, 3));
	CHECK_EXIT(child(has_policy, &(int){SCHED_OTHER}), 0);
}

static void deadline(void *arg)
{
	struct attr a = {.size = sizeof a, .policy = SCHED_DEADLINE, .runtime = 30000000, .deadline = 20000000};

	CHECK_ERR(syscall(SYS_sched_setattr, 0, &a, 0), EINVAL);
	a.runtime = 5000000;
	/* The host may have no bandwidth left, or restrict the affinity. */
	if (syscall(SYS_sched_setattr, 0, &a, 0) < 0 && (errno == EPERM || errno == EBUSY) && native())
		return;
	OK(syscall(SYS_sched_getattr, 0, &a, sizeof a, 0));
	CHECK(a.policy == SCHED_DEADLINE && a.runtime == 5000000 && a.deadline == 20000000 && a.period == 20000000);
	CHECK_EQ(stat_field(PRIORITY), -101);
	CHECK_ERR(fork(), EAGAIN);
}

int main(void)
{
	CHECK_EXIT(child(unprivileged, NULL), 0);
	if (!has_cap(CAP_SYS_NICE))
		return guest_ok();
	CHECK_EXIT(child(realtime, NULL), 0);
	CHECK_EXIT(child(deadline, NULL), 0);
	OK(setpriority(PRIO_PROCESS, 0, -5));
	CHECK_EQ(stat_field(NICE), -5);
	CHECK_EQ(stat_field(PRIORITY), 15);
	OK(syscall(SYS_ioprio_set, 1, 0, IOPRIO_REALTIME));
	CHECK_EQ(syscall(SYS_ioprio_get, 1, 0), IOPRIO_REALTIME);
	return guest_ok();
}
