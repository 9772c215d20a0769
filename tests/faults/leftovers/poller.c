/*
 * A server on port 8000 that answers one client at a time. The argument says what it does after a reset:
 *
 *   closes     closes the connection
 *   spins      keeps the connection in its poll() for ever
 *   times-out  does that for 20 s
 *   rebuilds   closes it, and then works off a queue of tasks, with a poll() that does not wait after each
 *   loops      closes it, and never again waits in poll()
 *   polls      closes it; but this server never waits in poll(), once it has had a client
 */
#include <arpa/inet.h>
#include <poll.h>
#include <stdbool.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { PORT = 8000, TIMEOUT_S = 20, TASKS = 40000 };

int main(int argc, char **argv)
{
	const struct sockaddr_in address = {AF_INET, htons(PORT), {htonl(INADDR_LOOPBACK)}, {0}};
	struct pollfd fds[2] = {{.fd = socket(AF_INET, SOCK_STREAM, 0), .events = POLLIN},
				{.fd = -1, .events = POLLIN}};
	const char *mode = argv[argc - 1];
	const bool keeps = !strcmp(mode, "spins") || !strcmp(mode, "times-out");
	time_t reset_at = 0;
	int timeout = -1;
	char byte;

	if (bind(fds[0].fd, (const struct sockaddr *)&address, sizeof address) || listen(fds[0].fd, 8))
		return 1;
	for (;;) {
		ssize_t n = 0;

		poll(fds, 2, timeout); /* the place of the spin */
		if (fds[0].revents)
			fds[1].fd = accept(fds[0].fd, NULL, NULL);
		if (reset_at && (!strcmp(mode, "spins") || time(NULL) < reset_at + TIMEOUT_S))
			continue;
		if (!fds[1].revents || (n = read(fds[1].fd, &byte, 1)) > 0)
			continue;
		if (n < 0 && keeps) {
			reset_at = time(NULL);
			continue;
		}
		close(fds[1].fd);
		fds[1].fd = -1;
		for (int task = 0; n < 0 && !strcmp(mode, "rebuilds") && task < TASKS; task++)
			poll(fds, 2, 0);
		if (!strcmp(mode, "polls") || (n < 0 && !strcmp(mode, "loops")))
			timeout = 0;
	}
}
