/* MSG_ZEROCOPY: sends are numbered, and the error queue says which of them are done. */
#include "sock.h"

#include <linux/errqueue.h>

/* The numbers of a notice; errno when there is none. */
static int notice(int fd, bool six, uint32_t *first, uint32_t *last)
{
	char control[128];
	struct msghdr m = {.msg_control = control, .msg_controllen = sizeof control};
	struct sock_extended_err e;
	struct cmsghdr *h;

	if (recvmsg(fd, &m, MSG_ERRQUEUE) == -1)
		return errno;
	CHECK(m.msg_flags & MSG_ERRQUEUE);
	h = CMSG_FIRSTHDR(&m);
	CHECK(h && h->cmsg_level == (six ? SOL_IPV6 : SOL_IP));
	CHECK_EQ(h->cmsg_type, six ? IPV6_RECVERR : IP_RECVERR);
	memcpy(&e, CMSG_DATA(h), sizeof e);
	CHECK_EQ(e.ee_errno, 0);
	CHECK_EQ(e.ee_origin, SO_EE_ORIGIN_ZEROCOPY);
	CHECK_EQ(e.ee_code, SO_EE_CODE_ZEROCOPY_COPIED); /* on a loopback device, too */
	*first = e.ee_info;
	*last = e.ee_data;
	return 0;
}

/* All notices up to that number, in order. */
static void heard_of(int fd, bool six, uint32_t from, uint32_t upto)
{
	uint32_t first, last;

	while (from <= upto) {
		CHECK(poll_one(fd, 0, -1) & POLLERR);
		CHECK_EQ(notice(fd, six, &first, &last), 0);
		CHECK_EQ(first, from);
		from = last + 1;
	}
	CHECK_EQ(from, upto + 1);
	CHECK_EQ(notice(fd, six, &first, &last), EAGAIN);
	CHECK_EQ(poll_one(fd, 0, 0), 0);
	CHECK_EQ(get_int(fd, SOL_SOCKET, SO_ERROR), 0);
}

static void stream(void)
{
	char buf[64];
	int sv[2];

	tcp_pair(sv);
	CHECK_EQ(send(sv[0], "a", 1, MSG_ZEROCOPY), 1); /* not asked for: an ordinary send */
	recv_all(sv[1], buf, 1);
	CHECK_EQ(poll_one(sv[0], 0, 50), 0);
	CHECK_ERR(setsockopt(sv[0], SOL_SOCKET, SO_ZEROCOPY, &(int){2}, sizeof(int)), EINVAL);
	set_int(sv[0], SOL_SOCKET, SO_ZEROCOPY, 1);
	CHECK_EQ(get_int(sv[0], SOL_SOCKET, SO_ZEROCOPY), 1);
	for (int i = 0; i < 3; i++)
		CHECK_EQ(send(sv[0], "some bytes", 10, MSG_ZEROCOPY), 10);
	CHECK_EQ(send(sv[0], "!", 1, 0), 1);
	recv_all(sv[1], buf, 31);
	heard_of(sv[0], false, 0, 2);
	CHECK_EQ(send(sv[0], "x", 1, MSG_ZEROCOPY), 1);
	recv_all(sv[1], buf, 1);
	heard_of(sv[0], false, 3, 3);
}

static void datagrams(void)
{
	struct sockaddr_in6 a = {.sin6_family = AF_INET6, .sin6_addr = IN6ADDR_LOOPBACK_INIT};
	int r = OK(socket(AF_INET6, SOCK_DGRAM, 0)), s = OK(socket(AF_INET6, SOCK_DGRAM, 0));
	char buf[64];

	OK(bind(r, (struct sockaddr *)&a, sizeof a));
	a.sin6_port = htons(port_of(r));
	OK(connect(s, (struct sockaddr *)&a, sizeof a));
	set_int(s, SOL_SOCKET, SO_ZEROCOPY, 1);
	CHECK_EQ(send(s, "one", 3, MSG_ZEROCOPY), 3);
	CHECK_EQ(recv(r, buf, sizeof buf, 0), 3);
	heard_of(s, true, 0, 0);
}

int main(void)
{
	int u[2];

	stream();
	datagrams();
	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, u));
	CHECK_ERR(setsockopt(u[0], SOL_SOCKET, SO_ZEROCOPY, &(int){1}, sizeof(int)), EOPNOTSUPP);
	return guest_ok();
}
