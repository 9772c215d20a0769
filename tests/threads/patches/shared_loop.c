/*
 * A guest for run.sh. Beside a second thread, it computes until a deadline that only a meter can reach in time. The
 * loop has one instruction that a meter can replace, and other patches want it too.
 */
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { PASSES = 20000, DEADLINE_NS = 5000000 };

uint32_t total;

/* A switch's jump at spin+1 also replaces the store at spin+4. No jump fits at the branch, spin+62. */
void spin(uint32_t passes);
__asm__(".text\n"
	".type spin, @function\n"
	"spin: .cfi_startproc\n"
	"nop\n"
	"1: movl (%rsp), %eax\n"
	"movl %edi, total(%rip)\n"
	"decl %edi\n"
	".fill 50, 1, 0x90\n"
	"jnz 1b\n"
	"ret\n"
	".cfi_endproc\n"
	".size spin, .-spin\n");

static int64_t now_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * INT64_C(1000000000) + t.tv_nsec;
}

static void *idle(void *arg)
{
	pause();
	return arg;
}

int main(void)
{
	const int64_t began = now_ns();
	unsigned char code[15];
	pthread_t other;
	int rounds = 0, fds[2];

	if (pthread_create(&other, NULL, idle, NULL) || pipe(fds))
		return 2;
	for (; now_ns() - began < DEADLINE_NS; rounds++)
		spin(PASSES);
	/* A syscall that reads the code gets the program's bytes. */
	if (write(fds[1], (void *)spin, sizeof code) != sizeof code || read(fds[0], code, sizeof code) != sizeof code)
		return 2;
	printf("rounds %d\n", rounds);
	return memcmp(code, "\x90\x8b\x04\x24\x89\x3d", 6) != 0 || memcmp(code + 10, "\xff\xcf\x90\x90\x90", 5) != 0;
}
