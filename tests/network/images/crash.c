/* Executes itself through /proc, as Go programs do, and then crashes. */
#include <unistd.h>

__attribute__((noinline)) static void write_nowhere(volatile int *p)
{
	*p = 1; /* NOLINT(clang-analyzer-core.NullDereference) */
}

int main(int argc, char **argv)
{
	if (argc == 1)
		return execl("/proc/self/exe", argv[0], "again", NULL);
	write_nowhere(NULL);
	return 0;
}
