#include "journal.h"

#include <fcntl.h>

#include "system.h"

enum { BUFFERED_MAX = 256 };

static record_handler *handler;
static struct record buffer[BUFFERED_MAX];
static size_t buffered;
static off_t end;
static int fd;

static void replay(void)
{
	for (;;) {
		size_t count = file_read(fd, buffer, sizeof buffer, end) / sizeof *buffer;

		for (size_t i = 0; i < BUFFERED_MAX; i++) {
			if (i == count || !record_intact(&buffer[i], sizeof *buffer))
				return;
			handler(&buffer[i]);
			end += sizeof *buffer;
		}
	}
}

void journal_open(record_handler *handle)
{
	handler = handle;
	fd = file_open("journal", O_CREAT);
	directory_sync();
	replay();
	file_truncate(fd, end);
	file_sync(fd);
}

void journal_add(struct record record)
{
	if (buffered == BUFFERED_MAX)
		journal_sync();
	record_seal(&record, sizeof record);
	buffer[buffered++] = record;
	handler(&record);
}

void journal_sync(void)
{
	file_write(fd, buffer, buffered * sizeof *buffer, end);
	file_sync(fd);
	end += (off_t)(buffered * sizeof *buffer);
	buffered = 0;
}
