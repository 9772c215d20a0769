/* server PORT [BACKEND_PORT]: answers each connection with a status line; 503 if its backend refuses a connection. */
#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static struct sockaddr_in address_of(const char *port, in_addr_t host)
{
	return (struct sockaddr_in){
		.sin_family = AF_INET, .sin_port = htons((uint16_t)strtol(port, NULL, 10)), .sin_addr = {htonl(host)}};
}

static int is_up(const char *port)
{
	const struct sockaddr_in backend = address_of(port, INADDR_LOOPBACK);
	const int fd = socket(AF_INET, SOCK_STREAM, 0);
	const int rc = connect(fd, (const struct sockaddr *)&backend, sizeof backend);

	close(fd);
	return rc == 0;
}

int main(int argc, char **argv)
{
	const struct sockaddr_in own = address_of(argv[1], INADDR_ANY);
	const int listener = socket(AF_INET, SOCK_STREAM, 0);

	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(listener, (const struct sockaddr *)&own, sizeof own) || listen(listener, SOMAXCONN))
		return 1;
	for (;;) {
		const int fd = accept(listener, NULL, NULL);
		const char *reply = argc < 3 || is_up(argv[2]) ? "HTTP/1.0 200 OK\n" : "HTTP/1.0 503 Down\n";

		send(fd, reply, strlen(reply), MSG_NOSIGNAL);
		close(fd);
	}
}
