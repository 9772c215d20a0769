/* kcmp: whether two descriptors mean one open file, what processes share, and an order that does not change. */
#include "guest.h"

#include <linux/kcmp.h>
#include <sched.h>
#include <sys/syscall.h>

static long compare(pid_t a, pid_t b, int type, int fd_a, int fd_b)
{
	return syscall(SYS_kcmp, a, b, type, fd_a, fd_b);
}

static void waits(void *arg)
{
	sleep_forever();
}

int main(void)
{
	int one = OK(open("/dev/null", O_RDONLY)), same = OK(dup(one)), other = OK(open("/dev/null", O_RDONLY));
	pid_t me = getpid(), pid = child(waits, NULL);

	CHECK_EQ(compare(me, me, KCMP_FILE, one, same), 0);
	CHECK_EQ(compare(me, pid, KCMP_FILE, one, same), 0);
	CHECK_EQ(compare(me, me, KCMP_FILE, one, other) + compare(me, me, KCMP_FILE, other, one), 1 + 2);
	CHECK_ERR(compare(me, me, KCMP_FILE, one, 999), EBADF);
	for (int type = KCMP_VM; type <= KCMP_SIGHAND; type++) {
		CHECK_EQ(compare(me, me, type, 0, 0), 0);
		CHECK_EQ(compare(me, pid, type, 0, 0) + compare(pid, me, type, 0, 0), 1 + 2);
	}
	OK(kill(pid, SIGKILL));
	CHECK_KILLED(pid, SIGKILL);
	CHECK_ERR(compare(me, pid, KCMP_VM, 0, 0), ESRCH);
	return guest_ok();
}
