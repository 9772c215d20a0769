/* filter_allows() decides where single steps may go into a call: it must say what the filter does. The filter is run here. */
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "run/config/fault_match.h"
#include "tracer/filter/filter.h"

#include <linux/audit.h>
#include <linux/seccomp.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <cmocka.h>

/* As much of classic BPF as libseccomp writes (Documentation/networking/filter.rst). */
static uint32_t action_of(const struct sock_fprog *prog, const struct seccomp_data *d)
{
	uint32_t a = 0;

	for (const struct sock_filter *i = prog->filter;; i++)
		switch (i->code) {
		case BPF_LD | BPF_W | BPF_ABS:
			memcpy(&a, (const char *)d + i->k, sizeof a);
			break;
		case BPF_ALU | BPF_AND:
			a &= i->k;
			break;
		case BPF_JMP | BPF_JA:
			i += i->k;
			break;
		case BPF_JMP | BPF_JEQ:
			i += a == i->k ? i->jt : i->jf;
			break;
		case BPF_JMP | BPF_JGT:
			i += a > i->k ? i->jt : i->jf;
			break;
		case BPF_JMP | BPF_JGE:
			i += a >= i->k ? i->jt : i->jf;
			break;
		case BPF_RET:
			return i->k;
		default:
			fail_msg("instruction %#x", i->code);
		}
}

static void compare_call(const struct sock_fprog *prog, const struct callset *seen, bool watches_memory, int nr)
{
	const unsigned flags = MAP_SHARED | MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED | MAP_HUGETLB | MAP_LOCKED;

	for (unsigned arg2 = 0; arg2 < 32; arg2++)
		for (unsigned arg3 = flags; arg3; arg3 = (arg3 - 1) & flags) { /* each subset */
			const uint64_t arg1 = 1ull << (arg2 + arg3 % 5);
			struct seccomp_data d = {.nr = nr, .arch = AUDIT_ARCH_X86_64, .args = {0, arg1, arg2, arg3}};
			uint32_t action = action_of(prog, &d);
			if ((action == SECCOMP_RET_ALLOW) !=
			    (filter_allows(seen, (uint64_t)nr, arg2, arg3) &&
			     !(watches_memory && filter_watches_memory((uint64_t)nr, arg1, arg2))))
				fail_msg("call %d with %#x, %#x: the filter gives %#x", nr, arg2, arg3, action);
		}
}

static void compare(const struct callset *seen)
{
	struct sock_fprog prog;
	struct err e = {0};

	for (int watches_memory = 0; watches_memory < 2; watches_memory++) {
		assert_int_equal(filter_build(&prog, seen, watches_memory, true, &e), 0);
		for (int nr = 0; nr < 520; nr++)
			compare_call(&prog, seen, watches_memory, nr);
		free(prog.filter);
	}
}

static void agrees_without_faults(void **state)
{
	assert_true(filter_allows(NULL, SYS_mmap, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS));
	compare(NULL);
}

static void agrees_when_more_calls_are_seen(void **state)
{
	static const long more[] = {SYS_mremap, SYS_brk, SYS_mmap, SYS_mprotect, SYS_madvise, SYS_munmap};
	struct callset seen = {0};

	for (size_t i = 0; i < ARRAY_LEN(more); i++) {
		callset_add(&seen, more[i]);
		compare(&seen);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(agrees_without_faults),
		cmocka_unit_test(agrees_when_more_calls_are_seen),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
