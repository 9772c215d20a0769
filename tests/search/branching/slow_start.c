/*
 * Loads for a while, and then does what its argument says.
 *   race   two threads update a counter without a lock; the exit status is 1 if an update is lost
 *   safe   the same with a lock
 *   files  replaces a file in place a few times; the exit status is 1 if it finds the file empty at the start
 */
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { LOADS = 1200, UPDATES = 3 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static volatile int counter;
static volatile int marker; /* for gdb */

static void load(void)
{
	for (int i = 0; i < LOADS; i++) {
		char path[32];

		snprintf(path, sizeof path, "module-%d", i);
		if (open(path, O_RDONLY) < 0 && (i == 100 || i == 700))
			marker = i;
	}
}

static void *add(void *locked)
{
	if (locked)
		pthread_mutex_lock(&lock);
	const int seen = counter;
	counter = seen + 1;
	if (locked)
		pthread_mutex_unlock(&lock);
	return NULL;
}

static int update_files(void)
{
	struct stat st;

	if (!stat("value", &st) && !st.st_size)
		return 1;
	load();
	for (int i = 0; i < UPDATES; i++) {
		const int fd = open("value", O_WRONLY | O_CREAT | O_TRUNC, 0666);

		usleep(100000);
		if (write(fd, "1\n", 2) != 2 || fsync(fd) < 0 || close(fd) < 0)
			return 2;
		usleep(100000);
	}
	return 0;
}

int main(int argc, char **argv)
{
	pthread_t threads[2];

	if (argc != 2)
		return 2;
	if (!strcmp(argv[1], "files"))
		return update_files();
	load();
	for (int i = 0; i < 2; i++)
		pthread_create(&threads[i], NULL, add, strcmp(argv[1], "safe") ? NULL : &lock);
	for (int i = 0; i < 2; i++)
		pthread_join(threads[i], NULL);
	return counter != 2;
}
