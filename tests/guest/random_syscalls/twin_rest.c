/* Signals, children, identities, System V objects, message queues, futexes. */
#include "twin.h"

#include <linux/futex.h>
#include <mqueue.h>
#include <sched.h>
#include <sys/ipc.h>
#include <sys/mman.h>
#include <sys/msg.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>

static int some_signal(void)
{
	return (int)PICK(SIGUSR1, SIGUSR2, SIGHUP, 34, 35, 64);
}

static void show_set(const sigset_t *s)
{
	wrote("%llx", *(const unsigned long long *)s);
}

/* All but the faults stay blocked: what is sent waits. */
static void op_signal(void)
{
	sigset_t set, old;
	siginfo_t si;
	struct timespec none = { 0, PICK(0, 0, 0, -1, 1000000000) };
	union sigval v = { .sival_int = (int)below(100) };
	int sig = some_signal();

	sigfillset(&set);
	sigprocmask(SIG_BLOCK, &set, NULL);
	switch (below(7)) {
	case 0:
		asked("kill(%d)", sig);
		result(kill(getpid(), sig));
		return;
	case 1:
		asked("sigqueue(%d)", sig);
		result(sigqueue(getpid(), sig, v));
		return;
	case 2:
		asked("tgkill(%d)", sig);
		result(tgkill(getpid(), gettid(), once_in(5) ? (int)PICK(65, -1, 0) : sig));
		return;
	case 3:
		asked("sigpending");
		if (result(sigpending(&set)) == 0)
			show_set(&set);
		return;
	case 4:
		sigemptyset(&set);
		sigaddset(&set, sig);
		sigaddset(&set, some_signal());
		asked("sigtimedwait(%llx, %ld)", *(unsigned long long *)&set, none.tv_nsec);
		if (result(sigtimedwait(&set, &si, &none)) > 0)
			wrote("%d %d", si.si_code, si.si_code == SI_QUEUE ? si.si_value.sival_int : 0);
		return;
	case 5: {
		int how = (int)PICK(SIG_BLOCK, SIG_SETMASK, 7);
		asked("sigprocmask(%d)", how);
		if (result(syscall(SYS_rt_sigprocmask, how, once_in(5) ? BAD : (void *)&set, &old, 8)) == 0)
			show_set(&old);
		return;
	}
	default: {
		struct sigaction sa = { .sa_handler = once_in(2) ? SIG_IGN : SIG_DFL }, was;
		sig = (int)PICK(SIGUSR1, SIGHUP, SIGKILL, SIGSTOP, 65, 0, 35);
		asked("sigaction(%d, %d)", sig, sa.sa_handler == SIG_IGN);
		if (result(sigaction(sig, &sa, &was)) == 0)
			wrote("%d", was.sa_handler == SIG_IGN);
	}
	}
}

static void op_child(void)
{
	int status = 0, how = (int)below(4), f = (int)PICK(0, WNOHANG, WUNTRACED, 64);
	siginfo_t si = { 0 };
	pid_t pid;

	fflush(stdout);
	asked("fork %d", how);
	pid = fork();
	if (pid == 0) {
		sigset_t none;

		sigemptyset(&none);
		signal(SIGUSR1, SIG_DFL);
		sigprocmask(SIG_SETMASK, &none, NULL);
		if (how == 1)
			kill(getpid(), SIGUSR1);
		if (how == 2)
			raise(SIGKILL);
		_exit(how * 3 + 1);
	}
	if (once_in(2)) {
		f = (int)PICK(WEXITED, WEXITED | WNOWAIT, WEXITED | WSTOPPED, 0);
		if (result(waitid(P_PID, (id_t)pid, &si, f)) == 0)
			wrote("%d %d %d", si.si_code, si.si_status, si.si_signo);
		waitpid(pid, &status, 0);
	} else {
		while ((f & WNOHANG) && waitpid(pid, &status, f) == 0)
			usleep(1000);
		if (!(f & WNOHANG))
			result(waitpid(pid, &status, f) == pid ? 1 : -1);
		if (f == 64)
			waitpid(pid, &status, 0);
	}
	wrote("%#x", status);
	errno = 0;
	wrote("%d %d", waitpid(pid, &status, WNOHANG), errno);
}

