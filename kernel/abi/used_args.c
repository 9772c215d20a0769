/* An argument that only has to be zero counts as unused: the result shows whether it was. */
#include "kernel/abi/used_args.h"

#include "arch/syscall.h"

#include <fcntl.h>
#include <linux/futex.h>
#include <linux/kcmp.h>
#include <linux/prctl.h>
#include <sched.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/stat.h>
#include <sys/wait.h>

/* Sets of arguments, which are numbered from 0. */
#define ARG(i) (1u << (i))
#define FROM(i) (~0u << (i))

enum { K_ARCH_GET_CPUID = 0x1011, K_F_CREATED_QUERY = 1028 };

/* kernel/sys.c and security/commoncap.c */
static unsigned unused_by_prctl(int option)
{
	switch (option) {
	case PR_SET_VMA:
		return 0;
	case PR_CAP_AMBIENT:
	case PR_SET_SPECULATION_CTRL:
		return FROM(3);
	case PR_CAPBSET_DROP:
	case PR_CAPBSET_READ:
	case PR_GET_CHILD_SUBREAPER:
	case PR_GET_NAME:
	case PR_GET_PDEATHSIG:
	case PR_GET_SPECULATION_CTRL:
	case PR_GET_TID_ADDRESS:
	case PR_GET_TSC:
	case PR_SET_CHILD_SUBREAPER:
	case PR_SET_DUMPABLE:
	case PR_SET_KEEPCAPS:
	case PR_SET_NAME:
	case PR_SET_NO_NEW_PRIVS:
	case PR_SET_PDEATHSIG:
	case PR_SET_PTRACER:
	case PR_SET_THP_DISABLE:
	case PR_SET_TIMERSLACK:
	case PR_SET_TIMING:
	case PR_SET_TSC:
		return FROM(2);
	default: /* it takes no argument, or simrun refuses it with any */
		return FROM(1);
	}
}

/* do_futex() in kernel/futex/syscalls.c */
static unsigned unused_by_futex(int op)
{
	switch (op & FUTEX_CMD_MASK) {
	case FUTEX_CMP_REQUEUE:
	case FUTEX_CMP_REQUEUE_PI:
	case FUTEX_WAKE_OP:
		return 0;
	case FUTEX_REQUEUE:
	case FUTEX_WAIT_REQUEUE_PI:
		return ARG(5);
	case FUTEX_WAIT_BITSET:
		return ARG(4);
	case FUTEX_WAKE_BITSET:
		return ARG(3) | ARG(4);
	case FUTEX_WAIT:
		return FROM(4);
	case FUTEX_WAKE:
		return FROM(3);
	case FUTEX_LOCK_PI:
	case FUTEX_LOCK_PI2:
		return ARG(2) | FROM(4);
	default:
		return FROM(2);
	}
}

static unsigned unused_by_fcntl(int command)
{
	switch (command) {
	case F_GETFD:
	case F_GETFL:
	case F_GETLEASE:
	case F_GETOWN:
	case F_GETPIPE_SZ:
	case F_GETSIG:
	case F_GET_SEALS:
	case K_F_CREATED_QUERY:
		return ARG(2);
	default:
		return 0;
	}
}

/* The requests of terminals and sockets are older than the encoding of an argument's size (ioctl(2)). */
static unsigned unused_by_ioctl(uint32_t request)
{
	switch (request) {
	case FIOCLEX:
	case FIONCLEX:
	case TIOCCBRK:
	case TIOCCONS:
	case TIOCEXCL:
	case TIOCNOTTY:
	case TIOCNXCL:
	case TIOCSBRK:
	case TIOCVHANGUP:
		return ARG(2);
	default:
		if (_IOC_TYPE(request) == _IOC_TYPE(TCGETS) || _IOC_TYPE(request) == _IOC_TYPE(SIOCGIFNAME))
			return 0;
		return _IOC_SIZE(request) ? 0 : ARG(2);
	}
}

