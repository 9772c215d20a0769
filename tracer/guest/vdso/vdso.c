/*
 * The vDSO that guests see: clock reads without a system call, from the shared clock page. Compiled freestanding into one
 * small ELF image. See vdso(7) for the symbols that programs look for; __vdso_getrandom is absent on purpose (it
 * would hand out randomness that no seed decides).
 */
#include "arch/guest.h"
#include "arch/syscall.h"
#include "sdk/c/simrun_wire.h"
#include "tracer/guest/vdso.h"

#include <errno.h>
#include <stddef.h>
#include <time.h>

struct tv {
	long sec, usec;
};

/* A literal in the text, so that the image needs neither relocations nor a data segment. */
__asm__(".section .text\n.balign 8\npage_slot:\n.quad 0x5ec0de5ec10c4a6e\n.hidden page_slot\n");
extern struct clock_page *const page_slot __attribute__((visibility("hidden")));

static inline struct clock_page *page(void)
{
	struct clock_page *p;

	GUEST_LOAD(p, page_slot);
	return p;
}

static inline long call2(long nr, long a, long b)
{
	long ret;

	GUEST_SYSCALL2(ret, nr, a, b);
	return ret;
}

/* Advances the clock by one read. Returns 0 when the supervisor must be asked instead. */
static inline int tick(struct clock_page *p)
{
	int64_t next = clock_page_next(p);

	if (next > p->limit_ns)
		return 0;
	p->boot_ns = next;
	p->row_ns += p->step_ns;
	if (!(++p->reads % CLOCK_READS_PER_STEP) && p->step_ns < CLOCK_STEP_MAX_NS && p->row_ns >> CLOCK_ROW_SHIFT > p->step_ns)
		p->step_ns = p->row_ns >> CLOCK_ROW_SHIFT;
	return 1;
}

static inline void split(int64_t ns, struct timespec *ts)
{
	ts->tv_sec = ns / 1000000000;
	ts->tv_nsec = ns % 1000000000;
}

int __vdso_clock_gettime(clockid_t id, struct timespec *ts)
{
	struct clock_page *p = page();
	int64_t off;

	switch (id) {
	case CLOCK_REALTIME:
	case CLOCK_REALTIME_COARSE:
		off = p->wall_off_ns;
		break;
	case CLOCK_TAI:
		off = p->wall_off_ns + p->tai_off_ns;
		break;
	case CLOCK_MONOTONIC:
	case CLOCK_MONOTONIC_RAW:
	case CLOCK_MONOTONIC_COARSE:
		off = p->mono_off_ns;
		break;
	case CLOCK_BOOTTIME:
		off = 0;
		break;
	default:
		return (int)call2(SYS_clock_gettime, id, (long)ts);
	}
	if (!tick(p))
		return (int)call2(SYS_clock_gettime, id, (long)ts);
	p->wall_reads += id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || id == CLOCK_TAI;
	split(p->boot_ns + off, ts);
	return 0;
}

int __vdso_gettimeofday(struct tv *tv, void *tz)
{
	struct clock_page *p = page();

	if (tz || !tv || !tick(p))
		return (int)call2(SYS_gettimeofday, (long)tv, (long)tz);
	p->wall_reads++;
	tv->sec = (p->boot_ns + p->wall_off_ns) / 1000000000;
	tv->usec = (p->boot_ns + p->wall_off_ns) % 1000000000 / 1000;
	return 0;
}

#include GUEST_VDSO_PART
