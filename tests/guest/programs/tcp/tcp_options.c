/* Socket options that programs set and read back; unknown ones are refused. */
#include "sock.h"

/* TCP_INQ: each recvmsg says what is left. */
static void inq(void)
{
	union {
		struct cmsghdr head;
		char room[CMSG_SPACE(sizeof(int))];
	} u;
	char b[4];
	struct iovec v = {b, sizeof b};
	const int left[] = {7, 3, 1, 1}; /* the end counts as one */
	int sv[2], n, one = 1;

	tcp_pair(sv);
	CHECK_ERR(setsockopt(sv[1], IPPROTO_TCP, TCP_INQ, &(int){2}, sizeof n), EINVAL);
	OK(setsockopt(sv[1], IPPROTO_TCP, TCP_INQ, &one, sizeof one));
	CHECK_EQ(get_int(sv[1], IPPROTO_TCP, TCP_INQ), 1);
	CHECK_EQ(write(sv[0], "0123456789", 10), 10);
	OK(close(sv[0]));
	CHECK_EQ(poll_one(sv[1], POLLRDHUP, 2000), POLLRDHUP);
	for (int i = 0; i < 4; i++) {
		struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1, .msg_control = &u, .msg_controllen = sizeof u};
		OK((int)recvmsg(sv[1], &m, 0));
		CHECK_EQ(m.msg_controllen, sizeof u);
		CHECK(u.head.cmsg_level == IPPROTO_TCP && u.head.cmsg_type == TCP_CM_INQ);
		memcpy(&n, CMSG_DATA(&u.head), sizeof n);
		CHECK_EQ(n, left[i]);
	}
	OK(close(sv[1]));
}

int main(void)
{
	int sv[2];
	uint16_t port;

	tcp_pair(sv);
	CHECK_EQ(get_int(sv[0], SOL_SOCKET, SO_TYPE), SOCK_STREAM);
	CHECK_EQ(get_int(sv[0], SOL_SOCKET, SO_DOMAIN), AF_INET);
	CHECK_EQ(get_int(sv[0], SOL_SOCKET, SO_PROTOCOL), IPPROTO_TCP);
	CHECK_EQ(get_int(sv[0], SOL_SOCKET, SO_INCOMING_NAPI_ID), 0);
	CHECK_EQ(get_int(sv[0], IPPROTO_TCP, TCP_NODELAY), 0);
	set_int(sv[0], IPPROTO_TCP, TCP_NODELAY, 1);
	CHECK_EQ(get_int(sv[0], IPPROTO_TCP, TCP_NODELAY), 1);
	set_int(sv[0], SOL_SOCKET, SO_KEEPALIVE, 1);
	CHECK_EQ(get_int(sv[0], SOL_SOCKET, SO_KEEPALIVE), 1);
	set_int(sv[0], IPPROTO_TCP, TCP_KEEPIDLE, 33);
	set_int(sv[0], IPPROTO_TCP, TCP_KEEPINTVL, 5);
	set_int(sv[0], IPPROTO_TCP, TCP_KEEPCNT, 3);
	CHECK_EQ(get_int(sv[0], IPPROTO_TCP, TCP_KEEPIDLE), 33);
	set_int(sv[0], IPPROTO_TCP, TCP_USER_TIMEOUT, 1000);
	CHECK_EQ(get_int(sv[0], IPPROTO_TCP, TCP_USER_TIMEOUT), 1000);
	set_int(sv[0], SOL_SOCKET, SO_RCVBUF, 20000);
	CHECK_EQ(get_int(sv[0], SOL_SOCKET, SO_RCVBUF), 40000); /* Linux doubles it */
	set_int(sv[0], SOL_SOCKET, SO_SNDBUF, 20000);
	CHECK_EQ(get_int(sv[0], SOL_SOCKET, SO_SNDBUF), 40000);
	set_int(sv[0], IPPROTO_IP, IP_TOS, 0x10);
	struct linger lg;
	socklen_t len = sizeof lg;
	OK(getsockopt(sv[0], SOL_SOCKET, SO_LINGER, &lg, &len));
	CHECK_EQ(lg.l_onoff, 0);
	struct tcp_info ti;
	len = sizeof ti;
	OK(getsockopt(sv[0], IPPROTO_TCP, TCP_INFO, &ti, &len));
	CHECK_EQ(ti.tcpi_state, TCP_ESTABLISHED);

	int l = tcp_listener(1, &port);
	CHECK_EQ(get_int(l, SOL_SOCKET, SO_ACCEPTCONN), 1);
	set_int(l, SOL_SOCKET, SO_REUSEPORT, 1);
	int v = 0;
	CHECK_ERR(getsockopt(l, SOL_SOCKET, 9999, &v, &(socklen_t){4}), ENOPROTOOPT);
	CHECK_ERR(setsockopt(l, SOL_SOCKET, 9999, &v, 4), ENOPROTOOPT);
	CHECK_ERR(setsockopt(l, SOL_SOCKET, SO_REUSEADDR, &v, 2), EINVAL);
	CHECK_ERR(setsockopt(0, SOL_SOCKET, SO_REUSEADDR, &v, 4), ENOTSOCK);

	inq();
	CHECK_ERR(socket(AF_INET, SOCK_STREAM, IPPROTO_UDP), EPROTONOSUPPORT);
	CHECK_ERR(socket(AF_INET, 99, 0), EINVAL);
	CHECK_ERR(socket(250, SOCK_STREAM, 0), EAFNOSUPPORT);
	return guest_ok();
}
