/* A thread that waits for a socket continues when another thread changes the size or threshold that it waits for. */
#include "sock.h"

enum { SMALL = 8 << 10, LARGE = 200 << 10 };

static void *sends(void *fd)
{
	CHECK_EQ(send(*(int *)fd, "x", 1, 0), 1);
	return NULL;
}

static void *polls_for_room(void *fd)
{
	CHECK_EQ(poll_one(*(int *)fd, POLLOUT, -1), POLLOUT);
	return NULL;
}

static void *polls_for_data(void *fd)
{
	CHECK_EQ(poll_one(*(int *)fd, POLLIN, -1), POLLIN);
	return NULL;
}

/* Sends until acknowledgements make no more room. */
static void fill(int fd)
{
	static const char block[2048];
	int sent;

	do {
		for (sent = 0; send(fd, block, sizeof block, MSG_DONTWAIT) > 0;)
			sent++;
		CHECK_EQ(errno, EAGAIN);
		settle();
	} while (sent);
}

static void wakes(void *(*waiter)(void *), int fd, int changed, int option, int value)
{
	pthread_t t = thread(waiter, &fd);

	settle();
	set_int(changed, SOL_SOCKET, option, value);
	join(t);
}

static void send_buffer_grows(int sv[2], void *(*waiter)(void *))
{
	set_int(sv[0], SOL_SOCKET, SO_SNDBUF, SMALL);
	fill(sv[0]);
	wakes(waiter, sv[0], sv[0], SO_SNDBUF, LARGE);
}

static void receive_buffer_grows(void)
{
	uint16_t port;
	int listener = tcp_listener(1, &port), sender, receiver;

	set_int(listener, SOL_SOCKET, SO_RCVBUF, 4 * SMALL); /* before the handshake offers a window */
	sender = tcp_connect(port);
	receiver = OK(accept(listener, NULL, NULL));
	set_int(sender, SOL_SOCKET, SO_SNDBUF, SMALL);
	fill(sender);
	wakes(sends, sender, receiver, SO_RCVBUF, LARGE);
}

int main(void)
{
	int sv[2];

	tcp_pair(sv);
	send_buffer_grows(sv, sends);
	tcp_pair(sv);
	send_buffer_grows(sv, polls_for_room);
	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, sv));
	send_buffer_grows(sv, sends);
	OK(socketpair(AF_UNIX, SOCK_DGRAM, 0, sv));
	send_buffer_grows(sv, polls_for_room);

	tcp_pair(sv);
	set_int(sv[1], SOL_SOCKET, SO_RCVLOWAT, 100);
	send_all(sv[0], "abc", 3);
	wakes(polls_for_data, sv[1], sv[1], SO_RCVLOWAT, 3);

	receive_buffer_grows();
	return guest_ok();
}
