/* A wait without WEXITED does not count children that have exited. */
#include "guest.h"

#include <sys/syscall.h>

static void exits_later(void *unused)
{
	settle();
}

static void stays(void *unused)
{
	sleep_forever();
}

int main(void)
{
	pid_t dead = child(exits_later, NULL), alive;
	int pidfd = OK(syscall(SYS_pidfd_open, dead, O_NONBLOCK));
	siginfo_t info;

	CHECK_ERR(waitid(P_PID, dead, &info, WSTOPPED), ECHILD); /* blocks until the exit */
	CHECK_ERR(waitid(P_ALL, 0, &info, WCONTINUED), ECHILD);
	CHECK_ERR(waitid(P_PGID, 0, &info, WSTOPPED | WCONTINUED | WNOHANG), ECHILD);
	CHECK_ERR(waitid(P_PIDFD, pidfd, &info, WSTOPPED), ECHILD);

	alive = child(stays, NULL);
	OK(waitid(P_ALL, 0, &info, WSTOPPED | WNOHANG));
	CHECK_EQ(info.si_pid, 0);
	OK(kill(alive, SIGSTOP));
	OK(waitid(P_ALL, 0, &info, WSTOPPED));
	CHECK_EQ(info.si_pid, alive);
	OK(kill(alive, SIGKILL));
	CHECK_ERR(waitid(P_ALL, 0, &info, WSTOPPED), ECHILD);

	CHECK_EXIT(dead, 0);
	CHECK_KILLED(alive, SIGKILL);
	return guest_ok();
}
