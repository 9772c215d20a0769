#include "base/io.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

int write_fully(int fd, const void *data, size_t n)
{
	for (const char *at = data; n;) {
		ssize_t done = write(fd, at, n);

		if (done < 0 && errno == EINTR)
			continue;
		if (done == 0)
			errno = EIO;
		if (done <= 0)
			return -1;
		at += done;
		n -= (size_t)done;
	}
	return 0;
}

void close_keeping_errno(int fd)
{
	const int error = errno;

	if (fd >= 0)
		close(fd);
	errno = error;
}

bool fds_share_file(int a, int b)
{
	struct stat x, y;

	return !fstat(a, &x) && !fstat(b, &y) && x.st_dev == y.st_dev && x.st_ino == y.st_ino;
}
