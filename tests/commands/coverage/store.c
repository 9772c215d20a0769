/* A correct node for run.sh. It appends records to a log, and only a restart finds the log there. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static void never_called(void)
{
	puts("no function that ran has this line");
}

static inline void never_inlined(void)
{
	puts("nor this one");
}

static void recover(int fd)
{
	const off_t size = lseek(fd, 0, SEEK_END);

	if (size > 0)
		printf("recovered some records: %ld\n", (long)size);
	if (size > 1000) {
		puts("the log is <b>too\033[31m long</b>");
		never_called();
		never_inlined();
	}
	if (size < 0) {
		perror("cannot seek in the log");
		abort();
	}
}

int main(void)
{
	const int fd = open("log", O_RDWR | O_CREAT | O_APPEND, 0644);

	recover(fd);
	for (int i = 0; i < 5 && write(fd, "r", 1) == 1; i++) {
		fsync(fd);
		usleep(100000);
	}
	sleep(1000);           /* the last line of a killed node */
	return puts("awake!"); /* the next one */
}
