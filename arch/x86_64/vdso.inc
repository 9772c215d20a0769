/* The part of tracer/guest/vdso/vdso.c that only x86-64 has. Stored runs depend on the order of its functions. */
#include "arch/counter_noise.h"

time_t __vdso_time(time_t *t)
{
	struct clock_page *p = page();
	time_t now;

	if (!tick(p))
		return call2(SYS_time, (long)t, 0);
	p->wall_reads++;
	now = (p->boot_ns + p->wall_off_ns) / 1000000000;
	if (t)
		*t = now;
	return now;
}

int __vdso_clock_getres(clockid_t id, struct timespec *ts)
{
	return (int)call2(SYS_clock_getres, id, (long)ts);
}

long __vdso_getcpu(unsigned *cpu, unsigned *node, void *unused)
{
	(void)unused;
	if (cpu)
		*cpu = (unsigned)page()->cpu;
	if (node)
		*node = 0;
	return 0;
}

int clock_gettime(clockid_t, struct timespec *) __attribute__((weak, alias("__vdso_clock_gettime")));
int gettimeofday(struct tv *, void *) __attribute__((weak, alias("__vdso_gettimeofday")));
time_t time(time_t *) __attribute__((weak, alias("__vdso_time")));
int clock_getres(clockid_t, struct timespec *) __attribute__((weak, alias("__vdso_clock_getres")));
long getcpu(unsigned *, unsigned *, void *) __attribute__((weak, alias("__vdso_getcpu")));

/* Where this process has the bytes of its edges (tracer/patch/edges.h), written by the supervisor before any guard has a number. */
__asm__(".section .text\n.balign 8\n.globl __simrun_edge_bytes\n.type __simrun_edge_bytes,@object\n"
	"edge_bytes:\n__simrun_edge_bytes:\n.quad 0\n.size __simrun_edge_bytes, 8\n");

/* In the place of __sanitizer_cov_trace_pc_guard_init, which each file calls with its guards, some of them twice. */
void __simrun_edges(uint32_t *start, uint32_t *stop)
{
	long edge;

	if (start == stop || *start)
		return;
	__asm__ volatile("syscall" : "=a"(edge) : "a"(SIMRUN_NR_EDGES), "D"(stop - start), "S"(start), "d"(0) : "rcx", "r11", "memory");
	while (edge >= 0 && start < stop)
		*start++ = (uint32_t)++edge;
}

/* For calls that the supervisor makes inside a guest (exec.c), and the mark by which an SDK knows simrun. */
__asm__(".section .text\n.globl __simrun_syscall\n.type __simrun_syscall,@function\n__simrun_syscall:\nsyscall\nnop\nret\n"
	".size __simrun_syscall, . - __simrun_syscall\n");

/*
 * XSAVE and XSAVEC of 0x40(%rsp), as the dynamic linker executes them when it binds a function at its first call; there they
 * are replaced by calls of these (tracer/patch/hwrand.h). They leave out registers that the processor takes to be unused, and say
 * which, and that changes when the host switches tasks: the dead stack of every lazily bound call would tell. These save the
 * same, zeros where nothing was saved, and say that all were in use. Flags are lost, which the linker does not look at: kept by
 * PUSHF they would hold the trap flag of whoever steps through.
 */
#define XSAVE_STUB(name, insn, prepare) \
	__asm__(".section .text\n.globl " name "\n.type " name ",@function\n" name ":\n" \
		"push %rcx\n push %rdi\n push %rdx\n push %rax\n" /* with the return address 40 bytes */ \
		"cmp $" STR(XSAVE_MASK) ", %eax\n jne 1f\n test %edx, %edx\n jne 1f\n" \
		"mov page_slot(%rip), %rdx\n" prepare \
		"mov (%rsp), %rax\n xor %edx, %edx\n" insn " 0x68(%rsp)\n" \
		"mov page_slot(%rip), %rdx\n mov " STR(XSAVE_PARTS_AT) "(%rdx), %rax\n mov %rax, 0x268(%rsp)\n" /* XSTATE_BV */ \
		"movl $0xffff, 0x84(%rsp)\n" /* MXCSR_MASK */ \
		"jmp 2f\n1:\n" insn " 0x68(%rsp)\n2:\n" \
		"pop %rax\n pop %rdx\n pop %rdi\n pop %rcx\n ret\n.size " name ", . - " name "\n")
#define STR(x) STR_(x)
#define STR_(x) #x
#define XSAVE_MASK 0xee
#define XSAVE_PARTS_AT 80
#define XSAVE_SIZE_AT 88
_Static_assert(XSAVE_MASK == XSAVE_PARTS && offsetof(struct clock_page, xsave_parts) == XSAVE_PARTS_AT &&
	       offsetof(struct clock_page, xsave_size) == XSAVE_SIZE_AT, "assembly cannot ask");
XSAVE_STUB("__simrun_xsave", "xsave", "");
XSAVE_STUB("__simrun_xsavec", "xsavec",
	   "mov " STR(XSAVE_SIZE_AT) "(%rdx), %rcx\n lea 0x68(%rsp), %rdi\n xor %eax, %eax\n rep stosb\n"
	   "movl $0x1f80, 0x80(%rsp)\n"); /* MXCSR as it is when nothing is in use */

/*
 * In the place of RDTSC and RDTSCP that are passed often (tracer/patch/tsc.h): one read of the clock, as tick() has it, at 2 GHz. Flags and
 * the other registers stay: the flags without PUSHF, as above. Where the supervisor must be asked, the real one traps.
 */
