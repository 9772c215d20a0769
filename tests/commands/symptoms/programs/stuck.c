/* Deadlocks in the way that its first argument names. With a second, a bystander also waits for one of the locks. */
#include <pthread.h>
#include <string.h>
#include <unistd.h>

static pthread_mutex_t first = PTHREAD_MUTEX_INITIALIZER, second = PTHREAD_MUTEX_INITIALIZER;

static void take_lock(pthread_mutex_t *m)
{
	pthread_mutex_lock(m);
	sleep(1);
}

static void *transfer(void *unused)
{
	take_lock(&first);
	take_lock(&second);
	return unused;
}

static void *audit(void *unused)
{
	take_lock(&second);
	take_lock(&first);
	return unused;
}

static void *bystander(void *unused)
{
	sleep(5);
	take_lock(&first);
	return unused;
}

static void *await_signal(void *unused)
{
	static pthread_cond_t never = PTHREAD_COND_INITIALIZER;

	take_lock(&second);
	pthread_cond_wait(&never, &second);
	return unused;
}

int main(int argc, char **argv)
{
	pthread_t t;

	if (argc > 2)
		pthread_create(&t, NULL, bystander, NULL);
	if (!strcmp(argv[1], "order"))
		pthread_create(&t, NULL, transfer, NULL);
	pthread_create(&t, NULL, strcmp(argv[1], "order") ? await_signal : audit, NULL);
	return pthread_join(t, NULL);
}
