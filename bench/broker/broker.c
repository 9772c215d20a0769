/*
 * A message broker of one node. Usage: broker DIRECTORY PORT
 *
 * Each key has a partition: a directory of segment files, which are named after their first offset. The committed
 * offsets of all keys are in one journal. Each connection has a thread, and carries one JSON request a line. The broker
 * exits after any disk error. -DBUG=NAME selects one of the planted bugs, which README.md describes.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum bug { CORRECT, GROUP_COMMIT, TORN_TAIL, EMPTY_SEGMENT, RETENTION_RACE, COMMIT_COMPACTION, PRODUCER_STATE };
#ifndef BUG
#define BUG CORRECT
#endif

enum {
	KEYS = 8,
	SEGMENT_RECORDS = 5,
	RETAINED_RECORDS = 10,
	JOURNAL_RECORDS = 12, /* The journal is compacted after this many commits. */
	MAX_SEGMENTS = 64,
	MAX_PRODUCERS = 4096,
	PATH_SIZE = 64,
};

/* A record of a segment, of a snapshot of producers, or of the journal. In the journal, the value is the key. */
struct record {
	long offset, value, producer, sequence;
	unsigned long checksum;
};

struct partition {
	pthread_mutex_t lock;
	pthread_cond_t sync_done;
	char directory[16];
	long bases[MAX_SEGMENTS]; /* The first offset of each segment, oldest first. */
	int segments;
	int active_fd, active_records;
	long next;    /* The offset of the next message. */
	long durable; /* Messages below this offset are synced, and visible to polls. */
	bool syncing;
	struct record latest[MAX_PRODUCERS]; /* The latest message of each producer. */
	int producers;
};

static struct partition partitions[KEYS];

static struct {
	pthread_mutex_t lock;
	int fd, records;
	long committed[KEYS]; /* -1 if the key has no commit. */
} journal = {.lock = PTHREAD_MUTEX_INITIALIZER};

/* Returns the result of a call, or exits if the call failed. */
static long must(long result, const char *what)
{
	if (result < 0) {
		perror(what);
		_exit(1);
	}
	return result;
}

static unsigned long checksum(const struct record *record)
{
	unsigned long hash = 14695981039346656037UL;
	for (size_t i = 0; i < offsetof(struct record, checksum); i++)
		hash = (hash ^ ((const unsigned char *)record)[i]) * 1099511628211UL;
	return hash;
}

static void write_record(int fd, struct record record)
{
	record.checksum = checksum(&record);
	for (size_t done = 0; done < sizeof record;)
		done += must(write(fd, (char *)&record + done, sizeof record - done), "write");
}

/* Reads the next record. Returns false at the end of the file, or if the record is damaged. */
static bool read_record(int fd, struct record *record)
{
	for (size_t done = 0; done < sizeof *record;) {
		long count = must(read(fd, (char *)record + done, sizeof *record - done), "read");
		if (count == 0)
			return false;
		done += count;
	}
	return record->checksum == checksum(record);
}

static void sync_directory(const char *path)
{
	int fd = must(open(path, O_RDONLY | O_DIRECTORY), path);
	must(fsync(fd), "fsync");
	close(fd);
}

static void make_directory(const char *path)
{
	if (mkdir(path, 0777) < 0 && errno != EEXIST)
		must(-1, path);
}

static int open_for_append(const char *path, int flags)
{
	return must(open(path, O_RDWR | O_CREAT | O_APPEND | flags, 0666), path);
}

static char *segment_path(char *path, const struct partition *p, long base)
{
	snprintf(path, PATH_SIZE, "%s/%08ld.log", p->directory, base);
	return path;
}

/* Returns the latest message of a producer. For a new producer, it adds an entry with sequence number 0. */
static struct record *latest_of(struct partition *p, long producer)
{
	for (int i = 0; i < p->producers; i++)
		if (p->latest[i].producer == producer)
			return &p->latest[i];
	if (p->producers == MAX_PRODUCERS)
		abort();
	p->latest[p->producers].producer = producer;
	return &p->latest[p->producers++];
}

static void remember_producer(struct partition *p, struct record record)
{
	struct record *latest = latest_of(p, record.producer);
	if (record.sequence > latest->sequence)
		*latest = record;
}

