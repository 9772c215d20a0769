/* Programs with one bug each, which only one sort of run shows: bugs ROLE [ARGUMENT]. */
#include <arpa/inet.h>
#include <assert.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { PORT = 7000 };

static const char *argument;
static char text[1000];

static void touch(const char *path)
{
	close(creat(path, 0600));
}

static int say(int fd, const char *words)
{
	return write(fd, words, strlen(words)) > 0;
}

static int open_socket(int port, int listens)
{
	const struct sockaddr_in at = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {0}};
	const int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (listens) {
		setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
		while (bind(fd, (const void *)&at, sizeof at) || listen(fd, 99))
			sleep(1);
	} else if (connect(fd, (const void *)&at, sizeof at)) {
		close(fd);
		return -1;
	}
	return fd;
}

static void in_threads(void *(*run)(void *))
{
	pthread_t threads[2];

	for (int i = 0; i < 2; i++)
		pthread_create(&threads[i], NULL, run, NULL);
	for (int i = 0; i < 2; i++)
		pthread_join(threads[i], NULL);
}

/* ---- it waits only 100 ms for its thread ---- */

static void *flush(void *unused)
{
	return symlink("data", "flushed") ? NULL : unused;
}

static void impatient(void)
{
	pthread_t thread;

	pthread_create(&thread, NULL, flush, NULL);
	usleep(100000);
	assert(readlink("flushed", text, sizeof text) > 0);
}

/* ---- the child may not have made its group yet ---- */

static void supervisor(void)
{
	for (const int log = creat("daemon.log", 0600);; sleep(2)) {
		const pid_t child = fork();

		if (!child) {
			setpgid(0, 0);
			pause();
		}
		say(log, "started\n");
		usleep(5000);
		assert(kill(-child, SIGKILL) == 0 || !"no such group");
		wait(NULL);
	}
}

/* ---- one process reads a file after another has created it, and before the write ---- */

static void owner(void)
{
	int fd;

	for (int i = 0; i < 100; i++)
		(void)!access("settings", R_OK);
	fd = open("owner.txt", O_WRONLY | O_CREAT | O_EXCL, 0644);
	if (fd >= 0)
		say(fd, "me\n");
	else
		assert(read(open("owner.txt", O_RDONLY), text, sizeof text) != 0);
}

/* ---- a stream of items, one in each so many milliseconds, and two readers ---- */

static void feed(void)
{
	const int server = open_socket(PORT, 1);

	for (int fd; (fd = accept(server, NULL, NULL)); close(fd))
		if (read(fd, text, sizeof text) > 0 && say(fd, "welcome\n"))
			do
				usleep(1000 * (unsigned)strtoul(argument, NULL, 10));
			while (say(fd, "item\n"));
}

static _Atomic long queued;

static void *consume(void *unused)
{
	for (;; usleep(250000))
		queued -= queued > 0;
	return unused;
}

static void queue(void)
{
	pthread_t thread;

	pthread_create(&thread, NULL, consume, NULL);
	for (int fd;; close(fd), sleep(1)) {
		fd = open_socket(PORT, 0);
		say(fd, "follow\n");
		for (ssize_t n; (n = read(fd, text, sizeof text)) > 0;)
			queued += n / 5;
		assert(queued < 6 || !"closed with a full queue");
	}
}

static void leak(void)
{
	for (;; sleep(1)) {
		const int fd = open_socket(PORT, 0);

		say(fd, "follow\n");
		assert(fd < 32 || !"too many descriptors");
		if (read(fd, text, 8) != 8)
			close(fd);
		while (read(fd, text, sizeof text) > 0)
			continue;
	}
}

/* ---- peer 0 never notices a dead connection to peer 1 ---- */

static void peer(void)
{
	const int is_leader = *argument == '1', server = open_socket(PORT + is_leader, 1);

	for (int fd; is_leader && (fd = accept(server, NULL, NULL)); close(fd))
		if (fd > 0 && !fork()) {
			while (say(fd, "heartbeat\n"))
				sleep(5);
			return;
		}
	for (int fd;; close(fd), sleep(1)) {
		fd = open_socket(PORT + 1, 0);
		while (read(fd, text, sizeof text) > 0)
			touch("heard");
	}
}

/* ---- a worker acts on its earlier check, after the standby has taken over ---- */

static void standby(void)
{
	struct pollfd beats = {open("beats", O_RDWR), POLLIN, 0};

	for (int n; (n = poll(&beats, 1, 30000));)
		if (n > 0 && read(beats.fd, text, 1) == 1 && *text == '.')
			pause();
	touch("taken");
	pause();
}

static void worker(void)
{
	const int beats = open("beats", O_RDWR);

	for (int i = 0; i < 5 && access("taken", F_OK); i++) {
		say(beats, "b");
		sleep(1);
		if (!access("taken", F_OK))
			touch("both");
	}
	say(beats, ".");
	touch("done");
	pause();
}

/* ---- a lost update between two threads that run only in a recovery ---- */

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int log_fd, written, replayed;

static void *replay(void *unused)
{
	for (int i = 0; i < 4; i++) {
		const int n = replayed;

		replayed = n + 1;
	}
	return unused;
}

static void *append(void *unused)
{
	for (;; sleep(1)) {
		pthread_mutex_lock(&lock);
		written += say(log_fd, "x");
		fsync(log_fd);
		pthread_mutex_unlock(&lock);
	}
	return unused;
}

static void store(void)
{
	if (!access("log", F_OK)) {
		in_threads(replay);
		assert(replayed == 8);
	}
	log_fd = open("log", O_WRONLY | O_CREAT | O_APPEND, 0600);
	in_threads(append);
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		void (*run)(void);
	} roles[] = {{"impatient", impatient}, {"supervisor", supervisor}, {"owner", owner},
		     {"feed", feed},           {"queue", queue},           {"leak", leak},
		     {"peer", peer},           {"standby", standby},       {"worker", worker},
		     {"store", store}};

	signal(SIGPIPE, SIG_IGN);
	argument = argv[argc - 1];
	for (size_t i = 0; argc > 1 && i < sizeof roles / sizeof *roles; i++)
		if (!strcmp(argv[1], roles[i].name)) {
			roles[i].run();
			return 0;
		}
	return 2;
}
