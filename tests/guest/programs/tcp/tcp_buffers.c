/* SO_SNDBUF and SO_RCVBUF bound what can be written to somebody who does not read; reading makes room again. */
#include "sock.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>

enum { SMALL = 16384, LARGE = 200000 }; /* below net.core.wmem_max */

/* Linux doubles the size and counts its own overhead against it, a segment at a time: only the magnitude is promised. */
static void holds_about(int fd, unsigned long queue, int size)
{
	int n;

	OK(ioctl(fd, queue, &n));
	printf("%d bytes in a buffer of %d\n", n, size);
	CHECK(n >= size / 2 && n <= 2 * size + 65536);
}

static void fill(int sndbuf, int rcvbuf)
{
	static char buf[4096];
	uint16_t port;
	int l = tcp_listener(1, &port);
	ssize_t n, total = 0;

	set_int(l, SOL_SOCKET, SO_RCVBUF, rcvbuf); /* before a window is offered */
	int c = tcp_connect(port), s = OK(accept(l, NULL, NULL));
	set_int(c, SOL_SOCKET, SO_SNDBUF, sndbuf);
	do {
		while ((n = send(c, buf, sizeof buf, MSG_DONTWAIT)) > 0)
			total += n;
		CHECK_EQ(errno, EAGAIN);
	} while (poll_one(c, POLLOUT, 500));
	holds_about(c, SIOCOUTQ, sndbuf);
	holds_about(s, SIOCINQ, rcvbuf);
	for (; total > 0; total -= n)
		CHECK((n = read(s, buf, sizeof buf)) > 0);
	CHECK_EQ(total, 0);
	CHECK_EQ(poll_one(c, POLLOUT, -1), POLLOUT);
}

int main(void)
{
	fill(SMALL, LARGE);
	fill(LARGE, SMALL);
	return guest_ok();
}
