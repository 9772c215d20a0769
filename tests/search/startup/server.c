/*
 * server serve ADDRESS SYSCALLS [DATABASE]: starts slowly, and then logs and answers each byte.
 * server ask ADDRESS REQUESTS: its client. An address is a port or the path of a socket.
 * server watch FILE: maps a file, and expects a write.
 * server map FILE, server write FILE: uses a file for the first time, after a second.
 */
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

static int number(const char *text)
{
	return (int)strtol(text, NULL, 10);
}

static int open_socket(const char *address, int listens)
{
	struct sockaddr_in in = {AF_INET, htons(number(address)), {htonl(INADDR_LOOPBACK)}, {0}};
	struct sockaddr_un un = {.sun_family = AF_UNIX};
	struct sockaddr *a = number(address) ? (struct sockaddr *)&in : (struct sockaddr *)&un;
	const socklen_t size = number(address) ? sizeof in : sizeof un;
	const int s = socket(a->sa_family, SOCK_STREAM, 0);

	strncpy(un.sun_path, address, sizeof un.sun_path - 1);
	setsockopt(s, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	setsockopt(s, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = 30}, sizeof(struct timeval));
	if (listens ? !bind(s, a, size) && !listen(s, 8) : !connect(s, a, size))
		return s;
	close(s);
	return -1;
}

static void ask(const char *address, int requests)
{
	while (requests) {
		const int s = open_socket(address, 0);
		char c;

		requests -= s >= 0 && send(s, "x", 1, MSG_NOSIGNAL) == 1 && read(s, &c, 1) == 1;
		close(s);
		usleep(200000);
	}
}

static void *helper(void *unused)
{
	return unused;
}

static int serve(const char *address, int syscalls, const char *database)
{
	const int log = open("log", O_CREAT | O_WRONLY | O_APPEND, 0600);
	pthread_t thread;
	int listener;
	char c;

	pthread_create(&thread, NULL, helper, NULL);
	pthread_join(thread, NULL);
	if (database)
		ask(database, 50);
	for (int i = 0; i < syscalls; i++)
		if (i % 20 ? getppid() < 0 : fsync(log) < 0)
			return 1;
	listener = open_socket(address, 1);
	if (listener < 0)
		return 1;
	for (;;) {
		const int s = accept(listener, NULL, NULL);

		if (read(s, &c, 1) == 1 && write(log, &c, 1) == 1 && !fsync(log))
			send(s, &c, 1, MSG_NOSIGNAL);
		close(s);
	}
}

/* Fails if the mapping changes the file's identity or time, or if an earlier run's write is still there. */
static int use_file(const char *path, int writes)
{
	struct stat before, after;
	const char *data;
	int fd;

	sleep(1);
	fd = open(path, writes ? O_RDWR : O_RDONLY);
	fstat(fd, &before);
	data = mmap(NULL, 4096, PROT_READ, writes ? MAP_PRIVATE : MAP_SHARED, fd, 0);
	fstat(fd, &after);
	return *data != 'y' || before.st_ino != after.st_ino || before.st_mtime != after.st_mtime ||
	       (writes && write(fd, "n", 1) != 1);
}

/* Fails unless the mapping shows another process's write. */
static int watch(const char *path)
{
	const volatile char *data = mmap(NULL, 4096, PROT_READ, MAP_SHARED, open(path, O_RDONLY), 0);

	sleep(2);
	return *data != 'n';
}

int main(int argc, char **argv)
{
	if (!strcmp(argv[1], "watch"))
		return watch(argv[2]);
	if (argc == 3)
		return use_file(argv[2], !strcmp(argv[1], "write"));
	if (!strcmp(argv[1], "serve"))
		return serve(argv[2], number(argv[3]), argv[4]);
	ask(argv[2], number(argv[3]));
	return 0;
}
