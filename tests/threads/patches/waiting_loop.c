/* A guest for run.sh. It counts until a second thread has slept, so the loop needs a busy-wait site. */
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

volatile int done;
unsigned passes;

/* The site is at spin+1. A switch's jump fits at spin+7. */
void spin(void);
__asm__(".text\n"
	".type spin, @function\n"
	"spin: .cfi_startproc\n"
	"nop\n"
	"1: incl passes(%rip)\n"
	"movl done(%rip), %eax\n"
	".fill 30, 1, 0x90\n"
	"testl %eax, %eax\n"
	"jz 1b\n"
	"ret\n"
	".cfi_endproc\n"
	".size spin, .-spin\n");

static void *sleeper(void *arg)
{
	usleep(100);
	done = 1;
	return arg;
}

int main(void)
{
	pthread_t other;

	if (pthread_create(&other, NULL, sleeper, NULL))
		return 2;
	spin();
	printf("passes %u\n", passes);
	return 0;
}
