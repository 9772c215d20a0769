/* io_uring with processes, threads, signals and other rings. */
#include "ring.h"

#include <sys/eventfd.h>

static struct ring r;
static int ends[2];
static char byte;

static void write_in_child(void *fd)
{
	CHECK_EQ(perform(&r, SQE(NOP)), 0);
	queue(&r, SQE(WRITE, .fd = *(int *)fd, .addr = AT("child"), .len = 5));
	submit(&r);
	await(ends[0]);
}

static void shared_with_child(void)
{
	int fd = file_with("f", "");
	const pid_t pid = child(write_in_child, &fd);

	while (CQ(&r, head) == 0)
		nap_ms(1);
	CHECK_RESULTS(&r, 5);
	tell(ends[1]);
	CHECK_EXIT(pid, 0);
}

static void *read_and_exit(void *unused)
{
	queue(&r, SQE(READ, .fd = ends[0], .addr = AT(&byte), .len = 1));
	submit(&r);
	return NULL;
}

static void thread_exits(void)
{
	join(thread(read_and_exit, NULL));
	settle();
	tell(ends[1]);
	CHECK(next(&r).res < 0);
	await(ends[0]);
}

static void *submit_elsewhere(void *own)
{
	CHECK_ERR(ring_enter(own, 1, 0, 0), EEXIST);
	return NULL;
}

static void ignore(int sig)
{
}

static void signals(void)
{
	read_and_exit(NULL);
	on_signal(SIGALRM, ignore, SA_RESTART);
	alarm_in_wait(5);
	CHECK_ERR(ring_enter(&r, 0, 1, IORING_ENTER_GETEVENTS), EINTR);
	tell(ends[1]);
	CHECK_RESULTS(&r, 1);
}

static void other_rings(void)
{
	struct ring own = ring_new(2, IORING_SETUP_SINGLE_ISSUER), polled = ring_new(2, IORING_SETUP_SQPOLL);
	const int event = (int)OK(eventfd(0, 0));
	uint64_t count;

	join(thread(submit_elsewhere, &own));
	CHECK_EQ(perform(&polled, SQE(NOP)), 0);
	OK(ring_register(&own, IORING_REGISTER_EVENTFD, &event, 1));
	CHECK_EQ(perform(&r, SQE(MSG_RING, .fd = own.fd, .len = 42)), 0);
	CHECK_EQ(read(event, &count, sizeof count), sizeof count);
	CHECK_EQ(poll(&(struct pollfd){own.fd, POLLIN, 0}, 1, -1), 1);
	CHECK_RESULTS(&own, 42);
}

static void hold_pipe(void *unused)
{
	struct ring own = ring_new(2, 0);

	OK(ring_register(&own, IORING_REGISTER_FILES, &ends[1], 1));
	queue(&own, SQE(POLL_ADD, .fd = own.fd, .poll32_events = POLLIN));
	submit(&own);
}

/* A ring that polls itself still ends with its process, and releases its files. */
static void released(void)
{
	CHECK_EXIT(child(hold_pipe, NULL), 0);
	OK(close(ends[1]));
	CHECK_EQ(read(ends[0], &byte, 1), 0);
}

int main(void)
{
	r = ring_new(4, 0);
	workdir();
	OK(pipe(ends));
	shared_with_child();
	thread_exits();
	signals();
	other_rings();
	released();
	return guest_ok();
}
