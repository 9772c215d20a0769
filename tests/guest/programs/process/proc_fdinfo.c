/* /proc/PID/fdinfo of each kind of object, and /proc/locks with who waits. */
#include "guest.h"

#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/timerfd.h>

static char text[8192];

static void has(const char *line)
{
	if (!strstr(text, line))
		dprintf(2, "no '%s' in:\n%s", line, text);
	CHECK(strstr(text, line));
}

static void info(int fd, const char *line)
{
	char path[64];

	snprintf(path, sizeof path, "/proc/self/fdinfo/%d", fd);
	slurp(path, text, sizeof text);
	has(line);
}

static void objects(void)
{
	int ep = OK(epoll_create1(0)), ev = OK(eventfd(7, EFD_SEMAPHORE)), tf = OK(timerfd_create(CLOCK_MONOTONIC, 0));
	struct epoll_event e = {.events = EPOLLIN | EPOLLET, .data.u64 = 0x123456789abc};
	struct itimerspec never = {{1, 500}, {0, 0}};
	sigset_t set = sigset_of(SIGINT);
	char line[200];

	OK(epoll_ctl(ep, EPOLL_CTL_ADD, ev, &e));
	snprintf(line, sizeof line, "tfd: %8d events: 80000019 data:     123456789abc  pos:0 ino:", ev);
	info(ep, line);
	info(ev, "eventfd-count:                7\n");
	if (!native() || strstr(text, "eventfd-semaphore:")) /* Linux 6.1 has no such line */
		has("eventfd-semaphore: 1\n");
	OK(timerfd_settime(tf, TFD_TIMER_ABSTIME, &never, NULL));
	info(tf, "clockid: 1\nticks: 0\nsettime flags: 01\nit_value: (0, 0)\nit_interval: (1, 500)\n");
	sigaddset(&set, SIGTERM);
	info(OK(signalfd(-1, &set, 0)), "sigmask:\t0000000000004002\n");
	snprintf(line, sizeof line, "Pid:\t%d\nNSpid:\t%d\n", getpid(), getpid());
	info((int)OK(syscall(SYS_pidfd_open, getpid(), 0)), line);

	int in = OK(inotify_init());
	OK(inotify_add_watch(in, ".", IN_CREATE | IN_CLOSE_WRITE));
	info(in, "inotify wd:1 ino:");
	has(" mask:108 ignored_mask:0 ");
}

static void take(void *arg)
{
	int fd = OK(open("a", O_RDWR));

	OK(flock(fd, LOCK_EX));
	(void)arg;
}

static void locks(void)
{
	int a = file_with("a", "0123456789"), c = OK(open("a", O_RDWR));
	struct flock fl = {.l_type = F_WRLCK, .l_start = 2, .l_len = 3};
	char flocked[200], posix[200], ofd[200], line[300];
	struct stat st;

	OK(fstat(a, &st));
	snprintf(flocked, sizeof flocked, "FLOCK  ADVISORY  WRITE %d %02x:%02x:%ju 0 EOF\n", getpid(), major(st.st_dev), minor(st.st_dev),
		 (uintmax_t)st.st_ino);
	snprintf(posix, sizeof posix, "POSIX  ADVISORY  WRITE %d %02x:%02x:%ju 2 4\n", getpid(), major(st.st_dev), minor(st.st_dev),
		 (uintmax_t)st.st_ino);
	snprintf(ofd, sizeof ofd, "OFDLCK ADVISORY  READ -1 %02x:%02x:%ju 5 EOF\n", major(st.st_dev), minor(st.st_dev),
		 (uintmax_t)st.st_ino);
	OK(flock(a, LOCK_EX));
	OK(fcntl(a, F_SETLK, &fl));
	fl = (struct flock){.l_type = F_RDLCK, .l_start = 5};
	OK(fcntl(c, F_OFD_SETLK, &fl));
	info(a, flocked);
	has(posix);
	CHECK(!strstr(text, ofd));
	info(c, ofd);
	CHECK(!strstr(text, posix));

	pid_t p = child(take, NULL);
	settle();
	slurp("/proc/locks", text, sizeof text);
	has(flocked);
	has(posix);
	has(ofd);
	snprintf(line, sizeof line, "-> FLOCK  ADVISORY  WRITE %d ", p);
	has(line);
	OK(flock(a, LOCK_UN));
	CHECK_EXIT(p, 0);
	slurp("/proc/locks", text, sizeof text);
	CHECK(!strstr(text, flocked));
	CHECK(!strstr(text, line));
}

int main(void)
{
	workdir();
	objects();
	locks();
	return guest_ok();
}
