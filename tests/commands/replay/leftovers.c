/* Makes syscalls with LEFT in the arguments that they ignore, and USED in one that counts. */
#include <fcntl.h>
#include <linux/futex.h>
#include <linux/kcmp.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/sem.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#ifndef LEFT
#define LEFT 0L
#endif
#ifndef USED
#define USED 1L
#endif

int main(void)
{
	const int set = semget(IPC_PRIVATE, 1, 0600);
	siginfo_t info;
	sigset_t mask;
	int word = 0;

	syscall(SYS_prctl, PR_SET_NAME, "worker", LEFT, LEFT, LEFT);
	syscall(SYS_prctl, PR_GET_DUMPABLE, LEFT, LEFT, LEFT, LEFT);
	syscall(SYS_futex, &word, FUTEX_WAKE_PRIVATE, USED, LEFT, LEFT, LEFT);
	syscall(SYS_futex, &word, FUTEX_WAIT, 1, NULL, LEFT, LEFT);
	syscall(SYS_futex, &word, FUTEX_UNLOCK_PI, LEFT, LEFT, LEFT, LEFT);
	syscall(SYS_fcntl, 1, F_GETFL, LEFT);
	syscall(SYS_ioctl, 1, FIOCLEX, LEFT);
	syscall(SYS_open, "/", O_RDONLY, LEFT);
	syscall(SYS_openat, AT_FDCWD, "/", O_RDONLY | O_DIRECTORY, LEFT);
	syscall(SYS_mq_open, "absent", O_RDONLY, LEFT, NULL);
	syscall(SYS_mknod, "fifo", S_IFIFO | 0600, LEFT);
	syscall(SYS_mmap, NULL, 4096L, PROT_READ, MAP_SHARED | MAP_ANONYMOUS, LEFT, 0L);
	syscall(SYS_epoll_ctl, epoll_create1(0), EPOLL_CTL_DEL, 1, LEFT);
	syscall(SYS_semctl, set, 0, GETVAL, LEFT);
	syscall(SYS_semctl, set, LEFT, IPC_RMID, LEFT);
	syscall(SYS_shmctl, 99, IPC_RMID, LEFT);
	syscall(SYS_msgctl, 99, IPC_RMID, LEFT);
	syscall(SYS_kcmp, getpid(), getpid(), KCMP_VM, LEFT, LEFT);
	syscall(SYS_rt_sigprocmask, LEFT, NULL, &mask, 8L);
	if (!syscall(SYS_clone, (long)SIGCHLD, NULL, LEFT, LEFT, LEFT))
		_exit(0);
	return (int)syscall(SYS_waitid, P_ALL, LEFT, &info, WEXITED, NULL);
}
