/* SO_TIMESTAMP, its variants and SIOCGSTAMP give the time at which data arrived, not at which it was read. */
#include "sock.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>

static const struct {
	int name;
	int64_t unit_ns;
} options[] = {{SO_TIMESTAMP_OLD, 1000}, {SO_TIMESTAMPNS_OLD, 1}, {SO_TIMESTAMP_NEW, 1000}, {SO_TIMESTAMPNS_NEW, 1}};

struct interval {
	int64_t from_ns, to_ns;
};

/* Sends a byte and lets time pass. It has arrived within the result. */
static struct interval transmit(const int sv[2])
{
	struct interval when = {.from_ns = clock_ns(CLOCK_REALTIME)};

	send_all(sv[0], "x", 1);
	CHECK(poll_one(sv[1], POLLIN, 10000));
	when.to_ns = clock_ns(CLOCK_REALTIME);
	nap_ms(5);
	return when;
}

static void check_within(const int64_t stamp[2], int64_t unit_ns, struct interval when)
{
	const int64_t ns = stamp[0] * NS_PER_S + stamp[1] * unit_ns;

	CHECK(ns > when.from_ns - unit_ns && ns <= when.to_ns);
}

/* The type of the first control message, or 0. */
static int receive(int fd, int flags, int64_t stamp[2])
{
	long control[32];
	char byte;
	struct iovec iov = {&byte, 1};
	struct msghdr m = {.msg_iov = &iov, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
	struct cmsghdr *h;

	CHECK_EQ(recvmsg(fd, &m, flags), 1);
	h = CMSG_FIRSTHDR(&m);
	if (!h)
		return 0;
	CHECK_EQ(h->cmsg_level, SOL_SOCKET);
	CHECK_EQ(h->cmsg_len, CMSG_LEN(2 * sizeof *stamp));
	memcpy(stamp, CMSG_DATA(h), 2 * sizeof *stamp);
	return h->cmsg_type;
}

static void stamps(const int sv[2])
{
	int64_t stamp[2] = {0};
	struct msghdr no_room = {.msg_iov = &(struct iovec){stamp, 1}, .msg_iovlen = 1};

	for (size_t i = 0; i < sizeof options / sizeof *options; i++) {
		struct interval when;

		set_int(sv[1], SOL_SOCKET, options[i].name, 1);
		CHECK_EQ(get_int(sv[1], SOL_SOCKET, options[i].name), 1);
		CHECK_EQ(get_int(sv[1], SOL_SOCKET, SO_TIMESTAMP_OLD), i == 0);
		when = transmit(sv);
		CHECK_EQ(receive(sv[1], MSG_PEEK, stamp), options[i].name);
		check_within(stamp, options[i].unit_ns, when);
		CHECK_EQ(receive(sv[1], 0, stamp), options[i].name);
		check_within(stamp, options[i].unit_ns, when);
	}
	transmit(sv);
	CHECK_EQ(recvmsg(sv[1], &no_room, 0), 1);
	CHECK_EQ(no_room.msg_flags, MSG_CTRUNC);

	set_int(sv[1], SOL_SOCKET, SO_TIMESTAMP_OLD, 0); /* turns any of them off */
	transmit(sv);
	CHECK_EQ(receive(sv[1], 0, stamp), 0);
}

static void udp_pair(int sv[2])
{
	struct sockaddr_in a = loopback(0);

	sv[0] = OK(socket(AF_INET, SOCK_DGRAM, 0));
	sv[1] = OK(socket(AF_INET, SOCK_DGRAM, 0));
	OK(bind(sv[1], (struct sockaddr *)&a, sizeof a));
	a = loopback(port_of(sv[1]));
	OK(connect(sv[0], (struct sockaddr *)&a, sizeof a));
}

static void by_ioctl(void)
{
	struct interval when;
	int64_t stamp[2];
	int sv[2];

	udp_pair(sv);
	CHECK_ERR(ioctl(sv[1], SIOCGSTAMP_OLD, stamp), ENOENT);
	when = transmit(sv);
	CHECK_EQ(receive(sv[1], 0, stamp), 0);
	OK(ioctl(sv[1], SIOCGSTAMP_OLD, stamp));
	check_within(stamp, 1000, when);
	OK(ioctl(sv[1], SIOCGSTAMPNS_NEW, stamp));
	check_within(stamp, 1, when);
}

static void of_error(void)
{
	struct interval when;
	int64_t stamp[2] = {0};
	int sv[2];

	udp_pair(sv);
	OK(close(sv[1]));
	set_int(sv[0], IPPROTO_IP, IP_RECVERR, 1);
	set_int(sv[0], SOL_SOCKET, SO_TIMESTAMPNS_OLD, 1);
	when = transmit((int[2]){sv[0], sv[0]});
	CHECK_EQ(receive(sv[0], MSG_ERRQUEUE, stamp), SO_TIMESTAMPNS_OLD);
	check_within(stamp, 1, when);
}

int main(void)
{
	int64_t stamp[2];
	int sv[2];

	/* Linux stamps packets from shortly after any socket has asked for it. */
	set_int(OK(socket(AF_INET, SOCK_DGRAM, 0)), SOL_SOCKET, SO_TIMESTAMP, 1);
	settle();
	udp_pair(sv);
	stamps(sv);
	tcp_pair(sv);
	stamps(sv);
	CHECK_ERR(ioctl(sv[1], SIOCGSTAMP_OLD, stamp), ENOENT);
	OK(socketpair(AF_UNIX, SOCK_DGRAM, 0, sv));
	stamps(sv);
	OK(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, sv));
	stamps(sv);

	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, sv));
	set_int(sv[1], SOL_SOCKET, SO_TIMESTAMP, 1);
	transmit(sv);
	CHECK_EQ(receive(sv[1], 0, stamp), 0);
	CHECK_ERR(ioctl(sv[1], SIOCGSTAMP_OLD, stamp), ENOTTY);

	by_ioctl();
	of_error();
	return guest_ok();
}
