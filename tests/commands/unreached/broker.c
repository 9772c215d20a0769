/* A broker that retains once a minute, and rotates its log at a size that no short test reaches. */
#include <fcntl.h>
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { SEGMENT_BYTES = 1 << 20, SEGMENTS = 3 };

static int log_fd = -1;

static __attribute__((noinline)) void remove_segment(int number)
{
	char name[32];

	snprintf(name, sizeof name, "%d.log", number);
	unlink(name);
}

static __attribute__((noinline)) void apply_retention(void)
{
	for (int i = 0; i < SEGMENTS; i++)
		remove_segment(i);
}

/* It is the largest function that never runs, but it changes no file. */
static __attribute__((noinline)) void print_usage(const char *name)
{
	printf("usage: %s\n", name);
	printf("PERIOD is the time between two retentions, now %s\n", getenv("PERIOD") ?: "60");
	printf("PEER is a name to look up, now %s\n", getenv("PEER") ?: "none");
	printf("a segment has %d bytes\n", SEGMENT_BYTES);
	printf("there are %d segments\n", SEGMENTS);
	printf("the log is %d\n", log_fd);
	printf("the process is %d\n", getpid());
	fflush(stdout);
}

static __attribute__((noinline)) void rotate(void)
{
	rename("open.log", "0.log");
	log_fd = open("open.log", O_WRONLY | O_CREAT, 0644);
}

static void *retain(void *unused)
{
	const unsigned period = (unsigned)strtoul(getenv("PERIOD") ?: "60", NULL, 10);

	for (;;) {
		sleep(period);
		apply_retention();
	}
	return unused;
}

/* Aborts if the name cannot be looked up. */
static void look_up(const char *name)
{
	struct addrinfo *found;

	if (name && getaddrinfo(name, NULL, NULL, &found))
		abort();
	if (name)
		freeaddrinfo(found);
}

int main(int argc, char **argv)
{
	pthread_t thread;

	if (argc > 1)
		print_usage(argv[0]);
	sleep((unsigned)strtoul(getenv("DELAY") ?: "0", NULL, 10));
	look_up(getenv("PEER_AT_START"));
	pthread_create(&thread, NULL, retain, NULL);
	rotate();
	for (;;) {
		look_up(getenv("PEER"));
		if (getenv("OPTIONAL_PEER"))
			gethostbyname(getenv("OPTIONAL_PEER"));
		if (write(log_fd, "x", 1) == 1 && lseek(log_fd, 0, SEEK_CUR) > SEGMENT_BYTES)
			rotate(); /* when full */
		sleep(1);
	}
}
