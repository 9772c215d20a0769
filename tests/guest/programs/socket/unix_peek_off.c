/* SO_PEEK_OFF: each look goes on where the last one ended; reading moves the place back. */
#include "sock.h"

static int offset(int fd)
{
	int off;
	socklen_t len = sizeof off;

	OK(getsockopt(fd, SOL_SOCKET, SO_PEEK_OFF, &off, &len));
	return off;
}

static void look(int fd, size_t len, const char *want)
{
	char buf[64] = "";

	CHECK_EQ(recv(fd, buf, len, MSG_PEEK | MSG_DONTWAIT), strlen(want));
	CHECK(!strcmp(buf, want));
}

int main(void)
{
	int s[2], zero = 0, off = -1;
	char buf[64] = "";

	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, s));
	CHECK_EQ(offset(s[1]), -1);
	CHECK_EQ(write(s[0], "hello ", 6), 6);
	CHECK_EQ(write(s[0], "world", 5), 5);
	look(s[1], 5, "hello");
	look(s[1], 5, "hello");
	OK(setsockopt(s[1], SOL_SOCKET, SO_PEEK_OFF, &zero, sizeof zero));
	look(s[1], 5, "hello");
	CHECK_EQ(offset(s[1]), 5);
	CHECK_EQ(read(s[1], buf, 3), 3);
	CHECK_EQ(offset(s[1]), 2);
	look(s[1], 1, " ");
	look(s[1], 5, "world");
	CHECK_ERR(recv(s[1], buf, 5, MSG_PEEK | MSG_DONTWAIT), EAGAIN);
	CHECK_EQ(read(s[1], buf, 64), 8);
	CHECK_EQ(offset(s[1]), 0);
	OK(setsockopt(s[1], SOL_SOCKET, SO_PEEK_OFF, &off, sizeof off));
	CHECK_EQ(write(s[0], "again", 5), 5);
	look(s[1], 5, "again");
	look(s[1], 5, "again");

	/* Datagrams: through one, then to the next. */
	OK(socketpair(AF_UNIX, SOCK_DGRAM, 0, s));
	OK(setsockopt(s[1], SOL_SOCKET, SO_PEEK_OFF, &zero, sizeof zero));
	CHECK_EQ(write(s[0], "first", 5), 5);
	CHECK_EQ(write(s[0], "second", 6), 6);
	look(s[1], 3, "fir");
	look(s[1], 3, "st");
	look(s[1], 64, "second");
	CHECK_ERR(recv(s[1], buf, 5, MSG_PEEK | MSG_DONTWAIT), EAGAIN);
	CHECK_EQ(offset(s[1]), 11);
	CHECK_EQ(read(s[1], buf, 64), 5);
	CHECK_EQ(offset(s[1]), 6);
	return guest_ok();
}
