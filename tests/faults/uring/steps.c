/* Executes its arguments as steps of io_uring on the file "data". After a restart it prints what the file holds. */
#include "../../guest/programs/uring/ring.h"

enum { BLOCKS = 4, BLOCK = 4096, PORT = 7000 };

static struct ring r;
static int fd, pending, written;
static char blocks[BLOCKS][BLOCK] __attribute__((aligned(BLOCK)));
static int64_t start_ns;
static const struct timespec timeout = {.tv_nsec = 400 * NS_PER_MS};

static void show_file(void)
{
	char text[BLOCKS + 1] = "";

	fd = (int)OK(open("data", O_RDONLY));
	for (int i = 0; i < BLOCKS; i++)
		OK(pread(fd, &text[i], 1, (off_t)i * BLOCK));
	printf("file: %s\n", text);
}

static void start(struct io_uring_sqe sqe, int name)
{
	sqe.user_data = name;
	queue(&r, sqe);
	pending++;
}

static void write_next(uint8_t flags)
{
	const int i = written++ % BLOCKS;

	memset(blocks[i], 'a' + i, BLOCK);
	start(SQE(WRITE, .flags = flags, .fd = fd, .addr = AT(blocks[i]), .len = BLOCK, .off = (off_t)i * BLOCK),
	      'a' + i);
}

static void wait_for(int n, bool spins)
{
	submit(&r);
	printf("events:");
	for (; n; n--, pending--) {
		struct done d;

		while (spins && !ready(&r))
			;
		d = next(&r);
		printf(" %c=%d", (int)d.id, d.res);
	}
	printf("\n");
}

/* Echoes one line on each connection. With `is_mute`, it waits for a second line first. */
static void serve(bool is_mute)
{
	const int listener = (int)OK(socket(AF_INET, SOCK_STREAM, 0));
	const struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(PORT)};

	OK(setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)));
	OK(bind(listener, (const void *)&any, sizeof any));
	OK(listen(listener, 4));
	for (char line[99];;) {
		const int peer = perform(&r, SQE(ACCEPT, .fd = listener));
		int n = 0;

		for (int got = 1; got > 0 && (is_mute || !n || line[n - 1] != '\n'); n += got > 0 ? got : 0) {
			got = perform(&r, SQE(RECV, .fd = peer, .addr = AT(line + n), .len = sizeof line - n));
			CHECK(got != -EAGAIN && got != -EINTR);
		}
		queue(&r, SQE(SEND, .fd = peer, .addr = AT(line), .len = n, .msg_flags = MSG_WAITALL));
		CHECK_EQ(ring_enter(&r, r.queued--, 0, 0), 1); /* the reply's source line */
		next(&r);
		perform(&r, SQE(CLOSE, .fd = peer));
	}
}

static void step(const char *name)
{
	if (!strcmp(name, "direct"))
		fd = (int)OK(open("data", O_RDWR | O_DIRECT));
	else if (!strcmp(name, "write") || !strcmp(name, "link"))
		write_next(*name == 'l' ? IOSQE_IO_LINK : 0);
	else if (!strcmp(name, "sync") || !strcmp(name, "drain"))
		start(SQE(FSYNC, .flags = *name == 'd' ? IOSQE_IO_DRAIN : 0, .fd = fd), 'S');
	else if (!strcmp(name, "timeout"))
		start(SQE(TIMEOUT, .addr = AT(&timeout), .len = 1), 'T');
	else if (!strcmp(name, "xattr"))
		start(SQE(FGETXATTR, .fd = fd), 'X');
	else if (!strcmp(name, "submit"))
		submit(&r);
	else if (!strcmp(name, "wait") || !strcmp(name, "spin"))
		wait_for(pending, *name == 's');
	else if (!strcmp(name, "one"))
		wait_for(1, false);
	else if (!strcmp(name, "stuck"))
		next(&r);
	else if (!strcmp(name, "serve") || !strcmp(name, "mute"))
		serve(*name == 'm');
	else if (!strcmp(name, "time"))
		printf("%lld ms\n", (long long)((mono_ns() - start_ns) / NS_PER_MS));
	else
		CHECK(!"a known step");
}

int main(int argc, char **argv)
{
	setvbuf(stdout, NULL, _IOLBF, 0);
	if (access("data", F_OK) || !strcmp(argv[1], "serve")) {
		r = ring_new(8, 0);
		fd = (int)OK(open("data", O_RDWR | O_CREAT, 0644));
		CHECK_EQ(write(fd, memset(blocks, '-', sizeof blocks), sizeof blocks), sizeof blocks);
		sync();
		start_ns = mono_ns();
		for (int i = 1; i < argc; i++)
			step(argv[i]);
		nap_ms(2000);
	}
	show_file();
	return 0;
}
