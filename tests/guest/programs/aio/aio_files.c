/* Kernel AIO: reads, writes and syncs of files, and the errors of io_submit. */
#include "kernel_aio.h"

#include <sys/uio.h>

static void buffered(aio_context_t x)
{
	const int fd = file_with("buffered", "0123");
	struct iocb cb = request(IOCB_CMD_PWRITE, fd, "ab", 2, 1);
	struct io_event e;
	char text[9] = "";

	cb.aio_data = 77;
	CHECK_EQ(submit_at(x, &cb), 1);
	CHECK_EQ(get_events(x, 0, 1, &e, 0), 1); /* it was done within io_submit */
	CHECK(e.data == 77 && e.obj == (uintptr_t)&cb && e.res == 2 && !e.res2);
	cb.aio_rw_flags = RWF_APPEND | RWF_DSYNC;
	CHECK_EQ(result_of(x, cb), 2);
	CHECK_EQ(result_of(x, request(IOCB_CMD_PREAD, fd, text, 8, 0)), 6);
	CHECK(!strcmp(text, "0ab3ab"));
	CHECK_EQ(result_of(x, request(IOCB_CMD_PREAD, fd, text, 8, 6)), 0);
	CHECK_EQ(result_of(x, request(IOCB_CMD_PREAD, fd, NULL, 8, 0)), -EFAULT);
	CHECK_EQ(lseek(fd, 0, SEEK_CUR), 0);
	CHECK_EQ(result_of(x, request(IOCB_CMD_FSYNC, fd, NULL, 0, 0)), 0);
	CHECK_EQ(result_of(x, request(IOCB_CMD_FDSYNC, (int)OK(open(".", O_RDONLY)), NULL, 0, 0)), 0);
}

/* The iocb, the iovecs and the descriptors are needed only during io_submit. */
static void direct(aio_context_t x)
{
	const int fd = open_direct("direct", 0), copy = (int)OK(dup(fd)), done = (int)OK(eventfd(0, 0));
	struct iovec iov[] = {{block_of('a'), BLOCK}, {block_of('b'), BLOCK}};
	struct iocb cb = request(IOCB_CMD_PWRITEV, copy, iov, 2, BLOCK);
	eventfd_t count;

	cb.aio_flags = IOCB_FLAG_RESFD;
	cb.aio_resfd = done;
	CHECK_EQ(submit_at(x, &cb), 1);
	CHECK_ERR(syscall(SYS_io_cancel, x, &cb, NULL), EINVAL);
	iov[0].iov_base = block_of(0);
	iov[1].iov_base = block_of(1);
	OK(dup2(done, copy));
	OK(eventfd_read(done, &count));
	CHECK_EQ(count, 1);
	CHECK_EQ(next_event(x).res, 2 * BLOCK);
	CHECK_EQ(result_of(x, request(IOCB_CMD_PREADV, fd, iov, 2, BLOCK)), 2 * BLOCK);
	CHECK(!memcmp(iov[0].iov_base, block_of('a'), BLOCK) && !memcmp(iov[1].iov_base, block_of('b'), BLOCK));
	/* A truncation waits for it. */
	CHECK_EQ(submit(x, request(IOCB_CMD_PWRITEV, fd, iov, 2, BLOCK)), 1);
	OK(ftruncate(fd, 100));
	CHECK_EQ(next_event(x).res, 2 * BLOCK);
	CHECK_EQ(lseek(fd, 0, SEEK_END), 100);
}

static void errors(aio_context_t x)
{
	const int fd = (int)OK(open("buffered", O_RDONLY));
	char byte = 0;
	struct iocb good = request(IOCB_CMD_PREAD, fd, &byte, 1, 0), bad = good, *list[] = {&good, &bad, &good};

	CHECK_ERR(submit(0, good), EINVAL);
	CHECK_ERR(submit_at(x, NULL), EFAULT);
	CHECK_ERR(syscall(SYS_io_submit, x, -1L, list), EINVAL);
	CHECK_EQ(syscall(SYS_io_submit, x, 0L, NULL), 0);
	CHECK_ERR(submit(x, request(IOCB_CMD_PREAD, -1, &byte, 1, 0)), EBADF);
	CHECK_ERR(submit(x, request(IOCB_CMD_PWRITE, fd, &byte, 1, 0)), EBADF);
	CHECK_ERR(submit(x, request(IOCB_CMD_PREAD, fd, &byte, 1, -1)), EINVAL);
	CHECK_ERR(submit(x, request(IOCB_CMD_PREAD, fd, &byte, 1, INT64_MAX)), EINVAL);
	CHECK_ERR(submit(x, request(IOCB_CMD_PREAD, fd, &byte, SIZE_MAX, 0)), EINVAL);
	CHECK_ERR(submit(x, request(IOCB_CMD_PREAD, (int)OK(open(".", O_RDONLY)), &byte, 1, 0)), EINVAL);
	CHECK_ERR(submit(x, request(IOCB_CMD_PREADV, fd, NULL, 1, 0)), EFAULT);
	CHECK_ERR(submit(x, request(IOCB_CMD_PREADV, fd, &byte, 1025, 0)), EINVAL);
	CHECK_ERR(submit(x, request(IOCB_CMD_FSYNC, fd, NULL, 1, 0)), EINVAL);
	CHECK_ERR(submit(x, request(IOCB_CMD_FSYNC, (int)OK(eventfd(0, 0)), NULL, 0, 0)), EINVAL);
	CHECK_ERR(submit(x, request(IOCB_CMD_NOOP, fd, NULL, 0, 0)), EINVAL);
	bad.aio_rw_flags = 1 << 30;
	CHECK_ERR(submit(x, bad), EOPNOTSUPP);
	bad.aio_flags = IOCB_FLAG_RESFD;
	bad.aio_resfd = fd;
	CHECK_ERR(submit(x, bad), EINVAL);
	CHECK_EQ(syscall(SYS_io_submit, x, 3L, list), 1);
	CHECK_EQ(next_event(x).res, 1);
	CHECK_EQ(get_events(x, 1, 1, &(struct io_event){0}, 5), 0);
}

int main(void)
{
	const aio_context_t x = new_context(8);

	workdir();
	buffered(x);
	direct(x);
	errors(x);
	return guest_ok();
}
