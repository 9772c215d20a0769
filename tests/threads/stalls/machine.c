/*
 * machine MODE MS: a test that allows some work MS milliseconds. A stall at the start of its wait does not fail it.
 *   process  either of two threads of a child process may do the work, so one late thread is not enough
 *   disk     two threads each save a file, and either is enough; so one late thread is not enough here either
 */
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int answer[2];

static void *reply(void *arg)
{
	usleep(5000);
	return write(answer[1], "", 1) < 0 ? NULL : arg;
}

static void *save(void *name)
{
	int fd;

	usleep(5000);
	fd = open(name, O_WRONLY | O_CREAT, 0600);
	fsync(fd); /* mark: sync */
	return write(answer[1], "", 1) < 0 ? NULL : name;
}

int main(int argc, char **argv)
{
	const int is_disk = !strcmp(argv[1], "disk");
	pthread_t first, second;

	if (pipe(answer) < 0)
		return 2;
	if (is_disk || !fork()) {
		pthread_create(&first, NULL, is_disk ? save : reply, "a");
		pthread_create(&second, NULL, is_disk ? save : reply, "b");
		if (!is_disk)
			pthread_exit(NULL);
	}
	usleep(2000); /* until both threads sleep */
	if (poll(&(struct pollfd){.fd = answer[0], .events = POLLIN}, 1, (int)strtol(argv[2], NULL, 10)) == 1)
		return 0;
	puts("no answer");
	return 1;
}
