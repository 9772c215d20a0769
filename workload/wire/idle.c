#include "workload/wire/idle.h"

#include "arch/syscall.h"
#include "base/mem.h"
#include "vclock/clock.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

/* A connection may take as long as one retransmission of its SYN. A server with a limit closes the surplus at once. */
static const struct timespec connect_timeout = {.tv_sec = 1, .tv_nsec = 200 * NS_PER_MS},
			     close_timeout = {.tv_nsec = 100 * NS_PER_MS};

void idle_open(struct idle_connections *all, struct workload_host *host, const union socket_address *address, size_t n)
{
	ENSURE(n && !all->entries);
	*all = (struct idle_connections){.step = IDLE_CREATE,
					 .host = host,
					 .address = *address,
					 .wanted = n,
					 .entries = xnewn(struct pollfd, n)};
}

void idle_close(struct idle_connections *all)
{
	all->step = all->opened ? IDLE_CLOSE : IDLE_RESTS;
}

void idle_clear(struct idle_connections *all)
{
	free(all->entries);
}

/* Returns the syscall that waits for the events at the last `n` connections. */
static struct workload_syscall poll_of(struct idle_connections *all, size_t n, short events, struct timespec timeout)
{
	struct pollfd *first = all->entries + all->opened - n;
	const uint64_t memory = all->host->memory;
	struct buf block = {};

	for (size_t i = 0; i < n; i++)
		first[i].events = events;
	buf_add(&block, &timeout, sizeof timeout);
	buf_add(&block, first, n * sizeof *first);
	all->host->put(all->host, block.data, block.len);
	buf_clear(&block);
	return (struct workload_syscall){SYS_ppoll, {memory + sizeof timeout, n, memory}};
}

bool idle_work(struct idle_connections *all, struct workload_syscall *next)
{
	const uint64_t family = all->address.v4.sin_family;
	const uint64_t last_fd = all->opened ? (uint64_t)all->entries[all->opened - 1].fd : 0;
	const size_t address_size = family == AF_INET ? sizeof all->address.v4 : sizeof all->address.v6;

	switch (all->step) {
	case IDLE_RESTS:
		return false;
	case IDLE_CREATE:
		*next = (struct workload_syscall){SYS_socket, {family, SOCK_STREAM | SOCK_NONBLOCK}};
		break;
	case IDLE_CONNECT:
		all->host->put(all->host, &all->address, address_size);
		*next = (struct workload_syscall){SYS_connect, {last_fd, all->host->memory, address_size}};
		break;
	case IDLE_AWAIT:
		*next = poll_of(all, 1, POLLOUT, connect_timeout);
		break;
	case IDLE_CHECK:
		*next = poll_of(all, all->opened, POLLRDHUP, close_timeout);
		break;
	case IDLE_CLOSE:
		*next = (struct workload_syscall){SYS_close, {last_fd}};
		break;
	}
	all->awaits_result = true;
	return true;
}

/* Goes on to the step `next`, or gives up if `refusal` is not NULL. */
static void go_on(struct idle_connections *all, enum idle_step next, const char *refusal)
{
	all->step = refusal ? IDLE_RESTS : next;
	if (refusal)
		snprintf(all->refusal, sizeof all->refusal, "%s at connection %zu", refusal, all->opened);
}

void idle_result(struct idle_connections *all, int64_t result)
{
	all->awaits_result = false;
	if (result == -EINTR && all->step != IDLE_CLOSE)
		return;
	switch (all->step) {
	case IDLE_RESTS:
		BUG("no syscall was chosen");
	case IDLE_CREATE:
		if (result >= 0)
			all->entries[all->opened++].fd = (int)result;
		go_on(all, IDLE_CONNECT, result < 0 ? "the workload had no more descriptors" : nullptr);
		break;
	case IDLE_CONNECT:
		go_on(all, IDLE_AWAIT, result && result != -EINPROGRESS ? "connect() failed" : nullptr);
		break;
	case IDLE_AWAIT:
		go_on(all, all->opened < all->wanted ? IDLE_CREATE : IDLE_CHECK,
		      result <= 0 ? "the server accepted no more" : nullptr);
		break;
	case IDLE_CHECK:
		all->step = IDLE_RESTS;
		if (result > 0)
			snprintf(all->refusal, sizeof all->refusal, "the server closed %zu of %zu connections",
				 (size_t)result, all->opened);
		break;
	case IDLE_CLOSE:
		all->opened--;
		idle_close(all);
		break;
	}
}
