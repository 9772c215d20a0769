/* SO_LINGER. With no time close resets the connection at once, and pending data of the peer is lost to it as an error; with a
 * time close waits until all that was written is acknowledged, blocking or not. */
#include "sock.h"

static char bulk[1 << 20];

static void linger(int fd, int s)
{
	struct linger lg = {.l_onoff = 1, .l_linger = s};

	OK(setsockopt(fd, SOL_SOCKET, SO_LINGER, &lg, sizeof lg));
}

static void no_time(void)
{
	int sv[2];
	char buf[16];

	tcp_pair(sv);
	linger(sv[0], 0);
	OK(close(sv[0]));
	CHECK_EQ(poll_one(sv[1], POLLIN, -1) & (POLLERR | POLLHUP), POLLERR | POLLHUP);
	CHECK_ERR(read(sv[1], buf, 16), ECONNRESET);
	CHECK_EQ(read(sv[1], buf, 16), 0); /* the error is reported once */
	OK(close(sv[1]));
}

/* All that fits; the receiver's window is closed then. */
static size_t stuff(int fd)
{
	size_t all = 0;
	ssize_t n;

	set_nonblock(fd);
	while ((n = write(fd, bulk, sizeof bulk)) > 0)
		all += (size_t)n;
	CHECK_EQ(errno, EAGAIN);
	return all;
}

static void nobody_reads(void)
{
	int sv[2];
	int64_t start;

	tcp_pair(sv);
	stuff(sv[0]);
	linger(sv[0], 1);
	start = mono_ns();
	OK(close(sv[0]));
	CHECK(mono_ns() - start >= 990 * NS_PER_MS);
	OK(close(sv[1]));
}

static size_t size;

static void *reader(void *arg)
{
	int fd = *(int *)arg;
	size_t got = 0;
	ssize_t n;

	nap_ms(200);
	while ((n = read(fd, bulk, sizeof bulk)) > 0)
		got += (size_t)n;
	CHECK_EQ(n, 0);
	CHECK_EQ(got, size);
	return NULL;
}

static void somebody_reads(void)
{
	int sv[2];
	int64_t start;
	pthread_t t;

	tcp_pair(sv);
	size = stuff(sv[0]);
	linger(sv[0], 50);
	start = mono_ns();
	t = thread(reader, &sv[1]);
	OK(close(sv[0]));
	CHECK(mono_ns() - start >= 190 * NS_PER_MS);
	CHECK(mono_ns() - start < 40 * NS_PER_S);
	CHECK_ERR(write(sv[0], "x", 1), EBADF);
	join(t);
	OK(close(sv[1]));
}

/* Another reference: nothing is closed yet. */
static void not_the_last(void)
{
	int sv[2], copy;
	int64_t start = mono_ns();

	tcp_pair(sv);
	copy = OK(dup(sv[0]));
	stuff(sv[0]);
	linger(sv[0], 50);
	OK(close(sv[0]));
	CHECK(mono_ns() - start < 40 * NS_PER_S);
	linger(copy, 0);
	OK(close(copy));
	OK(close(sv[1]));
}

static void nothing(int sig)
{
}

static void interrupted(void)
{
	int64_t start = mono_ns();
	int sv[2];

	tcp_pair(sv);
	stuff(sv[0]);
	linger(sv[0], 50);
	on_signal(SIGALRM, nothing, 0);
	alarm_in_wait(100);
	OK(close(sv[0]));
	CHECK(mono_ns() - start < 40 * NS_PER_S);
	OK(close(sv[1]));
}

int main(void)
{
	no_time();
	nobody_reads();
	somebody_reads();
	not_the_last();
	interrupted();
	return guest_ok();
}
