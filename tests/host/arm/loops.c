/* loops spin|count|compute: a loop without a syscall, while another thread sleeps. */
#include <pthread.h>
#include <string.h>
#include <unistd.h>

static volatile int flag;
static volatile unsigned long counter;

static void *set_flag(void *unused)
{
	sleep(1);
	flag = 1;
	return unused;
}

static void spin(void)
{
	while (!flag)
		;
}

static void count(void)
{
	while (!flag)
		counter++;
}

/* Afterwards no register shows the counter, so that only memory tells the computation from a busy wait. */
__attribute__((zero_call_used_regs("used-gpr"))) static int goes_on(void)
{
	return ++counter < 100000000;
}

int main(int argc, char **argv)
{
	pthread_t other;

	if (argc != 2 || pthread_create(&other, NULL, set_flag, NULL))
		return 2;
	if (!strcmp(argv[1], "spin"))
		spin();
	else if (!strcmp(argv[1], "count"))
		count();
	else
		while (goes_on())
			;
	return pthread_join(other, NULL);
}
