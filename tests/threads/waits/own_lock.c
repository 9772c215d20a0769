/* A loop that counts inside a spin lock. Its busy-wait site is the atomic instruction that acquires the lock. */
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <unistd.h>

static atomic_int lock;
static volatile int flag;
static unsigned long rounds;

static void *later(void *arg)
{
	usleep(1000);
	while (atomic_exchange(&lock, 1))
		;
	flag = 1;
	lock = 0;
	return arg;
}

int main(void)
{
	pthread_t t;

	pthread_create(&t, NULL, later, NULL);
	__asm__ volatile("1: movl %[one], %%eax\n"
			 "xchgl %%eax, %[lock]\n"
			 "testl %%eax, %%eax\n"
			 "jnz 1b\n"
			 "incq %[rounds]\n"
			 "incq %[rounds]\n"
			 "movl %[flag], %%eax\n"
			 "movl $0, %[lock]\n"
			 "testl %%eax, %%eax\n"
			 "jz 1b"
			 : [lock] "+m"(lock), [rounds] "+m"(rounds)
			 : [flag] "m"(flag), [one] "r"(1)
			 : "eax", "cc", "memory");
	pthread_join(t, NULL);
	puts(rounds ? "ok" : "no waiting");
	return 0;
}
