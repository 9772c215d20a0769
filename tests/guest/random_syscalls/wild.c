/*
 * Random system calls with random arguments, good and bad: wild SEED PROCESSES CALLS. For simrun only, where nothing of
 * the host can be hurt. What each argument is comes from the table (kernel/abi/syscalls.def); where random numbers would
 * always be refused, pools.h says which are known. Each of the processes, one after the other, has objects of every kind
 * open, sometimes a second thread and a child of its own, and ends after its calls, or dies of them. It fails only when a process cannot be ended.
 */
#include "arch/syscall.h"
#include "pools.h"

#include <errno.h>
#include <fcntl.h>
#include <mqueue.h>
#include <netinet/in.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#define COUNT(a) (sizeof(a) / sizeof(*(a)))

struct row {
	long nr;
	const char *name, *args;
	bool refused;
};

#define SYS(nr, name, cls, args, flags, reason) { nr, #name, args, false },
#define SYS_ARGF(nr, name, cls, args, flags, argf, reason) { nr, #name, args, false },
#define NATIVE(nr, name, args, reason) { nr, #name, args, false },
#define REFUSE(nr, name, args, ...) { nr, #name, args, true },
static const struct row rows[] = {
#include "kernel/abi/syscalls.def"
};

enum { ARENA = 1 << 20, CALLS_MAX = 100000 };
static char *arena;    /* what pointers point into; the page behind it is not there */
static char *readonly; /* a page that cannot be written */
static pid_t driver, self, child;
static __thread uint64_t state;

static uint64_t draw(void)
{
	uint64_t z = (state += 0x9e3779b97f4a7c15);

	z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
	z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
	return z ^ (z >> 31);
}

static uint64_t below(uint64_t n)
{
	return draw() % n;
}

static bool once_in(unsigned n)
{
	return below(n) == 0;
}

/* Sizes between some megabytes and what no machine has are left out: they would only fill the host's memory. */
static uint64_t number(void)
{
	static const uint64_t edges[] = { 0, 1, 2, 3, 4, 7, 8, 16, 63, 64, 65, 127, 255, 256, 512, 1000, 1024, 4095, 4096, 4097, 65535,
					  65536, 1 << 20, 0x7fffffff, 0x80000000, 0xffffffff, 1ull << 46, 1ull << 62, INT64_MAX,
					  1ull << 63, -1ull, -2ull, -4096ull, -100ull };

	switch (below(6)) {
	case 0:
		return edges[below(COUNT(edges))];
	case 1:
		return 1ull << below(22);
	case 2:
		return 1ull << below(22) | 1ull << below(22) | 1ull << below(32);
	case 3:
		return below(300000);
	default:
		return below(9);
	}
}

static int descriptor(void)
{
	switch (below(24)) {
	case 0:
		return -1;
	case 1:
		return (int)number();
	case 2:
		return AT_FDCWD;
	default:
		return (int)below(44);
	}
}

static pid_t process(void)
{
	switch (below(6)) {
	case 0:
		return child;
	case 1:
		return (int)syscall(SYS_gettid);
	case 2:
		return -self;
	case 3:
		return once_in(3) ? (pid_t)number() : self;
	default:
		return once_in(2) ? 0 : self;
	}
}

static void *pointer(bool to_pointers);

/* What a call may find behind a pointer: numbers, times, descriptors, more pointers with lengths. */
static void fill(char *at, size_t len, bool to_pointers)
{
	uint64_t *w = (uint64_t *)at;

	for (size_t i = 0; i < len / 8; i++)
		switch (below(to_pointers ? 9 : 7)) {
		case 0:
			w[i] = number();
			break;
		case 1:
			w[i] = below(2000000000); /* nanoseconds, sometimes too many */
			break;
		case 2:
			w[i] = (uint64_t)(uint32_t)descriptor() | number() << 32;
			break;
		case 3:
			w[i] = 1ull << below(64);
			break;
		case 4:
			w[i] = (uint64_t)process();
			break;
		case 5:
			w[i] = 1 + below(16) + (below(64) << 16); /* an address family, a port */
			break;
		case 6:
			w[i] = 0;
			break;
		default:
			w[i] = (uint64_t)pointer(false);
			break;
		}
}

