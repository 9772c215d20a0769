/* A store of registers over HTTP, with one log. Its argument says what it does when a write of the log fails. */
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { KEYS = 64, COMPACT_AT = 12 };

struct record {
	long key, value;
};

static const char *mode;
static struct record table[KEYS];
static int log_fd, records;
static bool is_broken;

static bool is(const char *name)
{
	return !strcmp(mode, name);
}

/* Returns the reason for a failed syscall. Callers clear errno before a write, because a short one sets none. */
static const char *reason(void)
{
	return errno ? strerror(errno) : "short write";
}

static void require(bool ok, const char *what)
{
	if (ok)
		return;
	fprintf(stderr, "cannot %s: %s\n", what, reason());
	exit(1);
}

static void compact(void)
{
	const int fd = open("log.new", O_WRONLY | O_CREAT | O_TRUNC, 0600), dir = open(".", O_RDONLY);

	require(fd >= 0 && dir >= 0, "open");
	errno = 0;
	require(write(fd, table, sizeof table) == sizeof table && !fsync(fd), "compact");
	require(!rename("log.new", "log") || is("rename"), "rename");
	require(!fsync(dir), "sync the directory");
	close(dir);
	if (log_fd)
		close(log_fd);
	log_fd = fd;
}

static void recover(void)
{
	const int fd = open("log", O_RDONLY | O_CREAT, 0600);
	struct record r;
	ssize_t n;

	require(fd >= 0, "open the log");
	for (long key = 0; key < KEYS; key++)
		table[key] = (struct record){key + 1, -1};
	while ((n = read(fd, &r, sizeof r)) == sizeof r && r.key > 0 && r.key <= KEYS)
		table[r.key - 1] = r;
	require(n >= 0 || is("read"), "read the log");
	require(!n || !strstr(mode, "torn"), "parse the log");
	close(fd);
	compact();
}

static void react(void)
{
	is_broken = is("refuse") || is("stuck") || is("refuse-torn");
	while (is("frozen"))
		pause();
	if (is_broken || is("ignore"))
		return;
	assert(!is("assert"));
	if (is("report"))
		dprintf(1, "=== ASSERTION FAILED ===\n");
	for (int i = 0; is("report") && i < 300; i++)
		dprintf(1, "a line of the report: %d\n", i);
	fprintf(stderr, "giving up: %s\n", strstr(mode, "unnamed") ? "cannot go on" : reason());
	if (is("late"))
		sleep(3);
	if (is("segv"))
		raise(SIGSEGV);
	if (is("heap")) {
		char *volatile p = malloc(1);

		free(p);
		free(p); /* NOLINT: the bug of this mode */
	}
	if (strstr(mode, "abort") || is("child") || is("report"))
		abort();
	exit(!is("zero"));
}

static bool put(long key, long value)
{
	const struct record r = {key + 1, value};

	errno = 0;
	if (!is_broken && (write(log_fd, &r, sizeof r) != sizeof r || fsync(log_fd)))
		react();
	if (is_broken)
		return false;
	table[key] = r;
	if (++records == COMPACT_AT)
		compact();
	return true;
}

static void answer(int fd)
{
	char request[1024] = "", body[32] = "", *rest;
	int status = 200;
	long key;

	if (read(fd, request, sizeof request - 1) <= 0 || !strchr(request, '\n'))
		return;
	key = labs(strtol(request + strcspn(request, "0123456789"), &rest, 10)) % KEYS;
	if (*request == 'P' && is_broken && is("stuck")) {
		dup(fd); /* the client waits, while reads go on */
		return;
	}
	if (*request == 'P')
		status = put(key, strtol(rest + 1, NULL, 10)) ? 200 : 500;
	else if (table[key].value < 0)
		status = 404;
	else
		snprintf(body, sizeof body, "%ld", table[key].value);
	dprintf(fd, "HTTP/1.1 %d -\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", status, strlen(body), body);
}

int main(int argc, char **argv)
{
	const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7001)};
	const int listener = socket(AF_INET, SOCK_STREAM, 0);

	mode = argv[argc - 1];
	signal(SIGPIPE, SIG_IGN);
	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	require(!bind(listener, (const struct sockaddr *)&address, sizeof address) && !listen(listener, 64), "listen");
	while (is("child") && fork())
		wait(NULL);
	recover();
	for (;;) {
		const int fd = accept(listener, NULL, NULL);

		setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = 1}, sizeof(struct timeval));
		answer(fd);
		close(fd);
	}
}
