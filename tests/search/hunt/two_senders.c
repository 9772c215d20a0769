/* Two threads talk to the server of tests/search/messages/shop.c, and count their requests without a lock. */
#include <arpa/inet.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

enum { PORT = 7000, REQUESTS = 6 };

static volatile int requests;

/* Any request may fail. */
static void *send_requests(void *unused)
{
	const struct sockaddr_in server = {
		.sin_family = AF_INET, .sin_port = htons(PORT), .sin_addr = {htonl(INADDR_LOOPBACK)}};
	char reply[64];

	for (int i = 0; i < REQUESTS; i++) {
		const int fd = socket(AF_INET, SOCK_STREAM, 0);

		if (!connect(fd, (const struct sockaddr *)&server, sizeof server) &&
		    dprintf(fd, "GET key_%c\n", 'a' + i) > 0 && read(fd, reply, sizeof reply) < 0)
			perror("read");
		close(fd);
		requests = requests + 1;
	}
	return unused;
}

int main(void)
{
	pthread_t other;

	signal(SIGPIPE, SIG_IGN);
	pthread_create(&other, NULL, send_requests, NULL);
	send_requests(NULL);
	pthread_join(other, NULL);
	return requests != 2 * REQUESTS;
}
