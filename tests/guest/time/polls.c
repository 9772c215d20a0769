/* polls HOW SPAN_MS: polls without waiting until a child writes a byte and exits, and counts the rounds. */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <linux/io_uring.h>
#include <poll.h>
#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static int ends[2];

static long must(long result)
{
	if (result == -1)
		err(1, "a syscall has failed");
	return result;
}

/* Each of these functions polls once, and returns whether the child has acted. */

static bool by_poll(void)
{
	return must(poll(&(struct pollfd){.fd = ends[0], .events = POLLIN}, 1, 0));
}

static bool by_ppoll(void)
{
	return must(ppoll(&(struct pollfd){.fd = ends[0], .events = POLLIN}, 1, &(struct timespec){0}, NULL));
}

static bool by_select(void)
{
	fd_set set = {0};

	FD_SET(ends[0], &set);
	return must(select(ends[0] + 1, &set, NULL, NULL, &(struct timeval){0}));
}

static bool by_epoll(void)
{
	static int epoll;
	struct epoll_event event = {.events = EPOLLIN};

	if (!epoll) {
		epoll = (int)must(epoll_create1(0));
		must(epoll_ctl(epoll, EPOLL_CTL_ADD, ends[0], &event));
	}
	return must(epoll_wait(epoll, &event, 1, 0));
}

static bool by_read(void)
{
	const ssize_t n = read(ends[0], &(char){0}, 1);

	return (n != -1 || errno != EAGAIN) && must(n);
}

static bool by_wait(void)
{
	return must(waitpid(-1, NULL, WNOHANG));
}

static bool by_aio(void)
{
	static aio_context_t context;
	struct iocb request = {.aio_lio_opcode = IOCB_CMD_POLL, .aio_fildes = (unsigned)ends[0], .aio_buf = POLLIN};

	if (!context) {
		must(syscall(SYS_io_setup, 1, &context));
		must(syscall(SYS_io_submit, context, 1, &(struct iocb *){&request}));
	}
	return must(syscall(SYS_io_getevents, context, 1, 1, &(struct io_event){0}, &(struct timespec){0}));
}

/* An event loop that asks an idle ring for completions, and then its descriptors. */
static bool by_uring(void)
{
	static long ring;

	if (!ring)
		ring = must(syscall(SYS_io_uring_setup, 1, &(struct io_uring_params){0}));
	must(syscall(SYS_io_uring_enter, ring, 0, 0, IORING_ENTER_GETEVENTS, NULL, 0));
	return by_poll();
}

static bool with_clock_and_yield(void)
{
	must(clock_gettime(CLOCK_THREAD_CPUTIME_ID, &(struct timespec){0}));
	sched_yield();
	return by_poll();
}

/* This loop does some work in each round, so it does not merely wait. */
static bool with_work(void)
{
	static int sink;

	if (!sink)
		sink = (int)must(open("/dev/null", O_WRONLY));
	must(write(sink, "x", 1));
	return by_poll();
}

static const struct {
	const char *name;
	bool (*has_acted)(void);
} ways[] = {
	{"poll", by_poll},   {"ppoll", by_ppoll}, {"select", by_select},
	{"epoll", by_epoll}, {"read", by_read},   {"wait", by_wait},
	{"aio", by_aio},     {"uring", by_uring}, {"yield", with_clock_and_yield},
	{"work", with_work},
};

int main(int argc, char **argv)
{
	size_t way = 0;
	long rounds = 0;

	while (argc != 3 || strcmp(argv[1], ways[way].name) != 0)
		if (++way == sizeof ways / sizeof *ways)
			errx(2, "usage: polls HOW SPAN_MS");
	must(pipe2(ends, O_NONBLOCK));
	if (!must(fork())) {
		usleep((useconds_t)strtol(argv[2], NULL, 10) * 1000);
		_exit(write(ends[1], "x", 1) != 1);
	}
	while (!ways[way].has_acted())
		rounds++;
	printf("rounds %ld\n", rounds);
	return 0;
}
