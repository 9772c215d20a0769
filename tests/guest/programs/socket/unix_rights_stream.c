/* Descriptors in a stream: they come with the first read that touches their message, which goes no further; or are lost with it. */
#include "sock.h"

static int sv[2];

/* Sends text, with the writing end of a new pipe beside it, whose only copy that is then. The reading end. */
static int send_pipe(const char *text)
{
	union {
		char buf[CMSG_SPACE(sizeof(int))];
		struct cmsghdr align;
	} u = {0};
	struct iovec v = {(char *)text, strlen(text)};
	struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1, .msg_control = u.buf, .msg_controllen = sizeof u.buf};
	struct cmsghdr *c = CMSG_FIRSTHDR(&m);
	int p[2];

	OK(pipe2(p, O_NONBLOCK));
	c->cmsg_level = SOL_SOCKET;
	c->cmsg_type = SCM_RIGHTS;
	c->cmsg_len = CMSG_LEN(sizeof(int));
	memcpy(CMSG_DATA(c), &p[1], sizeof(int));
	CHECK_EQ(sendmsg(sv[0], &m, 0), strlen(text));
	OK(close(p[1]));
	return p[0];
}

/* Receives up to n bytes, which must be `text`. How many descriptors came; they are closed. */
static int receive(size_t n, int flags, const char *text)
{
	union {
		char buf[CMSG_SPACE(4 * sizeof(int))];
		struct cmsghdr align;
	} u;
	char buf[64];
	struct iovec v = {buf, n};
	struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1, .msg_control = u.buf, .msg_controllen = sizeof u.buf};
	struct cmsghdr *c;
	int fd;

	CHECK_EQ(recvmsg(sv[1], &m, flags | MSG_DONTWAIT), strlen(text));
	CHECK(memcmp(buf, text, strlen(text)) == 0);
	c = CMSG_FIRSTHDR(&m);
	if (!c)
		return 0;
	CHECK_EQ(c->cmsg_len, CMSG_LEN(sizeof(int)));
	memcpy(&fd, CMSG_DATA(c), sizeof fd);
	OK(close(fd));
	return 1;
}

static bool open_still(int reader)
{
	char c;

	return read(reader, &c, 1) < 0 && errno == EAGAIN;
}

int main(void)
{
	char buf[8];
	int p;

	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, sv));

	/* Messages before it come along, those behind it do not. */
	send_all(sv[0], "ab", 2);
	p = send_pipe("cd");
	send_all(sv[0], "ef", 2);
	CHECK(open_still(p));
	CHECK_EQ(receive(60, 0, "abcd"), 1);
	CHECK(!open_still(p));
	CHECK_EQ(receive(60, 0, "ef"), 0);

	/* A part of the message is enough; the rest is ordinary data. */
	send_pipe("abcd");
	send_all(sv[0], "ef", 2);
	CHECK_EQ(receive(2, 0, "ab"), 1);
	CHECK_EQ(receive(60, 0, "cdef"), 0);

	/* read(2) has no place for them. */
	p = send_pipe("abcd");
	send_all(sv[0], "ef", 2);
	CHECK_EQ(read(sv[1], buf, 2), 2);
	CHECK(!open_still(p));
	CHECK_EQ(receive(60, 0, "cdef"), 0);

	/* No byte at all is asked for: they come nevertheless, once. */
	p = send_pipe("abcd");
	CHECK_EQ(receive(0, 0, ""), 1);
	CHECK(!open_still(p));
	CHECK_EQ(receive(60, 0, "abcd"), 0);

	/* A look shows copies, and looks further than its buffer. */
	send_all(sv[0], "ab", 2);
	p = send_pipe("cd");
	CHECK_EQ(receive(1, MSG_PEEK, "a"), 1);
	CHECK(open_still(p));
	CHECK_EQ(receive(60, MSG_PEEK, "abcd"), 1);
	CHECK_EQ(receive(60, 0, "abcd"), 1);
	CHECK(!open_still(p));
	return guest_ok();
}