static void *pointer(bool to_pointers)
{
	char *at;

	switch (below(40)) {
	case 0:
		return NULL;
	case 1:
		return (void *)(uintptr_t)number();
	case 2:
		return readonly;
	case 3:
		return arena + ARENA - 1 - below(64); /* ends at the missing page */
	case 4:
		return (void *)0xffff800000000000;
	case 5:
		return (void *)0x7ffffffff000; /* the last of the user's addresses */
	}
	at = arena + below(to_pointers ? ARENA / 4096 / 2 : ARENA / 4096) * 4096 + (once_in(4) ? below(4000) : 0);
	if (!once_in(3))
		fill((char *)((uintptr_t)at & ~7ul), 96, to_pointers);
	return at;
}

static const char *path(void)
{
	static const char *const known[] = { "a", "b", "d/c", "d", "d/..", ".", "..", "/", "", "link", "loop", "fifo", "none/x", "d/",
					     "a/b", "/dev/null", "/dev/zero", "/dev/full", "/dev/urandom", "/dev/ptmx", "/dev/tty",
					     "/dev/fd/5", "/dev/pts/0", "/dev/shm/x", "/proc/self/maps", "/proc/self/fd", "/proc/self/fd/3",
					     "/proc/self/fd/7", "/proc/self/task", "/proc/self/stat", "/proc/self/status", "/proc/self/cwd",
					     "/proc/self/exe", "/proc/self/root", "/proc/self/mem", "/proc/1/stat", "/proc", "/proc/net/tcp",
					     "/proc/sys/kernel/random/uuid", "/proc/meminfo", "/proc/self/comm", "/proc/self/fdinfo/4",
					     "/proc/self/mountinfo", "/proc/self/oom_score_adj", "/sys/devices/system/cpu/online", "/sys",
					     "/etc/passwd", "/etc/hosts", "/tmp", "/nonexistent", "/proc/self/environ", "/proc/99999/x" };
	char *at;

	if (once_in(12))
		return pointer(false);
	at = arena + below(ARENA / 4096) * 4096;
	if (once_in(30)) {
		memset(at, 'n', 4096 < ARENA ? 4095 : 0);
		at[once_in(2) ? 255 : 256 + below(3800)] = 0;
		return at;
	}
	if (once_in(20))
		snprintf(at, 64, "/proc/%d/%s", process(), once_in(2) ? "stat" : "fd/5");
	else
		strcpy(at, known[below(COUNT(known))]);
	return at;
}

static uint64_t flags(void)
{
	return once_in(2) ? number() : 1ull << below(32) | (once_in(2) ? 1ull << below(32) : 0);
}

static uint64_t argument(const struct row *row, int index, const char *kind, size_t len)
{
	const struct pool *p = pool_of(row->name, index);

#define IS(word) (len == sizeof(word) - 1 && !memcmp(kind, word, len))
	if (p && !once_in(12)) {
		uint64_t v = p->value[below(p->count)];

		if (p->bits)
			while (once_in(2))
				v |= p->value[below(p->count)];
		return v;
	}
	if (IS("fd"))
		return (uint64_t)descriptor();
	if (IS("dirfd"))
		return once_in(2) ? (uint64_t)AT_FDCWD : (uint64_t)descriptor();
	if (IS("path"))
		return (uint64_t)path();
	if (IS("ptr"))
		return (uint64_t)pointer(true);
	if (IS("pid"))
		return (uint64_t)process();
	if (IS("sig"))
		return once_in(8) ? number() : below(66);
	if (IS("mode"))
		return once_in(4) ? number() : below(010000) | (once_in(3) ? S_IFIFO : 0);
	if (IS("x32") || IS("x64"))
		return flags();
	if (IS("size"))
		return once_in(2) ? below(200) : number();
	if (IS("u64") || IS("u32"))
		return once_in(2) ? below(6) : number();
	return number();
#undef IS
}

