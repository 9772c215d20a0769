/*
 * A store for the workload kv. It appends each change to "log" and syncs it, but its recovery does not sync
 * what it finds there, so a power loss can undo a read. The variable BUGS names further bugs:
 *   no-sync     it does not sync the log;
 *   manifest    it moves the log into tables, and its recovery trusts an unsynced end of the list of tables;
 *   sync-error  it acknowledges a change although the write or the sync has failed.
 */
#include <fcntl.h>
#include <pthread.h>
#include <simrun.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { KEYS = 64, VALUE_MAX = 32768, CHANGES_IN_LOG = 6, DELETED = -1 };

struct header {
	int key, length;
};

static struct {
	int length;
	char bytes[VALUE_MAX];
} values[KEYS];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int directory, manifest, log_file, tables, changes;

static bool has_bug(const char *name)
{
	const char *bugs = getenv("BUGS");

	return bugs && strstr(bugs, name);
}

static void require(bool has_succeeded)
{
	if (!has_succeeded)
		exit(1);
}

static int open_numbered(const char *prefix, int number, int flags)
{
	char name[32];

	snprintf(name, sizeof name, "%s-%d", prefix, number);
	return open(name, O_RDWR | O_APPEND | flags, 0644);
}

/* Applies the records of a file, and cuts off an incomplete one at its end. */
static void load(int fd)
{
	static char bytes[VALUE_MAX];
	struct header h;
	off_t end = 0;

	while (read(fd, &h, sizeof h) == sizeof h && h.key >= 0 && h.key < KEYS && h.length && h.length <= VALUE_MAX &&
	       (h.length == DELETED || (read(fd, bytes, (size_t)h.length) == h.length && bytes[h.length - 1]))) {
		values[h.key].length = h.length == DELETED ? 0 : h.length;
		memcpy(values[h.key].bytes, bytes, (size_t)values[h.key].length);
		end = lseek(fd, 0, SEEK_CUR);
	}
	if (end != lseek(fd, 0, SEEK_END))
		require(ftruncate(fd, end) == 0);
}

static bool append(int fd, int key, const char *bytes, int length)
{
	static char record[sizeof(struct header) + VALUE_MAX];
	const struct header h = {key, length ? length : DELETED};

	memcpy(record, &h, sizeof h);
	memcpy(record + sizeof h, bytes, (size_t)length);
	return write(fd, record, sizeof h + (size_t)length) == (ssize_t)sizeof h + length;
}

/* Removes the log that the newest table has replaced, and opens the next one. */
static void open_log(void)
{
	char old[32];

	snprintf(old, sizeof old, "log-%d", tables - 1);
	unlink(old);
	log_file = open_numbered("log", tables, O_CREAT);
	require(log_file >= 0 && fsync(directory) == 0);
}

/* The manifest has one byte for each table. The newest table has all values. */
static void write_table(void)
{
	const int table = open_numbered("table", ++tables, O_CREAT | O_TRUNC);

	for (int key = 0; key < KEYS; key++)
		require(!values[key].length || append(table, key, values[key].bytes, values[key].length));
	require(fsync(table) == 0 && fsync(directory) == 0 && write(manifest, "+", 1) == 1 && fdatasync(manifest) == 0);
	close(table);
	close(log_file);
	open_log();
}

static void change(int key, const char *bytes, int length)
{
	const bool is_stored = append(log_file, key, bytes, length) && (has_bug("no-sync") || fdatasync(log_file) == 0);

	require(is_stored || has_bug("sync-error"));
	values[key].length = length;
	memcpy(values[key].bytes, bytes, (size_t)length);
	if (has_bug("manifest") && is_stored && ++changes % CHANGES_IN_LOG == 0)
		write_table();
}

static int perform(struct simrun_request *r, void *unused)
{
	const int key = (int)r->key;

	(void)unused;
	pthread_mutex_lock(&lock);
	if (!strcmp(r->type, "write"))
		change(key, r->text, (int)r->length);
	else if (!strcmp(r->type, "delete") && values[key].length) /* like Redis, it does not log a needless delete */
		change(key, "", 0);
	else if (!strcmp(r->type, "read") && values[key].length)
		simrun_reply_text(r, values[key].bytes, (size_t)values[key].length);
	pthread_mutex_unlock(&lock);
	return 0;
}

int main(void)
{
	char mark;

	directory = open(".", O_RDONLY);
	manifest = open("MANIFEST", O_RDWR | O_APPEND | O_CREAT, 0644);
	while (read(manifest, &mark, 1) == 1 && mark)
		tables++;
	if (tables != lseek(manifest, 0, SEEK_END))
		require(ftruncate(manifest, tables) == 0);
	if (tables)
		load(open_numbered("table", tables, 0));
	open_log();
	load(log_file);
	return simrun_listen(7001, perform, NULL);
}
