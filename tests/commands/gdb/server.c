/* `server PORT` adds up the numbers that it is sent. `server PORT COUNT` sends it 1 to COUNT, 100 ms apart. */
#include <arpa/inet.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static long total, received;
static volatile sig_atomic_t signals;
static __thread long handled;

static void on_signal(int sig)
{
	signals++;
}

static long add(long amount)
{
	total += amount; /* add: store */
	handled++;
	return total;
}

static void handle(int fd)
{
	struct timespec now;
	long sum;

	if (read(fd, &received, sizeof received) != sizeof received)
		return;
	clock_gettime(CLOCK_MONOTONIC, &now); /* handle: clock */
	sum = add(received);
	if (received == 7)
		raise(SIGUSR1);
	dprintf(fd, "%ld\n", sum); /* handle: reply */
}

static void *serve(void *listener)
{
	for (;;) {
		int fd = accept(*(int *)listener, NULL, NULL);

		handle(fd);
		close(fd);
	}
	return NULL;
}

static void send_numbers(const struct sockaddr_in *address, long count)
{
	for (long i = 1; i <= count; i++) {
		int fd = socket(AF_INET, SOCK_STREAM, 0);
		char sum[32] = "";

		usleep(100000);
		if (!connect(fd, (const struct sockaddr *)address, sizeof *address) && write(fd, &i, sizeof i) > 0 &&
		    read(fd, sum, sizeof sum - 1) > 0)
			printf("sum %s", sum);
		close(fd);
	}
}

int main(int argc, char **argv)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	int listener = socket(AF_INET, SOCK_STREAM, 0);
	pthread_t thread;

	address.sin_port = htons((uint16_t)strtol(argv[1], NULL, 10));
	signal(SIGPIPE, SIG_IGN);
	if (argc > 2) {
		send_numbers(&address, strtol(argv[2], NULL, 10));
		return 0;
	}
	signal(SIGUSR1, on_signal);
	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 8))
		return 1;
	pthread_create(&thread, NULL, serve, &listener);
	pthread_setname_np(thread, "a<b&\033c");
	return pthread_join(thread, NULL);
}
