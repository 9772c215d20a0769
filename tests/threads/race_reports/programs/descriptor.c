/* One thread closes a descriptor that another still uses. They share no memory that either writes. */
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

static void *close_later(void *arg)
{
	usleep(100);
	close(1);
	return arg;
}

int main(void)
{
	pthread_t thread;

	pthread_create(&thread, NULL, close_later, NULL);
	if (write(1, "hello\n", 6) < 0) /* mark: write */
		_exit(1);
	return pthread_join(thread, NULL);
}
