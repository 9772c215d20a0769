/* poll and select keep their files: another thread's close neither wakes them nor reaches the peer. */
#include "guest.h"

#include <poll.h>
#include <sys/select.h>
#include <sys/socket.h>

static int pair[2], timeout_ms, ended, revents;

static void *polls(void *arg)
{
	struct pollfd pf = {.fd = pair[0], .events = POLLIN};

	CHECK_EQ(poll(&pf, 1, timeout_ms), 1);
	revents = pf.revents;
	__atomic_store_n(&ended, 1, __ATOMIC_SEQ_CST);
	return NULL;
}

static void *selects(void *arg)
{
	fd_set set;

	FD_ZERO(&set);
	FD_SET(pair[0], &set);
	CHECK_EQ(select(pair[0] + 1, &set, NULL, NULL, NULL), 1);
	__atomic_store_n(&ended, 1, __ATOMIC_SEQ_CST);
	return NULL;
}

static pthread_t close_under(void *(*waits)(void *), int ms)
{
	pthread_t t;

	OK(socketpair(AF_UNIX, SOCK_STREAM, 0, pair));
	tell(pair[0]);
	timeout_ms = ms;
	ended = revents = 0;
	t = thread(waits, NULL);
	nap_ms(200);
	OK(close(pair[0]));
	await(pair[1]); /* room to write is not what the thread waits for */
	return t;
}

static void check_waiting(void)
{
	CHECK_EQ(poll(&(struct pollfd){.fd = pair[1], .events = POLLIN}, 1, 20), 0);
	CHECK_EQ(__atomic_load_n(&ended, __ATOMIC_SEQ_CST), 0);
}

static void check_end(pthread_t t, int expected)
{
	struct pollfd peer = {.fd = pair[1]};

	join(t);
	CHECK_EQ(revents, expected);
	CHECK_EQ(poll(&peer, 1, 5000), 1);
	CHECK_EQ(peer.revents & POLLHUP, POLLHUP);
	OK(close(pair[1]));
}

int main(void)
{
	pthread_t t;
	int other[2];

	for (int is_poll = 0; is_poll < 2; is_poll++) {
		t = close_under(is_poll ? polls : selects, -1);
		check_waiting();
		tell(pair[1]);
		check_end(t, is_poll ? POLLNVAL : 0);
	}

	check_end(close_under(polls, 1500), POLLNVAL);

	/* Only the old file wakes the thread, which then reports the new one. */
	t = close_under(polls, -1);
	OK(pipe(other));
	CHECK_EQ(other[0], pair[0]);
	tell(other[1]);
	check_waiting();
	tell(pair[1]);
	check_end(t, POLLIN);
	return guest_ok();
}
