/* Threads that wait while another makes thousands of calls: they wake and take signals, whatever became of their code meanwhile. */
#include "guest.h"
#include "machine.h"

#include <stdatomic.h>
#include <sys/mman.h>

enum { PLAIN, SIGNALLED, OVERWRITTEN, PROTECTED, UNMAPPED, N };
enum { CALLS = 17000 }; /* twice LONG_TURNS of tracer/core/waiting.c */

#ifdef __x86_64__
static const unsigned char read_code[] = {0x31, 0xc0, 0x0f, 0x05, 0xc3}; /* xor %eax, %eax; syscall; ret */
static const unsigned char nops[] = {0x90, 0x90, 0x90, 0x90};            /* for all but the ret */
#else
static const uint32_t read_code[] = {0xd28007e8, 0xd4000001, 0xd65f03c0}; /* mov x8, 63; svc 0; ret */
static const uint32_t nops[] = {0xd503201f, 0xd503201f};
#endif
static char *code;
static int pipes[N][2];
static atomic_int taken;

static void put_code(char *at)
{
	OK(mmap(at, PAGE, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0));
	copy_code(at, read_code, sizeof read_code);
}

static void take(int sig, siginfo_t *si, void *uc)
{
	taken++;
	if (sig != SIGSEGV)
		return;
	CHECK_EQ((uintptr_t)si->si_addr % PAGE, sizeof nops); /* behind the call */
	put_code((char *)si->si_addr - sizeof nops);
}

static void *idle(void *arg)
{
	const intptr_t i = (intptr_t)arg;
	long (*own_read)(int, void *, size_t) = (void *)(code + i * PAGE);
	char c;

	CHECK_EQ(own_read(pipes[i][0], &c, 1), i == SIGNALLED ? -EINTR : 1);
	return NULL;
}

static void *forgotten(void *arg)
{
	sleep_forever();
	return NULL;
}

int main(int argc, char **argv)
{
	pthread_t t[N], last = thread(forgotten, NULL);

	on_siginfo(SIGUSR1, take, 0);
	on_siginfo(SIGSEGV, take, 0);
	code = (char *)OK(mmap(NULL, N * PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
	for (intptr_t i = 0; i < N; i++) {
		put_code(code + i * PAGE);
		OK(pipe(pipes[i]));
		t[i] = thread(idle, (void *)i);
	}
	settle();
	for (int i = 0; i < CALLS; i++)
		sched_yield();
	copy_code(code + OVERWRITTEN * PAGE, nops, sizeof nops);
	OK(mprotect(code + PROTECTED * PAGE, PAGE, PROT_READ));
	OK(munmap(code + UNMAPPED * PAGE, PAGE));
	for (int i = 0; i < N; i++) {
		if (i == SIGNALLED)
			PT(pthread_kill(t[i], SIGUSR1));
		else
			tell(pipes[i][1]);
		join(t[i]);
	}
	CHECK_EQ(taken, 3);
	if (argc > 1) /* a deadlock, for tests/commands/cli/cli.sh */
		join(last);
	return guest_ok();
}
