#include "arch/thread.h"

#include <elf.h>
#include <errno.h>
#include <stddef.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/wait.h>

static bool read_set(pid_t tid, long set, void *to, size_t size)
{
	return !ptrace(PTRACE_GETREGSET, tid, set, &(struct iovec){to, size});
}

/* A short write leaves the later registers alone. */
static bool write_set(pid_t tid, long set, const void *from, size_t size)
{
	return !ptrace(PTRACE_SETREGSET, tid, set, &(struct iovec){(void *)from, size});
}

/*
 * In a syscall's entry and exit stops, x7 holds 0 or 1, and the kernel puts the guest's value back afterwards:
 * report_syscall() in arch/arm64/kernel/ptrace.c. A seccomp stop is neither.
 */
static bool hides_x7(pid_t tid)
{
	struct __ptrace_syscall_info info = {0};

	ptrace(PTRACE_GET_SYSCALL_INFO, tid, sizeof info, &info);
	return info.op == PTRACE_SYSCALL_INFO_ENTRY || info.op == PTRACE_SYSCALL_INFO_EXIT;
}

bool arch_get_regs(pid_t tid, struct regs *r)
{
	if (!read_set(tid, NT_PRSTATUS, r, offsetof(struct regs, syscall)))
		return false;
	r->syscall = arch_syscall(tid);
	r->x7_hidden = r->x[7] <= 1 && hides_x7(tid);
	return true;
}

bool arch_set_regs(pid_t tid, const struct regs *r)
{
	struct regs wanted = *r;
	uint64_t now[8];

	if (r->x7_hidden) {
		if (!read_set(tid, NT_PRSTATUS, now, sizeof now))
			return false;
		wanted.x[7] = now[7];
	}
	return write_set(tid, NT_PRSTATUS, &wanted, offsetof(struct regs, syscall)) &&
	       arch_set_syscall(tid, r->syscall);
}

int64_t arch_result(pid_t tid)
{
	int64_t result;

	return read_set(tid, NT_PRSTATUS, &result, sizeof result) ? result : -1;
}

void arch_set_result(pid_t tid, int64_t result)
{
	write_set(tid, NT_PRSTATUS, &result, sizeof result);
}

long arch_syscall(pid_t tid)
{
	int nr;

	return read_set(tid, NT_ARM_SYSTEM_CALL, &nr, sizeof nr) ? nr : NO_SYSCALL;
}

bool arch_set_syscall(pid_t tid, long nr)
{
	const int number = (int)nr;

	return write_set(tid, NT_ARM_SYSTEM_CALL, &number, sizeof number);
}

uint64_t arch_pthread(pid_t tid, const struct regs *r)
{
	uint64_t pointer;

	return read_set(tid, NT_ARM_TLS, &pointer, sizeof pointer) ? pointer : 0;
}

/* do_signal() rewinds the thread before the stop, so it looks like one that is about to make the syscall. */
bool arch_restarts_syscall(pid_t tid, const struct regs *r)
{
	const long words = ptrace(PTRACE_PEEKTEXT, tid, r->pc & ~7ull, 0);

	return !memcmp((const char *)&words + (r->pc & 4), ARCH_SYSCALL_CODE, ARCH_SYSCALL_LENGTH);
}

/*
 * Exec chooses random keys for pointer authentication, and each processor may sign with its own algorithm. So pointers
 * stay unsigned, as on a processor without the feature. PACGA cannot be turned off, and gets a fixed key.
 */
int arch_after_exec(pid_t tid)
{
	const uint64_t real = getauxval(AT_HWCAP), none = 0, key[2] = {0};

	if ((real & HWCAP_PACA) && !write_set(tid, NT_ARM_PAC_ENABLED_KEYS, &none, sizeof none))
		return -errno;
	return (real & HWCAP_PACG) && !write_set(tid, NT_ARM_PACG_KEYS, key, sizeof key) ? -errno : 0;
}

/* ---- snapshots: `rest` has a struct thread_rest, and then NT_ARM_SVE if those registers are live ---- */

enum { SET_STREAMING_SVE = 0x40b, SET_MATRIX = 0x40c }; /* NT_ARM_SSVE, NT_ARM_ZA */

struct thread_rest {
	uint64_t tls[2];
	struct fp_regs fp;
};

/* The start of the register sets of SVE and SME. */
struct vector_header {
	uint32_t size, max_size;
	uint16_t length, max_length, flags, reserved;
};

/* Their size, if they hold more than NT_PRFPREG; otherwise 0. A program may use them although the hwcaps hide them. */
static size_t live_vectors(pid_t tid, long set)
{
	enum { FULL_WIDTH = 1 }; /* SVE_PT_REGS_SVE */
	struct vector_header h;

	if (!read_set(tid, set, &h, sizeof h) || h.size <= sizeof h)
		return 0;
	return set == SET_MATRIX || (h.flags & FULL_WIDTH) ? h.size : 0;
}

static bool leave_exit_stop(pid_t tid)
{
	int status;

	return !ptrace(PTRACE_INTERRUPT, tid, 0, 0) && !ptrace(PTRACE_CONT, tid, 0, 0) &&
	       TEMP_FAILURE_RETRY(waitpid(tid, &status, __WALL)) == tid && status >> 16 == PTRACE_EVENT_STOP;
}

bool arch_save_thread(pid_t tid, struct regs *r, struct buf *rest)
{
	static char vectors[1 << 14];
	struct thread_rest saved = {0};
	size_t size;

	if ((hides_x7(tid) && !leave_exit_stop(tid)) || !arch_get_regs(tid, r) || !arch_get_fp_regs(tid, &saved.fp) ||
	    !read_set(tid, NT_ARM_TLS, saved.tls, sizeof saved.tls))
		return false;
	size = live_vectors(tid, NT_ARM_SVE);
	if (size > sizeof vectors || live_vectors(tid, SET_STREAMING_SVE) || live_vectors(tid, SET_MATRIX)) {
		errno = ENOTSUP;
		return false;
	}
	if (size && !read_set(tid, NT_ARM_SVE, vectors, size))
		return false;
	buf_add(rest, &saved, sizeof saved);
	buf_add(rest, vectors, size);
	return true;
}

bool arch_load_thread(pid_t tid, const struct regs *r, const struct buf *rest)
{
	struct thread_rest saved;

	memcpy(&saved, rest->data, sizeof saved);
	return arch_set_regs(tid, r) && write_set(tid, NT_ARM_TLS, saved.tls, sizeof saved.tls) &&
	       arch_set_fp_regs(tid, &saved.fp) &&
	       (rest->len == sizeof saved ||
		write_set(tid, NT_ARM_SVE, rest->data + sizeof saved, rest->len - sizeof saved));
}

/* ---- carriers: the guest's number stays in x8, so a restart makes the guest's syscall, which traps again ---- */

void arch_carry(struct regs *r, long carrier, long nr)
{
	regs_set_syscall(r, carrier);
}

long arch_carried(const struct regs *r)
{
	return (int)r->x[8];
}

void arch_drop_carrier(pid_t tid, long carrier)
{
}
