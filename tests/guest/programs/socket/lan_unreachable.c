/* An address of the LAN that nobody has: connect fails with EHOSTUNREACH when ARP or neighbour discovery gives up; UDP is not told. */
#include "lan.h"

static void blocking(void *ip)
{
	int s = lan_socket(ip, SOCK_STREAM);
	int64_t start = mono_ns();
	char c;

	CHECK_ERR(lan_connect(s, ip), EHOSTUNREACH);
	lan_took(ip, start, 3000);
	CHECK_EQ(get_int(s, SOL_SOCKET, SO_ERROR), 0);
	CHECK_ERR(read(s, &c, 1), ENOTCONN);
	OK(lan_connect(s, strchr(ip, ':') ? PEER6 : PEER4)); /* the socket is as good as new */
}

static void nonblocking(void *ip)
{
	int s = lan_socket(ip, SOCK_STREAM | SOCK_NONBLOCK);
	int64_t start = mono_ns();

	CHECK_ERR(lan_connect(s, ip), EINPROGRESS);
	CHECK_ERR(lan_connect(s, ip), EALREADY);
	CHECK(poll_one(s, POLLOUT, -1) & POLLERR);
	lan_took(ip, start, 3000);
	settle(); /* the error is seen a moment before the end */
	CHECK_EQ(poll_one(s, POLLOUT, 0), POLLOUT | POLLERR | POLLHUP);
	CHECK_EQ(get_int(s, SOL_SOCKET, SO_ERROR), EHOSTUNREACH);
	CHECK_EQ(get_int(s, SOL_SOCKET, SO_ERROR), 0);
	CHECK_ERR(send(s, "x", 1, MSG_NOSIGNAL), EPIPE);
}

/* Unlike a closed port this is no hard error: without IP_RECVERR even a connected socket hears nothing. */
static void datagrams(void *ip)
{
	int s = lan_socket(ip, SOCK_DGRAM);

	OK(lan_connect(s, ip));
	tell(s);
	CHECK_EQ(poll_one(s, POLLIN, 3500), 0);
	CHECK_EQ(get_int(s, SOL_SOCKET, SO_ERROR), 0);
	tell(s);
}

int main(int argc, char **argv)
{
	lan_begin(argv);
	/* An address for each: those who ask for the same one share the three seconds of the first. */
	pid_t all[] = {
		child(blocking, "10.0.0.7"), child(nonblocking, "10.0.0.8"), child(datagrams, "10.0.0.9"),
		child(blocking, "fd00::7"),  child(nonblocking, "fd00::8"),  child(datagrams, "fd00::9"),
	};

	CHECK_ERR(lan_connect(lan_socket("192.0.2.1", SOCK_STREAM), "192.0.2.1"), ENETUNREACH);
	for (size_t i = 0; i < sizeof all / sizeof *all; i++)
		CHECK_EXIT(all[i], 0);
	return guest_ok();
}