/* Calls that would end the fuzzing itself, or whose crash would be the program's own fault and nothing more. */
static bool left_out(const struct row *row, const uint64_t arg[6])
{
	switch (row->nr) {
	case SYS_rt_sigreturn:
	case SYS_vfork: /* the child would return in its parent's frame */
		return !once_in(50);
	case SYS_exit:
	case SYS_exit_group:
		return !once_in(20);
	case SYS_fork:
		return !once_in(4);
	case SYS_clone:
	case SYS_clone3:
	case SYS_execve:
	case SYS_execveat:
		return !once_in(2);
	case SYS_munmap:
	case SYS_mprotect:
	case SYS_mremap:
	case SYS_brk:
	case SYS_shmat: /* SHM_REMAP, like MAP_FIXED, may hit the program itself */
	case SYS_mmap:
	case SYS_madvise:
	case SYS_remap_file_pages:
		return arg[0] && (arg[0] < (uintptr_t)arena || arg[0] >= (uintptr_t)arena + ARENA) && !once_in(40);
	case SYS_arch_prctl:
	case SYS_set_tid_address:
		return !once_in(40);
	case SYS_kill: /* not everybody, and not the one that waits */
	case SYS_tkill:
	case SYS_tgkill:
	case SYS_rt_sigqueueinfo:
	case SYS_rt_tgsigqueueinfo:
		return (int)arg[0] == -1 || (int)arg[0] == driver || (int)arg[1] == driver;
	case SYS_fallocate:
	case SYS_ftruncate:
	case SYS_truncate: /* a number of what no machine has is refused: what lies between would be allocated */
		return arg[1] > 1 << 22 && arg[1] < 1ull << 45;
	case SYS_rt_sigaction: /* a handler at a random address is the program's own death */
		return !once_in(10);
	default:
		return false;
	}
}

static void one_call(void)
{
	const struct row *row = &rows[below(COUNT(rows))];
	uint64_t arg[6];
	const char *spec = row->args;

	if (row->refused && !once_in(10))
		return;
	for (int i = 0; i < 6; i++) {
		size_t len = strcspn(spec, ",");

		if (len)
			arg[i] = argument(row, i, spec, len);
		else
			arg[i] = once_in(4) ? number() : 0;
		/* The upper half of a narrow argument is nobody's. */
		if (len && (spec[len - 1] == '2' || !memcmp(spec, "fd", 2)) && once_in(6))
			arg[i] = (uint32_t)arg[i] | draw() << 32;
		spec += len;
		spec += *spec == ',';
	}
	if (left_out(row, arg))
		return;
	syscall(row->nr, arg[0], arg[1], arg[2], arg[3], arg[4], arg[5]);
	/* fork and clone without CLONE_VM return here as well. */
	if (getpid() != self && (row->nr == SYS_fork || row->nr == SYS_clone || row->nr == SYS_clone3))
		_exit(0);
}

static void wild(int calls)
{
	for (int i = 0; i < calls; i++)
		one_call();
}

static void *thread(void *arg)
{
	state = (uintptr_t)arg;
	wild((int)below(60));
	return NULL;
}

static void on_signal(int sig)
{
}

/* One object of each kind, on descriptors from 3 on. */
static void open_objects(void)
{
	int p[2];
	sigset_t set;
	struct sockaddr_in in = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	struct itimerspec soon = { .it_value.tv_nsec = 1000000, .it_interval.tv_nsec = 3000000 };
	struct epoll_event ev = { .events = EPOLLIN };
	socklen_t len = sizeof(in);
	int ep, tcp, client;

	mkdir("d", 0755);
	if (mkfifo("fifo", 0644) == 0 && symlink("a", "link") == 0 && symlink("loop", "loop") == 0)
		open("d/c", O_CREAT | O_RDWR, 0600);
	open("a", O_CREAT | O_RDWR, 0644);
	open("b", O_CREAT | O_WRONLY | O_APPEND, 0644);
	open(".", O_RDONLY | O_DIRECTORY);
	open("d", O_PATH);
	open("fifo", O_RDWR | (once_in(2) ? O_NONBLOCK : 0));
	if (pipe(p) == 0)
		pipe2(p, O_NONBLOCK);
	ep = epoll_create1(0);
	epoll_ctl(ep, EPOLL_CTL_ADD, eventfd(below(3), once_in(2) ? EFD_SEMAPHORE : 0), &ev);
	timerfd_settime(timerfd_create(CLOCK_MONOTONIC, 0), 0, &soon, NULL);
	sigfillset(&set);
	signalfd(-1, &set, once_in(2) ? SFD_NONBLOCK : 0);
	inotify_add_watch(inotify_init1(once_in(2) ? IN_NONBLOCK : 0), ".", IN_ALL_EVENTS);
	ftruncate(memfd_create("m", MFD_ALLOW_SEALING), 8192);
	socketpair(AF_UNIX, SOCK_STREAM, 0, p);
	socketpair(AF_UNIX, SOCK_SEQPACKET, 0, p);
	tcp = socket(AF_INET, SOCK_STREAM, 0);
	if (bind(tcp, (struct sockaddr *)&in, sizeof(in)) == 0 && listen(tcp, 4) == 0)
		getsockname(tcp, (struct sockaddr *)&in, &len);
	client = socket(AF_INET, SOCK_STREAM, 0);
	connect(client, (struct sockaddr *)&in, sizeof(in));
	accept(tcp, NULL, NULL);
	connect(socket(AF_INET, SOCK_DGRAM, 0), (struct sockaddr *)&in, sizeof(in));
	socket(AF_INET6, SOCK_STREAM, 0);
	socket(AF_UNIX, SOCK_DGRAM, 0);
	socket(AF_NETLINK, SOCK_RAW, 0);
	p[0] = posix_openpt(O_RDWR | O_NOCTTY);
	if (grantpt(p[0]) == 0 && unlockpt(p[0]) == 0)
		open(ptsname(p[0]), O_RDWR | O_NOCTTY);
	syscall(SYS_pidfd_open, self, 0);
	mq_open("/q", O_CREAT | O_RDWR | O_NONBLOCK, 0600, NULL);
	open("/proc/self/stat", O_RDONLY);
	open("/dev/urandom", O_RDONLY);
}

