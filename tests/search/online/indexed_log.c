/*
 * indexed_log MODE: appends records to the file `log`, and keeps their number in `index`. It aborts at its start if the
 * index counts a record that the log lacks.
 *
 *   correct  always syncs the log before it writes the index.
 *   cached   does not do so in its recovery. Only a crash before a sync, and then a power loss, can show that.
 *   dsync    makes no fsync after its start: the index has O_DSYNC, and the log is never synced.
 */
#include <err.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { RECORDS = 40 };

static void check(bool has_succeeded)
{
	if (!has_succeeded)
		err(1, "a file operation failed");
}

int main(int argc, char **argv)
{
	const char *mode = argc > 1 ? argv[1] : "correct";
	const bool has_dsync = !strcmp(mode, "dsync");
	const int log = open("log", O_RDWR | O_CREAT | O_APPEND, 0644);
	const int index = open("index", O_RDWR | O_CREAT | (has_dsync ? O_DSYNC : 0), 0644);
	off_t records = lseek(log, 0, SEEK_END), indexed = 0;

	check(log >= 0 && index >= 0 && read(index, &indexed, sizeof indexed) >= 0);
	if (!records)
		check(!fsync(log) && !fsync(index) && !fsync(open(".", O_RDONLY)));
	if (indexed > records) {
		fputs("the index is ahead of the log\n", stderr);
		abort();
	}
	if (!strcmp(mode, "correct"))
		check(!fdatasync(log));
	for (;; records++) {
		check(pwrite(index, &records, sizeof records, 0) == sizeof records && (has_dsync || !fdatasync(index)));
		if (records >= RECORDS)
			return 0;
		usleep(50000);
		check(write(log, "x", 1) == 1 && (has_dsync || !fdatasync(log)));
	}
}
