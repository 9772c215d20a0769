/* NETLINK_ROUTE about lo: what ip(8) prints of it, and the counters that getifaddrs(3) gives. NETLINK_KOBJECT_UEVENT. */
#include "sock.h"

#include <ifaddrs.h>
#include <linux/rtnetlink.h>

static char reply[65536];

/* The attribute of lo's first message of that kind; what it holds, of len bytes. */
static const void *attribute(int s, int ask, int family, size_t head, int type, size_t len)
{
	struct {
		struct nlmsghdr h;
		struct ifinfomsg i;
	} q = {{sizeof q, (uint16_t)ask, NLM_F_REQUEST | NLM_F_DUMP, 1, 0}, {.ifi_family = (unsigned char)family}};
	const void *found = NULL;

	CHECK_EQ(send(s, &q, sizeof q, 0), sizeof q);
	for (bool done = false; !done;) {
		static char part[65536];
		int n = (int)OK(recv(s, part, sizeof part, 0));
		for (struct nlmsghdr *h = (void *)part; NLMSG_OK(h, (unsigned)n); h = NLMSG_NEXT(h, n)) {
			struct ifinfomsg *i = NLMSG_DATA(h);
			struct ifaddrmsg *a = NLMSG_DATA(h);
			done = h->nlmsg_type == NLMSG_DONE;
			if (done || found || (ask == RTM_GETLINK ? i->ifi_index : (int)a->ifa_index) != 1)
				continue;
			memcpy(reply, h, h->nlmsg_len);
			int left = (int)(h->nlmsg_len - NLMSG_LENGTH(head));
			for (struct rtattr *r = (void *)(reply + NLMSG_SPACE(head)); RTA_OK(r, left); r = RTA_NEXT(r, left))
				if (r->rta_type == type && RTA_PAYLOAD(r) == len)
					found = RTA_DATA(r);
		}
	}
	CHECK(found);
	return found;
}

#define LINK(type, len) attribute(s, RTM_GETLINK, AF_UNSPEC, sizeof(struct ifinfomsg), type, len)
#define ADDR(family, type, len) attribute(s, RTM_GETADDR, family, sizeof(struct ifaddrmsg), type, len)

int main(void)
{
	int s = OK(socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE)), counted = 0;
	const struct ifa_cacheinfo *times;
	struct ifaddrs *list;

	CHECK_EQ(*(const uint32_t *)LINK(IFLA_GROUP, 4), 0);
	CHECK_EQ(*(const uint32_t *)LINK(IFLA_MTU, 4), 65536);
	CHECK_EQ(*(const uint32_t *)LINK(IFLA_NUM_TX_QUEUES, 4), 1);
	CHECK_EQ(*(const uint32_t *)LINK(IFLA_PROMISCUITY, 4), 0);
	CHECK_EQ(*(const uint8_t *)LINK(IFLA_CARRIER, 1), 1);
	for (int v4 = 0; v4 < 2; v4++) {
		times = ADDR(v4 ? AF_INET : AF_INET6, IFA_CACHEINFO, sizeof *times);
		CHECK_EQ(times->ifa_prefered, UINT32_MAX);
		CHECK_EQ(times->ifa_valid, UINT32_MAX);
	}
	/* Each socket has a number of its own, the first one its process's. */
	struct sockaddr_nl a = {.nl_family = AF_NETLINK}, b = a;
	int t = OK(socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE)), u = OK(socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE));
	socklen_t len = sizeof a;
	OK(getsockname(s, (void *)&a, &len));
	CHECK_EQ(a.nl_pid, getpid());
	OK(bind(t, (void *)&b, sizeof b));
	OK(getsockname(t, (void *)&b, &len));
	CHECK(b.nl_pid != a.nl_pid && b.nl_pid != 0);
	CHECK_ERR(bind(u, (void *)&a, sizeof a), EADDRINUSE);
	/* Devices come and go without a word here. */
	int events = OK(socket(AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK, NETLINK_KOBJECT_UEVENT));
	OK(bind(events, (void *)&(struct sockaddr_nl){.nl_family = AF_NETLINK, .nl_groups = 1}, sizeof(struct sockaddr_nl)));
	CHECK_ERR(recv(events, reply, sizeof reply, 0), EAGAIN);
	OK(close(events));
	OK(getifaddrs(&list));
	for (struct ifaddrs *i = list; i; i = i->ifa_next)
		counted += i->ifa_addr && i->ifa_addr->sa_family == AF_PACKET && i->ifa_data;
	CHECK(counted > 0);
	freeifaddrs(list);
	return guest_ok();
}
