/* io_uring without liburing. */
#ifndef TESTS_GUEST_RING_H
#define TESTS_GUEST_RING_H

#include "../guest.h"

#include <linux/io_uring.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>

struct ring {
	int fd;
	struct io_uring_params p;
	char *memory;
	struct io_uring_sqe *sqes;
	unsigned queued;
};

struct done {
	uint64_t id;
	int32_t res;
	uint32_t flags;
};

#define SQ(r, word) (*(volatile uint32_t *)((r)->memory + (r)->p.sq_off.word))
#define CQ(r, word) (*(volatile uint32_t *)((r)->memory + (r)->p.cq_off.word))
#define AT(pointer) ((uintptr_t)(pointer))
#define SQE(name, ...) ((struct io_uring_sqe){.opcode = IORING_OP_##name, __VA_ARGS__})
#define AFTER_MS(ms) AT(&((struct timespec){(ms) / 1000, (ms) % 1000 * NS_PER_MS}))

static inline void *ring_map(const struct ring *r, size_t size, off_t offset)
{
	void *p = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, r->fd, offset);

	CHECK(p != MAP_FAILED);
	return p;
}

static inline struct ring ring_new(unsigned entries, unsigned flags)
{
	struct ring r = {.p.flags = flags};

	r.fd = (int)syscall(SYS_io_uring_setup, entries, &r.p);
	if (r.fd < 0 && native())
		guest_skip("this host refuses io_uring");
	OK(r.fd);
	r.memory = ring_map(&r, r.p.sq_off.array + r.p.sq_entries * sizeof(uint32_t), IORING_OFF_SQ_RING);
	r.sqes = ring_map(&r, r.p.sq_entries * sizeof *r.sqes, IORING_OFF_SQES);
	return r;
}

static inline long ring_enter(const struct ring *r, unsigned submit, unsigned wait, unsigned flags)
{
	return syscall(SYS_io_uring_enter, r->fd, submit, wait, flags, NULL, 0L);
}

static inline long ring_register(const struct ring *r, unsigned what, const void *arg, unsigned n)
{
	return syscall(SYS_io_uring_register, r->fd, what, arg, n);
}

static inline void queue(struct ring *r, struct io_uring_sqe sqe)
{
	const uint32_t index = SQ(r, tail) & (r->p.sq_entries - 1);

	r->sqes[index] = sqe;
	(&SQ(r, array))[index] = index;
	__atomic_store_n(&SQ(r, tail), SQ(r, tail) + 1, __ATOMIC_RELEASE);
	r->queued++;
}

static inline void submit(struct ring *r)
{
	if (r->queued)
		CHECK_EQ(ring_enter(r, r->queued, 0, r->p.flags & IORING_SETUP_SQPOLL ? IORING_ENTER_SQ_WAKEUP : 0),
			 r->queued);
	r->queued = 0;
}

static inline unsigned ready(const struct ring *r)
{
	return __atomic_load_n(&CQ(r, tail), __ATOMIC_ACQUIRE) - CQ(r, head);
}

/* Submits what is queued, and waits for one completion. */
static inline struct done next(struct ring *r)
{
	struct done d;

	submit(r);
	while (!ready(r))
		CHECK(ring_enter(r, 0, 1, IORING_ENTER_GETEVENTS) == 0 || errno == EINTR);
	d = ((struct done *)(r->memory + r->p.cq_off.cqes))[CQ(r, head) & (r->p.cq_entries - 1)];
	__atomic_store_n(&CQ(r, head), CQ(r, head) + 1, __ATOMIC_RELEASE);
	return d;
}

static inline int perform(struct ring *r, struct io_uring_sqe sqe)
{
	queue(r, sqe);
	return next(r).res;
}

static inline void check_results(struct ring *r, const char *file, int line, const int *results, size_t n)
{
	for (uint64_t seen = 0; seen != (UINT64_C(1) << n) - 1;) {
		const struct done d = next(r);

		guest_eq(file, line, "a new user_data", d.id < n && !(seen >> d.id & 1), true);
		guest_eq(file, line, "the result", d.res, results[d.id]);
		seen |= UINT64_C(1) << d.id;
	}
}

/* The requests with the user_data 0, 1, ... complete with these results, in any order. */
#define CHECK_RESULTS(r, ...)                                                                                          \
	check_results(r, __FILE__, __LINE__, (int[]){__VA_ARGS__}, sizeof((int[]){__VA_ARGS__}) / sizeof(int))

static inline struct sockaddr_in loopback(int port)
{
	return (struct sockaddr_in){AF_INET, htons((uint16_t)port), {htonl(INADDR_LOOPBACK)}, {0}};
}

#endif
