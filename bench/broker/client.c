/*
 * The broker's client for `simrun workload log`. SIMRUN_TARGET is the broker's port on localhost.
 *
 * The client adds its producer id and a sequence number to each request, and retries until it gets an answer. The
 * broker uses those numbers to recognise a repeated send.
 */
#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/time.h>
#include <unistd.h>

enum { REPLY_TIMEOUT_US = 500000, RETRY_DELAY_US = 100000, LINE_SIZE = 512 };

/* Returns a connection to the broker, or -1. */
static int dial(int port)
{
	struct sockaddr_in address = {
		.sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	struct timeval timeout = {.tv_usec = REPLY_TIMEOUT_US};
	int fd = socket(AF_INET, SOCK_STREAM, 0);
	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
	if (connect(fd, (struct sockaddr *)&address, sizeof address) == 0)
		return fd;
	close(fd);
	return -1;
}

/* Sends a request, and returns whether a whole line came back. */
static bool exchange(int fd, const char *request, char *reply)
{
	for (size_t done = 0, size = strlen(request); done < size;) {
		long count = send(fd, request + done, size - done, MSG_NOSIGNAL);
		if (count < 0)
			return false;
		done += count;
	}
	for (size_t done = 0;;) {
		long count = recv(fd, reply + done, LINE_SIZE - 1 - done, 0);
		if (count <= 0)
			return false;
		done += count;
		reply[done] = '\0';
		if (reply[done - 1] == '\n')
			return true;
	}
}

int main(void)
{
	char line[LINE_SIZE / 2], request[LINE_SIZE], reply[LINE_SIZE];
	const char *target = getenv("SIMRUN_TARGET");
	unsigned long producer;
	if (!target || getrandom(&producer, sizeof producer, 0) != sizeof producer)
		return 2;
	int fd = -1;
	for (long sequence = 1; fgets(line, sizeof line, stdin); sequence++) {
		snprintf(request, sizeof request, "{\"producer\":%lu,\"sequence\":%ld,%s", producer >> 1, sequence,
			 line + 1);
		for (;;) {
			if (fd < 0)
				fd = dial((int)strtol(target, NULL, 10));
			if (fd >= 0 && exchange(fd, request, reply))
				break;
			if (fd >= 0)
				close(fd);
			fd = -1;
			usleep(RETRY_DELAY_US);
		}
		fputs(reply, stdout);
		fflush(stdout);
	}
	return 0;
}
