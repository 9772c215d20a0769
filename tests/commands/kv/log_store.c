/*
 * A log-structured store behind the C SDK's listener. $BUG plants one of these:
 *
 *   tombstone  a delete is acknowledged before its sync
 *   torn       the checksum covers only the first sector of a value
 *   collision  the index confuses two keys
 */
#include "simrun.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { KEYS = 1001, VALUE_MAX = 2 << 20, SECTOR = 512 };

/* A tombstone has the length 0. */
struct header {
	uint32_t key, length, checksum;
};

static struct place {
	off_t offset;
	uint32_t length;
} places[KEYS];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static char buffer[VALUE_MAX];
static int log_fd;
static off_t log_end;

static bool has_bug(const char *name)
{
	const char *bug = getenv("BUG");

	return bug && !strcmp(bug, name);
}

static void exit_unless(bool has_worked)
{
	if (has_worked)
		return;
	perror("log");
	_exit(1);
}

static struct place *place_of(int64_t key)
{
	return &places[has_bug("collision") && key == 1 ? 0 : key];
}

static uint32_t checksum(const struct header *h, const char *value)
{
	const uint32_t covered = has_bug("torn") && h->length > SECTOR ? SECTOR : h->length;
	uint32_t sum = (h->key + 1) * 2654435761U + h->length;

	for (uint32_t i = 0; i < covered; i++)
		sum = (sum ^ (unsigned char)value[i]) * 16777619U;
	return sum;
}

static void index_record(const struct header *h)
{
	log_end += (off_t)sizeof *h;
	*place_of(h->key) = (struct place){log_end, h->length};
	log_end += h->length;
}

static bool read_whole(void *to, size_t n, off_t offset)
{
	const ssize_t got = pread(log_fd, to, n, offset);

	exit_unless(got >= 0);
	return (size_t)got == n;
}

static void recover(void)
{
	struct header h;

	log_fd = open("log", O_RDWR | O_CREAT, 0644);
	exit_unless(log_fd >= 0);
	while (read_whole(&h, sizeof h, log_end) && h.key < KEYS && h.length <= VALUE_MAX &&
	       read_whole(buffer, h.length, log_end + (off_t)sizeof h) && h.checksum == checksum(&h, buffer))
		index_record(&h);
	exit_unless(!ftruncate(log_fd, log_end) && !fsync(log_fd) && !fsync(open(".", O_RDONLY)));
}

/* Continues after a short write, so that a full disk gives its errno. */
static void write_whole(const char *from, size_t n, off_t offset)
{
	for (size_t done = 0; done < n;) {
		const ssize_t wrote = pwrite(log_fd, from + done, n - done, offset + (off_t)done);

		exit_unless(wrote > 0);
		done += (size_t)wrote;
	}
}

static void append(const struct simrun_request *r)
{
	static char record[sizeof(struct header) + VALUE_MAX];
	struct header h = {(uint32_t)r->key, (uint32_t)r->length, 0};

	h.checksum = checksum(&h, r->text);
	memcpy(record, &h, sizeof h);
	if (r->length)
		memcpy(record + sizeof h, r->text, r->length);
	write_whole(record, sizeof h + r->length, log_end);
	if (h.length || !has_bug("tombstone"))
		exit_unless(!fsync(log_fd));
	index_record(&h);
}

static int perform(struct simrun_request *r, void *arg)
{
	const struct place *place = place_of(r->key);

	pthread_mutex_lock(&lock);
	if (strcmp(r->type, "read") != 0) {
		append(r);
	} else if (place->length) {
		exit_unless(read_whole(buffer, place->length, place->offset));
		simrun_reply_text(r, buffer, place->length);
	}
	pthread_mutex_unlock(&lock);
	return 0;
}

int main(void)
{
	recover();
	return simrun_listen(7001, perform, NULL);
}
