#include "tracer/filter/filter.h"

#include "base/mem.h"
#include "run/config/fault_match.h"
#include "kernel/abi/syscalls.h"

#include <errno.h>
#include <linux/seccomp.h>
#include <seccomp.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

/*
 * Conditions on mmap and mprotect are disjoint and complete, because libseccomp keeps only the widest of overlapping
 * rules. What stays with the kernel unseen: private anonymous memory that is not executable.
 */
static int add_mmap(scmp_filter_ctx f)
{
	const unsigned anon = MAP_ANONYMOUS, both = MAP_ANONYMOUS | MAP_SHARED, all = both | MAP_HUGETLB, lock = all | MAP_LOCKED;
	int rc;

	rc = seccomp_rule_add(f, SCMP_ACT_TRACE(0), SCMP_SYS(mmap), 1, SCMP_A3(SCMP_CMP_MASKED_EQ, anon, 0));
	if (!rc)
		rc = seccomp_rule_add(f, SCMP_ACT_TRACE(0), SCMP_SYS(mmap), 1, SCMP_A3(SCMP_CMP_MASKED_EQ, both, both));
	if (!rc)
		rc = seccomp_rule_add(f, SCMP_ACT_TRACE(0), SCMP_SYS(mmap), 2,
				      SCMP_A3(SCMP_CMP_MASKED_EQ, both, anon),
				      SCMP_A2(SCMP_CMP_MASKED_EQ, PROT_EXEC, PROT_EXEC));
	if (!rc)
		rc = seccomp_rule_add(f, SCMP_ACT_ALLOW, SCMP_SYS(mmap), 2,
				      SCMP_A3(SCMP_CMP_MASKED_EQ, lock, anon),
				      SCMP_A2(SCMP_CMP_MASKED_EQ, PROT_EXEC, 0));
	if (!rc) /* the host's limit is not the guest's */
		rc = seccomp_rule_add(f, SCMP_ACT_TRACE(0), SCMP_SYS(mmap), 2,
				      SCMP_A3(SCMP_CMP_MASKED_EQ, lock, anon | MAP_LOCKED),
				      SCMP_A2(SCMP_CMP_MASKED_EQ, PROT_EXEC, 0));
	if (!rc) /* huge pages: for sys_mmap() to refuse */
		rc = seccomp_rule_add(f, SCMP_ACT_TRACE(0), SCMP_SYS(mmap), 2,
				      SCMP_A3(SCMP_CMP_MASKED_EQ, all, anon | MAP_HUGETLB),
				      SCMP_A2(SCMP_CMP_MASKED_EQ, PROT_EXEC, 0));
	return rc;
}

static int add_mprotect(scmp_filter_ctx f)
{
	int rc = seccomp_rule_add(f, SCMP_ACT_TRACE(0), SCMP_SYS(mprotect), 1,
				  SCMP_A2(SCMP_CMP_MASKED_EQ, PROT_EXEC, PROT_EXEC));

	if (!rc)
		rc = seccomp_rule_add(f, SCMP_ACT_ALLOW, SCMP_SYS(mprotect), 1,
				      SCMP_A2(SCMP_CMP_MASKED_EQ, PROT_EXEC, 0));
	return rc;
}

enum { LAST_HINT = 24 }; /* MADV_DONTNEED_LOCKED of include/uapi/asm-generic/mman-common.h */

bool filter_advice_is_hint(uint64_t advice)
{
	return advice <= LAST_HINT && advice != MADV_REMOVE;
}

enum { LARGE_UNMAP = 16 << 20 }; /* more than a thread's stack */

bool filter_watches_memory(uint64_t nr, uint64_t arg1, uint64_t arg2)
{
	return (nr == SYS_munmap && arg1 >= LARGE_UNMAP) || (nr == SYS_madvise && arg2 == MADV_FREE);
}

static int add_munmap(scmp_filter_ctx f)
{
	int rc = seccomp_rule_add(f, SCMP_ACT_TRACE(0), SCMP_SYS(munmap), 1, SCMP_A1(SCMP_CMP_GE, LARGE_UNMAP, 0));

	return rc ? rc : seccomp_rule_add(f, SCMP_ACT_ALLOW, SCMP_SYS(munmap), 1, SCMP_A1(SCMP_CMP_LT, LARGE_UNMAP, 0));
}

static int add_madvise(scmp_filter_ctx f, bool only_hints_pass, bool watches_memory)
{
	const uint32_t other = only_hints_pass ? SCMP_ACT_TRACE(0) : SCMP_ACT_ALLOW;
	int rc = seccomp_rule_add(f, other, SCMP_SYS(madvise), 1, SCMP_A2(SCMP_CMP_GT, LAST_HINT, 0));

	for (unsigned advice = 0; !rc && advice <= LAST_HINT; advice++) {
		uint32_t action = filter_advice_is_hint(advice) ? SCMP_ACT_ALLOW : other;
		if (watches_memory && advice == MADV_FREE)
			action = SCMP_ACT_TRACE(0);
		rc = seccomp_rule_add(f, action, SCMP_SYS(madvise), 1, SCMP_A2(SCMP_CMP_EQ, advice, 0));
	}
	return rc;
}

