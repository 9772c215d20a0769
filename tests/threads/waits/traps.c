/*
 * Many breakpoint instructions, each of which must be seen as a SIGTRAP by its handler. That leaves without a call, so the
 * watchdog looks at the thread again and again.
 */
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

static volatile int traps;
static jmp_buf back;

static void on_trap(int sig)
{
	(void)sig;
	traps++;
	_longjmp(back, 1);
}

int main(void)
{
	struct sigaction sa = {.sa_handler = on_trap, .sa_flags = SA_NODEFER};

	sigaction(SIGTRAP, &sa, NULL);
	for (volatile int i = 0; i < 50000; i++) {
		if (i % 100 == 0)
			getppid();
		if (!_setjmp(back)) {
			__asm__ volatile("int3");
			puts("went on behind a breakpoint");
			return 1;
		}
		if (traps != i + 1) {
			printf("%d traps seen of %d\n", traps, i + 1);
			return 1;
		}
	}
	puts("ok");
	return 0;
}