static void op_process(void)
{
	struct rlimit r = { 0 };
	char name[16] = { 0 };
	int v;

	switch (below(9)) {
	case 0:
		asked("getpgrp");
		result(getpgid(0) > 0);
		return;
	case 1:
		v = (int)PICK(1, 2, 999, -5);
		asked("kill0(%d)", v);
		result(v == 1 ? 0 : kill(v == 2 ? getpid() : 4000000, 0));
		return;
	case 2:
		v = (int)PICK(RLIMIT_CORE, RLIMIT_NOFILE, RLIMIT_FSIZE, 99);
		asked("getrlimit(%d)", v);
		if (result(getrlimit((unsigned)v, &r)) == 0 && v == RLIMIT_NOFILE)
			wrote("%llu %llu", (unsigned long long)r.rlim_cur, (unsigned long long)r.rlim_max);
		return;
	case 3:
		asked("prctl name");
		result(prctl(PR_SET_NAME, "a name that is long"));
		prctl(PR_GET_NAME, name);
		wrote("%.16s", name);
		return;
	case 4:
		v = (int)PICK(PR_GET_DUMPABLE, PR_GET_KEEPCAPS, PR_GET_CHILD_SUBREAPER, PR_GET_PDEATHSIG, PR_GET_TIMERSLACK, 1234);
		asked("prctl(%d)", v);
		result(prctl(v, v == PR_GET_CHILD_SUBREAPER || v == PR_GET_PDEATHSIG ? (void *)name : NULL, 0, 0, 0));
		return;
	case 5:
		v = (int)PICK(PRIO_PROCESS, PRIO_PGRP, 9);
		asked("getpriority(%d)", v);
		result(getpriority((unsigned)v, 0));
		return;
	case 6:
		v = (int)PICK(0, 1, 2, 5, 6, 99);
		asked("sched_get_priority_max(%d)", v);
		result(sched_get_priority_max(v));
		return;
	case 7:
		v = (int)PICK(CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_TAI, 10, 50, -1);
		asked("clock_getres(%d)", v);
		result(clock_getres(v, NULL));
		return;
	default: {
		struct timespec t = { 0, PICK(0, -1, 1000000000, 1) };
		asked("nanosleep(%ld)", t.tv_nsec);
		result(nanosleep(&t, NULL));
	}
	}
}

static int sem_id = -1, msg_id = -1, shm_id = -1;

/* They outlive the process that made them. */
void remove_ipc(void)
{
	semctl(sem_id, 0, IPC_RMID);
	msgctl(msg_id, IPC_RMID, NULL);
	shmctl(shm_id, IPC_RMID, NULL);
}

static void op_sem(void)
{
	struct sembuf ops[3];
	unsigned n = (unsigned)PICK(1, 2, 3, 0);
	unsigned short all[3] = { 5, 6, 7 };
	int c;

	if (sem_id < 0)
		sem_id = semget(IPC_PRIVATE, 3, 0600);
	switch (below(4)) {
	case 0:
	case 1:
		for (int i = 0; i < 3; i++)
			ops[i] = (struct sembuf){ (unsigned short)PICK(0, 1, 2, 2, 3), (short)PICK(1, -1, 0, 2, -3, 32767), IPC_NOWAIT };
		asked("semop %u: %d %d, %d %d", n, ops[0].sem_num, ops[0].sem_op, ops[1].sem_num, ops[1].sem_op);
		result(semop(sem_id, ops, n));
		return;
	case 2:
		c = (int)PICK(GETVAL, GETNCNT, GETZCNT, GETALL, SETVAL, SETALL, 77);
		asked("semctl %d", c);
		if (c == GETALL || c == SETALL) {
			result(semctl(sem_id, 0, c, all));
			wrote("%u %u %u", all[0], all[1], all[2]);
		} else {
			result(semctl(sem_id, (int)PICK(0, 1, 2, 3, -1), c, (int)PICK(0, 4, -1, 40000)));
		}
		return;
	default:
		if (once_in(4)) {
			asked("sem rmid");
			result(semctl(sem_id, 0, IPC_RMID));
			sem_id = -1;
			return;
		}
		asked("semget");
		result(semget(IPC_PRIVATE, (int)PICK(0, -1, 40000), 0600));
	}
}

