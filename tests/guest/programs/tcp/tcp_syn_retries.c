/* A SYN that finds the backlog full is not answered: connect gives up after TCP_SYNCNT more. */
#include "sock.h"

int main(void)
{
	uint16_t port;
	int s = OK(socket(AF_INET, SOCK_STREAM, 0));

	tcp_listener(0, &port);
	tcp_connect(port);
	struct sockaddr_in a = loopback(port);
	int64_t start = mono_ns();
	set_int(s, IPPROTO_TCP, TCP_SYNCNT, 1);
	CHECK_ERR(connect(s, (struct sockaddr *)&a, sizeof a), ETIMEDOUT);
	CHECK(mono_ns() - start >= 1900 * NS_PER_MS);
	return guest_ok();
}
