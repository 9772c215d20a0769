/* Multicast and broadcast over the loopback interface: memberships, sources, who gets what, and from where. */
#include "sock.h"

#include <net/if.h>

enum { GROUP = 0xef010203, OTHER = 0xef010204 };

static struct sockaddr_in at(uint32_t ip, uint16_t port)
{
	return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(ip)};
}

static int bound(uint32_t ip, uint16_t port)
{
	struct sockaddr_in a = at(ip, port);
	int fd = OK(socket(AF_INET, SOCK_DGRAM, 0));

	set_int(fd, SOL_SOCKET, SO_REUSEADDR, 1);
	OK(bind(fd, (struct sockaddr *)&a, sizeof a));
	return fd;
}

static int member(int fd, int what, uint32_t group)
{
	struct ip_mreq r = {{htonl(group)}, {htonl(INADDR_LOOPBACK)}};

	return setsockopt(fd, IPPROTO_IP, what, &r, sizeof r);
}

static int with_source(int fd, int what, uint32_t source)
{
	struct ip_mreq_source r = {{htonl(GROUP)}, {htonl(INADDR_LOOPBACK)}, {htonl(source)}};

	return setsockopt(fd, IPPROTO_IP, what, &r, sizeof r);
}

static ssize_t say(int fd, const char *text, uint32_t ip, uint16_t port)
{
	struct sockaddr_in a = at(ip, port);

	return sendto(fd, text, strlen(text), 0, (struct sockaddr *)&a, sizeof a);
}

/* What waits at a socket: text, or "" for nothing. */
static void hears(int line, int fd, const char *text)
{
	char buf[16] = "";
	ssize_t n = recv(fd, buf, sizeof buf - 1, MSG_DONTWAIT);

	if (n < 0)
		CHECK(errno == EAGAIN);
	if (strcmp(buf, text)) {
		dprintf(2, "line %d: heard '%s', not '%s'\n", line, buf, text);
		_exit(1);
	}
}
#define HEARS(fd, text) hears(__LINE__, fd, text)

static void memberships(int a, int s, uint16_t port)
{
	struct ip_mreqn n = {.imr_multiaddr.s_addr = htonl(OTHER), .imr_ifindex = 1};

	CHECK_ERR(member(a, IP_ADD_MEMBERSHIP, 0x7f000001), EINVAL);
	CHECK_ERR(member(a, IP_DROP_MEMBERSHIP, GROUP), EADDRNOTAVAIL);
	OK(member(a, IP_ADD_MEMBERSHIP, GROUP));
	CHECK_ERR(member(a, IP_ADD_MEMBERSHIP, GROUP), EADDRINUSE);
	OK(setsockopt(a, IPPROTO_IP, IP_ADD_MEMBERSHIP, &n, sizeof n));
	OK(setsockopt(a, IPPROTO_IP, IP_DROP_MEMBERSHIP, &n, sizeof n));
	n.imr_ifindex = 77;
	CHECK_ERR(setsockopt(a, IPPROTO_IP, IP_ADD_MEMBERSHIP, &n, sizeof n), ENODEV);
	CHECK_ERR(setsockopt(s, IPPROTO_IP, IP_MULTICAST_IF, &n, 3), EINVAL);
	n = (struct ip_mreqn){.imr_address.s_addr = htonl(0xcb007107)}; /* nobody's */
	CHECK_ERR(setsockopt(s, IPPROTO_IP, IP_MULTICAST_IF, &n, sizeof n), EADDRNOTAVAIL);
	n.imr_address.s_addr = htonl(INADDR_LOOPBACK);
	OK(setsockopt(s, IPPROTO_IP, IP_MULTICAST_IF, &n, sizeof n));
	CHECK_EQ(get_int(s, IPPROTO_IP, IP_MULTICAST_IF), (int)htonl(INADDR_LOOPBACK));
	CHECK_EQ(say(s, "none", OTHER, port), 4); /* nobody is told that nobody hears it */
}

