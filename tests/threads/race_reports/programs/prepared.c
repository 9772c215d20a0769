/* Main expects to be first with a mkdir. The only memory that the threads share is written before the second starts. */
#include <pthread.h>
#include <stdio.h>
#include <sys/stat.h>

static const char *volatile name;

static void *compete(void *arg)
{
	for (int i = 0; i < 100; i++)
		stat(".", &(struct stat){0});
	mkdir(name, 0700);
	return arg;
}

int main(void)
{
	pthread_t thread;
	int status;

	name = "claimed";
	pthread_create(&thread, NULL, compete, NULL);
	status = mkdir("claimed", 0700); /* mark: claim */
	if (status)
		puts("main was late");
	return status != 0;
}
