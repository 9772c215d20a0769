/* Runs the test that its argument names. */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static volatile int total;

static void *add(void *unused)
{
	const int seen = total;

	total = seen + 1;
	return unused;
}

static int check(int holds, const char *message)
{
	puts(holds ? "done" : message);
	return !holds;
}

int main(int argc, char **argv)
{
	const char *test = argc > 1 ? argv[1] : "";
	pthread_t threads[2];

	if (!strcmp(test, "healthy")) {
		FILE *mark = fopen("prepared", "w");

		return check(mark && !fclose(mark) && getenv("FROM_CTEST"), "no variable");
	}
	if (!strcmp(test, "needs_other"))
		return check(!access("prepared", F_OK), "not prepared");
	if (strcmp(test, "flaky") != 0)
		return check(0, "wrong answer");
	for (int i = 0; i < 2; i++)
		pthread_create(&threads[i], NULL, add, NULL);
	for (int i = 0; i < 2; i++)
		pthread_join(threads[i], NULL);
	return check(total == 2, "lost an update");
}
