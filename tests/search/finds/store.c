/*
 *	store write    appends records to data/a and then to data/b, and acknowledges each. SYNC names the files that it
 *syncs. store check    reads the acknowledgements, and then looks for the records.
 *
 * With SAME, the check has one message for both files. With EITHER, it chooses between two at random.
 */
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { RECORDS = 6, TEXT_BYTES = 1 << 16 };

static int open_file(int name, int flags)
{
	char path[] = "data/?";

	path[sizeof path - 2] = (char)name;
	return open(path, flags);
}

/* A record has the process id, so that a restarted node does not repair a loss. */
static int write_records(void)
{
	const char *synced = getenv("SYNC");

	for (int i = 0; i < RECORDS; i++) {
		const int name = i < RECORDS / 2 ? 'a' : 'b', fd = open_file(name, O_WRONLY | O_APPEND);

		dprintf(fd, "%c %d.%d\n", name, getpid(), i);
		if (synced && strchr(synced, name))
			fsync(fd);
		close(fd);
		dprintf(STDOUT_FILENO, "%c %d.%d\n", name, getpid(), i);
		usleep(500000);
		if (i + 1 == RECORDS / 2) /* so that no power loss takes records of both files */
			sync();
	}
	return 0;
}

static int check_records(void)
{
	static char acknowledged[TEXT_BYTES], stored[2][TEXT_BYTES];
	unsigned char coin;

	if (!fread(acknowledged, 1, TEXT_BYTES - 1, stdin) || getentropy(&coin, 1) < 0)
		return 2;
	for (int i = 0; i < 2; i++)
		if (read(open_file('a' + i, O_RDONLY), stored[i], TEXT_BYTES - 1) < 0)
			return 2;
	for (char *record = strtok(acknowledged, "\n"); record; record = strtok(NULL, "\n")) {
		if (strstr(stored[*record == 'b'], record))
			continue;
		if (getenv("EITHER") && coin > UCHAR_MAX / 2)
			puts("the store is corrupt");
		else
			printf("%s has lost a record\n", getenv("SAME")   ? "a file"
							 : *record == 'a' ? "the first"
									  : "the second");
		return 1;
	}
	return 0;
}

int main(int argc, char **argv)
{
	return argc > 1 && !strcmp(argv[1], "write") ? write_records() : check_records();
}
