/*
 * A guest that fills rings of io_uring with random requests, registrations and indexes: rings STEPS. It checks
 * nothing itself. simrun must survive it, and give the same hash twice. For run.sh's loop over C files it is no fuzzer.
 */
#include "../guest/programs/uring/ring.h"

#include <sys/eventfd.h>
#include <sys/random.h>
#include <sys/un.h>

enum { RINGS = 3, FDS = 24, FIRST_FD = 3, AREA = 1 << 16, LAST_REGISTER = 27 };

static struct ring rings[RINGS];
static uint64_t state;
static char *area; /* all that requests may write to */

static uint64_t below(uint64_t n)
{
	state = state * 6364136223846793005u + 1442695040888963407u;
	return (state >> 24) % n;
}

static uint64_t small(void)
{
	static const uint64_t edges[] = {UINT64_MAX, UINT64_MAX - 1, UINT32_MAX, INT32_MAX,
					 INT64_MAX,  1 << 16,        1 << 12};

	return below(12) ? below(1 << below(5)) : edges[below(sizeof edges / sizeof *edges)];
}

static int some_fd(void)
{
	return below(20) ? FIRST_FD + (int)below(FDS) : -(int)below(101);
}

static uint64_t place(const void *bytes, size_t n)
{
	return AT(memcpy(area + below(AREA / 256) * 256, bytes, n));
}

static uint64_t buffer(void)
{
	static const uint64_t bad[] = {0, 8, 0xffffc00000000000, 0xffffc00000000008, UINT64_MAX};

	return below(16) ? AT(area) + below(AREA) : bad[below(sizeof bad / sizeof *bad)];
}

static uint64_t vector(void)
{
	return place((uint64_t[]){buffer(), small(), buffer(), small()}, 4 * sizeof(uint64_t));
}

static uint64_t path(void)
{
	static const char paths[][8] = {"a", "b", "d", "d/a", "fifo", ".", ""};

	return place(paths[below(sizeof paths / sizeof *paths)], sizeof *paths);
}

static uint64_t address(void)
{
	const struct sockaddr_in in = loopback(7000 + (int)below(2));

	return below(3) ? place(&in, sizeof in) : place(&(struct sockaddr_un){AF_UNIX, "socket"}, 16);
}

static uint64_t words(void)
{
	const uint64_t choices[] = {small(), small(), small() << 32, buffer(), vector(), AT(area), (unsigned)some_fd()};
	uint64_t v[8] = {0};

	for (uint64_t n = below(6), i = 0; i < n; i++)
		v[i] = choices[below(sizeof choices / sizeof *choices)];
	return place(v, sizeof v);
}

/* Mostly what the operation expects, or few requests would get past their checks. */
static struct io_uring_sqe plausible(uint8_t opcode)
{
	const uint64_t time = place((int64_t[]){0, (int64_t)below(3000000)}, 16);
	const uint64_t header = place((uint64_t[]){below(2) * address(), 16, vector(), below(3), buffer(), 0, 0}, 56);

	switch (opcode) {
	case IORING_OP_READV:
	case IORING_OP_WRITEV:
		return SQE(NOP, .addr = vector(), .len = below(3), .off = small());
	case IORING_OP_SENDMSG:
	case IORING_OP_SENDMSG_ZC:
	case IORING_OP_RECVMSG:
		return SQE(NOP, .addr = header);
	case IORING_OP_TIMEOUT:
	case IORING_OP_LINK_TIMEOUT:
		return SQE(NOP, .addr = time, .len = 1, .off = opcode == IORING_OP_TIMEOUT ? below(3) : 0);
	case IORING_OP_TIMEOUT_REMOVE:
		return SQE(NOP, .addr = below(8), .addr2 = time, .timeout_flags = below(2) * (2 + 16 * below(2)));
	case IORING_OP_POLL_ADD:
		return SQE(NOP, .len = below(2), .poll32_events = below(8));
	case IORING_OP_POLL_REMOVE:
	case IORING_OP_ASYNC_CANCEL:
		return SQE(NOP, .addr = below(8));
	case IORING_OP_CONNECT:
		return SQE(NOP, .addr = address(), .off = 16);
	case IORING_OP_OPENAT:
		return SQE(NOP, .addr = path(), .open_flags = below(3) | below(2) * O_CREAT, .len = 0600);
	case IORING_OP_STATX:
	case IORING_OP_RENAMEAT ... IORING_OP_LINKAT:
		return SQE(NOP, .addr = path(), .addr2 = below(2) * path(), .len = below(2) * AT_FDCWD);
	case IORING_OP_SPLICE:
	case IORING_OP_TEE:
		return SQE(NOP, .splice_fd_in = some_fd(), .addr = -below(2), .off = -below(2), .len = small());
	case IORING_OP_PROVIDE_BUFFERS:
		return SQE(NOP, .addr = buffer(), .len = 64 * below(3), .buf_group = below(2));
	case IORING_OP_READ:
	case IORING_OP_READ_FIXED:
	case IORING_OP_WRITE:
	case IORING_OP_SEND:
	case IORING_OP_SEND_ZC:
	case IORING_OP_RECV:
	case IORING_OP_FILES_UPDATE:
		return SQE(NOP, .addr = buffer(), .len = small());
	default:
		return SQE(NOP);
	}
}

