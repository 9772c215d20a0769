/* O_ASYNC: SIGIO, or the signal of F_SETSIG with its reason, to a process, a thread or a group. */
#include "guest.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>

static int io_sig = -1;

/* The next signal of the set within ten seconds; its siginfo. */
static siginfo_t next(int sig)
{
	struct timespec limit = {.tv_sec = 10};
	siginfo_t si;
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, sig);
	CHECK_EQ(sigtimedwait(&set, &si, &limit), sig);
	return si;
}

static void none(int sig)
{
	struct timespec now = {0};
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, sig);
	CHECK_ERR(sigtimedwait(&set, NULL, &now), EAGAIN);
}

static void async(int fd, int owner)
{
	OK(fcntl(fd, F_SETOWN, owner));
	OK(fcntl(fd, F_SETFL, OK(fcntl(fd, F_GETFL)) | O_ASYNC));
}

static void plain(int in, int out)
{
	async(in, getpid());
	CHECK_EQ(fcntl(in, F_GETOWN), getpid());
	none(SIGIO);
	CHECK_EQ(write(out, "x", 1), 1);
	CHECK_EQ(next(SIGIO).si_code, SI_KERNEL);
	OK(fcntl(in, F_SETFL, OK(fcntl(in, F_GETFL)) & ~O_ASYNC));
	char c;
	CHECK_EQ(read(in, &c, 1), 1);
	CHECK_EQ(write(out, "x", 1), 1);
	none(SIGIO);
	CHECK_EQ(read(in, &c, 1), 1);
}

static void with_reason(int in, int out)
{
	OK(fcntl(in, F_SETSIG, io_sig));
	async(in, getpid());
	CHECK_EQ(write(out, "x", 1), 1);
	siginfo_t si = next(io_sig);
	CHECK_EQ(si.si_code, POLL_IN);
	CHECK_EQ(si.si_fd, in);
	CHECK_EQ(si.si_band, POLLIN | POLLRDNORM);
	none(SIGIO);
}

static int work(void *arg)
{
	siginfo_t si;

	(void)arg;
	si = next(SIGIO);
	return si.si_signo == SIGIO ? 0 : 1;
}

static void to_a_group(void)
{
	int s[2];
	pid_t pid;

	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, s));
	pid = OK(fork());
	if (!pid) {
		OK(setpgid(0, 0));
		async(s[0], -getpid());
		CHECK_EQ(write(s[0], "r", 1), 1); /* it may be written to now */
		_exit(work(NULL));
	}
	char c;
	CHECK_EQ(read(s[1], &c, 1), 1);
	CHECK_EQ(write(s[1], "x", 1), 1);
	CHECK_EXIT(pid, 0);
}

int main(void)
{
	struct sigaction dfl = {.sa_handler = SIG_DFL};
	int p[2], s[2];
	sigset_t set;

	io_sig = SIGRTMIN + 3;
	sigemptyset(&set);
	sigaddset(&set, SIGIO);
	sigaddset(&set, io_sig);
	OK(sigaction(SIGIO, &dfl, NULL));
	OK(sigprocmask(SIG_BLOCK, &set, NULL));
	OK(pipe(p));
	plain(p[0], p[1]);
	with_reason(p[0], p[1]);
	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, s));
	plain(s[0], s[1]);
	with_reason(s[0], s[1]);
	to_a_group();
	/* A regular file has no such thing. */
	int on = 1, f = OK(open("/proc/self/exe", O_RDONLY));
	CHECK_ERR(ioctl(f, FIOASYNC, &on), ENOTTY);
	return guest_ok();
}
