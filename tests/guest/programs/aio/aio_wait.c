/* Kernel AIO: polls, cancellation, timeouts and signals. */
#include "kernel_aio.h"

#include <sys/timerfd.h>

static aio_context_t x;
static int ends[2];
static volatile sig_atomic_t handled;

static void count_signal(int sig)
{
	handled++;
}

static void *write_later(void *unused)
{
	settle();
	tell(ends[1]);
	return NULL;
}

static void polls(void)
{
	const int timer = (int)OK(timerfd_create(CLOCK_MONOTONIC, 0));
	struct iocb cb = poll_request(ends[0], POLLIN);
	const int64_t start = mono_ns();
	struct io_event e[2];

	CHECK_ERR(submit(x, poll_request(ends[0], 1 << 16)), EINVAL);
	CHECK_ERR(get_events(x, 2, 1, e, 0), EINVAL);
	CHECK_EQ(submit_at(x, &cb), 1);
	CHECK_EQ(submit(x, poll_request(ends[1], POLLOUT)), 1);
	CHECK_EQ(get_events(x, 2, 2, e, 20), 1);
	CHECK(e[0].res == POLLOUT && mono_ns() - start >= 20 * NS_PER_MS);
	tell(ends[1]);
	CHECK(next_event(x).res & POLLIN);
	await(ends[0]);

	CHECK_EQ(submit_at(x, &cb), 1);
	CHECK_ERR(syscall(SYS_io_cancel, x, &cb, e), EINPROGRESS);
	CHECK_EQ(next_event(x).res, 0);
	CHECK_ERR(syscall(SYS_io_cancel, x, &cb, e), EINVAL);

	/* Seastar ends a time slice like this. A long spin must not count as a deadlock. */
	OK(timerfd_settime(timer, 0, &(struct itimerspec){.it_value = timespec_of((native() ? 5 : 9000) * NS_PER_MS)},
			   NULL));
	CHECK_EQ(submit(x, poll_request(timer, POLLIN)), 1);
	OK(close(timer));
	CHECK_EQ(reap(x).res, POLLIN);
}

static void signals(void)
{
	const sigset_t others = sigset_of(SIGUSR2);
	const uintptr_t mask[] = {(uintptr_t)&others, 8}, wrong_size[] = {(uintptr_t)&others, 4};
	struct io_event e[2];

	alarm_in_wait(5);
	CHECK_ERR(get_events(x, 1, 1, e, -1), EINTR);
	CHECK_EQ(submit(x, poll_request(ends[1], POLLOUT)), 1);
	alarm_in_wait(5);
	CHECK_EQ(get_events(x, 2, 2, e, -1), 1);

	handled = 0;
	block_signal(SIGALRM);
	OK(raise(SIGALRM));
	CHECK_ERR(syscall(SYS_io_pgetevents, x, 1L, 1L, e, NULL, wrong_size), EINVAL);
	CHECK_ERR(syscall(SYS_io_pgetevents, x, 1L, 1L, e, NULL, mask), EINTR);
	OK(raise(SIGALRM));
	CHECK_EQ(handled, 1);
	CHECK_EQ(submit(x, poll_request(ends[1], POLLOUT)), 1);
	CHECK_EQ(syscall(SYS_io_pgetevents, x, 1L, 1L, e, NULL, mask), 1);
	CHECK_EQ(handled, 2);
	unblock_signal(SIGALRM);
}

/* io_submit itself waits for a pipe. */
static void pipe_reads(void)
{
	const pthread_t writer = thread(write_later, NULL);
	char byte = 0;
	const struct iocb cb = request(IOCB_CMD_PREAD, ends[0], &byte, 1, 0);

	CHECK_EQ(submit(x, cb), 1);
	CHECK_EQ(byte, 'x');
	CHECK_EQ(next_event(x).res, 1);
	join(writer);
	alarm_in_wait(5);
	CHECK_EQ(result_of(x, cb), -EINTR);
	set_nonblock(ends[0]);
	CHECK_EQ(result_of(x, cb), -EAGAIN);
	CHECK_EQ(submit(x, poll_request(ends[0], 0)), 1);
	OK(close(ends[1]));
	CHECK_EQ(next_event(x).res, POLLHUP);
}

int main(void)
{
	x = new_context(8);
	OK(pipe(ends));
	on_signal(SIGALRM, count_signal, SA_RESTART);
	polls();
	signals();
	pipe_reads();
	return guest_ok();
}
