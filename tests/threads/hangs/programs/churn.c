/* Never ends: one thread makes syscalls without a pause, beside many that wait. */
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

static void *bystander(void *unused)
{
	pause();
	return unused;
}

static void *churn(void *unused)
{
	puts("churning");
	fflush(stdout);
	while (getppid())
		access("/", F_OK);
	return unused;
}

int main(void)
{
	pthread_t thread;

	for (int i = 0; i < 10; i++)
		pthread_create(&thread, NULL, bystander, NULL);
	pthread_create(&thread, NULL, churn, NULL);
	return pthread_join(thread, NULL);
}
