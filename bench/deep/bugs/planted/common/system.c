#include "system.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "simrun.h"

#define CHECKED(call) checked(TEMP_FAILURE_RETRY(call), #call)

static int directory_fd = -1;

/* A server stops when its disk fails. Any other error is a bug. */
static long checked(long result, const char *call)
{
	if (result < 0 && (errno == EIO || errno == ENOSPC)) {
		perror(call);
		exit(1);
	}
	if (result < 0)
		SIMRUN_FAIL("%s: %s", call, strerror(errno));
	return result;
}

bool planted(const char *bug)
{
	const char *chosen = getenv("BUG");

	return chosen && strcmp(chosen, bug) == 0;
}

int64_t now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

int random_between(int low, int high)
{
	static uint64_t state;

	if (!state)
		state = simrun_random() | 1;
	state = state * 6364136223846793005U + 1442695040888963407U;
	return low + (int)((state >> 33) % (uint64_t)(high - low + 1));
}

int number_argument(const char *text)
{
	char *end;
	long number = strtol(text, &end, 10);

	SIMRUN_ASSERT(!*end && number > 0 && number < 100000, "invalid number '%s'", text);
	return (int)number;
}

void log_line(const char *format, ...)
{
	char line[200];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(line, sizeof line, format, arguments);
	va_end(arguments);
	fprintf(stderr, "%s\n", line);
}

/* FNV-1a. */
static uint32_t checksum(const void *record, size_t size)
{
	const unsigned char *bytes = record;
	uint32_t sum = 2166136261U;

	for (size_t i = sizeof sum; i < size; i++)
		sum = (sum ^ bytes[i]) * 16777619U;
	return sum;
}

void record_seal(void *record, size_t size)
{
	uint32_t sum = checksum(record, size);

	memcpy(record, &sum, sizeof sum);
}

bool record_intact(const void *record, size_t size)
{
	uint32_t sum = checksum(record, size);

	return memcmp(record, &sum, sizeof sum) == 0;
}

void directory_enter(const char *name)
{
	int parent = CHECKED(open(".", O_RDONLY | O_DIRECTORY));

	if (mkdir(name, 0700) && errno != EEXIST)
		checked(-1, "mkdir");
	CHECKED(fsync(parent));
	close(parent);
	CHECKED(chdir(name));
	directory_fd = CHECKED(open(".", O_RDONLY | O_DIRECTORY));
	directory_sync();
}

void directory_sync(void)
{
	CHECKED(fsync(directory_fd));
}

static int compare_numbers(const void *left, const void *right)
{
	uint32_t a = *(const uint32_t *)left, b = *(const uint32_t *)right;

	return (a > b) - (a < b);
}

int directory_list(const char *prefix, uint32_t numbers[FILES_MAX])
{
	DIR *directory = opendir(".");
	size_t length = strlen(prefix);
	int count = 0;

	SIMRUN_ASSERT(directory, "opendir: %s", strerror(errno));
	for (struct dirent *entry; (entry = readdir(directory));) {
		if (strncmp(entry->d_name, prefix, length) != 0 || entry->d_name[length] != '-')
			continue;
		SIMRUN_ASSERT(count < FILES_MAX, "too many files");
		numbers[count++] = strtoul(entry->d_name + length + 1, NULL, 10);
	}
	closedir(directory);
	qsort(numbers, count, sizeof *numbers, compare_numbers);
	return count;
}

const char *file_name(const char *prefix, uint32_t number)
{
	static char name[FILE_NAME_MAX];

	snprintf(name, sizeof name, "%s-%06u", prefix, number);
	return name;
}

int file_open(const char *name, int flags)
{
	int fd = TEMP_FAILURE_RETRY(open(name, O_RDWR | flags, 0600));

	return fd < 0 && errno == ENOENT ? fd : (int)checked(fd, "open");
}

size_t file_read(int fd, void *data, size_t size, off_t offset)
{
	size_t done = 0;

	for (long n = 1; n && done < size; done += n)
		n = CHECKED(pread(fd, (char *)data + done, size - done, offset + done));
	return done;
}

void file_write(int fd, const void *data, size_t size, off_t offset)
{
	for (size_t done = 0; done < size;)
		done += CHECKED(pwrite(fd, (const char *)data + done, size - done, offset + done));
}

void file_truncate(int fd, off_t size)
{
	CHECKED(ftruncate(fd, size));
}

void file_sync(int fd)
{
	CHECKED(fsync(fd));
}

void file_remove(const char *name)
{
	CHECKED(unlink(name));
}

void file_rename(const char *from, const char *to)
{
	CHECKED(rename(from, to));
	directory_sync();
}

void file_replace(const char *name, void *record, size_t size)
{
	char temporary[FILE_NAME_MAX];
	int fd;

	snprintf(temporary, sizeof temporary, "%s.tmp", name);
	fd = file_open(temporary, O_CREAT | O_TRUNC);
	record_seal(record, size);
	file_write(fd, record, size, 0);
	file_sync(fd);
	close(fd);
	file_rename(temporary, name);
}

bool file_load(const char *name, void *record, size_t size)
{
	int fd = file_open(name, 0);

	if (fd < 0)
		return false;
	SIMRUN_ASSERT(file_read(fd, record, size, 0) == size && record_intact(record, size), "%s is corrupted", name);
	close(fd);
	return true;
}