/* Saves each producer's latest message, so that a retry is still recognised after retention has deleted that message.
 */
static void save_producers(struct partition *p)
{
	char temporary[PATH_SIZE], path[PATH_SIZE];
	snprintf(temporary, sizeof temporary, "%s/producers.tmp", p->directory);
	snprintf(path, sizeof path, "%s/producers", p->directory);
	int fd = open_for_append(temporary, O_TRUNC);
	for (int i = 0; i < p->producers; i++)
		write_record(fd, p->latest[i]);
	must(fdatasync(fd), "fdatasync");
	close(fd);
	must(rename(temporary, path), "rename");
	sync_directory(p->directory);
}

/* Deletes the segments that retention no longer needs. All messages must be durable. */
static void delete_old_segments(struct partition *p)
{
	char path[PATH_SIZE];
	while (p->segments > 1 && p->durable - p->bases[1] >= RETAINED_RECORDS) {
		save_producers(p);
		must(unlink(segment_path(path, p, p->bases[0])), "unlink");
		sync_directory(p->directory);
		memmove(p->bases, p->bases + 1, --p->segments * sizeof *p->bases);
	}
}

/* Syncs and closes the active segment, and starts a new one. The caller holds the lock, and no sync is in progress. */
static void rotate(struct partition *p)
{
	char path[PATH_SIZE];
	if (p->segments == MAX_SEGMENTS)
		abort();
	must(fdatasync(p->active_fd), "fdatasync");
	close(p->active_fd);
	p->durable = p->next;
	p->active_fd = open_for_append(segment_path(path, p, p->next), 0);
	p->active_records = 0;
	p->bases[p->segments++] = p->next;
	sync_directory(p->directory);
	delete_old_segments(p);
}

/* Waits until a message is durable. One waiting thread syncs for all, and releases the lock meanwhile. */
static void await_durable(struct partition *p, long offset)
{
	while (p->durable <= offset) {
		if (p->syncing) {
			pthread_cond_wait(&p->sync_done, &p->lock);
			continue;
		}
		long end = p->next;
		int fd = p->active_fd;
		p->syncing = true;
		pthread_mutex_unlock(&p->lock);
		must(fdatasync(fd), "fdatasync");
		pthread_mutex_lock(&p->lock);
		p->durable = BUG == GROUP_COMMIT ? p->next : end;
		p->syncing = false;
		pthread_cond_broadcast(&p->sync_done);
	}
}

/* Appends a message unless it is a retry, and returns its offset. Returns -1 if the producer has sent a later message.
 */
static long append(struct partition *p, struct record record)
{
	pthread_mutex_lock(&p->lock);
	while (p->active_records >= SEGMENT_RECORDS) {
		if (p->syncing)
			pthread_cond_wait(&p->sync_done, &p->lock);
		else
			rotate(p);
	}
	struct record *latest = latest_of(p, record.producer);
	if (record.sequence > latest->sequence) {
		record.offset = p->next++;
		write_record(p->active_fd, record);
		p->active_records++;
		*latest = record;
	}
	long offset = record.sequence == latest->sequence ? latest->offset : -1;
	await_durable(p, offset);
	pthread_mutex_unlock(&p->lock);
	return offset;
}

/* Reads the durable messages from an offset to the end of one segment, and returns their number. Sets the first
 * retained offset. */
static int fetch(struct partition *p, long from, struct record *records, long *first)
{
	long bases[MAX_SEGMENTS];
	char path[PATH_SIZE];

	/* Copy the list of segments, so that reading does not block appends. */
	pthread_mutex_lock(&p->lock);
	int segments = p->segments;
	long end = p->durable;
	memcpy(bases, p->bases, segments * sizeof *bases);
	pthread_mutex_unlock(&p->lock);
	*first = bases[0];

	int count = 0;
	for (int i = 0; i < segments && count == 0; i++) {
		if (i + 1 < segments && bases[i + 1] <= from)
			continue;
		int fd = open(segment_path(path, p, bases[i]), O_RDONLY);
		if (fd < 0 && errno == ENOENT) {
			/* Retention has deleted the segment since the list was copied. */
			if (BUG == RETENTION_RACE)
				continue;
			return fetch(p, from, records, first);
		}
		must(fd, path);
		struct record record;
		while (count < SEGMENT_RECORDS && read_record(fd, &record) && record.offset < end)
			if (record.offset >= from)
				records[count++] = record;
		close(fd);
	}
	return count;
}