static void queue_random(struct ring *r)
{
	const uint8_t opcode = (uint8_t)below(IORING_OP_SENDMSG_ZC + 3);
	struct io_uring_sqe e = plausible(opcode);

	e.opcode = opcode;
	e.fd = below(4) ? some_fd() : AT_FDCWD;
	e.user_data = below(8);
	for (int bit = 0; bit < 6; bit++)
		e.flags |= !below(1 << bit == IOSQE_IO_DRAIN ? 200 : 1 << bit == IOSQE_IO_LINK ? 4 : 16) << bit;
	if ((opcode == IORING_OP_RECV || opcode == IORING_OP_RECVMSG || opcode == IORING_OP_ACCEPT) && below(2)) {
		e.ioprio = opcode == IORING_OP_ACCEPT ? IORING_ACCEPT_MULTISHOT : IORING_RECV_MULTISHOT;
		e.flags |= opcode == IORING_OP_ACCEPT ? 0 : IOSQE_BUFFER_SELECT;
		e.len = 0;
	}
	e.msg_flags |= below(5) ? 0 : 1u << below(below(2) ? 9 : 32);
	e.file_index = below(16) ? e.file_index : small();
	e.off = below(16) ? e.off : words();
	e.len = below(16) ? e.len : small();
	if (!below(16))
		((char *)&e)[1 + below(sizeof e - 1)] ^= (char)(1 << below(8));
	if (e.fd >= 0 && e.fd < FIRST_FD && !(e.flags & IOSQE_FIXED_FILE))
		e.fd = FIRST_FD;
	if (opcode == IORING_OP_MADVISE || e.addr - AT(area) >= AREA) /* it must not hit its own stack or data */
		e.addr = e.addr < 4096 || (int64_t)e.addr < 0 ? e.addr : AT(area);
	queue(r, e);
}

static void open_files(void)
{
	const struct sockaddr_in in = loopback(7000);
	int ends[2], fd;

	OK(pipe(ends));
	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
	OK(socketpair(AF_UNIX, SOCK_DGRAM, 0, ends));
	OK(eventfd(0, 0));
	OK(open("a", O_RDWR | O_CREAT, 0600));
	OK(open("a", O_RDWR | O_DIRECT));
	OK(mkfifo("fifo", 0600));
	OK(posix_openpt(O_RDWR | O_NOCTTY));
	for (int type = SOCK_STREAM; type <= SOCK_DGRAM; type++) {
		fd = (int)OK(socket(AF_INET, type, 0));
		OK(bind(fd, (const void *)&in, sizeof in));
		listen(fd, 2);
		OK(connect((int)OK(socket(AF_INET, type, 0)), (const void *)&in, sizeof in));
		OK(socket(AF_INET, type, 0));
	}
}

static void register_usual(const struct ring *r)
{
	const int fds[] = {some_fd(), -1, FIRST_FD, FIRST_FD + 2, -1, -1, -1, -1};

	ring_register(r, IORING_REGISTER_FILES, fds, 8);
	ring_register(r, IORING_REGISTER_BUFFERS, (uint64_t[]){AT(area), AREA}, 1);
	ring_register(r, IORING_REGISTER_PBUF_RING, &(struct io_uring_buf_reg){.ring_addr = AT(area), 4, 1}, 1);
}

static void enter(const struct ring *r)
{
	const struct io_uring_getevents_arg limit = {.ts = AFTER_MS(1)};

	syscall(SYS_io_uring_enter, r->fd, (unsigned)(below(8) ? 8 : small()), (unsigned)small(),
		below(2) | IORING_ENTER_EXT_ARG, &limit, sizeof limit);
}

static void step(void)
{
	struct ring *r = &rings[below(RINGS)];
	const uint64_t what = below(200);

	if (what < 120) {
		queue_random(r);
	} else if (what < 165) {
		enter(r);
	} else if (what < 185) {
		CQ(r, head) = CQ(r, tail);
	} else if (what < 194) {
		ring_register(r, below(LAST_REGISTER), (void *)words(), below(2) ? small() : 32);
	} else if (what < 196) {
		((volatile uint32_t *)r->memory)[below(r->p.sq_off.array / 4 + r->p.sq_entries)] = small();
	} else if (what < 198) {
		close(r->fd);
		*r = ring_new(1 + below(16), below(2) ? IORING_SETUP_SUBMIT_ALL : 1 << below(2) * 8 & ~1);
		register_usual(r);
	} else if (what < 199) {
		close(some_fd());
	} else if (!fork()) { /* it exits with requests in flight */
		queue_random(r);
		enter(r);
		_exit(0);
	}
}

int main(int argc, char **argv)
{
	OK(getrandom(&state, sizeof state, 0));
	area = mmap((void *)(UINT64_C(1) << 36), AREA, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	signal(SIGPIPE, SIG_IGN);
	workdir();
	open_files();
	for (int i = 0; i < RINGS; i++) {
		rings[i] = ring_new(8, IORING_SETUP_SUBMIT_ALL);
		register_usual(&rings[i]);
	}
	for (long n = strtol(argv[1], NULL, 10); n > 0; n--)
		step();
	_exit(0);
}
