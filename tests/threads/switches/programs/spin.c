/* One thread spins on a flag that another sets late. The program is correct under every schedule. */
#include <pthread.h>
#include <unistd.h>

static volatile int flag;

/* The load is too short for a jump, and the store after it could fault: only an int3 fits. */
__attribute__((noinline)) static int copy(const volatile int *from, volatile int *to)
{
	const int value = *from;

	*to = value;
	return value;
}

static void *waiter(void *arg)
{
	volatile int seen;

	while (!copy(&flag, &seen))
		;
	return arg;
}

int main(void)
{
	pthread_t t;

	pthread_create(&t, NULL, waiter, NULL);
	usleep(100);
	flag = 1;
	return pthread_join(t, NULL);
}
