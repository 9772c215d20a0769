/*
 * The memory through which guests answer syscalls themselves (docs/design/fast-path.md). It follows the clock page in
 * the same shared file. The supervisor writes a grant before it resumes a thread, and the thread appends to the log.
 */
#ifndef TRACER_GUEST_FAST_PAGE_H
#define TRACER_GUEST_FAST_PAGE_H

#include "tracer/guest/vdso.h"
#include "vclock/backlog.h"

#include <stdbool.h>
#include <stdint.h>

enum { FAST_PAGE_OFFSET = 4096, FAST_PAGE_SIZE = 8192, FAST_LOG_MAX = 64, FAST_STACK_WORDS = 64 };

/* As the sixth argument of rt_sigprocmask, it makes the seccomp filter leave the syscall to the kernel. */
#define FAST_MASK_COOKIE 0x8fa57c0de51f3a5cULL

/* The fields of the clock page that a clock read changes. */
struct fast_clock {
	int64_t boot_ns, step_ns, reads, row_ns, wall_reads;
};

static inline struct fast_clock fast_clock_get(const struct clock_page *p)
{
	return (struct fast_clock){p->boot_ns, p->step_ns, p->reads, p->row_ns, p->wall_reads};
}

static inline void fast_clock_put(struct clock_page *p, struct fast_clock c)
{
	p->boot_ns = c.boot_ns;
	p->step_ns = c.step_ns;
	p->reads = c.reads;
	p->row_ns = c.row_ns;
	p->wall_reads = c.wall_reads;
}

/* The inputs of charge_call() and load_clock(), for a syscall that reads no clock. */
struct fast_time {
	int64_t call_ns, read_ns;
	int64_t work_ns;      /* of a syscall; 0 without the time model */
	int64_t slice_ns;     /* how far clock reads may move the clock */
	int64_t timer_ns;     /* the next timer */
	int64_t reads_before; /* clock_page.reads when the thread was resumed */
	int64_t watched_calls, watched_after_read;
	struct backlog backlog;
};

/* The inputs of meter_load(). */
struct fast_meter {
	int64_t due;   /* clock reads before a sample; 0: the thread is not metered */
	int64_t reads; /* those so far, less clock_page.reads */
	int64_t shift;
};

struct fast_entry {
	uint64_t nr, ip, arg[4];
	uint64_t set; /* the signal set that rt_sigprocmask read */
	struct fast_clock before;
	int64_t boot_ns, limit_ns; /* of the clock page afterwards; the supervisor checks them */
};

struct fast_page {
	uint64_t stack[FAST_STACK_WORDS]; /* the thread's own stack must keep its contents */
	int64_t left;                     /* syscalls that the thread may still answer */
	int64_t deadline_ns;              /* each must end before this time */
	int64_t pid, tid;                 /* 0: getpid or gettid is not granted */
	bool masks;                       /* rt_sigprocmask is granted */
	struct fast_time time;
	struct fast_meter meter;
	uint64_t logged;
	struct fast_entry log[FAST_LOG_MAX];
};
_Static_assert(sizeof(struct fast_page) <= FAST_PAGE_SIZE, "the log is too long");

/*
 * The code of vdso/fast_calls.c. It is position-independent, and begins with a word for the address of
 * fast_page.left. Its entry point follows that word.
 */
extern const unsigned char fast_code_start[], fast_code_end[];
enum { FAST_CODE_ENTRY = 8 };

#endif