#define TSC_STUB(section, name, ticks, insn, cpu)                                                                       \
	__asm__(".pushsection " section "\n.globl " name "\n.type " name ",@function\n" name ":\n"                      \
		"push %rcx\n push %rsi\n lahf\n seto %al\n push %rax\n mov page_slot(%rip), %rcx\n"                      \
		"mov " STR(STEP_AT) "(%rcx), %rsi\n mov (%rcx), %rdx\n add %rsi, %rdx\n"                                 \
		"mov " STR(READS_AT) "(%rcx), %rax\n not %rax\n test $" STR(OFTEN) ", %al\n jne 5f\n"                     \
		"cmp $-" STR(LONG) ", %rax\n jge 4f\n test $" STR(SELDOM) ", %al\n jne 5f\n"                              \
		"4: add $" STR(DELAY) ", %rdx\n5: "                                                                     \
		"cmp " STR(LIMIT_AT) "(%rcx), %rdx\n jg 3f\n mov %rdx, (%rcx)\n add %rsi, " STR(ROW_AT) "(%rcx)\n"       \
		"incq " STR(READS_AT) "(%rcx)\n testl $" STR(READS_MASK) ", " STR(READS_AT) "(%rcx)\n jne 1f\n"           \
		"cmp $" STR(STEP_MAX) ", %rsi\n jge 1f\n mov " STR(ROW_AT) "(%rcx), %rax\n shr $" STR(ROW_SHIFT) ", %rax\n" \
		"cmp %rsi, %rax\n jle 1f\n mov %rax, " STR(STEP_AT) "(%rcx)\n"                                          \
		"1: " ticks " mov %rsi, %rdx\n shr $32, %rdx\n mov %esi, %esi\n"                           \
		"pop %rax\n add $0x7f, %al\n sahf\n mov %rsi, %rax\n pop %rsi\n pop %rcx\n" cpu " ret\n"                \
		"3: pop %rax\n add $0x7f, %al\n sahf\n pop %rsi\n pop %rcx\n" insn "\n ret\n.size " name ", . - " name "\n" \
		".popsection\n")
#define STEP_AT 24
#define READS_AT 32
#define LIMIT_AT 40
#define ROW_AT 616
#define READS_MASK 1023
#define ROW_SHIFT 16
#define STEP_MAX 1000
#define DELAY 1000
#define OFTEN 14
#define SELDOM 126
#define LONG 1024
_Static_assert(!offsetof(struct clock_page, boot_ns) && offsetof(struct clock_page, step_ns) == STEP_AT &&
	       offsetof(struct clock_page, reads) == READS_AT && offsetof(struct clock_page, limit_ns) == LIMIT_AT &&
	       offsetof(struct clock_page, cpu) == 48 && offsetof(struct clock_page, row_ns) == ROW_AT &&
	       CLOCK_READS_PER_STEP == READS_MASK + 1 && CLOCK_ROW_SHIFT == ROW_SHIFT && CLOCK_STEP_MAX_NS == STEP_MAX &&
		       CLOCK_DELAY_NS == DELAY && CLOCK_DELAY_OFTEN == OFTEN && CLOCK_DELAY_SELDOM == SELDOM && CLOCK_DELAY_LONG == LONG,
	       "assembly cannot ask");
/* From the time in %rdx to the counter in %rsi. */
#define EXACT_TICKS "lea (%rdx,%rdx), %rsi\n"
#define NOISY_TICKS                                                                                \
	"movabs $" STR(COUNTER_NOISE_FACTOR) ", %rcx\n mov %rdx, %rax\n imul %rcx, %rax\n"          \
	"mov %rax, %rsi\n shr $32, %rsi\n xor %rsi, %rax\n imul %rcx, %rax\n"                       \
	"shr $" STR(COUNTER_NOISE_SHIFT) ", %rax\n lea (%rax,%rdx,2), %rsi\n"
#define LOAD_CPU "mov page_slot(%rip), %rcx\n mov 48(%rcx), %rcx\n"
TSC_STUB(".text", "__simrun_tsc", EXACT_TICKS, "rdtsc", "");
TSC_STUB(".text", "__simrun_tscp", EXACT_TICKS, "rdtscp", LOAD_CPU);
/* These come last and are not exported, so all other functions have the addresses that they had in stored runs. */
TSC_STUB(".text.last", "__simrun_noisy_tsc", NOISY_TICKS, "rdtsc", "");
TSC_STUB(".text.last", "__simrun_noisy_tscp", NOISY_TICKS, "rdtscp", LOAD_CPU);

/*
 * In the place of __sanitizer_cov_trace_pc_guard: an edge is passed. It counts down like a counting point (points.h), and traps
 * when the count is used up; then it returns, by the last instruction.
 */
#define POINT_LEFT_AT 608
_Static_assert(offsetof(struct clock_page, point_left) == POINT_LEFT_AT, "assembly cannot ask");
__asm__(".section .text\n.globl __simrun_edge\n.type __simrun_edge,@function\n__simrun_edge:\n"
	"mov (%rdi), %eax\n test %eax, %eax\n je 1f\n"
	"mov edge_bytes(%rip), %rcx\n movb $1, (%rcx,%rax)\n"
	"mov page_slot(%rip), %rcx\n decq " STR(POINT_LEFT_AT) "(%rcx)\n jle 2f\n"
	"1: ret\n2: int3\n"
	".globl __simrun_edge_trap\n.type __simrun_edge_trap,@function\n__simrun_edge_trap:\n nop\n ret\n"
	".size __simrun_edge, . - __simrun_edge\n.size __simrun_edge_trap, . - __simrun_edge_trap\n");
