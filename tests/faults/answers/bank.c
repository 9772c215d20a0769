/*
 * bank serve            an HTTP server on port 8080: POST /KEY books a payment, and every response has their number
 * bank talk PORT PARTS  writes each part, with | for CRLF, and prints all replies; an empty part waits for a second
 * bank pay              makes three payments, with retries
 *
 * BUG selects a planted bug. If RESTARTS is set, the server can bind its port again after a crash.
 */
#include <arpa/inet.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { PORT = 8080, KEYS = 256, PAYMENTS = 3 };

static struct {
	int total, booked[KEYS];
} *books;

static bool has_bug(const char *name)
{
	const char *bug = getenv("BUG");

	return bug && !strcmp(bug, name);
}

static struct sockaddr_in address(long port)
{
	return (struct sockaddr_in){
		.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

static void book(long key)
{
	int *booked = &books->booked[key % KEYS];

	if (key && (has_bug("race") ? *booked : __atomic_exchange_n(booked, 1, __ATOMIC_SEQ_CST)))
		return;
	usleep(5000);
	*booked = !has_bug("forgets");
	__atomic_add_fetch(&books->total, 1, __ATOMIC_SEQ_CST);
}

static bool serve_request(FILE *in)
{
	char first[200], line[200];
	bool is_chunked = false;
	long length = 0;

	if (!fgets(first, sizeof first, in))
		return false;
	while (fgets(line, sizeof line, in) && *line != '\r') {
		if (!strncmp(line, "Content-Length:", 15))
			length = strtol(line + 15, NULL, 10);
		is_chunked |= !strncmp(line, "Transfer-", 9);
		if (!strncmp(line, "Expect:", 7))
			dprintf(fileno(in), "HTTP/1.1 100 Continue\r\n\r\n");
	}
	while (length-- > 0)
		getc(in);
	while (is_chunked && fgets(line, sizeof line, in) && *line != '\r')
		;
	if (feof(in) || ferror(in))
		return false;
	if (*first == 'P')
		book(strtol(first + strlen("POST /"), NULL, 10));
	if (strstr(first, "/unsized"))
		return dprintf(fileno(in), "HTTP/1.0 200 OK\r\n\r\nn=%d\n", books->total) < 0;
	return dprintf(fileno(in), *first == 'H' ? "%s" : "%sn=%d\n", "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n",
		       books->total % 10) > 0;
}

static int serve(void)
{
	const struct sockaddr_in a = address(PORT);
	const int listener = socket(AF_INET, SOCK_STREAM, 0);

	books = mmap(NULL, sizeof *books, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (getenv("RESTARTS"))
		setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(listener, (const struct sockaddr *)&a, sizeof a) || listen(listener, 16))
		return 1;
	for (;;) {
		const int fd = accept(listener, NULL, NULL);

		if (fd >= 0 && !fork()) {
			for (FILE *in = fdopen(fd, "r"); serve_request(in);)
				;
			_exit(0);
		}
		close(fd);
	}
}

/* If it cannot connect, the first read fails. */
static int dial(long port)
{
	const struct sockaddr_in a = address(port);
	const int fd = socket(AF_INET, SOCK_STREAM, 0);

	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = 1}, sizeof(struct timeval));
	(void)connect(fd, (const struct sockaddr *)&a, sizeof a);
	return fd;
}

static int talk(int fd, char **parts)
{
	FILE *out = fdopen(fd, "w");
	char reply[4096];
	ssize_t n;

	for (; *parts; parts++) {
		for (const char *c = *parts; *c; c++)
			fputs(*c == '|' ? "\r\n" : (char[]){*c, 0}, out);
		fflush(out);
		usleep(**parts ? 1000 : 1000000);
	}
	while ((n = read(fd, reply, sizeof reply)) > 0)
		fwrite(reply, 1, n, stdout);
	puts(n ? "" : " EOF");
	return 0;
}

/* Returns the number of payments, or -1. */
static long request(const char *method, int key, long *status)
{
	const int fd = dial(PORT);
	char reply[400] = "";
	const char *body;
	size_t len = 0;

	dprintf(fd, "%s /%d HTTP/1.1\r\n\r\n", method, key);
	shutdown(fd, SHUT_WR);
	for (ssize_t n; (n = read(fd, reply + len, sizeof reply - 1 - len)) > 0;)
		len += n;
	close(fd);
	*status = strtol(reply + strlen("HTTP/1.1"), NULL, 10);
	body = strstr(reply, "n=");
	if (*status == 200 && body && strchr(body, '\n'))
		return strtol(body + 2, NULL, 10);
	return *status == 200 && has_bug("partial") ? 0 : -1;
}

static int pay(void)
{
	long status, total;

	for (int payment = 1, key = 1; payment <= PAYMENTS; payment++, key++) {
		while (request("POST", key, &status) < 0 && !(status == 429 && has_bug("429")) &&
		       !(status == 503 && has_bug("503"))) {
			key += status == 504 && has_bug("504");
			sleep(1);
		}
		sleep(1);
	}
	while ((total = request("GET", 0, &status)) < 0)
		sleep(1);
	return total != PAYMENTS;
}

int main(int argc, char **argv)
{
	signal(SIGPIPE, SIG_IGN);
	if (argc > 2)
		return talk(dial(strtol(argv[2], NULL, 10)), argv + 3);
	return argc == 2 && !strcmp(argv[1], "pay") ? pay() : serve();
}