static void everybody_hears(int a, int b, int s, uint16_t port)
{
	set_int(b, IPPROTO_IP, IP_MULTICAST_ALL, 0);
	CHECK_EQ(say(s, "a", GROUP, port), 1);
	nap_ms(20);
	HEARS(a, "a");
	HEARS(b, ""); /* it has not joined */
	set_int(b, IPPROTO_IP, IP_MULTICAST_ALL, 1);
	CHECK_EQ(say(s, "all", GROUP, port), 3);
	nap_ms(20);
	HEARS(a, "all");
	HEARS(b, "all"); /* the machine has joined */
	set_int(b, IPPROTO_IP, IP_MULTICAST_ALL, 0);
	OK(member(b, IP_ADD_MEMBERSHIP, GROUP));
	set_int(s, IPPROTO_IP, IP_MULTICAST_LOOP, 0); /* no difference on this interface */
	CHECK_EQ(say(s, "both", GROUP, port), 4);
	nap_ms(20);
	HEARS(a, "both");
	HEARS(b, "both");
	HEARS(b, "");
}

static void sources(int b, int s, uint16_t port)
{
	OK(with_source(b, IP_BLOCK_SOURCE, INADDR_LOOPBACK));
	CHECK_ERR(with_source(b, IP_BLOCK_SOURCE, INADDR_LOOPBACK), EADDRNOTAVAIL);
	CHECK_ERR(with_source(b, IP_ADD_SOURCE_MEMBERSHIP, INADDR_LOOPBACK), EINVAL);
	CHECK_EQ(say(s, "no", GROUP, port), 2);
	nap_ms(20);
	HEARS(b, "");
	OK(with_source(b, IP_UNBLOCK_SOURCE, INADDR_LOOPBACK));
	OK(member(b, IP_DROP_MEMBERSHIP, GROUP));
	OK(with_source(b, IP_ADD_SOURCE_MEMBERSHIP, INADDR_LOOPBACK + 1));
	CHECK_EQ(say(s, "no", GROUP, port), 2);
	nap_ms(20);
	HEARS(b, "");
	OK(with_source(b, IP_ADD_SOURCE_MEMBERSHIP, INADDR_LOOPBACK));
	CHECK_EQ(say(s, "yes", GROUP, port), 3);
	nap_ms(20);
	HEARS(b, "yes");
	OK(with_source(b, IP_DROP_SOURCE_MEMBERSHIP, INADDR_LOOPBACK));
	OK(with_source(b, IP_DROP_SOURCE_MEMBERSHIP, INADDR_LOOPBACK + 1)); /* the last one: the group is left */
	CHECK_ERR(member(b, IP_DROP_MEMBERSHIP, GROUP), EADDRNOTAVAIL);
}

/* The protocol-independent forms of RFC 3678, and the address that a datagram was sent to. */
static void where_to(int s, uint16_t port)
{
	struct group_req r = {.gr_interface = if_nametoindex("lo")};
	char buf[16], control[128];
	struct iovec v = {buf, sizeof buf};
	struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
	struct in_pktinfo info = {0};
	struct sockaddr_in to = at(GROUP, port);
	int fd = bound(GROUP, port);

	memcpy(&r.gr_group, &to, sizeof to);
	OK(setsockopt(fd, IPPROTO_IP, MCAST_JOIN_GROUP, &r, sizeof r));
	set_int(fd, IPPROTO_IP, IP_PKTINFO, 1);
	set_int(fd, IPPROTO_IP, IP_RECVTTL, 1);
	set_int(s, IPPROTO_IP, IP_MULTICAST_TTL, 3);
	CHECK_EQ(say(s, "x", GROUP, port), 1);
	CHECK_EQ(recvmsg(fd, &m, 0), 1);
	for (struct cmsghdr *h = CMSG_FIRSTHDR(&m); h; h = CMSG_NXTHDR(&m, h)) {
		if (h->cmsg_type == IP_PKTINFO)
			memcpy(&info, CMSG_DATA(h), sizeof info);
		if (h->cmsg_type == IP_TTL)
			CHECK_EQ(*(int *)CMSG_DATA(h), 3);
	}
	CHECK_EQ(info.ipi_ifindex, 1);
	CHECK_EQ(ntohl(info.ipi_addr.s_addr), GROUP);
	CHECK_EQ(ntohl(info.ipi_spec_dst.s_addr), INADDR_LOOPBACK);
	OK(setsockopt(fd, IPPROTO_IP, MCAST_LEAVE_GROUP, &r, sizeof r));
	OK(close(fd));
}

