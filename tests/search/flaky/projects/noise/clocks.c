/* Tests whose result is the same in every plain run. The argument selects one. */
#include <assert.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static long now_us(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

int main(int argc, char **argv)
{
	const char *test = argv[argc - 1];
	const long first_us = now_us(); /* the first read */
	const long second_us = now_us();

	if (!strcmp(test, "rounds_down"))
		assert(first_us % 1000 < 500);
	if (!strcmp(test, "quick"))
		assert(second_us - first_us < 50);
	if (!strcmp(test, "takes_time"))
		assert(second_us - first_us > 10);
	if (!strcmp(test, "broken"))
		assert(second_us < first_us);
	for (int i = 0; !strcmp(test, "healthy") && i < 300; i++)
		assert(getppid() >= 0 && now_us() - first_us < 10000);
	return 0;
}
