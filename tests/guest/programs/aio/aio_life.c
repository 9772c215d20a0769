/* Kernel AIO: a context belongs to an address space, whose end waits for the disk and cancels the polls. */
#include "kernel_aio.h"

#include <spawn.h>

static aio_context_t x;
static int fd, ends[2];

static void *start_write(void *byte)
{
	CHECK_EQ(submit(x, request(IOCB_CMD_PWRITE, fd, block_of(*(char *)byte), BLOCK, 0)), 1);
	return NULL;
}

static char first_byte(void)
{
	char *block = block_of(0);

	CHECK_EQ(pread(fd, block, BLOCK, 0), BLOCK);
	return *block;
}

static void write_and_end(void *how)
{
	char handle[32];

	CHECK_ERR(syscall(SYS_io_destroy, x), EINVAL);
	x = new_context(8);
	snprintf(handle, sizeof handle, "%lu", x);
	CHECK_EQ(submit(x, poll_request(ends[1], POLLIN)), 1);
	start_write(how);
	if (!strcmp(how, "kill"))
		raise(SIGKILL);
	if (!strcmp(how, "exec"))
		OK(execl("/proc/self/exe", "aio_life", handle, NULL));
}

static void *wait_in_vain(void *unused)
{
	CHECK_ERR(get_events(x, 1, 1, &(struct io_event){0}, -1), EINVAL);
	return NULL;
}

int main(int argc, char **argv)
{
	pthread_t waiter;
	pid_t pid;

	if (argc > 1) {
		CHECK_ERR(syscall(SYS_io_destroy, strtoul(argv[1], NULL, 10)), EINVAL);
		return 0;
	}
	x = new_context(8);
	workdir();
	fd = open_direct("file", 0);
	OK(pipe(ends));
	join(thread(start_write, "thread"));
	PT(posix_spawn(&pid, "/proc/self/exe", NULL, NULL, (char *[]){"aio_life", "0", NULL}, environ));
	CHECK_EXIT(pid, 0);
	CHECK_EQ(next_event(x).res, BLOCK);
	CHECK_EQ(first_byte(), 't');

	CHECK_EXIT(child(write_and_end, "return"), 0);
	CHECK_EQ(first_byte(), 'r');
	CHECK_KILLED(child(write_and_end, "kill"), SIGKILL);
	CHECK_EQ(first_byte(), 'k');
	CHECK_EXIT(child(write_and_end, "exec"), 0);
	CHECK_EQ(first_byte(), 'e');

	CHECK_EQ(submit(x, poll_request(ends[1], POLLIN)), 1);
	OK(close(ends[1]));
	CHECK_EQ(poll(&(struct pollfd){.fd = ends[0]}, 1, 0), 0);
	start_write("destroy");
	CHECK_EQ(syscall(SYS_io_destroy, x), 0);
	CHECK_EQ(first_byte(), 'd');
	CHECK_EQ(read(ends[0], &(char){0}, 1), 0); /* no poll holds the other end any more */

	x = new_context(8);
	waiter = thread(wait_in_vain, NULL);
	settle();
	CHECK_EQ(syscall(SYS_io_destroy, x), 0);
	join(waiter);
	return guest_ok();
}
