/* refused MODE N: prints a count or a time in microseconds, after connecting to a closed port again and again. */
#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { PORT = 2000 };

static int64_t longest_connect_us;

static int64_t now_us(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * INT64_C(1000000) + t.tv_nsec / 1000;
}

static void be_refused(long port)
{
	const struct sockaddr_in to = {AF_INET, htons((uint16_t)port), {htonl(INADDR_LOOPBACK)}, {0}};
	const int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
	const int64_t began = now_us();
	int error = 0;

	if (connect(fd, (const struct sockaddr *)&to, sizeof to) == 0 || errno != EINPROGRESS)
		exit(2);
	if (now_us() - began > longest_connect_us)
		longest_connect_us = now_us() - began;
	poll(&(struct pollfd){.fd = fd, .events = POLLOUT}, 1, -1);
	if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error}) < 0 || error != ECONNREFUSED)
		exit(2);
	close(fd);
}

static int64_t storm(long ms)
{
	int64_t attempts = 0;

	for (const int64_t end = now_us() + ms * 1000; now_us() < end; attempts++)
		be_refused(PORT);
	return attempts;
}

static int64_t time_of_rounds(const char *mode, long n)
{
	const int64_t began = now_us();

	for (long i = 0; i < n; i++) {
		be_refused(PORT + (strcmp(mode, "ports") == 0 ? i : 0));
		if (!strcmp(mode, "backoff"))
			usleep(1000);
	}
	return now_us() - began;
}

int main(int argc, char **argv)
{
	if (argc != 3)
		return 2;
	const long n = strtol(argv[2], NULL, 10);

	if (!strcmp(argv[1], "storm"))
		printf("rounds %lld\n", (long long)storm(n));
	else
		printf("took %lld\n", (long long)time_of_rounds(argv[1], n));
	return longest_connect_us > 100;
}
