/* MSG_MORE and TCP_CORK hold back what makes no full segment, for 200 ms at most; TCP_NODELAY and the end let it go. */
#include "sock.h"

#include <sys/ioctl.h>

static char buf[300000];

static int readable(int fd)
{
	int n = -1;

	OK(ioctl(fd, FIONREAD, &n));
	return n;
}

static void more(int from, int to)
{
	CHECK_EQ(send(from, "a", 1, MSG_MORE), 1);
	nap_ms(50);
	CHECK_EQ(readable(to), 0);
	CHECK_EQ(send(from, "b", 1, MSG_MORE), 1);
	CHECK_EQ(send(from, "c", 1, 0), 1);
	CHECK_EQ(poll_one(to, POLLIN, -1), POLLIN);
	CHECK_EQ(read(to, buf, 10), 3);
	/* Nobody comes: it goes out by itself. */
	int64_t start = mono_ns();
	CHECK_EQ(send(from, "d", 1, MSG_MORE), 1);
	CHECK_EQ(read(to, buf, 10), 1);
	CHECK(mono_ns() - start >= 190 * NS_PER_MS);
}

static void corked(int from, int to)
{
	set_int(from, IPPROTO_TCP, TCP_CORK, 1);
	CHECK_EQ(get_int(from, IPPROTO_TCP, TCP_CORK), 1);
	CHECK_EQ(write(from, "ab", 2), 2);
	CHECK_EQ(write(from, "cd", 2), 2);
	nap_ms(50);
	CHECK_EQ(readable(to), 0);
	set_int(from, IPPROTO_TCP, TCP_CORK, 0);
	CHECK_EQ(poll_one(to, POLLIN, -1), POLLIN);
	CHECK_EQ(read(to, buf, 10), 4);
	/* TCP_NODELAY pushes once, and lets the cork be. */
	set_int(from, IPPROTO_TCP, TCP_CORK, 1);
	CHECK_EQ(write(from, "e", 1), 1);
	set_int(from, IPPROTO_TCP, TCP_NODELAY, 1);
	CHECK_EQ(poll_one(to, POLLIN, 100), POLLIN);
	CHECK_EQ(read(to, buf, 10), 1);
	CHECK_EQ(write(from, "f", 1), 1);
	nap_ms(50);
	CHECK_EQ(readable(to), 0);
	set_int(from, IPPROTO_TCP, TCP_NODELAY, 0);
	set_int(from, IPPROTO_TCP, TCP_CORK, 0);
	recv_all(to, buf, 1);
}

/* Full segments are not held. */
static void whole_segments(int from, int to)
{
	set_int(from, IPPROTO_TCP, TCP_CORK, 1);
	send_all(from, buf, sizeof buf);
	nap_ms(50);
	int n = readable(to);
	CHECK(n > 0 && n < (int)sizeof buf);
	set_int(from, IPPROTO_TCP, TCP_CORK, 0);
	recv_all(to, buf, sizeof buf);
}

int main(void)
{
	int sv[2];

	tcp_pair(sv);
	more(sv[0], sv[1]);
	corked(sv[0], sv[1]);
	whole_segments(sv[1], sv[0]);
	/* The end goes out at once, with all before it. */
	set_int(sv[0], IPPROTO_TCP, TCP_CORK, 1);
	CHECK_EQ(write(sv[0], "last", 4), 4);
	OK(shutdown(sv[0], SHUT_WR));
	CHECK_EQ(poll_one(sv[1], POLLIN | POLLRDHUP, 100), POLLIN | POLLRDHUP);
	CHECK_EQ(read(sv[1], buf, 10), 4);
	CHECK_EQ(read(sv[1], buf, 10), 0);
	return guest_ok();
}
