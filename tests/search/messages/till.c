/* A payment provider on HTTP, and its client: till [ATTEMPTS [REQUEST]]. With LEAK, a failed attempt leaks its socket.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PORT = 7100, TEXT = 256, TIMEOUT_MS = 2000 };

static struct sockaddr_in address;

/*
 * The file `charged` is its ledger. GET /NAME says whether such a file exists; a receipt is an error until then. With
 * SYNC_FIRST, it syncs the first charge, and a later one creates the file `again`.
 */
static void answer(int fd)
{
	char request[TEXT] = "", name[TEXT] = "charged";

	if (recv(fd, request, sizeof request - 1, 0) <= 0)
		return;
	if (strstr(request, "/receipt") && access("receipt", F_OK)) {
		static int id;

		dprintf(fd, "HTTP/1.1 500 Error\r\nContent-Length: 4\r\n\r\n%4d", id++);
		return;
	}
	if (sscanf(request, "GET /%200s", name) != 1) {
		const bool is_first = access(name, F_OK);

		close(creat(is_first || !getenv("SYNC_FIRST") ? name : "again", 0644));
		if (is_first && getenv("SYNC_FIRST"))
			sync();
	}
	dprintf(fd, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n%d\n", !access(name, F_OK));
}

static int serve(void)
{
	const int listener = socket(AF_INET, SOCK_STREAM, 0);

	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, SOMAXCONN))
		return 1;
	for (;;) {
		const int fd = accept(listener, NULL, NULL);

		if (poll(&(struct pollfd){fd, POLLIN, 0}, 1, TIMEOUT_MS / 2) > 0)
			answer(fd);
		close(fd);
	}
}

/* Returns NULL, or why it has failed. */
static const char *ask(int fd, const char *request)
{
	static char reply[TEXT];

	memset(reply, 0, sizeof reply);
	if (connect(fd, (struct sockaddr *)&address, sizeof address) ||
	    dprintf(fd, "%s HTTP/1.1\r\nHost: provider\r\nContent-Length: 0\r\n\r\n", request) <= 0)
		return strerror(errno);
	if (poll(&(struct pollfd){fd, POLLIN, 0}, 1, TIMEOUT_MS) <= 0)
		return "the request timed out";
	if (recv(fd, reply, sizeof reply - 1, 0) <= 0)
		return "the connection was closed";
	if (strstr(reply, "\r\n\r\n1\n"))
		return NULL;
	reply[strcspn(reply, "\r")] = 0;
	return reply;
}

int main(int argc, char **argv)
{
	const char *error = "";

	address = (struct sockaddr_in){
		.sin_family = AF_INET, .sin_port = htons(PORT), .sin_addr = {htonl(INADDR_LOOPBACK)}};
	signal(SIGPIPE, SIG_IGN);
	if (argc < 2)
		return serve();
	for (long attempt = 1; attempt <= strtol(argv[1], NULL, 10); attempt++) {
		const int fd = socket(AF_INET, SOCK_STREAM, 0);

		if (fd < 0)
			return 2;
		error = ask(fd, argc > 2 ? argv[2] : "POST /charges");
		if (!error)
			return printf("succeeded at attempt %ld\n", attempt) < 0;
		if (!getenv("LEAK"))
			close(fd);
		sleep(1);
	}
	fprintf(stderr, "till: %s\n", error);
	return 1;
}
