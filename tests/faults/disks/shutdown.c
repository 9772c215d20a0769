/* A store that writes an index at SIGTERM. Without an argument, it marks itself as clean before that is durable. */
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

static volatile sig_atomic_t stops;

static void on_term(int sig)
{
	stops = sig;
}

static void append(int fd)
{
	if (write(fd, "x", 1) != 1)
		exit(1);
}

int main(int argc, char **argv)
{
	const int dir = open(".", O_RDONLY), log = creat("log", 0600), index = open("index", O_RDWR | O_CREAT, 0600);

	signal(SIGTERM, on_term);
	if (!unlink("clean") && !lseek(index, 0, SEEK_END))
		abort();
	if (fsync(dir) || ftruncate(index, 0) || fsync(index))
		return 1;
	while (!stops) {
		append(log);
		fsync(log);
		usleep(200000);
	}
	append(index);
	if (argc > 1)
		fsync(index);
	creat("clean", 0600);
	fsync(dir);
	append(log);
	fsync(log);
	return fsync(index);
}
