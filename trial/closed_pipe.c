#include "trial/closed_pipe.h"

#include <signal.h>
#include <stddef.h>

static volatile sig_atomic_t noted;

static void note(int sig)
{
	noted = sig;
}

void closed_pipe_defer(void)
{
	struct sigaction old;

	if (sigaction(SIGPIPE, NULL, &old) == 0 && old.sa_handler != SIG_IGN)
		sigaction(SIGPIPE, &(struct sigaction){.sa_handler = note, .sa_flags = SA_RESTART}, NULL);
}

int closed_pipe_signal(void)
{
	return noted;
}
