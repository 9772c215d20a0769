/*
 * A small store with five unrelated bugs. FIX_DEADLOCK applies the fix that the report of one find suggests.
 *
 *	five_bugs server    a node: appends a byte to its log for each request, and replies with the log's size
 *	five_bugs client IP makes the requests, and then adds them up with two threads
 */
#include <arpa/inet.h>
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { PORT = 7000, REQUESTS = 12, CHECKPOINT_EVERY = 4, PAUSE_US = 100000 };

static struct sockaddr_in address(const char *host)
{
	return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(PORT), .sin_addr.s_addr = inet_addr(host)};
}

/* ---- the server ---- */

static void put_byte(int fd)
{
	while (write(fd, "x", 1) != 1)
		assert(errno == EINTR || errno == EAGAIN);
}

static void sync_directory(void)
{
	const int fd = open("data", O_RDONLY);

	fsync(fd);
	close(fd);
}

static void recover(void)
{
	struct stat st;

	if (stat("data/checkpoint", &st) < 0 || st.st_size)
		return;
	fprintf(stderr, "panic: the checkpoint is empty\n");
	abort();
}

/* If SIGTERM could interrupt it, that would be a milder cause of the same symptom, and so a sixth find. */
static void checkpoint(void)
{
	sigset_t term;
	int fd;

	sigemptyset(&term);
	sigaddset(&term, SIGTERM);
	sigprocmask(SIG_BLOCK, &term, NULL);
	fd = open("data/checkpoint", O_WRONLY | O_CREAT | O_TRUNC, 0666);
	put_byte(fd);
	fsync(fd);
	close(fd);
	sigprocmask(SIG_UNBLOCK, &term, NULL);
}

static void check_time(void)
{
	static time_t last;
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	assert(now.tv_sec >= last);
	last = now.tv_sec;
}

static unsigned char append(int log)
{
	struct stat st;

	check_time();
	put_byte(log);
	fstat(log, &st);
	if (st.st_size % CHECKPOINT_EVERY == 0)
		checkpoint();
	return (unsigned char)st.st_size;
}

static int server(void)
{
	const struct sockaddr_in at = address("0.0.0.0");
	const int listener = socket(AF_INET, SOCK_STREAM, 0),
		  log = open("data/log", O_WRONLY | O_CREAT | O_APPEND, 0666);

	sync_directory();
	recover();
	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(listener, (const struct sockaddr *)&at, sizeof at) < 0 || listen(listener, 1) < 0)
		return 1;
	for (;;) {
		const int fd = accept(listener, NULL, NULL);
		unsigned char size;

		if (fd < 0)
			continue;
		size = append(log);
		send(fd, &size, 1, MSG_NOSIGNAL);
		close(fd);
	}
}

/* ---- the client ---- */

static pthread_mutex_t accounts = PTHREAD_MUTEX_INITIALIZER, journal = PTHREAD_MUTEX_INITIALIZER;
static volatile int total;

static void lock_both(pthread_mutex_t *first, pthread_mutex_t *second)
{
	pthread_mutex_lock(first);
	pthread_mutex_lock(second);
	pthread_mutex_unlock(second);
	pthread_mutex_unlock(first);
}

static void *book(void *unused)
{
	lock_both(&accounts, &journal);
	return unused;
}

static void *audit(void *unused)
{
#ifdef FIX_DEADLOCK
	lock_both(&accounts, &journal);
#else
	lock_both(&journal, &accounts);
#endif
	return unused;
}

static void *count(void *unused)
{
	const int before = total;

	total = before + 1;
	return unused;
}

static void run_both(void *(*a)(void *), void *(*b)(void *))
{
	pthread_t threads[2];

	pthread_create(&threads[0], NULL, a, NULL);
	pthread_create(&threads[1], NULL, b, NULL);
	pthread_join(threads[0], NULL);
	pthread_join(threads[1], NULL);
}

/* Returns the size of the log, or -1. */
static int request(const char *host)
{
	const struct sockaddr_in at = address(host);
	const struct timeval limit = {.tv_sec = 1};
	const int fd = socket(AF_INET, SOCK_STREAM, 0);
	unsigned char size;
	int answered;

	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
	answered = connect(fd, (const struct sockaddr *)&at, sizeof at) == 0 && read(fd, &size, 1) == 1;
	close(fd);
	return answered ? size : -1;
}

static int client(const char *host)
{
	for (int done = 0, acknowledged = 0; done < REQUESTS; usleep(PAUSE_US)) {
		const int size = request(host);

		if (size < 0)
			continue;
		if (size <= acknowledged) {
			puts("an acknowledged write is lost");
			return 1;
		}
		acknowledged = size;
		done++;
	}
	run_both(book, audit);
	run_both(count, count);
	if (total != 2) {
		puts("an update is lost");
		return 1;
	}
	return 0;
}

int main(int argc, char **argv)
{
	return argc > 2 && !strcmp(argv[1], "client") ? client(argv[2]) : server();
}
