/* Files that survive a power loss, for the C examples: atomic replacement, and a log of lines with checksums. */
#ifndef EXAMPLES_DURABLE_H
#define EXAMPLES_DURABLE_H

#include "net.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>

enum { CHECKSUM_LEN = 9 }; /* eight hexadecimal digits and a space */

/* Makes the directory entry of a file durable. */
static inline void sync_parent(const char *name)
{
	char copy[512];
	int fd;

	snprintf(copy, sizeof copy, "%s", name);
	fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0 || fsync(fd) < 0)
		die(name);
	close(fd);
}

/* Closes f, which is open on the file temporary, and durably renames that file to name. */
static inline void replace_file(FILE *f, const char *temporary, const char *name)
{
	if (!f || fflush(f) || fsync(fileno(f)) < 0 || fclose(f) || rename(temporary, name) < 0)
		die(name);
	sync_parent(name);
}

/* FNV-1a. */
static inline unsigned line_checksum(const char *text)
{
	uint32_t sum = 2166136261U;

	for (; *text; text++)
		sum = (sum ^ (unsigned char)*text) * 16777619U;
	return sum;
}

/* Returns when the record is durable. */
static inline void log_append(int fd, const char *text)
{
	if (dprintf(fd, "%08x %s\n", line_checksum(text), text) < 0 || fdatasync(fd) < 0)
		die("log");
}

/* Calls replay() for each intact record, removes a torn one from the end, and returns a descriptor for log_append(). */
static inline int log_open(const char *name, void (*replay)(char *text))
{
	char line[LINE_MAX_LEN + CHECKSUM_LEN + 1];
	FILE *f = fopen(name, "r");
	off_t intact = 0;
	int fd;

	while (f && fgets(line, sizeof line, f)) {
		const size_t n = strlen(line);

		if (n <= CHECKSUM_LEN || line[n - 1] != '\n')
			break;
		line[n - 1] = 0;
		if (strtoul(line, NULL, 16) != line_checksum(line + CHECKSUM_LEN))
			break;
		replay(line + CHECKSUM_LEN);
		intact += (off_t)n;
	}
	if (f ? ferror(f) : errno != ENOENT) /* an error is not the end of the log */
		die(name);
	if (f)
		fclose(f);
	/* After a crash, the last record may be readable and not yet durable. */
	fd = open(name, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666);
	if (fd < 0 || ftruncate(fd, intact) < 0 || fsync(fd) < 0)
		die(name);
	sync_parent(name);
	return fd;
}

#endif
