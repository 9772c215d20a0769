/* A program can be executed as soon as its last writable descriptor is closed, however that happens. */
#include "guest.h"

#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/syscall.h>

enum use { OPENED, MAPPED_SHARED, MAPPED_PRIVATE };

static int ready[2], done[2];

static void *idle(void *arg)
{
	sleep_forever();
	return arg;
}

/* A writable descriptor of a new copy of this program. */
static int open_program(enum use use)
{
	int self = OK(open("/proc/self/exe", O_RDONLY)), fd;
	struct stat st;

	unlink("prog");
	fd = OK(open("prog", O_RDWR | O_CREAT | O_CLOEXEC, 0755));
	OK(fstat(self, &st));
	for (off_t off = 0; off < st.st_size;)
		OK(sendfile(fd, self, &off, (size_t)st.st_size));
	OK(close(self));
	if (use != OPENED) {
		int flags = use == MAPPED_SHARED ? MAP_SHARED : MAP_PRIVATE;
		char *p = mmap(NULL, 4096, PROT_READ | PROT_WRITE, flags, fd, 0);
		CHECK(p != MAP_FAILED);
		CHECK_EQ(p[1], 'E');
		OK(munmap(p, 4096));
	}
	return fd;
}

/* 0, or the errno of execve. */
static int execute(void)
{
	pid_t pid = OK(fork());

	if (pid == 0) {
		execl("./prog", "prog", "child", (char *)NULL);
		_exit(errno);
	}
	return WEXITSTATUS(wait_status(pid));
}

static void by_close(int fd)
{
	OK(close(fd));
}

static void by_dup2(int fd)
{
	OK(dup2(ready[0], fd));
}

static void by_close_range(int fd)
{
	OK(syscall(SYS_close_range, fd, fd, 0));
}

static void by_close_of_copy(int fd)
{
	int copy = OK(dup(fd));

	OK(close(fd));
	CHECK_EQ(execute(), ETXTBSY);
	OK(close(copy));
}

static void *close_in_thread(void *fd)
{
	OK(close(*(int *)fd));
	return NULL;
}

static void by_other_thread(int fd)
{
	join(thread(close_in_thread, &fd));
}

static void close_and_stay(void *fd)
{
	by_close_range(*(int *)fd);
	tell(ready[1]);
	await(done[0]);
}

static void exec_and_stay(void *fd)
{
	OK(dup2(ready[1], 1));
	OK(dup2(done[0], 0));
	execl("/proc/self/exe", "self", "child", "stays", (char *)NULL);
}

static void check_with_child(enum use use, void (*fn)(void *))
{
	int fd = open_program(use);
	pid_t pid = child(fn, &fd);

	OK(close(fd));
	await(ready[0]);
	CHECK_EQ(execute(), 0);
	tell(done[1]);
	CHECK_EXIT(pid, 0);
}

static void write_and_exit(void *use)
{
	thread(idle, NULL);
	open_program(*(enum use *)use);
}

static void check_all(enum use use)
{
	void (*const ways[])(int) = {by_close, by_dup2, by_close_range, by_close_of_copy, by_other_thread};

	for (size_t i = 0; i < sizeof ways / sizeof *ways; i++) {
		int fd = open_program(use);
		ways[i](fd);
		CHECK_EQ(execute(), 0);
	}
	check_with_child(use, close_and_stay);
	check_with_child(use, exec_and_stay);
	CHECK_EXIT(child(write_and_exit, &use), 0);
	CHECK_EQ(execute(), 0);
}

int main(int argc, char **argv)
{
	if (argc > 2) {
		tell(1);
		await(0);
	}
	if (argc > 1)
		return 0;
	workdir();
	OK(pipe(ready));
	OK(pipe(done));
	for (int threads = 1; threads <= 2; threads++) {
		for (enum use use = OPENED; use <= MAPPED_PRIVATE; use++)
			check_all(use);
		thread(idle, NULL);
	}
	return guest_ok();
}
