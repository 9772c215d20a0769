/* Two idle threads, two that wait for each other's mutex, and a deadline. */
#include <pthread.h>
#include <unistd.h>

static pthread_mutex_t pool = PTHREAD_MUTEX_INITIALIZER, queue = PTHREAD_MUTEX_INITIALIZER;

static void *watcher(void *unused)
{
	pause();
	return NULL;
}

static void *resolver(void *unused)
{
	sleep(100);
	return NULL;
}

static void *receiver(void *unused)
{
	pthread_mutex_lock(&pool);
	sleep(1);
	pthread_mutex_lock(&queue);
	return NULL;
}

static void *sender(void *unused)
{
	pthread_mutex_lock(&queue);
	sleep(1);
	pthread_mutex_lock(&pool);
	return NULL;
}

int main(void)
{
	void *(*const functions[])(void *) = {watcher, resolver, receiver, sender};
	pthread_t thread;

	for (size_t i = 0; i < sizeof functions / sizeof *functions; i++)
		pthread_create(&thread, NULL, functions[i], NULL);
	sleep(5);
	if (!fork())
		execlp("simrun", "simrun", "fail", "a call hangs", NULL);
	return pause();
}
