/* jobs NAME SIZE: the jobs of measure.py that are written in C. They write files into the current directory. */
#include <arpa/inet.h>
#include <dirent.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { PAGE = 4096, BLOCK = 64 << 10, MIB = 1 << 20, RING_THREADS = 16 };

static char data[MIB];
static volatile uint64_t sink; /* keeps the compiler from removing a computation */

/* Returns the result of a syscall, or ends the job if the syscall has failed. */
#define MUST(call) must((long)(call), #call)

static long must(long result, const char *call)
{
	if (result == -1)
		err(1, "%s", call);
	return result;
}

static uint64_t next_random(void)
{
	static uint64_t state = 88172645463325252;

	state ^= state << 13;
	state ^= state >> 7;
	return state ^= state << 17;
}

static void await_child(void)
{
	int status;

	MUST(wait(&status));
	if (status)
		errx(1, "a child ended with status 0x%x", (unsigned)status);
}

/* ---- files ---- */

static int create(const char *name)
{
	return (int)MUST(open(name, O_RDWR | O_CREAT | O_TRUNC, 0600));
}

static void print_lines(long count)
{
	static const char line[] = "a line of a log, with some words in it\n";

	for (long i = 0; i < count; i++)
		MUST(write(STDOUT_FILENO, line, sizeof line - 1));
}

static void append_records(long count)
{
	const int fd = create("log");

	for (long i = 0; i < count; i++)
		MUST(write(fd, data, 100));
}

static void write_and_read_in_order(long mebibytes)
{
	const int fd = create("data");

	for (long i = 1; i <= mebibytes * (MIB / BLOCK); i++) {
		MUST(write(fd, data, BLOCK));
		if (i % 64 == 0)
			MUST(fdatasync(fd));
	}
	MUST(lseek(fd, 0, SEEK_SET));
	while (MUST(read(fd, data, BLOCK)))
		continue;
}

static void access_random_pages(long pages)
{
	const int fd = create("data");

	MUST(ftruncate(fd, pages * PAGE));
	for (long i = 0; i < pages; i++) {
		MUST(pwrite(fd, data, PAGE, (off_t)(next_random() % (uint64_t)pages) * PAGE));
		MUST(pread(fd, data + PAGE, PAGE, (off_t)(next_random() % (uint64_t)pages) * PAGE));
	}
	MUST(fsync(fd));
}

static void use_small_files(long count)
{
	char name[32];
	struct stat st;
	DIR *dir;

	for (long i = 0; i < count; i++) {
		snprintf(name, sizeof name, "%ld", i);
		const int fd = create(name);

		MUST(write(fd, data, 1000));
		close(fd);
	}
	dir = opendir(".");
	if (!dir)
		err(1, "opendir");
	for (const struct dirent *entry; (entry = readdir(dir));)
		MUST(fstatat(dirfd(dir), entry->d_name, &st, 0));
	closedir(dir);
	for (long i = 0; i < count; i++) {
		snprintf(name, sizeof name, "%ld", i);
		MUST(unlink(name));
	}
}

static char *map_shared(int fd, size_t size, int protection)
{
	char *memory = mmap(NULL, size, protection, MAP_SHARED, fd, 0);

	if (memory == MAP_FAILED)
		err(1, "mmap");
	return memory;
}

static void map_file_repeatedly(long count)
{
	MUST(write(create("data"), data, BLOCK));
	for (long i = 0; i < count; i++) {
		const int fd = (int)MUST(open("data", O_RDONLY));
		char *memory = map_shared(fd, BLOCK, PROT_READ);

		close(fd);
		sink = (uint64_t)memory[0];
		MUST(munmap(memory, BLOCK));
	}
}

static void use_mapped_store(long mebibytes)
{
	const size_t size = (size_t)mebibytes * MIB, page = (size_t)getpagesize(), pages = size / page;
	const int fd = create("data");
	char *memory;

	if (!pages)
		errx(2, "the store must have at least one page");
	for (long i = 0; i < mebibytes; i++)
		MUST(write(fd, data, MIB));
	MUST(fsync(fd));
	memory = map_shared(fd, size, PROT_READ | PROT_WRITE);
	for (size_t at = 0; at < size; at += page)
		sink = (uint64_t)memory[at];
	for (int i = 0; i < 1000; i++) {
		char *changed = memory + next_random() % pages * page;

		++*changed;
		MUST(msync(changed, page, MS_SYNC));
	}
}

/* ---- sockets and pipes ---- */

/* Returns a socket on a free port of the loopback interface, and sets *peer to a socket that is connected to it. */
static int bind_and_connect(int type, int *peer)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	const int fd = (int)MUST(socket(AF_INET, type, 0));
	socklen_t length = sizeof address;

	MUST(bind(fd, (struct sockaddr *)&address, length));
	MUST(getsockname(fd, (struct sockaddr *)&address, &length));
	if (type == SOCK_STREAM)
		MUST(listen(fd, 1));
	*peer = (int)MUST(socket(AF_INET, type, 0));
	MUST(connect(*peer, (struct sockaddr *)&address, length));
	return fd;
}

/* Sends the pieces `count` times over TCP to a child process, which discards them. */
static void send_to_child(const struct iovec *pieces, int npieces, long count)
{
	int client;
	const int server = (int)MUST(accept(bind_and_connect(SOCK_STREAM, &client), NULL, NULL));

	if (!MUST(fork())) {
		close(client);
		while (MUST(read(server, data, BLOCK)))
			continue;
		_exit(0);
	}
	for (long i = 0; i < count; i++)
		MUST(writev(client, pieces, npieces));
	close(client);
	await_child();
}

static void send_pieces(long count)
{
	struct iovec pieces[256];

	for (size_t i = 0; i < 256; i++)
		pieces[i] = (struct iovec){data + i * 200, 64};
	send_to_child(pieces, 256, count);
}

