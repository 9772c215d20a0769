/*
 * A server with one counter, and clients with typical bugs: shop ROLE. With FIXED in the environment they are correct.
 * With OPAQUE, the bytes on the wire look encrypted. SEND names the syscall that sends.
 */
#include <arpa/inet.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { PORT = 7000, LINE = 128, CLIENTS = 64, TIMEOUT_MS = 3000, FOREVER = -1 };

static bool is_fixed;

static void scramble(char *text, size_t n)
{
	for (size_t i = 0; getenv("OPAQUE") && i < n; i++)
		text[i] = (char)~text[i];
}

static void put(int fd, const char *text)
{
	const char *how = getenv("SEND");
	char line[LINE + 1];
	const size_t n = (size_t)snprintf(line, sizeof line, "%s\n", text);
	struct iovec parts[] = {{line, 1}, {line + 1, n - 1}};

	scramble(line, n);
	if (!how)
		send(fd, line, n, 0);
	else if (!strcmp(how, "sendmsg"))
		sendmsg(fd, &(struct msghdr){.msg_iov = parts, .msg_iovlen = 2}, 0);
	else if ((strcmp(how, "write") ? writev(fd, parts, 2) : write(fd, line, n)) < 0)
		perror(how);
}

static bool get(int fd, char line[LINE], int timeout_ms)
{
	ssize_t n = poll(&(struct pollfd){fd, POLLIN, 0}, 1, timeout_ms) > 0 ? recv(fd, line, LINE, MSG_PEEK) : 0;
	const char *end;

	if (n <= 0)
		return false;
	scramble(line, (size_t)n);
	end = memchr(line, '\n', (size_t)n);
	n = end ? recv(fd, line, (size_t)(end - line + 1), MSG_WAITALL) : 0;
	if (n <= 0)
		return false;
	scramble(line, (size_t)n);
	line[n - 1] = 0;
	return true;
}

static bool ask(int fd, const char *request, char reply[LINE], int timeout_ms)
{
	put(fd, request);
	return get(fd, reply, timeout_ms);
}

static int open_socket(bool listens)
{
	const struct sockaddr_in at = {
		.sin_family = AF_INET, .sin_port = htons(PORT), .sin_addr = {htonl(INADDR_LOOPBACK)}};

	for (;; usleep(100000)) {
		const int fd = socket(AF_INET, SOCK_STREAM, 0);

		setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
		if (listens ? !bind(fd, (const struct sockaddr *)&at, sizeof at) && !listen(fd, CLIENTS)
			    : !connect(fd, (const struct sockaddr *)&at, sizeof at))
			return fd;
		close(fd);
	}
}

static long now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static void fail(const char *why)
{
	execlp("simrun", "simrun", "fail", why, NULL);
	_exit(1);
}

/* Other requests are echoed. */
static bool answer(int fd)
{
	static long stock;
	char line[LINE];

	if (!get(fd, line, 0))
		return false;
	if (!strncmp(line, "UPDATE", 6))
		stock = strchr(line, '+') ? stock + 1 : strtol(strchr(line, '=') + 1, NULL, 10);
	if (!strncmp(line, "SELECT", 6))
		snprintf(line, sizeof line, "%ld", stock);
	put(fd, line);
	return true;
}

static void serve(void)
{
	struct pollfd fds[CLIENTS] = {{open_socket(true), POLLIN, 0}};

	for (nfds_t n = 1;;) {
		if (poll(fds, n, FOREVER) <= 0)
			continue;
		for (nfds_t i = n - 1; i; i--)
			if (fds[i].revents && !answer(fds[i].fd)) {
				close(fds[i].fd);
				fds[i] = fds[--n];
			}
		if (fds[0].revents && n < CLIENTS)
			fds[n++] = (struct pollfd){accept(fds[0].fd, NULL, NULL), POLLIN, 0};
	}
}

