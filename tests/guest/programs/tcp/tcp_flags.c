/* MSG_PEEK, MSG_WAITALL, MSG_DONTWAIT, MSG_TRUNC on a stream, MSG_MORE, FIONREAD; SO_RCVLOWAT. */
#include "sock.h"

#include <sys/ioctl.h>

static int fd;

static void *sends_later(void *arg)
{
	nap_ms(10);
	send_all(fd, "def", 3);
	nap_ms(10);
	send_all(fd, "ghi", 3);
	return NULL;
}

/* Who wants several bytes at once waits for them, by MSG_WAITALL also to look at them, and gets fewer at the end. */
static void at_least(int sv[2])
{
	char buf[32];
	pthread_t t;

	t = thread(sends_later, NULL);
	CHECK_EQ(recv(sv[0], buf, 6, MSG_PEEK | MSG_WAITALL), 6);
	join(t);
	CHECK_EQ(recv(sv[0], buf, 32, 0), 6);
	set_int(sv[0], SOL_SOCKET, SO_RCVLOWAT, 5);
	t = thread(sends_later, NULL);
	CHECK_EQ(read(sv[0], buf, 32), 6);
	join(t);
	t = thread(sends_later, NULL);
	CHECK_EQ(recv(sv[0], buf, 32, 0), 6);
	CHECK(memcmp(buf, "defghi", 6) == 0);
	join(t);
	send_all(sv[1], "abc", 3);
	OK(shutdown(sv[1], SHUT_WR));
	CHECK_EQ(recv(sv[0], buf, 32, MSG_PEEK | MSG_WAITALL), 3);
	CHECK_EQ(read(sv[0], buf, 32), 3);
	CHECK_EQ(read(sv[0], buf, 32), 0);
}

int main(void)
{
	int sv[2], n;
	char buf[32] = "";

	tcp_pair(sv);
	fd = sv[1];
	send_all(sv[1], "abc", 3);
	CHECK_EQ(recv(sv[0], buf, 2, MSG_PEEK), 2);
	CHECK(memcmp(buf, "ab", 2) == 0);
	while (OK(ioctl(sv[0], FIONREAD, &n)), n < 3)
		nap_ms(1);
	CHECK_EQ(n, 3);
	CHECK_EQ(recv(sv[0], buf, 32, MSG_PEEK), 3);
	pthread_t t = thread(sends_later, NULL);
	CHECK_EQ(recv(sv[0], buf, 9, MSG_WAITALL), 9);
	CHECK(memcmp(buf, "abcdefghi", 9) == 0);
	join(t);
	CHECK_ERR(recv(sv[0], buf, 1, MSG_DONTWAIT), EAGAIN);

	CHECK_EQ(send(sv[1], "1", 1, MSG_MORE), 1);
	CHECK_EQ(send(sv[1], "2", 1, 0), 1);
	CHECK_EQ(recv(sv[0], buf, 2, MSG_WAITALL), 2);
	CHECK(memcmp(buf, "12", 2) == 0);
	CHECK_EQ(read(sv[0], buf, 0), 0);
	send_all(sv[1], "z", 1);
	CHECK_EQ(recv(sv[0], buf, 1, MSG_TRUNC), 1);
	CHECK_ERR(recv(sv[0], buf, 1, MSG_OOB), EINVAL);
	int enabled = 1;
	OK(ioctl(sv[0], FIONBIO, &enabled));
	CHECK_ERR(read(sv[0], buf, 1), EAGAIN);

	tcp_pair(sv);
	fd = sv[1];
	at_least(sv);
	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, sv));
	set_int(sv[0], SOL_SOCKET, SO_RCVLOWAT, 5);
	fd = sv[1];
	t = thread(sends_later, NULL);
	CHECK_EQ(read(sv[0], buf, 32), 6);
	join(t);
	return guest_ok();
}