static void broadcasts(int any, int s, uint16_t port)
{
	int there = bound(0x7fffffff, port), here = bound(INADDR_LOOPBACK, port);
	struct sockaddr_in a = at(0x7fffffff, port);

	CHECK_ERR(say(s, "x", 0x7fffffff, port), EACCES);
	CHECK_ERR(connect(s, (struct sockaddr *)&a, sizeof a), EACCES);
	set_int(s, SOL_SOCKET, SO_BROADCAST, 1);
	CHECK_EQ(say(s, "all", 0x7fffffff, port), 3);
	nap_ms(20);
	HEARS(any, "all");
	HEARS(there, "all");
	HEARS(here, "");
	/* A connected socket sends there, and hears no answer from elsewhere. */
	OK(connect(s, (struct sockaddr *)&a, sizeof a));
	CHECK_EQ(send(s, "more", 4, 0), 4);
	nap_ms(20);
	HEARS(any, "more");
	OK(close(there));
	OK(close(here));
}

static void six(void)
{
	struct ipv6_mreq r = {.ipv6mr_interface = if_nametoindex("lo")};
	int fd = OK(socket(AF_INET6, SOCK_DGRAM, 0));

	CHECK_ERR(setsockopt(fd, IPPROTO_IPV6, IPV6_JOIN_GROUP, &r, sizeof r), EINVAL);
	OK(inet_pton(AF_INET6, "ff02::1234", &r.ipv6mr_multiaddr));
	OK(setsockopt(fd, IPPROTO_IPV6, IPV6_JOIN_GROUP, &r, sizeof r));
	CHECK_ERR(setsockopt(fd, IPPROTO_IPV6, IPV6_JOIN_GROUP, &r, sizeof r), EADDRINUSE);
	OK(setsockopt(fd, IPPROTO_IPV6, IPV6_LEAVE_GROUP, &r, sizeof r));
	CHECK_ERR(setsockopt(fd, IPPROTO_IPV6, IPV6_LEAVE_GROUP, &r, sizeof r), EADDRNOTAVAIL);
	r.ipv6mr_interface = 77;
	CHECK_ERR(setsockopt(fd, IPPROTO_IPV6, IPV6_JOIN_GROUP, &r, sizeof r), ENODEV);
	CHECK_ERR(setsockopt(fd, IPPROTO_IPV6, IPV6_MULTICAST_IF, &(int){77}, sizeof(int)), ENODEV);
	CHECK_ERR(setsockopt(fd, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &(int){256}, sizeof(int)), EINVAL);
	set_int(fd, IPPROTO_IPV6, IPV6_MULTICAST_IF, 1);
	CHECK_EQ(get_int(fd, IPPROTO_IPV6, IPV6_MULTICAST_IF), 1);
	OK(close(fd));
}

int main(void)
{
	int a = bound(INADDR_ANY, 0), s = OK(socket(AF_INET, SOCK_DGRAM, 0)), t = OK(socket(AF_INET, SOCK_STREAM, 0));
	uint16_t port = port_of(a);
	int b = bound(INADDR_ANY, port);
	struct sockaddr_in group = at(GROUP, port);

	memberships(a, s, port);
	everybody_hears(a, b, s, port);
	sources(b, s, port);
	OK(close(b));
	where_to(s, port);
	HEARS(a, "no");
	HEARS(a, "no");
	HEARS(a, "yes");
	HEARS(a, "x");
	broadcasts(a, s, port);
	six();
	CHECK_ERR(member(t, IP_ADD_MEMBERSHIP, GROUP), EPROTO);
	CHECK_ERR(connect(t, (struct sockaddr *)&group, sizeof group), ENETUNREACH);
	return guest_ok();
}
