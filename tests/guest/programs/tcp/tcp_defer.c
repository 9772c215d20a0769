/* TCP_DEFER_ACCEPT: a connection is there when data is, or once the time is over; TCP_LINGER2; SIOCOUTQNSD. */
#include "sock.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <time.h>

static int deferring(int s, uint16_t *port)
{
	int l = tcp_listener(5, port);

	set_int(l, IPPROTO_TCP, TCP_DEFER_ACCEPT, s);
	return l;
}

static void deferred(void)
{
	uint16_t port;
	int l = deferring(1, &port), quiet = tcp_connect(port), c = tcp_connect(port), s;
	struct timespec from, to;
	char b;

	clock_gettime(CLOCK_MONOTONIC, &from);
	CHECK_EQ(poll_one(quiet, POLLOUT, 0), POLLOUT); /* the client knows nothing of it */
	CHECK_EQ(poll_one(l, POLLIN, 100), 0);
	CHECK_EQ(write(c, "x", 1), 1);
	s = OK(accept(l, NULL, NULL));
	CHECK_EQ(read(s, &b, 1), 1);
	OK(close(s));
	s = OK(accept(l, NULL, NULL));
	clock_gettime(CLOCK_MONOTONIC, &to);
	CHECK(to.tv_sec * 1000 + to.tv_nsec / 1000000 - from.tv_sec * 1000 - from.tv_nsec / 1000000 >= 900);
	OK(close(s));
	CHECK_EQ(read(quiet, &b, 1), 0);
	OK(close(c));

	/* An end is as good as data. */
	c = tcp_connect(port);
	OK(close(c));
	s = OK(accept(l, NULL, NULL));
	CHECK_EQ(read(s, &b, 1), 0);
	OK(close(s));
	OK(close(l));
	OK(close(quiet));
}

/* The listener goes: who says nothing hears nothing. */
static void listener_goes(void)
{
	uint16_t port;
	int l = deferring(30, &port), c = tcp_connect(port);
	char b;

	OK(close(l));
	CHECK_EQ(poll_one(c, POLLIN, 100), 0);
	CHECK_EQ(write(c, "x", 1), 1);
	CHECK_ERR(read(c, &b, 1), ECONNRESET);
	OK(close(c));
}

/* Seconds are kept as rounds of retransmission. */
static void kept(int opt, int set, int get)
{
	int s = OK(socket(AF_INET, SOCK_STREAM, 0));

	set_int(s, IPPROTO_TCP, opt, set);
	CHECK_EQ(get_int(s, IPPROTO_TCP, opt), get);
	OK(close(s));
}

int main(void)
{
	int sv[2], n = -1;
	char b;

	deferred();
	listener_goes();
	kept(TCP_DEFER_ACCEPT, 0, 0);
	kept(TCP_DEFER_ACCEPT, 1, 1);
	kept(TCP_DEFER_ACCEPT, 5, 7);
	kept(TCP_DEFER_ACCEPT, 100, 127);
	kept(TCP_DEFER_ACCEPT, -1, 0);
	kept(TCP_LINGER2, 0, 60);
	kept(TCP_LINGER2, 5, 5);
	kept(TCP_LINGER2, 200, 120);
	kept(TCP_LINGER2, -7, -1);

	tcp_pair(sv);
	OK(ioctl(sv[0], SIOCOUTQNSD, &n));
	CHECK_EQ(n, 0);
	/* Half closed by close() is not closed; with TCP_LINGER2 below 0 it is. */
	set_int(sv[0], IPPROTO_TCP, TCP_LINGER2, -1);
	OK(close(sv[0]));
	CHECK_EQ(poll_one(sv[1], POLLHUP, 2000), POLLHUP | POLLERR);
	CHECK_ERR(send(sv[1], "x", 1, MSG_NOSIGNAL), EPIPE);
	CHECK_EQ(read(sv[1], &b, 1), 0);
	return guest_ok();
}