static int is_segment(const struct dirent *entry)
{
	return strstr(entry->d_name, ".log") != NULL;
}

static void recover_partition(struct partition *p, int key)
{
	char path[PATH_SIZE];
	struct record record;
	pthread_mutex_init(&p->lock, NULL);
	pthread_cond_init(&p->sync_done, NULL);
	snprintf(p->directory, sizeof p->directory, "key-%d", key);
	make_directory(p->directory);

	/* Load the snapshot of the producers. */
	snprintf(path, sizeof path, "%s/producers", p->directory);
	int fd = open_for_append(path, 0);
	while (read_record(fd, &record))
		remember_producer(p, record);
	close(fd);

	/* List the segments. A new partition gets one with base 0. */
	struct dirent **entries;
	p->segments = must(scandir(p->directory, &entries, is_segment, alphasort), "scandir");
	if (p->segments > MAX_SEGMENTS)
		abort();
	for (int i = 0; i < p->segments; i++) {
		p->bases[i] = strtol(entries[i]->d_name, NULL, 10);
		free(entries[i]);
	}
	free(entries);
	if (p->segments == 0)
		p->segments = 1;

	/* Replay the segments. The last one stays open as the active segment. */
	for (int i = 0; i < p->segments; i++) {
		if (i > 0)
			close(p->active_fd);
		p->active_fd = open_for_append(segment_path(path, p, p->bases[i]), 0);
		p->active_records = 0;
		p->next = BUG == EMPTY_SEGMENT ? 0 : p->bases[i];
		while (read_record(p->active_fd, &record)) {
			p->next = record.offset + 1;
			p->active_records++;
			if (BUG != PRODUCER_STATE)
				remember_producer(p, record);
		}
	}

	/* Remove a torn record, and sync what a crash may have left only in the page cache. */
	if (BUG != TORN_TAIL)
		must(ftruncate(p->active_fd, p->active_records * sizeof record), "ftruncate");
	must(fsync(p->active_fd), "fsync");
	sync_directory(p->directory);
	p->durable = p->next;
}

/* Replaces the journal with one that has only the current offset of each key. */
static void compact_journal(void)
{
	int fd = open_for_append("offsets.tmp", O_TRUNC);
	for (int key = 0; key < KEYS; key++)
		if (journal.committed[key] >= 0)
			write_record(fd, (struct record){.offset = journal.committed[key], .value = key});
	if (BUG != COMMIT_COMPACTION)
		must(fdatasync(fd), "fdatasync");
	must(rename("offsets.tmp", "offsets"), "rename");
	sync_directory(".");
	close(journal.fd);
	journal.fd = fd;
	journal.records = 0;
}

/* Raises a key's committed offset durably. A lower offset has no effect, so a client may retry. */
static void commit(int key, long offset)
{
	pthread_mutex_lock(&journal.lock);
	if (offset > journal.committed[key]) {
		write_record(journal.fd, (struct record){.offset = offset, .value = key});
		must(fdatasync(journal.fd), "fdatasync");
		journal.committed[key] = offset;
		if (++journal.records >= JOURNAL_RECORDS)
			compact_journal();
	}
	pthread_mutex_unlock(&journal.lock);
}

static void recover_journal(void)
{
	struct record record;
	for (int key = 0; key < KEYS; key++)
		journal.committed[key] = -1;
	journal.fd = open_for_append("offsets", 0);
	for (; read_record(journal.fd, &record); journal.records++)
		journal.committed[record.value] = record.offset;
	must(ftruncate(journal.fd, journal.records * sizeof record), "ftruncate");
	must(fsync(journal.fd), "fsync");
}

/* Returns the number with the given index among those that follow a member's quoted name, or -1 if there is none. */
static long number_after(const char *line, const char *name, int index)
{
	char *at = strstr(line, name);
	long number = -1;
	for (int i = 0; i <= index; i++) {
		if (!at || !(at = strpbrk(at, "0123456789")))
			return -1;
		number = strtol(at, &at, 10);
	}
	return number;
}

