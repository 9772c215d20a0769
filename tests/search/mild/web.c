/*
 * A server and its clients. A reply is "B", and after some work "E".
 *
 *   web serve drains|drops|ignores|dies   what it does after SIGTERM; it closes a connection that is idle for 5 s
 *   web serve store                       it loads for a second after listen(), and logs each request in a thread
 *   web ask once|reuse|clock|anything     which replies fail the run: see ask()
 */
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static const char *mode;
static struct sockaddr_in address;
static volatile sig_atomic_t stopping;

static bool is(const char *name)
{
	return !strcmp(mode, name);
}

static bool readable(int fd, int ms)
{
	return poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, ms) > 0;
}

static void on_term(int sig)
{
	if (is("drops"))
		_exit(0);
	stopping = !is("ignores");
}

static void *log_request(void *unused)
{
	const int fd = open("log", O_WRONLY | O_CREAT | O_APPEND, 0644);

	if (write(fd, "x", 1) != 1 || fsync(fd) || close(fd))
		abort();
	return NULL;
}

static time_t clock_offset(void)
{
	struct timespec mono;

	clock_gettime(CLOCK_MONOTONIC, &mono);
	return time(NULL) - mono.tv_sec;
}

static void reply(int fd)
{
	const time_t offset = clock_offset();
	pthread_t thread;

	send(fd, "B", 1, MSG_NOSIGNAL);
	if (is("store") && !pthread_create(&thread, NULL, log_request, NULL))
		pthread_join(thread, NULL);
	for (int i = 0; i < 5; i++)
		usleep(100000);
	send(fd, labs(clock_offset() - offset) > 2 ? "?" : "E", 1, MSG_NOSIGNAL);
}

static int serve(void)
{
	const int listener = socket(AF_INET, SOCK_STREAM, 0);

	if (!is("dies"))
		signal(SIGTERM, on_term);
	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 8))
		return 1;
	if (is("store"))
		sleep(1);
	while (!stopping) {
		const int fd = readable(listener, 1000) ? accept(listener, NULL, NULL) : -1;

		if (fd < 0)
			continue;
		while (!stopping && readable(fd, 5000) && read(fd, &(char){0}, 1) == 1)
			reply(fd);
		close(fd);
	}
	return 0;
}

static int ask(void)
{
	static const int idle_ms[] = {1000, 7100, 4850, 400, 3600};
	int fd = -1;

	for (int i = 0; i < 10; i++) {
		char got[2] = "";

		usleep(1000 * (is("reuse") ? idle_ms[i % 5] : 100));
		if (!is("reuse") || fd < 0 || readable(fd, 0)) {
			close(fd);
			fd = socket(AF_INET, SOCK_STREAM, 0);
			if (connect(fd, (struct sockaddr *)&address, sizeof address))
				continue;
		}
		send(fd, "q", 1, MSG_NOSIGNAL);
		if (!readable(fd, 60000) ||
		    (read(fd, got, 1) == 1 && (!readable(fd, 60000) || read(fd, got + 1, 1) < 0)))
			continue;
		if ((!is("anything") && !got[1] && (got[0] || is("reuse"))) || (is("clock") && got[1] == '?'))
			execlp("simrun", "simrun", "fail", "a request was dropped", NULL);
	}
	return 0;
}

int main(int argc, char **argv)
{
	if (argc != 3)
		return 2;
	mode = argv[2];
	address = (struct sockaddr_in){AF_INET, htons(8000), {htonl(INADDR_LOOPBACK)}};
	return strcmp(argv[1], "serve") ? ask() : serve();
}
