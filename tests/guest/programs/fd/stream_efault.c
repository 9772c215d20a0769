/* A reader whose buffer is bad takes nothing out of a pipe or a stream; a datagram is lost, and a number, too. */
#include "sock.h"

#include <sys/eventfd.h>
#include <sys/uio.h>

static char *volatile bad = (char *)8;

static void keeps(int from, int to)
{
	struct iovec v = {bad, 4};
	char buf[8] = "";

	send_all(to, "abcdef", 6);
	CHECK_ERR(read(from, bad, 4), EFAULT);
	CHECK_ERR(readv(from, &v, 1), EFAULT);
	CHECK_EQ(read(from, buf, 2), 2);
	CHECK_ERR(read(from, bad, 100), EFAULT);
	CHECK_EQ(read(from, buf + 2, 6), 4);
	CHECK(strcmp(buf, "abcdef") == 0);
}

static void receives(int from, int to)
{
	struct iovec v = {bad, 4};
	struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1};
	char buf[8] = "";

	keeps(from, to);
	send_all(to, "abcdef", 6);
	CHECK_ERR(recv(from, bad, 4, 0), EFAULT);
	CHECK_ERR(recv(from, bad, 4, MSG_PEEK), EFAULT);
	CHECK_ERR(recvmsg(from, &m, 0), EFAULT);
	CHECK_EQ(recv(from, buf, 3, MSG_PEEK), 3);
	CHECK_EQ(recv(from, buf, 8, 0), 6);
	CHECK(strcmp(buf, "abcdef") == 0);
}

int main(void)
{
	int p[2], fd;
	uint64_t n;
	char buf[8];

	OK(pipe(p));
	keeps(p[0], p[1]);
	CHECK_EQ(write(p[1], "abc", 3), 3);
	CHECK_ERR(vmsplice(p[0], &(struct iovec){bad, 3}, 1, 0), EFAULT);
	CHECK_EQ(read(p[0], buf, 8), 3);
	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, p));
	receives(p[0], p[1]);
	tcp_pair(p);
	receives(p[0], p[1]);
	CHECK_EQ(write(p[1], "abc", 3), 3);
	CHECK_EQ(recv(p[0], bad, 3, MSG_TRUNC), 3); /* thrown away: no buffer is needed */

	OK(socketpair(AF_UNIX, SOCK_DGRAM, 0, p));
	CHECK_EQ(send(p[0], "abc", 3, 0), 3);
	CHECK_ERR(recv(p[1], bad, 3, 0), EFAULT);
	CHECK_ERR(recv(p[1], buf, 3, MSG_DONTWAIT), EAGAIN);
	fd = OK(eventfd(5, EFD_NONBLOCK));
	CHECK_ERR(read(fd, bad, 8), EFAULT);
	CHECK_ERR(read(fd, &n, 8), EAGAIN);
	return guest_ok();
}
