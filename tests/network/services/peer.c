/* peer serve PORT NAME: answers each connection with NAME and both addresses. peer ask HOST PORT: prints an answer. */
#include <arpa/inet.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static int serve(int listener, const struct addrinfo *at, const char *name)
{
	const int on = 1;

	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
	if (bind(listener, at->ai_addr, at->ai_addrlen) < 0 || listen(listener, 8) < 0)
		return 1;
	for (;;) {
		struct sockaddr_in own = {0}, other = {0};
		const int fd = accept(listener, (struct sockaddr *)&other, &(socklen_t){sizeof other});

		if (fd < 0 || getsockname(fd, (struct sockaddr *)&own, &(socklen_t){sizeof own}) < 0)
			return 1;
		dprintf(fd, "%s at %s:%d", name, inet_ntoa(own.sin_addr), ntohs(own.sin_port));
		dprintf(fd, " for %s\n", inet_ntoa(other.sin_addr));
		close(fd);
	}
}

static int ask(int fd, const struct addrinfo *at)
{
	char text[256];
	ssize_t n;

	if (connect(fd, at->ai_addr, at->ai_addrlen) < 0) {
		perror("connect");
		return 1;
	}
	while ((n = read(fd, text, sizeof text)) > 0)
		fwrite(text, 1, (size_t)n, stdout);
	return n < 0;
}

int main(int argc, char **argv)
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
	const int serves = argc == 4 && !strcmp(argv[1], "serve");
	struct addrinfo *at;
	int fd;

	if (argc != 4 || getaddrinfo(serves ? "0.0.0.0" : argv[2], argv[serves ? 2 : 3], &hints, &at))
		return 2;
	fd = socket(at->ai_family, SOCK_STREAM, 0);
	return fd < 0 ? 2 : serves ? serve(fd, at, argv[3]) : ask(fd, at);
}
