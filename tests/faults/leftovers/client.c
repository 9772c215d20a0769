/*
 * An echo server on port 8000, and clients that send it a byte each second. The argument selects one:
 *
 *   server          closes each connection when it ends
 *   half-server     answers once, shuts down its side, and goes on reading
 *   leaking-server  never closes a connection
 *   closes          closes a broken connection at once
 *   lazy            keeps one until it has made a new one
 *   reaps           closes its broken connections every two minutes
 *   leaks           never closes one
 *   leaks-briefly   likewise, and exits after 30 s
 *   probes          likewise, and first leaves a connection open with which it has checked that the server is ready
 */
#include <arpa/inet.h>
#include <stdbool.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { PORT = 8000, KEPT_MAX = 256, REAP_S = 120, BRIEF_S = 30 };

static const char *mode;
static struct sockaddr_in address = {.sin_family = AF_INET};

static bool is(const char *name)
{
	return !strcmp(mode, name);
}

static int serve(void)
{
	const int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
	char byte;

	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
	if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 8))
		return 1;
	for (;;) {
		const int fd = accept(listener, NULL, NULL);

		while (read(fd, &byte, 1) == 1 && send(fd, &byte, 1, MSG_NOSIGNAL) == 1 && !is("half-server"))
			;
		if (is("half-server"))
			shutdown(fd, SHUT_WR);
		else if (is("server"))
			close(fd);
	}
}

static int dial(void)
{
	const int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (!connect(fd, (struct sockaddr *)&address, sizeof address)) /* the place of the leak */
		return fd;
	close(fd);
	return -1;
}

int main(int argc, char **argv)
{
	int fd = -1, kept[KEPT_MAX], nkept = 0;
	char byte = 'x';

	mode = argv[argc - 1];
	address.sin_port = htons(PORT);
	address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	if (strstr(mode, "server"))
		return serve();
	if (is("probes")) {
		const int probe = dial();

		if (shutdown(probe, SHUT_WR) || read(probe, &byte, 1))
			return 1;
	}
	for (int round = 1; !is("leaks-briefly") || round < BRIEF_S; round++) {
		sleep(1);
		if (fd < 0 && (fd = dial()) < 0)
			continue;
		while (nkept && (is("lazy") || (is("reaps") && round % REAP_S == 0)))
			close(kept[--nkept]);
		if (send(fd, &byte, 1, MSG_NOSIGNAL) == 1 && read(fd, &byte, 1) == 1)
			continue;
		if (is("closes") || nkept == KEPT_MAX)
			close(fd);
		else
			kept[nkept++] = fd;
		fd = -1;
	}
}
