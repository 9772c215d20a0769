/* Executes its arguments as steps of kernel AIO on the file "data". After a restart it prints what the file holds. */
#include "../../guest/programs/kernel_aio.h"

#include <netinet/in.h>

enum { BLOCKS = 4 };

static aio_context_t x;
static int fd, pending, written;

static void show_file(void)
{
	char text[BLOCKS + 1] = "";

	fd = (int)OK(open("data", O_RDONLY));
	for (int i = 0; i < BLOCKS; i++)
		OK(pread(fd, &text[i], 1, i * BLOCK));
	printf("file: %s\n", text);
}

static void start(struct iocb cb, int name, int flags)
{
	cb.aio_data = name;
	cb.aio_rw_flags = flags;
	CHECK_EQ(submit(x, cb), 1);
	pending++;
}

static void write_next(int flags)
{
	const int i = written++;

	start(request(IOCB_CMD_PWRITE, fd, block_of('a' + i), BLOCK, i * BLOCK), 'a' + i, flags);
}

static void wait_for_all(void)
{
	printf("events:");
	for (; pending; pending--) {
		const struct io_event e = next_event(x);

		printf(" %c=%lld", (int)e.data, e.res);
	}
	printf("\n");
}

static void serve(void)
{
	const int listener = (int)OK(socket(AF_INET, SOCK_STREAM, 0));

	OK(listen(listener, 1));
	start(poll_request(listener, POLLIN), 'P', 0);
}

static void step(const char *name, int64_t start_ns)
{
	if (!strcmp(name, "buffered"))
		fd = (int)OK(open("data", O_RDWR));
	else if (!strcmp(name, "O_DSYNC"))
		fd = open_direct("data", O_DSYNC);
	else if (!strcmp(name, "write"))
		write_next(0);
	else if (!strcmp(name, "RWF_DSYNC"))
		write_next(RWF_DSYNC);
	else if (!strcmp(name, "read"))
		start(request(IOCB_CMD_PREAD, fd, block_of(0), BLOCK, 0), 'R', 0);
	else if (!strcmp(name, "sync"))
		start(request(IOCB_CMD_FDSYNC, fd, NULL, 0, 0), 'S', 0);
	else if (!strcmp(name, "fsync"))
		OK(fsync(fd));
	else if (!strcmp(name, "wait"))
		wait_for_all();
	else if (!strcmp(name, "nap"))
		nap_ms(1000);
	else if (!strcmp(name, "serve"))
		serve();
	else if (!strcmp(name, "unmap"))
		OK(syscall(SYS_munmap, x, BLOCK));
	else if (!strcmp(name, "time"))
		printf("%lld ms\n", (long long)((mono_ns() - start_ns) / NS_PER_MS));
	else
		CHECK(!"a known step");
}

int main(int argc, char **argv)
{
	setvbuf(stdout, NULL, _IOLBF, 0);
	if (access("data", F_OK)) {
		int64_t start_ns;

		x = new_context(8);
		fd = open_direct("data", 0);
		for (int i = 0; i < BLOCKS; i++)
			CHECK_EQ(write(fd, block_of('-'), BLOCK), BLOCK);
		sync();
		start_ns = mono_ns();
		for (int i = 1; i < argc; i++)
			step(argv[i], start_ns);
		nap_ms(2000);
	}
	show_file();
	return 0;
}
