/* A server whose small functions run, although optimisation leaves no code of them in main(). */
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int limit(int n)
{
	return n > 100 ? 100 : n;
}

int header_size(void)
{
	return 16;
}

int checked(int n)
{
	if (n < 0)
		abort();
	return n;
}

int name_size(const char *name)
{
	return checked((int)strlen(name));
}

/* It never runs, and no call of it could be folded away. */
__attribute__((noinline)) void print_usage(void)
{
	write(STDERR_FILENO, "usage: folded\n", 14);
}

int main(int argc, char **argv)
{
	const int log = open("log", O_WRONLY | O_CREAT | O_APPEND, 0644);
	const char record[200] = "";

	if (argc > 1 && *argv[1])
		print_usage();
	while (write(log, record, (size_t)limit(header_size() + name_size("log"))) > 0) {
		if (lseek(log, 0, SEEK_END) > 1 << 20)
			unlink("oldest");
		sleep(1);
	}
	return 1;
}
