/* IP_RECVERR: that nobody took a datagram waits in the error queue, with the datagram, who said so and where it was sent. */
#include "sock.h"

#include <linux/errqueue.h>

/* A socket, and an address that nobody has. */
static int asking(int family, struct sockaddr_storage *nobody, socklen_t *len)
{
	struct sockaddr_in6 six = {.sin6_family = AF_INET6, .sin6_addr = IN6ADDR_LOOPBACK_INIT};
	struct sockaddr_in four = loopback(0);
	int fd = OK(socket(family, SOCK_DGRAM, 0)), other = OK(socket(family, SOCK_DGRAM, 0));

	memset(nobody, 0, sizeof *nobody);
	*len = family == AF_INET ? sizeof four : sizeof six;
	memcpy(nobody, family == AF_INET ? (void *)&four : (void *)&six, *len);
	OK(bind(other, (struct sockaddr *)nobody, *len));
	OK(getsockname(other, (struct sockaddr *)nobody, len));
	OK(close(other));
	return fd;
}

static void hears(int fd, int family, const char *sent, const struct sockaddr_storage *to, socklen_t len)
{
	char data[3], control[128];
	struct sockaddr_storage name;
	struct iovec v = {data, sizeof data};
	struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1, .msg_name = &name, .msg_namelen = sizeof name, .msg_control = control,
			   .msg_controllen = sizeof control};
	struct sock_extended_err e;
	struct cmsghdr *h;
	bool six = family == AF_INET6;

	ssize_t n = strlen(sent) > sizeof data ? sizeof data : strlen(sent);
	CHECK_EQ(recvmsg(fd, &m, MSG_ERRQUEUE), n);
	CHECK_EQ(memcmp(data, sent, (size_t)n), 0);
	CHECK_EQ(m.msg_flags, MSG_ERRQUEUE | (strlen(sent) > sizeof data ? MSG_TRUNC : 0));
	CHECK_EQ(m.msg_namelen, len);
	CHECK_EQ(memcmp(&name, to, len), 0);
	h = CMSG_FIRSTHDR(&m);
	CHECK(h && h->cmsg_level == (six ? SOL_IPV6 : SOL_IP) && h->cmsg_type == (six ? IPV6_RECVERR : IP_RECVERR));
	memcpy(&e, CMSG_DATA(h), sizeof e);
	CHECK_EQ(e.ee_errno, ECONNREFUSED);
	CHECK_EQ(e.ee_origin, six ? SO_EE_ORIGIN_ICMP6 : SO_EE_ORIGIN_ICMP);
	CHECK_EQ(e.ee_type * 10 + e.ee_code, six ? 14 : 33);
	/* Who said so is the one that it was sent to, without a port. */
	CHECK_EQ(memcmp(CMSG_DATA(h) + sizeof e + 4, (const char *)to + 4, len - 4), 0);
}

static void refused(int family)
{
	struct sockaddr_storage to;
	socklen_t len;
	char c;
	int fd = asking(family, &to, &len);

	CHECK_EQ(sendto(fd, "unheard", 7, 0, (struct sockaddr *)&to, len), 7);
	nap_ms(20);
	CHECK_ERR(recv(fd, &c, 1, MSG_DONTWAIT), EAGAIN); /* not connected, and it has not asked */
	CHECK_EQ(poll_one(fd, 0, 0), 0);
	set_int(fd, family == AF_INET ? IPPROTO_IP : IPPROTO_IPV6, family == AF_INET ? IP_RECVERR : IPV6_RECVERR, 1);
	for (int i = 0; i < 2; i++) {
		CHECK_EQ(sendto(fd, i ? "12" : "first", i ? 2 : 5, 0, (struct sockaddr *)&to, len), i ? 2 : 5);
		CHECK_EQ(poll_one(fd, 0, 1000), POLLERR);
		CHECK_EQ(get_int(fd, SOL_SOCKET, SO_ERROR), ECONNREFUSED);
	}
	CHECK_EQ(poll_one(fd, 0, 0), POLLERR); /* until the queue is empty */
	hears(fd, family, "first", &to, len);
	CHECK_EQ(get_int(fd, SOL_SOCKET, SO_ERROR), ECONNREFUSED); /* of the next one */
	hears(fd, family, "12", &to, len);
	CHECK_ERR(recv(fd, &c, 1, MSG_ERRQUEUE), EAGAIN);
	CHECK_EQ(poll_one(fd, 0, 0), 0);
	CHECK_ERR(recv(fd, &c, 1, MSG_DONTWAIT), EAGAIN);
	OK(close(fd));
}

int main(void)
{
	refused(AF_INET);
	refused(AF_INET6);
	return guest_ok();
}
