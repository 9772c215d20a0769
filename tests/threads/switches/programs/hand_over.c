/*
 * Two threads negotiate in seven steps under one lock, and a timeout, a cancellation or an error ends the negotiation.
 * Only a completed one has a bug. That takes six handovers before any of the three other threads has run.
 */
#include <assert.h>
#include <pthread.h>
#include <stddef.h>

enum { STEPS = 7 };
enum reason { TIMED_OUT = 1, CANCELLED = 2, FAILED = 4 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int closed, stage;

static void close_for(enum reason reason)
{
	pthread_mutex_lock(&lock);
	closed |= reason;
	pthread_mutex_unlock(&lock);
}

static void negotiate(int first)
{
	for (int step = first; step < STEPS; step += 2) {
		pthread_mutex_lock(&lock);
		if (!closed && stage == step)
			stage++;
		pthread_mutex_unlock(&lock);
	}
}

static void *run(void *role)
{
	static const enum reason reasons[] = {TIMED_OUT, CANCELLED, FAILED};
	const int n = *(const int *)role;

	if (n < 3)
		close_for(reasons[n]);
	else
		negotiate(n - 3);
	return NULL;
}

int main(void)
{
	static int roles[] = {0, 1, 2, 3, 4};
	pthread_t threads[5];

	for (int i = 0; i < 5; i++)
		pthread_create(&threads[i], NULL, run, &roles[i]);
	for (int i = 0; i < 5; i++)
		pthread_join(threads[i], NULL);
	assert(stage != STEPS);
	return 0;
}
