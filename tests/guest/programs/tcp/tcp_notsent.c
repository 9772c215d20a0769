/* TCP_NOTSENT_LOWAT bounds what waits for the window: for writers, and at half of it for poll. */
#include "sock.h"

#include <linux/sockios.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>

enum { LOWAT = 16384, SEGMENT = 65536 };
static char big[4 << 20];

static void nobody_reads(void)
{
	struct epoll_event ev = {.events = EPOLLOUT | EPOLLET};
	int sv[2], notsent, ep = OK(epoll_create1(0));

	tcp_pair(sv);
	set_int(sv[0], IPPROTO_TCP, TCP_NOTSENT_LOWAT, LOWAT);
	do {
		while (send(sv[0], big, sizeof big, MSG_DONTWAIT) > 0)
			;
		CHECK_EQ(errno, EAGAIN);
	} while (poll_one(sv[0], POLLOUT, 100));
	OK(ioctl(sv[0], SIOCOUTQNSD, &notsent));
	CHECK(notsent >= LOWAT / 2 && notsent <= LOWAT + SEGMENT);

	set_int(sv[0], IPPROTO_TCP, TCP_NOTSENT_LOWAT, notsent + 1);
	CHECK_EQ(poll_one(sv[0], POLLOUT, 0), 0);
	OK(epoll_ctl(ep, EPOLL_CTL_ADD, sv[0], &ev));
	set_int(sv[0], IPPROTO_TCP, TCP_NOTSENT_LOWAT, 2 * notsent + 1);
	CHECK_EQ(epoll_wait(ep, &ev, 1, 1000), 1);
}

/* The least mark stops nobody whose bytes are read. */
static void somebody_reads(void)
{
	int sv[2], status;

	tcp_pair(sv);
	set_int(sv[0], IPPROTO_TCP, TCP_NOTSENT_LOWAT, 1);
	if (!OK(fork())) {
		recv_all(sv[1], big, sizeof big);
		_exit(0);
	}
	CHECK_EQ(write(sv[0], big, sizeof big), sizeof big);
	OK(wait(&status));
	CHECK_EQ(status, 0);
}

int main(void)
{
	nobody_reads();
	somebody_reads();
	return guest_ok();
}
