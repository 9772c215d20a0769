/*
 * calls MODE: makes the syscalls of the fast path in ways that it could get wrong. It prints a digest of all that it
 * saw, which must not depend on the fast path. It also asserts what Linux does, so it runs natively too.
 */
#include <assert.h>
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <ucontext.h>
#include <unistd.h>
#include <x86intrin.h>

enum { ROUNDS = 1500, WARM_UP = 200, THREADS = 3, PAGE = 4096 };

static uint64_t digest;
static volatile sig_atomic_t signals, flag;

static void see(uint64_t value)
{
	digest = (digest ^ value) * 0x100000001b3ULL + 1;
}

static int64_t now_ns(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_MONOTONIC, &ts);
	return ts.tv_sec * 1000000000LL + ts.tv_nsec;
}

static long raw_mask(long how, const void *set, void *old, long size)
{
	return syscall(SYS_rt_sigprocmask, how, set, old, size) < 0 ? -errno : 0;
}

static uint64_t change_mask(int how, int sig)
{
	const uint64_t set = 1ULL << (sig - 1);
	uint64_t old = 0;
	const long rc = raw_mask(how, &set, &old, sizeof set);

	see((uint64_t)rc);
	return old;
}

/* Syscalls and clock reads in an irregular order. */
static void mix(unsigned rounds, unsigned state)
{
	struct timespec wall;
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGUSR2);
	while (rounds--) {
		state = state * 1103515245 + 12345;
		switch (state >> 16 & 7) {
		case 0:
			see((uint64_t)getpid());
			break;
		case 1:
			see((uint64_t)sigprocmask(state >> 20 & 1 ? SIG_BLOCK : SIG_UNBLOCK, &set, NULL));
			break;
		case 2:
			see(change_mask(state >> 20 & 1 ? SIG_BLOCK : SIG_UNBLOCK, SIGWINCH));
			break;
		case 3:
			for (unsigned reads = state >> 20 & 31; reads; reads--)
				see((uint64_t)now_ns());
			break;
		case 4:
			see((uint64_t)time(NULL));
			clock_gettime(CLOCK_REALTIME, &wall);
			see((uint64_t)wall.tv_nsec);
			break;
		default:
			see((uint64_t)gettid());
		}
	}
}

static void warm_up(void)
{
	mix(8 * WARM_UP, 1);
}

static void on_signal(int sig, siginfo_t *info, void *context)
{
	const ucontext_t *uc = context;
	uint64_t mask;

	(void)info;
	memcpy(&mask, &uc->uc_sigmask, sizeof mask);
	see(mask);
	see((uint64_t)uc->uc_mcontext.gregs[REG_RIP]);
	see((uint64_t)now_ns());
	assert(change_mask(SIG_BLOCK, SIGURG) & 1ULL << (sig - 1));
	signals++;
	if (sig == SIGSEGV)
		mprotect(info->si_addr, PAGE, PROT_READ | PROT_WRITE);
}

static void handle(int sig)
{
	sigaction(sig, &(struct sigaction){.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO | SA_RESTART}, NULL);
}

/* ---- modes ---- */

static void *worker(void *arg)
{
	for (unsigned i = 0; i < 10; i++) {
		mix(ROUNDS / 10, i + (unsigned)(uintptr_t)arg);
		usleep(i * 37);
	}
	return NULL;
}

static void threads(void)
{
	pthread_t all[THREADS];

	handle(SIGUSR1);
	for (uintptr_t i = 0; i < THREADS; i++)
		pthread_create(&all[i], NULL, worker, (void *)i); /* NOLINT(performance-no-int-to-ptr) */
	for (unsigned i = 0; i < THREADS; i++) {
		mix(ROUNDS / 4, i);
		kill(getpid(), SIGUSR1);
	}
	for (unsigned i = 0; i < THREADS; i++)
		pthread_join(all[i], NULL);
}

static void timers(void)
{
	static const int which[][2] = {{ITIMER_REAL, SIGALRM}, {ITIMER_PROF, SIGPROF}};

	for (unsigned i = 0; i < 2; i++) {
		handle(which[i][1]);
		setitimer(which[i][0], &(struct itimerval){{0, 97}, {0, 97}}, NULL);
		mix(ROUNDS, i);
		setitimer(which[i][0], &(struct itimerval){0}, NULL);
	}
}

