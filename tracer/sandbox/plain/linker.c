#include "tracer/sandbox/plain/linker.h"

#include "base/io.h"
#include "tracer/sandbox/parts.h"
#include "tracer/sandbox/plain/plain.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

static bool same_contents(int a, int b)
{
	static char of_a[1 << 16], of_b[sizeof of_a];
	ssize_t n = 1;

	for (off_t at = 0; n > 0; at += n) {
		n = pread(a, of_a, sizeof of_a, at);
		if (n < 0 || pread(b, of_b, sizeof of_b, at) != n || memcmp(of_a, of_b, (size_t)n) != 0)
			return false;
	}
	return true;
}

bool linker_is_loadable(const char *path, int fd)
{
	struct stat ours, theirs;
	char source[PATH_MAX];
	bool same;
	int host;

	if (!sandbox.plain)
		return true;
	if (*path != '/' || fstat(fd, &ours) < 0 || stat(path, &theirs) < 0 || !S_ISREG(theirs.st_mode))
		return false;
	if (ours.st_dev == theirs.st_dev && ours.st_ino == theirs.st_ino)
		return true;
	host = open(path, O_RDONLY | O_CLOEXEC);
	same = host >= 0 && same_contents(fd, host) && !path_of_fd(host, source) && plain_maps_in_place_of(source, fd);
	close_keeping_errno(host);
	return same;
}