/* ksys_semctl() in ipc/sem.c */
static unsigned unused_by_semctl(int command)
{
	switch (command) {
	case SETVAL:
		return 0;
	case GETNCNT:
	case GETPID:
	case GETVAL:
	case GETZCNT:
		return ARG(3);
	case IPC_RMID:
		return ARG(1) | ARG(3);
	default:
		return ARG(1);
	}
}

static unsigned unused_by_clone(uint64_t flags)
{
	return (flags & (CLONE_PARENT_SETTID | CLONE_PIDFD) ? 0 : ARG(2)) |
	       (flags & (CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID) ? 0 : ARG(ARCH_CLONE_CHILD_TID)) |
	       (flags & CLONE_SETTLS ? 0 : ARG(ARCH_CLONE_TLS));
}

static unsigned unused_by(long nr, const uint64_t arg[6])
{
	const uint64_t creates = O_CREAT | (O_TMPFILE & ~O_DIRECTORY);

	switch (nr) {
	case SYS_prctl:
		return unused_by_prctl((int)arg[0]);
	case SYS_arch_prctl:
		return (int)arg[0] == K_ARCH_GET_CPUID ? ARG(1) : 0;
	case SYS_futex:
		return unused_by_futex((int)arg[1]);
	case SYS_fcntl:
		return unused_by_fcntl((int)arg[1]);
	case SYS_ioctl:
		return unused_by_ioctl((uint32_t)arg[1]);
	case SYS_semctl:
		return unused_by_semctl((int)arg[2]);
	case SYS_shmctl:
		return (int)arg[1] == IPC_RMID || (int)arg[1] == SHM_LOCK || (int)arg[1] == SHM_UNLOCK ? ARG(2) : 0;
	case SYS_msgctl:
		return (int)arg[1] == IPC_RMID ? ARG(2) : 0;
	case SYS_clone:
		return unused_by_clone(arg[0]);
	case SYS_open:
		return arg[1] & creates ? 0 : ARG(2);
	case SYS_openat:
		return arg[2] & creates ? 0 : ARG(3);
	case SYS_mq_open:
		return arg[1] & O_CREAT ? 0 : ARG(2);
	case SYS_mknod:
		return S_ISCHR(arg[1]) || S_ISBLK(arg[1]) ? 0 : ARG(2);
	case SYS_mknodat:
		return S_ISCHR(arg[2]) || S_ISBLK(arg[2]) ? 0 : ARG(3);
	case SYS_mmap:
		return arg[3] & MAP_ANONYMOUS ? ARG(4) : 0;
	case SYS_mremap: /* a fault can intercept it */
		return arg[3] & (MREMAP_FIXED | MREMAP_DONTUNMAP) ? 0 : ARG(4);
	case SYS_epoll_ctl:
		return (int)arg[1] == EPOLL_CTL_DEL ? ARG(3) : 0;
	case SYS_kcmp:
		return (int)arg[2] == KCMP_FILE || (int)arg[2] == KCMP_EPOLL_TFD ? 0 : FROM(3);
	case SYS_waitid:
		return (int)arg[0] == P_ALL ? ARG(1) : 0;
	case SYS_rt_sigprocmask:
		return arg[1] ? 0 : ARG(0);
	case SYS_accept: /* from here on, the length of something that is absent */
	case SYS_accept4:
		return arg[1] ? 0 : ARG(2);
	case SYS_ppoll:
		return arg[3] ? 0 : ARG(4);
	case SYS_epoll_pwait:
	case SYS_epoll_pwait2:
	case SYS_recvfrom:
	case SYS_sendto:
		return arg[4] ? 0 : ARG(5);
	case SYS_keyctl: /* from here on, simrun refuses every command */
	case SYS_ptrace:
	case SYS_quotactl:
	case SYS_seccomp:
	case SYS_sysfs:
	case SYS_syslog:
		return FROM(1);
	case SYS_fsconfig:
	case SYS_quotactl_fd:
		return FROM(2);
	case SYS_reboot:
		return FROM(3);
	default:
		return 0;
	}
}

void syscall_clear_unused(long nr, uint64_t arg[6])
{
	const unsigned unused = unused_by(nr, arg);

	for (unsigned i = 0; unused && i < 6; i++)
		if (unused & ARG(i))
			arg[i] = 0;
}
