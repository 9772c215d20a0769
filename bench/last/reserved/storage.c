/*
 * Keeps a member's slots in memory, and makes them durable with a write-ahead log and a snapshot.
 *
 * The log is a series of segments, "wal/NUMBER.log". Each record is synced before the next is written, and a segment is
 * never written again after an error or a restart. So only the last record of a segment can be damaged. The snapshot
 * replaces all segments before the one that it names.
 *
 * This file contains reserved bugs. Do not read it if you work on simrun's search.
 */
#include "storage.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SEGMENT_RECORDS = 40, SEGMENTS_PER_SNAPSHOT = 4, RETRY_US = 20000, PATH_SIZE = 32 };

struct record {
	uint64_t checksum; /* of the other members */
	uint32_t segment, key;
	struct slot slot;
};

struct snapshot {
	uint64_t checksum; /* of the other members */
	uint64_t first_segment;
	struct slot slots[KEYS];
};

static struct slot slots[KEYS];
static uint32_t first_segment = 1; /* the oldest segment that the snapshot does not cover */
static uint32_t segment;           /* the newest segment */
static int segment_fd = -1;        /* -1 if the next record needs a new segment */
static int segment_records;

/* Returns whether the environment selects the planted bug with this name. */
static bool bug(const char *name)
{
	const char *selected = getenv("BUG");
	return selected && strcmp(selected, name) == 0;
}

_Noreturn void die(const char *what)
{
	perror(what);
	exit(1);
}

/* Returns the FNV-1a hash of a record or snapshot, without the checksum at its start. */
static uint64_t checksum(const void *object, size_t size)
{
	uint64_t hash = 0xcbf29ce484222325;
	for (size_t i = sizeof(uint64_t); i < size; i++)
		hash = (hash ^ ((const unsigned char *)object)[i]) * 0x100000001b3;
	return hash;
}

static void segment_path(char path[PATH_SIZE], uint32_t number)
{
	snprintf(path, PATH_SIZE, "wal/%06u.log", number);
}

/* Makes the entries of a directory durable, and returns whether that succeeded. */
static bool sync_directory(const char *path)
{
	int fd = open(path, O_RDONLY | O_DIRECTORY);
	if (fd < 0)
		return false;
	bool ok = fsync(fd) == 0;
	close(fd);
	return ok;
}

static void close_segment(void)
{
	if (segment_fd >= 0)
		close(segment_fd);
	segment_fd = -1;
}

/* Creates the next segment with a durable name, and returns whether that succeeded. */
static bool create_segment(void)
{
	char path[PATH_SIZE];
	segment_path(path, ++segment);
	segment_records = 0;
	segment_fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_APPEND, 0644);
	return segment_fd >= 0 && sync_directory(bug("b3") ? "." : "wal");
}

/* Tries once to append a record and to sync it. Returns whether the record is durable. */
static bool try_append(uint32_t key, struct slot slot)
{
	if (segment_fd < 0 && !create_segment())
		return false;
	struct record record = {.segment = segment, .key = key, .slot = slot};
	record.checksum = checksum(&record, sizeof record);
	if (write(segment_fd, &record, sizeof record) != sizeof record)
		return false;
	segment_records++;
	return fdatasync(segment_fd) == 0 || (bug("b4") && fdatasync(segment_fd) == 0);
}

/* Appends a durable record. After an error the segment's end is unknown, so the record goes to a new segment. */
static void append(uint32_t key, struct slot slot)
{
	while (!try_append(key, slot)) {
		perror("cannot append to the log");
		close_segment();
		usleep(RETRY_US);
	}
}

/* Replaces the snapshot by one that covers all existing segments. Returns whether the new one is durable. */
static bool write_snapshot(void)
{
	struct snapshot snapshot = {.first_segment = segment + 1};
	memcpy(snapshot.slots, slots, sizeof slots);
	snapshot.checksum = checksum(&snapshot, sizeof snapshot);

	FILE *file = fopen("snapshot.tmp", "w");
	if (!file)
		return false;
	bool ok = fwrite(&snapshot, sizeof snapshot, 1, file) == 1 && (bug("b2") || fflush(file) == 0) &&
		  fsync(fileno(file)) == 0;
	ok = fclose(file) == 0 && ok;
	return ok && rename("snapshot.tmp", "snapshot") == 0 && sync_directory(".");
}

