/* A daemon for daemons.sh, which strips it. Its first argument selects what it does. */
#include <arpa/inet.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static struct sockaddr_in address;

static void serve(void)
{
	struct pollfd listener = {socket(AF_INET, SOCK_STREAM, 0), POLLIN, 0};
	char request[64];

	setsockopt(listener.fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(listener.fd, (struct sockaddr *)&address, sizeof address) || listen(listener.fd, 9))
		exit(1);
	dprintf(STDOUT_FILENO, "serves port %d\n", ntohs(address.sin_port));
	for (;;) {
		const int client = poll(&listener, 1, 10000) ? accept(listener.fd, NULL, NULL) : -1;

		if (read(client, request, sizeof request) > 0 && *request != '?')
			dprintf(client, "fine\n");
	}
}

static void call(const char *request, size_t size)
{
	const int server = socket(AF_INET, SOCK_STREAM, 0);
	char reply[8];

	if (connect(server, (struct sockaddr *)&address, sizeof address) || write(server, request, size) < 0 ||
	    read(server, reply, sizeof reply) < 0)
		exit(1);
}

void *say_goodbye(void *unused)
{
	call("bye\n", 4);
	exit(0);
}

void *await_work(void *unused)
{
	sleep(2);
	pause();
	return NULL;
}

void *log_line(void *text)
{
	fputs(text, stderr);
	return NULL;
}

void put(void)
{
	call("\0\0\0\1\0\0\0\0\7\0", 10);
}

void sync_backup(void)
{
	call("\0\0\0\2\0\0\0\0\0\0\0\0", 12);
}

static pthread_t start(void *(*work)(void *), void *argument)
{
	pthread_t thread;

	pthread_create(&thread, NULL, work, argument);
	return thread;
}

/* Another thread writes the texts that begin with '+', and "sleep" sleeps. */
static void print(char **texts)
{
	for (; *texts; texts++)
		if (**texts == '+')
			pthread_join(start(log_line, *texts + 1), NULL);
		else if (!strcmp(*texts, "sleep"))
			sleep(1);
		else
			log_line(*texts);
}

int main(int argc, char **argv)
{
	address = (struct sockaddr_in){AF_INET, htons(7000), {htonl(INADDR_LOOPBACK)}, {0}};
	if (!strcmp(argv[1], "serve"))
		serve();
	if (!strcmp(argv[1], "ask"))
		call("?price\n", 7);
	if (!strcmp(argv[1], "leave")) {
		start(await_work, NULL);
		pthread_join(start(say_goodbye, NULL), NULL);
	}
	if (!strcmp(argv[1], "stay"))
		pthread_join(start(await_work, NULL), NULL);
	if (!strcmp(argv[1], "binary")) {
		put();
		sync_backup();
	}
	print(argv + 2);
	if (!strcmp(argv[1], "abort"))
		abort();
	return 101; /* as after a panic of Rust */
}
