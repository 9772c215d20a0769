/* Appends to a log. After a failed write it uses freed memory, or with the argument "unset" an uninitialized value. */
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

int main(int argc, char **argv)
{
	const char *mode = argv[argc - 1];
	const int fd = open("log", O_WRONLY | O_CREAT, 0600);
	char *volatile record = malloc(1);

	if (!strcmp(mode, "child") && fork()) {
		wait(NULL);
		pause();
	}
	while (write(fd, "x", 1) == 1)
		usleep(100000);
	if (strcmp(mode, "unset") != 0)
		free(record);
	if (*record == 'x') /* NOLINT: the bug */
		close(fd);
	pause();
}
