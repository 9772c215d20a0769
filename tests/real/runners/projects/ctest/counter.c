/* Two threads add to a counter. If the file `flaky` exists, they take no lock. No syscall is inside the race. */
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static bool locking;
static volatile int counter;

static void *add(void *unused)
{
	if (locking)
		pthread_mutex_lock(&lock);
	counter = counter + 1;
	if (locking)
		pthread_mutex_unlock(&lock);
	return unused;
}

int main(void)
{
	pthread_t threads[2];

	locking = access("flaky", F_OK) != 0;
	for (int i = 0; i < 2; i++)
		pthread_create(&threads[i], NULL, add, NULL);
	for (int i = 0; i < 2; i++)
		pthread_join(threads[i], NULL);
	puts(counter == 2 ? "counted 2" : "lost an update");
	return counter != 2;
}
