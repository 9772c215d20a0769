/* io_uring: connections, messages, provided buffers and multishot requests. */
#include "ring.h"

enum { GROUP = 3, SIZE = 64, BIG = 16 << 20 };

static struct ring r;
static int client, server;
static char buffers[2][SIZE];

static void connections(void)
{
	const int listener = perform(&r, SQE(SOCKET, .fd = AF_INET, .off = SOCK_STREAM | SOCK_NONBLOCK));
	struct sockaddr_in address = loopback(0);
	socklen_t length = sizeof address;

	OK(bind(listener, (void *)&address, length));
	OK(getsockname(listener, (void *)&address, &length));
	OK(listen(listener, 4));
	queue(&r, SQE(ACCEPT, .fd = listener, .ioprio = IORING_ACCEPT_MULTISHOT));
	for (int i = 0; i < 4; i++) {
		struct done d;

		if (i % 2 == 0) {
			client = (int)OK(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
			queue(&r, SQE(CONNECT, .fd = client, .addr = AT(&address), .off = length, .user_data = 1));
		}
		d = next(&r);
		CHECK(d.id ? d.res == 0 : d.res > 0 && (d.flags & IORING_CQE_F_MORE));
		server = d.id ? server : d.res;
	}
	queue(&r, SQE(ASYNC_CANCEL, .user_data = 1));
	CHECK_RESULTS(&r, -ECANCELED, 0);
}

/* The client has O_NONBLOCK, which io_uring ignores. */
static void streams(void)
{
	char *big = calloc(BIG, 1);

	CHECK_EQ(perform(&r, SQE(RECV, .fd = client, .addr = AT(big), .len = 9, .msg_flags = MSG_DONTWAIT)), -EAGAIN);
	queue(&r, SQE(RECV, .fd = client, .addr = AT(big), .len = 9));
	queue(&r, SQE(SEND, .fd = server, .addr = AT("abc"), .len = 3, .user_data = 1));
	CHECK_RESULTS(&r, 3, 3);
	queue(&r, SQE(RECV, .fd = client, .addr = AT(big), .len = BIG, .msg_flags = MSG_WAITALL));
	queue(&r, SQE(SEND, .fd = server, .addr = AT(big), .len = BIG, .msg_flags = MSG_WAITALL, .user_data = 1));
	CHECK_RESULTS(&r, BIG, BIG);
	free(big);

	queue(&r, SQE(SEND_ZC, .fd = server, .addr = AT("z"), .len = 1));
	CHECK_EQ(next(&r).flags, IORING_CQE_F_MORE);
	OK(fcntl(client, F_SETFL, 0));
	await(client);
	CHECK_EQ(next(&r).flags, IORING_CQE_F_NOTIF);
}

static void provide(void)
{
	CHECK_EQ(perform(&r, SQE(PROVIDE_BUFFERS, .fd = 2, .addr = AT(buffers), .len = SIZE, .buf_group = GROUP)), 0);
}

static void multishot(void)
{
	const struct io_uring_sqe receive = SQE(RECV, .flags = IOSQE_BUFFER_SELECT, .ioprio = IORING_RECV_MULTISHOT,
						.fd = server, .buf_group = GROUP);
	struct io_uring_buf *listed = mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	struct done d;

	OK(ring_register(&r, IORING_REGISTER_PBUF_RING,
			 &(struct io_uring_buf_reg){.ring_addr = AT(listed), .ring_entries = 4, .bgid = GROUP}, 1));
	CHECK_EQ(perform(&r, receive), -ENOBUFS);
	for (int i = 2; i >= 0; i--) /* the first has the tail */
		listed[i] = (struct io_uring_buf){AT(buffers[i % 2]), SIZE, 7 + i, 3};
	queue(&r, receive);
	for (int i = 0; i < 2; i++) {
		CHECK_EQ(write(client, &"ab"[i], 1), 1);
		d = next(&r);
		CHECK(d.res == 1 && (d.flags & IORING_CQE_F_MORE) && buffers[i][0] == "ab"[i]);
		CHECK_EQ(d.flags >> IORING_CQE_BUFFER_SHIFT, 7 + i);
	}
	OK(shutdown(client, SHUT_WR));
	d = next(&r);
	CHECK(!d.res && !(d.flags & IORING_CQE_F_MORE));
	OK(ring_register(&r, IORING_UNREGISTER_PBUF_RING, &(struct io_uring_buf_reg){.bgid = GROUP}, 1));
	CHECK_EQ(perform(&r, SQE(SEND, .fd = client, .addr = AT("x"), .len = 1)), -EPIPE); /* without SIGPIPE */
}

static void datagrams(void)
{
	const int fd = (int)OK(socket(AF_INET, SOCK_DGRAM, 0));
	struct sockaddr_in address = loopback(0), from = {0};
	struct msghdr out = {&address, sizeof address, &(struct iovec){"hello", 5}, 1, NULL, 0, 0};
	struct msghdr in = {&from, sizeof from, &(struct iovec){buffers, 2}, 1, NULL, 0, 0};
	const struct io_uring_recvmsg_out *header = (void *)buffers;

	OK(bind(fd, (void *)&address, sizeof address));
	OK(getsockname(fd, (void *)&address, &out.msg_namelen));
	queue(&r, SQE(RECVMSG, .fd = fd, .addr = AT(&in)));
	queue(&r, SQE(SENDMSG, .fd = fd, .addr = AT(&out), .user_data = 1));
	CHECK_RESULTS(&r, 2, 5);
	CHECK(from.sin_port == address.sin_port && in.msg_flags == MSG_TRUNC);

	provide();
	in.msg_iovlen = 0;
	CHECK_EQ(sendmsg(fd, &out, 0), 5);
	CHECK_EQ(perform(&r, SQE(RECVMSG, .flags = IOSQE_BUFFER_SELECT, .ioprio = IORING_RECV_MULTISHOT, .fd = fd,
				 .addr = AT(&in), .buf_group = GROUP)),
		 sizeof *header + sizeof from + 5);
	CHECK(header->payloadlen == 5 && !memcmp(header + 1, &address, sizeof address));
	CHECK(!memcmp(buffers[0] + sizeof *header + sizeof from, "hello", 5));
}

int main(void)
{
	r = ring_new(8, 0);
	connections();
	streams();
	multishot();
	datagrams();
	return guest_ok();
}
