/* A store with one mistake in its handling of disk errors, which the argument selects. */
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { ROWS = 10, ROW_SIZE = 8 };

static void put_row(int fd, int tries)
{
	for (ssize_t done = 0; tries && done < ROW_SIZE;) {
		const ssize_t n = write(fd, "12345678", (size_t)(ROW_SIZE - done));

		done += n > 0 ? n : 0;
		tries -= n < 0;
	}
}

static void put_index(int fd)
{
	put_row(fd, 1);
}

/* Prints whether it has the value, which a crash may have left unsynced. */
static int recover(void)
{
	const int fd = open("wal", O_RDWR);
	char c = 0;

	if (!unlink("request") && (fsync(open(".", O_RDONLY)) || write(fd, "x", 1) != 1 || fdatasync(fd)))
		return 1;
	dprintf(1, "%d", pread(fd, &c, 1, 0) == 1 && c == 'x');
	return (int)sleep(3);
}

static bool is_wrong(const char *mode, off_t size)
{
	return strcmp(mode, "tears") ? size != (off_t)ROWS * ROW_SIZE : size % ROW_SIZE != 0;
}

int main(int argc, char **argv)
{
	const char *mode = argv[argc - 1];
	int log, table;

	if (!strcmp(mode, "recovers"))
		return recover();
	log = creat("log", 0600);
	table = creat("000004.table", 0600);
	for (int i = 0; i < ROWS; i++) {
		usleep(100000);
		for (int n = 0; n < 5; n++)
			put_row(log, 3); /* nothing reads it */
		fsync(log);
		if (!strcmp(mode, "index"))
			put_index(table);
		else
			put_row(table, strcmp(mode, "retries") ? 1 : 3);
	}
	return is_wrong(mode, lseek(table, 0, SEEK_END));
}