/* Prints each reply, and how many seconds it took. */
static void talk(char **requests)
{
	const int fd = open_socket(false);
	char reply[LINE];

	for (; *requests; requests++) {
		const long start_ms = now_ms();
		const bool answered = ask(fd, *requests, reply, FOREVER);

		printf("%s after %ld\n", answered ? reply : "broken", (now_ms() - start_ms + 100) / 1000);
	}
}

/* The bug: it keeps a connection whose handshake has timed out. */
static void shake_hands(void)
{
	char request[LINE], reply[LINE];

	for (int i = 0; i < 30;) {
		const int fd = open_socket(false);
		bool works = ask(fd, "AUTH swordfish", reply, TIMEOUT_MS) &&
			     (ask(fd, "CLIENT name shop", reply, TIMEOUT_MS) || !is_fixed);

		for (; works && i < 30; i++) {
			snprintf(request, sizeof request, "ECHO %d", i);
			works = ask(fd, request, reply, TIMEOUT_MS);
			if (works && strcmp(request, reply) != 0)
				fail("the reply to another request");
		}
		close(fd);
	}
}

/* The bug: another worker's update can come between the two statements. */
static void work(void)
{
	const int fd = open_socket(false);
	char request[LINE], reply[LINE];

	if (!ask(fd, "SELECT stock FROM items", reply, FOREVER))
		return;
	snprintf(request, sizeof request, "UPDATE items SET stock = %ld", strtol(reply, NULL, 10) + 1);
	ask(fd, is_fixed ? "UPDATE items SET stock = stock + 1" : request, reply, FOREVER);
}

/* The bug: one pass of its event loop can run both the timer and the handler of the reply. */
static void run_loop(void)
{
	struct pollfd p = {open_socket(false), POLLIN, 0};
	const long deadline_ms = now_ms() + TIMEOUT_MS;

	put(p.fd, "GET price");
	poll(&p, 1, TIMEOUT_MS);
	if (now_ms() > deadline_ms + 50 && poll(&p, 1, 0) > 0 && p.revents == POLLIN)
		fail("completed twice");
}

/* The bug: a request that has timed out can still arrive, and then undoes a later one. */
static void overwrite(void)
{
	char reply[LINE];
	int fd = open_socket(false);

	ask(fd, "PING", reply, TIMEOUT_MS);
	for (int n = 1; n <= 2; n++)
		while (!ask(fd, n == 1 ? "UPDATE n=1" : "UPDATE n=2", reply, TIMEOUT_MS)) {
			close(fd);
			usleep(1700000);
			fd = open_socket(false);
		}
	usleep(900000);
	if (ask(fd, "SELECT", reply, TIMEOUT_MS) && !strcmp(reply, "1"))
		fail("a stale value");
}

static void on_alarm(int signal_number)
{
	fail("no progress");
}

/* It reconnects after an error, but has no timeout. */
static void persist(const char *deadline_s)
{
	char reply[LINE];

	sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_alarm}, NULL);
	alarm((unsigned)strtoul(deadline_s, NULL, 10));
	for (int done = 0; done < 10;) {
		const int fd = open_socket(false);

		for (; done < 10 && ask(fd, "NEXT event", reply, is_fixed ? TIMEOUT_MS : FOREVER); done++)
			sleep(1);
		close(fd);
	}
}

int main(int argc, char **argv)
{
	is_fixed = getenv("FIXED");
	signal(SIGPIPE, SIG_IGN);
	if (argc < 2)
		serve();
	else if (!strcmp(argv[1], "talk"))
		talk(argv + 2);
	else if (!strcmp(argv[1], "handshake"))
		shake_hands();
	else if (!strcmp(argv[1], "work"))
		work();
	else if (!strcmp(argv[1], "loop"))
		run_loop();
	else if (!strcmp(argv[1], "overwrite"))
		overwrite();
	else if (argc > 2)
		persist(argv[2]);
	return 0;
}
