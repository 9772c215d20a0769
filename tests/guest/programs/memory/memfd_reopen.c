/* A memfd that is opened again through /proc is the same memfd, with the same seals. */
#include "guest.h"

#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/vfs.h>

int main(void)
{
	int fd = OK(memfd_create("m", MFD_ALLOW_SEALING));
	struct statfs fs;
	char path[40];

	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	OK(ftruncate(fd, 4096));
	OK(fcntl(fd, F_ADD_SEALS, F_SEAL_SHRINK));
	int again = OK(open(path, O_RDWR)), reader = OK(open(path, O_RDONLY));
	CHECK_EQ(fcntl(reader, F_GET_SEALS), F_SEAL_SHRINK);
	CHECK_ERR(fcntl(reader, F_ADD_SEALS, F_SEAL_GROW), EPERM);
	OK(fcntl(again, F_ADD_SEALS, F_SEAL_GROW));
	CHECK_EQ(fcntl(fd, F_GET_SEALS), F_SEAL_SHRINK | F_SEAL_GROW);
	CHECK_ERR(ftruncate(again, 0), EPERM);
	CHECK_ERR(truncate(path, 0), EPERM);
	CHECK_ERR(open(path, O_RDWR | O_TRUNC), EPERM);
	CHECK_ERR(fallocate(again, FALLOC_FL_KEEP_SIZE, 0, 8192), EPERM);
	CHECK_ERR(fallocate(again, FALLOC_FL_ZERO_RANGE, 0, 4096), EOPNOTSUPP);
	OK(statfs(path, &fs));
	CHECK_EQ(fs.f_type, TMPFS_MAGIC);

	/* It outlives its first descriptor. */
	OK(close(fd));
	snprintf(path, sizeof path, "/dev/fd/%d", reader);
	fd = OK(open(path, O_RDWR));
	OK(fcntl(fd, F_ADD_SEALS, F_SEAL_WRITE));
	CHECK_ERR(write(again, "x", 1), EPERM);
	OK(fstatfs(fd, &fs));
	CHECK_EQ(fs.f_type, TMPFS_MAGIC);
	return guest_ok();
}
