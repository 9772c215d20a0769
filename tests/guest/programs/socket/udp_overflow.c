/* An empty UDP socket takes one datagram of any size. A full one drops datagrams, and SO_RXQ_OVFL counts them. */
#include "sock.h"

static char data[9000];

/* Receives a whole datagram; the count of drops that comes with it, or -1. */
static int receive(int fd)
{
	long control[8];
	struct iovec iov = {data, sizeof data};
	struct msghdr m = {.msg_iov = &iov, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
	struct cmsghdr *h;
	int drops;

	CHECK_EQ(poll_one(fd, POLLIN, 10000), POLLIN);
	CHECK_EQ(recvmsg(fd, &m, 0), sizeof data);
	h = CMSG_FIRSTHDR(&m);
	if (!h)
		return -1;
	CHECK(h->cmsg_level == SOL_SOCKET && h->cmsg_type == SO_RXQ_OVFL);
	memcpy(&drops, CMSG_DATA(h), sizeof drops);
	return drops;
}

int main(void)
{
	int fd = OK(socket(AF_INET, SOCK_DGRAM, 0));
	struct sockaddr_in a = loopback(0);

	set_int(fd, SOL_SOCKET, SO_RCVBUF, 2048);
	set_int(fd, SOL_SOCKET, SO_RXQ_OVFL, 1);
	OK(bind(fd, (struct sockaddr *)&a, sizeof a));
	a = loopback(port_of(fd));
	OK(connect(fd, (struct sockaddr *)&a, sizeof a));
	for (int i = 0; i < 3; i++)
		send_all(fd, data, sizeof data);
	settle();
	CHECK_EQ(receive(fd), -1);
	CHECK_ERR(recv(fd, data, sizeof data, MSG_DONTWAIT), EAGAIN);
	send_all(fd, data, sizeof data);
	CHECK_EQ(receive(fd), 2);
	return guest_ok();
}