static void op_msg(void)
{
	struct {
		long type;
		char text[64];
	} m = { PICK(1, 2, 3, 0, -1), "some text" };
	size_t n = (size_t)PICK(0, 5, 9, 64, 9000);
	int64_t type = PICK(0, 1, 2, -2, -3, 7), rc;
	int f = (int)PICK(0, MSG_NOERROR, MSG_EXCEPT, MSG_COPY) | IPC_NOWAIT;

	if (msg_id < 0)
		msg_id = msgget(IPC_PRIVATE, 0600);
	switch (below(3)) {
	case 0:
		asked("msgsnd(%ld, %zu)", m.type, n);
		result(msgsnd(msg_id, &m, n, IPC_NOWAIT));
		return;
	case 1:
		asked("msgrcv(%lld, %zu, %#o)", (long long)type, n, f);
		rc = result(msgrcv(msg_id, &m, n > 64 ? 64 : n, type, f));
		if (rc >= 0)
			wrote("%ld", m.type);
		wrote_bytes(m.text, rc);
		return;
	default: {
		struct msqid_ds ds;
		if (once_in(8)) {
			asked("msg rmid");
			result(msgctl(msg_id, IPC_RMID, NULL));
			msg_id = -1;
			return;
		}
		asked("msgctl stat");
		if (result(msgctl(msg_id, IPC_STAT, &ds)) == 0)
			wrote("%lu %lu", ds.msg_qnum, ds.__msg_cbytes);
	}
	}
}

static void op_shm(void)
{
	static char *at;
	struct shmid_ds ds;
	int f = (int)PICK(0, 0, SHM_RDONLY, SHM_RND);

	if (shm_id < 0)
		shm_id = shmget(IPC_PRIVATE, 5000, 0600);
	switch (below(5)) {
	case 0:
		asked("shmat(%#o)", f);
		if (at) {
			wrote("twice");
			return;
		}
		at = shmat(shm_id, NULL, f);
		if (at == (void *)-1)
			at = NULL;
		result(at ? 0 : -1);
		if (at) {
			wrote_bytes(at, 100);
			if (f != SHM_RDONLY)
				at[below(100)] = 'S';
		}
		return;
	case 1:
		asked("shmdt");
		result(shmdt(at ? at : BAD));
		at = NULL;
		return;
	case 2:
		asked("shmctl stat");
		if (result(shmctl(shm_id, IPC_STAT, &ds)) == 0)
			wrote("%zu %lu %#o", ds.shm_segsz, (unsigned long)ds.shm_nattch, ds.shm_perm.mode);
		return;
	case 3:
		asked("shm rmid");
		if (once_in(4)) {
			result(shmctl(shm_id, IPC_RMID, NULL));
			shm_id = -1;
		}
		return;
	default:
		asked("shmget");
		result(shmget((key_t)PICK(IPC_PRIVATE, 0x7ab1cd), (size_t)PICK(0, -1), (int)PICK(0600, 0)));
	}
}

