/*
 * Answers syscalls inside a guest, within the supervisor's grant (tracer/guest/fast_page.h). The supervisor copies this
 * code into the unused end of the vDSO. It changes only the registers that SYSCALL changes, and in the same way.
 */
#include "tracer/guest/fast_page.h"

#include "base/mem.h"

#include <stddef.h>
#include <sys/syscall.h>

enum { SYSCALL_LEN = 2, SIGSET_SIZE = 8 };

/* As fast_entry pushes them. */
struct registers {
	uint64_t r9, r8, r10, rdx, rsi, rdi, rax, rcx;
};

/*
 * A trampoline jumps to fast_entry, with the address after the SYSCALL instruction in rcx. It continues at rcx, which
 * fast_answer() moves back to that instruction if the supervisor must be asked.
 */
__asm__(".section .entry, \"ax\"\n"
	"stack_top: .quad 0\n"
	".globl fast_entry\n"
	"fast_entry:\n"
	"mov %rsp, %r11\n mov stack_top(%rip), %rsp\n push %r11\n pushf\n cld\n"
	"push %rcx\n push %rax\n push %rdi\n push %rsi\n push %rdx\n push %r10\n push %r8\n push %r9\n"
	"mov %rsp, %rdi\n mov stack_top(%rip), %rsi\n call fast_answer\n"
	"pop %r9\n pop %r8\n pop %r10\n pop %rdx\n pop %rsi\n pop %rdi\n pop %rax\n pop %rcx\n"
	"mov (%rsp), %r11\n popf\n pop %rsp\n jmp *%rcx\n"
	".previous\n");
_Static_assert(offsetof(struct fast_page, left) == sizeof(uint64_t[FAST_STACK_WORDS]), "the stack ends at `left`");

/*
 * The kernel changes the real mask, so signal frames, fork and execve see it. It also checks the arguments. If it
 * fails, the thread repeats the syscall for the supervisor, which is harmless: each change of a mask is idempotent.
 */
static bool change_mask(const struct registers *r, uint64_t *set)
{
	register uint64_t size __asm__("r10") = r->r10;
	register uint64_t cookie __asm__("r9") = FAST_MASK_COOKIE;
	long result;

	/* The old mask must not overwrite the set, nor be written in part. */
	if (r->rdx % SIGSET_SIZE || (r->rsi && r->rsi - r->rdx + SIGSET_SIZE - 1 < 2 * SIGSET_SIZE - 1))
		return false;
	__asm__ volatile("syscall"
			 : "=a"(result)
			 : "a"(SYS_rt_sigprocmask), "D"(r->rdi), "S"(r->rsi), "d"(r->rdx), "r"(size), "r"(cookie)
			 : "rcx", "r11", "memory");
	if (!result && r->rsi)
		__builtin_memcpy(set, (const void *)r->rsi, sizeof *set); /* NOLINT(performance-no-int-to-ptr) */
	return !result;
}

/* As charge_call(). Returns the time at which the syscall ends. */
static int64_t charge(struct fast_time *t, const struct clock_page *clock)
{
	const int64_t now_ns = clock->boot_ns + t->call_ns;

	if (clock->reads != t->reads_before)
		t->watched_calls = t->watched_after_read;
	t->watched_calls -= t->watched_calls != 0;
	t->reads_before = 0;
	if (!t->work_ns || (!t->watched_calls && t->timer_ns == VCLOCK_NEVER))
		return now_ns;
	return now_ns + backlog_add(&t->backlog, now_ns, t->work_ns);
}

/* As load_clock() and meter_load(). */
static void begin_slice(struct fast_page *f, struct clock_page *clock, int64_t now_ns)
{
	int64_t slice_ns = f->time.slice_ns;

	if (f->meter.due) {
		int64_t reads;

		f->meter.reads += clock->reads;
		reads = MAX(f->meter.due - (f->meter.reads >> f->meter.shift), (int64_t)0);
		slice_ns = MIN(slice_ns, reads * f->time.read_ns + reads / 8 * CLOCK_DELAY_NS);
	}
	fast_clock_put(clock, (struct fast_clock){.boot_ns = now_ns, .step_ns = f->time.read_ns});
	clock->limit_ns = MIN(f->time.timer_ns, now_ns + slice_ns);
}

static bool answer(struct registers *r, struct fast_page *f)
{
	struct clock_page *clock = (struct clock_page *)((char *)f - FAST_PAGE_OFFSET);
	const int64_t result = r->rax == SYS_gettid ? f->tid : r->rax == SYS_getpid ? f->pid : 0;
	const bool masks = r->rax == SYS_rt_sigprocmask && f->masks;
	struct fast_entry *e = &f->log[f->logged];
	int64_t now_ns;

	if (!f->left || (!result && !masks))
		return false;
	/* If the supervisor must be asked after all, that syscall ends the grant, so f->time may change here. */
	now_ns = charge(&f->time, clock);
	if (now_ns >= f->deadline_ns || (masks && !change_mask(r, &e->set)))
		return false;
	e->nr = r->rax;
	e->ip = r->rcx;
	e->arg[0] = r->rdi;
	e->arg[1] = r->rsi;
	e->arg[2] = r->rdx;
	e->arg[3] = r->r10;
	e->before = fast_clock_get(clock);
	begin_slice(f, clock, now_ns);
	e->boot_ns = clock->boot_ns;
	e->limit_ns = clock->limit_ns;
	f->left--;
	f->logged++;
	r->rax = (uint64_t)result;
	return true;
}

__attribute__((used)) static void fast_answer(struct registers *r, char *stack_top)
{
	if (!answer(r, (struct fast_page *)(stack_top - offsetof(struct fast_page, left))))
		r->rcx -= SYSCALL_LEN;
}
