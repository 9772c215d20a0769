/* A handler spoils the frame that it returns through, while another signal waits to be let in: SIGSEGV comes first. */
#include "guest.h"
#include "machine.h"

#include <setjmp.h>
#include <ucontext.h>

static char order[16];
static sigjmp_buf out;

static void waiting(int sig)
{
	strcat(order, "w");
}

static void on_fault(int sig)
{
	strcat(order, "f");
	siglongjmp(out, 1);
}

static void spoil(int sig, siginfo_t *si, void *context)
{
	ucontext_t *u = context;

	raise(SIGUSR2); /* blocked here, and let in by the return */
	CORRUPT_CONTEXT(u);
	strcat(order, "s");
}

int main(void)
{
	struct sigaction sa = {.sa_sigaction = spoil, .sa_flags = SA_SIGINFO};

	sigaddset(&sa.sa_mask, SIGUSR2);
	sigaction(SIGUSR1, &sa, NULL);
	sa.sa_flags = 0;
	sa.sa_handler = on_fault;
	sigaction(SIGSEGV, &sa, NULL);
	on_signal(SIGUSR2, waiting, 0);
	for (int i = 0; i < 3; i++) {
		order[0] = 0;
		if (!sigsetjmp(out, 1))
			raise(SIGUSR1);
		/* What waited comes when the jump restores the mask. */
		CHECK(strcmp(order, "sfw") == 0);
	}
	return guest_ok();
}
