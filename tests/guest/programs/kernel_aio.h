/* The syscalls of kernel AIO, which glibc does not wrap, and its ring. */
#ifndef TESTS_KERNEL_AIO_H
#define TESTS_KERNEL_AIO_H

#include "guest.h"
#include "machine.h"

#include <linux/aio_abi.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>

#define BLOCK 4096L

struct ring {
	unsigned id, slots, head, tail, magic, compat_features, incompat_features, length;
	struct io_event events[];
};

static inline aio_context_t new_context(unsigned events)
{
	aio_context_t context = 0;
	const long rc = syscall(SYS_io_setup, events, &context);

	if (rc && errno == ENOSYS && native())
		guest_skip("the kernel has no AIO");
	CHECK_EQ(rc, 0);
	return context;
}

static inline int open_direct(const char *name, int flags)
{
	const int fd = open(name, O_CREAT | O_RDWR | O_DIRECT | flags, 0600);

	if (fd < 0 && errno == EINVAL && native())
		guest_skip("the file system has no O_DIRECT");
	return (int)OK(fd);
}

/* An aligned block that is filled with this byte. Each byte has one. */
static inline char *block_of(unsigned char byte)
{
	static _Alignas(BLOCK) char blocks[256][BLOCK];

	return memset(blocks[byte], byte, BLOCK);
}

static inline struct iocb request(int opcode, int fd, const void *buf, size_t n, int64_t offset)
{
	return (struct iocb){.aio_lio_opcode = opcode,
			     .aio_fildes = fd,
			     .aio_buf = (uintptr_t)buf,
			     .aio_nbytes = n,
			     .aio_offset = offset};
}

static inline struct iocb poll_request(int fd, unsigned events)
{
	return (struct iocb){.aio_lio_opcode = IOCB_CMD_POLL, .aio_fildes = fd, .aio_buf = events};
}

static inline long submit_at(aio_context_t context, struct iocb *cb)
{
	return syscall(SYS_io_submit, context, 1L, &cb);
}

static inline long submit(aio_context_t context, struct iocb cb)
{
	return submit_at(context, &cb);
}

/* A negative timeout means none. */
static inline long get_events(aio_context_t context, long least, long most, struct io_event *events, int64_t ms)
{
	const struct timespec timeout = timespec_of(ms * NS_PER_MS);

	return syscall(SYS_io_getevents, context, least, most, events, ms < 0 ? NULL : &timeout);
}

static inline struct io_event next_event(aio_context_t context)
{
	struct io_event event;

	CHECK_EQ(get_events(context, 1, 1, &event, -1), 1);
	return event;
}

static inline int64_t result_of(aio_context_t context, struct iocb cb)
{
	CHECK_EQ(submit(context, cb), 1);
	return next_event(context).res;
}

/* Spins until the ring has an event, and takes it without a syscall. */
static inline struct io_event reap(aio_context_t context)
{
	struct ring *ring = (struct ring *)context;
	struct io_event event;

	while (__atomic_load_n(&ring->tail, __ATOMIC_ACQUIRE) == ring->head)
		if (!MAY_SPIN)
			nap_ms(100);
	event = ring->events[ring->head];
	__atomic_store_n(&ring->head, (ring->head + 1) % ring->slots, __ATOMIC_RELEASE);
	return event;
}

#endif
