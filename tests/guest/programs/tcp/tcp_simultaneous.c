/* A socket that connects to its own port is connected to itself: nobody listens, and yet there is an answer. Two that connect to
 * each other at once are connected. */
#include "sock.h"

static int bound(uint16_t *port)
{
	struct sockaddr_in a = loopback(0);
	int fd = OK(socket(AF_INET, SOCK_STREAM, 0));

	OK(bind(fd, (struct sockaddr *)&a, sizeof a));
	*port = port_of(fd);
	return fd;
}

static void itself(void)
{
	struct sockaddr_in a, peer;
	socklen_t len = sizeof peer;
	char buf[100000] = "echo";
	uint16_t port;
	int fd = bound(&port), l;

	a = loopback(port);
	OK(connect(fd, (struct sockaddr *)&a, sizeof a));
	OK(getpeername(fd, (struct sockaddr *)&peer, &len));
	CHECK_EQ(ntohs(peer.sin_port), port);
	CHECK_EQ(write(fd, "hello", 5), 5);
	CHECK_EQ(read(fd, buf, 10), 5);
	CHECK(!memcmp(buf, "hello", 5));
	send_all(fd, buf, sizeof buf);
	recv_all(fd, buf, sizeof buf);
	l = OK(socket(AF_INET, SOCK_STREAM, 0));
	CHECK_ERR(bind(l, (struct sockaddr *)&a, sizeof a), EADDRINUSE); /* the server that comes back finds its port taken */
	OK(shutdown(fd, SHUT_WR));
	CHECK_EQ(read(fd, buf, 10), 0);
	CHECK_ERR(send(fd, "x", 1, MSG_NOSIGNAL), EPIPE);
	OK(close(fd));
	OK(close(l));
}

struct side {
	int fd;
	struct sockaddr_in to;
	pthread_barrier_t *together;
	int err;
};

static void *connects(void *arg)
{
	struct side *s = arg;

	pthread_barrier_wait(s->together);
	s->err = connect(s->fd, (struct sockaddr *)&s->to, sizeof s->to) ? errno : 0;
	return NULL;
}

/* On a loopback device they hardly ever meet: then the first one is refused. */
static void each_other(void)
{
	pthread_barrier_t together;
	struct side s[2];
	uint16_t port[2];
	pthread_t t[2];
	char buf[8];

	PT(pthread_barrier_init(&together, NULL, 2));
	for (int i = 0; i < 2; i++)
		s[i] = (struct side){.fd = bound(&port[i]), .together = &together};
	for (int i = 0; i < 2; i++)
		s[i].to = loopback(port[!i]);
	for (int i = 0; i < 2; i++)
		t[i] = thread(connects, &s[i]);
	join(t[0]);
	join(t[1]);
	for (int i = 0; i < 2; i++)
		CHECK(s[i].err == 0 || s[i].err == ECONNREFUSED);
	if (!s[0].err && !s[1].err) {
		CHECK_EQ(write(s[0].fd, "a", 1), 1);
		CHECK_EQ(read(s[1].fd, buf, 8), 1);
	}
	OK(close(s[0].fd));
	OK(close(s[1].fd));
}

int main(void)
{
	itself();
	for (int i = 0; i < 20; i++)
		each_other();
	return guest_ok();
}
