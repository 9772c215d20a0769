/* Files of /proc that tell of changes can be watched by epoll, as systemd and libmount do; the others cannot. */
#include "guest.h"

#include <sys/epoll.h>

static int watch(int ep, const char *path)
{
	struct epoll_event ev = {.events = EPOLLPRI};
	int fd = OK(open(path, O_RDONLY));

	return epoll_ctl(ep, EPOLL_CTL_ADD, fd, &ev);
}

int main(void)
{
	struct epoll_event ev;
	int ep = OK(epoll_create1(0));

	OK(watch(ep, "/proc/self/mountinfo"));
	OK(watch(ep, "/proc/mounts"));
	OK(watch(ep, "/proc/sys/kernel/hostname"));
	CHECK_EQ(epoll_wait(ep, &ev, 1, 10), 0);
	CHECK_ERR(watch(ep, "/proc/self/stat"), EPERM);
	CHECK_ERR(watch(ep, "/proc/self/maps"), EPERM);
	return guest_ok();
}
