/* A race over a file, which no access to memory shows. */
#include <assert.h>
#include <fcntl.h>
#include <pthread.h>
#include <time.h>
#include <unistd.h>

static void *create(void *path)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	close(creat(path, 0600));
	return NULL;
}

int main(void)
{
	char path[] = "made";
	pthread_t thread;

	pthread_create(&thread, NULL, create, path);
	usleep(200);
	assert(!access(path, F_OK));
	return pthread_join(thread, NULL);
}