/* A pending signal arrives before the syscall that unblocks it returns. A fault's frame has the current mask. */
static void masks(void)
{
	volatile char *page = mmap(NULL, PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	int status;

	handle(SIGUSR1);
	handle(SIGSEGV);
	change_mask(SIG_BLOCK, SIGUSR1);
	(void)raise(SIGUSR1);
	mix(50, 2);
	assert(signals == 0);
	change_mask(SIG_UNBLOCK, SIGUSR1);
	assert(signals == 1);
	change_mask(SIG_BLOCK, SIGHUP);
	*page = 1;
	assert(signals == 2);
	change_mask(SIG_BLOCK, SIGTERM);
	if (!fork()) {
		assert(getpid() == gettid() && getpid() != getppid());
		execlp("grep", "grep", "SigBlk", "/proc/self/status", NULL);
	}
	assert(wait(&status) > 0 && !status);
}

static void errors(void)
{
	char *pages = mmap(NULL, 2UL * PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	char *bad = pages + PAGE;
	uint64_t both = 1ULL << (SIGHUP - 1), old;

	mprotect(bad, PAGE, PROT_NONE);
	assert(raw_mask(SIG_BLOCK, bad, NULL, 8) == -EFAULT);
	assert(raw_mask(SIG_BLOCK, bad - 4, NULL, 8) == -EFAULT);
	assert(raw_mask(7, &both, NULL, 8) == -EINVAL);
	assert(raw_mask(7, NULL, &old, 8) == 0);
	assert(raw_mask(SIG_BLOCK, &both, NULL, 16) == -EINVAL);
	assert(raw_mask(SIG_BLOCK, &both, bad, 8) == -EFAULT);
	assert(change_mask(SIG_UNBLOCK, SIGHUP) & both);
	assert(raw_mask(SIG_SETMASK, &both, bad - 4, 8) == -EFAULT);
	see(*(uint64_t *)(bad - 8));
	both = 1ULL << (SIGINT - 1);
	assert(raw_mask(SIG_SETMASK, &both, &both, 8) == 0 && both == 1ULL << (SIGHUP - 1));
	assert(change_mask(SIG_BLOCK, SIGKILL) == 1ULL << (SIGINT - 1));
}

/* Calls gettid() with known registers and flags, and stores those and the dead stack afterwards. */
void probe(uint64_t out[24], pid_t (*function)(void));
__asm__(".text\nprobe:\n push %rbx\n push %rbp\n mov %rdi, %rbx\n mov %rsi, %rbp\n"
	"mov $-16, %rax\n1: mov %rax, (%rsp,%rax,8)\n inc %rax\n jnz 1b\n"
	"mov $1, %edi\n mov $2, %esi\n mov $3, %edx\n mov $4, %r8d\n mov $5, %r9d\n mov $6, %r10d\n"
	"push $0xed7\n popf\n call *%rbp\n pushf\n pop (%rbx)\n cld\n"
	"mov %rcx, 8(%rbx)\n mov %r11, 16(%rbx)\n mov %rdi, 24(%rbx)\n mov %rsi, 32(%rbx)\n mov %rdx, 40(%rbx)\n"
	"mov %r8, 48(%rbx)\n mov %r9, 56(%rbx)\n mov %r10, 64(%rbx)\n"
	"lea -128(%rsp), %rsi\n lea 72(%rbx), %rdi\n mov $15, %ecx\n rep movsq\n pop %rbp\n pop %rbx\n ret\n");

static void registers(void)
{
	uint64_t first[24], now[24];

	probe(first, gettid);
	for (unsigned i = 0; i < ROUNDS; i++) {
		probe(now, gettid);
		assert(!memcmp(first, now, sizeof now));
	}
}

/* A thread that keeps reading the clock gets sampled. */
static void clocks(void)
{
	for (unsigned i = 0; i < ROUNDS; i++) {
		for (unsigned reads = i % 97 ? 3 : 600; reads; reads--)
			see((uint64_t)now_ns());
		see((uint64_t)gettid());
	}
}

static void tsc(void)
{
	for (unsigned i = 0; i < ROUNDS; i++) {
		see(__rdtsc());
		mix(3, i);
	}
}

static void starve(void)
{
	for (unsigned i = 0; i < 150000; i++)
		see(i % 2000 ? (uint64_t)gettid() : (uint64_t)now_ns());
}

static void starved(void)
{
	starve();
	mix(ROUNDS, 3);
	for (unsigned i = 0; i < 6000; i++) /* the last clock read is forgotten */
		see((uint64_t)gettid());
	see((uint64_t)now_ns());
}

/* The loop gets a meter, whose work takes virtual time on a starved node. */
static void meter(void)
{
	starve();
	for (unsigned i = 0; i < ROUNDS; i++) {
		see((uint64_t)now_ns());
		see((uint64_t)gettid());
		for (volatile unsigned n = 0; n < 20000; n++)
			continue;
		see((uint64_t)gettid());
	}
}

static void *set_flag(void *arg)
{
	usleep(500);
	flag = 1;
	return arg;
}

/* The watchdog finds a spin loop while syscalls are in the log. */
static void spins(void)
{
	for (unsigned i = 0; i < 2; i++) {
		pthread_t thread;

		flag = 0;
		pthread_create(&thread, NULL, set_flag, NULL);
		mix(20, i);
		while (!flag)
			if (i)
				see((uint64_t)gettid());
		pthread_join(thread, NULL);
	}
}

static void maps(void)
{
	FILE *f = fopen("/proc/self/maps", "r");

	for (int c; f && (c = getc(f)) != EOF;)
		see((uint64_t)c);
	assert(f && !fclose(f));
}

static void crash(void)
{
	change_mask(SIG_BLOCK, SIGHUP);
	see((uint64_t)gettid());
	__builtin_trap();
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		void (*run)(void);
	} modes[] = {{"threads", threads}, {"timers", timers}, {"masks", masks},         {"errors", errors},
		     {"clocks", clocks},   {"tsc", tsc},       {"starved", starved},     {"spins", spins},
		     {"maps", maps},       {"crash", crash},   {"registers", registers}, {"meter", meter}};

	for (size_t i = 0; argc == 2 && i < sizeof modes / sizeof *modes; i++) {
		if (strcmp(argv[1], modes[i].name) != 0)
			continue;
		/* The first compares with a syscall before any patch, and the second needs the process's first sample.
		 */
		if (modes[i].run != registers && modes[i].run != meter)
			warm_up();
		modes[i].run();
		printf("%016llx\n", (unsigned long long)digest);
		return 0;
	}
	return 2;
}