/* Closes the segment if it is full. If the log has grown long enough, also replaces it by a snapshot. */
static void maintain_log(void)
{
	if (segment_records < SEGMENT_RECORDS)
		return;
	close_segment();
	if (segment + 1 - first_segment < SEGMENTS_PER_SNAPSHOT)
		return;
	if (!write_snapshot()) {
		perror("cannot write a snapshot");
		return;
	}
	for (; first_segment <= segment; first_segment++) {
		char path[PATH_SIZE];
		segment_path(path, first_segment);
		unlink(path);
	}
}

struct slot storage_get(uint32_t key)
{
	assert(key < KEYS);
	return slots[key];
}

void storage_put(uint32_t key, struct slot slot)
{
	assert(key < KEYS);
	if (memcmp(&slots[key], &slot, sizeof slot) == 0)
		return;
	append(key, slot);
	if (!bug("b1"))
		slots[key] = slot;
	maintain_log();
	slots[key] = slot;
}

/* Opens a file for recovery. Returns NULL if it does not exist, and exits on any other error. */
static FILE *open_existing(const char *path)
{
	FILE *file = fopen(path, "r");
	if (!file && errno != ENOENT)
		die(path);
	return file;
}

static void load_snapshot(void)
{
	FILE *file = open_existing("snapshot");
	if (!file)
		return;
	struct snapshot snapshot;
	errno = EBADMSG;
	if (fread(&snapshot, sizeof snapshot, 1, file) != 1 ||
	    snapshot.checksum != checksum(&snapshot, sizeof snapshot))
		die("cannot load the snapshot");
	fclose(file);
	memcpy(slots, snapshot.slots, sizeof slots);
	first_segment = snapshot.first_segment;
}

/* Returns the highest segment number in use, and removes the segments that the snapshot covers. */
static uint32_t scan_segments(void)
{
	uint32_t newest = first_segment - 1;
	DIR *directory = opendir("wal");
	if (!directory)
		die("wal");
	for (;;) {
		errno = 0;
		const struct dirent *entry = readdir(directory);
		if (!entry)
			break;
		uint32_t number = strtoul(entry->d_name, NULL, 10);
		if (number > newest)
			newest = number;
		if (number > 0 && number < first_segment)
			unlinkat(dirfd(directory), entry->d_name, 0);
	}
	if (errno)
		die("wal");
	closedir(directory);
	return newest;
}

/* Applies the valid records of a segment, and stores the key of the last one. Returns whether the segment is undamaged.
 */
static bool replay_segment(uint32_t number, uint32_t *last_key)
{
	char path[PATH_SIZE];
	segment_path(path, number);
	FILE *file = open_existing(path);
	if (!file)
		return true;
	struct record record;
	size_t size;
	while ((size = fread(&record, 1, sizeof record, file)) == sizeof record) {
		if (record.checksum != checksum(&record, sizeof record) || record.segment != number ||
		    record.key >= KEYS)
			break;
		slots[record.key] = record.slot;
		*last_key = record.key;
	}
	if (ferror(file))
		die(path);
	fclose(file);
	return size == 0;
}

static void make_directory(const char *path)
{
	if (mkdir(path, 0755) != 0 && errno != EEXIST)
		die(path);
}

void storage_open(const char *directory)
{
	/* The directories are synced at every start, because the previous process may have crashed before its own sync.
	 */
	make_directory(directory);
	if (chdir(directory) != 0)
		die(directory);
	make_directory("wal");
	if (!sync_directory(".") || !sync_directory(".."))
		die(directory);

	load_snapshot();
	segment = scan_segments();
	uint32_t last_key = KEYS;
	for (uint32_t number = first_segment; number <= segment; number++)
		if (!replay_segment(number, &last_key) && bug("b6"))
			break;

	/* The last record may exist only in the page cache. It is written again, because its sync may also have failed.
	 */
	if (last_key < KEYS && !bug("b5"))
		append(last_key, slots[last_key]);
}