/*
 * The host sleeps for an RCU grace period in MEMBARRIER_CMD_GLOBAL (kernel/sched/membarrier.c). A loop of those would use no
 * CPU time, and the watchdog would never notice it. Only one guest thread runs, so the filter itself returns 0.
 */
static int add_membarrier(scmp_filter_ctx f)
{
	const unsigned global = 1;
	int rc = seccomp_rule_add(f, SCMP_ACT_ALLOW, SCMP_SYS(membarrier), 1, SCMP_A0(SCMP_CMP_NE, global, 0));

	if (!rc)
		rc = seccomp_rule_add(f, SCMP_ACT_ALLOW, SCMP_SYS(membarrier), 2, SCMP_A0(SCMP_CMP_EQ, global, 0),
				      SCMP_A1(SCMP_CMP_NE, 0, 0));
	if (!rc)
		rc = seccomp_rule_add(f, SCMP_ACT_ERRNO(0), SCMP_SYS(membarrier), 2, SCMP_A0(SCMP_CMP_EQ, global, 0),
				      SCMP_A1(SCMP_CMP_EQ, 0, 0));
	return rc;
}

static bool is_seen(const struct callset *seen, long nr)
{
	return seen && callset_has(seen, nr);
}

bool filter_allows(const struct callset *seen, uint64_t nr, uint64_t arg2, uint64_t arg3)
{
	const struct sysrow *row = nr < SYSROW_MAX ? sysrow_get((long)nr) : NULL;

	if (!row || is_seen(seen, row->nr))
		return false;
	if (row->nr == SYS_madvise && is_seen(seen, SYS_mremap))
		return filter_advice_is_hint(arg2);
	if (row->argf == ARGF_MMAP && (arg3 & (MAP_ANONYMOUS | MAP_SHARED | MAP_HUGETLB | MAP_LOCKED)) != MAP_ANONYMOUS)
		return false;
	return row->argf ? !(arg2 & PROT_EXEC) : row->cls == CLS_NATIVE;
}

/* What filter_allows() and filter_watches_memory() say, as rules. */
static int add_row(scmp_filter_ctx f, const struct sysrow *row, const struct callset *seen, bool watches_memory)
{
	if (is_seen(seen, row->nr) && (row->argf || row->cls == CLS_NATIVE))
		return seccomp_rule_add(f, SCMP_ACT_TRACE(0), row->nr, 0);
	if (row->nr == SYS_madvise)
		return add_madvise(f, is_seen(seen, SYS_mremap), watches_memory);
	if (row->nr == SYS_munmap && watches_memory)
		return add_munmap(f);
	if (row->nr == SYS_membarrier)
		return add_membarrier(f);
	if (row->argf == ARGF_MMAP)
		return add_mmap(f);
	if (row->argf == ARGF_MPROTECT)
		return add_mprotect(f);
	if (row->cls == CLS_OBSERVE)
		return seccomp_rule_add(f, SCMP_ACT_TRACE(0), row->nr, 0);
	if (row->cls == CLS_NATIVE)
		return seccomp_rule_add(f, SCMP_ACT_ALLOW, row->nr, 0);
	return 0; /* everything else is the default: notify */
}

int filter_build(struct sock_fprog *prog, const struct callset *seen, bool watches_memory, bool has_aio, struct err *e)
{
	scmp_filter_ctx f = seccomp_init(SCMP_ACT_NOTIFY);
	int rc, fd;
	off_t size;

	if (!f)
		return err_set(e, ENOMEM, "cannot make a seccomp filter");
	/* int $0x80 and x32 come to the supervisor, which refuses them by name, instead of a silent SIGSYS. */
	rc = seccomp_attr_set(f, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_NOTIFY);
	if (!rc)
		rc = seccomp_attr_set(f, SCMP_FLTATR_CTL_OPTIMIZE, 2);
	for (const struct sysrow *r = sysrow_next(NULL); !rc && r; r = sysrow_next(r))
		rc = add_row(f, sysrow_of_run(r->nr, has_aio), seen, watches_memory);
	if (rc) {
		seccomp_release(f);
		return err_set(e, -rc, "cannot build the seccomp filter");
	}
	fd = memfd_create("filter", MFD_CLOEXEC);
	rc = fd < 0 ? -errno : seccomp_export_bpf(f, fd);
	seccomp_release(f);
	if (rc) {
		if (fd >= 0)
			close(fd);
		return err_set(e, -rc, "cannot export the seccomp filter");
	}
	size = lseek(fd, 0, SEEK_END);
	prog->len = (unsigned short)((size_t)size / sizeof *prog->filter);
	prog->filter = xmalloc((size_t)size);
	if (pread(fd, prog->filter, (size_t)size, 0) != size)
		rc = -EIO;
	close(fd);
	return rc ? err_set(e, -rc, "cannot read the seccomp filter back") : 0;
}

#ifndef SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
#define SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV (1UL << 5)
#endif

int filter_load(const struct sock_fprog *prog)
{
	long fd = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
			  SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV |
				  SECCOMP_FILTER_FLAG_SPEC_ALLOW,
			  prog);

	return fd < 0 ? -errno : (int)fd;
}
