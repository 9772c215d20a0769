/* io_uring: transfers, names, fixed files and buffers, and what a submission copies. */
#include "ring.h"

#include <sys/epoll.h>
#include <sys/uio.h>

static struct ring r;
static char got[16];

static void transfers(void)
{
	const int fd = file_with("f", "0123456789");
	struct iovec v[2] = {{"ab", 2}, {"c", 1}};

	queue(&r, SQE(WRITEV, .fd = fd, .addr = AT(v), .len = 2, .off = 1));
	submit(&r);
	memset(v, 0, sizeof v);
	CHECK_RESULTS(&r, 3);
	CHECK_EQ(perform(&r, SQE(WRITE, .fd = fd, .addr = AT("X"), .len = 1, .off = 5, .rw_flags = RWF_DSYNC)), 1);
	CHECK_EQ(perform(&r, SQE(READ, .fd = fd, .addr = AT(got), .len = 16)), 10);
	CHECK(!strcmp(got, "0abc4X6789") && lseek(fd, 0, SEEK_CUR) == 0);
	CHECK_EQ(perform(&r, SQE(READ, .fd = fd, .addr = AT(got), .len = 4, .off = -1)), 4);
	CHECK_EQ(lseek(fd, 0, SEEK_CUR), 4);
	CHECK_EQ(perform(&r, SQE(FALLOCATE, .fd = fd, .addr = 100)), 0);
	CHECK_EQ(perform(&r, SQE(FSYNC, .fd = fd)), 0);
	CHECK_EQ(lseek(fd, 0, SEEK_END), 100);
	CHECK_EQ(perform(&r, SQE(READ, .fd = fd, .addr = 8, .len = 4)), -EFAULT);

	queue(&r, SQE(WRITE, .fd = fd, .addr = AT("Y"), .len = 1));
	submit(&r);
	OK(close(fd));
	CHECK_RESULTS(&r, 1);
	CHECK_EQ(perform(&r, SQE(READ, .fd = fd, .addr = AT(got), .len = 4)), -EBADF);
}

static void names(void)
{
	char path[] = "d";
	struct statx st = {0};
	int fd;

	queue(&r, SQE(MKDIRAT, .fd = AT_FDCWD, .addr = AT(path), .len = 0755));
	submit(&r);
	path[0] = 'e';
	CHECK_RESULTS(&r, 0);
	fd = perform(&r, SQE(OPENAT, .fd = AT_FDCWD, .addr = AT("d/a"), .open_flags = O_CREAT | O_RDWR, .len = 0600));
	CHECK_EQ(write(fd, "abc", 3), 3);
	CHECK_EQ(perform(&r, SQE(CLOSE, .fd = fd)), 0);
	CHECK_ERR(close(fd), EBADF);
	CHECK_EQ(perform(&r, SQE(RENAMEAT, .fd = AT_FDCWD, .addr = AT("d/a"), .len = AT_FDCWD, .addr2 = AT("b"))), 0);
	CHECK_EQ(perform(&r, SQE(LINKAT, .fd = AT_FDCWD, .addr = AT("b"), .len = AT_FDCWD, .addr2 = AT("c"))), 0);
	CHECK_EQ(perform(&r, SQE(SYMLINKAT, .fd = AT_FDCWD, .addr = AT("c"), .addr2 = AT("s"))), 0);
	CHECK_EQ(perform(&r, SQE(STATX, .fd = AT_FDCWD, .addr = AT("s"), .len = STATX_BASIC_STATS, .addr2 = AT(&st))),
		 0);
	CHECK(st.stx_size == 3 && st.stx_nlink == 2);
	CHECK_EQ(perform(&r, SQE(UNLINKAT, .fd = AT_FDCWD, .addr = AT("d"), .unlink_flags = AT_REMOVEDIR)), 0);
	CHECK_EQ(perform(&r, SQE(OPENAT, .fd = AT_FDCWD, .addr = AT("d"))), -ENOENT);
}

static void fixed(void)
{
	const int fds[] = {file_with("g", "fixed"), -1};
	const struct iovec buffer = {got, 8};

	OK(ring_register(&r, IORING_REGISTER_FILES, fds, 2));
	CHECK_ERR(ring_register(&r, IORING_REGISTER_FILES, fds, 2), EBUSY);
	OK(ring_register(&r, IORING_REGISTER_BUFFERS, &buffer, 1));
	OK(close(fds[0]));
	CHECK_EQ(perform(&r, SQE(READ_FIXED, .flags = IOSQE_FIXED_FILE, .addr = AT(got + 3), .len = 5)), 5);
	CHECK(!memcmp(got + 3, "fixed", 5));
	CHECK_EQ(perform(&r, SQE(READ_FIXED, .flags = IOSQE_FIXED_FILE, .addr = AT(got + 4), .len = 5)), -EFAULT);
	CHECK_EQ(perform(&r, SQE(FSYNC, .flags = IOSQE_FIXED_FILE, .fd = 1)), -EBADF);

	/* A link can use the file that an earlier request opens. */
	queue(&r, SQE(OPENAT, .flags = IOSQE_IO_LINK, .fd = AT_FDCWD, .addr = AT("b"), .file_index = -1));
	queue(&r, SQE(READ, .flags = IOSQE_FIXED_FILE, .fd = 1, .addr = AT(got), .len = 9, .user_data = 1));
	CHECK_RESULTS(&r, 1, 3);
	CHECK_EQ(perform(&r, SQE(OPENAT, .fd = AT_FDCWD, .addr = AT("b"), .file_index = -1)), -ENFILE);
	CHECK_EQ(perform(&r, SQE(CLOSE, .file_index = 2)), 0);
	CHECK_EQ(perform(&r, SQE(CLOSE, .file_index = 2)), -EBADF);
}

static void others(void)
{
	const int epoll = (int)OK(epoll_create1(0)), fd = file_with("h", "spliced");
	char *page = mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	struct epoll_event event = {.events = EPOLLIN};
	int ends[2];

	OK(pipe(ends));
	CHECK_EQ(perform(&r, SQE(EPOLL_CTL, .fd = epoll, .len = EPOLL_CTL_ADD, .off = ends[0], .addr = AT(&event))), 0);
	CHECK_EQ(perform(&r, SQE(SPLICE, .splice_fd_in = fd, .splice_off_in = 1, .fd = ends[1], .off = -1, .len = 3)),
		 3);
	CHECK_EQ(epoll_wait(epoll, &event, 1, 0), 1);
	CHECK(read(ends[0], got, 9) == 3 && !memcmp(got, "pli", 3));
	page[9] = 1;
	CHECK_EQ(perform(&r, SQE(MADVISE, .addr = AT(page), .len = PAGE, .fadvise_advice = MADV_DONTNEED)), 0);
	CHECK_EQ(page[9], 0);
}

int main(void)
{
	r = ring_new(8, 0);
	workdir();
	transfers();
	names();
	fixed();
	others();
	return guest_ok();
}
