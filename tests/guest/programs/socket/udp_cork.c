/* MSG_MORE and UDP_CORK: what several sends say is one datagram. */
#include "sock.h"

#include <netinet/udp.h>

static char big[65507];

static void arrives(int r, const char *text)
{
	char buf[64] = "";

	CHECK_EQ(poll_one(r, POLLIN, 1000), POLLIN);
	CHECK_EQ(recv(r, buf, sizeof buf, 0), (ssize_t)strlen(text));
	CHECK(!strcmp(buf, text));
	CHECK_ERR(recv(r, buf, sizeof buf, MSG_DONTWAIT), EAGAIN);
}

int main(void)
{
	int r = OK(socket(AF_INET, SOCK_DGRAM, 0)), s = OK(socket(AF_INET, SOCK_DGRAM, 0)), t = OK(socket(AF_INET, SOCK_DGRAM, 0));
	struct sockaddr_in a = loopback(0), nowhere = loopback(9);

	OK(bind(r, (struct sockaddr *)&a, sizeof a));
	a = loopback(port_of(r));
	CHECK_EQ(sendto(s, "one ", 4, MSG_MORE, (struct sockaddr *)&a, sizeof a), 4);
	CHECK_EQ(sendto(s, "two ", 4, MSG_MORE, (struct sockaddr *)&nowhere, sizeof nowhere), 4); /* the first one's address counts */
	nap_ms(20);
	CHECK_EQ(poll_one(r, POLLIN, 0), 0);
	CHECK_EQ(send(s, "three", 5, 0), 5);
	arrives(r, "one two three");

	OK(connect(t, (struct sockaddr *)&a, sizeof a));
	set_int(t, IPPROTO_UDP, UDP_CORK, 1);
	CHECK_EQ(get_int(t, IPPROTO_UDP, UDP_CORK), 1);
	CHECK_EQ(write(t, "a", 1), 1);
	CHECK_EQ(write(t, "b", 1), 1);
	CHECK_EQ(poll_one(r, POLLIN, 20), 0);
	set_int(t, IPPROTO_UDP, UDP_CORK, 0);
	arrives(r, "ab");

	/* More than a datagram holds: all of it is gone. */
	CHECK_EQ(send(t, "x", 1, MSG_MORE), 1);
	CHECK_ERR(send(t, big, sizeof big, 0), EMSGSIZE);
	CHECK_EQ(send(t, "y", 1, 0), 1);
	arrives(r, "y");
	CHECK_EQ(send(t, "never", 5, MSG_MORE), 5);
	OK(close(t));
	CHECK_EQ(poll_one(r, POLLIN, 20), 0);
	return guest_ok();
}
