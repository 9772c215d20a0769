/*
 * Loops in generated code, where only a breakpoint can count and only what is proven to wait is served. As in an interpreter, the
 * count goes by the stack.
 *   generated            waits for a store
 *   generated computes   ends by its count: it must not be taken to wait
 *   generated unserved   waits, but branches by its count: nothing can be proven
 */
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* rdi: the flag, rsi: the count. Most of the time it is on the stack only. */
#define COUNT "1: push (%rsi)\n movq $0, (%rsi)\n .rept 8\n imul %rdx, %rdx\n .endr\n pop %rax\n sub $1, %rax\n mov %rax, (%rsi)\n"
__asm__(".section .rodata\n"
	"waits: xor %edx, %edx\n" COUNT "cmpl $0, (%rdi)\n je 1b\n ret\n"
	"computes: xor %edx, %edx\n" COUNT "mov $0, %eax\n jne 1b\n ret\n"
	"unserved: xor %edx, %edx\n" COUNT "jp 2f\n2: cmpl $0, (%rdi)\n je 1b\n ret\n"
	"end_of_loops:\n.text\n");
extern const char waits[], computes[], unserved[], end_of_loops[];

static volatile int flag;

static void *later(void *arg)
{
	usleep(*(useconds_t *)arg);
	flag = 1;
	return NULL;
}

int main(int argc, char **argv)
{
	const char *loop = argc < 2 ? waits : !strcmp(argv[1], "computes") ? computes : unserved;
	void *code = mmap(NULL, 4096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	useconds_t nap = loop == unserved ? 1 : 100; /* each turn of that one takes ten seconds */
	long count = 150000000;
	pthread_t t;

	memcpy(code, loop, (size_t)(end_of_loops - loop));
	pthread_create(&t, NULL, later, &nap);
	((void (*)(volatile int *, long *))code)(&flag, &count);
	pthread_join(t, NULL);
	puts("ok");
	return 0;
}