/* Signals wake what waits, without ending it. */
static void start_clock(void)
{
	struct sigaction sa = { .sa_handler = on_signal };
	struct itimerval t = { { 0, 5000 }, { 0, 5000 } };

	sa.sa_flags = once_in(4) ? SA_RESTART : 0;
	for (int sig = 1; sig < 65; sig++)
		if (sig != SIGKILL && sig != SIGSTOP && sig != SIGSEGV && sig != SIGBUS && sig != SIGILL && sig != SIGTRAP)
			sigaction(sig, &sa, NULL);
	setitimer(ITIMER_REAL, &t, NULL);
}

static void one_process(uint64_t seed, int calls)
{
	pthread_t t;
	struct rlimit files = { 1 << 23, 1 << 23 };
	char dir[32];

	state = seed;
	self = getpid();
	setpgid(0, 0);
	if (self == 0)
		setsid();
	snprintf(dir, sizeof(dir), "p%d", self);
	if (mkdir(dir, 0755) < 0 || chdir(dir) < 0)
		_exit(1);
	setrlimit(RLIMIT_FSIZE, &files);
	arena = mmap(NULL, ARENA + 8192, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	readonly = arena + ARENA + 4096;
	mprotect(arena + ARENA, 4096, PROT_NONE);
	mprotect(readonly, 4096, PROT_READ);
	open_objects();
	start_clock();
	if (once_in(3)) {
		child = fork();
		if (child == 0) {
			state += 77;
			self = getpid();
			start_clock();
			wild(calls / 4);
			_exit(0);
		}
	}
	if (once_in(3) && pthread_create(&t, NULL, thread, (void *)(uintptr_t)draw()) == 0)
		pthread_detach(t);
	wild(calls);
	_exit(0);
}

/* Waits for a process for some seconds of virtual time, then kills it. */
static bool ended(pid_t pid)
{
	struct timespec nap = { 0, 20000000 };
	int status;

	for (int i = 0; i < 200; i++) {
		if (i == 100)
			kill(pid, SIGKILL);
		if (waitpid(pid, &status, WNOHANG) == pid)
			return true;
		nanosleep(&nap, NULL);
	}
	return false;
}

int main(int argc, char **argv)
{
	uint64_t seed = argc > 1 ? strtoull(argv[1], NULL, 0) : 1;
	int processes = argc > 2 ? atoi(argv[2]) : 10, calls = argc > 3 ? atoi(argv[3]) : 300, bad = 0;

	if (!getenv("SIMRUN_OUTPUT")) {
		fprintf(stderr, "wild: only under simrun\n");
		return 2;
	}
	if (argc < 2)
		return 0; /* started by a random execve */
	driver = getpid();
	for (int sig = 1; sig < 65; sig++)
		signal(sig, SIG_IGN); /* they come from timers and owners of descriptors, too */
	signal(SIGCHLD, SIG_DFL);
	for (int i = 0; i < processes; i++) {
		pid_t pid = fork();

		if (pid == 0)
			one_process(seed * 1000003 + (uint64_t)i, calls);
		if (!ended(pid)) {
			fprintf(stderr, "process %d does not end\n", pid);
			bad = 1;
		}
	}
	printf("%s\n", bad ? "failed" : "ok");
	return bad;
}
