/* Vectors of many pieces keep their order, whether the pieces ascend, descend, overlap or lie far apart. */
#include "guest.h"

#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/uio.h>

enum { PIECES = IOV_MAX, LENGTH_MAX = 40, STRIDE_MAX = 5000, AREA = PIECES * STRIDE_MAX };

static char expected[PIECES * LENGTH_MAX], flat[sizeof expected];
static char *source, *target;

/* Piece i is at slot i * step, modulo PIECES. Some pieces are empty. Returns the total length. */
static size_t lay_out(struct iovec *v, char *area, size_t stride, size_t step)
{
	size_t total = 0;

	for (size_t i = 0; i < PIECES; i++) {
		v[i] = (struct iovec){area + i * step % PIECES * stride, i * 7 % LENGTH_MAX};
		total += v[i].iov_len;
	}
	return total;
}

static void gather(char *to, const struct iovec *v)
{
	for (size_t i = 0; i < PIECES; to += v[i++].iov_len)
		memcpy(to, v[i].iov_base, v[i].iov_len);
}

static void test_layout(int file, const int sockets[2], size_t stride, size_t step)
{
	static struct iovec out[PIECES], in[PIECES];
	const size_t total = lay_out(out, source, stride, step);

	gather(expected, out);
	CHECK_EQ(pwritev(file, out, PIECES, 0), total);
	CHECK_EQ(pread(file, flat, total, 0), total);
	CHECK(!memcmp(flat, expected, total));

	lay_out(in, target, LENGTH_MAX + stride % 64, step);
	memset(target, 0, PIECES * (LENGTH_MAX + 64));
	CHECK_EQ(sendmsg(sockets[0], &(struct msghdr){.msg_iov = out, .msg_iovlen = PIECES}, 0), total);
	CHECK_EQ(recvmsg(sockets[1], &(struct msghdr){.msg_iov = in, .msg_iovlen = PIECES}, MSG_WAITALL), total);
	gather(flat, in);
	CHECK(!memcmp(flat, expected, total));
	for (size_t i = 0; i < PIECES; i++)
		CHECK_EQ(((char *)in[i].iov_base)[in[i].iov_len], 0);
}

/* An inaccessible page matters only if a piece lies in it. The transfer then ends before that piece. */
static void test_inaccessible_page(int file)
{
	char *hole = source + PAGE;
	struct iovec v[] = {{hole + PAGE, 10}, {hole - 30, 10}, {hole - 10, 10}, {hole + PAGE + 20, 10}};

	OK(mprotect(hole, (size_t)PAGE, PROT_NONE));
	CHECK_EQ(pwritev(file, v, 4, 0), 40);
	CHECK_EQ(pread(file, flat, 40, 0), 40);
	for (size_t i = 0; i < 4; i++)
		CHECK(!memcmp(flat + 10 * i, v[i].iov_base, 10));
	v[2].iov_base = hole;
	memset(v[0].iov_base, 0, 10);
	memset(v[3].iov_base, 0, 10);
	CHECK_EQ(preadv(file, v, 4, 0), 20);
	CHECK(!memcmp(v[0].iov_base, flat, 10));
	CHECK_EQ(*(char *)v[3].iov_base, 0);
	CHECK_EQ(pwritev(file, v, 4, 0), 20);
}

int main(void)
{
	static const size_t strides[] = {0, 3, LENGTH_MAX, 200, 2070, STRIDE_MAX}, steps[] = {1, PIECES - 1, 389};
	int file, sockets[2];

	source = mmap(NULL, 2 * (size_t)AREA, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	CHECK(source != MAP_FAILED);
	target = source + AREA;
	for (size_t i = 0; i < AREA; i++)
		source[i] = (char)(1 + i % 251);
	workdir();
	file = file_with("data", "");
	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, sockets));
	for (size_t i = 0; i < sizeof strides / sizeof *strides; i++)
		for (size_t j = 0; j < sizeof steps / sizeof *steps; j++)
			test_layout(file, sockets, strides[i], steps[j]);
	test_inaccessible_page(file);
	return guest_ok();
}
