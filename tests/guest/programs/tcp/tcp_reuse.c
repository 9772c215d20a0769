/* Who may have a port: after a connection that is in TIME_WAIT, and beside others by SO_REUSEPORT. The range of ephemeral ports. */
#include "sock.h"

/* A listener with that option, if any; -1 if it cannot be bound. */
static int listener(uint16_t port, int opt)
{
	struct sockaddr_in a = loopback(port);
	int s = OK(socket(AF_INET, SOCK_STREAM, 0));

	if (opt)
		set_int(s, SOL_SOCKET, opt, 1);
	if (bind(s, (struct sockaddr *)&a, sizeof a))
		return -1;
	OK(listen(s, 8));
	return s;
}

/* The port of a server that had one connection and is gone. TIME_WAIT is for the end that closes first. */
static uint16_t served(int opt, bool server_first)
{
	int l = OK(listener(0, opt));
	uint16_t port = port_of(l);
	int c = tcp_connect(port), s = OK(accept(l, NULL, NULL));
	char ch;

	OK(close(l));
	OK(close(server_first ? s : c));
	CHECK_EQ(read(server_first ? c : s, &ch, 1), 0);
	OK(close(server_first ? c : s));
	settle();
	return port;
}

static void time_wait(void)
{
	uint16_t with = served(SO_REUSEADDR, true), without = served(0, true);

	CHECK_ERR(listener(with, 0), EADDRINUSE);
	OK(listener(with, SO_REUSEADDR));
	CHECK_ERR(listener(without, 0), EADDRINUSE);
	CHECK_ERR(listener(without, SO_REUSEADDR), EADDRINUSE); /* both must have it */
	OK(listener(served(0, false), 0));
}

static void shared(void)
{
	int a = OK(listener(0, SO_REUSEPORT)), got[2] = {0, 0};
	uint16_t port = port_of(a);
	struct pollfd both[] = {{a, POLLIN, 0}, {OK(listener(port, SO_REUSEPORT)), POLLIN, 0}};

	CHECK_ERR(listener(port, 0), EADDRINUSE);
	CHECK_ERR(listener(port, SO_REUSEADDR), EADDRINUSE);
	CHECK_ERR(listener(port_of(OK(listener(0, 0))), SO_REUSEPORT), EADDRINUSE);
	for (int i = 0; i < 64; i++) {
		tcp_connect(port);
		CHECK_EQ(poll(both, 2, -1), 1);
		int who = both[1].revents != 0;
		OK(accept(both[who].fd, NULL, NULL));
		got[who]++;
	}
	CHECK(got[0] && got[1]);
	OK(close(a));
	for (int i = 0; i < 8; i++) {
		tcp_connect(port);
		OK(accept(both[1].fd, NULL, NULL));
	}
}

static void ephemeral(void)
{
	char text[32];
	int low, high, sv[2];

	slurp("/proc/sys/net/ipv4/ip_local_port_range", text, sizeof text);
	CHECK_EQ(sscanf(text, "%d %d", &low, &high), 2);
	for (int i = 0; i < 32; i++) {
		tcp_pair(sv);
		for (int end = 0; end < 2; end++)
			CHECK(port_of(sv[end]) >= low && port_of(sv[end]) <= high);
	}
}

int main(void)
{
	time_wait();
	shared();
	ephemeral();
	return guest_ok();
}