static void send_blocks(long mebibytes)
{
	send_to_child(&(struct iovec){data, BLOCK}, 1, mebibytes * (MIB / BLOCK));
}

static void send_datagrams(long count)
{
	int client;
	const int server = bind_and_connect(SOCK_DGRAM, &client);

	for (long i = 0; i < count; i++) {
		MUST(send(client, data, 500, 0));
		MUST(recv(server, data, 500, 0));
	}
}

static void echo_through_pipes(long count)
{
	int requests[2], replies[2];

	MUST(pipe(requests));
	MUST(pipe(replies));
	if (!MUST(fork())) {
		close(requests[1]);
		while (MUST(read(requests[0], data, 1)))
			MUST(write(replies[1], data, 1));
		_exit(0);
	}
	for (long i = 0; i < count; i++) {
		MUST(write(requests[1], data, 1));
		MUST(read(replies[0], data, 1));
	}
	close(requests[1]);
	await_child();
}

static volatile sig_atomic_t timer_expired;

static void note_timer(int number)
{
	timer_expired = number;
}

/* The timer counts CPU time, so that other load does not shorten the native job. */
static void poll_until_timer(long milliseconds)
{
	const struct itimerspec once = {.it_value = {milliseconds / 1000, milliseconds % 1000 * 1000000}};
	timer_t timer;
	int ends[2];

	MUST(pipe(ends));
	MUST(sigaction(SIGALRM, &(struct sigaction){.sa_handler = note_timer}, NULL));
	MUST(timer_create(CLOCK_PROCESS_CPUTIME_ID, NULL, &timer));
	MUST(timer_settime(timer, 0, &once, NULL));
	while (!timer_expired)
		if (poll(&(struct pollfd){.fd = ends[0], .events = POLLIN}, 1, 0) < 0 && errno != EINTR)
			err(1, "poll");
}

/* ---- processes, threads and signals ---- */

static void fork_and_exec(long count)
{
	for (long i = 0; i < count; i++) {
		if (!MUST(fork()))
			MUST(execl("/bin/true", "true", NULL));
		await_child();
	}
}

static void ignore_signal(int number)
{
	sink = (uint64_t)number;
}

static void signal_self(long count)
{
	MUST(sigaction(SIGUSR1, &(struct sigaction){.sa_handler = ignore_signal}, NULL));
	for (long i = 0; i < count; i++)
		raise(SIGUSR1);
}

static pthread_t start_thread(void *(*function)(void *), void *argument)
{
	pthread_t thread;

	if (pthread_create(&thread, NULL, function, argument))
		errx(1, "cannot start a thread");
	return thread;
}

static void *return_at_once(void *argument)
{
	return argument;
}

static void start_and_join_threads(long count)
{
	for (long i = 0; i < count; i++)
		pthread_join(start_thread(return_at_once, NULL), NULL);
}

static struct {
	pthread_mutex_t lock;
	pthread_cond_t has_token[RING_THREADS];
	long holder, laps;
} ring = {.lock = PTHREAD_MUTEX_INITIALIZER};

static void *pass_token(void *own_condition)
{
	const long index = (pthread_cond_t *)own_condition - ring.has_token;

	pthread_mutex_lock(&ring.lock);
	for (long lap = 0; lap < ring.laps; lap++) {
		while (ring.holder != index)
			pthread_cond_wait(own_condition, &ring.lock);
		ring.holder = (index + 1) % RING_THREADS;
		pthread_cond_signal(&ring.has_token[ring.holder]);
	}
	pthread_mutex_unlock(&ring.lock);
	return NULL;
}

static void pass_token_around_ring(long passes)
{
	pthread_t threads[RING_THREADS];

	ring.laps = passes / RING_THREADS;
	for (int i = 0; i < RING_THREADS; i++)
		pthread_cond_init(&ring.has_token[i], NULL);
	for (int i = 0; i < RING_THREADS; i++)
		threads[i] = start_thread(pass_token, &ring.has_token[i]);
	for (int i = 0; i < RING_THREADS; i++)
		pthread_join(threads[i], NULL);
}

/* The syscalls keep the thread runnable under simrun until the main thread has begun to compute. */
static void *wait_forever(void *argument)
{
	for (int i = 0; i < 1000; i++)
		getppid();
	pause();
	return argument;
}

static void compute_beside_thread(long millions)
{
	start_thread(wait_forever, NULL);
	for (long i = 0; i < millions * 1000000; i++)
		next_random();
	sink = next_random();
}

static const struct {
	const char *name;
	void (*run)(long size);
} jobs[] = {
	{"output", print_lines},
	{"appends", append_records},
	{"sequential", write_and_read_in_order},
	{"random-pages", access_random_pages},
	{"small-files", use_small_files},
	{"map-file", map_file_repeatedly},
	{"mapped-store", use_mapped_store},
	{"writev", send_pieces},
	{"tcp", send_blocks},
	{"udp", send_datagrams},
	{"pipe", echo_through_pipes},
	{"poll", poll_until_timer},
	{"exec", fork_and_exec},
	{"signals", signal_self},
	{"threads", start_and_join_threads},
	{"condition", pass_token_around_ring},
	{"compute", compute_beside_thread},
};

int main(int argc, char **argv)
{
	for (size_t i = 0; i < sizeof data; i++)
		data[i] = (char)next_random();
	for (size_t i = 0; argc == 3 && i < sizeof jobs / sizeof *jobs; i++)
		if (!strcmp(argv[1], jobs[i].name)) {
			jobs[i].run(strtol(argv[2], NULL, 10));
			return 0;
		}
	errx(2, "usage: jobs NAME SIZE");
}
