/* Workers take turns at accept(). With an argument, the main thread deadlocks beside them. */
#include <pthread.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static pthread_mutex_t turn = PTHREAD_MUTEX_INITIALIZER, config = PTHREAD_MUTEX_INITIALIZER;
static int listener;

static void *work(void *arg)
{
	pthread_mutex_lock(&turn);
	accept(listener, NULL, NULL);
	pthread_mutex_unlock(&turn);
	return arg;
}

static void *configure(void *arg)
{
	pthread_mutex_lock(&config);
	return arg;
}

static void *transfer(void *arg)
{
	static pthread_mutex_t accounts[] = {PTHREAD_MUTEX_INITIALIZER, PTHREAD_MUTEX_INITIALIZER};

	pthread_mutex_lock(&accounts[arg != NULL]);
	sleep(1);
	pthread_mutex_lock(&accounts[arg == NULL]);
	return arg;
}

int main(int argc, char **argv)
{
	pthread_t worker;
	int ends[2];

	listener = socket(AF_INET, SOCK_STREAM, 0);
	listen(listener, 1);
	for (int i = 0; i < 3; i++)
		pthread_create(&worker, NULL, work, argv);
	if (argc > 1 && !strcmp(argv[1], "cycle")) {
		pthread_create(&worker, NULL, transfer, argv);
		pthread_create(&worker, NULL, transfer, NULL);
		for (;;)
			sleep(1);
	}
	if (argc > 1 && !strcmp(argv[1], "spins")) {
		pthread_spinlock_t lock;

		pthread_spin_init(&lock, 0);
		for (;;)
			pthread_spin_lock(&lock);
	}
	configure(NULL);
	if (argc > 1 && !strcmp(argv[1], "twice"))
		configure(NULL);
	else if (argc > 1)
		pthread_create(&worker, NULL, configure, NULL);
	if (argc > 1 && !strcmp(argv[1], "reads") && !pipe(ends))
		return (int)read(ends[0], &(char){0}, 1);
	return pthread_join(worker, NULL);
}