static void answer_send(FILE *out, const char *line, int key)
{
	struct record record = {.value = number_after(line, "\"msg\"", 0),
				.producer = number_after(line, "\"producer\"", 0),
				.sequence = number_after(line, "\"sequence\"", 0)};
	long offset = record.sequence > 0 ? append(&partitions[key], record) : -1;
	if (offset < 0)
		fputs("{\"type\":\"error\",\"code\":13,\"text\":\"stale sequence number\"}\n", out);
	else
		fprintf(out, "{\"type\":\"send_ok\",\"offset\":%ld}\n", offset);
}

static void answer_poll(FILE *out, int key, long from)
{
	struct record records[SEGMENT_RECORDS];
	long first;
	int count = fetch(&partitions[key], from, records, &first);
	fprintf(out, "{\"type\":\"poll_ok\",\"msgs\":{\"%d\":[", key);
	for (int i = 0; i < count; i++)
		fprintf(out, "%s[%ld,%ld]", i ? "," : "", records[i].offset, records[i].value);
	fprintf(out, "]},\"first_offsets\":{\"%d\":%ld}}\n", key, first);
}

static void answer_list(FILE *out, int key)
{
	pthread_mutex_lock(&journal.lock);
	long offset = journal.committed[key];
	pthread_mutex_unlock(&journal.lock);
	fputs("{\"type\":\"list_committed_offsets_ok\",\"offsets\":{", out);
	if (offset >= 0)
		fprintf(out, "\"%d\":%ld", key, offset);
	fputs("}}\n", out);
}

static void answer(FILE *out, const char *line)
{
	/* The key is in the member "offsets", "key" or "keys", depending on the request. */
	long key = number_after(line, strstr(line, "\"offsets\"") ? "\"offsets\"" : "\"key", 0);
	long offset = number_after(line, "\"offsets\"", 1);
	if (key < 0 || key >= KEYS) {
		fputs("{\"type\":\"error\",\"code\":12,\"text\":\"no such key\"}\n", out);
	} else if (strstr(line, "\"send\"")) {
		answer_send(out, line, key);
	} else if (strstr(line, "\"poll\"")) {
		answer_poll(out, key, offset);
	} else if (strstr(line, "\"commit_offsets\"")) {
		commit(key, offset);
		fputs("{\"type\":\"commit_offsets_ok\"}\n", out);
	} else if (strstr(line, "\"list_committed_offsets\"")) {
		answer_list(out, key);
	} else {
		fputs("{\"type\":\"error\",\"code\":10}\n", out);
	}
}

static void *serve(void *argument)
{
	int fd = (long)argument;
	FILE *in = fdopen(fd, "r"), *out = fdopen(must(dup(fd), "dup"), "w");
	char line[512];
	while (fgets(line, sizeof line, in) && strchr(line, '\n')) {
		answer(out, line);
		if (fflush(out) != 0)
			break;
	}
	fclose(in);
	fclose(out);
	return NULL;
}

int main(int argc, char **argv)
{
	if (argc != 3) {
		fputs("usage: broker DIRECTORY PORT\n", stderr);
		return 2;
	}
	signal(SIGPIPE, SIG_IGN);
	make_directory(argv[1]);
	must(chdir(argv[1]), argv[1]);
	for (int key = 0; key < KEYS; key++)
		recover_partition(&partitions[key], key);
	recover_journal();
	sync_directory(".");
	sync_directory("..");

	struct sockaddr_in address = {.sin_family = AF_INET,
				      .sin_port = htons(strtol(argv[2], NULL, 10)),
				      .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	int listener = must(socket(AF_INET, SOCK_STREAM, 0), "socket"), on = 1;
	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
	must(bind(listener, (struct sockaddr *)&address, sizeof address), "bind");
	must(listen(listener, 128), "listen");
	for (;;) {
		pthread_t thread;
		long fd = accept(listener, NULL, NULL);
		if (fd < 0)
			continue;
		if (pthread_create(&thread, NULL, serve, (void *)fd) == 0)
			pthread_detach(thread);
		else
			close(fd);
	}
}
