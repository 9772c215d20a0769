/* A signal's frame tells of the thread's last trap. Computing makes none, however long it takes. */
#include "guest.h"

#include <ucontext.h>

static volatile greg_t trapno = -1;

static void note(int sig, siginfo_t *info, void *context)
{
	trapno = ((ucontext_t *)context)->uc_mcontext.gregs[REG_TRAPNO];
}

int main(void)
{
	const struct sigaction sa = {.sa_sigaction = note, .sa_flags = SA_SIGINFO};
	greg_t before;

	sigaction(SIGUSR1, &sa, NULL);
	raise(SIGUSR1);
	before = trapno;
	CHECK(before >= 0);
	for (long i = 0; i < 200000000; i++)
		__asm__ volatile("");
	raise(SIGUSR1);
	CHECK(trapno == before);
	return guest_ok();
}
