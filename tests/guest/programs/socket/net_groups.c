/* /proc/net/igmp and igmp6: the groups that the loopback interface is in by itself, and those that sockets join. */
#include "sock.h"

static char text[65536];

static const char *proc(const char *path)
{
	slurp(path, text, sizeof text);
	return text;
}

/* How many groups lo is in. */
static int groups_of_lo(void)
{
	const char *lo = strstr(proc("/proc/net/igmp"), "\n1\tlo        :");
	int n = 0;

	CHECK(lo && sscanf(lo, "\n1\tlo        : %d V3\n", &n) == 1);
	return n;
}

static int member(int fd, int what)
{
	struct ip_mreq r = {{htonl(0xef010203)}, {htonl(INADDR_LOOPBACK)}};

	return setsockopt(fd, IPPROTO_IP, what, &r, sizeof r);
}

static int member6(int fd, int what, const char *group)
{
	struct ipv6_mreq r = {.ipv6mr_interface = 1};

	CHECK_EQ(inet_pton(AF_INET6, group, &r.ipv6mr_multiaddr), 1);
	return setsockopt(fd, IPPROTO_IPV6, what, &r, sizeof r);
}

int main(void)
{
	int a = OK(socket(AF_INET, SOCK_DGRAM, 0)), b = OK(socket(AF_INET, SOCK_DGRAM, 0)), s = OK(socket(AF_INET6, SOCK_DGRAM, 0));
	int before = groups_of_lo();

	CHECK(strncmp(text, "Idx\tDevice    : Count Querier\tGroup    Users Timer\tReporter\n1\tlo        :", 73) == 0);
	CHECK(strstr(text, "\n\t\t\t\t010000E0     1 0:00000000\t\t0\n"));
	OK(member(a, IP_ADD_MEMBERSHIP));
	CHECK_EQ(groups_of_lo(), before + 1);
	CHECK(strstr(text, " V3\n\t\t\t\t030201EF     1 0:00000000\t\t0\n\t\t\t\t010000E0     1 0:")); /* the newest first */
	OK(member(b, IP_ADD_MEMBERSHIP));
	CHECK_EQ(groups_of_lo(), before + 1);
	CHECK(strstr(text, "\t030201EF     2 0:"));
	OK(member(a, IP_DROP_MEMBERSHIP));
	OK(close(b));
	CHECK_EQ(groups_of_lo(), before);
	CHECK(!strstr(text, "030201EF"));

	CHECK(strstr(proc("/proc/net/igmp6"), "1    lo              ff020000000000000000000000000001     1 0000000C 0\n"
					      "1    lo              ff010000000000000000000000000001     1 00000008 0\n"));
	OK(member6(s, IPV6_JOIN_GROUP, "ff15::77"));
	OK(member6(s, IPV6_JOIN_GROUP, "ff11::78"));
	CHECK(strncmp(proc("/proc/net/igmp6"), "1    lo              ff110000000000000000000000000078     1 00000008 0\n"
					       "1    lo              ff150000000000000000000000000077     1 00000004 0\n", 142) == 0);
	OK(close(s));
	CHECK(!strstr(proc("/proc/net/igmp6"), "ff15"));
	return guest_ok();
}
