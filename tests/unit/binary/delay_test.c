#include "binary/delay.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

struct loop_regs {
	uint64_t rax, rcx, rdx, flags;
};

#define LOAD "push 24(%rdi)\n popf\n mov (%rdi), %rax\n mov 8(%rdi), %rcx\n mov 16(%rdi), %rdx\n"
#define SAVE "pushf\n pop 24(%rdi)\n mov %rax, (%rdi)\n mov %rcx, 8(%rdi)\n mov %rdx, 16(%rdi)\n"

/*
 * Each loop as it is found in programs, to be read; with a count of its passes, to be executed as a whole (LEA changes no flag); and
 * its parts before and behind the PAUSE, which a thread executes itself after it has trapped. rest() says whether the branch went back.
 */
#define LOOP(name, before, behind)                                                                                                  \
	__asm__(".text\n" #name "_code:\n1: " before #name "_pause:\n pause\n" behind " 1b\n" #name "_end:\n"                      \
		#name "_all:\n" LOAD "xor %esi, %esi\n 1: lea 1(%rsi), %rsi\n" before behind " 1b\n" SAVE "mov %rsi, %rax\n ret\n" \
		#name "_before:\n" LOAD before SAVE "ret\n"                                                                        \
		#name "_rest:\n" LOAD behind " 1f\n" SAVE "xor %eax, %eax\n ret\n 1: " SAVE "mov $1, %eax\n ret\n");                \
	extern const unsigned char name##_code[], name##_pause[], name##_end[];                                                     \
	uint64_t name##_all(struct loop_regs *), name##_before(struct loop_regs *), name##_rest(struct loop_regs *)

LOOP(down, "", "dec %eax\n jne");
LOOP(down64, "", "dec %rax\n jne");
LOOP(sub, "", "sub $1, %eax\n jae");
LOOP(sub_test, "", "sub $1, %eax\n test %eax, %eax\n jg");
LOOP(up_to, "", "add $1, %eax\n cmp %eax, %ecx\n jne");
LOOP(up_below, "", "inc %eax\n cmp %ecx, %eax\n jb");
LOOP(by_three, "", "add $3, %eax\n cmp $1000, %eax\n jl");
LOOP(until_negative, "", "sub $7, %rax\n jns");
LOOP(not_above, "", "inc %rax\n cmp %rcx, %rax\n jbe");
LOOP(wraps, "", "add $0x10000000, %eax\n jnc");
LOOP(doubling, "mov %eax, %edx\n shr %cl, %edx\n", "inc %eax\n test %edx, %edx\n je"); /* minipal_microdelay() of .NET */
LOOP(early, "dec %eax\n", "nop\n jne");                                                 /* decided before the PAUSE */
LOOP(old_carry, "add $0xf0000000, %edx\n", "dec %eax\n jne"); /* dec leaves the carry of add */
LOOP(between, "add $5, %rdx\n dec %eax\n", "mov %rdx, %rcx\n cmp $-3, %eax\n jg");
/* Not to be understood, or no delay: the flag is somebody else's; memory decides; part of a register; something unknown. */
LOOP(stale_carry, "", "dec %eax\n jnc");
LOOP(memory, "", "dec %eax\n cmp (%rdi), %eax\n jne");
LOOP(small, "", "dec %al\n jne");
LOOP(parity, "", "dec %eax\n jp");
LOOP(shifted, "", "dec %eax\n shl $1, %edx\n jne");

#define FORM(name) {name##_code, name##_pause, name##_end, name##_all, name##_before, name##_rest}
static const struct form {
	const unsigned char *code, *pause, *end;
	uint64_t (*all)(struct loop_regs *), (*before)(struct loop_regs *), (*rest)(struct loop_regs *);
} good[] = {FORM(down), FORM(down64), FORM(sub), FORM(sub_test), FORM(up_to), FORM(up_below), FORM(by_three), FORM(until_negative),
	    FORM(not_above), FORM(wraps), FORM(doubling), FORM(early), FORM(old_carry), FORM(between)},
  bad[] = {FORM(stale_carry), FORM(memory), FORM(small), FORM(parity), FORM(shifted)};

static bool read_loop(const struct form *f, struct delay_loop *l)
{
	return delay_loop(f->code, (size_t)(f->end - f->code), (size_t)(f->pause - f->code), l);
}

/* As a thread that traps at the PAUSE each time it comes there. */
static uint64_t with_traps(const struct form *f, const struct delay_loop *l, struct loop_regs *x, uint64_t most, unsigned *traps)
{
	const uint64_t pause = 0x1000;
	uint64_t passes = 0;

	f->before(x);
	for (*traps = 1;; ++*traps) {
		struct regs r = {.rax = x->rax, .rcx = x->rcx, .rdx = x->rdx, .eflags = x->flags, .pc = pause};
		passes += delay_pass(l, &r, most);
		x->rax = r.rax, x->rcx = r.rcx, x->rdx = r.rdx;
		if (r.pc == pause + DELAY_PAUSE_LEN) {
			if (!f->rest(x))
				return passes;
		} else {
			assert_int_equal(r.pc, pause - (uint64_t)(f->pause - f->code));
		}
		f->before(x);
	}
}

enum { FLAGS = 0x8c1 }; /* overflow, sign, zero, carry */

static void as_the_processor(void **state)
{
	static const uint64_t from[][2] = {{1, 5}, {2, 3}, {30, 37}, {999, 5000}, {77777, 77778}, {0xffffffff00000005, 9}, {70, 1000000}};

	(void)state;
	for (size_t i = 0; i < sizeof good / sizeof *good; i++)
		for (size_t k = 0; k < sizeof from / sizeof *from; k++) {
			const struct loop_regs begin = {from[k][0], from[k][1], 77, 0x202};
			struct loop_regs real = begin, one = begin, many = begin;
			struct delay_loop l;
			uint64_t passes;
			unsigned traps;
			assert_true(read_loop(&good[i], &l));
			if (begin.rax >> 32 && l.op[l.n - 2].bits == 64 && l.pause == 0)
				continue; /* 2^64 passes, nearly */
			passes = good[i].all(&real);
			assert_int_equal(with_traps(&good[i], &l, &one, UINT64_MAX, &traps), passes);
			assert_true(traps <= 2);
			assert_int_equal(with_traps(&good[i], &l, &many, passes / 7 + 1, &traps), passes);
			assert_true(traps >= passes / (passes / 7 + 1));
			assert_memory_equal(&one, &real, offsetof(struct loop_regs, flags));
			assert_memory_equal(&many, &real, offsetof(struct loop_regs, flags));
			assert_int_equal((one.flags ^ real.flags) & FLAGS, 0);
			assert_int_equal((many.flags ^ real.flags) & FLAGS, 0);
		}
}

static void others_are_left_alone(void **state)
{
	struct delay_loop l;

	(void)state;
	for (size_t i = 0; i < sizeof bad / sizeof *bad; i++)
		assert_false(read_loop(&bad[i], &l));
	for (size_t n = 0; n < (size_t)(down_end - down_code); n++)
		assert_false(delay_loop(down_code, n, 0, &l));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(as_the_processor),
		cmocka_unit_test(others_are_left_alone),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