static void op_mq(void)
{
	struct mq_attr a = { .mq_maxmsg = PICK(3, 3, 0, 10, -1), .mq_msgsize = PICK(32, 32, 8, 0) };
	const char *shown = (const char *[]){ "/twin-a", "/twin-b", "twin", "/", "/a/b" }[below(5)];
	char name[64]; /* another on the same machine must not meet it */
	int fd = some_fd(), f = (int)PICK(O_RDWR, O_RDONLY, O_WRONLY) | O_NONBLOCK;
	char text[64] = "message";
	unsigned prio = (unsigned)PICK(0, 1, 5, 40000);
	int64_t rc;

	snprintf(name, sizeof(name), strlen(shown) > 1 ? "%s%d" : "%s", shown, getpid());
	switch (below(6)) {
	case 0:
		f |= once_in(3) ? 0 : O_CREAT | (once_in(5) ? O_EXCL : 0);
		asked("mq_open(%s, %#o, %ld, %ld)", shown, f, a.mq_maxmsg, a.mq_msgsize);
		made_fd((int)result(syscall(SYS_mq_open, name + (*name == '/'), f, 0600, &a)));
		return;
	case 1:
		asked("mq_send(%d, %u)", fd, prio);
		result(syscall(SYS_mq_timedsend, fd, text, (size_t)PICK(8, 32, 0, 64), prio, NULL));
		return;
	case 2:
		asked("mq_receive(%d)", fd);
		prio = 99;
		rc = result(syscall(SYS_mq_timedreceive, fd, text, (size_t)PICK(32, 64, 8), &prio, NULL));
		if (rc >= 0)
			wrote("%u", prio);
		return;
	case 3:
		asked("mq_unlink(%s)", shown);
		result(syscall(SYS_mq_unlink, name + (*name == '/')));
		return;
	default:
		asked("mq_getsetattr(%d)", fd);
		a.mq_flags = O_NONBLOCK;
		if (result(syscall(SYS_mq_getsetattr, fd, once_in(2) ? &a : NULL, &a)) == 0)
			wrote("%#lo %ld %ld %ld", a.mq_flags, a.mq_maxmsg, a.mq_msgsize, a.mq_curmsgs);
	}
}

static void op_futex(void)
{
	static int word[4];
	int op = (int)PICK(FUTEX_WAIT, FUTEX_WAKE, FUTEX_REQUEUE, FUTEX_CMP_REQUEUE, FUTEX_WAKE_OP, FUTEX_LOCK_PI, FUTEX_UNLOCK_PI,
			   FUTEX_TRYLOCK_PI, FUTEX_WAIT_BITSET, FUTEX_WAKE_BITSET, 99);
	struct timespec soon = { 0, PICK(0, -1, 1) };
	int val = (int)PICK(0, 1, 7), bits = (int)PICK(0, 1, -1);
	void *uaddr = once_in(8) ? (void *)PICK(8, (int64_t)(uintptr_t)word + 1, 0) : (void *)&word[below(2)];

	word[0] = 0;
	word[1] = 5;
	if (op == FUTEX_LOCK_PI || op == FUTEX_TRYLOCK_PI || op == FUTEX_UNLOCK_PI)
		word[1] = (int)PICK(0, gettid(), 0, (int64_t)FUTEX_WAITERS);
	/* One that would wait for ever waits a nanosecond. */
	asked("futex(%s, %d, %d, %ld, %d)", uaddr == word ? "0" : uaddr == word + 1 ? "1" : "bad", op, val, soon.tv_nsec, bits);
	if (op == FUTEX_REQUEUE || op == FUTEX_CMP_REQUEUE || op == FUTEX_WAKE_OP)
		result(syscall(SYS_futex, uaddr, op | FUTEX_PRIVATE_FLAG, val, 1L, &word[2], val));
	else
		result(syscall(SYS_futex, uaddr, op | FUTEX_PRIVATE_FLAG, val, op == FUTEX_WAIT || op == FUTEX_WAIT_BITSET || op == FUTEX_LOCK_PI ? &soon : NULL, NULL, bits));
	wrote("%d %d", word[0] == gettid() ? -1 : word[0], (word[1] & FUTEX_TID_MASK) == gettid() ? -1 : word[1]);
}

const struct op signal_ops[] = {
	{ "signal", op_signal, 9 }, { "child", op_child, 1 }, { "process", op_process, 6 }, { 0 },
};

const struct op ipc_ops[] = {
	{ "sem", op_sem, 5 }, { "msg", op_msg, 5 }, { "shm", op_shm, 4 }, { "mq", op_mq, 7 }, { "futex", op_futex, 6 }, { 0 },
};
